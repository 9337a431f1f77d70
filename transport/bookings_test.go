package transport

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/enginetest"
)

var badBookingCalls = []badCall{
	{"GET", "/v1/bookings", ``, "event_id"},
	{"GET", "/v1/bookings?event_id=", ``, "event_id"},
	{"GET", "/v1/bookings?event_id=e&status=paid", ``, "status"},
	{"GET", "/v1/bookings?event_id=e&limit=1001", ``, "limit"},
	{"GET", "/v1/bookings?event_id=e&format=xlsx", ``, "format"},
	{"GET", "/v1/bookings?event_id=e&format=csv&limit=5", ``, "limit"},
	{"GET", "/v1/bookings?event_id=e&page=2", ``, "page"},
	{"GET", "/v1/bookings?event_id=e&consistency=eventual", ``, "consistency"},
	{"GET", "/v1/bookings?holder_id=a%0Ab", ``, "holder_id"},
	{"GET", "/v1/bookings/book_1?holder=ann", ``, "holder"},
	{"GET", "/v1/bookings/book_1?holder_id=", ``, "holder_id"},
	{"DELETE", "/v1/bookings/book_1?seat_ids=s1", ``, "seat_ids"},
	{"POST", "/v1/bookings/book_1/cancel", `{"seat_ids":[]}`, "seat_ids"},
	{"POST", "/v1/bookings/book_1/cancel", `{"seat_ids":["s1",2]}`, "seat_ids[1]"},
	{"POST", "/v1/bookings/book_1/cancel", `{"areas":[]}`, "areas"},
	{"POST", "/v1/bookings/book_1/cancel", `{"areas":[{"area_id":"pit","quantity":0}]}`, "areas[0].quantity"},
	{"POST", "/v1/bookings/book_1/cancel", `{"seats":["s1"]}`, "seats"},
	{"POST", "/v1/bookings/book_1/cancel?holder_id=ann", `{"holder_id":"bob"}`, "holder_id"},
	{"POST", "/v1/bookings/book_1/cancel?all=1", `{}`, "all"},
	{"GET", "/v1/feed?wait_seconds=31", ``, "wait_seconds"},
	{"GET", "/v1/feed?limit=0", ``, "limit"},
	{"GET", "/v1/feed?since=x", ``, "since"},
}

// book sells seats to ann. It returns the hold's id and the booking's path.
func (h *testServer) book(seats ...string) (holdID, path string) {
	h.Helper()
	holdID = h.want(h.call("POST", "/v1/reservations", reservation(seats...)), 201, "").json["hold_id"].(string)
	a := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, holdID)), 201, "")
	return holdID, "/v1/bookings/" + a.json["booking_id"].(string)
}

func TestOnlyThePayerGetsTheNextStep(t *testing.T) {
	h := newTestServer(t, 20)
	hold := h.call("POST", "/v1/reservations", reservation("s1")).json["hold_id"].(string)
	h.fake.BookErr = &engine.PaymentPendingError{Next: json.RawMessage(`{"client_secret":"x"}`)}
	h.fake.Holds[hold].Status = engine.HoldPaying
	h.fake.Holds[hold].Payment = &engine.HoldPayment{Status: engine.HoldPaymentPending, Method: "sandbox", Next: json.RawMessage(`{"stray":1}`)}
	a := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, hold)), 202, "")
	if got := fmt.Sprint(a.json["status"], " ", a.json["payment"]); got != "paying map[method:sandbox next:map[client_secret:x] status:pending]" {
		t.Errorf("the payer is told %s", got)
	}
	a = h.want(h.call("GET", "/v1/reservations/"+hold, ""), 200, "")
	if got := fmt.Sprint(a.json["payment"]); got != "map[method:sandbox status:pending]" {
		t.Errorf("everybody is told %s", got)
	}
}

