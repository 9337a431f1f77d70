package saga

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// A node that has lost leadership without knowing it may retry a charge, and the provider may refuse
// it for that reason. So a refusal does not prove that there is no payment.
func TestRefusedChargeIsLookedUp(t *testing.T) {
	c := &shard.CheckoutInfo{Number: 1, State: shard.CheckoutPaying, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Until: 1000}
	m := Fresh()
	s := Next("h", c, &m, Times{})
	if v := JudgeAnswer(c, &m, s, Answer{Err: payment.ErrBadOptions}, Times{}); s.Ask != Authorize || v.Settled {
		t.Fatalf("%v is refused, and settled as %d", s.Ask, v.Settle.Word)
	}
	s = Next("h", c, &m, Times{})
	if s.Ask != Lookup {
		t.Fatalf("then %v is asked", s.Ask)
	}
	there := m
	p := payment.Payment{ID: "pi_1", Status: payment.Captured, Amount: payment.Money{Amount: 12_50, Currency: "EUR"}}
	if v := JudgeAnswer(c, &there, s, Answer{Payment: p}, Times{}); v.Settle.Word != shard.ReportCaptured {
		t.Errorf("it was taken, and settled as %d", v.Settle.Word)
	}
	if v := JudgeAnswer(c, &m, s, Answer{Err: payment.ErrUnknownPayment}, Times{}); v.Settle.Word != shard.ReportFailed {
		t.Errorf("there is nothing, and it is settled as %d", v.Settle.Word)
	}
}

// The text of a provider's error is for operators. Buyers get the provider's own explanation, or a
// general one.
func TestRefusalsAreToldInWordsForPeople(t *testing.T) {
	refused := fmt.Errorf("stripe: confirm: invalid_request_error 400 (request req_1): %w", payment.ErrRejected)
	for _, words := range []string{"", "This card cannot be used here."} {
		want := cmp.Or(words, refusedReason)
		for _, c := range []*shard.CheckoutInfo{
			{Number: 1, State: shard.CheckoutPaying, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Until: 1000},
			{Number: 1, State: shard.CheckoutBooked, Payment: "pi_1", Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Until: 1000},
		} {
			m := Fresh()
			s := Next("h", c, &m, Times{})
			JudgeAnswer(c, &m, s, Answer{Payment: payment.Payment{Reason: words}, Err: refused}, Times{})
			now := Times{Run: m.At}
			s = Next("h", c, &m, now)
			a := Answer{Err: payment.ErrUnknownPayment}
			if c.State == shard.CheckoutBooked {
				a = Answer{Payment: payment.Payment{ID: "pi_1", Status: payment.Voided}}
			}
			v := JudgeAnswer(c, &m, s, a, now)
			if !v.Settled || string(v.Settle.Reason) != want || m.Refused != refused.Error() {
				t.Errorf("state %d: settled %v, %q, for operators %q", c.State, v.Settled, v.Settle.Reason, m.Refused)
			}
		}
	}
}

// A payment that the provider ended without a reason gets cancelledReason as its reason.
func TestGivenUpIsSaid(t *testing.T) {
	c := &shard.CheckoutInfo{Number: 1, State: shard.CheckoutPaying, Until: 1000}
	m := New()
	s := Next("h", c, &m, Times{})
	v := JudgeAnswer(c, &m, s, Answer{Payment: payment.Payment{ID: "pi_1", Status: payment.Voided}}, Times{})
	if v.Settle.Word != shard.ReportVoided || string(v.Settle.Reason) != cancelledReason {
		t.Errorf("word %d, %q", v.Settle.Word, v.Settle.Reason)
	}
}
