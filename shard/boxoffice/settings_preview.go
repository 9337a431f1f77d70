package boxoffice

import "github.com/usherhq/usher/shard"

// Preview is a dry run. It sets out.Err if the new channels conflict with the event's seats, or there is no room to keep the
// present prices. Read-only.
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
