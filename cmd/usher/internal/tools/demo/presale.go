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

// buyerPrefix begins the holder ids of simulated buyers. The demo gives back only their tickets, never a visitor's.
const buyerPrefix = "buyer-"

func buyerName(rng *rand.Rand) string { return fmt.Sprintf("%s%x", buyerPrefix, rng.Uint32()) }

func isSimulated(holder string) bool { return strings.HasPrefix(holder, buyerPrefix) }

// presell books a share of a small hall's free seats for parties who bought before the demo began. Unless it sells all, it
// leaves the boxes and the wheelchair places to visitors.
func presell(ctx context.Context, e *engine.Engine, m *engine.SeatMap, share float64) error {
	rng := rand.New(rand.NewPCG(rand.Uint64(), 1))
	sells := func(party []int) bool {
		if share >= 1 {
			return true
		}
		return rng.Float64() < share && areOrdinary(m, party)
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
	results, err := e.ImportBookings(ctx, engine.ImportRequest{Items: items})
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