func TestOnlyItsHolderSeesABooking(t *testing.T) {
	h := newTestServer(t, 20)
	_, path := h.book("s1", "s2", "s3")
	for _, c := range []struct {
		method, query, body string
		headers             []string
	}{
		{"GET", "?holder_id=bob", "", nil},
		{"GET", "", "", []string{"Usher-Holder: bob"}},
		{"DELETE", "?holder_id=bob", "", nil},
		{"DELETE", "", "", []string{"Usher-Holder: bob"}},
		{"POST", "/cancel", `{"holder_id":"bob"}`, nil},
		{"POST", "/cancel?holder_id=bob", `{"seat_ids":["s1"]}`, nil},
		{"POST", "/cancel", `{}`, []string{"Usher-Holder: bob"}},
	} {
		h.want(h.call(c.method, path+c.query, c.body, c.headers...), 404, "unknown_booking")
	}
	a := h.want(h.call("GET", path+"?holder_id=bob", "", "Usher-Holder: ann"), 400, "bad_request")
	if a.json["field"] != "holder_id" {
		t.Errorf("two holders: %s", a.body)
	}
	h.want(h.call("GET", path, "", "Usher-Holder: "+strings.Repeat("x", 129)), 400, "bad_request")
	if len(h.fake.Cancelled) != 0 {
		t.Fatalf("cancelled for another: %+v", h.fake.Cancelled)
	}
	for _, query := range []string{"", "?holder_id=ann", "?consistency=leader&holder_id=ann"} {
		h.want(h.call("GET", path+query, ""), 200, "")
	}
	for holder, want := range map[string]string{"ann": "200", "bob": "404"} {
		a := h.want(h.call("POST", "/v1/batch", fmt.Sprintf(`{"calls":[{"call":"GET %s","headers":{"Usher-Holder":%q}}]}`, path, holder)), 200, "")
		if got := fmt.Sprint(a.json["answers"].([]any)[0].(map[string]any)["status"]); got != want {
			t.Errorf("in a batch for %s: %s", holder, a.body)
		}
	}
	h.want(h.call("DELETE", path+"?holder_id=ann", "", "Usher-Holder: ann"), 200, "")
}

// TestHoldersInTheHeader checks that a name with non-ASCII letters can be sent as RFC 8187 text, and is the same name
// in every Unicode form.
func TestHoldersInTheHeader(t *testing.T) {
	h := newTestServer(t, 20)
	a := h.want(h.call("POST", "/v1/reservations", `{"event_id":"`+enginetest.EventID+`","seat_ids":["s1"],"holder_id":"Åsa O'Hara"}`), 201, "")
	a = h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, a.json["hold_id"])), 201, "")
	path := "/v1/bookings/" + a.json["booking_id"].(string)
	for _, own := range []string{"UTF-8''%C3%85sa%20O%27Hara", "utf-8'sv'A%CC%8Asa O'Hara"} {
		h.want(h.call("GET", path, "", "Usher-Holder: "+own), 200, "")
		h.want(h.call("GET", path+"?holder_id=%C3%85sa+O%27Hara", "", "Usher-Holder: "+own), 200, "")
	}
	for _, other := range []string{"Asa O'Hara", "UTF-8''Asa", "UTF-8'", "UTF-16''%C3%85sa%20O%27Hara", "%C3%85sa%20O%27Hara"} {
		h.want(h.call("GET", path, "", "Usher-Holder: "+other), 404, "unknown_booking")
	}
	for bad, why := range map[string]string{
		"Åsa": "send it as RFC 8187 text, such as UTF-8''%C3%85sa", "UTF-8''%C3": "position 1", "UTF-8''%zz": `invalid URL escape "%zz"`, "UTF-8''": "is required", "UTF-8''a%00": "U+0000",
		"UTF-8''" + strings.Repeat("%E9%BE%8D", 129): "has 129 characters",
	} {
		a := h.want(h.call("GET", path, "", "Usher-Holder: "+bad), 400, "bad_request")
		if detail := fmt.Sprint(a.json["detail"]); a.json["field"] != "Usher-Holder" || !strings.Contains(detail, why) {
			t.Errorf("%s: %s", bad, a.body)
		}
	}
	h.want(h.call("GET", path, "", "Usher-Holder: UTF-8''"+strings.Repeat("%E9%BE%8D", 128)), 404, "unknown_booking")
}

