package transport

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/mail"
)

// mailingServer returns a server whose event mails everyone, and a function that sells a seat and returns the booking's path.
func mailingServer(t *testing.T, l CallerLimits) (h *testServer, box *enginetest.Mailbox, sell func(seat, email string) string) {
	t.Parallel()
	box = new(enginetest.Mailbox)
	h = newServer(t, func(s *setup) { s.engine.Mail = box }, config(func(c *Config) { c.Limits.Callers = l }))
	h.patch(hallPath, `{"mail_to":"everyone"}`).is(200).field("mail_to", "everyone")
	return h, box, func(seat, email string) string {
		held := h.claim(testEventID, "ann", `"seat_ids":["`+seat+`"]`).is(201).str("hold_id")
		sold := h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"email":%q,"language":"fr","payment":{"method":"sandbox"}}`, held, email))
		enginetest.Drain(t, h.engine)
		return sold.is(201).field("language", "fr").location()
	}
}

func TestStaffRepairMail(t *testing.T) {
	h, box, sell := mailingServer(t, CallerLimits{})
	h.get("/v1/mail").is(200).field("enabled", true)
	box.Fail(func(m *mail.Message) error {
		if strings.HasSuffix(m.To, ".ogr") {
			return &mail.RejectedError{Code: 550}
		}
		return nil
	})
	path := sell("s1", "ann@example.ogr")
	sell("s2", "bob@example.ogr")
	h.post(sell("s3", "")+"/mail", "").fails(400, "bad_request")
	h.get(path+"/mail").is(200).field("items.0.status", "rejected").field("items.0.reply_code", 550).field("items.0.to", "ann@example.ogr")
	next := h.get("/v1/mail/failed?limit=1").is(200).count("items", 1).field("items.0.status", "rejected").str("next")
	h.get("/v1/mail/failed?after="+next).is(200).count("items", 1).field("next", nil)
	h.post("/v1/mail/retry", "").is(200).field("messages", 2)
	enginetest.Drain(t, h.engine)

	h.patch(path, `{"email":"ann@example.org"}`).is(200)
	enginetest.Drain(t, h.engine)
	box.Fail(func(*mail.Message) error { return errors.New("down") })
	h.post(path+"/mail", "").is(202).field("items.0.to", nil).field("items.1.status", "sent").field("items.2.status", "queued")

	h.get("/v1/mail/failed", h.keyOf(access.Viewer, "hall")).is(200).count("items", 1)
	h.get("/v1/mail/failed", h.keyOf(access.Viewer, "arena")).is(200).count("items", 0)
}

func TestFindMyTickets(t *testing.T) {
	h, box, sell := mailingServer(t, CallerLimits{RecipientMails: 1})
	sell("s1", "ann@example.org")
	box.Take()
	h.keyOf(access.Admin)
	find := func(email string) reply {
		return h.post("/v1/venues/hall/order-links", `{"language":"de","email":"`+email+`"}`)
	}
	for _, name := range []string{"ann", "eve"} { // only the first has bought
		// Requests that cannot send anything leave the allowance alone.
		find(name + "+1@example.org").is(202)
		h.post("/v1/venues/arena/order-links", `{"email":"`+name+`@example.org"}`).is(202)
		h.post("/v1/venues/hall/order-links", `{"language":"?","email":"`+name+`@example.org"}`).fails(400, "bad_request")
		find(name + "@example.org").is(202).has("{}")
		find(" "+name+"@Example.org").fails(429, "rate_limited")
	}
	enginetest.Drain(t, h.engine)
	if sent := box.Take(); len(sent) != 1 || sent[0].To != "ann@example.org" || sent[0].Language != "de" {
		t.Errorf("sent %+v", sent)
	}
}

func TestServerWithoutMail(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	h.get("/v1/mail").is(200).field("enabled", false)
	h.post("/v1/venues/hall/order-links", `{"email":"ann@example.org"}`).fails(409, "mail_off")

	// What mail needs is stored all the same.
	h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-08-01","chart_id":"hall","mail_to":"nobody"}`).is(201).field("mail_to", "nobody")
	id := h.post("/v1/bookings/import", `{"items":[{"event_id":"hall:2030-08-01","seat_ids":["s1"],"order_reference":"1","language":"es"}]}`).is(200).str("items.0.booking_id")
	h.get("/v1/bookings/"+id).is(200).field("language", "es")
	h.post("/v1/bookings/"+id+"/mail", "").fails(409, "mail_off")
	waitingParty(h, "eve")
	const list = "/v1/events/hall:2030-07-01/waitlist"
	h.post(list, `{"holder_id":"ann","quantity":1,"language":"German"}`).fails(400, "bad_request")
	h.post(list, `{"holder_id":"ann","quantity":1,"email":"ann@example.org","language":"de"}`).is(201).field("email", "ann@example.org")
}

// bookingMail asks about the mail of a booking that has an address.
func (w *rightsWorld) bookingMail() asked {
	id := w.newBooking().BookingID
	must(w.e.ChangeBooking(w.Context(), engine.BookingChange{BookingID: id, Email: new("ann@example.org")}))
	return asked{path: "/v1/bookings/" + id + "/mail"}
}

func (w *rightsWorld) orderLinks() asked {
	w.made++
	return asked{path: "/v1/venues/hall/order-links", body: fmt.Sprintf(`{"email":"guest%d@example.org"}`, w.made)}
}

func TestCodesAreLimitedByDay(t *testing.T) {
	h := newGuestServer(t, config(func(c *Config) { c.Limits.Callers.RecipientCodes = 1 }))
	h.askCode(testEventID, "ann@example.org").is(202)
	h.askCode(testEventID, "ann+2@example.org").fails(429, "rate_limited").has("recipient-codes")
}
