package transport

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
)

// manyBookings returns n bookings in pages of the requested size.
func manyBookings(n int) func(engine.BookingQuery) (engine.BookingPage, error) {
	return func(q engine.BookingQuery) (engine.BookingPage, error) {
		from := 0
		_, _ = fmt.Sscan(q.After, &from)
		var page engine.BookingPage
		for i := from; i < min(n, from+max(q.Limit, 1)); i++ {
			page.Items = append(page.Items, engine.Booking{
				BookingID: fmt.Sprint("book_", i), EventID: testEventID, HolderID: "ann", PaymentID: "pay_1", PaymentMethod: "sandbox",
				PaymentStatus: engine.PaymentCaptured, Status: engine.BookingBooked, BookedAt: time.Date(2030, 1, 2, 3, 4, 5, 6e6, time.FixedZone("", 3600)),
				Tickets: []engine.Ticket{
					{TicketID: "tick_a", EventID: testEventID, SeatID: "s1", Section: "=cmd|' /C calc'!A0", Row: "-1", Number: "+1", Category: "@gold", Price: &engine.Money{Amount: 5000, Currency: "EUR"}},
					{TicketID: "tick_b", EventID: testEventID, AreaID: "pit"},
				},
			})
		}
		if end := from + len(page.Items); end < n {
			page.Next = fmt.Sprint(end)
		}
		return page, nil
	}
}

func TestBookingsAreListed(t *testing.T) {
	h := newServer(t, withFaults)
	const list = "/v1/bookings?event_id=" + testEventID
	h.get(list).is(200).equals(`{"items":[]}` + "\n")
	h.get(list+"&format=ndjson").is(200).hasHeader("Content-Type", "application/x-ndjson").equals("")
	h.get(list+"&format=csv").is(200).hasHeader("Content-Type", "text/csv; charset=utf-8; header=present").occurs("\n", 1)

	for _, seat := range []string{"s0", "s1", "s2"} {
		h.book(seat)
	}
	next := h.get(list+"&holder_id=ann&status=booked&limit=2").is(200).count("items", 2).hasHeader("Vary", "*").str("next")
	h.asked("Bookings", engine.BookingQuery{EventID: testEventID, HolderID: "ann", Status: "booked", Limit: 2})
	h.get(list+"&holder_id=ann&status=booked&after="+url.QueryEscape(next)).is(200).count("items", 1).field("next", nil)
	h.asked("Bookings", engine.BookingQuery{EventID: testEventID, HolderID: "ann", Status: "booked", After: next})
	h.get("/v1/bookings", "Usher-Holder: ann").is(200).count("items", 3)
	if rows := csvOf(h.get("/v1/bookings?holder_id=ann&format=csv")); len(rows) != 4 || rows[1][10] != "s0" || rows[1][16] != "5000" {
		t.Errorf("ann's tickets: %q", rows)
	}
	h.get(list+"&holder_id=bob", "Usher-Holder: ann").fails(400, "bad_request")
	h.get(list, "Accept: image/png").fails(406, "not_acceptable")
}

// csvOf returns the rows of a successful response in CSV.
func csvOf(a reply) [][]string {
	a.t.Helper()
	a.is(200).require(strings.HasPrefix(a.header.Get("Content-Type"), "text/csv"), "want CSV")
	return must(csv.NewReader(bytes.NewReader(a.body)).ReadAll())
}

func TestAllBookingsAsNDJSON(t *testing.T) {
	h := newServer(t, withFaults)
	h.faults.stub("Bookings", manyBookings(2*exportPage+1))
	n := 0
	for line := range bytes.Lines(h.get("/v1/bookings?event_id=e", "Accept: application/x-ndjson").is(200).body) {
		var b engine.Booking
		if err := json.Unmarshal(line, &b); err != nil || b.BookingID != fmt.Sprint("book_", n) || len(b.Tickets) != 2 {
			t.Fatalf("line %d: %v %+v", n, err, b)
		}
		n++
	}
	if pages := len(h.faults.take("Bookings")); n != 2*exportPage+1 || pages != 3 {
		t.Errorf("%d bookings in %d pages", n, pages)
	}
}

