// Package moves plans the move of a booking to other seats: which places it has afterwards, and what the buyer pays or
// is refunded.
package moves

import (
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/billing"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Request names the seats and places to move, as engine.MoveRequest does.
type Request struct {
	Seats map[string]string
	Areas []Area
}

// Area moves places from one area to another.
type Area struct {
	AreaID, ToAreaID string
	Quantity         int
}

// Plan works out which places a booking has after a move, what they cost, and what is to be paid or refunded for that.
func Plan(v txn.View, r *Request, cmd *boxoffice.MoveBooking) (err error) {
	ref, o, ev := v.Event, v.Office, v.Inventory()
	info, ok := ev.BookingInfo(cmd.Booking)
	switch {
	case !ok || !o.Seats().BookingIsShown(ref.No, cmd.Booking):
		return inventory.ErrUnknownBooking
	case o.IsCancelled(ref.No):
		return boxoffice.ErrEventCancelled
	case info.Bundle != 0:
		return input.Invalid("seats", "cannot be moved, because it is a multi-event booking. Cancel it and book again")
	case info.State != inventory.BookingBooked:
		return boxoffice.ErrBookingCancelled
	}
	cmd.Hold = info.Hold
	if cmd.Pairs, err = pairs(ref, r); err != nil {
		return err
	}
	if cmd.Places, err = billing.PaidPlaces(v, cmd.Booking); err != nil {
		return err
	}
	difference, err := exchange(ref, &cmd.Exchange)
	if err != nil {
		return err
	}
	if paid := billing.Money(info.Amount, info.Currency); difference != 0 && paid != nil && ref.Prices.Currency != "" && paid.Currency != ref.Prices.Currency {
		return input.Invalid("seats", "have another price, and the booking was paid in %s, not in %s. Cancel it and book again", paid.Currency, ref.Prices.Currency)
	}
	cmd.Pay, cmd.Refund = max(difference, 0), max(-difference, 0)
	free, take := cmd.Seats()
	if len(take) == 0 {
		return input.Invalid("seats", "would leave the booking with the seats that it has")
	}
	kept := func(seat uint32) bool { return slices.Contains(info.Seats, seat) }
	if err := ref.CheckWholeTables("seats", ev, free, kept); err != nil {
		return err
	}
	return ref.CheckWholeTables("seats", ev, take, func(seat uint32) bool { return !kept(seat) })
}

// pairs resolves the names of a request. Places in areas have the ordinal 1.
func pairs(ref *catalog.Event, r *Request) (all []boxoffice.Pair, err error) {
	for _, from := range slices.Sorted(maps.Keys(r.Seats)) {
		var p boxoffice.Pair
		if p.From, err = onePlace(ref, from); err != nil {
			return nil, err
		}
		if p.To, err = onePlace(ref, r.Seats[from]); err != nil {
			return nil, err
		}
		if _, _, inArea := inventory.SplitCode(p.To); !inArea && slices.ContainsFunc(all, func(q boxoffice.Pair) bool { return q.To == p.To }) {
			return nil, input.Invalid("seats", "seat %s is the target of two seats", r.Seats[from])
		}
		if all = append(all, p); len(all) > seating.MaxSeatsPerHold {
			break
		}
	}
	for i, a := range r.Areas {
		from, known := ref.Chart.FindArea(a.AreaID)
		to, knownToo := ref.Chart.FindArea(a.ToAreaID)
		switch {
		case !known:
			return nil, fmt.Errorf("%w: %s", inventory.ErrUnknownArea, a.AreaID)
		case !knownToo:
			return nil, fmt.Errorf("%w: %s", inventory.ErrUnknownArea, a.ToAreaID)
		case a.Quantity < 1 || a.Quantity > seating.MaxSeatsPerHold:
			return nil, input.Invalid(fmt.Sprintf("areas[%d].quantity", i), "%d is not between 1 and %d", a.Quantity, seating.MaxSeatsPerHold)
		}
		p := boxoffice.Pair{From: inventory.AreaCode(uint32(from), 1), To: inventory.AreaCode(uint32(to), 1)}
		if all = append(all, slices.Repeat([]boxoffice.Pair{p}, a.Quantity)...); len(all) > seating.MaxSeatsPerHold {
			break
		}
	}
	if len(all) == 0 || len(all) > seating.MaxSeatsPerHold {
		return nil, input.Invalid("seats", "must name 1 to %d seats and places", seating.MaxSeatsPerHold)
	}
	return all, nil
}

// onePlace returns the code of a seat, or of one place in an area.
func onePlace(ref *catalog.Event, id string) (uint32, error) {
	if seat, ok := ref.Chart.Find(id); ok {
		return seat, nil
	}
	if area, ok := ref.Chart.FindArea(id); ok {
		return inventory.AreaCode(uint32(area), 1), nil
	}
	return 0, &invalid.UnknownSeatError{SeatIDs: []string{id}}
}

// exchange turns x.Places from what a booking has into what it will have, and gives the places of areas in x.Pairs their ordinals.
// It returns how much more they cost.
func exchange(ref *catalog.Event, x *boxoffice.Exchange) (difference int64, err error) {
	given := make([]boxoffice.Place, len(x.Pairs))
	for i := range x.Pairs {
		at := boxoffice.LastOf(x.Places, x.Pairs[i].From)
		if at < 0 {
			return 0, fmt.Errorf("%w: %s", inventory.ErrNotOfBooking, ref.PlaceID(x.Pairs[i].From))
		}
		given[i], x.Pairs[i].From = x.Places[at], x.Places[at].Seat
		x.Places = slices.Delete(x.Places, at, at+1)
	}
	for i, old := range given {
		to := x.Pairs[i].To
		if _, _, inArea := inventory.SplitCode(to); !inArea && boxoffice.LastOf(x.Places, to) >= 0 {
			return 0, input.Invalid("seats", "the booking has seat %s already, and the move does not free it", ref.PlaceID(to))
		}
		next := replacement(ref, old, to)
		difference += next.Amount - old.Amount
		x.Places, x.Pairs[i].To = boxoffice.WithPlace(x.Places, next)
	}
	return difference, nil
}

// replacement returns the place that a booking gets for an old one, with its price.
func replacement(ref *catalog.Event, old boxoffice.Place, to uint32) boxoffice.Place {
	next := old
	next.Seat = to
	places := billing.AppendPlaces(nil, ref.Chart, []uint32{old.Seat, to})
	places[0].Type, places[1].Type = old.Type, old.Type
	if today := ref.Prices.Price(places, "").Paid; today[0] != today[1] {
		next.Amount = max(today[1]-old.Off, 0)
	}
	return next
}
