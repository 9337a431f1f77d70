package group

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Several events can share a room, so a change with a Room lists them all, and takes effect for all or none.

func (g *Group) changeWithRoom(now int64, c *boxoffice.ChangeEvent, out *shard.Result) {
	// The checks below would take a retry for a stale change.
	out.Reset(now)
	if g.State.Replay(now, c.Event, &c.Key, out) {
		return
	}

	// Check the room first, so that nothing can fail once an event has been changed.
	open := waitroom.UnpackRoom(c.Room.Open)
	if err := g.refuseRoom(c, &open); err != nil {
		out.Event = c.Event
		out.Err = err
		return
	}

	g.Office.Apply(now, c, out)
	if !isNew(out) {
		return
	}
	c.Room.ChangeOthers(g.Office, now)

	// Give the events the room in the order of their creation, in which buyers who take any event get them.
	events := c.RoomEvents()
	slices.Sort(events)
	open.Config.OpensAt = max(g.firstSale(events), 0)
	for _, event := range events {
		open.Event = event
		g.applyToRooms(now, &open, new(Result)) // refuseRoom has ruled out its errors
	}

	// The room may have existed before.
	g.Rooms.MoveOpening(now, c.Event, open.Config.OpensAt)
	g.Rooms.Reconfigure(now, c.Event, &open.Config)
}

func (g *Group) refuseRoom(c *boxoffice.ChangeEvent, open *waitroom.OpenRoom) error {
	events := c.RoomEvents()
	distinct := slices.Compact(slices.Sorted(slices.Values(events)))
	if len(distinct) != len(events) {
		return inventory.ErrBadRequest
	}

	// The command is stale if the settings have changed or the room has got another event.
	isLeftOut := func(event uint32) bool { return !g.State.Deleted(event) && !slices.Contains(events, event) }
	settingsChanged := c.IfVersion != g.Office.SettingsVersion(c.Event)
	if settingsChanged || slices.ContainsFunc(g.Rooms.EventsOf(open.ID), isLeftOut) {
		return boxoffice.ErrSettingsChanged
	}

	if err := c.Room.RefuseOthers(g.Office); err != nil {
		return err
	}
	return g.Rooms.RefuseEvents(open, events)
}
