package bookings

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A stay's tickets belong together across its nights through their passes. A new ticket gets the name and the pass of the ticket that
// it is like, so that a guest has one code for the whole stay, in whichever rooms.

type ownNight struct {
	Night
	tickets []*ownTicket // the valid ones, in the order of their indexes
}

type ownTicket struct {
	*account.Ticket
	night *ownNight
	index int
	pass  int // the position of its pass, or noPass
	used  bool
}

const noPass = -1

func (t *ownTicket) placeID() string { return t.night.PlaceID(t.Seat) }

// mayBeGuestOf reports whether nothing shows that two tickets are for different guests.
func (t *ownTicket) mayBeGuestOf(other *ownTicket) bool {
	return t.pass == other.pass || t.pass == noPass || other.pass == noPass
}

func (p *stayPlanner) readTickets(open []Night) (err error) {
	passes := make([]tickets.Night, len(p.records))
	for i, night := range p.records {
		passes[i], err = tickets.NightOf(night.View, night.Booking)
		if err != nil {
			return err
		}
		p.change.Command.Stay.Issue = max(p.change.Command.Stay.Issue, passes[i].Issue())
		p.passes = max(p.passes, len(passes[i].Indexes))
	}
	for _, night := range open {
		own := &ownNight{Night: night}
		at := p.booking.NightOf(night.No)
		for i := range p.booking.Nights[at].Tickets {
			t := &ownTicket{Ticket: &p.booking.Nights[at].Tickets[i], night: own, index: i}
			if t.Ended {
				continue
			}
			t.pass = passes[at].PositionOf(i)
			if t.pass == noPass && t.SoldAs >= 0 { // an exchange has taken the ticket off the pass that it was sold with
				t.pass = passes[t.SoldOn].PositionOf(t.SoldAs)
			}
			_, t.used = night.Office.CheckinOf(boxoffice.TicketRef{Event: night.No, Booking: night.Booking, Code: t.Key})
			own.tickets = append(own.tickets, t)
		}
		p.open = append(p.open, own)
	}
	return nil
}

func (p *stayPlanner) ticketByID(id string) (*ownTicket, error) {
	at := slices.IndexFunc(p.open, func(n *ownNight) bool { return n.hasTicket(id) })
	if at < 0 {
		return nil, fmt.Errorf("%w: %s", inventory.ErrNotOfBooking, id)
	}
	night := p.open[at]
	ofNight, _, err := p.plannerOf(night.Night)
	if err != nil {
		return nil, err
	}
	found, err := ofNight.valid().byID(id)
	if err != nil {
		return nil, err
	}
	return night.tickets[slices.IndexFunc(night.tickets, func(t *ownTicket) bool { return t.index == int(found.number) })], nil
}

// findGuests assigns new tickets, of which the request lists only the places, to the guests of another night who have none on
// this one. That night becomes the model.
func (p *stayPlanner) findGuests(w *wantedNight, d difference) {
	if len(d.arriving) == 0 || d.arriving[0].like != nil {
		return
	}
	isSamePlace := func(x pair) bool { return x.wanted.placeID == x.own.placeID() }
	hasSameType := func(x pair) bool { return isSamePlace(x) && x.wanted.typeName == x.own.Type }
	anybody := func(pair) bool { return true }
	var best []pair
	bestScore := 0
	for _, night := range slices.Concat([]*ownNight{w.model}, p.open) {
		absent := slices.DeleteFunc(slices.Clone(night.tickets), func(t *ownTicket) bool { return w.hasGuest(t, d) })
		pairs, _, _ := match(d.arriving, absent, hasSameType, isSamePlace, anybody)
		inSamePlaces := slices.DeleteFunc(slices.Clone(pairs), func(x pair) bool { return !isSamePlace(x) })
		if score := len(pairs) + len(inSamePlaces); score > bestScore {
			best = pairs
			bestScore = score
		}
	}
	for _, x := range best {
		x.wanted.like = x.own
		w.model = x.own.night
	}
}

// hasGuest reports whether the guest of a ticket has a ticket on the night that does not end. Without a pass, the place must tell.
func (w *wantedNight) hasGuest(guest *ownTicket, d difference) bool {
	return w.own != nil && slices.ContainsFunc(w.own.tickets, func(t *ownTicket) bool {
		isGuest := t.pass == guest.pass && (t.pass != noPass || t.placeID() == guest.placeID())
		return isGuest && !slices.Contains(d.ended, t)
	})
}

// copiesOf returns the model of each new ticket of a night, and the channel that the model was sold through.
func (p *stayPlanner) copiesOf(w *wantedNight, d difference) (copies []boxoffice.Model, soldThrough []string) {
	newcomers := 0
	for _, wanted := range d.arriving {
		like := wanted.like
		if like == nil {
			copies = append(copies, boxoffice.Model{Key: boxoffice.NoModel, Pass: uint32(p.newPass(newcomers) + 1)})
			soldThrough = append(soldThrough, "")
			newcomers++
			continue
		}

		// A ticket stores the issues of only its last two reissues. If both were of this ticket alone, it no longer shows whether its
		// pass was replaced before that, and the pass's old code must not admit anybody on the new night.
		pass := like.pass
		hasForgottenPass := !boxoffice.IsPassIssue(like.Reissue) && !boxoffice.IsPassIssue(like.Revoked)
		if hasForgottenPass && p.change.Command.Stay.Issue == 0 || w.hasGuest(like, d) {
			pass = noPass
		}
		copies = append(copies, boxoffice.Model{Key: like.Key, Pass: uint32(pass + 1)})
		soldThrough = append(soldThrough, like.Channel)
	}
	return copies, soldThrough
}

// newPass returns the position of the nth newcomer's pass, or noPass if the booking cannot have one.
func (p *stayPlanner) newPass(n int) int {
	if p.passes == 0 || p.passes+n >= seating.MaxSeatsPerHold {
		return noPass
	}
	return p.passes + n
}
