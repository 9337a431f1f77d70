package saga

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// TestWrongAmountIsReadBack: the log has only a text for people, and WrongAmount reads the amounts
// from it.
func TestWrongAmountIsReadBack(t *testing.T) {
	t.Parallel()
	for _, paid := range []payment.Money{{Amount: 6000, Currency: "EUR"}, {Amount: 6000, Currency: "JPY"}, {Amount: 5, Currency: "KWD"}, {Currency: "EUR"}, {}} {
		for _, due := range []int64{0, 12_50} {
			c := &shard.CheckoutInfo{State: shard.CheckoutPaying, Amount: due, Currency: [3]byte{'E', 'U', 'R'}}
			c.Reason = wrongAmountReason(c, paid)
			if got := WrongAmount(c); got == nil || got.Paid != paid || got.Due.Amount != due || Reason(c) != c.Reason {
				t.Errorf("%q was read as %+v", c.Reason, got)
			}
		}
	}
	c := &shard.CheckoutInfo{Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}}
	for reason, want := range map[string]string{
		`1250 "EUR" were asked for, 6000 without a currency paid`:       "the payment is over 6000, and 12.50 EUR are due",
		"the payment is over 60.00 \x00\x00\x00, and 12.50 EUR are due": "the payment is over 6000, and 12.50 EUR are due",     // by earlier releases
		`1250 "EUR" were asked for, 6000 "JPY" paid`:                    "the payment is over 6000 JPY, and 12.50 EUR are due", // written by the state machine
		"the payment is over 60.00 EUR, and 99.00 EUR are due":          "",                                                    // the text of another checkout
		"the payment is over 6,000.00 EUR, and 12.50 EUR is due":        "",
		"the payment is over": "", "Insufficient funds.": "", "": "",
	} {
		c.Reason = reason
		if got := WrongAmount(c); (got != nil) != (want != "") || got != nil && Reason(c) != want {
			t.Errorf("%q was read as %+v", reason, got)
		}
	}
}

// TestRefusedFirstWithoutCurrency: a provider may report money without a currency. People read the
// bare number, and WrongAmount reads it back.
func TestRefusedFirstWithoutCurrency(t *testing.T) {
	t.Parallel()
	c := &shard.CheckoutInfo{Number: 1, State: shard.CheckoutPaying, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}}
	refused := RefusedFirst(c, &shard.Settle{Checkout: 1, Word: shard.ReportCaptured, Payment: []byte("pi_1"), Amount: 6000})
	if refused == nil || string(refused.Reason) != "the payment is over 6000, and 12.50 EUR are due" {
		t.Fatalf("%+v", refused)
	}
	c.Reason = string(refused.Reason)
	if got := WrongAmount(c); got == nil || got.Paid != (payment.Money{Amount: 6000}) {
		t.Errorf("read as %+v", got)
	}
}

// TestOtherSumIsGivenUpFirst: money of the wrong amount is voided, or refunded in its own currency,
// before the log learns of it. If that fails, the log learns of the money.
func TestOtherSumIsGivenUpFirst(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		is, becomes payment.Status
		ask         Ask
	}{{payment.Authorized, payment.Voided, Void}, {payment.Captured, payment.Refunded, Refund}} {
		c := &shard.CheckoutInfo{Number: 1, State: shard.CheckoutPaying, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Until: 1000}
		m := Fresh()
		other := payment.Payment{ID: "pi_1", Status: tt.is, Amount: payment.Money{Amount: 12_50, Currency: "USD"}}
		if v := JudgeAnswer(c, &m, Next("h", c, &m, Times{}), Answer{Payment: other}, Times{}); v.Settled {
			t.Fatalf("%s: settled as %d", tt.is, v.Settle.Word)
		}
		s := Next("h", c, &m, Times{})
		if s.Ask != tt.ask || s.Call.PaymentID != "pi_1" || s.Call.Amount != other.Amount {
			t.Fatalf("%s: asked to %v %+v", tt.is, s.Ask, s.Call)
		}
		lost := m
		gone := other
		gone.Status = tt.becomes
		gone.Refunded = 12_50
		v := JudgeAnswer(c, &m, s, Answer{Payment: gone}, Times{})
		if v.Settle.Word != shard.ReportVoided || string(v.Settle.Reason) != "the payment is over 12.50 USD, and 12.50 EUR are due" {
			t.Errorf("%s: settled as %d, %q", tt.is, v.Settle.Word, v.Settle.Reason)
		}
		JudgeAnswer(c, &lost, s, Answer{Err: errors.New("down")}, Times{})
		s = Next("h", c, &lost, Times{Run: lost.At})
		if v := JudgeAnswer(c, &lost, s, Answer{Payment: other}, Times{}); s.Ask != Lookup || !v.Settled || v.Settle.Currency != [3]byte{'U', 'S', 'D'} {
			t.Errorf("%s, not given up: asked to %v, told %+v", tt.is, s.Ask, v)
		}
	}
}

// TestMoneyGoesBackInItsCurrency: a refund uses the payment's currency even if the record has
// another one, because providers refuse any other.
func TestMoneyGoesBackInItsCurrency(t *testing.T) {
	t.Parallel()
	c := &shard.CheckoutInfo{Number: 1, State: shard.CheckoutUnwinding, Taken: true, Payment: "pi_1", Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}}
	m := New()
	paid := payment.Money{Amount: 12_50, Currency: "USD"}
	JudgeAnswer(c, &m, Next("h", c, &m, Times{}), Answer{Payment: payment.Payment{ID: "pi_1", Status: payment.Captured, Amount: paid}}, Times{})
	if s := Next("h", c, &m, Times{}); s.Ask != Refund || s.Call.Amount != paid {
		t.Errorf("asked to %v %+v", s.Ask, s.Call)
	}
}
