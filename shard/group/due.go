package group

import "github.com/usherhq/usher/shard/due"

// NextDue returns when shard.Expire, waitroom.Admit and boxoffice.Step next have work. Those with a time up to now have some at
// once. It reads only the events that the cache does not have. Read-only.
func (g *Group) NextDue(c *due.Cache, now int64) due.Times {
	ofGroup := due.Times{Seats: g.State.GroupDue(), Rooms: due.Never.Rooms, Office: g.Office.GroupDue()}
	return ofGroup.Min(c.Earliest(g.State.Writes(), g.State.Events(), now, func(event uint32) due.Times {
		return due.Times{Seats: g.State.EventDue(event), Rooms: g.Rooms.EventDue(event, now), Office: g.Office.EventDue(event)}
	}))
}
