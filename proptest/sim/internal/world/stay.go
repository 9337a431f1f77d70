//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// Buyers at an inn extend, shorten and shift their stays, while others take single nights and a package of the same series.

const (
	innNights = 5

	// firstRoom is the first of the seats, the inn's rooms, that buyers compete for. Half of them are premium seats.
	firstRoom = firstPremium - rooms/2
	rooms     = 6
	pastStays = 3
)

var (
	inn     []*event // the nights that are on sale
	innPast []*event // with eviction, one night before them
)

func createInn() {
	create := func(date string) *event {
		return createEvent(func(s *engine.EventSpec) {
			s.VenueID = "inn"
			s.Series = "inn"
			s.EventDate = date
			s.ShowTime = nightTime()
		})
	}
	if script.Eviction {
		innPast = append(innPast, create("2026-12-29"))
	}
	for i := range innNights {
		inn = append(inn, create(fmt.Sprint("2099-12-", 20+i)))
	}
	if script.Packages {
		putPackage(inn[:2])
	}
}

// nightTime returns the show time of a night. Only nights that have one may skip dates, as a stay from before the holiday does.
func nightTime() string {
	if script.Eviction {
		return "15:00"
	}
	return ""
}

func (b *buyer) isStay() bool { return b.hold.Through != "" }

func (b *buyer) visitInn() bool {
	if script.Packages && kernel.OneIn(6) {
		return b.claimPackage(inn[:2], firstRoom+rand.N(rooms))
	}
	first := rand.N(len(inn))
	nights := inn[first:min(first+1+rand.N(3), len(inn))]
	r := engine.HoldRequest{TTL: time.Hour}
	switch rand.N(6) {
	case 0:
		r.Areas = []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}
	case 1, 2:
		r.Best = &engine.BestRequest{Quantity: 1, Category: oneOf([]string{"front", "premium"})}
	default:
		r.SeatIDs = []string{seatID(firstRoom + rand.N(rooms))}
	}
	if r.SeatIDs != nil && kernel.OneIn(3) {
		b.readSpan(nights, seatNumber(r.SeatIDs[0]))
	}
	return b.claimSpan(nights, r)
}

// readSpan reads the map of a span. A seat that it offers must have been free on each night.
func (b *buyer) readSpan(nights []*event, seat int) {
	q := engine.SpanSeatsQuery{EventID: nights[0].id, Through: nights[len(nights)-1].id}
	m, times := mustCall(b.holder+" reads a span", linearizable(func(ctx context.Context, e *engine.Engine) (*engine.SeatMap, error) {
		return e.Spans().Seats(ctx, q)
	}))
	if m.Status(seat) != engine.SeatAvailable {
		return
	}
	for _, ev := range nights {
		ev.saw(b.holder, seat, engine.SeatAvailable, times.lastAttempt, times.end)
	}
}

func (b *buyer) claimSpan(nights []*event, r engine.HoldRequest) bool {
	r.EventID = nights[0].id
	r.Through = nights[len(nights)-1].id
	if !b.claim(r) {
		return false
	}
	if got, want := placeNames(b.parts), placeNames(b.samePlaceOn(nights)); !slices.Equal(got, want) || len(got) != len(nights) {
		fail("span", "%s has asked for one place from %s through %s, and got %v", b.holder, r.EventID, r.Through, got)
	}
	return true
}

func (b *buyer) samePlaceOn(nights []*event) (parts []engine.HoldItem) {
	for _, ev := range nights {
		parts = append(parts, engine.HoldItem{EventID: ev.id, SeatIDs: b.parts[0].SeatIDs, Areas: b.parts[0].Areas})
	}
	return parts
}

// buyPastStay books a stay whose first night is over before the sale, and is evicted during it.
func (b *buyer) buyPastStay(seat int) {
	b.claimSpan([]*event{innPast[0], inn[0]}, engine.HoldRequest{SeatIDs: []string{seatID(seat)}})
	b.payBeforeHoliday()
}

func (b *buyer) changeStays() {
	for i := range 1 + rand.N(3) {
		b.changeStay(fmt.Sprint(b.holder, "-stay-", i))
		if b.unsureMove != 0 {
			return
		}
		think()
	}
}

type stayChange struct {
	wanted, added, dropped []*event
}

