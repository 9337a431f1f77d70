package commands

import (
	"context"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

type chartListCmd struct {
	Words string `arg:"" optional:"" help:"A part of the name or of the id."`
	client.ListFlags
}

func (c *chartListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/charts", client.Query{"q": c.Words}), func(t *cli.Term, page *engine.ChartPage) {
		table := cli.Table{Next: page.Next, Empty: "No charts found.", Header: "CHART\tSEATS\tSTANDING\tEVENTS\tNAME"}
		for _, one := range page.Items {
			table.Add(one.ChartID, one.Seats, one.Standing, one.Events, one.Name)
		}
		table.Print(t)
	})
}

type chartVersionsCmd struct {
	Chart string `arg:"" placeholder:"ID" help:"The chart."`
	client.ListFlags
}

func (c *chartVersionsCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page(client.ChartPath(c.Chart)+"/versions", client.Query{}), func(t *cli.Term, page *engine.ChartVersionPage) {
		table := cli.Table{Next: page.Next, Empty: "No versions found.", Header: "SHA256\tCURRENT\tSTORED\tSEATS\tSTANDING\tEVENTS\tNAME"}
		for _, v := range page.Items {
			var stored time.Time
			if v.StoredAt != nil {
				stored = *v.StoredAt
			}
			table.Add(v.SHA256, v.Current, stored, v.Seats, v.Standing, v.Events, v.Name)
		}
		table.Print(t)
	})
}
