package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// Like a claim, the change of a hold may present an admission, which is checked first unless the change is a retry. The room is
// told of the new hold, so that the hold stays in the buyer's session.

func (g *Group) changeHold(now int64, c *boxoffice.ChangeHold, out *shard.Result) {
	event := c.Terms.Event
	if hasAdmission(c) && !g.State.Replay(now, event, &c.Key, out) {
		if !g.enterToChange(now, c, out) {
			return
		}

		// If the room itself made the hold, as for a winner of a ballot, the organizer has chosen its duration, which may exceed
		// that of an ordinary claim. The caller's command must stay as it is.
		admission := admissionOf(c)
		ticket, _ := g.Rooms.Room(admission.Room).Ticket(admission.Ticket, now)
		offer := ticket.Offer
		changesOffer := offer.Hold != 0 && offer.Hold == c.Hold && offer.Event == event
		if changesOffer {
			c = new(*c)
			c.Long = true
		}
	}

	g.Office.Apply(now, c, out)
	if isNew(out) {
		g.noteChanged(c)
	}
}

func (g *Group) changePackageHold(now int64, c *boxoffice.ChangePackageHold, out *shard.Result) {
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

func admissionOf(c *boxoffice.ChangeHold) waitroom.TicketRef {
	return waitroom.TicketRef{Room: c.Room, Ticket: c.Ticket}
}

func hasAdmission(c *boxoffice.ChangeHold) bool { return admissionOf(c) != waitroom.TicketRef{} }

// enterToChange begins or checks the session of a change's admission. If it returns false, out holds the rejection.
func (g *Group) enterToChange(now int64, c *boxoffice.ChangeHold, out *shard.Result) bool {
	_, out.Err = g.Rooms.Enter(now, admissionOf(c), c.Terms.Event)
	if out.Err != nil {
		out.Event = c.Terms.Event
		return false
	}
	return true
}

func (g *Group) noteChanged(c *boxoffice.ChangeHold) {
	event := c.Terms.Event
	newHold := g.Office.ReplacedBy(event, c.Hold)
	g.Rooms.NoteReplacement(event, c.Hold, newHold)
	if hasAdmission(c) {
		g.Rooms.NoteHold(admissionOf(c), event, newHold)
	}
}
