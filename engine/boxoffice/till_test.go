package boxoffice_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/till"
)

// tillOffice is an engine with a hall, where seats cost 60.00 and places in the pit 30.00. Each of its actions takes a second.
type tillOffice struct {
	*testing.T
	*engine.Engine
	tills *till.Service
	clock *enginetest.Clock
	event string
}

func newTillOffice(t *testing.T) *tillOffice {
	clock := enginetest.NewClock(time.Now())
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Payments: map[string]payment.Provider{
		"sandbox": payment.NewSandbox(0), "cash": payment.NewCounter("cash"), "card": payment.NewCounter("card"),
	}}), enginetest.WithClock(clock))
	return &tillOffice{t, e, till.New(boxoffice.Of(e).Reports(), e.Access()), clock, enginetest.Hall(t, e)}
}

func (o *tillOffice) as(name string, venues ...string) context.Context {
	return engine.WithCaller(o.Context(), engine.Caller{Identity: &access.Identity{Role: access.BoxOffice, Name: name, Venues: venues}})
}

func (o *tillOffice) ok(_ any, err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
	enginetest.Drain(o, o.Engine)
	o.clock.Advance(time.Second)
}

func (o *tillOffice) sell(ctx context.Context, method string, r engine.HoldRequest) string {
	o.Helper()
	r.HolderID = "ada"
	h, err := o.Hold(ctx, r)
	o.ok(h, err)
	b, err := o.Book(ctx, engine.BookRequest{HoldID: h.HoldID, PaymentMethod: method, PaymentOptions: fmt.Appendf(nil, `{"method":%q}`, method)})
	o.ok(b, err)
	return b.BookingID
}

func (o *tillOffice) seats(ids ...string) engine.HoldRequest {
	return engine.HoldRequest{EventID: o.event, SeatIDs: ids}
}

// want compares the items of the open span, each as "method currency tickets paid paid-out net".
func (o *tillOffice) want(ctx context.Context, seller string, items ...string) till.Report {
	o.Helper()
	r, err := o.tills.Report(ctx, till.Span{Seller: seller})
	o.ok(r, err)
	var got []string
	for _, it := range r.Items {
		got = append(got, strings.TrimSpace(fmt.Sprintln(it.Method, it.Currency, it.Tickets, it.Paid, it.PaidOut, it.Net)))
	}
	if !slices.Equal(got, items) {
		o.Errorf("the till %q has %q, want %q", r.Seller, got, items)
	}
	return r
}

func closingWith(r till.Report, cash int64) till.CloseRequest {
	return till.CloseRequest{Span: r.Span, Counts: []till.Count{{Method: "cash", Currency: "EUR", Counted: cash}}}
}

func TestMoneyCountsWhereAndWhenItMoves(t *testing.T) {
	o := newTillOffice(t)
	ann, bob := o.as("ann"), o.as("bob")
	cash := o.sell(ann, "cash", o.seats("A-1", "A-2", "A-3"))
	o.ok(o.tills.Close(ann, closingWith(o.want(ann, "", "cash EUR 3 18000 0 18000"), 18000)))

	card := o.sell(ann, "card", engine.HoldRequest{EventID: o.event, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})
	o.ok(o.MoveBooking(bob, engine.MoveRequest{BookingID: card, Seats: map[string]string{"pit": "B-1"}, PaymentMethod: "cash", PaymentOptions: []byte(`{"method":"cash"}`)}))
	online := o.sell(ann, "sandbox", o.seats("B-2"))
	for _, r := range []engine.CancelRequest{{BookingID: cash, SeatIDs: []string{"A-1"}}, {BookingID: cash, SeatIDs: []string{"A-2"}}, {BookingID: card}, {BookingID: online}} {
		o.ok(o.CancelBooking(ann, r))
	}
	o.want(bob, "", "cash EUR 0 3000 0 3000") // what is owed is still in the drawer

	o.ok(boxoffice.Of(o.Engine).PayOut(bob, boxoffice.PayoutRequest{BookingID: cash}))
	o.ok(boxoffice.Of(o.Engine).PayOut(bob, boxoffice.PayoutRequest{BookingID: card, With: "cash", By: "ann"}))
	if r := o.want(bob, "", "cash EUR 0 3000 12000 -9000"); len(r.Entries) != 2 || r.Entries[0].Amount != -12000 || r.Entries[1].Type != "move" {
		t.Errorf("the entries are %+v", r.Entries)
	}
	o.want(ann, "", "cash EUR 0 0 6000 -6000", "card EUR 1 3000 0 3000", "sandbox EUR 1 6000 0 6000")
}

