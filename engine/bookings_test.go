package engine_test

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// allBookings returns the bookings of all pages.
func allBookings(t testing.TB, e *engine.Engine, q engine.BookingQuery, between func()) (ids []string) {
	t.Helper()
	for {
		page := must(e.Bookings(t.Context(), q))(t)
		for _, b := range page.Items {
			ids = append(ids, b.BookingID)
		}
		if page.Next == "" {
			return ids
		}
		if len(page.Items) > q.Limit {
			t.Fatalf("%d items on a page of %d", len(page.Items), q.Limit)
		}
		q.After = page.Next
		between()
	}
}

func TestBookings(t *testing.T) {
	t.Parallel()
	e, first := open(t, engine.Config{Groups: 3})
	events := append([]string{first}, moreEvents(t, e, 4)...)
	want := map[string][]string{} // by event and by holder, in the expected order
	for i := range 5 {
		for _, ev := range events {
			holder := []string{"ada", "bob"}[i%2]
			b := bookFor(t, e, holder, ev, fmt.Sprintf("A-%d", 2*i+1))
			want[ev] = append(want[ev], b.BookingID)
			want[holder] = append(want[holder], b.BookingID)
			want[holder+ev] = append(want[holder+ev], b.BookingID)
		}
	}
	nothing := func() {}
	for limit := range 6 {
		for _, ev := range events {
			if got := allBookings(t, e, engine.BookingQuery{EventID: ev, Limit: limit}, nothing); !slices.Equal(got, want[ev]) {
				t.Errorf("%s by %d: %q, want %q", ev, limit, got, want[ev])
			}
			if got := allBookings(t, e, engine.BookingQuery{EventID: ev, HolderID: "bob", Limit: limit}, nothing); !slices.Equal(got, want["bob"+ev]) {
				t.Errorf("bob's of %s by %d: %q, want %q", ev, limit, got, want["bob"+ev])
			}
		}
		got := allBookings(t, e, engine.BookingQuery{HolderID: "ada", Limit: limit}, nothing)
		slices.Sort(got)
		if !slices.Equal(got, slices.Sorted(slices.Values(want["ada"]))) {
			t.Errorf("ada's by %d: %q, want %q", limit, got, want["ada"])
		}
	}
	cancelled := want[first][2]
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: cancelled}))(t)
	if got := allBookings(t, e, engine.BookingQuery{EventID: first, Status: engine.BookingCancelled}, nothing); !slices.Equal(got, []string{cancelled}) {
		t.Errorf("cancelled are %q", got)
	}
	if got := allBookings(t, e, engine.BookingQuery{EventID: first, Status: engine.BookingBooked, Limit: 1}, nothing); len(got) != 4 || slices.Contains(got, cancelled) {
		t.Errorf("booked are %q", got)
	}
}

// TestBookingsWhileSelling: the pages have every booking that existed at the start exactly once, while more
// are made.
func TestBookingsWhileSelling(t *testing.T) {
	t.Parallel()
	e, first := open(t, engine.Config{Groups: 2})
	events := append([]string{first}, moreEvents(t, e, 2)...)
	var before []string
	for i := range 4 {
		for _, ev := range events {
			before = append(before, bookFor(t, e, "ada", ev, fmt.Sprintf("A-%d", 2*i+1)).BookingID)
		}
	}
	i := 0
	got := allBookings(t, e, engine.BookingQuery{HolderID: "ada", Limit: 2}, func() {
		if i < 9 {
			bookFor(t, e, "ada", events[i%3], fmt.Sprintf("C-%d", i/3*2+1))
			i++
		}
	})
	seen := map[string]bool{}
	for _, id := range got {
		if seen[id] {
			t.Errorf("%s is there twice", id)
		}
		seen[id] = true
	}
	for _, id := range before {
		if !seen[id] {
			t.Errorf("%s is missing", id)
		}
	}
}

