package saga

import (
	"context"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// The end of a hold interrupts a lookup in progress, which says nothing about where the buyer is.
func TestFailedLookupKeepsTheRedirectUntilItsDeadline(t *testing.T) {
	for _, err := range []error{context.Canceled, &payment.BusyError{}, &payment.NotDoneError{}} {
		c := shard.CheckoutInfo{State: shard.CheckoutLapsed, Until: 60_000}
		m := Memory{Redirected: true}
		for _, late := range []int64{0, redirectWait - 1, redirectWait} {
			JudgeAnswer(&c, &m, Step{Ask: Lookup}, Answer{Err: err}, Times{Log: c.Until + late})
			if want := late < redirectWait; m.Redirected != want {
				t.Errorf("%T, %d ms after the hold's end: Redirected is %t, want %t", err, late, m.Redirected, want)
			}
		}
	}
}
