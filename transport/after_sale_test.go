package transport

import (
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/history"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

func (w *rightsWorld) previewMove() asked {
	r := w.move()
	r.path += "/preview"
	return r
}

func (w *rightsWorld) history() asked {
	return asked{path: "/v1/bookings/" + w.newBooking().BookingID + "/history"}
}

// newDesk returns a server with two events in the hall. Grey seats cost 30.00 EUR, a ticket has a fee of 2.00, and a booking of 1.50.
func newDesk(t *testing.T) (h *testServer, other string) {
	euros := func(amount int64) *engine.Money { return &engine.Money{Amount: amount, Currency: "EUR"} }
	var spec engine.EventSpec
	h = newServer(t, withClock, withAreas, provider("external", must(payment.NewExternal())), engineConfig(func(c *engine.Config) { c.Groups = 2 }),
		eventSpec(func(s *engine.EventSpec) {
			s.Prices["grey"] = *euros(3000)
			s.TicketTypes = map[string]map[string]engine.Money{"child": {"gold": *euros(2000), "grey": *euros(1000)}}
			s.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: euros(200)}, "handling": {Per: engine.PerBooking, Amount: euros(150)}}
			spec = *s
		}))
	spec.EventDate = "2030-05-02"
	return h, must(h.engine.CreateEvent(t.Context(), spec)).EventID
}

