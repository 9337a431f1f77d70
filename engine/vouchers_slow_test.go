//go:build slow

package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/pricing"
)

func TestEventTakesAllItsVouchers(t *testing.T) {
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, event := voucherHouse(t, cfg, map[string]engine.Voucher{"SUMMER": {Percent: 10_00}})
	add := func(n int) (engine.AddedVouchers, error) {
		return e.AddVouchers(t.Context(), engine.VoucherAddition{EventID: event, List: slices.Repeat([]pricing.CodedVoucher{{Percent: 50_00, Uses: 1}}, n)})
	}
	made := must(add(engine.MaxVouchers - 1000))(t).Made
	wantRefusal(t, "a list that does not fit", errOf(add(1001)), engine.ErrTooManyVouchers)
	must(add(1000))(t)
	must(e.WithdrawVouchers(t.Context(), engine.VoucherWithdrawal{EventID: event, Codes: []string{"summer"}}))(t)
	e = reopen(t, e, cfg)
	if h := claim(t, e, withVoucher(event, made[len(made)-1].Code)); h.Amount.Amount != 2000 {
		t.Errorf("a seat costs %v", h.Amount)
	}
	if n := len(allVouchers(t, e, event)); n != engine.MaxVouchers {
		t.Errorf("the event has %d vouchers", n)
	}
}

// TestOfferHoldsAtOnceOnEveryNode: what was published or added through one node can be claimed through the next.
func TestOfferHoldsAtOnceOnEveryNode(t *testing.T) {
	nodes := openCluster(t, 1)
	putHall(t, nodes[0])
	event := newEvent(t, nodes[0], "2099-01-01")
	buyer := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: "ann"}})
	for i := range 6 {
		a, b := nodes[i%3], nodes[(i+1)%3]
		noError(t, changeSpec(t, a, event, func(s *engine.EventSpec) { s.Unpublished = true }))
		wantIs(t, "an unpublished event", errOf(b.Event(engine.WithConsistency(buyer, engine.Linearizable), event)), engine.ErrUnknownEvent)
		noError(t, changeSpec(t, a, event, func(s *engine.EventSpec) { s.Unpublished = false }))
		must(b.Event(buyer, event))(t)
		code := must(a.AddVouchers(t.Context(), engine.VoucherAddition{EventID: event, List: []pricing.CodedVoucher{{Percent: 50_00}}}))(t).Made[0].Code
		noError(t, b.Release(buyer, engine.ReleaseRequest{HoldID: must(b.Hold(buyer, withVoucher(event, code)))(t).HoldID}))
		must(a.WithdrawVouchers(t.Context(), engine.VoucherWithdrawal{EventID: event, Codes: []string{code}}))(t)
		wantIs(t, "a withdrawn voucher", errOf(b.Hold(buyer, withVoucher(event, code))), engine.ErrUnknownVoucher)
	}
}

func TestVouchersUseUpNoPriceChanges(t *testing.T) {
	t.Parallel()
	e, event := voucherHouse(t, engine.Config{}, map[string]engine.Voucher{"SUMMER": {Percent: 10_00}, "WINTER": {Percent: 10_00}})
	var err error
	for i := 0; err == nil; i++ { // large settings, so that a few changes fill the room for past ones
		noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: claim(t, e, withVoucher(event, "summer")).HoldID}))
		err = changeSpec(t, e, event, func(s *engine.EventSpec) {
			s.TicketTypes = map[string]map[string]engine.Money{fmt.Sprint("type", i): nil}
			for k := range 80 {
				s.TicketTypes[fmt.Sprint(k, strings.Repeat("<", 60))] = nil // JSON takes 6 bytes for each
			}
		})
	}
	wantIs(t, "a change of prices", err, engine.ErrTooManyChanges)
	noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) {
		delete(s.Vouchers, "SUMMER")
		s.Vouchers["SPRING"] = engine.Voucher{Percent: 5_00}
	}))
	must(e.WithdrawVouchers(t.Context(), engine.VoucherWithdrawal{EventID: event, Codes: []string{"winter"}}))(t)
	got := must(e.AddVouchers(t.Context(), engine.VoucherAddition{EventID: event, List: slices.Repeat([]pricing.CodedVoucher{{Percent: 50_00, Uses: 1}}, 2000)}))(t)
	claim(t, e, withVoucher(event, got.Made[1999].Code))
	refused(t, e, withVoucher(event, got.Made[1999].Code), engine.ErrVoucherUsedUp)
	refused(t, e, withVoucher(event, "summer"), engine.ErrUnknownVoucher)
	if all := allVouchers(t, e, event); len(all) != 2001 || got.Added != 2000 {
		t.Errorf("%d vouchers were added, and the event has %d", got.Added, len(all))
	}
}

// allVouchers reads every page of an event's vouchers.
func allVouchers(t *testing.T, e *engine.Engine, event string) (all []engine.VoucherUse) {
	q := engine.VoucherQuery{EventID: event}
	for {
		page := must(e.ListVouchers(t.Context(), q))(t)
		all = append(all, page.Items...)
		if page.Next == "" {
			return all
		}
		q.After = page.Next
	}
}
