package records

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// scanCode searches the group's next event with the code's tag, since a code does not identify its event. Few events have the
// tag, so the search loads hardly any evicted event.
func (w *bookingWalk) scanCode(ctx context.Context, g *raftfsm.Replica) error {
	at := w.at
	if skipped := (w.Code.FirstEvent(at.group) - at.event) % publicid.CodeTags; skipped > 0 {
		at.event += skipped
		at.number = 0
	}

	// These checks do not load the event.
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

	w.at = position{group: at.group, event: at.event + 1}
	if !exists {
		w.at = position{group: at.group + 1}
	}
	if !wanted {
		return nil
	}

	// Most numbers that a code decrypts to are beyond the event's bookings.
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

func (w *bookingWalk) matchesRestOfQuery(o *boxoffice.Office, at boxoffice.OrderAt) bool {
	if !o.Seats().BookingIsShown(at.Event, at.Booking) {
		return false // the record is no booking of its own, but a later part, for example
	}
	if !w.selects(o, at) {
		return false
	}
	return o.OrderMatches(&w.Order, at)
}

// Code returns the code of the whole booking that contains b. It is empty if the home has lost that booking, or does not know it yet.
func Code(ctx context.Context, b Ref) (string, error) {
	whole, err := WholeBooking(ctx, b)
	if errors.Is(err, inventory.ErrUnknownBooking) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return whole.Event.BookingCode(whole.Number), nil
}