func TestSpansLeaveNoGap(t *testing.T) {
	o := newTillOffice(t)
	ann := o.as("ann")
	o.sell(ann, "cash", o.seats("A-1"))
	first := o.want(ann, "", "cash EUR 1 6000 0 6000")
	o.sell(ann, "cash", o.seats("A-2", "A-3")) // while she counts

	if _, err := o.tills.Close(ann, till.CloseRequest{Span: first.Span}); !errors.As(err, new(*engine.InvalidError)) {
		t.Errorf("a closing without a count: %v", err)
	}
	c, err := o.tills.Close(ann, closingWith(first, 5950))
	o.ok(c, err)
	if c.ClosedBy != "ann" || c.Items[0].Difference != -50 {
		t.Errorf("the closing is %+v", c)
	}
	second := o.want(ann, "", "cash EUR 2 12000 0 12000")
	for _, shift := range []time.Duration{-time.Millisecond, time.Millisecond} {
		r := closingWith(second, 12000)
		r.From = r.From.Add(shift)
		if _, err := o.tills.Close(ann, r); !errors.Is(err, till.ErrClosed) {
			t.Errorf("a span that is off by %v: %v", shift, err)
		}
	}
	future := closingWith(second, 12000)
	future.To = future.To.Add(time.Hour)
	if _, err := o.tills.Close(ann, future); !errors.As(err, new(*engine.InvalidError)) {
		t.Errorf("a span that has not ended: %v", err)
	}
	o.ok(o.tills.Close(ann, closingWith(second, 12000)))
	if again, err := o.tills.Close(ann, closingWith(first, 5950)); err != nil || !again.ClosedAt.Equal(c.ClosedAt) {
		t.Errorf("a late retry got %+v: %v", again, err)
	}
	o.want(ann, "")
	page, err := o.Access().Audit(t.Context(), access.AuditQuery{About: "till"})
	o.ok(page, err)
	if len(page.Items) != 2 || page.Items[1].Name != "ann" || !strings.Contains(page.Items[1].Reason, "counted 59.50 EUR, expected 60.00 EUR") {
		t.Errorf("the audit log has %+v", page.Items)
	}
}

func TestSharedTillIsClosedOnce(t *testing.T) {
	o := newTillOffice(t)
	o.sell(o.as("till 1"), "cash", o.seats("A-1"))
	r := o.want(o.as("ann"), "till 1", "cash EUR 1 6000 0 6000")
	errs := make([]error, 8)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { _, errs[i] = o.tills.Close(o.as(fmt.Sprint("clerk ", i)), closingWith(r, 6000)) })
	}
	all.Wait()
	winner := slices.Index(errs, nil)
	errs = slices.DeleteFunc(errs, func(err error) bool { return errors.Is(err, till.ErrClosed) })
	if len(errs) != 1 || winner < 0 {
		t.Fatalf("the results other than ErrClosed are %v", errs)
	}
	if list, err := o.tills.Closings(t.Context(), "till 1"); err != nil || len(list) != 1 || list[0].ClosedBy != fmt.Sprint("clerk ", winner) {
		t.Errorf("the closings are %+v: %v", list, err)
	}
}

