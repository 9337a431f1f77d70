package engine_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// guaranteedSale has an event with ten free seats, A-1 to A-10, a limit of 4 and a guarantee.
type guaranteedSale struct {
	limitedSale
	id      string
	tickets map[string]string // by holder
}

func guaranteeFour(e *engine.EventSpec) {
	e.Limits = &engine.Limits{PerHolder: 4}
	e.WaitingRoom = waitingRoom(func(w *engine.WaitingRoom) {
		w.Guarantee = true
		w.Scope = engine.ScopeEvent
	})
}

func newGuaranteedSale(t *testing.T, change ...func(*engine.EventSpec)) *guaranteedSale {
	s := &guaranteedSale{limitedSale: newLimitedSale(t), tickets: map[string]string{}}
	s.id = enginetest.Hall(t, s.Engine, slices.Insert(change, 0, guaranteeFour)...)
	must(s.Block(t.Context(), engine.BlockRequest{EventID: s.id, SeatIDs: seatIDs(3, 10)[10:], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}, IdempotencyKey: newKey()}))(t)
	return s
}

func (s *guaranteedSale) queue(holders ...string) {
	for _, holder := range holders {
		s.tickets[holder] = join(s.t, s.Engine, s.id, holder).Ticket
	}
}

func (s *guaranteedSale) positionOf(holder string) engine.Place {
	return positionOf(s.t, s.Engine, s.tickets[holder])
}

func (s *guaranteedSale) best(holder string, quantity int) engine.HoldRequest {
	return engine.HoldRequest{EventID: s.id, HolderID: holder, AdmissionToken: s.positionOf(holder).AdmissionToken, Best: &engine.BestRequest{Quantity: quantity, Apart: true}}
}

// wantInside checks who is admitted, and how many places each of them is guaranteed.
func (s *guaranteedSale) wantInside(want map[string]int) {
	s.t.Helper()
	enginetest.Drain(s.t, s.Engine)
	sum := 0
	for holder, places := range want {
		sum += places
		if p := s.positionOf(holder); p.Guaranteed == nil || *p.Guaranteed != places {
			s.t.Fatalf("%s is not guaranteed %d: %+v", holder, places, p)
		}
	}
	if r := roomOf(s.t, s.Engine, s.id); r.Admitted+r.InShop != len(want) || *r.Promised != sum {
		s.t.Fatalf("%d are inside with %d places, want %v", r.Admitted+r.InShop, *r.Promised, want)
	}
}

func (s *guaranteedSale) wantPromised(err error, available int) {
	s.t.Helper()
	if got, ok := errors.AsType[*engine.PromisedError](err); !ok || got.Available != available || got.EventID != s.id {
		s.t.Fatalf("%v, want that all but %d places of %s are promised", err, available, s.id)
	}
}

func TestGuaranteeSellsOut(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) { e.HoldSeconds = 30 })
	s.queue("ada", "bob", "cy", "dee")
	s.queue(holders(96)...)
	s.advance(10 * time.Second)
	s.wantInside(map[string]int{"ada": 4, "bob": 4})
	if p := s.positionOf("cy"); p.Reason != engine.ReasonGuarantee || p.NothingLeft || p.ETA != nil {
		t.Errorf("the next in line must wait for a session to end, and none has shown how long that takes: %+v, %+v", p, p.ETA)
	}
	if got := roomOf(t, s.Engine, s.id).LimitedBy; got != "guarantee" {
		t.Errorf("the room is limited by %q", got)
	}

	claim(t, s.Engine, s.best("bob", 3))
	s.wantInside(map[string]int{"ada": 4, "bob": 1})
	s.advance(31 * time.Second)
	s.wantInside(map[string]int{"ada": 4, "bob": 4})

	s.sell(s.best("ada", 2))
	s.wantInside(map[string]int{"bob": 4, "cy": 4})
	s.sell(s.best("bob", 4))
	s.wantInside(map[string]int{"cy": 4})
	s.sell(s.best("cy", 1))
	s.wantInside(map[string]int{"dee": 3})
	s.sell(s.best("dee", 3))
	s.wantInside(nil)
	if p := s.positionOf("holder-0"); !p.NothingLeft || p.Reason != "" {
		t.Errorf("%+v", p)
	}
}

