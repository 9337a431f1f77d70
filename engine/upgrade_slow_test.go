//go:build slow

package engine_test

import (
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
)

// TestFloorsAndViewsWaitForNewNodes: an older node could not read such a chart.
func TestFloorsAndViewsWaitForNewNodes(t *testing.T) {
	t.Parallel()
	e, _ := open(t, newMembers(t).old(raftfsm.FloorsVersion-1))
	floored, viewed := smallChart(3), smallChart(3)
	for i := range floored.Sections {
		floored.Sections[i].Floor = "Ground"
	}
	for i := range floored.Areas {
		floored.Areas[i].Floor = "Ground"
	}
	viewed.Sections[0].Rows[0].Seats[1].View = viewed.AddView("/a.jpg")
	var all sync.WaitGroup
	for name, c := range map[string]*chart.Chart{"floors": floored, "views": viewed} {
		all.Go(func() {
			_, _, err := e.PutChart(t.Context(), name, c)
			wantRefusal(t, name, err, engine.ErrStarting)
			if _, err := e.FindChart(t.Context(), name, ""); !errors.Is(err, engine.ErrUnknownChart) {
				t.Errorf("%s: the chart was stored: %v", name, err)
			}
		})
	}
	all.Wait()
}

// TestDrawingsWaitForNewNodes: an older node could not read such a chart.
func TestDrawingsWaitForNewNodes(t *testing.T) {
	t.Parallel()
	e, _ := open(t, newMembers(t).old(raftfsm.FloorsVersion))
	c := smallChart(3)
	c.Drawings = []chart.Drawing{{Kind: chart.DrawText, X: new(0.0), Y: new(0.0), Text: "Bar"}}
	if _, _, err := e.PutChart(t.Context(), "drawn", c); !errors.Is(err, engine.ErrStarting) || !errors.Is(err, engine.ErrOldNodes) {
		t.Errorf("got %v, want an ErrStarting because of old nodes", err)
	}
	if _, created, err := e.PutChart(t.Context(), "drawn", c.Plain()); err != nil || !created {
		t.Errorf("the plain chart: %v, %v", created, err)
	}
}

func TestBaseTypeNameWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	e, event := open(t, newMembers(t).old(shard.LineageVersion-1))
	_, err := e.ChangeEvent(t.Context(), engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error {
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"": {DisplayName: "Adult"}}
		return nil
	}})
	if !errors.Is(err, engine.ErrOldNodes) {
		t.Errorf("got %v, want ErrOldNodes", err)
	}
}

// TestRoundTaxWaitsForNewNodes: an older node would compute another tax for the same sale.
func TestRoundTaxWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	e, event := open(t, newMembers(t).old(shard.RoundTaxVersion-1))
	err := changeSpec(t, e, event, func(s *engine.EventSpec) {
		s.GuestCheckout = true
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"": {Taxes: &tax.Rates{"vat": {Percent: 20_0000, Included: true, RoundTax: true}}}}
	})
	wantIs(t, "a rate with round_tax", err, engine.ErrOldNodes)
}

// TestResaleSettingWaitsForNewNodes: an older node would list tickets whatever the setting says, and drop it in a change.
func TestResaleSettingWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	e, event := open(t, newMembers(t).old(17))
	wantIs(t, "resale off", changeSpec(t, e, event, func(s *engine.EventSpec) { s.Resale = engine.ResaleOff }), engine.ErrOldNodes)
	wantIs(t, "the default", changeSpec(t, e, event, func(s *engine.EventSpec) { s.Resale = engine.ResaleAlways }), nil)
}

// TestNewSettingsWaitForNewNodes: an older node would sell an event as if it did not have them.
func TestNewSettingsWaitForNewNodes(t *testing.T) {
	t.Parallel()
	e, _ := open(t, newMembers(t).old(raftfsm.BoxOfficeVersion-1))
	var all sync.WaitGroup
	for name, spec := range map[string]engine.EventSpec{
		"channels": {Channels: map[string]engine.Channel{"fans": {Key: "open sesame", SeatIDs: []string{"A-1"}}}},
		"limits":   {Limits: &engine.Limits{MaxPerClaim: 2}},
		"decline":  {KeepAfterDecline: true},
	} {
		all.Go(func() {
			spec.VenueID = name
			spec.EventDate = "2099-01-01"
			spec.ChartID = "small"
			_, err := e.CreateEvent(t.Context(), spec)
			wantRefusal(t, name, err, engine.ErrStarting)
		})
	}
	all.Wait()
}

