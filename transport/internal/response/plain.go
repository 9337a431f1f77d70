package response

import (
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// Hold returns a hold as JSON shows it: times in UTC, and no list null. The functions below do the same for their types.
func Hold(h engine.Hold) engine.Hold {
	h.HeldAt = h.HeldAt.UTC()
	h.ExpiresAt = h.ExpiresAt.UTC()
	h.ServerTime = h.ServerTime.UTC()
	h.ExtendableUntil = h.ExtendableUntil.UTC()
	h.SeatIDs = NeverNull(h.SeatIDs)
	h.Items = items(h.Items)
	h.Payment = Payment(h.Payment, nil)
	return h
}

// Payment returns a copy of a hold's payment. next says how to continue paying, and must be nil except in the response to the
// buyer who pays.
func Payment(p *engine.HoldPayment, next []byte) *engine.HoldPayment {
	if p == nil {
		return nil
	}
	out := *p
	out.Next = nil
	if p.Status == engine.HoldPaymentPending {
		out.Next = next
	}
	return &out
}

func items(items []engine.HoldItem) []engine.HoldItem {
	out := slices.Clone(items)
	for i := range out {
		out[i].SeatIDs = NeverNull(out[i].SeatIDs)
	}
	return out
}

func NeverNull[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// List maps list with show, and never returns nil.
func List[T any](list []T, show func(T) T) []T {
	shown := make([]T, len(list))
	for i, item := range list {
		shown[i] = show(item)
	}
	return shown
}

func Booking(b engine.Booking) engine.Booking {
	b.SeatIDs = NeverNull(b.SeatIDs)
	b.Items = items(b.Items)
	b.BookedAt = b.BookedAt.UTC()
	b.TermsAcceptedAt = UTC(b.TermsAcceptedAt)
	if b.CancelledAt != nil {
		t := b.CancelledAt.UTC()
		b.CancelledAt = &t
	}
	return b
}

func Room(room engine.Room) engine.Room {
	room.Opens = UTC(room.Opens)
	room.ServerTime = room.ServerTime.UTC()
	room.Events = NeverNull(room.Events)
	return room
}

func Position(p engine.Place) engine.Place {
	p.ServerTime = p.ServerTime.UTC()
	p.OpensAt, p.ExpiresAt = UTC(p.OpensAt), UTC(p.ExpiresAt)
	return p
}

func UTC(t *time.Time) *time.Time {
	if t == nil {
		return nil
	}
	out := t.UTC()
	return &out
}

func Event(e engine.Event) engine.Event {
	e.StartsAt = e.StartsAt.UTC()
	e.CreatedAt = e.CreatedAt.UTC()
	e.OnsaleAt = UTC(e.OnsaleAt)
	e.OffsaleAt = UTC(e.OffsaleAt)
	e.PresaleAt = UTC(e.PresaleAt)
	e.CancelledAt = UTC(e.CancelledAt)
	return e
}