// Each step takes one place while all eight free ones are promised.
func TestGuaranteeNeedsAnOverride(t *testing.T) {
	t.Parallel()
	type earlier struct{ hold, booking, otherNight string }
	about := func(text string) []chart.Problem {
		if text == "" {
			return nil
		}
		return []chart.Problem{{Where: "waiting_room.guarantee"}}
	}
	ctx := t.Context()
	seat := []string{"A-5"}
	for name, step := range map[string]func(s *guaranteedSale, ids earlier, override bool) ([]chart.Problem, error){
		"counter": func(s *guaranteedSale, _ earlier, override bool) ([]chart.Problem, error) {
			h, err := s.Hold(ctx, engine.HoldRequest{EventID: s.id, HolderID: "zed", SeatIDs: seat, AtCounter: true, Override: override})
			return h.Warnings, err
		},
		"growing hold": func(s *guaranteedSale, ids earlier, override bool) ([]chart.Problem, error) {
			h, err := s.ChangeHold(ctx, engine.HoldChange{HoldID: ids.hold, SeatIDs: &[]string{"A-1", "A-5"}, AtCounter: true, Override: override})
			return h.Warnings, err
		},
		"block": func(s *guaranteedSale, _ earlier, override bool) ([]chart.Problem, error) {
			done, err := s.Block(ctx, engine.BlockRequest{EventID: s.id, SeatIDs: seat, Override: override})
			return about(done.Warning), err
		},
		"channel": func(s *guaranteedSale, _ earlier, override bool) ([]chart.Problem, error) {
			ev, err := s.ChangeEvent(ctx, engine.EventChange{EventID: s.id, Override: override, Change: func(e *engine.EventSpec) error {
				e.Channels["fans"] = engine.Channel{Key: "fan-club-key", SeatIDs: seat}
				return nil
			}})
			return ev.Warnings, err
		},
		"chart": func(s *guaranteedSale, _ earlier, override bool) ([]chart.Problem, error) {
			smaller := enginetest.Chart(enginetest.Layout{Seats: 30, Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: 100}}})
			front := &smaller.Sections[0].Rows[0]
			front.Seats = front.Seats[:9]
			putChart(s.t, s.Engine, "nine", smaller)
			change := engine.ChartChange{EventID: s.id, ChartID: "nine", Override: override}
			if _, err := s.PreviewChartChange(ctx, change); (err == nil) != override {
				s.t.Errorf("the preview with override %t: %v", override, err)
			}
			ev, err := s.ChangeChart(ctx, change)
			return ev.Warnings, err
		},
		"import": func(s *guaranteedSale, _ earlier, override bool) ([]chart.Problem, error) {
			item := engine.ImportItem{EventID: s.id, SeatIDs: seat, OrderReference: "17"}
			done := must(s.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{item}, Override: override}))(s.t)[0]
			return about(done.Warning), done.Err
		},
		"resale": func(s *guaranteedSale, ids earlier, override bool) ([]chart.Problem, error) {
			r, err := s.TakeBack(ctx, engine.ResaleRequest{BookingID: ids.booking, Override: override})
			return r.Warnings, err
		},
		"exchange": func(s *guaranteedSale, ids earlier, override bool) ([]chart.Problem, error) {
			b, err := s.MoveBooking(ctx, engine.MoveRequest{BookingID: ids.otherNight, Seats: map[string]string{"A-1": "A-5"}, EventID: s.id, Override: override})
			return b.Warnings, err
		},
	} {
		t.Run(name, func(t *testing.T) {
			inSeries := func(e *engine.EventSpec) { e.Series = "run" }
			s := newGuaranteedSale(t, inSeries)
			matinee := enginetest.Hall(t, s.Engine, inSeries, func(e *engine.EventSpec) { e.ShowTime = "15:00" })
			ids := earlier{
				hold:       claim(t, s.Engine, counterClaim(s.id, "xi", "A-1")).HoldID,
				booking:    s.sell(counterClaim(s.id, "yan", "A-2", "A-3")).BookingID,
				otherNight: s.sell(counterClaim(matinee, "zed", "A-1")).BookingID,
			}
			must(s.GiveBack(ctx, engine.ResaleRequest{BookingID: ids.booking, SeatIDs: []string{"A-3"}}))(t)
			s.queue("ada", "bob")
			s.wantPromised(errOf(step(s, ids, false)), 0)
			wantWarningAbout(t, must(step(s, ids, true))(t), "waiting_room.guarantee")
		})
	}
}

