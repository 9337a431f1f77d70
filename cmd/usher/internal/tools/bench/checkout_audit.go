package bench

import (
	"context"
	"maps"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

const captureTime = 60 * time.Second

// awaitCaptures returns the engine's count of captured checkouts, once it reaches want or captureTime is up.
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

// moneyAudit checks that every booking has exactly one captured payment of its amount, and that the provider has taken no other
// money. Amounts are in minor units.
type moneyAudit struct {
	Listed        int64 `json:"listed"`
	Captured      int64 `json:"captured"`
	Booked        int64 `json:"booked_amount"`
	Taken         int64 `json:"taken_amount"`
	WrongMoney    int64 `json:"wrong_money"` // bookings without exactly their payment, and charges without a booking
	CapturedTwice int64 `json:"captured_twice"`

	charges map[string]payment.Payment // by hold id; the charges not yet matched to a booking
}

func newMoneyAudit(sandbox *provider) moneyAudit {
	sandbox.mu.Lock()
	defer sandbox.mu.Unlock()
	a := moneyAudit{charges: maps.Clone(sandbox.taken), CapturedTwice: sandbox.again}
	for _, p := range sandbox.taken {
		a.Taken += p.Amount.Amount
	}
	return a
}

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

// booking removes the charge that it matches, so that no other booking can match it.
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

func paysFor(p payment.Payment, b *engine.Booking) bool {
	if b.Status != engine.BookingBooked || b.Amount == nil {
		return false
	}
	return p.ID == b.PaymentID && p.Amount.Amount == b.Amount.Amount && p.Amount.Currency == b.Amount.Currency
}

func (a *moneyAudit) countUnbooked() { a.WrongMoney += int64(len(a.charges)) }
