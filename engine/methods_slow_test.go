//go:build slow

package engine_test

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestAnyArguments: no arguments make a method panic, on any goroutine.
func TestAnyArguments(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	h := hold(t, e, id, "A-1")
	sold := book(t, e, hold(t, e, id, "A-2"))
	w := randomArgs{
		names: []string{"", id, "hall", "A-1", "stalls", h.HoldID, sold.BookingID, "sandbox", "EUR", "ada", "2094-05-01", "direct", "\xff\x00", "ü", "null", "{}"},
		fitting: map[string][]string{
			"VenueID": {"club"}, "EventDate": {"2094-05-01", "2096-02-29"}, "ShowTime": {"", "19:30"}, "ChartID": {"hall"}, "HolderID": {"ada", "bob"},
			"SeatIDs": {"A-1", "A-3", "A-4", "A-5", "A-6"}, "PaymentMethod": {"sandbox"}, "Currency": {"EUR"}, "IdempotencyKey": {"", "1", "2"}, "Channel": {"", "vip"},
			"EventID": {id, "club:2094-05-01"}, "HoldID": {h.HoldID}, "BookingID": {sold.BookingID},
		},
	}
	for seed := range uint64(200) {
		w.Rand = rand.New(rand.NewPCG(seed, 11))
		for _, v := range receiversOf(e) {
			for i := range v.NumMethod() {
				if m := v.Type().Method(i); m.Name != "Close" && !ofTests(m) {
					ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
					args := w.arguments(v.Method(i).Type(), ctx)
					if p := panicOf(v.Method(i), args); p != "" {
						t.Fatalf("seed %d: %s(%+v) panics: %s", seed, m.Name, args, p)
					}
					cancel()
				}
			}
		}
	}
	wantIs(t, "the engine has ended", e.Err(), nil)
}
