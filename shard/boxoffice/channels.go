package boxoffice

import "github.com/usherhq/usher/shard"

// refusesChannels reports whether an event cannot have the channels that a change gives it, and then sets out.Err.
func (o *Office) refusesChannels(now int64, c *ChangeEvent, out *shard.Result) bool {
	if len(c.Channels) == 0 {
		return false
	}
	o.seats.EndLapsed(now, c.Event)
	out.Err = o.seats.Event(c.Event).RefuseChannels(c.Channels, &out.Outcome)
	return out.Err != nil
}
