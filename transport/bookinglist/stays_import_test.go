package bookinglist

import (
	"bytes"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/response"
)

const reservations = "Booking,Guest,Room,Arrival,Departure,Total\n"

func (n *inn) sell(first, last string, seats ...string) string {
	hold := must(n.Hold(n.t.Context(), engine.HoldRequest{EventID: first, Through: last, SeatIDs: seats, HolderID: "guest"}))(n.t)
	return must(n.Book(n.t.Context(), engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"}))(n.t).BookingID
}

func TestImportedStayIsLikeASoldOne(t *testing.T) {
	n := openInn(t)
	ctx := t.Context()
	items := n.items(reservations + "R1,Ada,101,2030-05-03,2030-05-06,300.01\nR2,Ben,202,2030-05-01,2030-05-03,160.00")
	results := n.expect("imported imported", items...)
	ada := n.booking(results[0].BookingID)
	if ada.EventID != may(3) || ada.Through != may(5) || !ada.Imported || *ada.Amount != euros(300_01) || ticketsText(ada) != "03/101/Ada/10000 04/101/Ada/10000 05/101/Ada/10001" {
		t.Errorf("%+v", ada)
	}
	if got := n.taken(may(1), may(2), may(3), may(5), may(6)); got != "[1 1 1 1 0]" {
		t.Error(got)
	}
	if total := must(boxoffice.Of(n.Engine).Reports().Event(ctx, report.EventQuery{EventID: may(4)}))(t).Total; total.Tickets != 1 || total.Net != euros(100_00) {
		t.Errorf("the report of the second night: %+v", total)
	}
	feed := must(n.Feed(ctx, engine.FeedQuery{}))(t).Items
	if len(feed) != 2 || feed[0].Type != "booking.imported" {
		t.Errorf("%+v", feed)
	}
	if ben := must(n.Assign(ctx, engine.AssignRequest{BookingID: results[1].BookingID, Units: []string{"202"}}))(t); len(ben.Units) != 1 || ben.Metadata["room"] != "202" {
		t.Errorf("%+v", ben)
	}
	if _, err := n.CreateEvent(ctx, engine.EventSpec{VenueID: "inn", ChartID: "inn", Series: "inn", EventDate: "2030-05-04", ShowTime: "12:00", Timezone: "Europe/Vienna"}); err == nil {
		t.Error("an event was created during the stay")
	}

	// The reservation is found again, also with other dates, and also after it has changed here.
	if again := n.expect("exists exists", items...); again[0].BookingID != ada.BookingID {
		t.Errorf("%+v", again)
	}
	for _, dates := range []string{"2030-05-02,2030-05-06", "2030-05-04,2030-05-06", "2030-05-03,2030-05-07"} {
		n.expect("failed", n.items(reservations+"R1,Ada,103,"+dates+",1")...)
	}
	ada = must(n.CancelBooking(ctx, engine.CancelRequest{BookingID: ada.BookingID, EventIDs: []string{may(3)}}))(t)
	if ada.EventID != may(4) || *ada.ToReturn != euros(100_00) {
		t.Errorf("%+v", ada)
	}
	n.expect("exists exists", items...)
	n.expect("exists", n.items(reservations+"R1,Ada,101,2030-05-04,2030-05-06,1")...)

	if err := enginetest.Snapshot(n.Engine); err != nil {
		t.Error(err)
	}
	ada = must(n.CancelBooking(ctx, engine.CancelRequest{BookingID: ada.BookingID}))(t)
	if got := n.taken(may(3), may(4), may(5)); got != "[0 0 0]" || *ada.ToReturn != euros(300_01) {
		t.Errorf("%s %+v", got, ada)
	}
}

func TestFeeOfAnImportedStayOutlastsItsFirstNight(t *testing.T) {
	n := openInn(t)
	id := n.expect("imported", engine.ImportItem{
		EventID: may(3), Through: may(4), SeatIDs: []string{"101"}, OrderReference: "R1", Amount: new(euros(185_00)),
		Tickets: []engine.ImportTicket{{SeatID: "101", Amount: new(euros(90_00))}},
	})[0].BookingID
	for _, step := range []struct {
		nights []string
		owed   int64
	}{{[]string{may(3)}, 90_00}, {nil, 185_00}} {
		if b := must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, EventIDs: step.nights}))(t); *b.ToReturn != euros(step.owed) {
			t.Errorf("after %v: %v", step.nights, b.ToReturn)
		}
	}
}

func TestOrderIsImportedWholeOrNotAtAll(t *testing.T) {
	n := openInn(t)
	n.sell(may(2), may(2), "101")
	results := n.expect("failed", n.items("order,event_id,seat_id\nR1,inn:2030-05-01,101\nR1,inn:2030-05-02,101\nR1,inn:2030-05-03,101")...)
	if got := n.taken(may(1), may(2), may(3)); got != "[0 1 0]" || !errors.Is(results[0].Err, engine.ErrSeatsUnavailable) {
		t.Errorf("%s %v", got, results[0].Err)
	}

	// The refused order keeps no seat from the next one.
	item := func(reference, eventID string) engine.ImportItem {
		return engine.ImportItem{OrderReference: reference, EventID: eventID, SeatIDs: []string{"101"}}
	}
	n.expect("failed imported failed imported", item("R2", legs[0]), item("R3", legs[0]), item("R2", may(2)), item("R3", may(9)))
	n.expect("failed failed", item("R4", legs[1]), item("R4", "nowhere:2030-05-01"))
	n.expect("exists imported exists", item("R3", legs[0]), item("R3", may(15)), item("R3", may(9)))
	if got := n.taken(legs[0], legs[1], may(9), may(15)); got != "[1 0 1 1]" {
		t.Error(got)
	}
}

