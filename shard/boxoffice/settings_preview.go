package boxoffice

import "github.com/usherhq/usher/shard"

// Preview sets out.Err if the event's seats or its past prices do not allow the change. Read-only.
func (c *ChangeEvent) Preview(o *Office, out *shard.Result) {
	e, r := o.seats.Event(c.Event), o.read(c.Event).header.settings // a copy, which keep may change
	out.Version, out.Err = e.Version(), c.refuseChannels(e, o.seats.Now(), out)
	if out.Err == nil && c.Priced && !r.keep(e) {
		out.Err = ErrTooManySettings
	}
}
