package stripe_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/usherhq/usher/internal/fakestripe"
)

// TestPayments: the list has the payments since a time and the older ones that were refunded since, over several pages of each.
func TestPayments(t *testing.T) {
	t.Parallel()
	p, fake := start(t, fakestripe.Config{})
	pay := func(key string) string {
		c := charge(key, "pm_card_visa")
		paid, err := p.Authorize(t.Context(), c)
		if err == nil {
			_, err = p.Capture(t.Context(), call(c, paid.ID, "capture"))
		}
		if err != nil {
			t.Fatal(err)
		}
		return paid.ID
	}
	pay("old")
	first, second := pay("old_refunded"), pay("old_refunded_often")
	fake.Backdate(time.Hour)
	want := map[string]int64{"old_refunded": 7, "old_refunded_often": 101}
	refund := func(id string, amount int64) {
		if _, err := fake.RefundByHand(id, amount); err != nil {
			t.Fatal(err)
		}
	}
	refund(first, 7)
	for i := range 101 {
		refund(second, 1)
		key := fmt.Sprint("new_", i)
		pay(key)
		want[key] = 0
	}

	got := map[string]int64{}
	for after := ""; ; {
		page, next, err := p.Payments(t.Context(), time.Now().Add(-time.Minute), after)
		if err != nil {
			t.Fatal(err)
		}
		for _, l := range page {
			got[l.Charge] = l.Refunded
		}
		after = next
		if after == "" {
			break
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("refunded by charge: got %v, want %v", got, want)
	}
}