func TestAllTicketsAsCSV(t *testing.T) {
	h := newServer(t, withFaults)
	h.faults.stub("Bookings", func(q engine.BookingQuery) (engine.BookingPage, error) {
		page, err := manyBookings(2)(q)
		at := time.Date(2030, 1, 3, 0, 0, 0, 0, time.UTC)
		page.Items[1].Tickets = nil
		page.Items[1].Status = engine.BookingCancelled
		page.Items[1].CancelledAt = &at
		page.Items[1].HolderID = "\tann, \"the\" first"
		page.Items[0].Tickets[0].TicketType = "child"
		page.Items[0].Tickets[0].CheckedInAt = &at
		page.Items[0].Names = map[string]string{"s1": "=Ann"}
		page.Items[1].Imported = true
		page.Items[1].OrderDetails = engine.OrderDetails{OrderReference: "+7", Email: "a@b.test", Metadata: map[string]any{"note": "\x1b\u009bä"}}
		return page, err
	})
	a := h.get("/v1/bookings?event_id="+testEventID, "Accept: text/csv").hasHeader("Content-Type", "text/csv; charset=utf-8; header=present")
	a.require(strings.Contains(a.header.Get("Content-Disposition"), "bookings.csv"), "want a file name")
	want := [][]string{
		{
			"booking_id", "event_id", "holder_id", "status", "payment_status", "payment_method", "payment_id", "booked_at", "cancelled_at",
			"ticket_id", "seat_id", "area_id", "section", "row", "number", "category", "price", "currency", "price_text",
			"ticket_type", "name", "order_reference", "email", "metadata", "imported", "checked_in_at",
		},
		{"book_0", testEventID, "ann", "booked", "captured", "sandbox", "pay_1", "2030-01-02T02:04:05.006Z", "", "tick_a", "s1", "", "'=cmd|' /C calc'!A0", "'-1", "'+1", "'@gold", "5000", "EUR", "50.00 EUR", "child", "'=Ann", "", "", "", "", "2030-01-03T00:00:00Z"},
		{"book_0", testEventID, "ann", "booked", "captured", "sandbox", "pay_1", "2030-01-02T02:04:05.006Z", "", "tick_b", "", "pit", "", "", "", "", "", "", "", "", "", "", "", "", "", ""},
		{"book_1", testEventID, "'\tann, \"the\" first", "cancelled", "captured", "sandbox", "pay_1", "2030-01-02T02:04:05.006Z", "2030-01-03T00:00:00Z", "", "", "", "", "", "", "", "", "", "", "", "", "'+7", "a@b.test", `{"note":"\u001b\u009bä"}`, "true", ""},
	}
	rows := csvOf(a)
	for i := range rows {
		rows[i] = rows[i][:len(want[0])] // package exports tests the ledger's columns, which follow
	}
	if !reflect.DeepEqual(rows, want) {
		t.Errorf("got  %q\nwant %q", rows, want)
	}
}

