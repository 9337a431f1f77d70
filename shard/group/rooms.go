package group

import (
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

func (g *Group) applyToRooms(now int64, c waitroom.Command, out *Result) {
	out.Reset(now)

	if open, ok := c.(*waitroom.OpenRoom); ok {
		if g.State.Live(open.Event) == nil {
			out.Err = shard.ErrUnknownEvent
			return
		}
		out.Event = open.Event
		g.Rooms.ReuseNight(now, open, g.State.Deleted)
		defer g.followEvent(now, open.Event)
	}

	// Drop outdated deadlines before admitting: a replica restored from a snapshot has none, and all replicas must act alike.
	// Logs from before RequestsVersion must apply without this step.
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

// deleteEvent may move the room's opening, which follows the earliest sale of its events.
func (g *Group) deleteEvent(now int64, c *boxoffice.DeleteEvent, out *shard.Result) {
	g.Office.Apply(now, c, out)
	if isNew(out) {
		g.Rooms.EventDeleted(now, out.Event, g.State.Deleted)
		g.updateOpening(now, out.Event)
		g.Rooms.FollowChannels(now, out.Event)
	}
}

func (g *Group) changeEvent(now int64, c *boxoffice.ChangeEvent, out *shard.Result) {
	if g.State.Live(c.Event) == nil {
		g.Office.Apply(now, c, out)
		return
	}

	// Reload an archived room, because the change may resume the sale.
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

func (g *Group) updateOpening(now int64, event uint32) {
	g.Rooms.MoveOpening(now, event, g.firstSale(g.Rooms.EventsWith(event)))
}

func (g *Group) followEvent(now int64, event uint32) {
	// Each presale gets a room at once, so that the commitment to its draw is public before anybody joins. An error is ignored,
	// because the first buyer who joins is told of it.
	for _, presale := range g.State.Event(event).Presales() {
		g.Rooms.Apply(now, &waitroom.OpenChannel{Event: event, Channel: presale.Channel})
	}
	g.Rooms.FollowChannels(now, event)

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
