package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

func TestGivingBackIsNoSale(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*engine.EventSpec){
		"the sale has ended":    func(s *engine.EventSpec) { s.OffsaleAt = new(time.Now().Add(-time.Hour)) },
		"the sale is postponed": func(s *engine.EventSpec) { s.OnsaleAt = new(time.Now().Add(time.Hour)) },
		"an expired voucher": func(s *engine.EventSpec) {
			s.Vouchers["HALF"] = engine.Voucher{Percent: 50_00, ValidUntil: "2020-01-01T00:00:00Z"}
		},
		"a smaller voucher": func(s *engine.EventSpec) { s.Vouchers["HALF"] = engine.Voucher{Percent: 5_00, Tickets: 1} },
		"no voucher":        func(s *engine.EventSpec) { s.Vouchers = nil },
		"a higher price":    func(s *engine.EventSpec) { s.Prices["circle"] = euros(9000) },
		"a fee": func(s *engine.EventSpec) {
			s.Fees = map[string]engine.Fee{"new": {Per: engine.PerTicket, Percent: 10_00}}
		},
		"no ticket types":  func(s *engine.EventSpec) { s.TicketTypes = nil },
		"lower limits":     func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 1, MaxPerClaim: 1} },
		"a higher minimum": func(s *engine.EventSpec) { s.Limits = &engine.Limits{MinPerClaim: 9} },
		"another key":      func(s *engine.EventSpec) { s.Channels["fans"] = engine.Channel{Key: "another key"} },
		"no channels": func(s *engine.EventSpec) {
			s.Channels = nil
			s.ChannelPrices = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, id := withChannels(t, func(s *engine.EventSpec) { s.Vouchers = map[string]engine.Voucher{"HALF": {Percent: 50_00}} })
			ann := asBuyer(t, "ann")
			inPit := engine.TicketRequest{Type: "child", AreaID: "pit"}
			h := claim(t, e, engine.HoldRequest{
				EventID: id, HolderID: "ann", SeatIDs: []string{"A-1", "A-2", "B-1"}, Areas: pit(3), ChannelKey: "fans-2030", Voucher: "half",
				Tickets: []engine.TicketRequest{inPit, inPit}, TTL: 48 * time.Hour,
			})
			noError(t, changeSpec(t, e, id, change))
			first := toSeats(h, "A-1", "B-1")
			first.ChannelKey = "fans-2030"
			first.Voucher = new("half")
			first.AdmissionToken = "expired"
			h = must(e.ChangeHold(ann, first))(t)
			h = must(e.ChangeHold(ann, engine.HoldChange{HoldID: h.HoldID, Areas: new(pit(2)), Tickets: []engine.TicketRequest{inPit}}))(t)
			if got, want := components(h.Price()), "A-1 3000, B-1 2500, pit 3000, pit child 2000, HALF -5250"; got != want {
				t.Errorf("it costs %s, want %s", got, want)
			}
			if b := book(t, e, h); b.Amount.Amount != 5250 || *b.Tickets[1].Price != euros(1250) {
				t.Errorf("it is booked as %+v", b)
			}
		})
	}
}

func TestOnlyTheCounterGivesBackAgainstTheRules(t *testing.T) {
	t.Parallel()
	for want, spec := range map[error]engine.EventSpec{
		engine.ErrOrphanSeats: {Orphans: engine.OrphansForbid},
		engine.ErrClaimSize:   {Limits: &engine.Limits{MinPerClaim: 3}},
	} {
		a := openArena(t, spec)
		h := claim(t, a.Engine, engine.HoldRequest{EventID: a.events[0], HolderID: "ann", SeatIDs: a.seats[:3]})
		change := toSeats(h, a.seats[0], a.seats[2])
		wantIs(t, "a buyer", errOf(a.ChangeHold(asBuyer(t, "ann"), change)), want)
		change.AtCounter = true
		must(a.ChangeHold(t.Context(), change))(t)
	}
}

func TestSmallerHoldKeepsItsPricesIfPaidLate(t *testing.T) {
	t.Parallel()
	e, p, clock, short := shortLived(t)
	h := short("A-1", "A-2")
	noError(t, changeSpec(t, e, h.EventID, func(s *engine.EventSpec) { s.Prices["stalls"] = euros(9000) }))
	h = must(e.ChangeHold(t.Context(), toSeats(h, "A-1")))(t)
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.Advance(time.Hour)
		return p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
	}
	if b := book(t, e, h); b.HoldID == h.HoldID || *b.Tickets[0].Price != euros(5000) {
		t.Errorf("%s is booked as %s for %v", h.HoldID, b.HoldID, b.Tickets[0].Price)
	}
}
