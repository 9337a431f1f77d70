package transport

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

func roomWithTurnsOf(seconds int) string {
	return fmt.Sprintf(`,"waiting_room":{"max_active":1,"new_per_minute":6000,"first_use_seconds":%d}`, seconds)
}

func TestConfirmedGuestIsMailedWithoutAsking(t *testing.T) {
	h := newGuestServer(t)
	first := h.confirmed(testEventID, "ann@example.org")
	refreshed := h.guest(testEventID, h.guest(testEventID, first.refresh()).refresh())
	for i, c := range []struct{ auth, body string }{
		{first.auth(), `{}`},
		{refreshed.auth(), `{"request":{"quantity":1}}`},
	} {
		event := h.night("hall", 1+i, withGuests+roomWithTurnsOf(301))
		blocker := h.post("/v1/events/"+event+"/queue", `{"holder_id":"first"}`, h.admin).is(201).location()
		ticket := h.post("/v1/events/"+event+"/queue", c.body, c.auth, "Accept-Language: de").is(201).field("has_email", true).str("ticket")
		h.post("/v1/events/"+event+"/queue", `{}`, c.auth).is(200) // keeps the language
		h.delete(blocker, h.admin).is(204)
		h.clock.Advance(time.Second)
		m := h.mailed()
		if m.To != "ann@example.org" || m.Language != "de" {
			t.Errorf("the message goes to %q in %q", m.To, m.Language)
		}
		h.openLink(m.Link).field("ticket", ticket)
	}
}

// A gateway's joins reach the engine in batches.
func TestConfirmedGuestIsMailedAfterABatchedJoin(t *testing.T) {
	h := newGuestServer(t)
	event := h.night("hall", 1, withGuests+roomWithTurnsOf(301))
	h.post("/v1/events/"+event+"/queue", `{"holder_id":"first"}`, h.admin).is(201) // caches the room
	holder := h.confirmed(event, "ann@example.org").str("holder_id")
	ann := engine.Caller{Holder: holder, Identity: &access.Identity{Role: access.Buyer, Holder: holder, Email: "ann@example.org"}}
	callers := []context.Context{engine.WithCaller(t.Context(), ann)}
	h.engine.JoinEach(t.Context(), callers, []engine.JoinRequest{{EventID: event, HolderID: holder}}, func(_ int, p engine.Place, err error) {
		if err != nil || !p.HasEmail {
			t.Errorf("got %+v, %v; want a place with an address", p, err)
		}
	})
}

func TestConfirmedAddressIsStoredOnlyForMail(t *testing.T) {
	h := newGuestServer(t)
	ann := h.confirmed(testEventID, "ann@example.org").auth()
	for i, settings := range []string{roomWithTurnsOf(300), roomWithTurnsOf(301) + `,"mail_to":"nobody"`} {
		h.post("/v1/events/"+h.night("hall", 1+i, withGuests+settings)+"/queue", `{}`, ann).is(201).field("has_email", nil)
	}
}

func TestRefreshTokenCarriesOnlyItsOwnAddress(t *testing.T) {
	h := newGuestServer(t)
	ann := h.confirmed(testEventID, "ann@example.org")
	released, _, _ := strings.Cut(ann.str("refresh_token"), "~")
	_, bobsAddress, _ := strings.Cut(h.confirmed(testEventID, "bob@example.org").str("refresh_token"), "~")
	refresh := func(token string) reply { return h.guest(testEventID, fmt.Sprintf(`,"refresh_token":%q`, token)) }

	refresh(released).is(201).field("holder_id", ann.str("holder_id"))
	for _, address := range []string{bobsAddress, "", "!"} {
		refresh(released+"~"+address).fails(401, "unauthenticated")
	}
}