// TestClosingWaitsForTheEndOfItsSpan: the span may come from a node whose clock is ahead.
func TestClosingWaitsForTheEndOfItsSpan(t *testing.T) {
	o := newTillOffice(t)
	ann := o.as("ann")
	r := closingWith(o.want(ann, ""), 6000)
	r.To = o.clock.Now().Add(3 * time.Second)
	short, cancel := context.WithTimeout(ann, 50*time.Millisecond)
	defer cancel()
	if c, err := o.tills.Close(short, r); !errors.Is(err, context.DeadlineExceeded) || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Fatalf("a span that has not ended is closed as %+v: %v", c, err)
	}
	o.sell(ann, "cash", o.seats("A-1"))
	o.clock.Advance(time.Second)
	c, err := o.tills.Close(ann, r)
	o.ok(c, err)
	if c.Items[0].Difference != 0 {
		t.Errorf("the closing lacks the sale: %+v", c)
	}
}

// TestCallerOfSomeEventsHasNoTill: a till covers whole venues.
func TestCallerOfSomeEventsHasNoTill(t *testing.T) {
	o := newTillOffice(t)
	r := closingWith(o.want(o.as("ann"), ""), 0)
	ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.BoxOffice, Name: "ann", Events: []string{o.event}}})
	_, reading := o.tills.Report(ctx, till.Span{})
	_, listing := o.tills.Closings(ctx, "ann")
	_, closing := o.tills.Close(ctx, r)
	for call, err := range map[string]error{"Report": reading, "Closings": listing, "Close": closing} {
		if !errors.Is(err, access.ErrForbidden) {
			t.Errorf("%s: %v", call, err)
		}
	}
}

func TestOrganizersHaveTheirOwnTills(t *testing.T) {
	o := newTillOffice(t)
	other := enginetest.Hall(t, o.Engine, func(s *engine.EventSpec) { s.VenueID = "arena" })
	hall := o.as("till 1", access.VenueOf(o.event))
	arena := o.as("till 1", "arena")
	both := o.as("till 1")
	o.sell(hall, "cash", o.seats("A-1"))
	o.sell(both, "cash", engine.HoldRequest{Items: []engine.ItemRequest{{EventID: o.event, SeatIDs: []string{"B-1"}}, {EventID: other, SeatIDs: []string{"B-1"}}}})
	o.want(both, "", "cash EUR 3 18000 0 18000")
	o.ok(o.tills.Close(hall, closingWith(o.want(hall, "", "cash EUR 2 12000 0 12000"), 12000)))
	r := o.want(arena, "", "cash EUR 1 6000 0 6000")
	if list, _ := o.tills.Closings(arena, ""); len(list) > 0 || r.LastClosing != nil {
		t.Errorf("the arena sees the hall's closing")
	}
	o.ok(o.tills.Close(arena, closingWith(r, 6000)))

	o.ok(o.tills.Close(both, closingWith(o.want(both, ""), 0)))
	if list, _ := o.tills.Closings(arena, ""); len(list) != 1 || o.want(arena, "").LastClosing != nil {
		t.Errorf("the arena sees a closing over all venues: %+v", list)
	}
}

// TestClosingLeavesOtherVenuesOpen: an organizer may have a namesake of somebody who sells for all venues, and can close any name.
func TestClosingLeavesOtherVenuesOpen(t *testing.T) {
	for name, venues := range map[string][]string{"all venues": nil, "two venues": {"arena", "club"}} {
		t.Run(name, func(t *testing.T) {
			o := newTillOffice(t)
			at := func(venue string) func(...string) engine.HoldRequest {
				event := enginetest.Hall(t, o.Engine, func(s *engine.EventSpec) { s.VenueID = venue })
				return func(ids ...string) engine.HoldRequest { return engine.HoldRequest{EventID: event, SeatIDs: ids} }
			}
			inArena := at("arena")
			inClub := at("club")
			wide := o.as("ann", venues...)
			arena := o.as("ann", "arena")
			for _, seats := range [][]string{{"A-1", "A-2", "A-3"}, {"B-1", "B-2", "B-3"}} { // at first the club was never closed
				o.sell(wide, "cash", inClub(seats[:2]...))
				o.sell(arena, "cash", inArena(seats[0]))
				o.ok(o.tills.Close(arena, closingWith(o.want(arena, "", "cash EUR 1 6000 0 6000"), 6000)))
				o.sell(wide, "cash", inClub(seats[2]))
				c, err := o.tills.Close(wide, closingWith(o.want(wide, "", "cash EUR 3 18000 0 18000"), 18000))
				o.ok(c, err)
				if c.Items[0].Difference != 0 {
					t.Errorf("the closing is %+v", c)
				}
				if r, err := o.tills.Report(wide, c.Span); err != nil || len(r.Entries) != 2 {
					t.Errorf("the span of the closing has %+v: %v", r.Entries, err)
				}
				o.want(wide, "")
				o.want(o.as("ann", "club"), "")
			}
		})
	}
}

