package engine_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/progress"
)

// askingHouse has nights on houseChart whose sale begins at 19:00, in an hour. Stalls (row A and the pit) cost 50 €, the circle 20 €.
// Its line is in the order of arrival.
type askingHouse struct {
	t      *testing.T
	e      *engine.Engine
	cfg    engine.Config
	clock  *enginetest.Clock
	nights []string
}

func newAskingHouse(t *testing.T, nights int, edit func(night int, s *engine.EventSpec)) *askingHouse {
	t.Helper()
	t.Parallel()
	h := &askingHouse{t: t, clock: enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))}
	specs := make([]engine.EventSpec, nights)
	for i := range specs {
		specs[i] = engine.EventSpec{
			Series: "run", OnsaleAt: onsaleIn(h.clock, time.Hour), Prices: map[string]engine.Money{"stalls": euros(5000), "circle": euros(2000)},
			WaitingRoom: waitingRoom(func(w *engine.WaitingRoom) { w.Lobby = new(false) }),
		}
		if edit != nil {
			edit(i, &specs[i])
		}
	}
	h.cfg = engine.Config{Dir: t.TempDir(), Clock: h.clock}
	h.e, h.nights = openHouse(t, h.cfg, specs...)
	return h
}

func seatsIn(quantity int, categories ...string) *engine.SeatRequest {
	return &engine.SeatRequest{Quantity: quantity, Categories: categories}
}

func (h *askingHouse) ask(holder string, r *engine.SeatRequest, nights ...string) engine.Place {
	h.t.Helper()
	return joinWith(h.t, h.e, engine.JoinRequest{EventID: h.nights[0], HolderID: holder, Request: r, Nights: nights})
}

func (h *askingHouse) admitted(p engine.Place) engine.Place {
	h.t.Helper()
	return await(h.t, "the admission", p.Ticket, h.e.QueuePlace, func(p engine.Place) bool { return p.State == engine.QueueAdmitted })
}

// want waits for an admission, and compares its result: the night's index, the quantity and the total, or the reason.
func (h *askingHouse) want(p engine.Place, want string) engine.Place {
	h.t.Helper()
	p = h.admitted(p)
	got := string(p.NoHold)
	if p.HoldID != "" {
		held := readHold(h.t, h.e, p.HoldID)
		got = fmt.Sprintf("night %d: %d seats, %d €", slices.Index(h.nights, p.EventID), len(held.SeatIDs), held.Amount.Amount/100)
	}
	if got != want {
		h.t.Errorf("the request %+v got %q, want %q", p.Request, got, want)
	}
	return p
}

func (h *askingHouse) accept(p engine.Place, holder string) (engine.Hold, error) {
	return h.e.AcceptHold(h.t.Context(), engine.AcceptRequest{HoldID: p.HoldID, HolderID: holder})
}

func (h *askingHouse) atCounter(holder string, seats ...string) engine.Hold {
	return claim(h.t, h.e, engine.HoldRequest{EventID: h.nights[0], HolderID: holder, SeatIDs: seats, AtCounter: true})
}

