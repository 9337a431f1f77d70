package transport

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"
)

func (h *testServer) askCode(event, email string, headers ...string) reply {
	h.Helper()
	return h.post("/v1/guests/codes", fmt.Sprintf(`{"event_id":%q,"email":%q}`, event, email), headers...)
}

func (h guestServer) challenge(event, email string) (challenge, code string) {
	h.Helper()
	return h.askCode(event, email).is(202).str("challenge"), h.mailed().Code
}

func (h guestServer) confirm(event, email, challenge, code string, headers ...string) reply {
	h.Helper()
	return h.guest(event, fmt.Sprintf(`,"email":%q,"challenge":%q,"code":%q`, email, challenge, code), headers...)
}

func (h guestServer) confirmed(event, email string) reply {
	h.Helper()
	challenge, code := h.challenge(event, email)
	return h.confirm(event, email, challenge, code).is(201).field("confirmed", true)
}

func TestGuestIsOnePerson(t *testing.T) {
	h := newGuestServer(t)
	event, arena := h.night("hall", 1, withConfirmedGuests+`,"limits":{"per_holder":1}`), h.night("arena", 1, withGuests)
	ann := h.confirmed(event, "annlee@gmail.com").lacks("annlee")
	h.post("/v1/reservations", seatAt(event, "s0"), ann.auth()).is(201)
	h.guest(event, ann.refresh()).is(201).field("confirmed", true)
	for _, same := range []string{" AnnLee@Gmail.COM\n", "ann.lee+2@gmail.com", "annlee@googlemail.com"} {
		h.post("/v1/reservations", seatAt(event, "s1"), h.confirmed(testEventID, same).auth()).fails(409, "limit_exceeded")
	}
	for _, odd := range []string{
		`"annlee"@gmail.com`, "annlee(2)@gmail.com", "annlee@gmail.com.", "annlee@ｇmail.com", "x@annlee@gmail.com", "x@example.org,annlee@gmail.com", "annlee",
		"Ann <annlee@gmail.com>", "annlee%gmail.com@example.org", "annlee@[192.0.2.1]", "=?utf-8?q?annlee?=@gmail.com", "annlee@gmail.com\nBcc: x@example.org",
	} {
		h.askCode(event, odd).invalid("email")
	}
	h.askCode(h.night("hall", 2, ""), "annlee@gmail.com").fails(403, "guest_checkout_off") // which must not count
	h.confirmed(arena, "annlee@gmail.com").lacks(ann.str("holder_id"))
	h.askCode(event, "a.nnlee@gmail.com").fails(429, "rate_limited").has("recipient-mails")
	h.post("/v1/reservations", seatAt(event, "s1"), h.confirmed(event, "o'neil@xn--bcher-kva.example").auth()).is(201)

	anonymous := h.guest(testEventID, "")
	h.guest(event, strings.Replace(anonymous.refresh(), "guest-a", "guest-c", 1)).fails(401, "unauthenticated")
}

func TestGuestCodes(t *testing.T) {
	h := newGuestServer(t)
	ann := "ann@example.org"
	challenge := h.post("/v1/guests/codes", `{"event_id":"`+testEventID+`","email":"Ann@example.org","language":"uk"}`).is(202).str("challenge")
	m := h.mailed()
	if m.To != "Ann@example.org" || m.Language != "uk" || m.Event.EventID != testEventID {
		t.Errorf("got %+v", m)
	}
	for _, zero := range "0０٠۰०" {
		for _, gap := range []string{" ", "-", "–", "\u00a0\u200f"} {
			digits := func(s string) string { return strings.Map(func(c rune) rune { return c - '0' + zero }, s) }
			h.confirm(testEventID, ann, challenge, digits(m.Code[:3])+gap+digits(m.Code[3:])).is(201)
			h.confirm(testEventID, ann, challenge, m.Code[1:]).invalid("code")
		}
	}
	h.confirm(testEventID, "bob@example.org", challenge, m.Code).fails(403, "code_invalid")
	h.confirm(h.night("arena", 1, withGuests), ann, challenge, m.Code).fails(403, "code_invalid")
	for _, respelled := range []string{challenge + " ", strings.ToUpper(challenge), strings.Replace(challenge, ".", ".0", 1), challenge + ".", "x"} {
		h.confirm(testEventID, ann, respelled, m.Code).fails(403, "code_invalid")
	}
	h.clock.Advance(10 * time.Minute)
	h.confirm(testEventID, ann, challenge, m.Code).fails(403, "code_invalid")
}

func TestWrongGuestCodesAreLimited(t *testing.T) {
	h := newGuestServer(t, config(func(c *Config) { c.Limits.Callers.AddressCodes = 2 }))
	ann := "ann@example.org"
	own, ownCode := h.challenge(testEventID, ann)
	strangers, code := h.challenge(testEventID, ann)
	wrong := fmt.Sprintf("%06d", must(strconv.Atoi(code))^1)
	var guesses []<-chan reply
	for i := range 20 {
		guesses = append(guesses, later(func() reply {
			return h.confirm(testEventID, ann, strangers, wrong, fromAddress(fmt.Sprint("203.0.113.", i)))
		}))
	}
	got := map[string]int{}
	for _, guess := range guesses {
		got[(<-guess).code()]++
	}
	if got["code_invalid"] != 5 || got["rate_limited"] != 15 {
		t.Errorf("got %v", got)
	}
	h.confirm(testEventID, ann, strangers, code, h.admin).fails(429, "rate_limited").has("challenge-codes")

	eve := fromAddress("198.51.100.1")
	h.confirm(testEventID, ann, "a", wrong, eve).fails(403, "code_invalid")
	h.confirm(testEventID, ann, "b", wrong, eve).fails(403, "code_invalid")
	h.confirm(testEventID, ann, "c", wrong, eve).fails(429, "rate_limited").has("address-codes")
	h.confirm(testEventID, ann, own, ownCode).is(201)
}

func TestGuestsPassTheBotCheck(t *testing.T) {
	h := newGuestServer(t, config(func(c *Config) {
		c.People = PeopleCheck{Hold: true}
		c.Limits.Callers.RecipientMails = 1
	}))
	solution := solve(h.askCode(testEventID, "ann@example.org"))
	h.askCode(testEventID, "bob@example.org", solution).fails(403, "check_required")
	h.askCode(testEventID, "ann@example.org", solution).is(202)
	h.mailed()
	h.post("/v1/reservations", seatClaim("s0"), h.guest(testEventID, "").auth(), solution).fails(403, "check_required")
}
