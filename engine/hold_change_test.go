package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/payment"
)

// The model in proptest/engine/features covers prices, vouchers, limits, tables, offers, retries and restores. These tests cover the rest.

func toSeats(h engine.Hold, seats ...string) engine.HoldChange {
	return engine.HoldChange{HoldID: h.HoldID, SeatIDs: &seats}
}

func TestChangedHoldGainsNoTime(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{Limits: &engine.Limits{MaxHoldSeconds: 600}})
	ann := asBuyer(t, "ann")
	r := engine.HoldRequest{EventID: a.events[0], HolderID: "ann", SeatIDs: a.seats[:2], Mode: engine.ModeLease, TTL: 5 * time.Minute, IdempotencyKey: "first"}
	old := must(a.Hold(ann, r))(t)
	a.clock.Advance(time.Minute)
	change := toSeats(old, a.seats[1:3]...)
	wantIs(t, "a lease without its token", errOf(a.ChangeHold(ann, change)), engine.ErrTokenRequired)
	change.FencingToken = old.FencingToken
	change.IdempotencyKey = "change"
	h := must(a.ChangeHold(ann, change))(t)
	if !h.ExpiresAt.Equal(old.ExpiresAt) || !h.ExtendableUntil.Equal(old.ExtendableUntil) || h.Mode != engine.ModeLease || !slices.Equal(h.SeatIDs, a.seats[1:3]) {
		t.Errorf("%+v is replaced by %+v", old, h)
	}

	// Nothing that still names the old hold reaches the new one.
	wantIs(t, "its fence", errOf(a.Fence(ann, old.HoldID, old.FencingToken)), engine.ErrStaleFencingToken)
	wantIs(t, "its payment", errOf(a.Book(ann, engine.BookRequest{HoldID: old.HoldID, FencingToken: old.FencingToken, PaymentMethod: "sandbox"})), engine.ErrStaleFencingToken)
	noError(t, a.Release(ann, engine.ReleaseRequest{HoldID: old.HoldID, FencingToken: old.FencingToken}))
	if again := must(a.Hold(ann, r))(t); again.HoldID != old.HoldID {
		t.Errorf("the retry of the claim gets %s", again.HoldID)
	}
	wantSameResponse(t, must(a.ChangeHold(ann, change))(t), h)
	change.IdempotencyKey = ""
	wantIs(t, "a second change", errOf(a.ChangeHold(ann, change)), engine.ErrStaleFencingToken)
	if held := readCounts(t, a.Engine, a.events[0]).Seats.Held; held != 2 {
		t.Errorf("%d seats are held", held)
	}
	a.clock.Advance(4 * time.Minute)
	wantIs(t, "after the expiry", errOf(a.ChangeHold(ann, engine.HoldChange{HoldID: h.HoldID, FencingToken: h.FencingToken, Reprice: true})), engine.ErrHoldExpired)
}

func TestChangeLeavesNoNewOrphans(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{})
	h := hold(t, a.Engine, a.events[0], a.seats[1:4]...)
	s := a.seats // the first seat is an orphan already
	noError(t, changeSpec(t, a.Engine, a.events[0], func(s *engine.EventSpec) { s.Orphans = engine.OrphansForbid }))
	if orphans, ok := errors.AsType[*engine.OrphanError](errOf(a.ChangeHold(t.Context(), toSeats(h, s[1], s[3])))); !ok || !slices.Equal(orphans.SeatIDs, s[2:3]) {
		t.Errorf("dropping the middle seat: %v", orphans)
	}
	must(a.ChangeHold(t.Context(), toSeats(h, s[1:5]...)))(t)
}

func TestChangeKeepsToTheLimitsOfBuyers(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{})
	ann := asBuyer(t, "ann")
	h := must(a.stand(ann, 99, time.Minute))(t)
	wantHeldLimit(t, "two more", errOf(a.ChangeHold(ann, toSeats(h, a.seats[:2]...))), 100, 99)
	h = must(a.ChangeHold(ann, toSeats(h, a.seats[0])))(t)
	wantInvalid(t, "nothing left", errOf(a.ChangeHold(ann, engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{}, Areas: &[]engine.AreaRequest{}})), "seat_ids")

	long := claim(t, a.Engine, engine.HoldRequest{EventID: a.events[0], HolderID: "bob", SeatIDs: a.seats[10:12], TTL: 48 * time.Hour})
	wantIs(t, "a buyer adds to a long hold", errOf(a.ChangeHold(asBuyer(t, "bob"), toSeats(long, a.seats[10:13]...))), engine.ErrNotChangeable)
	long = must(a.ChangeHold(asBuyer(t, "bob"), toSeats(long, a.seats[10])))(t)
	must(a.ChangeHold(t.Context(), toSeats(long, a.seats[10:13]...)))(t)
}