func TestSomeSeatsAreCancelled(t *testing.T) {
	h := newTestServer(t, 20)
	_, path := h.book("s1", "s2", "s3")
	a := h.want(h.call("POST", path+"/cancel", `{"seat_ids":["s2"],"areas":[{"area_id":"pit","quantity":2}],"holder_id":"ann"}`, "Idempotency-Key: c1"), 200, "")
	if got := fmt.Sprint(a.json["status"], a.json["seat_ids"]); got != "booked[s1 s3]" {
		t.Errorf("left are %s", got)
	}
	asked := h.fake.Cancelled[0]
	if fmt.Sprint(asked.SeatIDs, asked.Areas, " ", asked.IdempotencyKey) != "[s2] [{pit 2}] c1" {
		t.Errorf("the engine was asked %+v", asked)
	}
	a = h.want(h.call("POST", path+"/cancel", `{"seat_ids":["s2"]}`), 400, "bad_request")
	if a.json["field"] != "seat_ids" {
		t.Errorf("a seat that is not the booking's: %s", a.body)
	}
	if a := h.want(h.call("POST", path+"/cancel", `{}`), 200, ""); a.json["status"] != "cancelled" {
		t.Errorf("without lists: %s", a.body)
	}
	h.want(h.call("GET", path+"/cancel", ""), 405, "method_not_allowed")
}

