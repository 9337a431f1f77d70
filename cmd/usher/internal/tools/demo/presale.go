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

// These begin the holder ids of simulated buyers. The demo gives back only their tickets, never a visitor's.
const (
	buyerPrefix = "buyer-"
	fanPrefix   = "fan-"
)

func buyerName(rng *rand.Rand) string { return fmt.Sprintf("%s%x", buyerPrefix, rng.Uint32()) }

func isSimulated(holder string) bool {
	return strings.HasPrefix(holder, buyerPrefix) || strings.HasPrefix(holder, fanPrefix)
}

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

// presell books the show's share of the free seats. Unless it sells all, it leaves the boxes and the wheelchair places to visitors.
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

// freeParties divides all free seats into parties who sit side by side.
func freeParties(rng *rand.Rand, m *engine.SeatMap) (parties [][]int) {
	for first := 0; first < m.Seats; {
		party := partyFrom(rng, m, first)
		if party == nil {
			first++
			continue
		}
		parties = append(parties, party)
		first += len(party)
	}
	return parties
}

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

func areOrdinary(m *engine.SeatMap, seats []int) bool {
	for _, i := range seats {
		if s := m.Chart.Seat(uint32(i)); s.Accessible || s.Companion || m.Chart.SoldWhole(uint32(i)) {
			return false
		}
	}
	return true
}
