package engine_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// withEarlyBird adds the type early at 10.00.
func withEarlyBird(info engine.TicketTypeInfo) func(*engine.EventSpec) {
	return func(s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"early": {}}
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"early": info}
		for category := range s.Prices {
			s.TicketTypes["early"][category] = euros(1000)
		}
	}
}

func earlyBirds(event string, n int) engine.HoldRequest {
	return engine.HoldRequest{EventID: event, HolderID: "ada", Best: &engine.BestRequest{Quantity: n, Apart: true}, Tickets: []engine.TicketRequest{{Type: "early", Count: n}}}
}

// wantEarlyBirdsLeft checks what the event says, and what a party is told that wants one more.
func wantEarlyBirdsLeft(t *testing.T, e *engine.Engine, event string, want int) {
	t.Helper()
	enginetest.Drain(t, e)
	told, _ := errors.AsType[*engine.TicketTypeError](refused(t, e, earlyBirds(event, want+1), engine.ErrTicketTypeSoldOut))
	if state := readCounts(t, e, event).TicketTypeStates["early"]; *state.Left != want || told.Left != want || told.TicketType != "early" {
		t.Fatalf("%d are left, and a party is told %+v; want %d", *state.Left, told, want)
	}
}

func TestTicketsReturnToTheirCapOnce(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Date(2026, 6, 30, 12, 0, 0, 0, time.UTC))
	o := newLedgerOffice(t, enginetest.WithClock(clock))
	ctx := t.Context()
	left := func(n int) { t.Helper(); wantEarlyBirdsLeft(t, o.Engine, o.event, n) }
	noError(t, changeSpec(t, o.Engine, o.event, withEarlyBird(engine.TicketTypeInfo{})))
	b := payInSandbox(t, o.Engine, claim(t, o.Engine, earlyBirds(o.event, 4)).HoldID)
	released := claim(t, o.Engine, earlyBirds(o.event, 1))
	noError(t, changeSpec(t, o.Engine, o.event, withEarlyBird(engine.TicketTypeInfo{Tickets: 7})))
	left(2)
	claim(t, o.Engine, earlyBirds(o.event, 2))
	left(0)
	wantIs(t, "an exchange", o.retype(o.sell("sandbox", "A-1"), "A-1", "early"), engine.ErrTicketTypeSoldOut)
	for range 2 {
		noError(t, o.Release(ctx, engine.ReleaseRequest{HoldID: released.HoldID}))
		left(1)
	}
	clock.Advance(time.Hour)
	left(3)
	o.cancel(b.BookingID, b.SeatIDs[0])
	o.ok(o.GiveBack(ctx, engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: b.SeatIDs[1:2]}))
	left(4)
	awaitMoney(t, o.Engine, o.sell("sandbox", b.SeatIDs[1]), engine.PaymentCaptured)
	left(5)
	noError(t, o.retype(b.BookingID, b.SeatIDs[2], ""))
	left(6)
	for range 2 {
		o.cancel(b.BookingID)
		left(7)
	}
}

func TestCapIsExactUnderContention(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e := start(t, cfg)
	event := enginetest.Hall(t, e, withEarlyBird(engine.TicketTypeInfo{Tickets: 7}))
	results := make(chan error, 200)
	for range 10 {
		go e.HoldAsync(t.Context(), slices.Repeat([]engine.HoldRequest{earlyBirds(event, 2)}, 20), func(_ int, r engine.HoldResult) { results <- r.Err })
	}
	granted := 0
	for range cap(results) {
		if err := <-results; err == nil {
			granted += 2
		} else {
			wantIs(t, "a loser", err, engine.ErrTicketTypeSoldOut)
		}
	}
	if granted != 6 {
		t.Errorf("pairs get %d of 7 tickets", granted)
	}
	noError(t, e.Snapshot(1))
	wantEarlyBirdsLeft(t, reopen(t, e, cfg), event, 1)
}

func TestTypeIsSoldWithinItsDates(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Date(2026, 6, 29, 21, 59, 0, 0, time.UTC))
	e := enginetest.Open(t, enginetest.WithClock(clock))
	event := enginetest.Hall(t, e, withEarlyBird(engine.TicketTypeInfo{From: "2026-06-30", Until: "2026-06-30"}), func(s *engine.EventSpec) { s.Timezone = "Europe/Berlin" })
	closed := func(status engine.TicketTypeStatus, at string) {
		t.Helper()
		state := readCounts(t, e, event).TicketTypeStates["early"]
		told, _ := errors.AsType[*engine.TicketTypeError](refused(t, e, earlyBirds(event, 1), engine.ErrTicketTypeNotOnSale))
		if state.Status != status || told.Status != status || told.At.Format(time.RFC3339) != at {
			t.Errorf("the type is %s, and a party is told %+v; want %s and %s", state.Status, told, status, at)
		}
	}
	closed(engine.TypeUpcoming, "2026-06-30T00:00:00+02:00")
	clock.Advance(24 * time.Hour)
	h := claim(t, e, earlyBirds(event, 1))
	clock.Advance(time.Minute)
	closed(engine.TypeEnded, "2026-07-01T00:00:00+02:00")

	more := engine.HoldChange{HoldID: h.HoldID, Areas: new(pit(1)), Tickets: []engine.TicketRequest{{AreaID: "pit", Type: "early"}}}
	wantIs(t, "one more early bird", errOf(e.ChangeHold(t.Context(), more)), engine.ErrTicketTypeNotOnSale)
	more.Tickets = nil
	if b := payInSandbox(t, e, must(e.ChangeHold(t.Context(), more))(t).HoldID); b.Amount.Amount != 1000+3000 {
		t.Errorf("the early bird and a standard ticket cost %v", b.Amount)
	}
	for field, info := range map[string]engine.TicketTypeInfo{"from": {From: "soon"}, "until": {From: "2026-07-02", Until: "2026-07-01"}, "tickets": {Tickets: -1}} {
		wantInvalid(t, field, changeSpec(t, e, event, withEarlyBird(info)), "ticket_type_info.early."+field)
	}
}

