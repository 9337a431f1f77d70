package records

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file finds bookings by their short codes, and reads the code and the buyer of a booking from one of its parts. A part is one
// event's record of a booking over several events.
//
// A code holds the booking's number, encrypted with a key of its event, and a tag. There are only publicid.CodeTags tags, which the
// events of a group take in turn. So a code does not identify its event, and a search decrypts it for each event with that tag.

// scanCode is one step of a search by code. It advances the walk's position, w.at, past the group's next event with the code's tag,
// and appends that event's matches to w.found. Few events can have the code, so the search loads hardly any evicted event.
func (w *bookingWalk) scanCode(ctx context.Context, g *raftfsm.Group) error {
	// Skip to the next event with the code's tag. Only every CodeTags-th event has it.
	at := w.at
	if skipped := (w.Code.FirstEvent(at.group) - at.event) % publicid.CodeTags; skipped > 0 {
		at.event += skipped
		at.number = 0
	}

	// Find out, without loading the event, whether it is to be searched and how many bookings it has.
	exists := false
	wanted := false
	bookings := uint32(0)
	if err := g.View(func(s *shard.State) {
		exists = int(at.event) < s.Events()
		if exists {
			wanted = !s.Deleted(at.event) && w.scope.Reaches(s.Facts(at.event).ID)
		}
		if wanted {
			bookings = s.Head(at.event).Bookings()
		}
	}); err != nil {
		return err
	}

	// The next scan continues after this event, or with the next group.
	w.at = position{group: at.group, event: at.event + 1}
	if !exists {
		w.at = position{group: at.group + 1}
	}
	if !wanted {
		return nil
	}

	// Decrypt the code to the booking numbers that it can stand for. Most are beyond the event's bookings.
	event, err := w.catalog.ByNumber(ctx, at.group, at.event)
	if errors.Is(err, shard.ErrUnknownEvent) {
		return nil // it was deleted meanwhile
	} else if err != nil {
		return err
	}
	numbers := event.Ciphers.Bookings(*w.Code, nil)
	slices.Sort(numbers)
	if len(numbers) == 0 || numbers[0] > bookings {
		return nil
	}

	// Check these bookings against the rest of the query.
	defer g.Pin(at.event)()
	return g.ViewOffice(func(o *boxoffice.Office) {
		for _, n := range numbers {
			isAfterCursor := n > at.number
			if isAfterCursor && w.matchesRestOfQuery(o, boxoffice.OrderAt{Event: at.event, Booking: n}) {
				w.found = append(w.found, position{at.group, at.event, n})
			}
		}
	})
}

// matchesRestOfQuery reports whether a record that has the query's code is a booking that meets the query's other filters.
func (w *bookingWalk) matchesRestOfQuery(o *boxoffice.Office, at boxoffice.OrderAt) bool {
	if !o.Seats().BookingIsShown(at.Event, at.Booking) {
		return false // the record is no booking of its own, but a later part, for example
	}
	if !w.selects(o, at) {
		return false // its state, its holder or its event differs
	}
	return o.OrderMatches(&w.Order, at)
}

// Code returns the code of the whole booking of which b is a part. It is empty if the group of the first event has lost that
// booking, or does not know it yet.
func Code(ctx context.Context, b Ref) (string, error) {
	whole, err := WholeBooking(ctx, b)
	if errors.Is(err, inventory.ErrUnknownBooking) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return whole.Event.BookingCode(whole.Number), nil
}

// BuyerName returns the buyer's name of the booking that contains b, or "". It reads the name from this replica, without waiting
// for it to be current.
func BuyerName(ctx context.Context, b Ref) (name string, err error) {
	whole, err := WholeBooking(ctx, b)
	if errors.Is(err, inventory.ErrUnknownBooking) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	err = txn.Local(ctx, whole.Event, func(v txn.View) error {
		name = v.Office.Order(v.No, whole.Number).BuyerName
		return nil
	})
	return name, err
}
