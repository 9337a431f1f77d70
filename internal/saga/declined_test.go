package saga

import (
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// After a decline the buyer may pay in another way until the payment is voided. So a decline alone
// does not end a checkout whose hold is gone.
func TestDeclinedIsGivenUpBeforeItEnds(t *testing.T) {
	declined := Answer{Payment: payment.Payment{ID: "pi_1", Status: payment.Declined}}
	for _, st := range []shard.CheckoutState{shard.CheckoutLapsed, shard.CheckoutUnwinding} {
		c := &shard.CheckoutInfo{Number: 1, State: st, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}}
		m := New()
		m.follow(c)
		if v := JudgeAnswer(c, &m, Step{Ask: Lookup}, declined, Times{}); v.Settled {
			t.Errorf("state %d: seen declined, and settled as %d", st, v.Settle.Word)
		}
		s := Next("h", c, &m, Times{})
		if s.Ask != Void {
			t.Fatalf("state %d: then %v is asked", st, s.Ask)
		}
		again := m
		if v := JudgeAnswer(c, &m, s, declined, Times{}); !v.Settled || v.Settle.Word != shard.ReportVoided {
			t.Errorf("state %d: given up, and told %+v", st, v)
		}
		// A provider may refuse to void a declined payment. The checkout then ends anyway.
		JudgeAnswer(c, &again, s, Answer{Err: payment.ErrWrongState}, Times{})
		if s := Next("h", c, &again, Times{}); s.Ask != Lookup {
			t.Fatalf("state %d: after a refusal %v is asked", st, s.Ask)
		}
		if v := JudgeAnswer(c, &again, Step{Ask: Lookup}, declined, Times{}); !v.Settled || v.Settle.Word != shard.ReportVoided {
			t.Errorf("state %d: refused, declined, and told %+v", st, v)
		}
	}
}