// TestLongHoldersWaitForNewNodes: older nodes cannot read names of more than 128 bytes, so these are
// refused until all nodes are new. Shorter names work at once.
func TestLongHoldersWaitForNewNodes(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e, id := open(t, m.old(4))
	short, long := strings.Repeat("龍", 42), strings.Repeat("龍", 43)
	hold := func(seat, holder string) error {
		_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: id, SeatIDs: []string{seat}, HolderID: holder})
		return err
	}
	wantIs(t, "128 bytes", hold("A-1", short), nil)
	wantRefusal(t, "more, beside old nodes", hold("A-2", long), engine.ErrStarting)
	noError(t, e.Close())
	e = start(t, m.old(0))
	wantIs(t, "more, once all are new", hold("A-2", long), nil)
}

// TestSaleEndsWaitForNewNodes: older nodes cannot read ends of sales. Until all nodes are new, an event
// without offsale_at is created without an end.
func TestSaleEndsWaitForNewNodes(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e, _ := open(t, m.old(5))
	end := time.Now().Add(time.Hour)
	date := time.Now().UTC().AddDate(0, 0, 9).Format(time.DateOnly)
	create := func(venue string, offsale *time.Time) (engine.Event, error) {
		return e.CreateEvent(t.Context(), engine.EventSpec{VenueID: venue, EventDate: date, ChartID: "small", OffsaleAt: offsale})
	}
	if ev, err := create("old", nil); err != nil || ev.OffsaleAt != nil {
		t.Errorf("beside old nodes: %+v, %v", ev, err)
	}
	_, err := create("asked", &end)
	wantRefusal(t, "asked for, beside old nodes", err, engine.ErrStarting)
	noError(t, e.Close())
	e = start(t, m.old(0))
	eventually(t, "the cluster's version rises", func() bool {
		ev, err := create(time.Now().Format("t150405.000000"), nil)
		return err == nil && ev.OffsaleAt != nil
	})
	if ev, err := create("asked", &end); err != nil || ev.OffsaleAt == nil {
		t.Errorf("once all are new: %+v, %v", ev, err)
	}
	if ev, err := e.Event(t.Context(), "old:"+date); err != nil || ev.OffsaleAt != nil {
		t.Errorf("an event of before: %+v, %v", ev, err)
	}
}

// TestNothingIsSetAsideBesideOldNodes: older nodes cannot read dead-lettered messages. Until the last one is replaced, a
// refused message delays the later ones.
func TestNothingIsSetAsideBesideOldNodes(t *testing.T) {
	x := newHookRig(t, 1)
	r := x.addHook(time.Millisecond)
	r.refuses(http.StatusBadRequest, "bad")
	old := newMembers(t).old(4)
	x.cfg.Dir, x.cfg.Cluster = old.Dir, old.Cluster
	x.open(1)
	x.sell("bad", "A-1")
	later := x.sell("ada", "A-3")
	r.awaitRequests(20)
	x.wantNoneFailed()
	if r.took(later) {
		t.Error("a later message was sent")
	}
	noError(t, x.e.Close())
	x.cfg.Cluster.Reads(0)
	x.e = start(t, x.cfg)
	r.awaitBooking(later)
	x.awaitFailed(1)
}

// old returns the configuration of a cluster of one node, which supports cluster versions up to version, like an older
// release; 0 means all.
func (m *members) old(version uint32) engine.Config {
	cfg := m.config("a", 1, "a")
	cfg.Groups = 1
	cfg.Cluster.Reads(version)
	return cfg
}