func TestLimitKeepsTheNewestEntries(t *testing.T) {
	o := newTillOffice(t)
	ann := o.as("ann")
	events := []string{o.event, enginetest.Hall(t, o.Engine, func(s *engine.EventSpec) { s.VenueID = "arena" })}
	for i := range 12 { // the ledgers are read by event, and not by time
		o.sell(ann, "cash", engine.HoldRequest{EventID: events[i%2], SeatIDs: []string{fmt.Sprint("A-", 1+i/2)}})
	}
	all := o.want(ann, "", "cash EUR 12 72000 0 72000")
	for limit := range 14 {
		r, err := o.tills.ReportUpTo(ann, till.Span{}, limit)
		if err != nil || !slices.Equal(r.Entries, all.Entries[:min(limit, 12)]) || !slices.Equal(r.Items, all.Items) || r.EntryCount != 12 {
			t.Errorf("up to %d entries: %+v: %v", limit, r, err)
		}
	}
}

// TestUnconfirmedClosingLosesToAnotherVenue: the node that has written a closing of two venues stops before it can reject it.
func TestUnconfirmedClosingLosesToAnotherVenue(t *testing.T) {
	o := newTillOffice(t)
	arena, club := o.as("ann", "arena"), o.as("ann", "club")
	o.ok(o.tills.Close(arena, closingWith(o.want(arena, ""), 0)))
	note := fmt.Sprintf(`{"seller":"ann","to":%q,"venues":["arena","club"]}`, o.clock.Now().Format(time.RFC3339Nano))
	o.ok(o.Access().BeginNote(t.Context(), access.AuditEntry{Action: "POST /v1/till/closings", Note: note}))
	if r := o.want(club, ""); !r.ClosedUntil.IsZero() {
		t.Errorf("the club's till is closed until %v", r.ClosedUntil)
	}
}

// TestLedgersOfASeller has enough bookings for the report to cache blocks, and a payout in a block that is cached without its seller.
func TestLedgersOfASeller(t *testing.T) {
	o := newTillOffice(t)
	field := enginetest.Chart(enginetest.Layout{Seats: 30, Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: 600}}})
	_, _, err := o.PutChart(t.Context(), "field", field)
	o.ok(nil, err)
	event := enginetest.Hall(t, o.Engine, func(s *engine.EventSpec) {
		s.VenueID = "field"
		s.ChartID = "field"
	})
	var sold []string
	for i := range 600 {
		seller := "bob"
		if i == 300 {
			seller = "Ann"
		}
		sold = append(sold, o.sell(o.as(seller), "cash", engine.HoldRequest{EventID: event, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}))
	}
	wantLedgers := func(want ...string) {
		t.Helper()
		var got []string
		o.ok(nil, boxoffice.Of(o.Engine).Reports().Ledgers(t.Context(), report.LedgerQuery{Seller: "ANN"}, func(s report.Share) { got = append(got, s.BookingID) }))
		if !slices.Equal(got, want) {
			t.Errorf("got the ledgers of %v, want %v", got, want)
		}
	}
	wantLedgers(sold[300])
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: sold[5]}))
	wantLedgers(sold[300])
	o.ok(boxoffice.Of(o.Engine).PayOut(o.as("ann"), boxoffice.PayoutRequest{BookingID: sold[5]}))
	wantLedgers(sold[5], sold[300])
	o.want(o.as("ann"), "", "cash EUR 1 3000 3000 0")
}