// TestBookingsOfBundles: a booking over several events is once in the holder's list, and complete in the
// list of each event, which the staff at the door need.
func TestBookingsOfBundles(t *testing.T) {
	t.Parallel()
	e, first := open(t, engine.Config{Groups: 3})
	events := append([]string{first}, moreEvents(t, e, 3)...)
	h := must(e.Hold(t.Context(), engine.HoldRequest{Items: items(events, "C-1", "C-2"), HolderID: "ada"}))(t)
	b := book(t, e, h)
	if got := allBookings(t, e, engine.BookingQuery{HolderID: "ada", Limit: 1}, func() {}); !slices.Equal(got, []string{b.BookingID}) {
		t.Errorf("listed as %q, is %s", got, b.BookingID)
	}
	bookFor(t, e, "bob", events[2], "A-1")
	for i, ev := range events {
		page, err := e.Bookings(t.Context(), engine.BookingQuery{EventID: ev, Limit: 1})
		if err != nil || len(page.Items) != 1 || page.Items[0].BookingID != b.BookingID || len(page.Items[0].Items) != len(events) || len(page.Items[0].Tickets) != len(b.Tickets) {
			t.Errorf("with event %d: %+v, %v", i, page, err)
		}
		if n := len(allBookings(t, e, engine.BookingQuery{EventID: ev, Limit: 1}, func() {})); n != 1 && (i != 2 || n != 2) {
			t.Errorf("event %d has %d bookings", i, n)
		}
		if got := allBookings(t, e, engine.BookingQuery{EventID: ev, HolderID: "ada"}, func() {}); !slices.Equal(got, []string{b.BookingID}) {
			t.Errorf("with event %d ada has %q", i, got)
		}
	}
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
	for i, ev := range events {
		if got := allBookings(t, e, engine.BookingQuery{EventID: ev, Status: engine.BookingCancelled}, func() {}); !slices.Equal(got, []string{b.BookingID}) {
			t.Errorf("with event %d, cancelled: %q", i, got)
		}
	}
}

func TestBookingsRefuses(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	other := moreEvents(t, e, 1)[0]
	for _, seat := range []string{"A-1", "A-3", "A-5"} {
		bookFor(t, e, "ada", id, seat)
	}
	ctx := t.Context()
	page, err := e.Bookings(ctx, engine.BookingQuery{EventID: id, Limit: 1})
	if err != nil || page.Next == "" {
		t.Fatalf("%+v, %v", page, err)
	}
	cursor := page.Next
	for field, q := range map[string]engine.BookingQuery{
		"event_id":  {},
		"holder_id": {HolderID: "a\x7f"},
		"status":    {EventID: id, Status: "sold"},
		"limit":     {EventID: id, Limit: 1001},
	} {
		_, err := e.Bookings(ctx, q)
		wantInvalid(t, field, err, field)
	}
	for what, q := range map[string]engine.BookingQuery{
		"no place":            {EventID: id, After: "x!"},
		"a short place":       {EventID: id, After: "AQ"},
		"a place cut off":     {EventID: id, After: cursor[:len(cursor)-1]},
		"a changed place":     {EventID: id, After: "AQ" + "I" + cursor[3:]},
		"another event's":     {EventID: other, After: cursor},
		"another holder's":    {EventID: id, HolderID: "ada", After: cursor},
		"with another filter": {EventID: id, Status: engine.BookingBooked, After: cursor},
		"of all events":       {HolderID: "ada", After: cursor},
	} {
		_, err := e.Bookings(ctx, q)
		wantInvalid(t, what, err, "after")
	}
	wantIs(t, "an event that there is not", errOf(e.Bookings(ctx, engine.BookingQuery{EventID: "hall:2020-01-01"})), engine.ErrUnknownEvent)
	r, _ := restore(t, backupOf(t, e), engine.RestoreOptions{})
	_, err = r.Bookings(ctx, engine.BookingQuery{EventID: id, After: cursor})
	wantInvalid(t, "a place of before a restore", err, "after")
}

