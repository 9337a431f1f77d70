package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/internal/payments"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// TestOpenPaymentsInPieces: every open checkout is listed once, in the order of its waiting time, whatever
// the page size and the number of checkouts read under one lock.
func TestOpenPaymentsInPieces(t *testing.T) {
	t.Parallel()
	clock := newAheadClock()
	e, refs := openNightsOf(t, Config{Dir: t.TempDir(), Groups: 3, Clock: clock}, 7)
	defer e.Close()
	ref, eur := refs[0], [3]byte{'E', 'U', 'R'}
	do := func(r *propose.Request) {
		t.Helper()
		if res, err := e.replicas.Propose(t.Context(), ref.Group, r, true); err != nil || res.Err != nil {
			t.Fatal(err, res.Err)
		}
	}
	for n := range uint32(7) {
		if _, err := e.Hold(t.Context(), HoldRequest{EventID: ref.ID, SeatIDs: []string{fmt.Sprint(n + 1)}, HolderID: "ada"}); err != nil {
			t.Fatal(err)
		}
		r := propose.NewRequest() // the payment method is unknown, so the checkout stays open
		r.Cmd = &shard.Pay{Event: ref.No, Hold: n + 1, Amount: 12_50, Currency: eur, Method: []byte("none")}
		do(r)
	}
	for _, n := range []uint32{1, 4} { // the first one sold is the last to wait for its refund
		word := &shard.Settle{Checkout: n, Word: shard.ReportCaptured, Payment: []byte("pi"), Amount: 12_50, Currency: eur}
		if res, err := e.payments.Record(t.Context(), ref.Group, word); err != nil || res.Checkout != shard.CheckoutCaptured {
			t.Fatalf("%+v, %v", res, err)
		}
	}
	clock.pass(time.Second)
	r := propose.NewRequest()
	r.Cmd = &shard.CancelSeats{Event: ref.No, Booking: 1}
	do(r)
	for most := 1; most < 8; most++ {
		for atOnce := 1; atOnce < 8; atOnce++ {
			var got []uint32
			for after := (shard.Place{}); ; {
				page, err := payments.LongestWaiting(e.replicas.Reader(ref.Group), after, most, atOnce)
				if err != nil || len(page) > most {
					t.Fatal(page, err)
				}
				if len(page) == 0 {
					break
				}
				for _, c := range page {
					got, after = append(got, c.Number), c.Place()
				}
			}
			if !slices.Equal(got, []uint32{2, 3, 5, 6, 7, 1}) {
				t.Errorf("pages of %d, %d looked at together: %d", most, atOnce, got)
			}
		}
	}
}
