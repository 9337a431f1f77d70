package response

import (
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// This file normalizes the engine's values before they are encoded as JSON, so that all times are in UTC and no list is null.

// Hold returns a hold as JSON shows it: times in UTC, and no list null.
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

// Payment returns a copy of a hold's payment, or nil for nil. next tells the buyer's page how to continue paying. Only the response
// to the buyer who pays may contain it, so other callers give nil. It is left out unless the payment is pending.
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

// NeverNull returns the list, or an empty one instead of nil.
func NeverNull[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// List returns a copy of list, never nil, with each item as show returns it.
func List[T any](list []T, show func(T) T) []T {
	shown := make([]T, len(list))
	for i, item := range list {
		shown[i] = show(item)
	}
	return shown
}

// Booking returns a booking as JSON shows it: times in UTC, and no list null.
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

// Room returns a waiting room's statistics as JSON shows them: times in UTC, and no list null.
func Room(room engine.Room) engine.Room {
	room.Opens = UTC(room.Opens)
	room.ServerTime = room.ServerTime.UTC()
	room.Events = NeverNull(room.Events)
	return room
}

// Position returns a position in a queue as JSON shows it: times in UTC.
func Position(p engine.Place) engine.Place {
	p.ServerTime = p.ServerTime.UTC()
	p.OpensAt, p.ExpiresAt = UTC(p.OpensAt), UTC(p.ExpiresAt)
	return p
}

// UTC returns the time in UTC, nil for nil.
func UTC(t *time.Time) *time.Time {
	if t == nil {
		return nil
	}
	out := t.UTC()
	return &out
}

// Event returns an event as JSON shows it, with times in UTC.
func Event(e engine.Event) engine.Event {
	e.StartsAt = e.StartsAt.UTC()
	e.CreatedAt = e.CreatedAt.UTC()
	e.OnsaleAt = UTC(e.OnsaleAt)
	e.OffsaleAt = UTC(e.OffsaleAt)
	e.PresaleAt = UTC(e.PresaleAt)
	e.CancelledAt = UTC(e.CancelledAt)
	return e
}
