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
	var items []engine.ImportItem
	for _, party := range freeParties(rng, m) {
		sellsAll := share >= 1
		if sellsAll || rng.Float64() < share && areOrdinary(m, party) {
			name := buyerName(rng)
			items = append(items, engine.ImportItem{EventID: m.EventID, SeatIDs: buyer.SeatIDs(m.Chart, party), HolderID: name, OrderDetails: engine.OrderDetails{OrderReference: name}})
		}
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
	for i := 0; i < m.Seats; i++ {
		// A party ends at its random size, at the end of the row, or before a seat that is taken.
		_, end := m.Chart.RowRange(uint32(i))
		if !m.Chart.SoldWhole(uint32(i)) {
			end = min(end, uint32(i+int(habits.New(rng).Party)))
		}
		var party []int
		for ; i < int(end) && m.Status(i) == engine.SeatAvailable; i++ {
			party = append(party, i)
		}
		if party != nil {
			parties = append(parties, party)
			i-- // seat i is not in the party, so undo the outer loop's step past it
		}
	}
	return parties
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
