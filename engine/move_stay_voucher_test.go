package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

// offering gives each night a voucher with the code DEAL.
func offering(v engine.Voucher) func(int, *engine.EventSpec) {
	return func(_ int, s *engine.EventSpec) { s.Vouchers = map[string]engine.Voucher{"DEAL": v} }
}

func (n *inn) deal(first, last int, rooms ...string) engine.HoldRequest {
	r := n.stay(first, last, rooms...)
	r.Voucher = "DEAL"
	return r
}

// dealIsUsed compares the uses and the tickets of the voucher, as a night lists them.
func (n *inn) dealIsUsed(night, uses, tickets int) {
	n.t.Helper()
	v := must(n.ListVouchers(n.t.Context(), engine.VoucherQuery{EventID: n.ids[night]}))(n.t).Items[0]
	n.same("the voucher on "+n.ids[night], []int{v.Used, v.TicketsUsed}, []int{uses, tickets})
}

func TestAddedNightsCountAgainstTheVoucherOfTheSeries(t *testing.T) {
	t.Parallel()
	for _, isSpan := range []bool{true, false} {
		cfg := engine.Config{Dir: t.TempDir(), Clock: enginetest.NewClock(firstNight)}
		n := openInnWith(t, cfg, 9, offering(engine.Voucher{Percent: 100_00, Uses: 1, Tickets: 2, Scope: engine.ScopeSeries}))
		r := n.deal(0, 0, "101")
		if !isSpan {
			r.Through = ""
		}
		s := n.sell(r)
		s.move(s.nights(-1, 2), 100_00)
		n.dealIsUsed(8, 1, 2)
		s.move(s.nights(4, 6), 0)
		s.move(s.nights(-1, 7), 100_00)
		s.move(engine.MoveRequest{Seats: map[string]string{"101": "201"}, EventIDs: n.ids[4:8]}, 200_00)
		s.has("4:201 5:201 6:201 7:201", 405_00)

		s.cancel(5)
		n.dealIsUsed(8, 1, 1)
		s.move(s.nights(-1, 8), 0)
		n = &inn{t: t, clock: n.clock, ids: n.ids, Engine: reopen(t, n.Engine, cfg)}
		s.inn = n
		n.dealIsUsed(8, 1, 2)
		s.cancel()
		n.dealIsUsed(8, 0, 0)
	}
}

func TestAddedNightsCountAgainstTheirOwnVouchers(t *testing.T) {
	t.Parallel()
	n := openInn(t, 8, func(night int, s *engine.EventSpec) {
		s.Taxes = tax.Rates{"VAT": {Percent: 10_0000}}
		v := engine.Voucher{Percent: 50_00, Uses: 1}
		switch night {
		case 3:
			v.TicketsPerUse = 1
		case 4:
			v.ValidUntil = firstNight.Add(time.Hour).Format(time.RFC3339)
		case 6:
			v.Percent = 10_00
		case 7:
			return
		}
		offering(v)(night, s)
	})
	s := n.sell(n.deal(0, 0, "101", "102"))
	n.sell(n.deal(2, 2, "103"))
	must(n.WithdrawVouchers(t.Context(), engine.VoucherWithdrawal{EventID: n.ids[5], Codes: []string{"DEAL"}}))(t)
	n.clock.Advance(2 * time.Hour)

	s.move(s.nights(-1, 1), 110_00)
	n.dealIsUsed(0, 1, 2)
	n.dealIsUsed(1, 1, 2)
	refused(t, n.Engine, n.deal(1, 1, "103"), engine.ErrVoucherUsedUp)
	s.move(s.nights(-1, 0), -110_00)
	s.move(s.nights(-1, 1), 110_00) // the booking still has that night's only use
	for night := 2; night < 8; night++ {
		s.move(s.nights(-1, night), 220_00)
	}
	s.move(engine.MoveRequest{Seats: map[string]string{"101": "201"}, EventIDs: n.ids[1:3]}, 165_00)
	s.cancel()
	n.dealIsUsed(1, 0, 0)
}

func TestStayIsNotExtendedIfItsVoucherIsUsedUpDuringThePayment(t *testing.T) {
	t.Parallel()
	p := newProvider()
	cfg := engine.Config{Payments: sandbox(p), Clock: enginetest.NewClock(firstNight)}
	n := openInnWith(t, cfg, 3, offering(engine.Voucher{Percent: 50_00, Tickets: 2, Scope: engine.ScopeSeries}))
	s := n.sell(n.deal(0, 0, "101"))
	s.read()
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		if _, err := n.Hold(ctx, n.deal(2, 2, "102")); err != nil {
			t.Error(err)
		}
		return p.Sandbox.Authorize(ctx, c)
	}
	wantIs(t, "the extension", errOf(n.MoveBooking(t.Context(), s.nights(-1, 1))), engine.ErrBookingChanged)
	s.has("0:101", 55_00)
	n.dealIsUsed(0, 2, 2)
}