// TestBookingsOfManyGoroutines reads pages while others book, for the race detector.
func TestBookingsOfManyGoroutines(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1, Replicas: 3})
	var wg sync.WaitGroup
	wg.Go(func() {
		for i := range 10 {
			h, err := e.Hold(t.Context(), keyed(engine.HoldRequest{EventID: id, SeatIDs: []string{fmt.Sprintf("B-%d", i+1)}, HolderID: "ada"}))
			if err == nil {
				_, err = e.Book(t.Context(), bookRequest(h, ""))
			}
			if err != nil {
				t.Error(err)
			}
		}
	})
	for range 5 {
		allBookings(t, e, engine.BookingQuery{HolderID: "ada", Limit: 2}, func() {})
	}
	wg.Wait()
	if got := allBookings(t, e, engine.BookingQuery{HolderID: "ada", Limit: 3}, func() {}); len(got) != 10 {
		t.Errorf("%d of 10", len(got))
	}
}

func TestBookingsKeepTheShopsOrder(t *testing.T) {
	t.Parallel()
	e, ev := open(t, engine.Config{Groups: 2})
	want := engine.OrderDetails{
		OrderReference: "W-4711", Email: "Ann.Lee@Example.org", Names: map[string]string{"A-1": "Ann Lee", "A-2": "Zoë Müller"},
		Metadata: map[string]any{"crm": "AX 7", "vip": true, "row": json.Number("12")},
	}
	h := hold(t, e, ev, "A-1", "A-2", "A-3")
	r := bookRequest(h, "")
	r.OrderDetails = want
	r.IdempotencyKey = "k"
	b := must(e.Book(t.Context(), r))(t)
	again, err := e.Book(t.Context(), r)
	if err != nil || !reflect.DeepEqual(b.OrderDetails, want) || again.BookingID != b.BookingID || !reflect.DeepEqual(again.OrderDetails, want) {
		t.Fatalf("%+v, again %+v: %v", b.OrderDetails, again.OrderDetails, err)
	}
	r.Email = "other@example.org"
	wantIs(t, "the same key with another e-mail address", errOf(e.Book(t.Context(), r)), engine.ErrIdempotencyMismatch)
	bookFor(t, e, "bob", ev, "A-5")
	find := func(q engine.BookingQuery) []string { return allBookings(t, e, q, func() {}) }
	for _, q := range []engine.BookingQuery{
		{OrderReference: " w-4711"}, {Email: "ann.lee@example.org "}, {Name: "lee  ANN"}, {Name: "müller"}, {Name: "mu\u0308ller"},
		{Name: "MUELLER zoe"}, {Name: "Muller, Zoe"}, {Name: "annlee"}, {Name: "Ann-Lee"},
		{Metadata: "crm:ax7"}, {Metadata: "row:12"}, {Metadata: "vip:true"}, {EventID: ev, Name: "zoë", Email: "ann.lee@example.org", Status: engine.BookingBooked},
	} {
		if got := find(q); !slices.Equal(got, []string{b.BookingID}) {
			t.Errorf("%+v finds %q", q, got)
		}
	}
	for _, q := range []engine.BookingQuery{{Name: "Ann Müller"}, {Email: "ann"}, {Metadata: "crm:7"}, {OrderReference: "W-4711", Status: engine.BookingCancelled}, {OrderReference: "W-4711", HolderID: "bob"}} {
		if got := find(q); len(got) > 0 {
			t.Errorf("%+v finds %q", q, got)
		}
	}

	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured) // or the capture could be the newest change in the feed
	empty := ""
	next := "W-5000"
	changed := must(e.ChangeBooking(t.Context(), engine.BookingChange{
		BookingID: b.BookingID, OrderReference: &next, Email: &empty, Names: map[string]string{"A-1": "", "A-3": "Kim"}, Metadata: map[string]any{"vip": nil, "row": 13},
	}))(t)
	want = engine.OrderDetails{OrderReference: "W-5000", Names: map[string]string{"A-2": "Zoë Müller", "A-3": "Kim"}, Metadata: map[string]any{"crm": "AX 7", "row": json.Number("13")}}
	if !reflect.DeepEqual(changed.OrderDetails, want) {
		t.Errorf("%+v", changed.OrderDetails)
	}
	if got := find(engine.BookingQuery{Email: "ann.lee@example.org"}); len(got) > 0 {
		t.Errorf("a removed address still finds %q", got)
	}
	if got := find(engine.BookingQuery{Name: "kim"}); !slices.Equal(got, []string{b.BookingID}) {
		t.Errorf("a new name finds %q", got)
	}
	_, err = e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: b.BookingID, Names: map[string]string{"B-1": "x"}})
	wantInvalid(t, "a name for another seat", err, "names.B-1")
	s := newShop(t, e)
	for _, it := range s.read(100, 0).Items {
		if it.Booking.BookingID == b.BookingID && (it.Type != "booking.changed" || it.Booking.OrderReference != "W-5000") {
			t.Errorf("the feed has %+v", it)
		}
	}
}

