package transport

import (
	"net/url"
	"strings"
	"testing"
)

const asFile = "Content-Type: text/csv"

// A console sends a file, shows the questions, previews the import with the answers, and then runs it.
func TestBookingFile(t *testing.T) {
	h := newServer(t)
	const file = "Order #,Seat ID,Attendee,Ticket type,Total,Status\n1,s1,Ann,Adult,25.00 EUR,Paid\n1,s2,=Bo,Child,25.00 EUR,Paid\n2,s3,Cy,Adult,25.00 EUR,On hold\n"
	path := "/v1/bookings/import-file?event_id=" + testEventID
	h.post(path, file, asFile).invalid("body").count("questions", 2).field("questions.0.option", "status").field("questions.1.key", "Total").
		field("questions.1.choices", "line_total|total").field("columns.2.field", "name")
	h.unchecked().post(path+"&status=skip", file, asFile).invalid("status")
	path += "&" + url.Values{"column": {"Total=line_total", "Attendee=name"}, "status": {"on hold=skip"}}.Encode()
	h.post(path+"&dry_run=true", file, asFile).is(200).count("items", 1).field("items.0.status", "valid").field("items.0.amount.amount", 5000)
	h.get("/v1/bookings?event_id="+testEventID).count("items", 0)
	h.post(path, file, asFile).is(200).field("items.0.status", "imported")
	h.post(path, file, asFile).is(200).field("items.0.status", "exists")

	export := h.get("/v1/bookings?format=csv&event_id=" + testEventID).is(200)
	other := newServer(t)
	id := other.post("/v1/bookings/import-file", string(export.body), asFile).is(200).count("problems", 0).field("items.0.status", "imported").str("items.0.booking_id")
	other.get("/v1/bookings/"+id).field("order_reference", "1").field("names.s2", "=Bo").field("metadata.Status", "Paid").field("amount.amount", 5000).
		field("tickets.1.ticket_type", "Child")
}

// Charts, invitations and vouchers take titles, extra columns, totals and mappings in the same way.
func TestFilesShareOneReader(t *testing.T) {
	h := newServer(t)
	_, room := h.roomEvent("2030-07-01", "", `{"max_active":10,"new_per_minute":600,"invited_only":true}`)
	for _, c := range []struct {
		send                           func(path, body string, headers ...string) reply
		path, header, line, risk, maps string
	}{
		{h.put, "/v1/charts/new?dry_run=true&", "Block,Fil,Seat,Category", "L,A,1,x", "Removed", "Fil=row"},
		{h.post, room + "/room/invitations?", "Pass,Plätze", "SEASON-17,2", "Revoked", "Pass=code"},
		{h.post, testEvent + "/vouchers?", "Pass,Percent off,Gültig bis", "GIFT-7KQ4-XM2P,10,31.12.2030", "Minimum order", "Pass=code"},
	} {
		path := c.path + "column=" + c.maps
		file := func(extra string) string {
			return "Season 2030\n\n" + c.header + "," + extra + "\n" + c.line + ",20\nTotal: 1\n"
		}
		c.send(path, file("Note"), asFile).is(200).count("warnings", 2)
		if a := c.send(path, file(c.risk), asFile).has(c.risk); a.status < 400 {
			t.Errorf("%s: column %s was passed over", c.path, c.risk)
		}
		c.send(path+"&column="+url.QueryEscape(c.risk+"=ignore"), file(c.risk), asFile).is(200).count("warnings", 1)
	}
	h.get(testEvent+"/vouchers").field("items.0.valid_until", "2031-01-01T00:00:00Z")
}

// yuanEvent creates an event whose prices are in CNY.
func (h *testServer) yuanEvent() string {
	h.put("/v1/charts/yuan", "seat_id,row,number,category\ns1,A,1,x\ns2,A,2,x\ns3,A,3,x\n", asFile).is(201)
	return h.post("/v1/events", `{"venue_id":"yuan","chart_id":"yuan","event_date":"2030-07-01","prices":{"x":{"amount":100,"currency":"CNY"}}}`).is(201).str("event_id")
}

func TestImportsAreInTheEventsCurrency(t *testing.T) {
	h := newServer(t)
	event := h.yuanEvent()
	path := "/v1/bookings/import-file?dry_run=true&event_id=" + event
	h.post(path, "Order,Seat ID,Price,Date\n1,s1,¥88.50,30/11/2025\n"+strings.Repeat(",,1,\n", 5), asFile).is(200).
		field("items.0.amount.amount", 8850).field("items.0.amount.currency", "CNY").count("problems", 1).field("problems_total", 5).
		field("guessed.currency", "CNY").field("guessed.decimal", "point").field("guessed.dates", "day")
	h.post(path+"&decimal=comma&currency=EUR", "Order,Seat ID,Price\n1,s1,1.200\n", asFile).is(200).field("items.0.amount.amount", 120000).count("warnings", 1)
	h.post("/v1/bookings/import", `{"items":[{"event_id":"`+event+`","seat_ids":["s1"],"order_reference":"1","amount":{"amount":5,"currency":"JPY"}}]}`).is(200).has(`"warning"`)

	path = "/v1/events/" + event + "/vouchers"
	const gifts = "voucher_code,amount\nGIFT-K7Q4-XM2P,20.00\nGIFT-T9W3-HC4N,¥35\n"
	h.post(path+"?dry_run=true&decimal=point", gifts, asFile).is(200).field("read", 2).field("preview.1.amount.amount", 3500).field("guessed.currency", "CNY").field("columns.0.field", "code")
	h.post(path+"?dry_run=true&unchecked=true", gifts+"GIFT,\n", asFile).is(200).field("without_discount", 1)
	h.get(path).count("items", 0)
	h.post(path, "code,amount\n"+strings.Repeat("GIFT,€5\n", 300), asFile).invalid("body").count("questions", 1).has("299 more").count("columns", 2)
	h.post(path, gifts, asFile).is(200).field("added", 2)
	h.get(path).field("items.0.amount.amount", 2000).field("items.0.amount.currency", "CNY")
	h.post(path+"/withdraw", "code,amount,expires\nGIFT-K7Q4-XM2P,1.200,03/04/2030\n", asFile).is(200).field("withdrawn", 1)
}

