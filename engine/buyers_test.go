package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/boxoffice"
)

// asBuyer returns the context of a buyer's token.
func asBuyer(t testing.TB, holder string) context.Context {
	i := &access.Identity{Role: access.Buyer, Name: "shop", Holder: holder}
	return engine.WithCaller(t.Context(), engine.Caller{Name: i.Scope(), Holder: holder, Identity: i, MayRepeatKeyless: true})
}

// arena is an engine whose clock stands still, with an event for each spec. Each has 300 seats and 2,000 standing places.
type arena struct {
	*engine.Engine
	t        *testing.T
	clock    *enginetest.Clock
	provider *provider
	events   []string
	seats    []string
}

func openArena(t *testing.T, specs ...engine.EventSpec) *arena {
	a := &arena{t: t, clock: enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC)), provider: newProvider()}
	a.Engine = start(t, engine.Config{Groups: 3, Clock: a.clock, Payments: sandbox(a.provider)})
	c := smallChart(3)
	c.Sections = enginetest.Chart(enginetest.Layout{Seats: 300, PerRow: 150}).Sections
	c.Categories = enginetest.Chart(enginetest.Layout{Seats: 300, PerRow: 150}).Categories
	c.Areas = []chart.Area{{AreaID: "pit", Name: "Pit", Capacity: 2000, Category: c.Categories[0].Name}}
	putChart(t, a.Engine, "arena", c)
	for i, s := range specs {
		s.VenueID = "arena"
		s.ChartID = "arena"
		s.EventDate = fmt.Sprintf("2099-06-%02d", i+1)
		s.Prices = map[string]engine.Money{c.Categories[0].Name: euros(1000)}
		a.events = append(a.events, must(a.CreateEvent(t.Context(), s))(t).EventID)
	}
	a.seats = idsOf(c)
	return a
}

func pit(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }

// stand claims places of the first event for the caller, or for ada.
func (a *arena) stand(ctx context.Context, places int, ttl time.Duration) (engine.Hold, error) {
	r := engine.HoldRequest{EventID: a.events[0], Areas: pit(places), HolderID: engine.CallerFrom(ctx).Holder, TTL: ttl}
	if r.HolderID == "" {
		r.HolderID = "ada"
	}
	return a.Hold(ctx, r)
}

func (a *arena) extend(ctx context.Context, h engine.Hold, ttl time.Duration, key string) (engine.Hold, error) {
	return a.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: ttl, IdempotencyKey: key})
}

// keep extends a hold just before each expiry until that is refused, and checks that this happens after life.
func (a *arena) keep(ctx context.Context, h engine.Hold, life time.Duration) {
	a.t.Helper()
	end := h.HeldAt.Add(life)
	for ; h.ExpiresAt.Before(end); h = must(a.extend(ctx, h, time.Hour, ""))(a.t) {
		if !h.ExtendableUntil.Equal(end) {
			a.t.Fatalf("extendable until %v, want %v", h.ExtendableUntil, end)
		}
		a.clock.Advance(h.ExpiresAt.Sub(a.clock.Now()) - time.Second)
	}
	_, err := a.extend(ctx, h, time.Hour, "")
	refusal, _ := errors.AsType[*engine.NotExtendableError](err)
	if want := (engine.NotExtendableError{ExpiresAt: end, MaxHoldSeconds: int(life.Seconds())}); refusal == nil || *refusal != want || !h.ExpiresAt.Equal(end) {
		a.t.Fatalf("expires at %v, and then %v; want %+v", h.ExpiresAt, err, want)
	}
}

func wantTTL(t *testing.T, what string, h engine.Hold, want time.Duration) {
	t.Helper()
	if got := h.ExpiresAt.Sub(h.ServerTime); got != want {
		t.Errorf("%s lasts %v, want %v", what, got, want)
	}
}

func wantSameResponse(t *testing.T, retry, first engine.Hold) {
	t.Helper()
	if got, want := must(json.Marshal(retry))(t), must(json.Marshal(first))(t); string(got) != string(want) {
		t.Errorf("the retry got %s, want %s", got, want)
	}
}

