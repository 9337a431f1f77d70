//go:build slow

package stripe_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// TestProvidersAreNotAskedTooMuch: all buyers in a rush can pay, and none exceeds the provider's request
// limits. The fake provider allows twice the rate that Usher sends, because requests can arrive in bursts
// on a busy machine.
func TestProvidersAreNotAskedTooMuch(t *testing.T) {
	t.Parallel()
	e, _, fake := openEngine(t, stripe.Config{APIKey: "sk_live_1"}, fakestripe.Config{Limits: fakestripe.Limits{PerSecond: 160, PerEndpoint: 40}})
	_, _, err := e.PutChart(t.Context(), "rows", enginetest.Chart(enginetest.Layout{Seats: 60}))
	noError(t, err)
	ev := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "rush", EventDate: "2094-05-01", ChartID: "rows", Prices: map[string]engine.Money{"seated": euros(4500)}}))(t)
	var buyers sync.WaitGroup
	for _, row := range "ABCDEF" {
		for n := 1; n <= 10; n++ {
			h := hold(t, e, ev.EventID, fmt.Sprintf("%c-%d", row, n))
			buyers.Go(func() {
				wantIs(t, "Book", errOf(e.Book(t.Context(), payWith(h, "pm_card_visa"))), nil)
			})
		}
	}
	buyers.Wait()
	enginetest.Eventually(t, "all is captured", func() bool {
		n := 0
		for _, p := range fake.Payments() {
			n += p.Captures
		}
		return n == 60
	})
	if refused := fake.Limited(); len(refused) > 0 {
		t.Errorf("too many requests: %v", refused)
	}
}
