package group

import "github.com/usherhq/usher/shard"

// NextDue tells the leader when it must next propose its periodic commands: shard.Expire for the seats, waitroom.Admit for the
// waiting rooms, and boxoffice.Step for the box office. A time that is not after now means that the command is due. NextDue reads
// only the events whose times are not in the cache. Read-only.
func (g *Group) NextDue(cache *shard.DueCache, now int64) shard.DueTimes {
	ofGroup := shard.DueTimes{Seats: g.State.GroupDue(), Rooms: shard.NeverDue.Rooms, Office: g.Office.GroupDue()}

	// A waiting room reads all its events to find its time, so asking it for each event would be quadratic. Consecutive events of
	// one room share a result.
	const noRoom = -1
	lastRoom := noRoom
	var lastRoomDue int64
	dueOfEvent := func(event uint32) shard.DueTimes {
		due := shard.DueTimes{Seats: g.State.EventDue(event), Rooms: shard.NeverDue.Rooms, Office: g.Office.EventDue(event)}
		if room, hasRoom := g.Rooms.ForEvent(event); hasRoom {
			if int(room) != lastRoom {
				lastRoom = int(room)
				lastRoomDue = g.Rooms.EventDue(event, now)
			}
			due.Rooms = lastRoomDue
		}
		return due
	}

	ofEvents := cache.Earliest(g.State.Writes(), g.State.Events(), now, dueOfEvent)
	return ofGroup.Min(ofEvents)
}