// A paid move keeps both seats until the payment succeeds.
func TestGuaranteeAllowsFreeMoves(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) { e.Prices["standing"] = euros(9000) })
	must(s.Block(t.Context(), engine.BlockRequest{EventID: s.id, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}, Unblock: true, IdempotencyKey: newKey()}))(t)
	b := s.sell(counterClaim(s.id, "zed", "A-1", "A-2", "A-3"))
	s.queue("ada", "bob")
	must(s.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": "A-9"}}))(t)
	s.wantPromised(errOf(s.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-2": "pit"}, PaymentMethod: "sandbox"})), 0)
}

func TestGuaranteeSurvivesAHigherLimit(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t)
	s.queue("ada", "bob")
	setLimit := func(n int) error {
		return errOf(s.ChangeEvent(t.Context(), engine.EventChange{EventID: s.id, Change: func(e *engine.EventSpec) error {
			e.Limits.PerHolder = n
			return nil
		}}))
	}
	wantInvalid(t, "no limit", setLimit(0), "waiting_room.guarantee")
	noError(t, setLimit(8))
	greedy := s.best("ada", 7)
	greedy.Override = true // which only the counter has
	s.wantPromised(errOf(s.Hold(t.Context(), greedy)), 6)
	s.sell(s.best("ada", 6))
	s.sell(s.best("bob", 4))
}

// A party comes before those who join the line later, but gets nothing of what they were promised.
func TestGuaranteeAndWaitingList(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t)
	s.queue("ada", "bob")
	party := must(s.JoinWaitlist(t.Context(), engine.WaitRequest{EventID: s.id, HolderID: "pat", Quantity: 4}))(t)
	s.queue("cy", "dee")
	noError(t, s.LeaveQueue(t.Context(), s.tickets["ada"]))
	s.sell(engine.HoldRequest{EventID: s.id, HolderID: "bob", SeatIDs: []string{"A-1", "A-2", "A-3"}, AdmissionToken: s.positionOf("bob").AdmissionToken})
	s.wantInside(map[string]int{"cy": 4})
	if s.hasOffer(party) {
		t.Fatal("the party has got one of Cy's places")
	}
	s.advance(121 * time.Second)
	s.wantInside(map[string]int{"dee": 3})
	if !s.hasOffer(party) {
		t.Error("the party has not got the places that Cy has left")
	}
}

func TestGuaranteeAdmitsNobodyBelowTheSmallestClaim(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) { e.Limits.MinPerClaim = 3 })
	s.queue("ada", "bob", "cy")
	s.sell(s.best("ada", 4))
	s.sell(s.best("bob", 4))
	s.wantInside(nil)
	if p := s.positionOf("cy"); !p.NothingLeft {
		t.Errorf("%+v", p)
	}
}

