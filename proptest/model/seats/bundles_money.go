package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
)

// providerAccount is the provider's state of one checkout. It gives the same result to a retried call, and never lies.
type providerAccount struct {
	outcome  shard.Report // the result of the charge; 0 until it is asked for
	amount   int64        // the amount that it charges
	reserved bool         // the money is authorized, and neither captured nor released
	taken    bool         // captured; the amount may be 0
	captured int64
	refunded int64
	steps    map[int64]bool // the refunds that were made, keyed by the amount refunded before each
}

type checkoutKey struct {
	group    uint16
	checkout uint32
}

// account creates a checkout's account at the first call. A checkout that no Pay started exists only to refund an earlier
// booking, so its account begins with the money captured.
func (x *BundleRun) account(group uint16, c *shard.CheckoutInfo) *providerAccount {
	at := checkoutKey{group, c.Number}
	if x.accounts[at] == nil {
		a := &providerAccount{amount: c.Amount, steps: map[int64]bool{}}
		if !x.runs[group-1].m.Checkouts[c.Number-1].Paid {
			a.outcome = shard.ReportCaptured
			a.taken = true
			a.captured = c.Amount
			a.refunded = c.Returned
		}
		x.accounts[at] = a
	}
	return x.accounts[at]
}

func (x *BundleRun) collect() error {
	group := uint16(1 + x.Roll(len(x.runs)))
	open := slices.Collect(x.state(group).OpenCheckouts(0))
	if len(open) == 0 || property.OneIn(x.Dice, 5) { // the provider does not answer
		return nil
	}
	return x.callProvider(group, &open[x.Roll(len(open))], x.send)
}

func (x *BundleRun) callProvider(group uint16, checkout *shard.CheckoutInfo, send sender) error {
	account := x.account(group, checkout)
	report := &shard.Settle{Checkout: checkout.Number, Payment: []byte(fmt.Sprintf("pi_%d_%d", group, checkout.Number)), Step: checkout.Returned}
	if checkout.Payment != "" {
		report.Payment = []byte(checkout.Payment)
	}
	switch checkout.State {
	case shard.CheckoutPaying:
		report.Word = x.charge(account, checkout)
		if r := x.runs[group-1]; property.OneIn(x.Dice, 10) { // the provider needs longer than the hold lasts
			r.WaitUntil(checkout.Until)
		}
	case shard.CheckoutBooked:
		report.Word = x.capture(account)
	case shard.CheckoutLapsed:
		report.Word = account.outcome
		if !account.reserved && !account.taken {
			report.Word = account.void()
		}
	case shard.CheckoutUnwinding:
		report.Word = account.giveUp()
	case shard.CheckoutRefunding:
		report.Word = account.refund(checkout.Returned, checkout.Refunding)
	}
	report.Amount = account.amount
	report.Currency = checkout.Currency

	// The right amount has arrived after the hold expired.
	hasMoney := account.reserved || account.taken
	if checkout.State == shard.CheckoutLapsed && hasMoney && account.amount == checkout.Amount {
		if err := x.reserveAgain(group, checkout, report, send); err != nil {
			return fmt.Errorf("reserving the seats of checkout %d of group %d again: %w", checkout.Number, group, err)
		}
	}
	x.tally[pairName(checkout.State, report.Word)]++
	_, _, err := send(group, report)
	return err
}

// charge returns the result of a payment, which never changes.
func (x *BundleRun) charge(a *providerAccount, c *shard.CheckoutInfo) shard.Report {
	if a.outcome != 0 {
		return a.outcome
	}

	if property.OneIn(x.Dice, 12) {
		a.amount++
	}
	switch x.Roll(8) {
	case 0:
		a.outcome = shard.ReportDeclined
	case 1:
		a.outcome = shard.ReportFailed
	case 2:
		a.outcome = shard.ReportCaptured
		a.taken = true
		a.captured = a.amount
	default:
		a.outcome = shard.ReportAuthorized
		a.reserved = true
	}
	return a.outcome
}

func (x *BundleRun) capture(a *providerAccount) shard.Report {
	if !a.reserved && !a.taken {
		return shard.ReportUncollected
	}
	if a.reserved && property.OneIn(x.Dice, 8) {
		a.reserved = false
		return shard.ReportUncollected
	}
	if a.reserved {
		a.reserved = false
		a.taken = true
		a.captured = a.amount
		a.outcome = shard.ReportCaptured
	}
	return shard.ReportCaptured
}

func (a *providerAccount) void() shard.Report {
	a.outcome = shard.ReportVoided
	a.reserved = false
	return shard.ReportVoided
}

func (a *providerAccount) giveUp() shard.Report {
	if !a.taken {
		return a.void()
	}
	a.refunded = a.captured
	return shard.ReportRefunded
}

func (a *providerAccount) refund(step, amount int64) shard.Report {
	if !a.steps[step] {
		a.steps[step] = true
		a.refunded += amount
	}
	return shard.ReportRefunded
}

// finishCheckouts handles open checkouts until none is left. The last rounds lose no commands, because once a fuzzer's input is
// used up every roll is 0, and every command would be lost.
func (x *BundleRun) finishCheckouts() error {
	for round := range 20 {
		send := x.send
		if round >= 10 {
			send = x.sendReliably
		}
		left := 0
		for i := range x.runs {
			group := uint16(i + 1)
			for _, c := range slices.Collect(x.state(group).OpenCheckouts(0)) {
				left++
				if err := x.callProvider(group, &c, send); err != nil {
					return err
				}
			}
		}
		if left == 0 {
			return nil
		}
	}
	for i := range x.runs {
		for c := range x.state(uint16(i + 1)).OpenCheckouts(0) {
			return fmt.Errorf("after 20 rounds with the provider no checkout may be open, but group %d still has %+v; the provider has %+v", i+1, c, *x.account(uint16(i+1), &c))
		}
	}
	return nil
}

// checkMoney checks that the provider has exactly the price of each checkout's booked seats, and nothing reserved. No checkout
// may be open.
func (x *BundleRun) checkMoney() error {
	for at, account := range x.accounts {
		m := x.runs[at.group-1].m
		checkout := m.Checkouts[at.checkout-1]
		want := int64(0)
		if checkout.Booking != 0 {
			booking := m.Events[checkout.Event].Bookings[checkout.Booking-1]
			if booking.Checkout != checkout.Number {
				continue // this checkout was forgotten, and a newer one now handles the booking's refunds
			}
			if !booking.Cancelled {
				want = checkout.Amount - checkout.Returned
			}
			if sum := booking.Price(); sum != checkout.Amount {
				return fmt.Errorf("group %d: the amount of a checkout must be the price of its bookings, but the bookings of %+v cost %d", at.group, *checkout, sum)
			}
		}
		if account.reserved || account.captured-account.refunded != want {
			return fmt.Errorf("group %d: for checkout %+v the provider has %+v, but it should have %d and nothing reserved", at.group, *checkout, *account, want)
		}
		x.tally[fmt.Sprintf("paid %d", checkout.State)]++
	}
	return nil
}
