package engine_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/preview"
)

// publish takes the designer's steps from a draft of the chart "small" to a moved event. It checks that the previews predict the
// move, and returns the first of them.
func publish(t *testing.T, e *engine.Engine, event string, c *chart.Chart, categories map[string]string) preview.Move {
	t.Helper()
	ctx := t.Context()
	base := must(findChart(ctx, e, "small", ""))(t)
	saved := must(boxoffice.Of(e).Drafts().Save(ctx, draft.Save{ChartID: "small", BaseSHA256: base, Design: []byte("{}")}))(t)
	predicted := must(e.PreviewUpload(ctx, "small", c, []string{event}))(t)[0]
	conditional := engine.WithChartCondition(ctx, base)
	stored, _, err := e.PutChart(conditional, "small", c)
	noError(t, err)
	noError(t, boxoffice.Of(e).Drafts().Delete(ctx, draft.Deletion{ChartID: "small", IfRevision: saved.Revision}))

	before := readCounts(t, e, event)
	move := engine.ChartChange{EventID: event, ChartID: "small", ChartSHA256: stored.SHA256, RenamedCategories: categories, IfVersion: before.SettingsVersion}
	dryRun := errOf(e.PreviewChartChange(ctx, move))
	err = errOf(e.ChangeChart(ctx, move))
	if !reflect.DeepEqual(err, predicted.Err) || !reflect.DeepEqual(err, dryRun) {
		t.Fatalf("the move: %v; the preview of the upload: %v; that of the move: %v", err, predicted.Err, dryRun)
	}
	if moved := readCounts(t, e, event).ChartSHA256 == stored.SHA256; moved != (err == nil) {
		t.Fatalf("the event has moved: %t, with the error %v", moved, err)
	}
	return predicted
}

// rowsIn returns a chart with a row of ten seats for each category: A-1 … A-10 in the first, and so on.
func rowsIn(categories ...string) *chart.Chart {
	c := enginetest.Chart(enginetest.Layout{Seats: 10 * len(categories), Seat: func(i int, s *chart.Seat) { s.Category = categories[i/10] }})
	c.Sections[0].Name = "main"
	return c
}

// redesigned returns smallChart(3) with another name for row A and for its category, and with a row D.
func redesigned() (c *chart.Chart, categories map[string]string) {
	c = rowsIn("orchestra", "circle", "circle", "orchestra")
	c.Sections[0].Rows[0].Name = "Front"
	return c, map[string]string{"stalls": "orchestra"}
}

func publishRedesigned(t *testing.T, e *engine.Engine, event string) preview.Move {
	t.Helper()
	c, categories := redesigned()
	p := publish(t, e, event, c, categories)
	noError(t, p.Err)
	return p
}

// onSmall opens an engine with one event on smallChart(3), whose row A costs 50.00 EUR.
func onSmall(t *testing.T, spec engine.EventSpec) (*engine.Engine, string) {
	t.Helper()
	e := enginetest.Open(t)
	putChart(t, e, "small", smallChart(3))
	spec.VenueID = "hall"
	spec.EventDate = "2099-05-01"
	spec.ChartID = "small"
	spec.Prices = map[string]engine.Money{"stalls": euros(5000), "circle": euros(0)}
	return e, must(e.CreateEvent(t.Context(), spec))(t).EventID
}

func TestPublishingKeepsTheCountOfAHolder(t *testing.T) {
	t.Parallel()
	e, id := onSmall(t, engine.EventSpec{Limits: &engine.Limits{PerHolder: 4}})
	booked := book(t, e, hold(t, e, id, "A-1", "A-2"))
	held := hold(t, e, id, "A-3")
	publishRedesigned(t, e, id)
	wantCount := func(has int, r engine.HoldRequest) {
		t.Helper()
		r.EventID = id
		r.HolderID = "ada"
		if limit, _ := errors.AsType[*engine.LimitError](refused(t, e, r, engine.ErrLimitExceeded)); limit.Has != has || limit.Limit != 4 {
			t.Errorf("%+v, want a count of %d", limit, has)
		}
	}
	wantCount(3, engine.HoldRequest{SeatIDs: []string{"D-1", "D-2"}})
	hold(t, e, id, "D-1")
	wantCount(4, engine.HoldRequest{Best: &engine.BestRequest{Quantity: 1, Category: "orchestra"}})
	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: held.HoldID}))
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: booked.BookingID}))(t)
	wantCount(1, engine.HoldRequest{SeatIDs: seatsOf("D", 2, 5)})
	hold(t, e, id, seatsOf("D", 2, 4)...)
}

