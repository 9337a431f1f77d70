package boxoffice

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
)

// provider simulates a payment provider, and records what really happens to the money. Like a real one, it knows payments by its
// own ids.
type provider struct {
	payments []*payment
}

type payment struct {
	id                           string
	checkout                     uint32 // that created the payment; its refunds may belong to other checkouts
	reserved, captured, returned int64
}

func (p *provider) kept() (sum int64) {
	for _, m := range p.payments {
		sum += m.captured - m.returned
	}
	return sum
}

func (p *provider) captured(checkout uint32) int64 {
	if i := slices.IndexFunc(p.payments, func(m *payment) bool { return m.checkout == checkout }); i >= 0 {
		return p.payments[i].captured
	}
	return 0
}

type providerOutcome int

const (
	declined    providerOutcome = iota // the charge is declined, or the capture fails permanently
	failed                             // the charge is rejected, which keeps the hold
	takenAtOnce                        // the charge is captured without an authorization
	usual                              // the call succeeds; all higher numbers mean the same
)

// answer makes the provider call that the checkout's state asks for, and returns the report. A refund's report identifies it by
// Step, the amount refunded before it.
func (p *provider) answer(c *shard.CheckoutInfo, outcome providerOutcome) (shard.Settle, error) {
	report := shard.Settle{Checkout: c.Number, Payment: []byte(c.Payment), Amount: c.Amount, Currency: c.Currency}
	record := &payment{}
	if i := slices.IndexFunc(p.payments, func(record *payment) bool { return record.id == c.Payment }); i >= 0 {
		record = p.payments[i]
	}
	switch {
	case c.State == shard.CheckoutPaying, c.State == shard.CheckoutLapsed:
		p.begin(&report, outcome)
	case c.State == shard.CheckoutBooked && outcome == declined:
		record.reserved = 0
		report.Word = shard.ReportUncollected
	case c.State == shard.CheckoutBooked:
		record.captured = record.reserved
		record.reserved = 0
		report.Word = shard.ReportCaptured
	case c.State == shard.CheckoutUnwinding && c.Taken:
		record.returned = record.captured
		report.Word = shard.ReportRefunded
		report.Step = c.Returned
	case c.State == shard.CheckoutUnwinding:
		record.reserved = 0
		report.Word = shard.ReportVoided
	case c.State == shard.CheckoutRefunding:
		record.returned += c.Refunding
		report.Word = shard.ReportRefunded
		report.Step = c.Returned
	default:
		return report, fmt.Errorf("checkout %d is open in state %d", c.Number, c.State)
	}
	if record.returned > record.captured {
		return report, fmt.Errorf("checkout %d returns %d of %d", c.Number, record.returned, record.captured)
	}
	return report, nil
}

func (p *provider) begin(r *shard.Settle, outcome providerOutcome) {
	record := &payment{id: fmt.Sprint("pay", len(p.payments)), checkout: r.Checkout}
	switch outcome {
	case declined:
		r.Word = shard.ReportDeclined
		return
	case failed:
		r.Word = shard.ReportFailed
		return
	case takenAtOnce:
		record.captured = r.Amount
		r.Word = shard.ReportCaptured
	default:
		record.reserved = r.Amount
		r.Word = shard.ReportAuthorized
	}
	p.payments = append(p.payments, record)
	r.Payment = []byte(record.id)
}

func (h *House) stepProvider() error {
	open := slices.Collect(h.First.State.OpenCheckouts(0))
	if len(open) == 0 {
		return nil
	}
	c := property.Pick(h.Dice, open...)
	return h.report(&c, providerOutcome(h.Roll(10)))
}

func (h *House) report(c *shard.CheckoutInfo, outcome providerOutcome) error {
	if slices.ContainsFunc(h.resale, func(r forResale) bool { return r.awaits == c.Number }) && property.OneIn(h.Dice, 3) {
		outcome = declined // a resold ticket waits for this capture; plain chance would hardly ever make it fail
	}
	r, err := h.provider.answer(c, outcome)
	if err != nil {
		return err
	}

	// A failed capture cancels the booking.
	if r.Word == shard.ReportUncollected {
		h.end(c.Booking)
	}
	if _, err := h.must(command.Envelope{Cmd: &r}); err != nil {
		return err
	}
	return h.follow()
}

func (h *House) settleAll() error {
	for range 1000 {
		open := slices.Collect(h.First.State.OpenCheckouts(0))
		if len(open) == 0 {
			return nil
		}
		if err := h.report(&open[0], usual); err != nil {
			return err
		}
	}
	return fmt.Errorf("%d payments do not end", h.First.State.CountOpenCheckouts())
}
