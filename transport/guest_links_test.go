package transport

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/internal/live"
)

func (h *testServer) openLink(link string) reply {
	h.Helper()
	return h.post("/v1/guests/links", fmt.Sprintf(`{"link":%q}`, link))
}

func TestOrderLink(t *testing.T) {
	h := newGuestServer(t)
	hall, arena := h.night("hall", 1, `,"mail_to":"everyone"`), h.night("arena", 1, "")
	order, other := h.buy(ofItems(seatAt(hall, "s0")+","+seatAt(arena, "s0")), h.admin), h.buy(reservation("s1"), h.admin)
	sent := h.mailed().Orders[0]
	token := h.openLink(sent.Link + "\n").fields(fields{"booking_id": sent.BookingID, "event_id": hall, "holder_id": "ann"}).auth()
	h.get("/v1/caller", token).is(200).field("booking_id", sent.BookingID)
	h.get(order+"/tickets", token).is(200).count("items", 2)
	h.get(other, token).fails(403, "forbidden")
	_, signature, _ := strings.Cut(sent.Link, ".")
	for _, bad := range []string{sent.BookingID, sent.Link[:len(sent.Link)-1], strings.TrimPrefix(other, "/v1/bookings/") + "." + signature, "." + signature, "wait_1.x"} {
		h.openLink(bad).fails(403, "link_invalid")
	}

	h.patch(order, `{"email":"anne@example.org"}`, h.admin).is(200)
	h.openLink(sent.Link).fails(403, "link_invalid")
	corrected := h.mailed().Orders[0].Link
	h.clock.Advance(15 * time.Minute)
	h.get(order, token).fails(401, "unauthenticated")
	h.get(order, h.openLink(corrected).auth()).is(200)
	h.post("/v1/erasures", `{"holder_id":"ann"}`, h.admin).is(202)
	enginetest.Drain(t, h.engine)
	h.openLink(corrected).fails(403, "link_invalid")
}

// TestOrderLinkReachesNothingElse makes every call and sends every frame about the objects of the link's own holder.
func TestOrderLinkReachesNothingElse(t *testing.T) {
	t.Parallel()
	w := newRightsWorld(t)
	ways := map[string]func(string, string, asked) reply{"http": w.overHTTP, "api": w.overAPIPort, "batch": w.inBatch, "socket": w.overSocket}
	tokenFor := func(bookingID string) string { return w.h.openLink(w.linkTo(bookingID)).auth() }
	for _, row := range rights {
		method, route, _ := strings.Cut(row.call, " ")
		if !strings.HasPrefix(strings.Join(strings.Fields(row.want), " "), "401 401 2") { // public, or not for buyers at all
			continue
		}
		w.nextHolder()
		token := tokenFor(w.newBooking().BookingID)
		r := row.ask(w)
		for way, send := range ways {
			if row.only != "" && !strings.Contains(row.only, way) {
				continue
			}
			if got := send(token, method, r); got.status != 403 {
				t.Errorf("%s %s %s: %d", way, row.call, row.about, got.status)
			}
			if strings.Contains(route, "{booking_id}") {
				own := row.ask(w)
				send(tokenFor(w.booking), method, own).is(200)
			}
		}
	}
	id := w.newBooking().BookingID
	w.h.dial(live.ProtocolJSON).authenticate(1, w.h.openLink(w.linkTo(id)).str("token")).response(1, "caller").field("booking_id", id)
	for name, row := range socketRights {
		w.nextHolder()
		c := w.h.dial(live.ProtocolJSON, tokenFor(w.newBooking().BookingID))
		c.send("%s", row.frame(w))
		if got := c.skipTo("id", 7).str("error.code"); got != "forbidden" && !strings.HasPrefix(row.want, "ok") {
			t.Errorf("the frame %s gets %q", name, got)
		}
	}
}

func TestOfferLink(t *testing.T) {
	h := newGuestServer(t, seats(1))
	taken := h.post("/v1/reservations", reservation("s0"), h.admin).is(201)
	other := h.night("hall", 1, withGuests+`,"prices":{"gold":{"amount":0,"currency":"EUR"}}`)
	var entry reply
	for _, email := range []string{"late@example.org", "ann@example.org"} {
		entry = h.post(testEvent+"/waitlist", `{"quantity":1,"email":"`+email+`"}`, h.guest(testEventID, "").auth(), "Accept-Language: pl").is(201)
	}
	h.delete(taken.location(), h.admin).is(204)
	late := h.mailed()
	h.openLink(late.Link).is(201)
	if late.Language != "pl" {
		t.Errorf("the offer is in %q", late.Language)
	}
	h.clock.Advance(9 * time.Minute)
	link := h.mailed().Link
	h.openLink(late.Link).fails(403, "link_invalid")

	ann := h.openLink(link).fields(fields{"entry_id": entry.str("entry_id"), "holder_id": entry.str("holder_id"), "booking_id": nil}).auth()
	h.post("/v1/reservations", seatAt(other, "s0"), ann).fails(404, "unknown_event")
	order := h.post("/v1/bookings", annPays(h.get(entry.location(), ann).is(200).str("hold_id")), ann).is(201).location()
	h.get(order, h.openLink(link).auth()).is(200)
	h.clock.Advance(61 * time.Minute)
	h.openLink(link).fails(403, "link_invalid")
}

// linkTo has a booking's tickets mailed, and returns the link in that message.
func (w *rightsWorld) linkTo(bookingID string) (link string) {
	must(w.e.ChangeBooking(w.Context(), engine.BookingChange{BookingID: bookingID, Email: new("link@example.org")}))
	must(boxoffice.Of(w.e).ResendMail(w.Context(), mail.Resend{BookingID: bookingID}))
	enginetest.Drain(w.T, w.e)
	sent := w.mailbox.Take()
	return sent[slices.IndexFunc(sent, func(m *mail.Message) bool { return len(m.Orders) > 0 && m.Orders[0].BookingID == bookingID })].Orders[0].Link
}

// mailedLink is for a booking at the arena, since its response names the event even if that is unpublished.
func (w *rightsWorld) mailedLink() asked {
	held := must(w.e.Hold(w.Context(), engine.HoldRequest{EventID: w.arena, SeatIDs: []string{w.seat()}, HolderID: w.holder}))
	sold := must(w.e.Book(w.Context(), engine.BookRequest{HoldID: held.HoldID, PaymentMethod: "cash"}))
	return asked{path: "/v1/guests/links", body: fmt.Sprintf(`{"link":%q}`, w.linkTo(sold.BookingID))}
}
