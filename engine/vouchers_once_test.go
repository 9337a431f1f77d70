package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/pricing"
)

func redeem(t *testing.T, e *engine.Engine, event, seat, code string) error {
	return errOf(e.Hold(t.Context(), engine.HoldRequest{EventID: event, SeatIDs: []string{seat}, HolderID: "ada", Voucher: code}))
}

func nightOfRun(t *testing.T, e *engine.Engine, date string, vouchers map[string]engine.Voucher) string {
	return enginetest.Hall(t, e, func(s *engine.EventSpec) {
		s.Series = "run"
		s.EventDate = date
		s.Vouchers = vouchers
	})
}

func TestVoucherForSeveralNightsIsUsedOnceInAll(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t)
	first := nightOfRun(t, e, "2099-05-01", nil)
	second := nightOfRun(t, e, "2099-05-02", nil)
	once := engine.Voucher{Percent: 100_00, Uses: 1}
	eachNight := engine.Voucher{Percent: 100_00, Uses: 1, Scope: "event"}
	list := []pricing.CodedVoucher{{Code: "LISTED-GIFT", Voucher: once}, {Code: "NIGHTLY-GIFT", Voucher: eachNight}}
	must(e.ChangeSeries(t.Context(), engine.SeriesChange{AddVouchers: &engine.VoucherAddition{EventID: first, List: list}}))(t)
	must(e.ChangeSeries(t.Context(), engine.SeriesChange{Settings: &engine.EventChange{EventID: first, Change: func(s *engine.EventSpec) error {
		s.Vouchers = map[string]engine.Voucher{"PATCHED-GIFT": once}
		return nil
	}}}))(t)

	for _, c := range []struct {
		code, seat string
		again      error
	}{{"LISTED-GIFT", "A-1", engine.ErrVoucherUsedUp}, {"PATCHED-GIFT", "A-2", engine.ErrVoucherUsedUp}, {"NIGHTLY-GIFT", "A-3", nil}} {
		wantIs(t, c.code, redeem(t, e, first, c.seat, c.code), nil)
		wantIs(t, c.code+" on another night", redeem(t, e, second, c.seat, c.code), c.again)
	}
}

func TestCopyDoesNotRenewAVoucherWithLimits(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t)
	once := engine.Voucher{Percent: 100_00, Uses: 1}
	source := nightOfRun(t, e, "2099-05-01", map[string]engine.Voucher{
		"SETTINGS-GIFT": once, "NAMED-GIFT": once, "SERIES-GIFT": {Percent: 100_00, Uses: 1, Scope: "series"}, "FRIENDS": {Percent: 10_00, Uses: 50},
	})
	must(e.AddVouchers(t.Context(), engine.VoucherAddition{EventID: source, List: []pricing.CodedVoucher{{Code: "LISTED-GIFT", Voucher: once}}}))(t)
	change := engine.EventChange{EventID: source, Vouchers: []string{"named-gift"}, Change: func(s *engine.EventSpec) error {
		s.EventDate = "2099-05-02"
		return nil
	}}
	copied := must(e.CopyEvent(t.Context(), engine.EventCopy{EventChange: change}))(t).EventID

	for _, code := range []string{"SETTINGS-GIFT", "LISTED-GIFT", "FRIENDS"} {
		wantIs(t, code, redeem(t, e, copied, "B-1", code), engine.ErrUnknownVoucher)
	}
	for seat, code := range map[string]string{"A-1": "NAMED-GIFT", "A-2": "SERIES-GIFT"} {
		wantIs(t, code, redeem(t, e, copied, seat, code), nil)
	}
}