// pickStayChange moves one end of the stay, or both. It adds no night that is over.
func (b *buyer) pickStayChange() (c stayChange) {
	all := slices.Concat(innPast, inn)
	from := slices.Index(all, eventByID(b.parts[0].EventID))
	current := all[from : from+len(b.parts)]
	for len(c.added)+len(c.dropped) == 0 {
		first := from
		if kernel.OneIn(2) {
			first = len(innPast) + rand.N(len(inn))
		}
		c.wanted = all[first:min(first+1+rand.N(4), len(all))]
		c.added = slices.DeleteFunc(slices.Clone(c.wanted), func(ev *event) bool { return slices.Contains(current, ev) })
		c.dropped = slices.DeleteFunc(slices.Clone(current), func(ev *event) bool { return slices.Contains(c.wanted, ev) })
	}
	return c
}

func (c *stayChange) counter() string {
	switch {
	case len(c.dropped) == 0:
		return "stay extended"
	case len(c.added) == 0:
		return "stay shortened"
	}
	return "stay shifted"
}

func (b *buyer) changeStay(key string) {
	change := b.pickStayChange()
	r := engine.MoveRequest{
		BookingID: b.booking.BookingID, Through: change.wanted[len(change.wanted)-1].id, IdempotencyKey: key,
		PaymentMethod: "bank", PaymentOptions: paymentOptions(oneOf(paymentOutcomes)),
	}

	// EventID is optional if the first night stays the same. All forms are tested.
	if change.wanted[0].id != b.parts[0].EventID || kernel.OneIn(2) {
		r.EventID = change.wanted[0].id
	}
	if kernel.OneIn(3) {
		r.EventID = ""
		r.Through = ""
		for _, part := range b.samePlaceOn(change.wanted) {
			r.Nights = append(r.Nights, engine.StayNight{EventID: part.EventID, SeatIDs: part.SeatIDs})
		}
	}
	b.stays = append(b.stays, placeNames(b.parts), placeNames(b.samePlaceOn(change.wanted)))

	b.tryMove = func() (callTimes, error) {
		stopWatching := b.watchBooking(b.checkStayIsWhole)
		defer stopWatching()
		moved, times, err := call(key, audited(func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.MoveBooking(ctx, r) }))
		if errors.Is(err, engine.ErrSeatsUnavailable) {
			count("stay contested")
			return times, err
		}
		expect(key, err, engine.ErrPaymentDeclined)
		times.start = cmp.Or(b.unsureMove, times.start)
		b.recordOn(change.added, hold, times)
		if err != nil {
			b.recordOn(change.added, free, times)
			count("stay's payment declined")
			return times, nil
		}
		b.stayChanged(change, moved, times)
		return times, nil
	}
	b.countTaken(mayBeFreed)
	if times, err := b.tryMove(); err != nil && times.unsure {
		b.unsureMove = times.start
	} else {
		b.countTaken(stillTaken)
	}
}

func (b *buyer) recordOn(nights []*event, v verb, times callTimes) {
	for _, ev := range nights {
		ev.record(b.parts[0].SeatIDs, operation{holder: b.holder, verb: v, start: times.start, end: times.end})
	}
}

func (b *buyer) stayChanged(c stayChange, moved engine.Booking, times callTimes) {
	before := b.tickets()
	b.recordOn(c.added, book, times)
	b.recordOn(c.dropped, free, times)
	b.parts = b.samePlaceOn(c.wanted)
	for _, ev := range c.added {
		ev.sold(b, b.parts[0].SeatIDs...)
	}
	b.update(moved)
	for _, old := range before {
		if now := eventByID(old.EventID).filter(moved.Tickets); len(now) > 0 && now[0].TicketID != old.TicketID {
			fail("tickets", "%s keeps %s, but has another ticket for it", b.holder, placeOf(old))
		}
	}
	eventByID(moved.EventID).acknowledge(moved.Version)
	count(c.counter())
	if times.unsure {
		count("stay's change retried")
	}
}

// checkStayIsWhole checks that a booking is never seen half changed.
func (b *buyer) checkStayIsWhole(got engine.Booking) {
	has := describe(got.Tickets, placeOf)
	if !slices.ContainsFunc(b.stays, func(stay []string) bool { return slices.Equal(stay, has) }) {
		fail("span", "%s has had or asked for %v, and has %v during a change", b.holder, b.stays, has)
	}
}