func TestHoldIsNotChangedWhileItIsPaid(t *testing.T) {
	t.Parallel()
	e, event, p := withProvider(t)
	h := hold(t, e, event, "A-1")
	var during error
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		during = errOf(e.ChangeHold(t.Context(), toSeats(h, "A-1", "A-2")))
		return p.Sandbox.Authorize(ctx, c)
	}
	book(t, e, h)
	wantIs(t, "during the payment", during, engine.ErrPaymentOpen)
	wantIs(t, "after it", errOf(e.ChangeHold(t.Context(), toSeats(h, "A-2"))), engine.ErrAlreadyBooked)
}

func TestChangeKeepsWhatItDoesNotName(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, func(s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"half": {Percent: 50_00, Uses: 1}}
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-2030", SeatIDs: []string{"A-1"}}, "press": {Key: "press-2030", SeatIDs: []string{"A-9"}}}
	})
	h := claim(t, e, engine.HoldRequest{
		EventID: ev.EventID, HolderID: "ann", SeatIDs: []string{"A-1", "A-2"}, ChannelKey: "fans-2030", Voucher: "half",
		Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-2"}},
	})
	h = must(e.ChangeHold(t.Context(), toSeats(h, "A-1", "A-2", "A-3")))(t)
	if got, want := components(h.Price()), "A-1 4000, A-2 child 2000, A-3 4000, HALF -5000"; got != want {
		t.Errorf("it costs %s, want %s", got, want)
	}
	press := toSeats(h, "A-1", "A-2", "A-9")
	press.ChannelKey = "press-2030"
	wantIs(t, "seats of two channels", errOf(e.ChangeHold(t.Context(), press)), engine.ErrNotChangeable)
}

func TestChangeKeepsReservedTypes(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, func(s *engine.EventSpec) { s.ReservedTypes = map[string]engine.ReservedType{"child": {}} })
	ann := asBuyer(t, "ann")
	h := claim(t, e, engine.HoldRequest{
		EventID: ev.EventID, HolderID: "ann", SeatIDs: []string{"A-1", "A-2"}, Areas: pit(2),
		Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-1"}, {Type: "child", AreaID: "pit"}},
	})
	h = must(e.ChangeHold(ann, toSeats(h, "A-1", "A-3")))(t)
	change := func(tickets ...engine.TicketRequest) engine.HoldChange {
		return engine.HoldChange{HoldID: h.HoldID, Areas: new(pit(3)), Tickets: tickets}
	}
	inPit := engine.TicketRequest{Type: "child", AreaID: "pit"}
	wantInvalid(t, "another seat", errOf(e.ChangeHold(ann, change(engine.TicketRequest{Type: "child", SeatID: "A-3"}))), "seats[1].ticket_type")
	wantInvalid(t, "another place", errOf(e.ChangeHold(ann, change(inPit, inPit))), "areas[0].ticket_types.child")
	wantInvalid(t, "two places at once", errOf(e.ChangeHold(ann, change(engine.TicketRequest{Type: "child", AreaID: "pit", Count: 2}))), "areas[0].ticket_types.child")
	h = must(e.ChangeHold(ann, change(inPit)))(t)
	if h.Amount != euros(2*2000+3*4000) {
		t.Errorf("it costs %s", components(h.Price()))
	}
	noError(t, changeSpec(t, e, ev.EventID, func(s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"crew": {"stalls": euros(0)}}
		s.ReservedTypes = map[string]engine.ReservedType{"crew": {}}
	}))
	wantInvalid(t, "a type that is gone", errOf(e.ChangeHold(ann, change())), "seats[0].ticket_type")
}

func TestRisenPriceIsNotHiddenByOneThatFell(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, nil)
	h := claim(t, e, engine.HoldRequest{EventID: ev.EventID, HolderID: "ann", SeatIDs: []string{"A-1", "A-2"}, Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-2"}}})
	noError(t, changeSpec(t, e, ev.EventID, func(s *engine.EventSpec) {
		s.Prices["stalls"], s.TicketTypes["child"]["stalls"] = euros(5000), euros(500)
	}))
	wantIs(t, "replacing the cheaper seat", errOf(e.ChangeHold(t.Context(), toSeats(h, "A-1", "A-3"))), engine.ErrPricesChanged)
}

func TestChangesLeaveKeysForThePayment(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{})
	eve := asBuyer(t, "eve")
	h := must(a.stand(eve, 1, 0))(t)
	var last engine.HoldChange
	if n := untilShareIsUsed(t, nil, func(i int) error {
		change := engine.HoldChange{HoldID: h.HoldID, Areas: new(pit(1 + i%2)), IdempotencyKey: fmt.Sprint(i)}
		next, err := a.ChangeHold(eve, change)
		if err == nil {
			h = next
			last = change
		}
		return err
	}); n != 768 {
		t.Errorf("%d changes were accepted", n)
	}
	wantSameResponse(t, must(a.ChangeHold(eve, last))(t), h)
	must(a.Book(eve, bookRequest(h, "")))(t)
}