func TestRequestsAreServedByNightAndCategory(t *testing.T) {
	h := newAskingHouse(t, 3, func(night int, s *engine.EventSpec) {
		s.Unpublished = night == 2
		s.Orphans = engine.OrphansForbid
	})
	var positions []engine.Place
	cases := []struct {
		r      *engine.SeatRequest
		nights []string
		want   string
	}{
		{seatsIn(9, "circle"), nil, "no_seats"}, // it would leave a single seat
		{seatsIn(10, "circle"), []string{h.nights[1], h.nights[0]}, "night 1: 10 seats, 200 €"},
		{seatsIn(10, "circle"), []string{h.nights[1], h.nights[0]}, "night 0: 10 seats, 200 €"},
		{seatsIn(10, "circle"), nil, "no_seats"}, // the third night is not published
		{seatsIn(10, "circle", "stalls"), nil, "night 0: 10 seats, 500 €"},
		{seatsIn(10, "circle", "stalls"), nil, "night 0: 0 seats, 500 €"}, // in the pit
		{&engine.SeatRequest{Quantity: 2, Accessible: 1, Companion: 1}, nil, "night 0: 2 seats, 40 €"},
		{&engine.SeatRequest{Quantity: 2, MaxPrice: new(euros(2000))}, h.nights[1:2], "night 1: 2 seats, 40 €"},
		{&engine.SeatRequest{Quantity: 2, MaxPrice: new(euros(1999))}, nil, "too_expensive"},
		{nil, nil, ""},
	}
	for i, c := range cases {
		positions = append(positions, h.ask(fmt.Sprint("buyer", i), c.r, c.nights...))
		if !reflect.DeepEqual(positions[i].Request, c.r) {
			t.Errorf("the request %+v reads as %+v", c.r, positions[i].Request)
		}
	}
	demand := must(h.e.Rooms().RoomDemand(t.Context(), h.nights[0]))(t)
	if demand.People != 10 || demand.Tickets != 65 || !slices.Contains(demand.Items, onsale.RequestCount{EventID: h.nights[1], Category: "circle", Quantity: 10, Requests: 2}) {
		t.Errorf("the demand is %+v", demand)
	}
	d := must(h.e.Rooms().Progress(t.Context(), h.nights[0]))(t)
	stock := []progress.Category{{Name: "stalls", Left: 30, Price: 5000}, {Name: "circle", Left: 20, Price: 2000}}
	if ahead := d.RequestedAhead(positions[3].ProgressTicket()); ahead != 29 || d.Left() != 100 || !slices.Equal(d.Nights[1].Stock.Categories, stock) {
		t.Errorf("%d are requested ahead, and %d left: %+v", ahead, d.Left(), d.Nights[1].Stock)
	}
	h.e = reopen(t, h.e, h.cfg)
	h.clock.Advance(time.Hour)
	for i, c := range cases {
		h.want(positions[i], c.want)
	}
}

func TestCurrencyStaysWhileAMaxPriceWaits(t *testing.T) {
	h := newAskingHouse(t, 2, nil)
	toYen := func(event string) error {
		return errOf(h.e.ChangeEvent(t.Context(), engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error {
			s.Prices = map[string]engine.Money{"stalls": {Amount: 8000, Currency: "JPY"}, "circle": {Amount: 3000, Currency: "JPY"}}
			return nil
		}}))
	}
	ada := h.ask("ada", &engine.SeatRequest{Quantity: 2, MaxPrice: new(euros(2500))}, h.nights[0])
	h.ask("bob", seatsIn(2))
	wantInvalid(t, "Ada's night", toYen(h.nights[0]), "prices")
	if err := toYen(h.nights[1]); err != nil {
		t.Errorf("the other night: %v", err)
	}

	must(h.e.SetRequest(t.Context(), engine.RequestChange{Ticket: ada.Ticket}))(t)
	if err := toYen(h.nights[0]); err != nil {
		t.Errorf("after Ada has withdrawn her request: %v", err)
	}
}

func TestRequestsThatAreRejected(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.Limits = &engine.Limits{PerHolder: 6}
		s.WaitingRoom.InvitedOnly = true
		s.PairCompanions = true
		s.TicketTypes = map[string]map[string]engine.Money{"child": {}, "press": {}}
		s.ReservedTypes = map[string]engine.ReservedType{"press": {}}
	})
	invite(t, h.e, h.nights[0], engine.Invitation{Code: "ANN-1", Seats: 4})
	for _, c := range []struct {
		field string
		r     *engine.SeatRequest
	}{
		{"quantity", seatsIn(0)}, {"quantity", seatsIn(257)}, {"quantity", seatsIn(7)}, {"quantity", seatsIn(5)},
		{"categories[0]", seatsIn(2, "gods")}, {"categories[1]", seatsIn(2, "circle", "circle")},
		{"companion", &engine.SeatRequest{Quantity: 2, Accessible: 2, Companion: 1}},
		{"ticket_types.press", &engine.SeatRequest{Quantity: 2, Types: map[string]int{"press": 1}}},
		{"ticket_types.child", &engine.SeatRequest{Quantity: 2, Types: map[string]int{"child": 3}}},
		{"max_price.currency", &engine.SeatRequest{Quantity: 2, MaxPrice: &engine.Money{Amount: 1, Currency: "USD"}}},
	} {
		_, err := h.e.Join(t.Context(), engine.JoinRequest{EventID: h.nights[0], HolderID: "ann", Invitation: "ANN-1", Request: c.r})
		wantInvalid(t, fmt.Sprint(c.r), err, "request."+c.field)
	}
	ann := joinWith(t, h.e, engine.JoinRequest{EventID: h.nights[0], HolderID: "ann", Invitation: "ANN-1", Request: seatsIn(4)})
	alone := engine.RequestChange{Ticket: ann.Ticket, Request: &engine.SeatRequest{Quantity: 1, Companion: 1}}
	wantIs(t, "a companion alone", errOf(h.e.SetRequest(t.Context(), alone)), engine.ErrCompanionAlone)
	invite(t, h.e, h.nights[0], engine.Invitation{Code: "ANN-1", Seats: 3})
	h.clock.Advance(time.Hour)
	h.want(ann, "limit")
}