func wantHeldLimit(t *testing.T, what string, err error, limit, has int) {
	t.Helper()
	if got, _ := errors.AsType[*engine.LimitError](err); got == nil || !got.AtATime || got.Limit != limit || got.Has != has {
		t.Errorf("%s: %v, want the limit of %d at a time with %d held", what, err, limit, has)
	}
}

func TestBuyerHoldsAHundredSeats(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{Series: "run"}, engine.EventSpec{Series: "run"}, engine.EventSpec{})
	eve := asBuyer(t, "eve")
	event := a.events[0]
	must(a.Hold(t.Context(), engine.HoldRequest{EventID: event, SeatIDs: a.seats[150:], HolderID: "eve"}))(t) // by staff: not limited, and not counted
	first := must(a.stand(eve, 60, time.Minute))(t)
	second := must(a.Hold(eve, engine.HoldRequest{EventID: event, SeatIDs: a.seats[:40], HolderID: "eve"}))(t)
	free := a.seats[40:41]
	for name, r := range map[string]engine.HoldRequest{
		"a seat":        {EventID: event, SeatIDs: free},
		"a place":       {EventID: event, Areas: pit(1)},
		"the best":      {EventID: event, Best: &engine.BestRequest{Quantity: 1}},
		"a substitute":  {EventID: event, SeatIDs: a.seats[:1], Mode: engine.ModeSkipLocked},
		"a lease":       {EventID: event, SeatIDs: free, Mode: engine.ModeLease},
		"two events":    {Items: items([]string{a.events[1], event}, free...)},
		"across groups": {Items: items([]string{a.events[2], event}, free...)},
	} {
		r.HolderID = "eve"
		wantHeldLimit(t, name, errOf(a.Hold(eve, r)), 100, 100)
		wantHeldLimit(t, name+", in a batch", a.HoldMany(eve, []engine.HoldRequest{r})[0].Err, 100, 100)
	}
	must(a.stand(asBuyer(t, "bob"), 100, 0))(t)
	must(a.Hold(eve, engine.HoldRequest{EventID: a.events[1], Areas: pit(100), HolderID: "eve"}))(t)

	must(a.Book(eve, bookRequest(second, "")))(t)
	wantHeldLimit(t, "after a booking", errOf(a.stand(eve, 41, 0)), 100, 60)
	a.clock.Advance(first.ExpiresAt.Sub(a.clock.Now()))
	must(a.stand(eve, 100, 0))(t)
}

func TestEventLetsBuyersHoldMore(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{Limits: &engine.Limits{MaxPerClaim: 300}})
	eve := asBuyer(t, "eve")
	must(a.stand(eve, 300, 0))(t)
	wantHeldLimit(t, "beyond max_per_claim", errOf(a.stand(eve, 1, 0)), 300, 300)
	must(a.ChangeEvent(t.Context(), engine.EventChange{EventID: a.events[0], Change: func(s *engine.EventSpec) error {
		s.Limits = &engine.Limits{PerHolder: 500}
		return nil
	}}))(t)
	must(a.stand(eve, 200, 0))(t)
}

func TestBuyerKeepsAHoldForTwoHours(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{HoldSeconds: 1500})
	eve := asBuyer(t, "eve")
	staff := t.Context()
	r := engine.HoldRequest{EventID: a.events[0], SeatIDs: a.seats[:1], HolderID: "eve", TTL: time.Hour, Mode: engine.ModeLease, IdempotencyKey: "one"}
	h := must(a.Hold(eve, r))(t)
	wantTTL(t, "the claim", h, 1500*time.Second)
	a.clock.Advance(time.Minute)
	wantTTL(t, "the extension", must(a.extend(eve, h, time.Hour, ""))(t), 1500*time.Second)
	a.keep(eve, h, 2*time.Hour)
	wantSameResponse(t, must(a.Hold(eve, r))(t), h)

	longer := must(a.extend(staff, h, time.Hour, ""))(t)
	wantTTL(t, "the extension by staff", longer, time.Hour)
	if !longer.ExtendableUntil.IsZero() {
		t.Errorf("staff can extend until %v", longer.ExtendableUntil)
	}
	wantTTL(t, "what the buyer cannot get back", must(a.extend(eve, h, time.Minute, ""))(t), time.Hour)
}

