package group

import "github.com/usherhq/usher/shard"

// NextDue returns when shard.Expire, waitroom.Admit and boxoffice.Step next have work. A time that is not after now means that the
// command is due. It reads only the events that the cache does not have. Read-only.
func (g *Group) NextDue(c *shard.DueCache, now int64) shard.DueTimes {
	ofGroup := shard.DueTimes{Seats: g.State.GroupDue(), Rooms: shard.NeverDue.Rooms, Office: g.Office.GroupDue()}
	lastRoom, lastDue := -1, int64(0) // a room reads all its events, so asking it for each of them would be quadratic
	return ofGroup.Min(c.Earliest(g.State.Writes(), g.State.Events(), now, func(event uint32) shard.DueTimes {
		due := shard.DueTimes{Seats: g.State.EventDue(event), Rooms: shard.NeverDue.Rooms, Office: g.Office.EventDue(event)}
		if room, ok := g.Rooms.ForEvent(event); ok {
			if int(room) != lastRoom {
				lastRoom = int(room)
				lastDue = g.Rooms.EventDue(event, now)
			}
			due.Rooms = lastDue
		}
		return due
	}))
}
