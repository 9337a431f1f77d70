package engine

import (
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// planMove works out which places a booking has after a move, what they cost, and what is to be paid or refunded for that.
func (ref *eventRef) planMove(o *boxoffice.Office, r *MoveRequest, cmd *boxoffice.MoveBooking) (err error) {
	ev := o.Seats().Event(ref.no)
	info, ok := ev.BookingInfo(cmd.Booking)
	switch {
	case !ok || !o.Seats().BookingIsShown(ref.no, cmd.Booking):
		return ErrUnknownBooking
	case o.IsCancelled(ref.no):
		return &EventCancelledError{EventID: ref.id, Reason: o.Cancellation(ref.no).Reason}
	case info.Bundle != 0:
		return &InvalidError{"seats", "cannot be moved: the booking is over several events. Cancel it, and book again"}
	case info.State != inventory.BookingBooked:
		return ErrNotOfBooking
	}
	cmd.Hold = info.Hold
	if cmd.Pairs, err = ref.pairs(r); err != nil {
		return err
	}
	if cmd.Places, err = ref.paidPlaces(o, cmd.Booking); err != nil {
		return err
	}
	difference, err := ref.exchange(&cmd.Exchange)
	if err != nil {
		return err
	}
	cmd.Pay, cmd.Refund = max(difference, 0), max(-difference, 0)
	free, take := cmd.Seats()
	if len(take) == 0 {
		return &InvalidError{"seats", "would leave the booking with the seats that it has"}
	}
	kept := func(seat uint32) bool { return slices.Contains(info.Seats, seat) }
	if err := ref.refusePartOfTable("seats", ev, free, kept); err != nil {
		return err
	}
	return ref.refusePartOfTable("seats", ev, take, func(seat uint32) bool { return !kept(seat) })
}

// pairs resolves the names of a request. Places in areas have the ordinal 1.
func (ref *eventRef) pairs(r *MoveRequest) (all []boxoffice.Pair, err error) {
	for _, from := range slices.Sorted(maps.Keys(r.Seats)) {
		var p boxoffice.Pair
		if p.From, err = ref.onePlace(from); err != nil {
			return nil, err
		}
		if p.To, err = ref.onePlace(r.Seats[from]); err != nil {
			return nil, err
		}
		if _, _, inArea := inventory.SplitCode(p.To); !inArea && slices.ContainsFunc(all, func(q boxoffice.Pair) bool { return q.To == p.To }) {
			return nil, &InvalidError{"seats", fmt.Sprintf("seat %s is taken for two others", r.Seats[from])}
		}
		if all = append(all, p); len(all) > MaxSeatsPerHold {
			break
		}
	}
	for i, a := range r.Areas {
		from, known := ref.chart.FindArea(a.AreaID)
		to, knownToo := ref.chart.FindArea(a.ToAreaID)
		switch {
		case !known:
			return nil, fmt.Errorf("%w: %s", ErrUnknownArea, a.AreaID)
		case !knownToo:
			return nil, fmt.Errorf("%w: %s", ErrUnknownArea, a.ToAreaID)
		case a.Quantity < 1 || a.Quantity > MaxSeatsPerHold:
			return nil, &InvalidError{fmt.Sprintf("areas[%d].quantity", i), fmt.Sprintf("%d is not between 1 and %d", a.Quantity, MaxSeatsPerHold)}
		}
		p := boxoffice.Pair{From: inventory.AreaCode(uint32(from), 1), To: inventory.AreaCode(uint32(to), 1)}
		if all = append(all, slices.Repeat([]boxoffice.Pair{p}, a.Quantity)...); len(all) > MaxSeatsPerHold {
			break
		}
	}
	if len(all) == 0 || len(all) > MaxSeatsPerHold {
		return nil, &InvalidError{"seats", fmt.Sprintf("must name 1 to %d seats and places", MaxSeatsPerHold)}
	}
	return all, nil
}

// onePlace returns the code of a seat, or of one place in an area.
func (ref *eventRef) onePlace(id string) (uint32, error) {
	if seat, ok := ref.chart.Find(id); ok {
		return seat, nil
	}
	if area, ok := ref.chart.FindArea(id); ok {
		return inventory.AreaCode(uint32(area), 1), nil
	}
	return 0, &UnknownSeatError{[]string{id}}
}

// exchange turns x.Places from what a booking has into what it will have, and gives the places of areas in x.Pairs their ordinals.
// It returns how much more they cost.
func (ref *eventRef) exchange(x *boxoffice.Exchange) (difference int64, err error) {
	given := make([]boxoffice.Place, len(x.Pairs))
	for i := range x.Pairs {
		at := boxoffice.LastOf(x.Places, x.Pairs[i].From)
		if at < 0 {
			return 0, fmt.Errorf("%w: %s", ErrNotOfBooking, ref.nameOf(x.Pairs[i].From))
		}
		given[i], x.Pairs[i].From = x.Places[at], x.Places[at].Seat
		x.Places = slices.Delete(x.Places, at, at+1)
	}
	for i, old := range given {
		to := x.Pairs[i].To
		if _, _, inArea := inventory.SplitCode(to); !inArea && boxoffice.LastOf(x.Places, to) >= 0 {
			return 0, &InvalidError{"seats", fmt.Sprintf("the booking has seat %s already, and does not give it back", ref.nameOf(to))}
		}
		next := ref.placeInstead(old, to)
		difference += next.Amount - old.Amount
		x.Places, x.Pairs[i].To = boxoffice.WithPlace(x.Places, next)
	}
	return difference, nil
}

// placeInstead returns the place that a booking gets for an old one, with its price.
func (ref *eventRef) placeInstead(old boxoffice.Place, to uint32) boxoffice.Place {
	next := old
	next.Seat = to
	places := appendPlaces(nil, ref.chart, []uint32{old.Seat, to})
	places[0].Type, places[1].Type = old.Type, old.Type
	if today := ref.list.Price(places, "").Paid; today[0] != today[1] {
		next.Amount = max(today[1]-old.Off, 0)
	}
	return next
}

func (ref *eventRef) nameOf(code uint32) string {
	if no, _, ok := inventory.SplitCode(code); ok {
		return ref.chart.Areas()[no].AreaID
	}
	return ref.chart.ID(code)
}
