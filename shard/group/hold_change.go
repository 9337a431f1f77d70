package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// changeHold checks the admission that a change presents, as for a claim, and keeps the new hold in its session.
func (g *Group) changeHold(now int64, c *boxoffice.ChangeHold, out *shard.Result) {
	if event, pass := c.Terms.Event, passOf(c); pass != (waitroom.TicketRef{}) && !g.State.Replay(now, event, &c.Key, out) {
		if !g.enterToChange(now, c, out) {
			return
		}
		if t, _ := g.Rooms.Room(pass.Room).Ticket(pass.Ticket, now); t.Offer.Hold != 0 && t.Offer.Hold == c.Hold && t.Offer.Event == event {
			c = new(*c)
			c.Long = true // the organizer has chosen how long a ballot's hold lasts
		}
	}
	g.Office.Apply(now, c, out)
	if isNew(out) {
		g.noteChanged(c)
	}
}

// changePackageHold is changeHold for each night of a package.
func (g *Group) changePackageHold(now int64, c *boxoffice.ChangePackageHold, out *shard.Result) {
	retry := g.State.Replay(now, c.Event, &c.Key, out)
	for i := range c.Nights {
		if night := &c.Nights[i]; !retry && passOf(night) != (waitroom.TicketRef{}) && !g.enterToChange(now, night, out) {
			return
		}
	}
	g.Office.Apply(now, c, out)
	if isNew(out) {
		for i := range c.Nights {
			g.noteChanged(&c.Nights[i])
		}
	}
}

func passOf(c *boxoffice.ChangeHold) waitroom.TicketRef {
	return waitroom.TicketRef{Room: c.Room, Ticket: c.Ticket}
}

// enterToChange is enter for a change of a hold.
func (g *Group) enterToChange(now int64, c *boxoffice.ChangeHold, out *shard.Result) bool {
	if _, out.Err = g.Rooms.Enter(now, passOf(c), c.Terms.Event); out.Err != nil {
		out.Event = c.Terms.Event
	}
	return out.Err == nil
}

// noteChanged notifies the rooms of the hold that a change has made.
func (g *Group) noteChanged(c *boxoffice.ChangeHold) {
	event := c.Terms.Event
	next := g.Office.ReplacedBy(c.Terms.Event, c.Hold)
	g.Rooms.NoteReplacement(event, c.Hold, next)
	if passOf(c) != (waitroom.TicketRef{}) {
		g.Rooms.NoteHold(passOf(c), event, next)
	}
}