func TestAddedGuaranteeCountsEarlierSalesAndInvitations(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) {
		e.WaitingRoom = nil
		e.Limits = nil
	})
	s.sell(counterClaim(s.id, "ada", "A-1"))
	must(s.ChangeEvent(t.Context(), engine.EventChange{EventID: s.id, Change: func(e *engine.EventSpec) error {
		e.WaitingRoom = &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 6000, Guarantee: true, PerHolder: 4, InvitedOnly: true}
		return nil
	}}))(t)
	invite(t, s.Engine, s.id, engine.Invitation{Code: "code-of-ada"}, engine.Invitation{Code: "code-of-bob", Seats: 2})
	for _, holder := range []string{"ada", "bob"} {
		s.tickets[holder] = joinInvited(t, s.Engine, s.id, holder, "code-of-"+holder).Ticket
	}
	s.wantInside(map[string]int{"ada": 3, "bob": 2})
}

// A night of a package can get a room of its own once the others are no longer on sale.
func TestRenewalsLeavePromisedPlaces(t *testing.T) {
	c := newRenewalClub(t)
	c.subscribe("ada", "A-1", "A-2")
	c.plan(func(e *engine.EventSpec) {
		e.OnsaleAt = nil
		e.WaitingRoom = nil
	})
	for _, id := range []string{c.next[0], c.next[2]} {
		must(c.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: id, Reason: "rain"}))(t)
	}
	must(c.e.ChangeEvent(t.Context(), engine.EventChange{EventID: c.next[1], Change: func(e *engine.EventSpec) error {
		guaranteeFour(e)
		e.Limits.PerHolder = 129 // all places but one
		return nil
	}}))(t)
	admittedTo(t, c.e, c.next[1], "bob")
	c.renew(c.request(10), "ada held A-1 A-2:taken")
}

func TestGuaranteeLeavesOutWheelchairSpaces(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	s := &guaranteedSale{limitedSale: newLimitedSale(t), tickets: map[string]string{}}
	withSpaces := func(spaces int) *chart.Chart {
		return enginetest.Chart(enginetest.Layout{Seats: 8, Seat: func(i int, seat *chart.Seat) {
			seat.Accessible = i < spaces
			seat.Companion = i == spaces
		}})
	}
	putChart(t, s.Engine, "two", withSpaces(2))
	putChart(t, s.Engine, "four", withSpaces(4))
	spec := engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: "two"}
	guaranteeFour(&spec)
	s.id = must(s.CreateEvent(ctx, spec))(t).EventID

	// Five of the eight seats are for anybody.
	s.queue("ada", "bob", "cyd")
	s.wantInside(map[string]int{"ada": 4})
	s.wantPromised(errOf(s.ChangeChart(ctx, engine.ChartChange{EventID: s.id, ChartID: "four"})), 1)

	// The others can be taken without breaking a promise, and do not free a promised seat.
	space := s.best("ada", 1)
	space.Best.Accessible = 1
	held := must(s.Hold(ctx, space))(t)
	if r := roomOf(t, s.Engine, s.id); *r.Promised != 4 {
		t.Errorf("%d places are promised", *r.Promised)
	}
	noError(t, s.Release(ctx, engine.ReleaseRequest{HoldID: held.HoldID}))
	must(s.Block(ctx, engine.BlockRequest{EventID: s.id, SeatIDs: seatIDs(1, 8)[1:3]}))(t)

	// Once only a wheelchair space is left, buyers still get their turns, without a promise.
	for _, turn := range []struct {
		holder string
		places int
	}{{"ada", 4}, {"bob", 1}} {
		s.wantInside(map[string]int{turn.holder: turn.places})
		must(s.Hold(ctx, s.best(turn.holder, turn.places)))(t)
		noError(t, s.LeaveQueue(ctx, s.tickets[turn.holder]))
	}
	s.wantInside(map[string]int{"cyd": 0})
	space = s.best("cyd", 1)
	space.Best.Accessible = 1
	must(s.Hold(ctx, space))(t)
}

