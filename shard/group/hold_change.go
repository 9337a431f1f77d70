package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// This file applies the commands that replace a hold by a new hold with other seats or tickets. The box office makes the change.
// But like a claim, a change may present a waiting room's admission, which must be checked first. The room is told of the new hold
// afterwards, so that the hold stays in the buyer's session.
//
// An admission is a buyer's permission to make claims, and is named by a room and a queue ticket. Its first use begins a session,
// the time in which the buyer may shop.

// changeHold applies the change of one hold.
func (g *Group) changeHold(now int64, c *boxoffice.ChangeHold, out *shard.Result) {
	// Check the admission, unless this is a retry, which gets its first result.
	event := c.Terms.Event
	if hasAdmission(c) && !g.State.Replay(now, event, &c.Key, out) {
		if !g.enterToChange(now, c, out) {
			return
		}

		// If the room itself made the hold, as for a winner of a ballot, the organizer has chosen how long the hold lasts. Long
		// permits a hold that lasts longer than an ordinary claim could ask for.
		admission := admissionOf(c)
		ticket, _ := g.Rooms.Room(admission.Room).Ticket(admission.Ticket, now)
		offer := ticket.Offer
		changesOffer := offer.Hold != 0 && offer.Hold == c.Hold && offer.Event == event
		if changesOffer {
			c = new(*c) // a copy, so that the caller's command stays as it is
			c.Long = true
		}
	}

	g.Office.Apply(now, c, out)
	if isNew(out) {
		g.noteChanged(c)
	}
}

// changePackageHold applies the change of a package's holds. A package is several events, its nights, that are sold together.
func (g *Group) changePackageHold(now int64, c *boxoffice.ChangePackageHold, out *shard.Result) {
	// Check the admission of every night, unless this is a retry.
	if isRetry := g.State.Replay(now, c.Event, &c.Key, out); !isRetry {
		for i := range c.Nights {
			night := &c.Nights[i]
			if hasAdmission(night) && !g.enterToChange(now, night, out) {
				return
			}
		}
	}

	g.Office.Apply(now, c, out)
	if isNew(out) {
		for i := range c.Nights {
			g.noteChanged(&c.Nights[i])
		}
	}
}

// admissionOf returns the admission that a change presents, or the zero value if it presents none.
func admissionOf(c *boxoffice.ChangeHold) waitroom.TicketRef {
	return waitroom.TicketRef{Room: c.Room, Ticket: c.Ticket}
}

func hasAdmission(c *boxoffice.ChangeHold) bool { return admissionOf(c) != waitroom.TicketRef{} }

// enterToChange begins the session of a change's admission, or checks that the session is still valid. If it returns false, out
// holds the rejection.
func (g *Group) enterToChange(now int64, c *boxoffice.ChangeHold, out *shard.Result) bool {
	_, out.Err = g.Rooms.Enter(now, admissionOf(c), c.Terms.Event)
	if out.Err != nil {
		out.Event = c.Terms.Event
		return false
	}
	return true
}

// noteChanged tells the waiting rooms which hold has replaced the changed hold.
func (g *Group) noteChanged(c *boxoffice.ChangeHold) {
	event := c.Terms.Event
	newHold := g.Office.ReplacedBy(event, c.Hold)
	g.Rooms.NoteReplacement(event, c.Hold, newHold)
	if hasAdmission(c) {
		g.Rooms.NoteHold(admissionOf(c), event, newHold)
	}
}