func TestMaxHoldSecondsBindsEverybody(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{Limits: &engine.Limits{MaxHoldSeconds: 900}})
	eve := asBuyer(t, "eve")
	staff := t.Context()
	a.keep(eve, must(a.stand(eve, 1, 0))(t), 900*time.Second)
	a.keep(staff, must(a.stand(staff, 1, 0))(t), 900*time.Second)
	short := must(a.stand(staff, 1, time.Hour))(t)
	wantTTL(t, "an hour", short, 900*time.Second)
	wantTTL(t, "a long hold", must(a.stand(staff, 1, 48*time.Hour))(t), 48*time.Hour)
	wantTTL(t, "a long extension", must(a.extend(staff, short, 48*time.Hour, ""))(t), 48*time.Hour)

	h := must(a.stand(eve, 1, 0))(t)
	change := func(seconds int) error {
		return errOf(a.ChangeEvent(staff, engine.EventChange{EventID: a.events[0], Change: func(s *engine.EventSpec) error {
			s.Limits = &engine.Limits{MaxHoldSeconds: seconds}
			return nil
		}}))
	}
	noError(t, change(60))
	wantRefusal(t, "after a lower limit", errOf(a.extend(eve, h, time.Hour, "")), engine.ErrNotExtendable)
	wantTTL(t, "the hold from before", readHold(t, a.Engine, h.HoldID), 480*time.Second)
	noError(t, change(3*3600))
	a.keep(eve, must(a.HoldByID(eve, h.HoldID))(t), 3*time.Hour)
	wantInvalid(t, "46 days", change(46*24*3600), "limits.max_hold_seconds")
}

func TestHoldOverSeveralEventsHasTheShortestLife(t *testing.T) {
	t.Parallel()
	for name, series := range map[string]string{"one group": "run", "three groups": ""} {
		t.Run(name, func(t *testing.T) {
			limited := func(holdSeconds, life int) engine.EventSpec {
				return engine.EventSpec{Series: series, HoldSeconds: holdSeconds, Limits: &engine.Limits{MaxHoldSeconds: life}}
			}
			a := openArena(t, limited(3600, 36_000), limited(200, 600), engine.EventSpec{Series: series, HoldSeconds: 3600})
			eve := asBuyer(t, "eve")
			staff := t.Context()
			both := func(ctx context.Context, other, seat int) engine.Hold {
				return must(a.Hold(ctx, engine.HoldRequest{Items: items([]string{a.events[0], a.events[other]}, a.seats[seat]), HolderID: "eve", TTL: time.Hour}))(t)
			}
			h := both(eve, 1, 0)
			wantTTL(t, "the buyer's claim", h, 200*time.Second)
			wantTTL(t, "its extension", must(a.extend(eve, h, time.Hour, ""))(t), 200*time.Second)
			a.keep(eve, h, 600*time.Second)
			wantTTL(t, "a claim by staff", both(staff, 1, 1), 600*time.Second)
			a.keep(eve, both(eve, 2, 2), 2*time.Hour)
			a.keep(staff, both(staff, 2, 3), 10*time.Hour)
		})
	}
}

func TestPaymentEndsWithTheLifeOfItsHold(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{HoldSeconds: 50, Limits: &engine.Limits{MaxHoldSeconds: 60}})
	eve := asBuyer(t, "eve")
	h := must(a.stand(eve, 1, 0))(t)
	var paying engine.Hold
	a.provider.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		paying, _ = a.HoldByID(ctx, h.HoldID)
		return a.provider.Sandbox.Authorize(ctx, c)
	}
	must(a.Book(eve, bookRequest(h, "")))(t)
	wantTTL(t, "the hold with 30 s of grace", paying, time.Minute)
}