func TestPublishingKeepsThePlacesInAWaitingRoom(t *testing.T) {
	t.Parallel()
	e, id := onSmall(t, engine.EventSpec{WaitingRoom: waitingRoom(func(w *engine.WaitingRoom) { w.MaxActive = 1 })})
	ann := admittedTo(t, e, id, "ann")
	ben, cat := join(t, e, id, "ben"), join(t, e, id, "cat")
	publishRedesigned(t, e, id)
	wantPosition(t, positionOf(t, e, ann.Ticket), engine.QueueAdmitted, 0)
	wantPosition(t, positionOf(t, e, ben.Ticket), engine.QueueWaiting, 1)
	wantPosition(t, positionOf(t, e, cat.Ticket), engine.QueueWaiting, 2)
	refused(t, e, engine.HoldRequest{EventID: id, HolderID: "ben", SeatIDs: []string{"D-2"}}, engine.ErrAdmissionRequired)
	buy := func(holder, token, seat string) {
		t.Helper()
		b := book(t, e, claim(t, e, engine.HoldRequest{EventID: id, HolderID: holder, SeatIDs: []string{seat}, AdmissionToken: token}))
		if b.Amount.Amount != 5000 {
			t.Errorf("%s pays %v in the new row", holder, b.Amount)
		}
	}
	buy("ann", ann.AdmissionToken, "D-1")
	setRoom(t, e, id, engine.RoomChange{MaxActive: new(3)})
	ben = await(t, "ben is admitted", ben.Ticket, e.QueuePlace, func(p engine.Place) bool { return p.State == engine.QueueAdmitted })
	buy("ben", ben.AdmissionToken, "D-2")
}

func TestPublishingKeepsSeatsForResale(t *testing.T) {
	t.Parallel()
	e, id := onSmall(t, engine.EventSpec{})
	ctx := t.Context()
	b := book(t, e, hold(t, e, id, "A-1", "A-2", "A-3"))
	must(e.GiveBack(ctx, engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1", "A-2"}}))(t)
	// The seller can take them back, so their labels matter as those of booked seats do.
	if p := publishRedesigned(t, e, id); !slices.Equal(p.Relabeled, seatsOf("A", 1, 3)) {
		t.Errorf("the preview has %q as relabelled", p.Relabeled)
	}
	if sold := bookFor(t, e, "bob", id, "A-1"); sold.Amount.Amount != 5000 {
		t.Errorf("the listed seat is sold for %v", sold.Amount)
	}
	enginetest.Drain(t, e) // A listed seat counts as sold once the new buyer's payment is captured.
	must(e.TakeBack(ctx, engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}}))(t)
	var got []string
	for _, it := range must(e.Resale(ctx, b.BookingID))(t).Items {
		got = append(got, fmt.Sprint(it.SeatID, " ", it.Status, " ", it.Amount.Amount))
	}
	for _, ticket := range must(e.BookingByID(ctx, b.BookingID))(t).Tickets {
		got = append(got, ticket.Row+" "+ticket.Category)
	}
	if want := []string{"A-1 sold 5000", "A-2 taken_back 5000", "Front orchestra", "Front orchestra"}; !slices.Equal(got, want) {
		t.Errorf("the seller has %q, want %q", got, want)
	}
}

func TestPublishingDoesNotRemoveASeatForResale(t *testing.T) {
	t.Parallel()
	e, id := onSmall(t, engine.EventSpec{})
	ctx := t.Context()
	listed := book(t, e, hold(t, e, id, "C-1"))
	kept := book(t, e, hold(t, e, id, "C-2"))
	must(e.GiveBack(ctx, engine.ResaleRequest{BookingID: listed.BookingID}))(t)
	wantConflicts := func(want ...string) {
		t.Helper()
		var got []string
		if taken, ok := errors.AsType[*engine.SeatsUnavailableError](publish(t, e, id, rowsIn("orchestra", "circle"), map[string]string{"stalls": "orchestra"}).Err); ok {
			for _, c := range taken.Conflicts {
				got = append(got, c.SeatID)
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%q are in the way, want %q", got, want)
		}
	}
	wantConflicts("C-2") // the log names the seats for resale once no other is in the way
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: kept.BookingID}))(t)
	wantConflicts("C-1")
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: listed.BookingID}))(t)
	wantConflicts()
	if seats := readCounts(t, e, id).Seats.Total; seats != 20 {
		t.Errorf("the event has %d seats", seats)
	}
}

