package commands

import (
	"context"
	"net/url"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/boxoffice"
)

type VenueCmd struct {
	List    venueListCmd  `cmd:"" help:"List your venues, and how many events each has."`
	Show    venueShowCmd  `cmd:"" help:"Show a venue's public profile."`
	Set     venueSetCmd   `cmd:"" help:"Set a venue's name, address, logo, contact address or legal links."`
	Usage   venueUsageCmd `cmd:"" help:"Show what a venue uses of its quotas."`
	Quota   venueQuotaCmd `cmd:"" help:"Set a venue's quotas. It needs an admin key."`
	Webhook webhookCmd    `cmd:"" help:"Manage the webhooks that receive a venue's bookings."`
	Origins originsCmd    `cmd:"" help:"Show or set the web origins whose pages may act at a venue."`
}

type venueArg struct {
	Venue string `arg:"" name:"venue_id" help:"The venue's id."`
}

func (a venueArg) path(rest string) string { return "/v1/venues/" + url.PathEscape(a.Venue) + rest }

type venueListCmd struct {
	client.ListFlags
}

func (c *venueListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, c.Page("/v1/venues", nil), func(t *cli.Term, page *boxoffice.VenuePage) {
		table := cli.Table{Next: page.Next, Empty: "No venue has an event or a profile.", Header: "VENUE\tEVENTS\tNAME"}
		for _, v := range page.Items {
			table.Add(v.VenueID, v.Events, v.Name)
		}
		table.Print(t)
	})
}
