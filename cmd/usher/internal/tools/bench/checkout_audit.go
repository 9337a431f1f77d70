package bench

import (
	"context"
	"maps"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// This file is the audit at the end of usher bench checkout: every booking must have exactly one captured payment of its amount,
// and the provider must have taken no other money.

// captureTime bounds the wait for the last captures.
const captureTime = 60 * time.Second

// awaitCaptures waits until want checkouts are captured in the log, at most for captureTime. It
// returns the engine's own count of captured checkouts. The audit counts them again.
func awaitCaptures(ctx context.Context, reg prometheus.Gatherer, want int64) (int64, error) {
	until := time.Now().Add(captureTime)
	for {
		n, err := capturedOf(reg)
		if err != nil || n >= want {
			return n, err
		}
		if ctx.Err() != nil || time.Now().After(until) {
			return n, nil // the audit reports the missing captures
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// capturedOf reads the number of captured checkouts from the engine's metrics.
func capturedOf(reg prometheus.Gatherer) (n int64, err error) {
	families, err := reg.Gather()
	for _, f := range families {
		if f.GetName() != "usher_checkouts_total" {
			continue
		}
		for _, m := range f.GetMetric() {
			if m.GetLabel()[0].GetValue() == "captured" {
				n += int64(m.GetCounter().GetValue())
			}
		}
	}
	return n, err
}

// moneyAudit compares the engine's bookings with the provider's charges. Amounts are in minor units.
type moneyAudit struct {
	Listed        int64 `json:"listed"`        // bookings in the engine's list
	Captured      int64 `json:"captured"`      // bookings whose payment is captured
	Booked        int64 `json:"booked_amount"` // of all bookings
	Taken         int64 `json:"taken_amount"`  // of all charges
	WrongMoney    int64 `json:"wrong_money"`   // bookings without exactly their payment, and charges without a booking
	CapturedTwice int64 `json:"captured_twice"`

	charges map[string]payment.Payment // by hold id; the charges not yet matched to a booking
}

// newMoneyAudit starts an audit with a copy of the charges that the provider has captured.
func newMoneyAudit(sandbox *provider) moneyAudit {
	sandbox.mu.Lock()
	defer sandbox.mu.Unlock()
	a := moneyAudit{charges: maps.Clone(sandbox.taken), CapturedTwice: sandbox.again}
	for _, p := range sandbox.taken {
		a.Taken += p.Amount.Amount
	}
	return a
}

// auditBookings audits the bookings of all events.
func (a *moneyAudit) auditBookings(ctx context.Context, s *stage) error {
	for _, event := range s.Events {
		q := engine.BookingQuery{EventID: event.ID, Limit: 1000}
		for {
			page, err := s.Engine.Bookings(ctx, q)
			if err != nil {
				return err
			}
			for i := range page.Items {
				a.booking(&page.Items[i])
			}
			if page.Next == "" {
				break
			}
			q.After = page.Next
		}
	}
	a.countUnbooked()
	return nil
}

// booking audits one booking and removes its charge, so that no other booking can match the same charge.
func (a *moneyAudit) booking(b *engine.Booking) {
	a.Listed++
	if b.PaymentStatus == engine.PaymentCaptured {
		a.Captured++
	}
	if b.Amount != nil {
		a.Booked += b.Amount.Amount
	}
	p, paid := a.charges[b.HoldID]
	delete(a.charges, b.HoldID)
	if !paid || !paysFor(p, b) {
		a.WrongMoney++
	}
}

// paysFor reports whether b is booked, and p is its payment with exactly its amount.
func paysFor(p payment.Payment, b *engine.Booking) bool {
	if b.Status != engine.BookingBooked || b.Amount == nil {
		return false
	}
	return p.ID == b.PaymentID && p.Amount.Amount == b.Amount.Amount && p.Amount.Currency == b.Amount.Currency
}

// countUnbooked counts the charges for which there is no booking.
func (a *moneyAudit) countUnbooked() { a.WrongMoney += int64(len(a.charges)) }