// A late payment buys the seats again in a new hold. The booking still has the order of the checkout.
func TestLateMoneyKeepsTheOrder(t *testing.T) {
	t.Parallel()
	e, p, clock, short := shortLived(t)
	h := short("A-1", "A-2")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.Advance(time.Hour)
		return p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
	}
	r := bookRequest(h, "")
	r.OrderReference = "late"
	r.Names = map[string]string{"A-2": "Ann"}
	b, err := e.Book(t.Context(), r)
	if err != nil || b.HoldID == h.HoldID || b.OrderReference != "late" || b.Names["A-2"] != "Ann" {
		t.Fatalf("%+v, %v", b, err)
	}
}

func TestImportDryRunCountsItsEarlierItems(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{})
	event := enginetest.Hall(t, e)
	var items []engine.ImportItem
	for i, places := range []int{60, 50, 40, 1} {
		items = append(items, engine.ImportItem{
			EventID: event, SeatIDs: []string{fmt.Sprint("A-", 1+i%3)}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: places}},
			OrderReference: fmt.Sprint(i),
		})
	}
	dry := must(e.ImportBookings(t.Context(), engine.ImportRequest{Items: items, DryRun: true}))(t)
	for i, done := range must(e.ImportBookings(t.Context(), engine.ImportRequest{Items: items}))(t) {
		if fmt.Sprint(dry[i].Err) != fmt.Sprint(done.Err) || (done.Err != nil) != (i%2 == 1) {
			t.Errorf("item %d: the dry run has %v, and the import %v", i, dry[i].Err, done.Err)
		}
	}
}

