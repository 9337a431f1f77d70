package group

import (
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// This file keeps the waiting rooms in step with their events. A room does not know which events exist or when their sales begin, so
// the group checks that for it, and updates it when an event is changed or deleted.
//
// Several events can share one room. A presale lets the buyers of a channel, such as a fan club, start early, and has a room of its
// own beside the general room. An event is live if it exists and was not deleted.

// applyToRooms applies a command of the waiting rooms.
func (g *Group) applyToRooms(now int64, c waitroom.Command, out *Result) {
	out.Reset(now)

	// A room can be opened only for an event that exists. Afterwards, the event must follow the room's rules.
	if open, ok := c.(*waitroom.OpenRoom); ok {
		if g.State.Live(open.Event) == nil {
			out.Err = shard.ErrUnknownEvent
			return
		}
		out.Event = open.Event
		g.Rooms.ReuseNight(now, open, g.State.Deleted) // in a room with many events, the new event may replace a deleted event
		defer g.followEvent(now, open.Event)
	}

	// Before buyers are admitted, drop the rooms' outdated deadlines. A replica that was restored from a snapshot no longer has
	// them, and all replicas must act alike. Logs from before cluster version RequestsVersion must apply as they did, without this
	// step.
	if _, ok := c.(*waitroom.Admit); ok && g.State.Version() >= shard.RequestsVersion {
		const inAllRooms = true
		g.Rooms.DropOutdated(now, inAllRooms)
	}

	result := g.Rooms.Apply(now, c)
	out.Err = result.Err
	out.Number = result.Room
	out.Count = result.Count
	out.More = result.More
	out.Expires = result.Expires
	out.Joined = result.Joined
}

// applyToOffice applies a command of the box office. If the command deletes or changes an event, it also updates the event's
// waiting rooms.
func (g *Group) applyToOffice(now int64, c boxoffice.Command, out *shard.Result) {
	switch c := c.(type) {
	case *boxoffice.DeleteEvent:
		g.deleteEvent(now, c, out)
	case *boxoffice.ChangeEvent:
		g.changeEvent(now, c, out)
	case *boxoffice.PayPrepaid:
		g.payPrepaid(now, c, out)
	case *boxoffice.Confirm:
		g.confirm(now, c, out)
	default:
		g.Office.Apply(now, c, out)
	}
}

// deleteEvent deletes an event. A room opens with the earliest sale of its events, so this may move the room's opening.
func (g *Group) deleteEvent(now int64, c *boxoffice.DeleteEvent, out *shard.Result) {
	g.Office.Apply(now, c, out)
	if isNew(out) {
		g.Rooms.EventDeleted(now, out.Event, g.State.Deleted)
		g.updateOpening(now, out.Event)
		g.Rooms.FollowChannels(now, out.Event) // moves the openings of the presales' rooms
	}
}

// changeEvent changes the settings of an event.
func (g *Group) changeEvent(now int64, c *boxoffice.ChangeEvent, out *shard.Result) {
	// If there is no such event, no room is concerned, and the box office produces the result.
	if g.State.Live(c.Event) == nil {
		g.Office.Apply(now, c, out)
		return
	}

	// Reload the event's room if it is archived, because the change may resume the sale.
	g.Rooms.Reload(c.Event)
	if c.Room != nil {
		g.changeWithRoom(now, c, out)
		return
	}

	onSaleBefore := g.State.Event(c.Event).OnsaleAt()
	g.Office.Apply(now, c, out)
	if g.State.Event(c.Event).OnsaleAt() != onSaleBefore {
		g.updateOpening(now, c.Event)
	}
	g.followEvent(now, c.Event)
}

// updateOpening makes an event's room open with the earliest sale of all the events that share the room.
func (g *Group) updateOpening(now int64, event uint32) {
	g.Rooms.MoveOpening(now, event, g.firstSale(g.Rooms.EventsWith(event)))
}

// followEvent updates the rooms of a new or changed event.
func (g *Group) followEvent(now int64, event uint32) {
	// Each presale gets a room at once, so that the commitment to the room's random draw is public before anybody joins. An error
	// can be ignored here, because the first buyer who joins is told of it.
	for _, presale := range g.State.Event(event).Presales() {
		g.Rooms.Apply(now, &waitroom.OpenChannel{Event: event, Channel: presale.Channel})
	}
	g.Rooms.FollowChannels(now, event) // moves the openings of the presales' rooms

	// The event, in turn, follows the rules of its rooms, such as a shared limit per holder. Family lists the general room and the
	// presales' rooms. keepIndexed completes the index by which a room finds the seats that a buyer already has.
	for _, room := range g.Rooms.Family(event) {
		g.followRoom(room)
		g.keepIndexed(room)
	}
}

// firstSale returns when the earliest sale of some events begins, in unix ms. It returns 0 if a sale began when its event was
// created, and math.MaxInt64 if none of the events is live.
func (g *Group) firstSale(events []uint32) int64 {
	first := int64(math.MaxInt64)
	for _, event := range events {
		if e := g.State.Live(event); e != nil {
			first = min(first, e.OnsaleAt())
		}
	}
	return first
}
