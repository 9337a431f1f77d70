package boxoffice

import "github.com/usherhq/usher/shard"

// Preview sets out.Err if the event's seats or its past prices do not allow the change. Read-only.
func (c *ChangeEvent) Preview(o *Office, out *shard.Result) {
	e := o.seats.Event(c.Event)
	r := o.read(c.Event).header.settings // a copy, which keep may change
	version := e.Version()
	out.Err = c.refuseChannels(e, o.seats.Now(), out)
	out.Version = version
	if out.Err == nil && c.Priced && !r.keep(e) {
		out.Err = ErrTooManySettings
	}
}