// TestBuyersAreLimitedOnceAllNodesAreNew: beside older nodes buyers keep the old rules, and a retry spans the upgrade.
func TestBuyersAreLimitedOnceAllNodesAreNew(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e, _ := open(t, m.old(raftfsm.FloorsVersion))
	putChart(t, e, "large", enginetest.Chart(enginetest.Layout{Seats: 750, PerRow: 250}))
	spec := engine.EventSpec{VenueID: "large", EventDate: "2099-01-01", ChartID: "large", Limits: &engine.Limits{MaxHoldSeconds: 60}}
	wantRefusal(t, "max_hold_seconds", errOf(e.CreateEvent(t.Context(), spec)), engine.ErrStarting)
	spec.Limits = &engine.Limits{MaxPerClaim: 200}
	event := must(e.CreateEvent(t.Context(), spec))(t).EventID
	eve := asBuyer(t, "eve")
	r := engine.HoldRequest{EventID: event, Best: &engine.BestRequest{Quantity: 150}, HolderID: "eve", IdempotencyKey: "one"}
	first := must(e.Hold(eve, r))(t)

	e = reopen(t, e, m.old(0))
	eventually(t, "the cluster's version rises", func() bool { return e.Parts().Replicas.Supports(raftfsm.Version16) })
	if again := must(e.Hold(eve, r))(t); again.HoldID != first.HoldID {
		t.Errorf("the retry got %s, want %s", again.HoldID, first.HoldID)
	}
	r.IdempotencyKey = "two"
	must(e.Hold(eve, r))(t) // the event allows claims above the default limit, and the hold from before the upgrade does not count
	r.IdempotencyKey = "three"
	r.Best = &engine.BestRequest{Quantity: 51}
	wantHeldLimit(t, "one seat too many", errOf(e.Hold(eve, r)), 200, 150)
}

// TestTaxesAndCapsWaitForAllNodes: older nodes would ignore them. The counter keeps selling meanwhile, and a later cap counts its sales.
func TestTaxesAndCapsWaitForAllNodes(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e := start(t, m.old(raftfsm.Version16))
	event := enginetest.Hall(t, e, withEarlyBird(engine.TicketTypeInfo{}), func(s *engine.EventSpec) {
		s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Percent: 10_00}}
	})
	changes := []func(*engine.EventSpec){
		withEarlyBird(engine.TicketTypeInfo{Tickets: 3}),
		func(s *engine.EventSpec) { s.Taxes = *includedVAT(7) },
		func(s *engine.EventSpec) {
			s.Fees["service"] = engine.Fee{Per: engine.PerTicket, Percent: 10_00, SkipFree: true}
		},
	}
	for _, change := range changes {
		wantRefusal(t, "a new setting", changeSpec(t, e, event, change), engine.ErrStarting)
	}
	r := earlyBirds(event, 2)
	r.AtCounter = true
	b := payInSandbox(t, e, claim(t, e, r).HoldID)
	r.WaiveFees = []string{"service"}
	refused(t, e, r, engine.ErrStarting)

	e = reopen(t, e, m.old(0))
	eventually(t, "the cluster's version rises", func() bool { return e.Parts().Replicas.Supports(shard.TaxVersion) })
	for _, change := range changes {
		noError(t, changeSpec(t, e, event, change))
	}
	wantEarlyBirdsLeft(t, e, event, 1)
	b = must(e.BookingByID(t.Context(), b.BookingID))(t)
	if b.Tax != nil || b.Amount.Amount != 2200 {
		t.Errorf("the earlier sale costs %v with %+v", b.Amount, b.Tax)
	}
}

// TestRetriesSpanTheUpgradeToTwoFingerprints: beside older nodes a key has one fingerprint and no rejection is logged.
func TestRetriesSpanTheUpgradeToTwoFingerprints(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e, id := open(t, withExternal(t, m.old(raftfsm.FloorsVersion)))
	b := book(t, e, hold(t, e, id, "B-1", "B-2"))
	hold(t, e, id, "A-1")
	cancel := engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"B-2"}, IdempotencyKey: "k"}
	move := engine.MoveRequest{
		BookingID: b.BookingID, Seats: map[string]string{"B-1": "A-1"}, PaymentMethod: "external", PaymentOptions: paidAtTheShop, IdempotencyKey: "k",
	}
	first := must(e.CancelBooking(t.Context(), cancel))(t)
	if _, err := e.MoveBooking(t.Context(), move); !errors.Is(err, engine.ErrSeatsUnavailable) || errors.Is(err, engine.ErrRemembered) {
		t.Errorf("a prepaid move beside older nodes: %v", err)
	}

	e = reopen(t, e, withExternal(t, m.old(0)))
	eventually(t, "the cluster's version rises", func() bool { return e.Parts().Replicas.Supports(raftfsm.Version16) })
	if again := must(e.CancelBooking(t.Context(), cancel))(t); again.Version != first.Version {
		t.Errorf("the retry got version %d, want %d", again.Version, first.Version)
	}
	wantRefusal(t, "a prepaid move", errOf(e.MoveBooking(t.Context(), move)), engine.ErrRemembered)
}

