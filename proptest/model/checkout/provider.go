package checkout

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard/dispute"
)

// deposit is the provider's record of what really happened to one payment.
type deposit struct {
	charge, id   string        // Usher's key and the provider's id; id is empty if a void arrived before the charge
	amount       payment.Money // may differ from the requested amount
	status       payment.Status
	reserved     bool            // it was authorized or captured at some time
	captures     map[string]bool // idempotency keys of the captures; "at once" marks a capture by the authorization itself
	captureCount int
	captured     int64
	refunds      map[string]*refund
	refunded     int64          // refunds that have arrived
	returning    int64          // refunds that are on their way
	chargeback   dispute.Report // the payment's dispute; its Status is 0 if there is none
}

// fakeProvider does no more than the contract of payment.Provider says.
type fakeProvider struct {
	x        *Run
	deposits []*deposit
	rejected map[string]bool // charges that it refuses permanently

	// Real providers differ in these traits, so each run draws its own.
	voidIsFinal     bool // a Void also prevents a payment that has not arrived yet
	capturesAtOnce  int  // how many of 4 authorizations capture the money at once
	reportsRefunded bool // a fully refunded payment has the status Refunded, not Captured
	singleUse       bool // the buyer's payment options work for one charge only: a retry is refused
	slowRefunds     int  // how many of 4 refunds need some time and may fail

	violation error // the first call that should never have been made; it fails the next Verify
}

func newProvider(x *Run) *fakeProvider {
	return &fakeProvider{
		x:               x,
		rejected:        map[string]bool{},
		voidIsFinal:     x.Roll(2) == 0,
		capturesAtOnce:  property.Pick(x.Dice, 0, 0, 1, 4),
		reportsRefunded: x.Roll(2) == 0,
		singleUse:       x.Roll(3) == 2,
		slowRefunds:     property.Pick(x.Dice, 0, 0, 2, 4),
	}
}

func (t *fakeProvider) find(charge, id string) *deposit {
	for _, d := range t.deposits {
		matchesID := id != "" && d.id == id
		matchesCharge := id == "" && d.charge == charge
		if matchesID || matchesCharge {
			return d
		}
	}
	return nil
}

func (d *deposit) payment(showRefunded bool) payment.Payment {
	p := payment.Payment{ID: d.id, Status: d.status, Amount: d.amount, Refunded: d.refunded, Returning: d.returning}
	isFullyRefunded := d.captured > 0 && d.refunded == d.captured
	switch {
	case d.status == payment.Captured && showRefunded && isFullyRefunded:
		p.Status = payment.Refunded
	case d.status == payment.Declined:
		p.Reason = "insufficient funds"
	}
	return p
}

func (t *fakeProvider) fail(format string, args ...any) {
	if t.violation == nil {
		t.violation = fmt.Errorf(format, args...)
	}
}

// do executes a call when it arrives, even if nobody waits for the response.
func (t *fakeProvider) do(s saga.Step) (p payment.Payment, err error) {
	var d *deposit
	switch s.Ask {
	case saga.Authorize:
		d, err = t.authorize(&s.Charge)
	case saga.Lookup:
		d = t.find(s.Charge.Key, s.Charge.PaymentID)
		if d == nil || d.id == "" {
			err = payment.ErrUnknownPayment
		}
	case saga.Capture:
		d, err = t.capture(&s.Call)
	case saga.Void:
		d, err = t.void(&s.Call)
	case saga.Refund:
		d, err = t.refund(&s.Call)
	}
	if err != nil {
		return p, err
	}
	return d.payment(t.reportsRefunded), nil
}

func (t *fakeProvider) authorize(c *payment.Charge) (*deposit, error) {
	n, p := t.x.checkoutOf(c.Key)
	if p == nil {
		t.fail("charge %s is of no checkout", c.Key)
		return nil, payment.ErrRejected
	}
	if c.Amount != moneyOf(p.amount, p.currency) {
		t.fail("charge %s asks for %v, checkout %d is of %d", c.Key, c.Amount, n, p.amount)
	}

	// A repeated charge never creates a second payment.
	if d := t.find(c.Key, ""); d != nil {
		if d.id == "" {
			return nil, payment.ErrWrongState // it was voided before it arrived
		}
		if t.singleUse {
			return nil, payment.ErrBadOptions
		}
		return d, nil
	}
	if t.rejected[c.Key] || t.x.fails(4*t.x.rates.call) {
		t.rejected[c.Key] = true
		t.x.tally["rejected"]++
		return nil, payment.ErrBadOptions
	}

	d := &deposit{charge: c.Key, id: fmt.Sprint("pi_", len(t.deposits)+1), amount: c.Amount, captures: map[string]bool{}, refunds: map[string]*refund{}}
	t.deposits = append(t.deposits, d)
	if t.x.fails(5 * t.x.rates.call) {
		d.amount = payment.Money{Amount: c.Amount.Amount + 1, Currency: "EUR"}
		if c.Amount.Amount > 0 && t.x.Roll(2) == 0 {
			d.amount = payment.Money{Amount: c.Amount.Amount, Currency: "USD"}
		}
		t.x.tally["wrong amount"]++
	}
	t.decide(d, true)
	return d, nil
}

