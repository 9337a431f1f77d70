// Package venues has the commands for what belongs to one venue.
package venues

import "net/url"

// Cmd groups the commands for one venue.
type Cmd struct {
	List    listCmd    `cmd:"" help:"List your venues, and how many events each has."`
	Usage   usageCmd   `cmd:"" help:"Show what a venue uses of its quotas."`
	Quota   quotaCmd   `cmd:"" help:"Set a venue's quotas. It needs an admin key."`
	Webhook webhookCmd `cmd:"" help:"Manage the webhooks that receive a venue's bookings."`
	Origins originsCmd `cmd:"" help:"Show or set the web origins whose pages may act at a venue."`
}

// venueArg is the first argument of every command.
type venueArg struct {
	Venue string `arg:"" name:"venue_id" help:"The venue's id."`
}

func (a venueArg) path(rest string) string { return "/v1/venues/" + url.PathEscape(a.Venue) + rest }