// TestTicketsChangeBesideOldNodes: the commands that older nodes know have the same results as those that replace them, and the
// tickets that they leave are valid after the upgrade.
func TestTicketsChangeBesideOldNodes(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	mixed, upgraded := start(t, m.old(raftfsm.FloorsVersion)), start(t, engine.Config{Groups: 1})
	got, b := changeInEveryWay(t, mixed)
	if want, _ := changeInEveryWay(t, upgraded); !slices.Equal(got, want) {
		t.Errorf("beside older nodes:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	reissue := engine.ReissueRequest{BookingID: b.BookingID}
	wantRefusal(t, "a reissue beside older nodes", errOf(mixed.ReissueTickets(t.Context(), reissue)), engine.ErrStarting)

	e := reopen(t, mixed, m.old(0))
	eventually(t, "the cluster's version rises", func() bool { return e.Parts().Replicas.Supports(raftfsm.Version16) })
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, TicketIDs: []string{b.Tickets[0].TicketID}}))(t)
	if left := must(e.BookingByID(t.Context(), b.BookingID))(t).Tickets; !reflect.DeepEqual(left, b.Tickets[1:]) {
		t.Errorf("after the upgrade the tickets are %+v, want %+v", left, b.Tickets[1:])
	}
	for _, ticket := range b.Tickets[1:] {
		must(e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: ticket.TicketID, EventID: ticket.EventID}))(t)
	}
}

// TestTakeBackAfterUpgrade: printed tickets that were listed for resale before the upgrade admit once they are taken back.
func TestTakeBackAfterUpgrade(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	m := newMembers(t, "a")
	pit := func(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }
	e := start(t, m.old(raftfsm.FloorsVersion))
	id := book(t, e, claim(t, e, engine.HoldRequest{EventID: enginetest.Hall(t, e), SeatIDs: []string{"A-1", "A-2"}, Areas: pit(4)})).BookingID
	printed := must(e.BookingByID(ctx, id))(t).Tickets
	must(e.GiveBack(ctx, engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-1"}, Areas: pit(2)}))(t)

	e = reopen(t, e, m.old(0))
	eventually(t, "the cluster's version rises", func() bool { return e.Parts().Replicas.Supports(raftfsm.Version16) })
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, TicketIDs: []string{printed[3].TicketID}}))(t)
	must(e.TakeBack(ctx, engine.ResaleRequest{BookingID: id, Areas: pit(1)}))(t)
	must(e.TakeBack(ctx, engine.ResaleRequest{BookingID: id}))(t)
	wantRefusal(t, "the cancelled ticket", errOf(e.CheckIn(ctx, engine.CheckinRequest{Ticket: printed[3].TicketID, EventID: printed[3].EventID})), engine.ErrTicketEnded)
	for _, ticket := range slices.Delete(printed, 3, 4) {
		must(e.CheckIn(ctx, engine.CheckinRequest{Ticket: ticket.TicketID, EventID: ticket.EventID}))(t)
	}
}

