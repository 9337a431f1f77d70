package boxoffice

import "github.com/usherhq/usher/shard"

// Preview is a dry run of a change of an event's settings. It sets out.Err if the new channels conflict with the event's seats, or
// if there is no room to keep the present prices for the holds that were made with them. Read-only.
func (c *ChangeEvent) Preview(o *Office, out *shard.Result) {
	e := o.seats.Event(c.Event)

	// history is a copy, so keep does not change the state.
	history := o.read(c.Event).header.settings

	version := e.Version()
	out.Err = c.refuseChannels(e, o.seats.Now(), out)
	out.Version = version
	if out.Err == nil && c.Priced && !history.keep(e) {
		out.Err = ErrTooManySettings
	}
}