func TestChangeAndQuoteBehindAWaitingRoom(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	ctx := t.Context()
	ada := admittedTo(t, e, ids[0], "ada")
	best := engine.QuoteRequest{EventID: ids[0], HolderID: "ada", Best: &engine.BestRequest{Quantity: 2}}
	must(e.Quote(ctx, engine.QuoteRequest{EventID: ids[0], SeatIDs: []string{"A-1"}}))(t)
	wantIs(t, "a guess from the queue", errOf(e.Quote(ctx, engine.QuoteRequest{EventID: ids[0], Voucher: "guess"})), engine.ErrAdmissionRequired)
	wantIs(t, "a search from the queue", errOf(e.Quote(ctx, best)), engine.ErrAdmissionRequired)
	best.AdmissionToken = ada.AdmissionToken
	q := must(e.Quote(ctx, best))(t)
	if r := roomOf(t, e, ids[0]); r.InShop != 0 || readCounts(t, e, ids[0]).Version != 0 {
		t.Errorf("a quote has begun the session, or changed seats: %+v", r)
	}
	h := claim(t, e, engine.HoldRequest{EventID: ids[0], HolderID: "ada", Best: best.Best, AdmissionToken: ada.AdmissionToken})
	if !slices.Equal(q.SeatIDs, h.SeatIDs) || q.Amount != h.Amount {
		t.Errorf("%+v is quoted, and %+v is held", q, h)
	}
	wantIs(t, "another seat without a token", errOf(e.ChangeHold(ctx, toSeats(h, "B-1"))), engine.ErrAdmissionRequired)
	book(t, e, must(e.ChangeHold(ctx, toSeats(h, h.SeatIDs[0])))(t))
	if r := roomOf(t, e, ids[0]); r.InShop != 0 {
		t.Errorf("booking the changed hold has not ended the session: %+v", r)
	}
}

func TestCounterChangesAHoldBehindAWaitingRoom(t *testing.T) {
	t.Parallel()
	e, id := withChannels(t, func(s *engine.EventSpec) { s.WaitingRoom = waitingRoom(nil) })
	h := claim(t, e, engine.HoldRequest{EventID: id, HolderID: "ann", SeatIDs: []string{"A-1"}, Channels: []string{"fans"}, AtCounter: true})
	more := toSeats(h, "A-1", "A-2")
	wantIs(t, "a shop", errOf(e.ChangeHold(t.Context(), more)), engine.ErrAdmissionRequired)
	wantIs(t, "a buyer", errOf(e.ChangeHold(asBuyer(t, "ann"), more)), engine.ErrAdmissionRequired)
	more.AtCounter = true
	h = must(e.ChangeHold(t.Context(), more))(t)

	best := engine.HoldChange{HoldID: h.HoldID, Best: &engine.BestRequest{Quantity: 30}, Tickets: []engine.TicketRequest{{Type: "child"}}}
	wantIs(t, "a buyer's search", errOf(e.ChangeHold(asBuyer(t, "ann"), best)), engine.ErrAdmissionRequired)
	best.AtCounter = true
	wantIs(t, "too many", errOf(e.ChangeHold(t.Context(), best)), engine.ErrSeatsUnavailable)
	best.Best = &engine.BestRequest{Quantity: 1, Category: "stalls", Near: "A-2"}
	h = must(e.ChangeHold(t.Context(), best))(t)
	if got, want := components(h.Price()), "A-1 3000, A-2 3000, A-3 child 2000"; got != want {
		t.Errorf("it costs %s, want %s", got, want)
	}
}

func TestQuoteHidesWhatAClaimHides(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev := family(t, e, func(s *engine.EventSpec) {
		s.ReservedTypes = map[string]engine.ReservedType{"child": {}}
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-2030", SeatIDs: []string{"A-1"}}}
		s.ChannelPrices = map[string]engine.ChannelPrices{"fans": {Prices: map[string]engine.Money{"stalls": euros(100)}}}
	})
	eve := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: "eve"}})
	r := engine.QuoteRequest{EventID: ev.EventID, SeatIDs: []string{"A-1"}}
	for key, want := range map[string]int64{"": 4000, "fans-2030": 100} {
		r.ChannelKey = key
		if must(e.Quote(eve, r))(t).Amount != euros(want) {
			t.Errorf("with the key %q the seat does not cost %d", key, want)
		}
	}
	r.ChannelKey = "wrong key"
	wantIs(t, "a wrong key", errOf(e.Quote(eve, r)), engine.ErrUnknownChannel)
	r.ChannelKey = ""
	r.Tickets = []engine.TicketRequest{{Type: "child", SeatID: "A-1"}}
	wantInvalid(t, "a reserved type", errOf(e.Quote(eve, r)), "seats[0].ticket_type")
}