// TestTicketsOfOneNight checks that a booking of several nights is in the list of each night, with the tickets of that
// night.
func TestTicketsOfOneNight(t *testing.T) {
	h := newServer(t, withFaults)
	h.faults.stub("Bookings", func(engine.BookingQuery) (engine.BookingPage, error) {
		return engine.BookingPage{Items: []engine.Booking{{
			BookingID: "book_1", EventID: "hall:2030-05-01", Tickets: []engine.Ticket{
				{TicketID: "tick_a", EventID: "hall:2030-05-01"}, {TicketID: "tick_b", EventID: "hall:2030-05-02"}, {TicketID: "tick_c", EventID: "hall:2030-05-02"},
			},
		}, {BookingID: "book_2", EventID: "hall:2030-05-01", Status: engine.BookingCancelled}}}, nil
	})
	for query, want := range map[string]string{
		"event_id=hall:2030-05-01": "hall:2030-05-01 tick_a, hall:2030-05-01 ",
		"event_id=hall:2030-05-02": "hall:2030-05-02 tick_b, hall:2030-05-02 tick_c, hall:2030-05-02 ",
		"holder_id=ann":            "hall:2030-05-01 tick_a, hall:2030-05-02 tick_b, hall:2030-05-02 tick_c, hall:2030-05-01 ",
	} {
		var got []string
		for _, row := range csvOf(h.get("/v1/bookings?format=csv&" + query))[1:] {
			got = append(got, row[1]+" "+row[9])
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
}

func TestFailedExportLooksIncomplete(t *testing.T) {
	h := newServer(t, withFaults)
	const export = "/v1/bookings?event_id=e&format=csv"
	h.faults.stub("Bookings", func(q engine.BookingQuery) (engine.BookingPage, error) {
		if q.After == fmt.Sprint(5*exportPage) {
			return engine.BookingPage{}, engine.ErrNoQuorum
		}
		return manyBookings(10 * exportPage)(q)
	})
	h.checkCutOff(export)
	h.faults.fail("Bookings", engine.ErrNoQuorum) // before the first byte
	h.get(export).fails(503, "no_quorum")
}

// checkCutOff checks that a response begins, and that the client sees that it is incomplete.
func (h *testServer) checkCutOff(path string) {
	h.Helper()
	if a, err := h.try("GET", path, nil); err == nil || len(a.body) == 0 {
		h.Errorf("GET %s: %d bytes and the error %v", path, len(a.body), err)
	}
}

func TestExportsAreBounded(t *testing.T) {
	h := newServer(t, withFaults, config(func(c *Config) { c.Limits.Exports = 1 }))
	export := func() reply { return h.get("/v1/bookings?format=csv&event_id=" + testEventID) }
	entered, release := h.faults.stall("Bookings")
	first := later(export)
	<-entered
	export().fails(503, "overloaded")
	release()
	(<-first).is(200)
}

func TestTheFeed(t *testing.T) {
	h := newServer(t, withFaults)
	for _, path := range []string{"/v1/feed", "/v1/feed?after="} { // both start at the beginning
		h.get(path).is(200).count("items", 0).present("next").field("more", false)
		h.asked("Feed", engine.FeedQuery{})
	}
	start := h.get("/v1/feed").str("next")
	var bookings []reply
	for _, seat := range []string{"s0", "s2", "s4"} {
		bookings = append(bookings, h.settled(h.book(seat)))
	}
	a := h.get("/v1/feed?limit=2&wait_seconds=30&after="+start).is(200).count("items", 2).field("more", true).
		field("items.0.data.booking_id", bookings[0].at("booking_id"))
	a.require(strings.HasSuffix(a.str("items.0.timestamp"), "Z"), "want the timestamp in UTC")
	h.asked("Feed", engine.FeedQuery{After: start, Limit: 2, Wait: 30 * time.Second})
	h.get("/v1/feed?limit=2", "Accept: application/x-ndjson").is(200).
		hasHeader("Usher-Next", a.str("next")).hasHeader("Link", "</v1/feed?after="+a.str("next")+`&limit=2>; rel="next"`).occurs("\n", 2)

	end := h.get("/v1/feed").count("items", 3).str("next")
	h.delete("/v1/bookings/" + bookings[0].str("booking_id")).is(200)
	h.get("/v1/feed?wait_seconds=10&after="+end).is(200).count("items", 1).field("items.0.data.status", "cancelled")

	h.get("/v1/feed?after=nowhere").invalid("after")
	h.get("/v1/feed", "Usher-Holder: ann").fails(403, "forbidden")
	h.get("/v1/feed", "Accept: text/csv").fails(406, "not_acceptable")
	h.faults.stub("Feed", func(engine.FeedQuery) (engine.FeedPage, error) {
		return engine.FeedPage{Next: end}, engine.ErrFeedReset
	})
	h.get("/v1/feed?after="+start).fails(410, "feed_reset").hasHeader("Usher-Next", "")
}

func TestWaitingForTheFeedIsBoundedAndEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, config(func(c *Config) { c.Limits.FeedWaits = 1 }))
		first := later(func() reply { return h.get("/v1/feed?wait_seconds=30") })
		synctest.Wait()
		h.get("/v1/feed?wait_seconds=1").fails(503, "overloaded")
		h.get("/v1/feed?wait_seconds=0").is(200)
		h.server.Close()
		(<-first).fails(503, "closing")
	})
}