func TestWaitingPartiesFollowARenamedCategory(t *testing.T) {
	t.Parallel()
	type names = map[string]string
	for name, c := range map[string]struct {
		rows    []string
		renamed names
	}{
		"a new name":               {[]string{"front", "circle", "box"}, names{"stalls": "front"}},
		"a swap":                   {[]string{"circle", "stalls", "box"}, names{"stalls": "circle", "circle": "stalls"}},
		"a chain":                  {[]string{"circle", "rear", "box"}, names{"stalls": "circle", "circle": "rear"}},
		"the old name is reused":   {[]string{"front", "circle", "stalls"}, names{"stalls": "front"}},
		"a name of the past":       {[]string{"gallery", "circle", "box"}, names{"stalls": "gallery"}},
		"a merge":                  {[]string{"circle", "circle", "box"}, names{"stalls": "circle"}},
		"a chain with a merge":     {[]string{"circle", "box", "box"}, names{"stalls": "circle", "circle": "box"}},
		"a name that is unchanged": {[]string{"stalls", "circle", "box"}, names{"stalls": "stalls"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			e := enginetest.Open(t)
			putChart(t, e, "small", rowsIn("stalls", "circle", "gallery"))
			id := newEvent(t, e, "2099-05-01")
			moveTo(t, e, id, rowsIn("stalls", "circle", "box"), nil)
			best := engine.HoldRequest{EventID: id, HolderID: "ada", Best: &engine.BestRequest{Quantity: 10, Category: "stalls"}, IdempotencyKey: "best"}
			rows := []engine.Hold{claim(t, e, best), hold(t, e, id, seatsOf("B", 1, 10)...)}
			hold(t, e, id, seatsOf("C", 1, 10)...)
			requests := []engine.WaitRequest{
				{EventID: id, HolderID: "ann", Quantity: 10, Category: "stalls", IdempotencyKey: "ann"},
				{EventID: id, HolderID: "ben", Quantity: 10, Category: "circle", IdempotencyKey: "ben"},
			}
			parties := []engine.WaitlistEntry{wait(t, e, requests[0]), wait(t, e, requests[1])}

			noError(t, publish(t, e, id, rowsIn(c.rows...), c.renamed).Err)
			if again := claim(t, e, best); again.HoldID != rows[0].HoldID {
				t.Errorf("the retry of a claim has the hold %s", again.HoldID)
			}
			for i, p := range parties {
				if again := wait(t, e, requests[i]); again.EntryID != p.EntryID || again.Category != c.rows[i] || again.Ahead == nil || *again.Ahead != i {
					t.Fatalf("%s's retry returns %+v", p.HolderID, again)
				}
			}
			for i, p := range parties {
				noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: rows[i].HoldID}))
				p = entry(t, e, p.EntryID)
				if p.Status != engine.WaitOffered || !slices.Equal(readHold(t, e, p.HoldID).SeatIDs, rows[i].SeatIDs) {
					t.Errorf("%q are free, and the entry is %+v", rows[i].SeatIDs, p)
				}
			}
		})
	}
}

// TestNewRowGoesToThoseWhoWaitedForItsCategory, in the order in which they joined, under whichever name.
func TestNewRowGoesToThoseWhoWaitedForItsCategory(t *testing.T) {
	t.Parallel()
	e, id := onSmall(t, engine.EventSpec{})
	hold(t, e, id, seatIDs(3, 10)...)
	var parties []engine.WaitlistEntry
	for i, category := range []string{"circle", "stalls", "circle", "stalls"} {
		parties = append(parties, wait(t, e, engine.WaitRequest{EventID: id, HolderID: fmt.Sprint("party-", i), Quantity: 10, Category: category}))
	}
	noError(t, publish(t, e, id, rowsIn(slices.Repeat([]string{"circle"}, 5)...), map[string]string{"stalls": "circle"}).Err)
	for i, want := range []engine.WaitStatus{engine.WaitOffered, engine.WaitOffered, engine.WaitWaiting, engine.WaitWaiting} {
		wantEntry(t, e, "two new rows", parties[i], want)
	}
}

// TestSmallerChartStillServesTheBoxOffice: after a change of its chart, an event keeps the numbers of the removed seats.
func TestSmallerChartStillServesTheBoxOffice(t *testing.T) {
	t.Parallel()
	e := enginetest.Open(t)
	ctx := t.Context()
	numbered := func(seats int) *chart.Chart {
		return enginetest.Chart(enginetest.Layout{Seats: seats, Seat: func(i int, s *chart.Seat) { s.Number = strconv.Itoa(i%10 + 1) }})
	}
	putChart(t, e, "small", numbered(100))
	event := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2099-05-01", ChartID: "small"}))(t).EventID
	book(t, e, hold(t, e, event, seatsOf("A", 1, 10)...))
	noError(t, publish(t, e, event, numbered(10), nil).Err)

	if found := must(e.Bookings(ctx, engine.BookingQuery{EventID: event, Search: "row A, seat 3"}))(t); len(found.Items) != 1 {
		t.Errorf("the seat's label finds %d bookings", len(found.Items))
	}
	wait(t, e, engine.WaitRequest{EventID: event, HolderID: "ann", Quantity: 2})
}
