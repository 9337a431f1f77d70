package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
)

const withOnePlace = `,"waiting_room":{"max_active":1,"new_per_minute":6000}`

// takeoverOf returns the body that takes over the places of the guest in a response.
func takeoverOf(guest reply) string {
	return fmt.Sprintf(`{"refresh_token":%q}`, guest.str("refresh_token"))
}

func TestConfirmedGuestKeepsTurnAndPosition(t *testing.T) {
	h := newGuestServer(t)
	event := h.night("hall", 1, withGuests+withOnePlace)
	queue := "/v1/events/" + event + "/queue"
	ada := h.guest(event, "")
	bob := h.guest(event, "")
	turn := h.post(queue, `{}`, ada.auth()).is(201).field("state", "admitted")
	h.post(queue, `{}`, bob.auth()).is(201).field("position", 1)
	h.post(queue, `{}`, h.guest(event, "").auth()).is(201).field("position", 2)
	h.patch("/v1/events/"+event, `{"confirm_email":true}`, h.admin).is(200)

	confirmedAda := h.confirmed(event, "ada@example.org").auth()
	confirmedBob := h.confirmed(event, "bob@example.org").auth()
	taken := h.post(queue+"/takeover", takeoverOf(ada), confirmedAda).is(200).count("items", 1).field("items.0.expires_at", turn.str("expires_at"))
	h.post(queue+"/takeover", takeoverOf(ada), confirmedAda).is(200).field("items.0.ticket", taken.str("items.0.ticket"))
	waiting := h.post(queue+"/takeover", takeoverOf(bob), confirmedBob).is(200).field("items.0.position", 1)
	h.get(turn.location(), ada.auth()).is(200).field("state", "left")

	// The turn belongs to one holder, and the line moves when that holder has bought.
	eve := h.confirmed(event, "eve@example.org").auth()
	admission := "Admission-Token: " + taken.str("items.0.admission_token")
	h.post(queue+"/takeover", takeoverOf(ada), eve).is(200).count("items", 0)
	h.post("/v1/reservations", seatAt(event, "s1"), eve, admission).fails(403, "admission_foreign")
	held := h.post("/v1/reservations", seatAt(event, "s1"), confirmedAda, admission).is(201)
	h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"email":"ada@example.org","payment":{"method":"sandbox"}}`, held.str("hold_id")), confirmedAda).is(201)
	h.clock.Advance(time.Second)
	enginetest.Drain(t, h.engine)
	h.get("/v1/queue/"+waiting.str("items.0.ticket"), confirmedBob).is(200).field("state", "admitted")
}

func TestWhoMayTakeOverPlaces(t *testing.T) {
	h := newGuestServer(t)
	event := h.night("hall", 1, withGuests+withOnePlace)
	queue := "/v1/events/" + event + "/queue"
	ada := h.guest(event, "")
	turn := h.post(queue, `{}`, ada.auth()).is(201)
	bob := h.confirmed(event, "bob@example.org")
	h.post(queue+"/takeover", takeoverOf(ada), h.guest(event, "").auth()).invalid("holder_id")
	h.post(queue+"/takeover", takeoverOf(bob), h.confirmed(event, "eve@example.org").auth()).invalid("refresh_token")
	h.post(queue+"/takeover", takeoverOf(h.guest(h.night("arena", 1, withGuests), "")), bob.auth()).invalid("refresh_token")
	h.post(testEvent+"/queue/takeover", takeoverOf(ada), bob.auth()).fails(404, "no_waiting_room")

	// A guest with a hold keeps the turn. Without it, the turn can go to an account.
	shop := h.keyFor(access.Shop)
	account := bearer(shop.KeyID, shop.SigningKey, "ada", forTestEvent)
	if got := h.post(queue+"/takeover", takeoverOf(ada), account); got.status < 400 {
		t.Fatal("a token for another event has taken the turn")
	}
	held := h.post("/v1/reservations", seatAt(event, "s1"), ada.auth(), "Admission-Token: "+turn.str("admission_token")).is(201)
	forAccount := fmt.Sprintf(`{"holder_id":"ada"%s}`, ada.refresh())
	h.post(queue+"/takeover", forAccount, h.admin).fails(403, "admission_in_use")
	h.delete(held.location(), ada.auth()).is(204)
	h.post(queue+"/takeover", forAccount, h.admin).is(200).field("items.0.session_started", true)

	h.patch("/v1/events/"+event, `{"guest_checkout":false}`, h.admin).is(200)
	h.post(queue+"/takeover", takeoverOf(ada), bob.auth()).fails(403, "guest_checkout_off")
}

func (w *rightsWorld) takeover() asked {
	token := must(boxoffice.Of(w.e).GuestToken(w.Context(), guest.Request{EventID: w.event}))
	w.joinRoom(w.queued, token.HolderID)
	return asked{path: "/v1/events/" + w.queued + "/queue/takeover", body: fmt.Sprintf(`{"holder_id":%q,"refresh_token":%q}`, w.holder, token.RefreshToken)}
}
