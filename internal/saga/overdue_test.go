package saga

import (
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// The time of the question counts, not the time of the response. If the process was suspended in
// between, a payment that was unknown then may exist by now.
func TestADayIsOverWhenItIsAsked(t *testing.T) {
	for _, asked := range []int64{giveUpAfter - 1, giveUpAfter} {
		c := &shard.CheckoutInfo{Number: 1, State: shard.CheckoutUnwinding}
		m := New()
		s := Next("h", c, &m, Times{Log: asked})
		v := JudgeAnswer(c, &m, s, Answer{Err: payment.ErrUnknownPayment}, Times{Log: 2 * giveUpAfter})
		if s.Ask != Void || v.Settled != (asked == giveUpAfter) {
			t.Errorf("%v at %d is unknown, and settled: %v", s.Ask, asked, v.Settled)
		}
	}
}
