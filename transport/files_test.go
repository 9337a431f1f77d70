package transport

import (
	"net/url"
	"testing"
)

const asFile = "Content-Type: text/csv"

// A console sends a file, shows the questions, previews the import with the answers, and then runs it.
func TestBookingFile(t *testing.T) {
	h := newServer(t)
	const file = "Order #,Seat ID,Attendee,Ticket type,Total,Status\n1,s1,Ann,Adult,25.00 EUR,Paid\n1,s2,=Bo,Child,25.00 EUR,Paid\n2,s3,Cy,Adult,25.00 EUR,On hold\n"
	path := "/v1/bookings/import-file?event_id=" + testEventID
	h.post(path, file, asFile).invalid("body").count("questions", 2).field("questions.0.option", "status").field("questions.1.key", "Total").field("columns.2.field", "name")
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
