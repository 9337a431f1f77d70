//go:build slow

package bench

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// Any fault in a report makes the command fail, so that scripts need not read the report.
func TestCheckoutVerdict(t *testing.T) {
	good := checkoutReport{Bookings: 2, Listed: 2, Captured: 2, Booked: 5000, Taken: 5000, CapturedTwice: 1}
	if err := good.Verdict(); err != nil {
		t.Error(err)
	}
	for name, spoil := range map[string]func(*checkoutReport){
		"double":         func(r *checkoutReport) { r.DoubleAllocations = 1 },
		"lost":           func(r *checkoutReport) { r.LostGrants = 1 },
		"failed":         func(r *checkoutReport) { r.Errors = 1 },
		"not listed":     func(r *checkoutReport) { r.Listed = 1 },
		"one too many":   func(r *checkoutReport) { r.Listed = 3 },
		"never captured": func(r *checkoutReport) { r.Captured = 1 },
		"too much taken": func(r *checkoutReport) { r.Taken = 5001 },
		"not enough":     func(r *checkoutReport) { r.Taken = 4999 },
		"mismatch":       func(r *checkoutReport) { r.WrongMoney = 1 },
	} {
		r := good
		spoil(&r)
		if r.Verdict() == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

var benchPaid = payment.Money{Amount: 2500, Currency: "EUR"}

// paidProvider returns a provider that has captured the money of these charges.
func paidProvider(t *testing.T, charges ...string) *provider {
	t.Helper()
	provider := newProvider(10, 0)
	for _, charge := range charges {
		p, err := provider.Authorize(t.Context(), payment.Charge{Key: charge, Reference: charge, Amount: benchPaid})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := provider.Capture(t.Context(), payment.Call{Key: charge + ":capture", Charge: charge, PaymentID: p.ID, Amount: benchPaid}); err != nil {
			t.Fatal(err)
		}
	}
	return provider
}

// paidBooking returns the booking that a charge pays for.
func paidBooking(provider *provider, charge string) engine.Booking {
	return engine.Booking{
		HoldID: charge, PaymentID: provider.taken[charge].ID, PaymentStatus: engine.PaymentCaptured,
		Amount: &engine.Money{Amount: 2500, Currency: "EUR"}, Status: engine.BookingBooked,
	}
}

// The audit finds each booking without exactly its own money, and all money without a booking.
func TestCheckoutAudit(t *testing.T) {
	provider := paidProvider(t, "a", "b")
	for name, c := range map[string]struct {
		change          func(*engine.Booking)
		wrong, captured int64
	}{
		"right":            {func(*engine.Booking) {}, 0, 2},
		"not captured yet": {func(b *engine.Booking) { b.PaymentStatus = engine.PaymentAuthorized }, 0, 1},
		"cancelled":        {func(b *engine.Booking) { b.Status = engine.BookingCancelled }, 1, 2},
		"free":             {func(b *engine.Booking) { b.Amount = nil }, 1, 2},
		"another amount":   {func(b *engine.Booking) { b.Amount = &engine.Money{Amount: 2499, Currency: "EUR"} }, 1, 2},
		"another currency": {func(b *engine.Booking) { b.Amount = &engine.Money{Amount: 2500, Currency: "USD"} }, 1, 2},
		"another payment":  {func(b *engine.Booking) { b.PaymentID = "sandbox_0" }, 1, 2},
		"same charge":      {func(b *engine.Booking) { *b = paidBooking(provider, "a") }, 2, 2}, // and b's money has no booking
		"of no charge":     {func(b *engine.Booking) { b.HoldID = "c" }, 2, 2},
	} {
		a := newMoneyAudit(provider)
		first, second := paidBooking(provider, "a"), paidBooking(provider, "b")
		c.change(&second)
		a.booking(&first)
		a.booking(&second)
		a.countUnbooked()
		if a.WrongMoney != c.wrong || a.Captured != c.captured || a.Taken != 5000 || a.Listed != 2 {
			t.Errorf("%s: %+v, want %d wrong and %d captured", name, a, c.wrong, c.captured)
		}
	}
}

// A charge that is captured again is counted once, and a call that was cancelled takes no money.
func TestProviderCountsChargesOnce(t *testing.T) {
	provider := paidProvider(t, "a")
	p, err := provider.Authorize(t.Context(), payment.Charge{Key: "b", Reference: "b", Amount: benchPaid})
	if err != nil {
		t.Fatal(err)
	}
	provider.delay = time.Hour
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := provider.Capture(ended, payment.Call{Key: "b:capture", Charge: "b", PaymentID: p.ID, Amount: benchPaid}); err == nil || len(provider.taken) != 1 {
		t.Errorf("%v, %d taken", err, len(provider.taken))
	}
	provider.delay = 0
	again := payment.Call{Key: "a:capture", Charge: "a", PaymentID: provider.taken["a"].ID, Amount: benchPaid}
	if _, err := provider.Capture(t.Context(), again); err != nil || len(provider.taken) != 1 || provider.again != 1 {
		t.Errorf("%v, %d taken, %d again", err, len(provider.taken), provider.again)
	}
}