func TestVoucherDryRunRejectsWhatTheImportRejects(t *testing.T) {
	h := newServer(t)
	path := "/v1/events/" + h.yuanEvent() + "/vouchers"
	for _, file := range []string{
		"code,description\nK7QD2MXW9T,Five off\n",
		"code,percent\nK7QD2MXW9T,10%\nk7qd2mxw9t,20%\n",
		"code,amount,currency\nK7QD2MXW9T,5.00,EUR\n",
		"code,percent\n" + strings.Repeat("K", 65) + ",10%\n",
	} {
		rejection := h.post(path, file, asFile).invalid("body").str("detail")
		h.post(path+"?dry_run=true", file, asFile).invalid("body").field("detail", rejection)
	}
	h.post(path+"?dry_run=true", "code,percent\nABC,10%\n", asFile).invalid("body").field("subcode", "guessable")
	h.post(path+"?unchecked=true", "code,percent\nABC,10%\n", asFile).invalid("unchecked")
	h.get(path).count("items", 0)
}

// Only the first line's cells become metadata, so the later attendees need entries of their own.
func TestImportedAttendeesAreErased(t *testing.T) {
	for _, header := range []string{"Attendee Email", "guest_email", "Sähköposti"} {
		t.Run(header, func(t *testing.T) {
			h := newServer(t)
			file := "Order,Buyer Email,Attendee Name," + header + ",Seat ID\n1,pia@example.org,Gus,gus@example.org,s1\n1,pia@example.org,Hal,H&L@example.org,s2\n1,pia@example.org,Ida,ida@example.org,s3\n"
			booking := "/v1/bookings/" + h.post("/v1/bookings/import-file?event_id="+testEventID, file, asFile).is(200).str("items.0.booking_id")
			for _, guest := range [][2]string{{"h&l@example.org", "Hal"}, {"gus@example.org", "Gus"}} {
				h.post("/v1/erasures", `{"email":"`+guest[0]+`"}`).field("erased.bookings", 1)
				body := string(h.get(booking).field("email", "pia@example.org").field("names.s3", "Ida").body)
				if strings.Contains(body, `"`+guest[1]) || strings.Contains(strings.ToLower(body), guest[0][2:]) {
					t.Errorf("%s is still in %s", guest[1], body)
				}
			}
		})
	}
}

func TestDuplicateSeatsNeedTheirParameter(t *testing.T) {
	h := newServer(t)
	const file = "seat_id,row,number,category\ns1,A,1,x\ns2,A,1,x\n"
	h.put("/v1/charts/twice", file, asFile).fails(422, "bad_chart").has("allow_duplicate_seats")
	h.put("/v1/charts/twice?allow_duplicate_seats=true", file, asFile).is(201)
}

func TestFilesInALegacyEncoding(t *testing.T) {
	n := newKeyedNode(t)
	for name, h := range map[string]*testServer{"node": n.testServer, "gateway": n.gateway(n.net, n.relay, "a")} {
		t.Log("through the", name)
		const polish = "Content-Type: text/csv; charset=windows-1250"
		const chartPath, chart = "/v1/charts/teatr?dry_run=true", "section;row;seat\nLo\xbfa;A;1\n"
		h.put(chartPath, chart, asFile, n.admin).fails(422, "bad_chart").field("problems.0.where", "line 2").field("questions.0.option", "charset")
		h.put(chartPath, chart, "Content-Type: text/csv; charset=polish", n.admin).fails(422, "bad_chart").has("is unknown")
		for _, contentType := range []string{polish, "Content-Type: application/octet-stream; charset=cp1250", "Content-Type: application/vnd.ms-excel; charset=windows-1250"} {
			h.put(chartPath, chart, contentType, n.admin).is(200).field("contents.sections.0.name", "Loża")
		}

		for path, list := range map[string]string{
			"/v1/bookings/import-file?dry_run=true&event_id=" + testEventID: "Order;Seat ID;Name\n1;s1;Lo\xbfa\n",
			testEvent + "/vouchers?dry_run=true":                            "code;percent;remark\nGIFT-K7Q4-XM2P;10;Lo\xbfa\n",
		} {
			h.post(path, list, asFile, n.admin).invalid("body").field("questions.0.where", "line 2").field("questions.0.option", "charset").has("charset=NAME")
			h.post(path, list, polish, n.admin).is(200).field("columns.2.example", "Loża")
		}
	}
}