func TestMoveEndsWithTheLifeOfAHold(t *testing.T) {
	t.Parallel()
	p := newProvider()
	clock := enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))
	e := start(t, engine.Config{Payments: sandbox(p), Clock: clock})
	event := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.Limits = &engine.Limits{MaxHoldSeconds: 60} })
	b := book(t, e, must(e.Hold(t.Context(), engine.HoldRequest{EventID: event, Areas: pit(1), HolderID: "ada"}))(t))
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	var paying engine.Hold
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		paying, _ = e.HoldByID(ctx, c.Reference)
		return p.Sandbox.Authorize(ctx, c)
	}
	must(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"pit": "A-1"}, PaymentMethod: "sandbox"}))(t)
	wantTTL(t, "the hold of the new seat", paying, time.Minute)
}

func TestBuyerCannotExtendAnOffer(t *testing.T) {
	t.Parallel()
	e, clock, hall, rows := soldOut(t, func(s *engine.EventSpec) { s.HoldSeconds = 30 })
	eve := asBuyer(t, "eve")
	party := must(e.JoinWaitlist(eve, engine.WaitRequest{EventID: hall, HolderID: "eve", Quantity: 1}))(t)
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: rows[0].BookingID}))(t)
	offer := must(e.HoldByID(eve, entry(t, e, party.EntryID).HoldID))(t)
	clock.Advance(10 * time.Second)
	r := engine.ExtendRequest{HoldID: offer.HoldID, FencingToken: offer.FencingToken, TTL: 30 * time.Second}
	refusal, _ := errors.AsType[*engine.NotExtendableError](errOf(e.Extend(eve, r)))
	if refusal == nil || *refusal != (engine.NotExtendableError{ExpiresAt: offer.ExpiresAt}) || !offer.ExtendableUntil.Equal(offer.ExpiresAt) {
		t.Errorf("%+v of %+v", refusal, offer)
	}
	wantTTL(t, "the extension by staff", must(e.Extend(t.Context(), r))(t), 30*time.Second)
}

// untilShareIsUsed returns how often call works, or fails with usual, before the buyer's share is used up.
func untilShareIsUsed(t *testing.T, usual error, call func(i int) error) int {
	t.Helper()
	for i := range 2000 {
		if err := call(i); errors.Is(err, engine.ErrIdempotencyShare) {
			return i
		} else if !errors.Is(err, usual) {
			t.Fatalf("call %d: %v", i, err)
		}
	}
	t.Fatal("the share has no end")
	return 0
}

func TestBuyerAtItsShareHurtsOnlyItself(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{KeepAfterDecline: true}, engine.EventSpec{})
	eve := asBuyer(t, "eve")
	h := must(a.stand(eve, 1, 0))(t)
	first := must(a.extend(eve, h, time.Minute, "0"))(t)
	if n := untilShareIsUsed(t, nil, func(i int) error { return errOf(a.extend(eve, h, 2*time.Minute, fmt.Sprint(i+1))) }); n != 1023 {
		t.Errorf("%d more keys were accepted", n)
	}
	wantSameResponse(t, must(a.extend(eve, h, time.Minute, "0"))(t), first)
	claim := engine.HoldRequest{EventID: a.events[0], Areas: pit(1), HolderID: "eve", IdempotencyKey: "new"}
	wantRefusal(t, "a claim", errOf(a.Hold(eve, claim)), engine.ErrIdempotencyShare)
	wantRefusal(t, "a payment without a key", errOf(a.Book(eve, bookRequest(h, ""))), engine.ErrIdempotencyShare)
	noError(t, a.Release(eve, engine.ReleaseRequest{HoldID: h.HoldID, IdempotencyKey: "new"}))
	must(a.Hold(t.Context(), claim))(t)
	must(a.Book(asBuyer(t, "bob"), bookRequest(must(a.stand(asBuyer(t, "bob"), 1, 0))(t), "")))(t)

	a.clock.Advance(24 * time.Hour)
	enginetest.Drain(t, a.Engine)
	must(a.Hold(eve, claim))(t)
}

