package events

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// chartListCmd prints GET /v1/charts.
type chartListCmd struct {
	Words string `arg:"" optional:"" help:"A part of the name or of the id."`
	client.ListFlags
}

// Run prints the charts by id.
func (c *chartListCmd) Run(ctx context.Context, t *term.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/charts", client.Query{"q": c.Words}), func(t *term.Term, page *engine.ChartPage) {
		table := term.Table{Next: page.Next, Empty: "No charts found.", Header: "CHART\tSEATS\tSTANDING\tEVENTS\tNAME"}
		for _, one := range page.Items {
			table.Add(one.ChartID, one.Seats, one.Standing, one.Events, one.Name)
		}
		table.Print(t)
	})
}
