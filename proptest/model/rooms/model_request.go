package rooms

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

const (
	offerBudget = 4000 // the work after which a log entry makes no further offer, and lets none expire
	expiryWork  = 4    // the work of letting one offer expire
)

// outOfBudget reports whether the next request must wait for another entry. own is the room's work in this command.
func (m *Model) outOfBudget(own int) bool {
	budgetSpent := m.worked >= offerBudget
	shareSpent := m.shares > 0 && own > offerBudget/m.shares
	m.sawIf(budgetSpent, "budget is used up")
	m.sawIf(shareSpent && !budgetSpent, "share of the budget is used up")
	return budgetSpent || shareSpent
}

func (m *Model) SetRequest(n uint32, q waitroom.Request) error {
	switch t := m.ticket(n); {
	case t == nil:
		return waitroom.ErrUnknownTicket
	case t.Request == q:
	case !m.TakesRequests:
		return waitroom.ErrBadRequest
	case !t.waits():
		m.seen["request comes too late"]++
		return waitroom.ErrNotWaiting
	default:
		m.sawIf(q.Quantity == 0, "request withdrawn")
		m.sawIf(q.Quantity > 0 && t.Request.Quantity > 0, "request changed")
		t.Request = q
	}
	return nil
}

// SetContact records whether a holder wants mail. One whose turn has come gets it at once.
func (m *Model) SetContact(n uint32, mailed bool) error {
	t := m.ticket(n)
	if t == nil {
		return waitroom.ErrUnknownTicket
	}
	was := t.Mailed
	t.Mailed = mailed && t.live()
	if !was && t.State == waitroom.Admitted {
		m.mail(t, m.ranked(t, func(s waitroom.Supply) bool { return !s.Over }))
	}
	return nil
}

// ranked returns the events that a ticket wants and whose supply qualifies, in the order of preference.
func (m *Model) ranked(t *Ticket, qualifies func(waitroom.Supply) bool) (events []uint32) {
	for _, night := range m.namedNights(t.Nights) {
		events = append(events, m.Events[night])
	}
	if events == nil {
		events = slices.Clone(m.Events)
	}
	return slices.DeleteFunc(events, func(e uint32) bool { return !qualifies(m.supply(e)) })
}

func (m *Model) serve(t *Ticket) {
	events := m.ranked(t, func(s waitroom.Supply) bool { return s.Left })
	if t.Request.Quantity > 0 {
		allowed := m.general().seatsAllowed(holderName(slices.Index(holderIDs[:], t.ID)))
		offer, work := m.stock.Offer(m.now, &waitroom.Turn{
			Request: t.Request, Names: m.Names, Events: events, Channel: m.Channel, Entrant: t.ID, MaxSeats: allowed, TTL: m.Cfg.FirstUse,
		})
		t.Offer = offer
		m.worked += work
		if offer.Hold != 0 {
			t.Holds = []Hold{{offer.Event, offer.Hold}}
			m.sawIf(!m.supply(offer.Event).Left, "offer sells a night out")
			m.sawIf(m.Channel != "", "offer in a channel's line")
			m.sawIf(allowed > 0, "offer with an invitation")
		}
		m.sawIf(offer.Hold == 0, "nothing fits")
	}
	m.mail(t, events)
}

func (m *Model) mail(t *Ticket, events []uint32) {
	if t.Offer.Hold != 0 {
		events = []uint32{t.Offer.Event}
	}
	if t.Mailed && len(events) > 0 {
		m.seen["mail"]++
		m.stock.Announce(m.now, events[0], 0)
	}
}

func (m *Model) requests() []*Ticket {
	return slices.DeleteFunc(slices.Clone(m.Tickets), func(t *Ticket) bool { return !t.waits() || t.Request.Quantity == 0 })
}

func (m *Model) compareDemand(r *waitroom.Room, _ int64) error {
	var want []waitroom.Demand
	positions := m.positions()
	seatsAt := make([]uint32, len(positions)+2)

	// Night counts from 1, and 0 means any.
	for _, t := range m.requests() {
		d := waitroom.Demand{Category: int(t.Request.Categories[0]), Quantity: int(t.Request.Quantity)}
		if nights := t.Nights.Preferred(); nights != nil {
			d.Night = 1 + nights[0]
		}
		i, found := slices.BinarySearchFunc(want, d, func(a, b waitroom.Demand) int {
			return cmp.Or(a.Night-b.Night, a.Category-b.Category, a.Quantity-b.Quantity)
		})
		if !found {
			want = slices.Insert(want, i, d)
		}
		want[i].Requests++
		seatsAt[positions[t.No]] = uint32(d.Quantity)
	}
	if got := r.Demand(); !slices.Equal(got, want) {
		return fmt.Errorf("its demand is\n%v\nmodel\n%v", got, want)
	}

	if !m.TakesRequests || m.Phase == waitroom.Drawing {
		return nil
	}

	ahead := uint32(0)
	for position := 1; position < len(seatsAt); position++ {
		if got := r.RequestedAhead(uint32(position)); got != ahead {
			return fmt.Errorf("%d seats are requested ahead of position %d, model %d", got, position, ahead)
		}
		ahead += seatsAt[position]
	}
	return nil
}
