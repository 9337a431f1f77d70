package commands

import "net/url"

// VenueCmd groups the commands for one venue.
type VenueCmd struct {
	List    venueListCmd  `cmd:"" help:"List your venues, and how many events each has."`
	Usage   venueUsageCmd `cmd:"" help:"Show what a venue uses of its quotas."`
	Quota   venueQuotaCmd `cmd:"" help:"Set a venue's quotas. It needs an admin key."`
	Webhook webhookCmd    `cmd:"" help:"Manage the webhooks that receive a venue's bookings."`
	Origins originsCmd    `cmd:"" help:"Show or set the web origins whose pages may act at a venue."`
}

// venueArg is the first argument of every command.
type venueArg struct {
	Venue string `arg:"" name:"venue_id" help:"The venue's id."`
}

func (a venueArg) path(rest string) string { return "/v1/venues/" + url.PathEscape(a.Venue) + rest }
