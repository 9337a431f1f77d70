package features

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/internal/property"
)

// typeLimit has the cap and the dates of a ticket type. Zero fields are no limit.
type typeLimit struct {
	tickets     int
	from, until time.Time
}

func (l typeLimit) String() string {
	return fmt.Sprintf("%d from %q until %q", l.tickets, timeSetting(l.from), timeSetting(l.until))
}

// limitType gives a type new limits, close to the present time and to the tickets that it has, or none.
func (w *world) limitType(n *night, kind string) {
	var l typeLimit
	if !property.OneIn(w, 4) {
		l.tickets = max(n.issued(kind)+property.Pick(w, 1, 2, 4, 0, -1), 1)
	}
	switch soon := w.clock.Now().Add(property.Pick(w, 0, time.Minute)).Truncate(time.Second); w.Roll(6) {
	case 4:
		l.from = soon
	case 5:
		l.until = soon
	}
	n.typeLimits[kind] = l
}

func (w *world) changeTypeLimit() {
	if n := w.pickNight(); !n.cancelled {
		w.limitType(n, property.Pick(w, child, senior))
		w.sendSettings(n)
	}
}

// timeSetting returns "" for the zero time.
func timeSetting(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.RFC3339)
}

func countKind(tickets []*ticket, kind string) int {
	return len(where(tickets, func(t *ticket) bool { return t.kind == kind }))
}

// issued returns how many tickets count against a type's cap.
func (n *night) issued(kind string) int {
	return countKind(where(n.tickets, is(held, valid, listed)), kind)
}

func (n *night) left(kind string) int { return max(n.typeLimits[kind].tickets-n.issued(kind), 0) }

// anyTime lifts the dates of ticket types.
var anyTime time.Time

// refusal returns why no more tickets of a type can be had at a time, or nil.
func (n *night) refusal(kind string, more int, at time.Time) *engine.TicketTypeError {
	e := &engine.TicketTypeError{EventID: n.id, TicketType: kind}
	switch l := n.typeLimits[kind]; {
	case more <= 0:
		return nil
	case !at.IsZero() && at.Before(l.from):
		e.Status = engine.TypeUpcoming
		e.At = l.from.In(newYork)
	case !l.until.IsZero() && !at.Before(l.until):
		e.Status = engine.TypeEnded
		e.At = l.until.In(newYork)
	case l.tickets > 0 && more > n.left(kind):
		e.Status = engine.TypeSoldOut
		e.Left = n.left(kind)
	default:
		return nil
	}
	return e
}

// unavailable returns why an order cannot have the types of the wanted tickets in place of those that it has.
func (n *night) unavailable(wanted, has []*ticket, at time.Time) (why reasons) {
	for _, kind := range []string{child, senior} {
		if e := n.refusal(kind, countKind(wanted, kind)-countKind(has, kind), at); e != nil {
			why.add(e.Left > 0, "too few of a type", e)
			why.add(e.Left == 0, "type "+string(e.Status), e)
		}
	}
	return why
}

func (w *world) verifyTypes(n *night) {
	states := must(w.e.Event(staff, n.id)).TicketTypeStates
	for _, kind := range []string{child, senior} {
		got := states[kind]
		want := engine.TypeOnSale
		if e := n.refusal(kind, 1, w.clock.Now()); e != nil {
			want = e.Status
		} else if n.typeLimits[kind] == (typeLimit{}) {
			want = ""
		}
		same(got.Status, want, "the status of", kind, "for", n.id)
		same(got.Left != nil, n.typeLimits[kind].tickets > 0, "the cap of", kind, "for", n.id)
		if got.Left != nil {
			same(*got.Left, n.left(kind), "what is left of", kind, "for", n.id)
		}
	}
}