// decide chooses a payment's result. Only the first decision may leave it pending.
func (t *fakeProvider) decide(d *deposit, first bool) {
	switch roll := t.x.Roll(8); {
	case roll == 7 && first:
		d.status = payment.Pending
	case roll == 5 || roll == 6:
		d.status = payment.Declined
	case t.x.Roll(4) < t.capturesAtOnce:
		d.reserved = true
		d.captures["at once"] = true
		t.captureMoney(d)
	default:
		d.status = payment.Authorized
		d.reserved = true
	}
	t.x.tally[string(d.status)]++
	t.notify(d, false)
}

func (t *fakeProvider) captureMoney(d *deposit) {
	d.status = payment.Captured
	d.captureCount++
	d.captured += d.amount.Amount
}

func (t *fakeProvider) notify(d *deposit, essential bool) {
	if t.x.rates.silent && !essential {
		return
	}
	t.x.tally["notices made"]++
	t.x.notices = append(t.x.notices, pendingNotice{
		ID: fmt.Sprint("evt_", t.x.tally["notices made"]), Charge: d.charge, Payment: d.payment(t.reportsRefunded), essential: essential,
	})
}

func (t *fakeProvider) paymentOf(c *payment.Call) (*deposit, error) {
	d := t.find(c.Charge, c.PaymentID)
	if d == nil || d.id == "" {
		return nil, payment.ErrUnknownPayment
	}
	return d, nil
}

// capture takes the reserved money. A call with a new key takes it again, so that the checks notice if Usher changes its key.
func (t *fakeProvider) capture(c *payment.Call) (*deposit, error) {
	d, err := t.paymentOf(c)
	if err != nil {
		return nil, err
	}
	if n, _ := t.x.checkoutOf(c.Charge); n != 0 {
		if info, ok := t.x.house.Checkout(n); !ok || info.Booking == 0 {
			t.fail("money of checkout %d is captured before its seats are booked", n)
		}
	}
	switch {
	case d.captures[c.Key]: // a retry changes nothing
	case d.status == payment.Authorized, d.status == payment.Captured && !d.captures["at once"]:
		d.captures[c.Key] = true
		t.captureMoney(d)
		t.notify(d, false)
	case d.status == payment.Captured: // the authorization has captured the money already
	default:
		return nil, payment.ErrWrongState
	}
	return d, nil
}

func (t *fakeProvider) void(c *payment.Call) (*deposit, error) {
	d := t.find(c.Charge, c.PaymentID)
	if d == nil {
		if !t.voidIsFinal {
			return nil, payment.ErrUnknownPayment
		}
		d = &deposit{charge: c.Charge, status: payment.Voided}
		t.deposits = append(t.deposits, d)
		t.x.tally["voided before it was"]++
		return d, nil
	}
	switch d.status {
	case payment.Captured:
		return nil, payment.ErrWrongState
	case payment.Voided:
		return d, nil
	}
	d.status = payment.Voided
	t.notify(d, false)
	return d, nil
}

// providerMoves makes a change that Usher has not asked for: a decision, the end of an authorization, or a payment after a decline.
func (x *Run) providerMoves() error {
	x.provider.finishRefunds(false)
	var open []*deposit
	for _, d := range x.provider.deposits {
		if d.status == payment.Pending || d.status == payment.Authorized || d.status == payment.Declined {
			open = append(open, d)
		}
	}
	if len(open) == 0 {
		return nil
	}
	switch d := property.Pick(x.Dice, open...); {
	case d.status == payment.Pending && x.Roll(4) > 0:
		x.provider.decide(d, false)
	case d.status == payment.Authorized && x.Roll(4) == 0:
		d.status = payment.Voided
		x.tally["let go"]++
		x.provider.notify(d, false)
	case d.status == payment.Declined && x.Roll(2) == 0:
		d.status = payment.Authorized
		d.reserved = true
		if x.provider.capturesAtOnce > 0 {
			d.captures["at once"] = true
			x.provider.captureMoney(d)
		}
		x.tally["declined, then paid"]++
		x.provider.notify(d, true)
	}
	return nil
}

var errNoAnswer = errors.New("no response in time")
