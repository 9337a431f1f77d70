package group

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// changeWithRoom applies a change of an event that also adds or changes its waiting room: to all events of the room, or to none.
func (g *Group) changeWithRoom(now int64, c *boxoffice.ChangeEvent, out *shard.Result) {
	out.Reset(now)
	if g.State.Replay(now, c.Event, &c.Key, out) {
		return
	}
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

	// Buyers who take any night get them in the room's order, which is that of their creation.
	events := c.RoomEvents()
	slices.Sort(events)
	open.Config.OpensAt = max(g.firstSale(events), 0)
	for _, event := range events {
		open.Event = event
		g.applyToRooms(now, &open, new(Result)) // refuseRoom has ruled out its errors
	}
	g.Rooms.MoveOpening(now, c.Event, open.Config.OpensAt)
	g.Rooms.Reconfigure(now, c.Event, &open.Config)
}

// refuseRoom returns why the Room of a change cannot be applied, or nil.
func (g *Group) refuseRoom(c *boxoffice.ChangeEvent, open *waitroom.OpenRoom) error {
	events := c.RoomEvents()
	if distinct := slices.Compact(slices.Sorted(slices.Values(events))); len(distinct) != len(events) {
		return inventory.ErrBadRequest
	}
	// The room may have got another event since the command was built.
	isLeftOut := func(event uint32) bool { return !g.State.Deleted(event) && !slices.Contains(events, event) }
	if c.IfVersion != g.Office.SettingsVersion(c.Event) || slices.ContainsFunc(g.Rooms.EventsOf(open.ID), isLeftOut) {
		return boxoffice.ErrSettingsChanged
	}
	if err := c.Room.RefuseOthers(g.Office); err != nil {
		return err
	}
	return g.Rooms.RefuseEvents(open, events)
}
