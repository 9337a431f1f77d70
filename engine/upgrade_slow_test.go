//go:build slow

package engine_test

import (
	"errors"
	"net/http"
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