// sellTo books the places of a claim a little later than the last ones, and returns the booking's path.
func (h *testServer) sellTo(claim, order string) string {
	h.Helper()
	h.clock.Advance(10 * time.Second)
	hold := h.post("/v1/reservations", claim).is(201).str("hold_id")
	path := h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}%s}`, hold, order)).is(201).location()
	enginetest.Drain(h.T, h.engine)
	return path
}

// finds checks the results of a list, which it reads in pages of two.
func (h *testServer) finds(query string, want ...string) {
	h.Helper()
	var got []string
	for after := ""; ; {
		var page engine.BookingPage
		h.get("/v1/bookings?limit=2&" + query + after).is(200).decode(&page)
		for _, b := range page.Items {
			got = append(got, "/v1/bookings/"+b.BookingID)
		}
		after = "&after=" + url.QueryEscape(page.Next)
		if page.Next == "" {
			break
		}
	}
	if !slices.Equal(got, want) {
		h.Errorf("%s finds\n%q, want\n%q", query, got, want)
	}
}

func TestOneTextFindsBookings(t *testing.T) {
	h, other := newDesk(t)
	ada := h.sellTo(reservation("s1", "s2"), `,"buyer_name":"Ada Müller","email":"ada@example.org","order_reference":"7","names":{"s2":"Seán O’Brien"}`)
	stefan := h.sellTo(`{"event_id":"`+other+`","holder_id":"bob","seat_ids":["s1"]}`, `,"buyer_name":"Stefan Nagel","email":"canada@example.org","order_reference":"W-77"`)
	season := h.sellTo(ofItems(`{"event_id":"`+other+`","seat_ids":["s5"]},{"event_id":"`+testEventID+`","seat_ids":["s5"]}`), `,"buyer_name":"Joanna MUELLER"`)
	walkIn := h.sellTo(reservation("s13"), "")
	h.post(walkIn+"/move", `{"seats":{"s13":"s12"},"payment":{"method":"sandbox"}}`).is(200) // its surcharge is a booking record too
	here := "event_id=" + testEventID + "&"
	q := func(text string) string { return "q=" + url.QueryEscape(text) }

	h.finds("sort=newest", walkIn, season, stefan, ada)
	h.finds(here+"sort=newest", walkIn, season, ada)
	h.finds("sort=newest&holder_id=bob", stefan)
	for _, text := range []string{"mull", "ÜLLE", "mueller"} {
		h.finds(q(text), season, ada)
		h.finds(here+q(text), season, ada)
	}
	for _, text := range []string{"obrien", "o'bri", "sean - müller", "ada example"} {
		h.finds(here+q(text), ada)
	}
	h.finds(q("anna"), season)
	h.finds(q("müller nagel"))
	h.finds(q("7"), ada, stefan) // an exact match comes first, and only once
	h.finds(q("ADA@example.org"), ada, stefan)
	h.finds(q("7")+"&holder_id=bob", stefan)

	sold := h.get(ada)
	scanned := h.get(ada + "/tickets").str("items.0.ticket")
	h.post(ada+"/reissue", "{}").is(200)
	for _, text := range []string{sold.str("booking_id"), strings.ToLower(sold.str("code")), sold.str("tickets.1.ticket_id"), scanned + "\n"} {
		h.finds(q(text), ada)
		h.finds(here+q(text), ada)
		h.finds("event_id=" + other + "&" + q(text))
		h.finds(q(text) + "&holder_id=bob")
	}
	h.finds(q(scanned[:len(scanned)-4] + "AAAA"))

	seat := h.get(walkIn)
	label := fmt.Sprintf("%s, row %s, seat %s", seat.str("tickets.0.section"), seat.str("tickets.0.row"), seat.str("tickets.0.number"))
	h.finds(here+q(label), walkIn)
	h.finds(here+q("s12"), walkIn)
	h.finds(here + q("s13"))
	h.finds(here+q("s5"), season)
	h.finds(q("s12"))

	h.delete(ada).is(200)
	h.finds(q("mull")+"&status=booked", season)
	h.finds(q("7")+"&status=cancelled", ada)
	h.finds("sort=newest&owed=true")
	imported := "/v1/bookings/" + h.post("/v1/bookings/import", `{"items":[{"event_id":"`+other+`","order_reference":"old","seat_ids":["s8","s9"],"amount":{"amount":900,"currency":"EUR"}}]}`).str("items.0.booking_id")
	h.post(imported+"/cancel", `{"seat_ids":["s8"]}`).is(200)
	h.finds("sort=newest&owed=true", imported)
	h.get("/v1/bookings?format=csv&"+here+q("joanna")).is(200).occurs("\n", 2)

	h.get("/v1/bookings?sort=oldest").invalid("sort")
	h.get("/v1/bookings?q=a&name=a").invalid("q")
	h.get("/v1/bookings?q=" + strings.Repeat("a", 2049)).invalid("q")
	h.get("/v1/bookings?q=a&event_id=hall:2031-01-01").fails(404, "unknown_event")
	next := h.get("/v1/bookings?sort=newest&limit=1").str("next")
	h.get("/v1/bookings?q=a&after=" + url.QueryEscape(next)).invalid("after")

	stranger := h.keyOf(access.Viewer, "arena")
	for _, text := range []string{"mull", "7", sold.str("booking_id"), sold.str("code"), scanned} {
		h.get("/v1/bookings?"+q(text), stranger).is(200).equals(`{"items":[]}` + "\n")
	}
}

// TestPreviewsAgreeWithTheLedger makes each change after its preview.
func TestPreviewsAgreeWithTheLedger(t *testing.T) {
	h, other := newDesk(t)
	try := func(path, action, body string, want ledger.Preview) {
		t.Helper()
		var got ledger.Preview
		var before, after engine.Booking
		h.get(path).decode(&before)
		h.post(path+action+"/preview", body).is(200).decode(&got)
		h.get(path).field("revision", before.Revision())
		h.post(path+action, body, "Idempotency-Key: "+before.Revision()).is(200).decode(&after)
		made := ledger.Preview{
			Currency: "EUR", Due: after.Ledger.Paid - before.Ledger.Paid, Refund: after.Ledger.Refunded - before.Ledger.Refunded, Kept: after.Ledger.Kept - before.Ledger.Kept, Fees: want.Fees,
			Covered: want.Covered,
		}
		want.Currency = "EUR"
		sums := ledger.Preview{Currency: got.Currency, Due: got.Due, Refund: got.Refund, Kept: got.Kept, Covered: got.Covered, Fees: got.Fees, Tax: got.Tax}
		if !reflect.DeepEqual(sums, want) || !reflect.DeepEqual(made, want) {
			t.Errorf("%s %s: the preview is %+v and the ledger %+v, want %+v", action, body, got, made, want)
		}
	}
	const keep = `"keep":{"amount":%d,"currency":"EUR"}`
	b := h.sellTo(wants(`"seat_ids":["s0","s1","s2"],"areas":[{"area_id":"pit","quantity":1}]`), "")
	try(b, "/move", `{"seats":{"s1":"s4"},"payment":{"method":"sandbox"}}`, ledger.Preview{Due: 2000})
	try(b, "/move", `{"seats":{"pit":"hill"},"ticket_types":{"s0":"child"}}`, ledger.Preview{Refund: 5000})
	try(b, "/cancel", fmt.Sprintf(`{"seat_ids":["s0"],`+keep+`}`, 200), ledger.Preview{Refund: 2000, Kept: 200, Fees: 200})
	try(b, "/cancel", `{"areas":[{"area_id":"hill","quantity":1}],"refund":false}`, ledger.Preview{Kept: 3200, Fees: 200})
	try(b, "/cancel", `{"seat_ids":["s2","s4"]}`, ledger.Preview{Refund: 10550, Fees: 550})
	try(b, "/cancel", `{}`, ledger.Preview{})

	b = h.sellTo(reservation("s0", "s1"), "")
	h.post(b+"/resale", `{"seat_ids":["s1"]}`).is(200)
	try(b, "/cancel", `{"seat_ids":["s0"]}`, ledger.Preview{Refund: 5200, Fees: 200})
	try(b, "/cancel", `{}`, ledger.Preview{Refund: 3350, Fees: 350})

	b = h.sellTo(ofItems(`{"event_id":"`+other+`","seat_ids":["s5"]},{"event_id":"`+testEventID+`","seat_ids":["s6"]}`), "")
	h.post(b+"/cancel/preview", `{"seat_ids":["s5"]}`).invalid("seat_ids")
	try(b, "/cancel", fmt.Sprintf(`{`+keep+`}`, 700), ledger.Preview{Refund: 8000, Kept: 700, Fees: 700})

	b = "/v1/bookings/" + h.post("/v1/bookings/import", `{"items":[{"event_id":"`+testEventID+`","order_reference":"old","seat_ids":["s8","s9"],"amount":{"amount":900,"currency":"EUR"},
		"tickets":[{"seat_id":"s8","amount":{"amount":500,"currency":"EUR"}},{"seat_id":"s9","amount":{"amount":300,"currency":"EUR"}}]}]}`).str("items.0.booking_id")
	h.post(b+"/cancel/preview", fmt.Sprintf(`{`+keep+`}`, 901)).invalid("keep")
	h.book("s10")
	h.post(b+"/move/preview", `{"seats":{"s8":"s10"}}`).fails(409, "seats_unavailable")
	try(b, "/cancel", `{"seat_ids":["s8"]}`, ledger.Preview{Refund: 500})
	try(b, "/cancel", `{}`, ledger.Preview{Refund: 400, Fees: 100})

	b = h.sellTo(reservation("s0", "s2", "s4"), "")
	h.post(b+"/disputes", `{"dispute_id":"d","status":"open","amount":{"amount":9000,"currency":"EUR"}}`).present("booking_id")
	try(b, "/move", `{"seats":{"s4":"s1"}}`, ledger.Preview{Covered: 2000})
	try(b, "/cancel", `{"seat_ids":["s0"]}`, ledger.Preview{Covered: 5200, Fees: 200})
	try(b, "/cancel", fmt.Sprintf(`{`+keep+`}`, 550), ledger.Preview{Refund: 6200, Covered: 1800, Kept: 550, Fees: 550})

	h.post(h.sellTo(reservation("s13"), "")+"/cancel/preview", `{"override":true}`).is(200)
	if log := must(h.engine.Access().Audit(t.Context(), access.AuditQuery{About: "/preview"})); len(log.Items) > 0 {
		t.Errorf("previews are audited: %+v", log.Items)
	}
}

func TestTwoClerksDoNotOverwriteEachOther(t *testing.T) {
	h, _ := newDesk(t)
	b := h.sellTo(reservation("s0", "s1", "s2"), "")
	ifSeen := func() string { return fmt.Sprintf(`"if_revision":%q`, h.get(b).str("revision")) }
	for i, colleague := range []func() reply{
		func() reply { return h.patch(b, `{"buyer_name":"Bo"}`) },
		func() reply {
			return h.post("/v1/checkins", fmt.Sprintf(`{"event_id":"`+testEventID+`","ticket":%q}`, h.get(b).str("tickets.0.ticket_id")))
		},
		func() reply { return h.post(b+"/reissue", `{}`) },
		func() reply { return h.post(b+"/cancel", `{"seat_ids":["s2"]}`) },
	} {
		seen := ifSeen()
		colleague().present("booking_id")
		now := ifSeen()
		h.patch(b, `{"buyer_name":"Al",`+seen+`}`).fails(409, "booking_changed")
		for _, preview := range []string{"", "/preview"} {
			h.post(b+"/cancel"+preview, `{`+seen+`}`).fails(409, "booking_changed")
			h.post(b+"/cancel"+preview, `{"seat_ids":["s2"],`+seen+`}`).fails(409, "booking_changed")
			h.post(b+"/move"+preview, `{"seats":{"s1":"s4"},`+seen+`}`).fails(409, "booking_changed")
		}
		h.post(b+"/move", `{"seats":{"s1":"s4"},"payment":{"method":"external","reference":"till"},`+seen+`}`, fmt.Sprint("Idempotency-Key: m", i)).fails(409, "booking_changed")
		if ifSeen() != now {
			t.Fatalf("a rejected request has changed the booking after change %d", i)
		}
	}

	// A retry finds that its own first attempt has changed the revision.
	for i, write := range [][3]string{{"PATCH", "", `{"email":"a@example.org",%s}`}, {"POST", "/move", `{"seats":{"s1":"s3"},%s}`}, {"POST", "/cancel", `{%s}`}} {
		body := fmt.Sprintf(write[2], ifSeen())
		for range 2 {
			h.call(write[0], b+write[1], body, fmt.Sprint("Idempotency-Key: k", i)).is(200)
		}
	}

	// Of many moves from one revision, one is made.
	b = h.sellTo(reservation("s1"), "")
	seen := ifSeen()
	made := 0
	var replies []<-chan reply
	for _, seat := range []string{"s3", "s5", "s7", "s9"} {
		body := fmt.Sprintf(`{"seats":{"s1":%q},%s}`, seat, seen)
		replies = append(replies, later(func() reply { return h.post(b+"/move", body) }))
	}
	for _, r := range replies {
		if a := <-r; a.status == 200 {
			made++
		} else {
			a.fails(409, "booking_changed")
		}
	}
	if made != 1 {
		t.Errorf("%d moves were made", made)
	}
}

// story returns a booking's history with a line for each item.
func (h *testServer) story(path string, headers ...string) (lines []string) {
	var got history.History
	h.get(path+"/history", headers...).is(200).decode(&got)
	for _, it := range got.Items {
		words := []string{string(it.Type), it.By, it.Reason, it.Door, it.Method}
		for _, p := range it.Places {
			words = append(words, p.SeatID+p.AreaID)
		}
		for i, m := range []*engine.Money{it.Paid, it.Refunded, it.Kept, it.Disputed} {
			if m != nil {
				words = append(words, fmt.Sprintf("%c%d", "+-=?"[i], m.Amount))
			}
		}
		lines = append(lines, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	return lines
}

func TestHistorySaysWhatWhoAndWhy(t *testing.T) {
	h, other := newDesk(t)
	season := h.sellTo(ofItems(`{"event_id":"`+other+`","seat_ids":["s7"]},{"event_id":"`+testEventID+`","seat_ids":["s9"]}`), `,"seller":"web"`)
	hold := h.post("/v1/reservations", wants(`"seat_ids":["s0","s1","s3"],"areas":[{"area_id":"pit","quantity":1}]`)).str("hold_id")
	b := h.post("/v1/bookings", `{"hold_id":"`+hold+`","payment":{"method":"external","reference":"r1"},"seller":"till 1"}`).is(201).location()
	key := func(name string, role access.Role) string {
		return "Authorization: Bearer " + must(h.engine.Access().Create(t.Context(), access.NewKey{Name: name, Role: role})).Secret
	}
	admin, ann := key("boss", access.Admin), key("ann", access.BoxOffice)
	do := func(method, path, body, reason string) reply {
		t.Helper()
		enginetest.Drain(t, h.engine)
		h.clock.Advance(10 * time.Second)
		if reason == "" {
			return h.call(method, path, body, ann)
		}
		return h.call(method, path, body, ann, "Usher-Reason: "+reason, "Idempotency-Key: "+reason)
	}
	do("PATCH", b, `{"buyer_name":"Bo"}`, "typo").is(200)
	do("POST", b+"/move", `{"seats":{"s1":"s5"}}`, "pillar").is(200)
	do("POST", b+"/move", `{"seats":{"s5":"s9"}}`, "taken").fails(409, "seats_unavailable")
	do("POST", b+"/move", `{"seats":{"s5":"s2"},"payment":{"method":"external","reference":"r2"}}`, "upgrade").is(200)
	ticket := h.get(b, ann).str("tickets.0.ticket_id")
	ticket = do("POST", b+"/reissue", fmt.Sprintf(`{"ticket_ids":[%q]}`, ticket), "lost").is(200).str("tickets.0.ticket_id")
	do("POST", b+"/reissue", fmt.Sprintf(`{"ticket_ids":[%q]}`, ticket), "again").is(200)
	do("POST", b+"/cancel", `{"areas":[{"area_id":"pit","quantity":1}],"keep":{"amount":200,"currency":"EUR"}}`, "ill").is(200)
	do("POST", b+"/payout", `{}`, "desk").is(200)
	do("POST", b+"/resale", `{"seat_ids":["s3"]}`, "").is(200)
	do("DELETE", b+"/resale", ``, "").is(200)
	do("POST", "/v1/checkins", fmt.Sprintf(`{"event_id":"`+testEventID+`","ticket":%q,"door":"north"}`, h.get(b, ann).str("tickets.0.ticket_id")), "").is(201)
	do("POST", "/v1/checkins", fmt.Sprintf(`{"event_id":"`+testEventID+`","ticket":%q,"exit":true}`, h.get(b, ann).str("tickets.0.ticket_id")), "").is(201)
	do("POST", b+"/cancel", `{"refund":false}`, "thrown out").is(200)
	do("POST", b+"/cancel", `{}`, "twice").is(200)

	do("POST", "/v1/checkins", fmt.Sprintf(`{"event_id":%q,"ticket":%q}`, h.get(season, ann).str("tickets.1.event_id"), h.get(season, ann).str("tickets.1.ticket_id")), "").is(201)
	do("POST", season+"/disputes", `{"dispute_id":"d","status":"open","reason":"fraud"}`, "")
	do("POST", season+"/disputes", `{"dispute_id":"d","status":"won"}`, "evidence")
	imported := "/v1/bookings/" + do("POST", "/v1/bookings/import", `{"items":[{"event_id":"`+other+`","order_reference":"old","seat_ids":["s8"],"booked_at":"2020-01-01T10:00:00Z"}]}`, "").str("items.0.booking_id")
	h.clock.Advance(time.Second)
	h.post("/v1/events/"+other+"/cancel", `{"reason":"storm"}`, admin).present("cancelled_at")
	enginetest.Drain(t, h.engine)
	h.engine.Access().AwaitEnds()

	for path, want := range map[string][]string{
		b: {
			"booked till 1 external +16950", "changed ann typo", "moved ann pillar", "moved ann upgrade external +2000", "reissued ann lost", "reissued ann again s0",
			"tickets_cancelled ann ill external pit -5000 =200", "paid_out ann desk external -5000", "listed s3", "withdrawn s3", "checked_in north s0", "checked_out s0",
			"cancelled ann thrown out external =13750",
		},
		season:   {"booked web sandbox +6700", "checked_in s9", "disputed ann fraud ?6700", "dispute_won ann evidence ?6700", "event_cancelled storm", "cancelled sandbox -6700"},
		imported: {"booked", "imported", "event_cancelled storm", "cancelled"},
	} {
		if got := h.story(path, ann); !slices.Equal(got, want) {
			t.Errorf("the history is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
	h.get(b+"/history", ann).count("ended", 4).has(`"area_id":"pit"`)
	h.get("/v1/bookings/book_none/history", ann).fails(404, "unknown_booking")
}

func TestAPreviewShowsColumnsToMap(t *testing.T) {
	h := newServer(t)
	const path, asFile = "/v1/bookings/import-file?dry_run=true&event_id=" + testEventID, "Content-Type: text/csv"
	const file = "Sales of May\n\nZamówienie;Miejsce;Osoba\n1;s0;Ola\n1;s2;Ola\n2;s4;Jan\n3;s6;Ewa\n4;s8;Iga\n"
	samples := func(a reply, column int, want ...string) {
		t.Helper()
		a.require(a.shown(fmt.Sprint("columns.", column, ".samples")) == string(must(json.Marshal(want))), "want the samples %q", want)
	}
	unknown := h.post(path, file, asFile).invalid("body").count("columns", 3).field("columns.0.header", "Zamówienie").field("questions.0.option", "column").lacks("sheet")
	samples(unknown, 2, "Ola", "Jan", "Ewa")
	mapped := "&column=" + url.QueryEscape("Zamówienie=order_reference")
	h.post(path+mapped, file, asFile).invalid("body").field("columns.0.field", "order_reference")
	samples(h.post(path+mapped+"&column=Miejsce=seat_id", file, asFile).is(200).count("items", 4), 0, "1", "2", "3")

	h.book("s0")
	workbook := string(h.get("/v1/bookings?format=xlsx&event_id=" + testEventID).is(200).body)
	h.post(path, workbook, asFile).is(200).field("sheet", "Usher").field("sheets", []string{"Usher"})
	h.post(path+"&column=booking_id=ignore&column=order_reference=ignore", workbook, asFile).invalid("body").field("sheet", "Usher").count("sheets", 1)
}
