package saga

import (
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// A hold that has run out may still look as if it were being paid, until it is swept. A payment
// requested then could appear after more than a day, when nobody waits for it.
func TestNothingIsAskedForOnceTheHoldHasRunOut(t *testing.T) {
	c := &shard.CheckoutInfo{Number: 1, State: shard.CheckoutPaying, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Until: 1000}
	m := Fresh()
	if s := Next("h", c, &m, Times{Log: 999}); s.Ask != Authorize {
		t.Errorf("a moment before its end: %v", s.Ask)
	}
	m = Fresh()
	if s := Next("h", c, &m, Times{Log: 1000}); s.Ask != None || m.At == 0 {
		t.Errorf("at its end: %v, again at %v", s.Ask, m.At)
	}
	m = New()
	s := Next("h", c, &m, Times{Log: 1000})
	if s.Ask != Lookup {
		t.Fatalf("in doubt: %v", s.Ask)
	}
	JudgeAnswer(c, &m, s, Answer{Err: payment.ErrUnknownPayment}, Times{Log: 1000})
	if s := Next("h", c, &m, Times{Log: 1000}); s.Ask != None {
		t.Errorf("there was nothing: %v", s.Ask)
	}
}