func TestARequestChangesAndKeepsItsPlace(t *testing.T) {
	h := newAskingHouse(t, 1, nil)
	set := func(p engine.Place, r *engine.SeatRequest) (engine.Place, error) {
		return h.e.SetRequest(t.Context(), engine.RequestChange{Ticket: p.Ticket, Request: r})
	}
	ann, ben := h.ask("ann", nil), h.ask("ben", seatsIn(1))
	wantPosition(t, must(set(ann, seatsIn(3, "circle")))(t), engine.QueueWaiting, 1)
	must(set(ben, nil))(t)
	h.ask("ann", nil)
	var cat engine.Place
	h.e.JoinEach(t.Context(), []context.Context{t.Context()}, []engine.JoinRequest{{EventID: h.nights[0], HolderID: "cat", Request: seatsIn(1)}},
		func(_ int, p engine.Place, _ error) { cat = p })
	must(h.e.JoinMany(t.Context(), h.nights[0], []engine.JoinRequest{{HolderID: "cat", Request: seatsIn(cat.Request.Quantity+1, "stalls")}}))(t)
	h.clock.Advance(time.Hour)
	h.want(ann, "night 0: 3 seats, 60 €")
	h.want(ben, "")
	h.want(cat, "night 0: 2 seats, 100 €")
	wantIs(t, "a change after the turn", errOf(set(ann, seatsIn(4))), engine.ErrNotWaiting)
	must(set(ann, seatsIn(3, "circle")))(t) // a late retry
}

func TestMaxPriceIsComparedAtTheAdmission(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"early": {"stalls": euros(3000)}}
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"early": {Tickets: 2, Preselect: true}}
	})
	early := func(limit int64) *engine.SeatRequest {
		return &engine.SeatRequest{Quantity: 2, Categories: []string{"stalls"}, Types: map[string]int{"early": 2}, MaxPrice: new(euros(limit))}
	}
	ann := h.ask("ann", early(3000))
	ben := h.ask("ben", early(3100))
	cat := h.ask("cat", early(3100))
	dan := h.ask("dan", early(5100))
	must(change(t, h.e, h.nights[0], func(s *engine.EventSpec) {
		s.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: new(euros(100))}}
	}))(t)
	if c := must(h.e.Rooms().Progress(t.Context(), h.nights[0]))(t).Nights[0].Stock.Categories[0]; c.Price != 3100 || c.TicketType != "early" {
		t.Errorf("those who wait see %+v", c)
	}
	h.clock.Advance(time.Hour)
	h.want(ann, "too_expensive")
	h.want(ben, "night 0: 2 seats, 62 €")
	h.want(cat, "too_expensive")
	if !h.want(dan, "night 0: 2 seats, 102 €").TypesDropped {
		t.Error("dan is not told that the early-bird tickets are gone")
	}
}

