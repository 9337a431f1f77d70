package commands

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// venueListCmd prints GET /v1/venues.
type venueListCmd struct {
	client.ListFlags
}

// Run prints the venues by id.
func (c *venueListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/venues", nil), func(t *cli.Term, page *engine.VenuePage) {
		table := cli.Table{Next: page.Next, Empty: "No venue has an event.", Header: "VENUE\tEVENTS"}
		for _, v := range page.Items {
			table.Add(v.VenueID, v.Events)
		}
		table.Print(t)
	})
}
