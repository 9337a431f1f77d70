package group

import "github.com/usherhq/usher/shard"

// NextDue returns when shard.Expire, waitroom.Admit and boxoffice.Step next have work. A time that is not after now means that the
// command is due. It reads only the events that the cache does not have. Read-only.
func (g *Group) NextDue(c *shard.DueCache, now int64) shard.DueTimes {
	ofGroup := shard.DueTimes{Seats: g.State.GroupDue(), Rooms: shard.NeverDue.Rooms, Office: g.Office.GroupDue()}
	return ofGroup.Min(c.Earliest(g.State.Writes(), g.State.Events(), now, func(event uint32) shard.DueTimes {
		return shard.DueTimes{Seats: g.State.EventDue(event), Rooms: g.Rooms.EventDue(event, now), Office: g.Office.EventDue(event)}
	}))
}