func TestRequestsFollowARenamedCategory(t *testing.T) {
	for name, want := range map[string]string{"balcony": "night 0: 2 seats, 40 €", "stalls": "night 0: 2 seats, 100 €"} {
		t.Run(name, func(t *testing.T) {
			h := newAskingHouse(t, 1, nil)
			ann := h.ask("ann", seatsIn(2, "circle"))
			c := houseChart()
			c.Categories[1].Name = name
			if name == "stalls" {
				c.Categories = c.Categories[:1]
			}
			for _, row := range c.Sections[0].Rows[1:] {
				for i := range row.Seats {
					row.Seats[i].Category = name
				}
			}
			putChart(t, h.e, "next", c)
			must(h.e.ChangeChart(t.Context(), engine.ChartChange{
				EventID: h.nights[0], ChartID: "next", RenamedCategories: map[string]string{"circle": name}, Prices: map[string]engine.Money{"stalls": euros(5000)},
			}))(t)
			h.clock.Advance(time.Hour)
			if got := h.want(ann, want).Request.Categories; !slices.Equal(got, []string{name}) {
				t.Errorf("the request is for %q", got)
			}
		})
	}
}

func TestAcceptingAHold(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.OnsaleAt = nil
		s.Limits = &engine.Limits{PerHolder: 3}
	})
	pair := func(holder string) engine.Place {
		return h.want(h.ask(holder, seatsIn(2, "circle")), "night 0: 2 seats, 40 €")
	}
	ann := pair("ann")
	ben := pair("ben")
	cat := pair("cat")
	dan := pair("dan")
	wantIs(t, "booking it as it is", errOf(h.e.Book(t.Context(), bookRequest(readHold(t, h.e, ann.HoldID), ""))), engine.ErrHoldNotAccepted)
	wantIs(t, "another holder", errOf(h.accept(ann, "ben")), engine.ErrUnknownHold)

	var backup bytes.Buffer
	noError(t, h.e.Backup(t.Context(), &backup))
	h.cfg.Dir = filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(t.Context(), bytes.NewReader(backup.Bytes()), h.cfg.Dir, engine.RestoreOptions{}))(t)
	h.e = start(t, h.cfg)

	if b := book(t, h.e, must(h.accept(ann, "ann"))(t)); b.HolderID != "ann" || positionOf(t, h.e, ann.Ticket).Reason != "booked" {
		t.Errorf("ann has booked %+v", b)
	}
	must(h.accept(ann, "ann"))(t) // a late retry
	h.want(h.ask("ann", seatsIn(2)), "limit")

	for _, reader := range []string{"eve", "ben"} {
		must(h.e.HoldByID(engine.WithCaller(t.Context(), engine.BuyerCaller(reader)), ben.HoldID))(t)
		if got := readHold(t, h.e, ben.HoldID); (got.HolderID == reader) != (reader == "ben") {
			t.Errorf("after %s has read ben's hold, it is %s's", reader, got.HolderID)
		}
	}
	changed := must(h.e.ChangeHold(t.Context(), engine.HoldChange{HoldID: ben.HoldID, SeatIDs: new(readHold(t, h.e, ben.HoldID).SeatIDs[:1])}))(t)
	if p := positionOf(t, h.e, ben.Ticket); p.HoldID != changed.HoldID || !p.SessionStarted || changed.ExpiresAt.Before(h.clock.Wall().Add(7*time.Minute)) {
		t.Errorf("ben has the place %+v, and the hold %+v", p, changed)
	}

	more := engine.HoldRequest{EventID: h.nights[0], HolderID: "cat", SeatIDs: []string{"A-1", "A-2"}, AdmissionToken: positionOf(t, h.e, cat.Ticket).AdmissionToken}
	wantIs(t, "a claim beside the hold", errOf(h.e.Hold(t.Context(), more)), engine.ErrLimitExceeded)

	h.atCounter("dan", "A-1", "A-2")
	if _, ok := errors.AsType[*engine.LimitError](errOf(h.accept(dan, "dan"))); !ok || readHold(t, h.e, dan.HoldID).Status != engine.HoldReleased {
		t.Error("dan has more seats than the limit")
	}
	h.want(dan, "limit")
}