// changeInEveryWay sells tickets with types, a fee and a voucher, and changes them. It returns the tickets and the money after each
// step, and the booking at the end.
func changeInEveryWay(t *testing.T, e *engine.Engine) (steps []string, b engine.Booking) {
	ctx := t.Context()
	pit := func(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }
	event := enginetest.Hall(t, e, func(s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"child": {"seated": euros(2000), "standing": euros(500)}}
		s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Percent: 5_00}}
		s.Vouchers = map[string]engine.Voucher{"TEN": {Percent: 10_00}}
	})
	id := book(t, e, claim(t, e, engine.HoldRequest{
		EventID: event, SeatIDs: []string{"A-1", "A-2", "A-3"}, Areas: pit(4), Voucher: "TEN",
		Tickets: []engine.TicketRequest{{SeatID: "A-2", Type: "child"}, {AreaID: "pit", Type: "child"}},
	})).BookingID
	after := func(step string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", step, err)
		}
		enginetest.Drain(t, e)
		b = must(e.BookingByID(ctx, id))(t)
		var tickets []string
		for _, ticket := range b.Tickets {
			tickets = append(tickets, fmt.Sprint(ticket.SeatID+ticket.AreaID, " ", ticket.TicketType, " ", ticket.Price.Amount))
		}
		slices.Sort(tickets)
		steps = append(steps, fmt.Sprintf("%s: %q, paid %d, refunded %d", step, tickets, b.Ledger.Paid, b.Ledger.Refunded))
	}
	move := func(from, to string) error {
		return errOf(e.MoveBooking(ctx, engine.MoveRequest{BookingID: id, Seats: map[string]string{from: to}, PaymentMethod: "sandbox"}))
	}
	after("the sale", nil)
	after("a place is cancelled", errOf(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, Areas: pit(1)})))
	after("a move at the same price", move("A-1", "A-5"))
	after("a move to a more expensive seat", move("pit", "A-6"))
	after("resale", errOf(e.GiveBack(ctx, engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-3", "A-5"}, Areas: pit(1)})))
	bookFor(t, e, "bob", event, "A-3")
	after("a seat is resold", nil)
	after("a seat is taken back", errOf(e.TakeBack(ctx, engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-5"}})))
	after("the rest is taken back", errOf(e.TakeBack(ctx, engine.ResaleRequest{BookingID: id})))
	after("a child moves to a cheaper place", move("A-2", "pit"))
	after("a seat is cancelled", errOf(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-6"}})))
	return steps, b
}

// TestCheckoutWaitsForNewNodes: an older node would not ask buyers, and could not read the new order details.
func TestCheckoutWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	e, event := open(t, newMembers(t).old(raftfsm.FloorsVersion))
	ctx := t.Context()
	sold := book(t, e, hold(t, e, event, "A-1"))
	held := hold(t, e, event, "A-2")
	if found := must(e.Bookings(ctx, engine.BookingQuery{Code: sold.Code}))(t); len(found.Items) != 1 {
		t.Errorf("the code %s finds %+v", sold.Code, found)
	}
	change := func(change func(*engine.EventSpec)) error {
		return errOf(e.ChangeEvent(ctx, engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error { change(s); return nil }}))
	}
	var all sync.WaitGroup
	for name, call := range map[string]func() error{
		"checkout": func() error {
			return change(func(s *engine.EventSpec) { s.Checkout = &engine.Checkout{Email: engine.Optional} })
		},
		"display name": func() error {
			return change(func(s *engine.EventSpec) {
				s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Percent: 1_00, DisplayName: "Service"}}
			})
		},
		"buyer's name": func() error {
			return errOf(e.ChangeBooking(ctx, engine.BookingChange{BookingID: sold.BookingID, BuyerName: new("")}))
		},
		"terms": func() error {
			return errOf(e.Book(ctx, engine.BookRequest{HoldID: held.HoldID, PaymentMethod: "sandbox", OrderDetails: engine.OrderDetails{AcceptedTerms: []string{"/terms"}}}))
		},
	} {
		all.Go(func() { wantRefusal(t, name, call(), engine.ErrStarting) })
	}
	all.Wait()
}

// TestConsoleWaitsForNewNodes: an older node could not apply these commands. Their older forms work at once.
func TestConsoleWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	m := newMembers(t, "a")
	e, ids := openHouse(t, m.old(raftfsm.FloorsVersion), engine.EventSpec{},
		engine.EventSpec{WaitingRoom: &engine.WaitingRoom{MaxActive: 5, NewPerMinute: 5, SessionSeconds: 600}})
	event, queued := ids[0], ids[1]
	entry := engine.CheckinRequest{Ticket: book(t, e, hold(t, e, event, "A-1")).Tickets[0].TicketID, EventID: event}
	must(e.CheckIn(ctx, entry))(t)
	must(e.Block(ctx, engine.BlockRequest{EventID: event, SeatIDs: []string{"A-2"}}))(t)
	must(e.SetRoom(ctx, queued, engine.RoomChange{MaxActive: new(6)}))(t)

	calls := map[string]func() error{
		"a session": func() error { return errOf(e.Access().SignIn(ctx, adaAtTheCounter, 0)) },
		"a link":    func() error { return errOf(e.Access().CreateLink(ctx, access.NewLink{Person: adaAtTheCounter})) },
		"a block with an end": func() error {
			return errOf(e.Block(ctx, engine.BlockRequest{EventID: event, SeatIDs: []string{"A-3"}, Until: "2099-01-01T10:00:00Z"}))
		},
		"a block of places": func() error { return errOf(e.Block(ctx, engine.BlockRequest{EventID: event, Areas: inPit(2)})) },
		"a message":         func() error { return errOf(e.SetRoom(ctx, queued, engine.RoomChange{Message: new("Soon")})) },
		"an exit":           func() error { return errOf(e.CheckIn(ctx, engine.CheckinRequest{Ticket: entry.Ticket, Exit: true})) },
	}
	var all sync.WaitGroup
	for name, call := range calls {
		all.Go(func() { wantRefusal(t, name+" beside old nodes", call(), engine.ErrStarting) })
	}
	all.Wait()

	e = reopen(t, e, m.old(0))
	for name, call := range calls {
		wantIs(t, name+" once all nodes are new", call(), nil)
	}
	if again := must(e.CheckIn(ctx, entry))(t); !again.Reentry {
		t.Errorf("the ticket that came in before the upgrade: %+v", again)
	}
	if room := must(e.Room(ctx, queued))(t); room.Message != "Soon" || room.MaxActive != 6 {
		t.Errorf("the room is %+v", room)
	}
}

// TestRenamedCategoriesBesideOldNodes: parties follow a new name at once, and a merge leaves them alone and does not wait.
func TestRenamedCategoriesBesideOldNodes(t *testing.T) {
	t.Parallel()
	e := start(t, newMembers(t, "a").old(raftfsm.FloorsVersion))
	putChart(t, e, "small", smallChart(2))
	event := newEvent(t, e, "2099-01-01")
	hold(t, e, event, seatsOf("A", 1, 10)...)
	ann := wait(t, e, engine.WaitRequest{EventID: event, HolderID: "ann", Quantity: 1, Category: "stalls"})
	for _, step := range [][2]string{{"stalls", "front"}, {"front", "circle"}} {
		putChart(t, e, "small", rowsIn(step[1], "circle"))
		must(e.ChangeChart(t.Context(), engine.ChartChange{EventID: event, ChartID: "small", RenamedCategories: map[string]string{step[0]: step[1]}}))(t)
		ann = entry(t, e, ann.EntryID)
		if ann.Category != "front" {
			t.Errorf("after %s has become %s, the entry is %+v", step[0], step[1], ann)
		}
	}
}

// TestDesignerWaitsForNewNodes: an older node could not apply these commands. Plain uploads work at once, but have no time.
func TestDesignerWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	m := newMembers(t, "a")
	e := start(t, m.old(raftfsm.FloorsVersion))
	old := must(storeIf(ctx, e, 1, ""))(t)
	event := newEvent(t, e, "2099-01-01")
	must(e.ChangeChart(ctx, engine.ChartChange{EventID: event, ChartID: "small", ChartSHA256: old}))(t)
	wantIs(t, "reading a draft", errOf(e.Drafts().Get(ctx, "small")), draft.ErrUnknown)

	calls := map[string]func() error{
		"a draft": func() error { return errOf(e.Drafts().Save(ctx, draft.Save{ChartID: "small", Design: []byte("{}")})) },
		"a deletion": func() error {
			return e.Drafts().Delete(ctx, draft.Deletion{ChartID: "x", IfRevision: "0123456789abcdef"})
		},
		"a wait for drafts":    func() error { return e.Drafts().AwaitWritable(ctx, "small") },
		"a conditional upload": func() error { return errOf(storeIf(ctx, e, 2, old)) },
	}
	var all sync.WaitGroup
	for name, call := range calls {
		all.Go(func() { wantRefusal(t, name+" beside old nodes", call(), engine.ErrStarting) })
	}
	all.Wait()

	e = reopen(t, e, m.old(0))
	for name, call := range calls {
		wantIs(t, name+" once all nodes are new", call(), nil)
	}
	if v := versionsOf(t, e); len(v) != 2 || v[0].StoredAt == nil || v[1].StoredAt != nil {
		t.Errorf("the versions are %+v", v)
	}
}
