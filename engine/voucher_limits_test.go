package engine_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/pricing"
)

// limitedVouchers runs a test with the voucher CODE in an event's settings, and with the same in its list. The event is in Berlin,
// its 10 seats cost 40.00 EUR, and the clock says 2098-06-30 23:55 there.
func limitedVouchers(t *testing.T, v engine.Voucher, test func(t *testing.T, e *engine.Engine, clock *enginetest.Clock, event string)) {
	t.Parallel()
	for _, listed := range []bool{false, true} {
		clock := enginetest.NewClock(time.Date(2098, 6, 30, 21, 55, 0, 0, time.UTC))
		e := enginetest.Open(t, enginetest.WithClock(clock))
		c := smallChart(1)
		putChart(t, e, "hall", c)
		spec := engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", Timezone: "Europe/Berlin", ChartID: "hall", Prices: map[string]engine.Money{c.Categories[0].Name: euros(4000)}}
		spec.AllowGuessable = true
		if !listed {
			spec.Vouchers = map[string]engine.Voucher{"code": v}
		}
		event := must(e.CreateEvent(t.Context(), spec))(t).EventID
		if listed {
			must(e.AddVouchers(t.Context(), engine.VoucherAddition{EventID: event, List: []pricing.CodedVoucher{{Code: "code", Voucher: v}}, AllowGuessable: true}))(t)
		}
		t.Run(map[bool]string{false: "settings", true: "list"}[listed], func(t *testing.T) { test(t, e, clock, event) })
	}
}

func ticketsWithVoucher(event string, n int) engine.HoldRequest {
	return engine.HoldRequest{EventID: event, HolderID: "ann", Best: &engine.BestRequest{Quantity: n, Apart: true}, Voucher: "code"}
}

func payInSandbox(t *testing.T, e *engine.Engine, holdID string) engine.Booking {
	t.Helper()
	return must(e.Book(t.Context(), engine.BookRequest{HoldID: holdID, PaymentMethod: "sandbox"}))(t)
}

func TestVoucherEndsAtTheVenuesMidnight(t *testing.T) {
	limitedVouchers(t, engine.Voucher{Percent: 50_00, ValidUntil: "2098-06-30"}, func(t *testing.T, e *engine.Engine, clock *enginetest.Clock, event string) {
		if got := must(e.ListVouchers(t.Context(), engine.VoucherQuery{EventID: event}))(t).Items[0].ValidUntil; got != "2098-07-01T00:00:00+02:00" {
			t.Errorf("the voucher ends at %s", got)
		}
		inTime := ticketsWithVoucher(event, 1)
		inTime.IdempotencyKey = "in time"
		h := claim(t, e, inTime)
		clock.Advance(5 * time.Minute)
		refused(t, e, ticketsWithVoucher(event, 1), engine.ErrVoucherExpired)
		if again := claim(t, e, inTime); again.HoldID != h.HoldID {
			t.Errorf("a retry after the end gets %s, want %s", again.HoldID, h.HoldID)
		}
		if b := payInSandbox(t, e, h.HoldID); b.Amount.Amount != 2000 {
			t.Errorf("paid after the end, the hold costs %v", b.Amount)
		}
		extend := func(until string) error {
			return errOf(e.ChangeEvent(t.Context(), engine.EventChange{EventID: event, Vouchers: []string{"code"}, Change: func(s *engine.EventSpec) error {
				s.Vouchers["CODE"] = engine.Voucher{Percent: 50_00, ValidUntil: until}
				return nil
			}}))
		}
		for _, until := range []string{"tomorrow", "2098-02-30", "2098-03-30 02:30", "1970-01-01", "9999-12-31"} {
			if bad, ok := errors.AsType[*engine.InvalidError](extend(until)); !ok || bad.Field != "vouchers.CODE.valid_until" {
				t.Errorf("the end %q is answered with %v", until, bad)
			}
		}
		noError(t, extend("2098-07-01 00:30"))
		claim(t, e, ticketsWithVoucher(event, 1))
		clock.Advance(30 * time.Minute)
		refused(t, e, ticketsWithVoucher(event, 1), engine.ErrVoucherExpired)
	})
}

func TestVoucherCountsTickets(t *testing.T) {
	limitedVouchers(t, engine.Voucher{Percent: 50_00, Tickets: 5, TicketsPerUse: 3}, func(t *testing.T, e *engine.Engine, _ *enginetest.Clock, event string) {
		ctx := t.Context()
		covers := func(asked, want int) {
			t.Helper()
			err := errOf(e.Hold(ctx, ticketsWithVoucher(event, asked)))
			if small, ok := errors.AsType[*engine.VoucherTooSmallError](err); !ok || small.Limit != want {
				t.Errorf("%d tickets are answered with %v, want a limit of %d", asked, err, want)
			}
		}
		covers(4, 3)
		b := payInSandbox(t, e, claim(t, e, ticketsWithVoucher(event, 3)).HoldID)
		covers(3, 2)
		h := claim(t, e, ticketsWithVoucher(event, 2))
		refused(t, e, ticketsWithVoucher(event, 1), engine.ErrVoucherUsedUp)
		must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID, SeatIDs: b.SeatIDs[:1]}))(t)
		covers(2, 1)
		must(e.GiveBack(ctx, engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: b.SeatIDs[1:2]}))(t)
		covers(2, 1) // the buyer can still take it back
		payInSandbox(t, e, claim(t, e, engine.HoldRequest{EventID: event, HolderID: "bob", SeatIDs: b.SeatIDs[1:2]}).HoldID)
		enginetest.Drain(t, e) // the ticket is resold with the capture
		covers(3, 2)
		noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID}))
		if v := must(e.ListVouchers(ctx, engine.VoucherQuery{EventID: event}))(t).Items[0]; v.Used != 1 || v.TicketsUsed != 1 {
			t.Errorf("the voucher is used %d times for %d tickets, want once for one", v.Used, v.TicketsUsed)
		}

		var granted atomic.Int32
		var buyers sync.WaitGroup
		for range 12 {
			buyers.Go(func() {
				if errOf(e.Hold(ctx, ticketsWithVoucher(event, 2))) == nil {
					granted.Add(2)
				}
			})
		}
		buyers.Wait()
		if granted.Load() != 4 {
			t.Errorf("buyers who ask at once get %d of the last 4 tickets", granted.Load())
		}
	})
}