// TestShareBoundsWhatABuyerLeavesBehind: failed payments, their orders and refused bundles are stored, but have no result that
// a key would remember.
func TestShareBoundsWhatABuyerLeavesBehind(t *testing.T) {
	t.Parallel()
	a := openArena(t, engine.EventSpec{KeepAfterDecline: true}, engine.EventSpec{})
	eve := asBuyer(t, "eve")
	pay := bookRequest(must(a.stand(eve, 1, 0))(t), `{"method":"sandbox","outcome":"decline"}`)
	pay.Metadata = map[string]any{}
	for i := range 50 {
		pay.Metadata[fmt.Sprint(i)] = strings.Repeat("x", 500)
	}
	if n := untilShareIsUsed(t, engine.ErrPaymentDeclined, func(int) error { return errOf(a.Book(eve, pay)) }); n != 41 {
		t.Errorf("%d payments with orders of 24 KiB were stored", n)
	}

	hold(t, a.Engine, a.events[1], a.seats[0])
	bob := asBuyer(t, "bob")
	both := engine.HoldRequest{Items: items([]string{a.events[1], a.events[0]}, a.seats[0]), HolderID: "bob"}
	if n := untilShareIsUsed(t, engine.ErrSeatsUnavailable, func(int) error { return errOf(a.Hold(bob, both)) }); n != 1024 {
		t.Errorf("%d refused bundles were stored", n)
	}
}

// TestUpgradedEventKeepsItsLargeClaims: the log has no limits for an event from before cluster version 16.
func TestUpgradedEventKeepsItsLargeClaims(t *testing.T) {
	t.Parallel()
	large := engine.EventSpec{Limits: &engine.Limits{MaxPerClaim: 300}}
	a := openArena(t, large, large)
	for _, id := range a.events {
		ref := must(a.Parts().Catalog.Event(t.Context(), id))(t)
		must(a.Parts().Replicas.Commit(t.Context(), ref.Group, &boxoffice.LimitHolds{Event: ref.No, IfVersion: ref.Version}))(t)
	}
	must(a.stand(asBuyer(t, "eve"), 300, 0))(t)
	wantHeldLimit(t, "beyond max_per_claim", errOf(a.stand(asBuyer(t, "eve"), 1, 0)), 300, 300)
	ref := must(a.Parts().Catalog.Event(t.Context(), a.events[1]))(t)
	noError(t, a.HoldMany(asBuyer(t, "bob"), []engine.HoldRequest{{EventID: ref.ID, Areas: pit(300), HolderID: "bob"}})[0].Err)
	if v := must(a.Event(t.Context(), ref.ID))(t).SettingsVersion; v != 1 {
		t.Errorf("the settings have version %d", v)
	}
	late := &boxoffice.LimitHolds{Event: ref.No, IfVersion: ref.Version + 1}
	wantIs(t, "for other settings", errOf(a.Parts().Replicas.Commit(t.Context(), ref.Group, late)), engine.ErrSettingsChanged)
}

// TestWrongKeyComesBeforeTakenSeats in claims across groups, so that it counts as a guess.
func TestWrongKeyComesBeforeTakenSeats(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Groups: 2})
	putChart(t, e, "small", smallChart(3))
	var ids []string
	for day := 1; day <= 2; day++ {
		spec := eventAt("hall", day)
		spec.Channels = map[string]eventspec.Channel{"fans": {Key: "fans-2030", SeatIDs: seatIDs(3, 10)}}
		ids = append(ids, must(e.CreateEvent(t.Context(), spec))(t).EventID)
	}
	same := func(key string) error {
		best := &engine.BestRequest{Quantity: 2}
		return errOf(e.Hold(t.Context(), engine.HoldRequest{HolderID: "eve", SameSeats: true, Items: []engine.ItemRequest{
			{EventID: ids[0], Best: best, ChannelKey: "fans-2030"}, {EventID: ids[1], Best: best, ChannelKey: key},
		}}))
	}
	wantRefusal(t, "the same seats", same("wrong key"), engine.ErrUnknownChannel)
	noError(t, same("fans-2030"))
	named := engine.HoldRequest{HolderID: "eve", Items: items(ids, "A-1")}
	named.Items[1].ChannelKey = "wrong key"
	wantRefusal(t, "named seats", errOf(e.Hold(t.Context(), named)), engine.ErrUnknownChannel)
}