func TestUntouchedSeatsGoToTheNextInLine(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) { s.OnsaleAt = nil })
	all := engine.HoldRequest{EventID: h.nights[0], SeatIDs: seatIDs(3, 10)[2:], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 20}}, AtCounter: true}
	book(t, h.e, claim(t, h.e, all))
	const last = "night 0: 2 seats, 100 €"
	ann := h.want(h.ask("ann", seatsIn(2)), last)
	ben := h.ask("ben", seatsIn(2))
	cat := h.ask("cat", seatsIn(2))
	wantPosition(t, ben, engine.QueueWaiting, 1)
	party := func(holder string, c engine.WaitChoices) engine.WaitlistEntry {
		return wait(t, h.e, engine.WaitRequest{EventID: h.nights[0], HolderID: holder, Quantity: 2, Choices: &c})
	}
	dan, eve := party("dan", engine.WaitChoices{MaxPrice: new(euros(4999))}), party("eve", engine.WaitChoices{Categories: []string{"circle", "stalls"}})

	h.clock.Advance(2 * time.Minute)
	h.want(ben, last)
	wantIs(t, "too late", errOf(h.accept(ann, "ann")), engine.ErrHoldExpired)
	noError(t, h.e.LeaveQueue(t.Context(), ben.Ticket))
	h.want(cat, last)
	noError(t, h.e.LeaveQueue(t.Context(), cat.Ticket))
	wantEntry(t, h.e, "the stalls cost too much", dan, engine.WaitWaiting)
	wantEntry(t, h.e, "the stalls are her second choice", eve, engine.WaitOffered)
}

func TestAResoldSeatGoesToARequest(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) { s.OnsaleAt = nil })
	all := engine.HoldRequest{EventID: h.nights[0], SeatIDs: seatIDs(3, 10), Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 20}}, AtCounter: true}
	seller := book(t, h.e, claim(t, h.e, all))
	ann := h.ask("ann", seatsIn(1))
	must(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: seller.BookingID, SeatIDs: []string{"A-1"}}))(t)
	book(t, h.e, must(h.accept(h.want(ann, "night 0: 1 seats, 50 €"), "ann"))(t))
	await(t, "the seller's refund", seller.BookingID, h.e.BookingByID, func(b engine.Booking) bool { return b.Refunded != nil && *b.Refunded == euros(5000) })
}

func TestTicketRulesApplyAtTheAdmission(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"child": {"circle": euros(500)}}
	})
	family := func(holder string, quantity, children int) engine.Place {
		return h.ask(holder, &engine.SeatRequest{Quantity: quantity, Categories: []string{"circle"}, Types: map[string]int{"child": children}})
	}
	ann := family("ann", 2, 2)
	ben := family("ben", 3, 2)
	cat := family("cat", 4, 3)
	must(change(t, h.e, h.nights[0], func(s *engine.EventSpec) { s.TicketRules = map[string]pricing.TicketRule{"child": {PerNeeded: 2}} }))(t)
	h.clock.Advance(time.Hour)
	h.want(ann, "night 0: 2 seats, 40 €")
	h.want(ben, "night 0: 3 seats, 30 €")
	h.want(cat, "night 0: 4 seats, 80 €")
}

func TestABallotsWinnerChangesSeats(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.OnsaleAt = nil
		s.WaitingRoom.FirstUseSeconds = 86_400
		s.WaitingRoom.MaxActive = 1
	})
	ann := h.admitted(h.ask("ann", seatsIn(1, "circle")))
	buyer := engine.WithCaller(t.Context(), engine.BuyerCaller("ann"))
	must(h.e.ChangeHold(buyer, engine.HoldChange{HoldID: ann.HoldID, SeatIDs: &[]string{"A-1"}, AdmissionToken: ann.AdmissionToken}))(t)
	h.clock.Advance(10 * time.Second)
	if ben := h.ask("ben", nil); ben.ETA != nil {
		t.Errorf("behind an admission of a day, ben is told to wait %+v seconds", ben.ETA)
	}
}

type admitsNobody struct{}

func (admitsNobody) Admitted(context.Context, string, string, string) error {
	return engine.ErrAdmissionInvalid
}

func TestARequestIsNoWayPastAnApplicationsAdmission(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Admission: admitsNobody{}}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	wantInvalid(t, "a join", errOf(e.Join(t.Context(), engine.JoinRequest{EventID: ids[0], HolderID: "ann", Request: seatsIn(1)})), "request")
	wantInvalid(t, "a change", errOf(e.SetRequest(t.Context(), engine.RequestChange{Ticket: join(t, e, ids[0], "ann").Ticket, Request: seatsIn(1)})), "request")
}