func TestPrepaidExchangeIsToldWhichTypeIsGone(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t, enginetest.WithConfig(withExternal(t, engine.Config{})))
	event := enginetest.Hall(t, e, withEarlyBird(engine.TicketTypeInfo{Until: "2020-01-01"}))
	move := engine.MoveRequest{
		BookingID: book(t, e, hold(t, e, event, "A-1")).BookingID, TicketTypes: pairs{"A-1": "early"},
		PaymentMethod: "external", PaymentOptions: paidAtTheShop, IdempotencyKey: "move",
	}
	err := errOf(e.MoveBooking(t.Context(), move))
	if told, ok := errors.AsType[*engine.TicketTypeError](err); !ok || told.TicketType != "early" || !errors.Is(err, engine.ErrRemembered) {
		t.Errorf("the stored rejection is %v, with %+v", err, told)
	}
}

func TestAnyOfSkipsASoldOutType(t *testing.T) {
	t.Parallel()
	for _, series := range []string{"run", ""} { // in one group, and in two
		spec := engine.EventSpec{Series: series}
		withEarlyBird(engine.TicketTypeInfo{Tickets: 1})(&spec)
		e, nights := openHouse(t, engine.Config{Groups: 2}, spec, spec)
		r := engine.HoldRequest{AnyOf: true}
		for _, night := range nights {
			one := earlyBirds(night, 1)
			r.Items = append(r.Items, engine.ItemRequest{EventID: night, Best: one.Best, Tickets: one.Tickets})
		}
		first := claim(t, e, r)
		second := r
		second.IdempotencyKey = "second"
		h := claim(t, e, second)
		refused(t, e, r, engine.ErrTicketTypeSoldOut)
		noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: first.HoldID}))
		if again := claim(t, e, second); h.EventID != nights[1] || again.HoldID != h.HoldID {
			t.Errorf("series %q: the second party gets %s, and its retry %s", series, h.EventID, again.EventID)
		}
	}
}

func TestOfferDropsTypesThatAreGone(t *testing.T) {
	limitedVouchers(t, engine.Voucher{Percent: 50_00}, func(t *testing.T, e *engine.Engine, _ *enginetest.Clock, event string) {
		h := sellOutWithTypes(t, e, event)
		ann, bob := h.join("ann", 1, ""), h.join("bob", 1, "")
		noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) {
			s.Taxes = *includedVAT(25)
			s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"child": {Tickets: 1}}
		}))
		h.free(4)
		h.offer(ann, 5000, "")
		b := payInSandbox(t, e, h.offer(bob, 8000, "").HoldID)
		if !must(e.WaitlistEntry(t.Context(), bob))(t).Tickets.TypesDropped {
			t.Error("the party is not told that its type was dropped")
		}
		b = must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: b.SeatIDs[:1]}))(t)
		if sale, left := grossAndTaxes(b.Tax), grossAndTaxes(b.Ledger.Tax); sale != "8000 25:1600" || left != "4000 25:800" {
			t.Errorf("an offer without terms was sold with %s, of which %s is left", sale, left)
		}
	})
}

func TestOfferKeepsTicketRules(t *testing.T) {
	limitedVouchers(t, engine.Voucher{Percent: 50_00}, func(t *testing.T, e *engine.Engine, _ *enginetest.Clock, event string) {
		h := sellOutWithTypes(t, e, event)
		noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) {
			s.TicketRules["child"] = engine.TicketRule{Needs: []string{"crew"}}
			s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"crew": {Until: "2020-01-01"}}
		}))
		r := h.request("ann", 1, "")
		r.Tickets.Types["crew"] = 1
		entry := must(e.JoinWaitlist(t.Context(), r))(t).EntryID
		h.free(2)
		h.offer(entry, 8000, "")
	})
}

// TestTaxedClaimsAreBatched tells the paths apart by their allocations, which it counts for the whole process, so it is not parallel.
func TestTaxedClaimsAreBatched(t *testing.T) {
	const calls, each = 8, 256
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1}))
	c := enginetest.Chart(enginetest.Layout{Seats: 2 * (calls + 1) * each, PerRow: 64})
	putChart(t, e, "hall", c)
	spec := engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: "hall", Prices: map[string]engine.Money{c.Categories[0].Name: euros(2500)}}
	withEarlyBird(engine.TicketTypeInfo{Until: "2098-12-31", Tickets: c.Seats()})(&spec)
	spec.Taxes = *includedVAT(7)
	rs := manySeats(must(e.CreateEvent(t.Context(), spec))(t).EventID, idsOf(c)...)
	for i := range rs {
		rs[i].Tickets = []engine.TicketRequest{{Type: "early", SeatID: rs[i].SeatIDs[0]}}
		rs[i].AtCounter = i >= len(rs)/2 // the counter is not batched
	}
	allocations := func() float64 {
		return testing.AllocsPerRun(calls, func() {
			for _, r := range e.HoldMany(t.Context(), rs[:each]) {
				if r.Err != nil || r.Hold.Price().Tax.Amount != 65 {
					t.Fatalf("%+v, %v", r.Hold, r.Err)
				}
			}
			rs = rs[each:]
		}) / each
	}
	if batched, alone := allocations(), allocations(); batched > alone/2 {
		t.Errorf("%.1f allocations for each claim, and %.1f without batching", batched, alone)
	}
}
