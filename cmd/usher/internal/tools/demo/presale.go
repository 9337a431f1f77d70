package demo

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// This file fills some of usher demo's shows with bookings at the start, so that they look partly or wholly sold.

// These begin the holder ids of simulated buyers, and of those who come through the waiting room. The demo gives back only their
// tickets, never a visitor's.
const (
	buyerPrefix = "buyer-"
	fanPrefix   = "fan-"
)

func buyerName(rng *rand.Rand) string { return fmt.Sprintf("%s%x", buyerPrefix, rng.Uint32()) }

func isSimulated(holder string) bool {
	return strings.HasPrefix(holder, buyerPrefix) || strings.HasPrefix(holder, fanPrefix)
}

// simulatedBookings calls f for each valid booking that a simulated buyer has for an event, also from an earlier start.
func simulatedBookings(ctx context.Context, node liveEngine, eventID string, f func(*engine.Booking)) error {
	q := engine.BookingQuery{EventID: eventID, Status: engine.BookingBooked, Limit: 1000}
	for {
		page, err := node().Bookings(ctx, q)
		if err != nil {
			return err
		}
		for i := range page.Items {
			if isSimulated(page.Items[i].HolderID) {
				f(&page.Items[i])
			}
		}
		q.After = page.Next
		if q.After == "" {
			return nil
		}
	}
}

// presell books the show's share of a small hall's free seats for parties who bought before the demo began. Unless it sells all, it
// leaves the boxes and the wheelchair places to visitors.
func (s *show) presell(ctx context.Context) error {
	m, err := s.engine().SeatMap(ctx, s.id, 0)
	if err != nil {
		return err
	}
	rng := rand.New(rand.NewPCG(rand.Uint64(), 1))
	sells := func(party []int) bool {
		if s.soldOut() {
			return true
		}
		return rng.Float64() < s.presold && areOrdinary(m, party)
	}
	var items []engine.ImportItem
	for _, party := range freeParties(rng, m) {
		if !sells(party) {
			continue
		}
		name := buyerName(rng)
		items = append(items, engine.ImportItem{
			EventID: m.EventID, SeatIDs: buyer.SeatIDs(m.Chart, party), HolderID: name, OrderReference: name,
		})
	}
	if len(items) == 0 {
		return nil
	}
	results, err := s.engine().ImportBookings(ctx, engine.ImportRequest{Items: items})
	for _, r := range results {
		if !errors.Is(r.Err, engine.ErrSeatsUnavailable) { // a visitor was quicker
			err = errors.Join(err, r.Err)
		}
	}
	return err
}

// freeParties divides all free seats into parties who sit side by side. A row that is sold whole is one party.
func freeParties(rng *rand.Rand, m *engine.SeatMap) (parties [][]int) {
	for first := 0; first < m.Seats; {
		party := partyFrom(rng, m, first)
		if party == nil { // the seat is taken
			first++
			continue
		}
		parties = append(parties, party)
		first += len(party)
	}
	return parties
}

// partyFrom returns the seats of one party, from first on. The party ends at its random size, at the end of the row, or before a seat
// that is taken.
func partyFrom(rng *rand.Rand, m *engine.SeatMap, first int) (party []int) {
	_, end := m.Chart.RowRange(uint32(first))
	if !m.Chart.SoldWhole(uint32(first)) {
		end = min(end, uint32(first+int(habits.New(rng).Party)))
	}
	for i := first; i < int(end) && m.Status(i) == engine.SeatAvailable; i++ {
		party = append(party, i)
	}
	return party
}

// areOrdinary reports whether none of the seats is in a box, a wheelchair place or a companion's.
func areOrdinary(m *engine.SeatMap, seats []int) bool {
	for _, i := range seats {
		if s := m.Chart.Seat(uint32(i)); s.Accessible || s.Companion || m.Chart.SoldWhole(uint32(i)) {
			return false
		}
	}
	return true
}
