package venues

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// listCmd prints GET /v1/venues.
type listCmd struct {
	client.ListFlags
}

// Run prints the venues by id.
func (c *listCmd) Run(ctx context.Context, t *term.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/venues", nil), func(t *term.Term, page *engine.VenuePage) {
		table := term.Table{Next: page.Next, Empty: "No venue has an event.", Header: "VENUE\tEVENTS"}
		for _, v := range page.Items {
			table.Add(v.VenueID, v.Events)
		}
		table.Print(t)
	})
}
