package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/quota"
)

// voucherHouse has an event whose seats cost 40.00 EUR.
func voucherHouse(t *testing.T, cfg engine.Config, vouchers map[string]engine.Voucher) (*engine.Engine, string) {
	e := start(t, cfg)
	c := smallChart(26)
	putChart(t, e, "hall", c)
	spec := engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: "hall", Prices: map[string]engine.Money{"stalls": euros(4000), "circle": euros(0)}}
	spec.Vouchers = vouchers
	return e, must(e.CreateEvent(t.Context(), spec))(t).EventID
}

func withVoucher(event, code string) engine.HoldRequest {
	return engine.HoldRequest{EventID: event, HolderID: "ann", Best: &engine.BestRequest{Quantity: 1}, Voucher: code}
}

func changeSpec(t *testing.T, e *engine.Engine, event string, change func(*engine.EventSpec)) error {
	return errOf(e.ChangeEvent(t.Context(), engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error { change(s); return nil }}))
}

func TestHoldsKeepTheirDiscounts(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, event := voucherHouse(t, cfg, map[string]engine.Voucher{"SUMMER": {Percent: 10_00}})
	ctx := t.Context()
	want := map[string]int64{}
	costs := func(code string, amount int64) {
		t.Helper()
		h := claim(t, e, withVoucher(event, code))
		want[h.HoldID] = amount
		if h.Amount.Amount != amount {
			t.Errorf("with %s a seat costs %d, want %d", code, h.Amount.Amount, amount)
		}
	}
	set := func(code string, percent engine.Percent) {
		noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) {
			if s.Vouchers == nil {
				s.Vouchers = map[string]engine.Voucher{}
			}
			s.AllowGuessable = true
			s.Vouchers[code] = (engine.Voucher{Percent: percent})
			if percent == 0 {
				delete(s.Vouchers, code)
			}
		}))
	}
	costs("summer", 3600)
	set("SUMMER", 20_00)
	costs("summer", 3200)
	set("SUMMER", 0)
	refused(t, e, withVoucher(event, "summer"), engine.ErrUnknownVoucher)
	set("SUMMER", 30_00)
	costs("summer", 2800)
	must(e.AddVouchers(ctx, engine.VoucherAddition{EventID: event, List: []pricing.CodedVoucher{{Code: "gift", Amount: new(euros(500))}, {Code: "card", Percent: 5_00}}}))(t)
	costs("gift", 3500)
	set("GIFT", 50_00) // the settings take the code over
	costs("gift", 2000)
	must(e.WithdrawVouchers(ctx, engine.VoucherWithdrawal{EventID: event, Codes: []string{"gift"}}))(t)
	noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) {
		for category := range s.Prices {
			s.Prices[category] = euros(8000)
		}
	}))
	for range 2 {
		costs("summer", 5600)
		costs("card", 7600)
		refused(t, e, withVoucher(event, "gift"), engine.ErrUnknownVoucher)
		for id, amount := range want {
			if h := readHold(t, e, id); h.Amount.Amount != amount {
				t.Errorf("a hold that cost %d now costs %d", amount, h.Amount.Amount)
			}
		}
		e = reopen(t, e, cfg)
	}
	set("SUMMER", 0)
	refused(t, e, withVoucher(event, "summer"), engine.ErrUnknownVoucher)
}

func TestLateRetryAddsNoWithdrawnVoucher(t *testing.T) {
	t.Parallel()
	e, event := voucherHouse(t, engine.Config{}, nil)
	r := engine.VoucherAddition{EventID: event, List: []pricing.CodedVoucher{{Code: "GIFT-7KQ4", Amount: new(euros(500))}}, IdempotencyKey: "k"}
	must(e.AddVouchers(t.Context(), r))(t)
	wantInvalid(t, "another currency", changeSpec(t, e, event, func(s *engine.EventSpec) {
		for category := range s.Prices {
			s.Prices[category] = engine.Money{Amount: 4000, Currency: "USD"}
		}
	}), "prices")
	must(e.WithdrawVouchers(t.Context(), engine.VoucherWithdrawal{EventID: event, Codes: []string{"gift-7kq4"}}))(t)
	if got := must(e.AddVouchers(t.Context(), r))(t); got.Added != 1 {
		t.Errorf("the retry gets %+v", got)
	}
	refused(t, e, withVoucher(event, "gift-7kq4"), engine.ErrUnknownVoucher)
	r.List[0].Uses = 1
	wantIs(t, "another list", errOf(e.AddVouchers(t.Context(), r)), engine.ErrIdempotencyMismatch)
}

// TestEventSearchReadsNoSettings counts allocations, so it does not run in parallel.
func TestEventSearchReadsNoSettings(t *testing.T) {
	e, event := voucherHouse(t, engine.Config{}, nil)
	search := func() float64 {
		return testing.AllocsPerRun(20, func() {
			must(e.Events(t.Context(), engine.EventFilter{Query: "nothing"}))(t)
			must(e.Events(t.Context(), engine.EventFilter{Status: engine.EventCancelled}))(t)
		})
	}
	few := search()
	for day := range 28 {
		must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: fmt.Sprintf("2099-02-%02d", day+1), ChartID: "hall", Name: "Hamlet"}))(t)
	}
	if many := search(); many > few+28 {
		t.Errorf("two searches take %v allocations with 1 event, and %v with 29", few, many)
	}
	noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) { s.Name = "Much Ado About Nothing" }))
	must(e.CancelEvent(t.Context(), engine.EventCancellation{EventID: event, Reason: "storm"}))(t)
	if page := must(e.Events(t.Context(), engine.EventFilter{Query: "NOTHING", Status: engine.EventCancelled}))(t); len(page.Items) != 1 {
		t.Errorf("the search finds %d events after the change", len(page.Items))
	}
}

func TestVouchersCountForTheQuota(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Now())
	e, event := voucherHouse(t, engine.Config{Clock: clock}, nil)
	before := usedBy(t, e, "hall", quota.SettingsBytes)
	setQuota(t, e, "hall", quota.SettingsBytes, before+2*64)
	add := func(codes ...string) error {
		r := engine.VoucherAddition{EventID: event, AllowGuessable: true}
		for _, code := range codes {
			r.List = append(r.List, pricing.CodedVoucher{Code: code, Percent: 10_00})
		}
		return errOf(e.AddVouchers(t.Context(), r))
	}
	wantRefusal(t, "three vouchers", add("A", "B", "C"), quota.ErrExceeded)
	noError(t, add("A", "B"))
	noError(t, add("A", "B"))
	wantRefusal(t, "a third voucher", add("C"), quota.ErrExceeded)
	for i, code := range []string{"A", "B"} { // the first also ends the reservation
		must(e.WithdrawVouchers(t.Context(), engine.VoucherWithdrawal{EventID: event, Codes: []string{code}}))(t)
		clock.Advance(2 * time.Minute)
		enginetest.Drain(t, e)
		if got := usedBy(t, e, "hall", quota.SettingsBytes) - before; got != int64(1-i)*64 {
			t.Errorf("%d vouchers count as %d bytes", 1-i, got)
		}
	}
}