// manyBookings returns n bookings in pages of the requested size.
func manyBookings(n int) func(engine.BookingQuery) (engine.BookingPage, error) {
	return func(q engine.BookingQuery) (engine.BookingPage, error) {
		from := 0
		_, _ = fmt.Sscan(q.After, &from)
		var page engine.BookingPage
		for i := from; i < min(n, from+max(q.Limit, 1)); i++ {
			page.Items = append(page.Items, engine.Booking{
				BookingID: fmt.Sprint("book_", i), EventID: enginetest.EventID, HolderID: "ann", PaymentID: "pay_1", PaymentMethod: "sandbox",
				PaymentStatus: engine.PaymentCaptured, Status: engine.BookingBooked, BookedAt: time.Date(2030, 1, 2, 3, 4, 5, 6e6, time.FixedZone("", 3600)),
				Tickets: []engine.Ticket{
					{TicketID: "tick_a", EventID: enginetest.EventID, SeatID: "s1", Section: "=cmd|' /C calc'!A0", Row: "-1", Number: "+1", Category: "@gold", Price: &engine.Money{Amount: 5000, Currency: "EUR"}},
					{TicketID: "tick_b", EventID: enginetest.EventID, AreaID: "pit"},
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
	h := newTestServer(t, 4)
	h.fake.Page = manyBookings(3)
	a := h.want(h.call("GET", "/v1/bookings?event_id=e&holder_id=ann&status=booked&limit=2", ""), 200, "")
	if items := a.json["items"].([]any); len(items) != 2 || a.json["next"] != "2" || a.header.Get("Vary") != "Accept" {
		t.Errorf("a page: %s", a.body)
	}
	if got := h.fake.Lists.Bookings[0]; got != (engine.BookingQuery{EventID: "e", HolderID: "ann", Status: "booked", Limit: 2}) {
		t.Errorf("the engine was asked %+v", got)
	}
	h.want(h.call("GET", "/v1/bookings?after=2", "", "Usher-Holder: ann"), 200, "")
	if got := h.fake.Lists.Bookings[1]; got != (engine.BookingQuery{HolderID: "ann", After: "2"}) {
		t.Errorf("the engine was asked %+v", got)
	}
	h.want(h.call("GET", "/v1/bookings?event_id=e&holder_id=bob", "", "Usher-Holder: ann"), 400, "bad_request")
	h.want(h.call("GET", "/v1/bookings?event_id=e", "", "Accept: image/png"), 406, "not_acceptable")
	h.fake.Page = manyBookings(0)
	if a := h.want(h.call("GET", "/v1/bookings?event_id=e", ""), 200, ""); string(a.body) != `{"items":[]}`+"\n" {
		t.Errorf("an empty page: %s", a.body)
	}
	for _, format := range []string{"ndjson", "csv"} {
		a := h.want(h.call("GET", "/v1/bookings?event_id=e&format="+format, ""), 200, "")
		if kind := a.header.Get("Content-Type"); !strings.HasPrefix(kind, map[string]string{"ndjson": "application/x-ndjson", "csv": "text/csv"}[format]) || bytes.Count(a.body, []byte("\n")) > 1 {
			t.Errorf("an empty list is %q %q", kind, a.body)
		}
	}
}

func TestAllBookingsAsNDJSON(t *testing.T) {
	h := newTestServer(t, 4)
	h.fake.Page = manyBookings(2*exportPage + 1)
	a := h.want(h.call("GET", "/v1/bookings?event_id=e", "", "Accept: application/x-ndjson"), 200, "")
	lines := json.NewDecoder(bytes.NewReader(a.body))
	n := 0
	for ; ; n++ {
		var b engine.Booking
		if err := lines.Decode(&b); errors.Is(err, io.EOF) {
			break
		} else if err != nil || b.BookingID != fmt.Sprint("book_", n) || len(b.Tickets) != 2 {
			t.Fatalf("line %d: %v %+v", n, err, b)
		}
	}
	if n != 2*exportPage+1 || len(h.fake.Lists.Bookings) != 3 {
		t.Errorf("%d bookings in %d pages", n, len(h.fake.Lists.Bookings))
	}
}

func TestAllTicketsAsCSV(t *testing.T) {
	h := newTestServer(t, 4)
	h.fake.Page = func(q engine.BookingQuery) (engine.BookingPage, error) {
		page, err := manyBookings(2)(q)
		at := time.Date(2030, 1, 3, 0, 0, 0, 0, time.UTC)
		page.Items[1].Tickets, page.Items[1].Status, page.Items[1].CancelledAt = nil, engine.BookingCancelled, &at
		page.Items[1].HolderID = "\tann, \"the\" first"
		page.Items[0].Tickets[0].TicketType, page.Items[0].Tickets[0].CheckedInAt, page.Items[0].Names = "child", &at, map[string]string{"s1": "=Ann"}
		page.Items[1].Imported, page.Items[1].OrderDetails = true, engine.OrderDetails{OrderReference: "+7", Email: "a@b.test", Metadata: map[string]any{"note": "\x1b\u009bä"}}
		return page, err
	}
	a := h.want(h.call("GET", "/v1/bookings?event_id="+enginetest.EventID, "", "Accept: text/csv"), 200, "")
	rows, err := csv.NewReader(bytes.NewReader(a.body)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	want := [][]string{
		{
			"booking_id", "event_id", "holder_id", "status", "payment_status", "payment_method", "payment_id", "booked_at", "cancelled_at",
			"ticket_id", "seat_id", "area_id", "section", "row", "number", "category", "price", "currency", "price_text",
			"ticket_type", "name", "order_reference", "email", "metadata", "imported", "checked_in_at",
		},
		{"book_0", enginetest.EventID, "ann", "booked", "captured", "sandbox", "pay_1", "2030-01-02T02:04:05.006Z", "", "tick_a", "s1", "", "'=cmd|' /C calc'!A0", "'-1", "'+1", "'@gold", "5000", "EUR", "50.00 EUR", "child", "'=Ann", "", "", "", "", "2030-01-03T00:00:00Z"},
		{"book_0", enginetest.EventID, "ann", "booked", "captured", "sandbox", "pay_1", "2030-01-02T02:04:05.006Z", "", "tick_b", "", "pit", "", "", "", "", "", "", "", "", "", "", "", "", "", ""},
		{"book_1", enginetest.EventID, "'\tann, \"the\" first", "cancelled", "captured", "sandbox", "pay_1", "2030-01-02T02:04:05.006Z", "2030-01-03T00:00:00Z", "", "", "", "", "", "", "", "", "", "", "", "", "'+7", "a@b.test", `{"note":"\u001b\u009bä"}`, "true", ""},
	}
	if fmt.Sprintf("%q", rows) != fmt.Sprintf("%q", want) {
		t.Errorf("got  %q\nwant %q", rows, want)
	}
	if a.header.Get("Content-Type") != "text/csv; charset=utf-8; header=present" || !strings.Contains(a.header.Get("Content-Disposition"), "bookings.csv") {
		t.Errorf("headers %v", a.header)
	}
}

// TestTicketsOfOneNight checks that a booking of several nights is in the list of each night, with the tickets of that
// night.
func TestTicketsOfOneNight(t *testing.T) {
	h := newTestServer(t, 4)
	h.fake.Page = func(engine.BookingQuery) (engine.BookingPage, error) {
		return engine.BookingPage{Items: []engine.Booking{{
			BookingID: "book_1", EventID: "hall:2030-05-01", Tickets: []engine.Ticket{
				{TicketID: "tick_a", EventID: "hall:2030-05-01"}, {TicketID: "tick_b", EventID: "hall:2030-05-02"}, {TicketID: "tick_c", EventID: "hall:2030-05-02"},
			},
		}, {BookingID: "book_2", EventID: "hall:2030-05-01", Status: engine.BookingCancelled}}}, nil
	}
	for query, want := range map[string]string{
		"event_id=hall:2030-05-01": "hall:2030-05-01 tick_a, hall:2030-05-01 ",
		"event_id=hall:2030-05-02": "hall:2030-05-02 tick_b, hall:2030-05-02 tick_c, hall:2030-05-02 ",
		"holder_id=ann":            "hall:2030-05-01 tick_a, hall:2030-05-02 tick_b, hall:2030-05-02 tick_c, hall:2030-05-01 ",
	} {
		a := h.want(h.call("GET", "/v1/bookings?format=csv&"+query, ""), 200, "")
		rows, err := csv.NewReader(bytes.NewReader(a.body)).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, row := range rows[1:] {
			got = append(got, row[1]+" "+row[9])
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
}

func TestFailedExportLooksIncomplete(t *testing.T) {
	h := newTestServer(t, 4)
	for _, pages := range []int{0, 5} { // fails before the first byte, and after it
		left := pages
		h.fake.Page = func(q engine.BookingQuery) (engine.BookingPage, error) {
			if left--; left < 0 {
				return engine.BookingPage{}, engine.ErrNoQuorum
			}
			return manyBookings(10 * exportPage)(q)
		}
		if pages == 0 {
			h.want(h.call("GET", "/v1/bookings?event_id=e&format=csv", ""), 503, "no_quorum")
			continue
		}
		res, err := http.Get(h.http.URL + "/v1/bookings?event_id=e&format=csv")
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		if body, err := io.ReadAll(res.Body); err == nil || len(body) == 0 {
			t.Errorf("%d bytes and no error", len(body))
		}
	}
}

func TestExportsAreBounded(t *testing.T) {
	h := newTestServer(t, 4, func(c *Config) { c.Limits.Exports = 1 })
	inside, leave := make(chan struct{}), make(chan struct{})
	h.fake.Page = func(engine.BookingQuery) (engine.BookingPage, error) {
		inside <- struct{}{}
		<-leave
		return engine.BookingPage{}, nil
	}
	first := make(chan reply)
	go func() { first <- h.call("GET", "/v1/bookings?event_id=e&format=csv", "") }()
	<-inside
	h.want(h.call("GET", "/v1/bookings?event_id=e&format=csv", ""), 503, "overloaded")
	close(leave)
	h.want(<-first, 200, "")
}

func TestTheFeed(t *testing.T) {
	h := newTestServer(t, 4)
	var asked engine.FeedQuery
	page := engine.FeedPage{Next: "p2", More: true}
	bookings, _ := manyBookings(2)(engine.BookingQuery{Limit: 2})
	for i, b := range bookings.Items {
		page.Items = append(page.Items, engine.FeedItem{ID: fmt.Sprint("change_", i), Type: "booking.created", At: time.Unix(1893456000, 0), Booking: b})
	}
	h.fake.Follow = func(_ context.Context, q engine.FeedQuery) (engine.FeedPage, error) { asked = q; return page, nil }
	a := h.want(h.call("GET", "/v1/feed?after=p1&limit=2&wait_seconds=30", ""), 200, "")
	if asked != (engine.FeedQuery{After: "p1", Limit: 2, Wait: 30 * time.Second}) {
		t.Errorf("the engine was asked %+v", asked)
	}
	first := a.json["items"].([]any)[0].(map[string]any)
	if a.json["next"] != "p2" || a.json["more"] != true || first["timestamp"] != "2030-01-01T00:00:00Z" || first["data"].(map[string]any)["booking_id"] != "book_0" {
		t.Errorf("a page: %s", a.body)
	}
	a = h.want(h.call("GET", "/v1/feed?limit=2", "", "Accept: application/x-ndjson"), 200, "")
	if a.header.Get("Usher-Next") != "p2" || a.header.Get("Link") != `</v1/feed?after=p2&limit=2>; rel="next"` || bytes.Count(a.body, []byte("\n")) != 2 {
		t.Errorf("lines: %v %s", a.header, a.body)
	}
	page.Items = nil
	for _, path := range []string{"/v1/feed", "/v1/feed?after="} { // both start at the beginning
		if a := h.call("GET", path, ""); string(a.body) != `{"items":[],"next":"p2","more":true}`+"\n" || asked.After != "" {
			t.Errorf("%s: an empty page: %s, of %+v", path, a.body, asked)
		}
	}
	h.want(h.call("GET", "/v1/feed", "", "Usher-Holder: ann"), 403, "forbidden")
	h.want(h.call("GET", "/v1/feed", "", "Accept: text/csv"), 406, "not_acceptable")
	h.fake.Follow = func(context.Context, engine.FeedQuery) (engine.FeedPage, error) { return page, engine.ErrFeedReset }
	if a := h.want(h.call("GET", "/v1/feed?after=p1", ""), 410, "feed_reset"); a.header.Get("Usher-Next") != "" {
		t.Error("a refusal that names a place to go on from")
	}
}

func TestWaitingForTheFeedIsBoundedAndEnds(t *testing.T) {
	h := newTestServer(t, 4, func(c *Config) { c.Limits.FeedWaits = 1 })
	inside := make(chan struct{})
	h.fake.Follow = func(ctx context.Context, q engine.FeedQuery) (engine.FeedPage, error) {
		if q.Wait > 0 {
			close(inside)
			<-ctx.Done()
			return engine.FeedPage{}, ctx.Err()
		}
		return engine.FeedPage{Next: "p"}, nil
	}
	first := make(chan reply)
	go func() { first <- h.call("GET", "/v1/feed?wait_seconds=30", "") }()
	<-inside
	h.want(h.call("GET", "/v1/feed?wait_seconds=1", ""), 503, "overloaded")
	h.want(h.call("GET", "/v1/feed?wait_seconds=0", ""), 200, "")
	h.server.stop()
	h.want(<-first, 503, "closing")
}