// Two orders want the same seats of events in several groups. Whichever wins, neither is imported in part.
func TestCompetingOrdersStayWhole(t *testing.T) {
	n := openInn(t)
	for round := range 8 {
		var events []string
		for i := range 4 {
			events = append(events, n.create(engine.EventSpec{VenueID: fmt.Sprintf("hall%d-%d", round, i), EventDate: "2030-06-01"}))
		}
		var results [2][]engine.ImportResult
		var errs [2]error
		var both sync.WaitGroup
		for order := range 2 {
			var items []engine.ImportItem
			for i := range events {
				items = append(items, engine.ImportItem{OrderReference: fmt.Sprint(order), EventID: events[i^(3*order)], SeatIDs: []string{"101"}})
			}
			both.Go(func() {
				results[order], errs[order] = n.ImportBookings(t.Context(), engine.ImportRequest{Items: items})
			})
		}
		both.Wait()
		want := "[0 0 0 0]"
		for order := range 2 {
			for _, r := range must(results[order], errs[order])(t) {
				if r.Status != results[order][0].Status {
					t.Fatalf("%+v", results[order])
				}
				if r.Status == engine.ImportDone {
					want = "[1 1 1 1]"
				}
			}
		}
		if got := n.taken(events...); got != want {
			t.Errorf("%s are taken: %+v", got, results)
		}
	}
}

func TestInvalidStaysAreRejected(t *testing.T) {
	n := openInn(t)
	room := []string{"101"}
	for _, item := range []engine.ImportItem{
		{Through: may(2)},
		{Through: legs[0]},
		{LaterNights: []engine.ImportNight{{EventID: legs[0], SeatIDs: room}}},
		{LaterNights: []engine.ImportNight{{EventID: may(3), SeatIDs: room}}},
		{LaterNights: []engine.ImportNight{{EventID: may(4)}}},
		{Through: may(5), LaterNights: []engine.ImportNight{{EventID: may(4), SeatIDs: room}}},
		{Through: may(4), Tickets: []engine.ImportTicket{{EventID: may(5), SeatID: "101"}}},
	} {
		item.EventID = may(3)
		item.SeatIDs = room
		item.OrderReference = "R1"
		if _, ok := errors.AsType[*engine.InvalidError](n.expect("failed", item)[0].Err); !ok {
			t.Errorf("%+v is not invalid", item)
		}
	}
}

func (n *inn) export(media, eventID string, ids ...string) string {
	var file bytes.Buffer
	w := must(exports.Bookings(exports.Format{Media: media}, &file, exports.Selection{
		EventID: eventID, Event: func(id string) (engine.Event, error) { return n.Event(n.t.Context(), id) },
	}))(n.t)
	for _, id := range ids {
		if err := w.Write([]engine.Booking{n.booking(id)}); err != nil {
			n.t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		n.t.Fatal(err)
	}
	return file.String()
}

func TestOwnExportComesBackAsItLeft(t *testing.T) {
	n := openInn(t)
	ids := []string{n.sell(may(1), may(5), "101", "102"), n.sell(may(6), may(6), "101"), n.sell(legs[0], legs[2], "103")}
	must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: ids[0], EventIDs: []string{may(3)}}))(t)
	must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: ids[0], EventIDs: []string{may(1)}, SeatIDs: []string{"102"}}))(t)
	must(n.MoveBooking(t.Context(), engine.MoveRequest{BookingID: ids[0], EventIDs: []string{may(5)}, Seats: map[string]string{"101": "103"}}))(t)
	withFee := engine.ImportItem{
		EventID: may(8), Through: may(9), Areas: []engine.AreaRequest{{AreaID: "double", Quantity: 1}}, OrderReference: "R1", Amount: new(euros(185_00)),
		Tickets: []engine.ImportTicket{{AreaID: "double", Name: "Ada", Amount: new(euros(90_00))}},
	}
	noSpan := engine.ImportItem{EventID: may(11), SeatIDs: []string{"101"}, LaterNights: []engine.ImportNight{{EventID: may(12), SeatIDs: []string{"101"}}}, OrderReference: "R2", Amount: new(euros(50_00))}
	for _, r := range n.expect("imported imported", withFee, noSpan) {
		ids = append(ids, r.BookingID)
	}

	describe := func(b engine.Booking) string {
		return fmt.Sprint(b.EventID, b.Through, b.Ledger.Net, " ", ticketsText(b))
	}
	for _, media := range []string{response.TypeCSV, response.TypeXLSX} {
		other := openInn(t)
		file := n.export(media, "", ids...)
		for i, r := range other.expect("imported imported imported imported imported", other.items(file)...) {
			if got, want := describe(other.booking(r.BookingID)), describe(n.booking(ids[i])); got != want {
				t.Errorf("%s:\n got %s\nwant %s", media, got, want)
			}
		}
		n.expect("failed failed failed exists exists", n.items(file)...)
	}

	// The export of one event has only that night, so the exports of all nights must be joined.
	other := openInn(t)
	joined := other.expect("imported", other.items(n.export(response.TypeCSV, may(8), ids[3])+n.export(response.TypeCSV, may(9), ids[3]))...)
	if got, want := describe(other.booking(joined[0].BookingID)), describe(n.booking(ids[3])); got != want {
		t.Errorf("joined exports:\n got %s\nwant %s", got, want)
	}
	if got := n.describe(n.export(response.TypeCSV, may(2), ids[0]), Options{}); got != "!2" {
		t.Errorf("one night of a stay: %s", got)
	}
}
