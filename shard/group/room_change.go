package group

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This file applies a change of an event's settings that also adds a waiting room to the event, or changes its room. Several events
// can share a room, so the command lists them all, and takes effect for all of them or for none.

// changeWithRoom applies a ChangeEvent whose Room is set.
func (g *Group) changeWithRoom(now int64, c *boxoffice.ChangeEvent, out *shard.Result) {
	// A retry gets its first result. The checks below would take it for a stale change.
	out.Reset(now)
	if g.State.Replay(now, c.Event, &c.Key, out) {
		return
	}

	// Check everything about the room first, so that nothing can fail once the first event has been changed. open is the waiting
	// room's own command for giving an event a room, which the change carries in encoded form.
	open := waitroom.UnpackRoom(c.Room.Open)
	if err := g.refuseRoom(c, &open); err != nil {
		out.Event = c.Event
		out.Err = err
		return
	}

	// Change the settings of the command's own event, and then those of the room's other events.
	g.Office.Apply(now, c, out)
	if !isNew(out) {
		return
	}
	c.Room.ChangeOthers(g.Office, now)

	// Give every event the room, in the order in which the events were created. Buyers who take any event get them in that order.
	events := c.RoomEvents()
	slices.Sort(events)
	open.Config.OpensAt = max(g.firstSale(events), 0)
	for _, event := range events {
		open.Event = event
		g.applyToRooms(now, &open, new(Result)) // refuseRoom has ruled out its errors
	}

	// The room may have existed before, so update its opening and its configuration.
	g.Rooms.MoveOpening(now, c.Event, open.Config.OpensAt)
	g.Rooms.Reconfigure(now, c.Event, &open.Config)
}

// refuseRoom returns the reason why the Room of a change cannot be applied, or nil.
func (g *Group) refuseRoom(c *boxoffice.ChangeEvent, open *waitroom.OpenRoom) error {
	// No event may be listed twice.
	events := c.RoomEvents()
	distinct := slices.Compact(slices.Sorted(slices.Values(events)))
	if len(distinct) != len(events) {
		return inventory.ErrBadRequest
	}

	// The command is stale if the event's settings have changed since it was built, or if the room has got another event.
	isLeftOut := func(event uint32) bool { return !g.State.Deleted(event) && !slices.Contains(events, event) }
	settingsChanged := c.IfVersion != g.Office.SettingsVersion(c.Event)
	if settingsChanged || slices.ContainsFunc(g.Rooms.EventsOf(open.ID), isLeftOut) {
		return boxoffice.ErrSettingsChanged
	}

	// The box office must accept the changes of the other events, and the rooms must accept the events.
	if err := c.Room.RefuseOthers(g.Office); err != nil {
		return err
	}
	return g.Rooms.RefuseEvents(open, events)
}