func TestImportBookings(t *testing.T) {
	t.Parallel()
	p := newProvider()
	e, ev := open(t, engine.Config{Groups: 2, Payments: sandbox(p)})
	hold(t, e, ev, "A-9")
	item := func(order string, seats ...string) engine.ImportItem {
		return engine.ImportItem{
			EventID: ev, SeatIDs: seats, BookedAt: time.Date(2025, 3, 1, 12, 0, 0, 0, time.UTC), Amount: new(euros(4200)), PaymentID: "old-" + order,
			OrderReference: order, Email: "ann@example.org",
		}
	}
	items := []engine.ImportItem{item("1", "A-1", "A-2"), item("2", "A-3"), item("3", "A-9"), item("4", "nowhere"), item("", "A-5"), item("3", "A-6"), item("7", "A-2")}
	statuses := func(dry bool, items ...engine.ImportItem) (all []engine.ImportStatus) {
		t.Helper()
		rs := must(e.ImportBookings(t.Context(), engine.ImportRequest{Items: items, DryRun: dry}))(t)
		for i, r := range rs {
			all = append(all, r.Status)
			if (r.Err != nil) != (r.Status == engine.ImportFailed) || (r.BookingID != "") != (r.Status == engine.ImportDone || r.Status == engine.ImportKnown) {
				t.Errorf("item %d: %+v", i, r)
			}
		}
		return all
	}
	const ok, known, valid, failed = engine.ImportDone, engine.ImportKnown, engine.ImportValid, engine.ImportFailed
	if got := statuses(true, items...); !slices.Equal(got, []engine.ImportStatus{valid, valid, failed, failed, failed, failed, failed}) {
		t.Errorf("a dry run: %v", got)
	}
	if got := statuses(false, items...); !slices.Equal(got, []engine.ImportStatus{ok, ok, failed, failed, failed, failed, failed}) {
		t.Errorf("an import: %v", got)
	}
	if got := statuses(false, items[0], items[1], item("8", "A-7")); !slices.Equal(got, []engine.ImportStatus{known, known, ok}) {
		t.Errorf("the import again: %v", got)
	}
	if got := statuses(false, item("9", "A-6"), item("9", "A-8")); !slices.Equal(got, []engine.ImportStatus{failed, failed}) {
		t.Errorf("an order with two items for one event: %v", got)
	}
	if got := statuses(false, item("2", "A-10")); !slices.Equal(got, []engine.ImportStatus{failed}) {
		t.Errorf("a known order with other seats: %v", got)
	}
	page, err := e.Bookings(t.Context(), engine.BookingQuery{OrderReference: "1"})
	if err != nil || len(page.Items) != 1 {
		t.Fatal(page, err)
	}
	b := page.Items[0]
	if !b.Imported || !b.BookedAt.Equal(items[0].BookedAt) || b.HolderID != "ann@example.org" || b.PaymentID != "old-1" || b.PaymentStatus != engine.PaymentElsewhere || b.Amount.Amount != 4200 || len(b.Tickets) != 2 {
		t.Errorf("%+v", b)
	}
	b, err = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}})
	if err != nil || b.Refunded != nil || b.PaymentStatus != engine.PaymentElsewhere {
		t.Errorf("a seat less: %+v: %v", b, err)
	}
	b, err = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})
	if err != nil || b.Refunded != nil || b.PaymentStatus != engine.PaymentElsewhere || b.ToReturn == nil || b.ToReturn.Amount != 4200 {
		t.Errorf("cancelled: %+v: %v", b, err)
	}
	if calls := p.callList(); len(calls) > 0 {
		t.Errorf("the provider was asked: %q", calls)
	}
	if got := statuses(false, items[0]); !slices.Equal(got, []engine.ImportStatus{known}) {
		t.Errorf("a cancelled booking is imported again: %v", got)
	}
}

// TestExportIsNotImportedOverItsOwnBookings: no seat is in the way of a booking in a standing area.
func TestExportIsNotImportedOverItsOwnBookings(t *testing.T) {
	e := enginetest.Open(t)
	hall, other := enginetest.Hall(t, e), enginetest.Hall(t, e, func(s *engine.EventSpec) { s.VenueID = "other" })
	pit := []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}
	sold := book(t, e, must(e.Hold(t.Context(), engine.HoldRequest{EventID: hall, HolderID: "ann", Areas: pit}))(t))
	want := func(eventID string, status engine.ImportStatus) {
		t.Helper()
		for _, order := range []engine.OrderDetails{{OrderReference: sold.BookingID}, {OrderReference: "W-1", Metadata: map[string]any{"booking_id": sold.BookingID}}} {
			r := engine.ImportRequest{Items: []engine.ImportItem{{EventID: eventID, Areas: pit, OrderDetails: order}}}
			if got := must(e.ImportBookings(t.Context(), r))(t)[0]; got.Status != status {
				t.Errorf("%+v in %s: %+v, want %s", order, eventID, got, status)
			}
		}
	}
	want(hall, engine.ImportFailed)
	want(other, engine.ImportDone)
	moved := engine.ImportItem{EventID: hall, SeatIDs: []string{"A-1"}, OrderReference: sold.BookingID}
	if got := must(e.ImportBookings(t.Context(), engine.ImportRequest{Items: []engine.ImportItem{moved}}))(t)[0]; got.Status != engine.ImportFailed {
		t.Fatalf("with a seat that the booking has left since the export: %+v", got)
	}
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: sold.BookingID}))(t)
	want(hall, engine.ImportDone)
}