func TestGuaranteeThatCannotBeKept(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	putChart(t, s.Engine, "rows", enginetest.Chart(enginetest.Layout{Seats: 10}))
	tables := enginetest.Chart(enginetest.Layout{Seats: 10})
	tables.Sections[0].Rows[0].Whole = true
	putChart(t, s.Engine, "tables", tables)
	create := func(change func(*engine.EventSpec)) (engine.Event, error) {
		spec := engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: "rows", Series: "run"}
		guaranteeFour(&spec)
		change(&spec)
		return s.CreateEvent(t.Context(), spec)
	}
	for what, change := range map[string]func(*engine.EventSpec){
		"no limit":          func(e *engine.EventSpec) { e.Limits = nil },
		"a series' room":    func(e *engine.EventSpec) { e.WaitingRoom.Scope = "" },
		"forbidden orphans": func(e *engine.EventSpec) { e.Orphans = engine.OrphansForbid },
		"whole tables":      func(e *engine.EventSpec) { e.ChartID = "tables" },
	} {
		wantInvalid(t, what, errOf(create(change)), "waiting_room.guarantee")
	}
	ev := must(create(func(*engine.EventSpec) {}))(t)
	wantInvalid(t, "a later chart", errOf(s.ChangeChart(t.Context(), engine.ChartChange{EventID: ev.EventID, ChartID: "tables"})), "waiting_room.guarantee")
}

func TestGuaranteeRefundsAnExchangeThatIsPaidLate(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) {
		e.Series = "tour"
		e.Limits.PerHolder = 5
	})
	b := s.sell(counterClaim(enginetest.Hall(t, s.Engine, cheaperNight), "zed", "C-1"))
	s.exchangeSlowly(b, s.id, func() {
		s.clock.Advance(time.Hour)
		s.queue("ada", "bob")
	})
	s.wantInside(map[string]int{"ada": 5, "bob": 5})
}

func TestGuaranteeKeepsThePlacesOfAnEarlierHold(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) { e.HoldSeconds = 30 })
	claim(t, s.Engine, counterClaim(s.id, "ada", "A-1", "A-2", "A-3", "A-4"))
	s.queue("ada", "bob", "cy")
	s.wantInside(map[string]int{"ada": 0, "bob": 4})
	s.advance(31 * time.Second)
	s.wantInside(map[string]int{"ada": 4, "bob": 4})
}

// A presale meets promises only if the sale was put off after the general line had opened.
func TestPresaleWaitsForPlacesThatAreNotPromised(t *testing.T) {
	t.Parallel()
	s := newGuaranteedSale(t, func(e *engine.EventSpec) { e.Limits.PerHolder = 5 })
	s.queue("ada", "bob")
	mustChange(t, s.Engine, s.id, func(e *engine.EventSpec) {
		e.OnsaleAt = new(s.clock.Wall().Add(time.Hour))
		e.Channels["fans"] = engine.Channel{Key: "fan-club-key", Presale: &engine.Presale{From: s.clock.Wall().Format(time.RFC3339), AllSeats: true}}
	})
	s.tickets["fan"] = joinWith(t, s.Engine, engine.JoinRequest{EventID: s.id, HolderID: "fan", ChannelKey: "fan-club-key"}).Ticket
	s.advance(time.Second)
	if p := s.positionOf("fan"); p.State != engine.QueueWaiting || p.Channel != "fans" {
		t.Fatalf("while all places are promised: %+v", p)
	}

	noError(t, s.LeaveQueue(t.Context(), s.tickets["ada"]))
	s.advance(time.Second)
	if p := s.positionOf("fan"); p.State != engine.QueueAdmitted || p.Guaranteed != nil {
		t.Fatalf("with spare places: %+v", p)
	}
	block := engine.BlockRequest{EventID: s.id, SeatIDs: []string{"A-1"}}
	must(s.Block(t.Context(), block))(t)
	five := s.best("fan", 5)
	five.ChannelKey = "fan-club-key"
	s.wantPromised(errOf(s.Hold(t.Context(), five)), 4)
}
