package transport

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/internal/live"
)

// guestServer has an admin's key and mail, and its event has guest checkout.
type guestServer struct {
	*testServer
	box   *enginetest.Mailbox
	admin string
}

func forGuests(s *setup) { s.event.GuestCheckout = true }

func newGuestServer(t *testing.T, options ...option) guestServer {
	t.Parallel()
	box := new(enginetest.Mailbox)
	h := newServer(t, append(options, withClock, forGuests, func(s *setup) {
		s.engine.Mail = box
		s.config.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})...)
	return guestServer{h, box, h.keyOf(access.Admin)}
}

// guest asks for a token. more is empty or begins with a comma.
func (h *testServer) guest(event, more string, headers ...string) reply {
	h.Helper()
	return h.post("/v1/guests", fmt.Sprintf(`{"event_id":%q%s}`, event, more), headers...)
}

// auth returns the header for the token in a response.
func (a reply) auth() string {
	a.t.Helper()
	return "Authorization: Bearer " + a.is(201).str("token")
}

// refresh returns the field with which the guest in a response comes back.
func (a reply) refresh() string { return fmt.Sprintf(`,"refresh_token":%q`, a.str("refresh_token")) }

func seatAt(event, seat string) string {
	return fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q]}`, event, seat)
}

// night creates an event in June 2030. more is empty or begins with a comma.
func (h guestServer) night(venue string, day int, more string) string {
	h.Helper()
	if !strings.Contains(more, `"prices"`) {
		more += noCharge
	}
	return h.post("/v1/events", fmt.Sprintf(`{"venue_id":%q,"event_date":"2030-06-%02d","chart_id":"hall"%s}`, venue, day, more), h.admin).is(201).str("event_id")
}

func annPays(holdID string) string {
	return fmt.Sprintf(`{"hold_id":%q,"email":"ann@example.org","payment":{"method":"sandbox"}}`, holdID)
}

// buy returns the path of a new booking.
func (h guestServer) buy(claim, caller string) string {
	h.Helper()
	return h.post("/v1/bookings", annPays(h.post("/v1/reservations", claim, caller).is(201).str("hold_id")), caller).is(201).location()
}

// mailed returns the only new message.
func (h guestServer) mailed() *mail.Message {
	h.Helper()
	enginetest.Drain(h.T, h.engine)
	all := h.box.Take()
	if len(all) != 1 {
		h.Fatalf("%d messages were sent, want 1", len(all))
	}
	return all[0]
}

const noCharge = `,"prices":{"gold":{"amount":0,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}}`

const withGuests, withConfirmedGuests = `,"guest_checkout":true`, `,"guest_checkout":true,"confirm_email":true`

func TestGuestSeesOnlyOwnOrders(t *testing.T) {
	h := newGuestServer(t, engineConfig(func(c *engine.Config) { c.TokenAudience = "live" }))
	first := h.guest(testEventID, "", "Authorization: Bearer expired").field("confirmed", false).hasHeader("Cache-Control", "no-store")
	ann := first.auth()
	bob := h.guest(testEventID, "").auth()
	order := h.buy(seatClaim("s0"), ann)
	h.get(order, ann).is(200).field("holder_id", first.str("holder_id"))
	h.get("/v1/bookings?event_id="+testEventID, ann).is(200).count("items", 1)
	h.get("/v1/bookings?event_id="+testEventID, bob).is(200).count("items", 0)
	h.get("/v1/bookings?email=ann@example.org", bob).is(200).count("items", 0)
	h.get("/v1/bookings?holder_id="+first.str("holder_id"), bob).fails(403, "forbidden")
	for _, rest := range []string{"", "/tickets", "/resale"} {
		h.get(order+rest, bob).fails(404, "unknown_booking")
	}
	socket := h.dial(live.ProtocolJSON, ann)
	socket.follow(2, "hold_id", socket.ask("%s", frameOf(1, "POST", "/v1/reservations", seatClaim("s1"))).is(201).str("hold_id"))

	shop := h.keyFor(access.Shop)
	for range 2 { // the second round is on the fast path
		h.get(order, bearer(shop.KeyID, shop.SigningKey, first.str("holder_id"), jwt.MapClaims{"aud": "live"})).fails(401, "unauthenticated")
		h.get("/v1/caller", bearer(shop.KeyID, shop.SigningKey, "eve", jwt.MapClaims{"aud": "live", "usher_booking": "book_1"})).is(200).field("booking_id", nil)
	}

	h.patch(testEvent, `{"guest_checkout":false}`, h.admin).is(200)
	h.clock.Advance(2 * time.Hour)
	h.get(order, ann).fails(401, "unauthenticated")
	h.get(order+"/tickets", h.guest(testEventID, first.refresh(), ann).auth()).is(200).count("items", 1)
}

func TestGuestIsNobodyAtAnotherOrganizer(t *testing.T) {
	h := newGuestServer(t)
	arena, hidden := h.night("arena", 1, withGuests), h.night("hall", 1, withGuests+`,"unpublished":true`)
	ann := h.guest(testEventID, "")
	for _, event := range []string{arena, hidden} {
		h.post("/v1/reservations", seatAt(event, "s0"), ann.auth()).fails(404, "unknown_event")
	}
	h.guest(arena, ann.refresh()).fails(401, "unauthenticated")
	h.guest(hidden, "").fails(404, "unknown_event")
	h.put("/v1/venues/hall/origins", `{"origins":["https://hall.example"]}`, h.admin).is(200)
	h.post("/v1/reservations", seatClaim("s0"), hallPage, h.guest(testEventID, "", hallPage).auth()).is(201)
	h.post("/v1/reservations", seatAt(arena, "s0"), hallPage, h.guest(arena, "", hallPage).auth()).fails(401, "unauthenticated")

	for _, want := range []string{"hall", "annex,hall"} {
		if got := must(h.engine.Access().Recognise(t.Context(), ann.str("token"))).Organizer; got != want {
			t.Errorf("the guest uses the shares of %q, want %q", got, want)
		}
		h.keyFor(access.Shop, "hall", "annex")
	}
}

func TestGuestTokenObeysLaterSettings(t *testing.T) {
	for code, change := range map[string]string{"guest_checkout_off": `{"guest_checkout":null}`, "confirmation_required": `{"confirm_email":true}`} {
		t.Run(code, func(t *testing.T) {
			h := newGuestServer(t)
			guest := h.guest(testEventID, "")
			other := h.night("hall", 1, withGuests)
			ann := guest.auth()
			both := func(seat string) string { return `{"items":[` + seatAt(other, seat) + "," + seatClaim(seat) + `]}` }
			h.buy(both("s5"), ann)
			held := h.post("/v1/reservations", seatClaim("s0"), ann, "Idempotency-Key: k").is(201)
			h.patch(testEvent, change, h.admin).is(200)

			h.guest(testEventID, "").fails(403, code)
			for _, send := range []func(method, path, body string, headers ...string) reply{h.call, h.apiPort().call, h.inBatch} {
				send("POST", "/v1/reservations", seatClaim("s1"), ann).fails(403, code)
				send("POST", "/v1/reservations", both("s1"), ann).fails(403, code)
				send("POST", "/v1/quotes", seatClaim("s1"), ann).fails(403, code)
				send("PATCH", held.location(), `{"seat_ids":["s0","s1"]}`, ann).fails(403, code)
				send("POST", testEvent+"/waitlist", `{"quantity":1}`, ann).fails(403, code)
			}
			h.post("/v1/reservations", seatClaim("s0"), ann, "Idempotency-Key: k").is(201).field("hold_id", held.str("hold_id"))
			h.post("/v1/bookings", annPays(held.str("hold_id")), ann).is(201)
			h.claim(testEventID, guest.str("holder_id"), `"seat_ids":["s1"]`, h.admin).is(201)
		})
	}
}

func TestGuestsInASharedRoom(t *testing.T) {
	h := newGuestServer(t)
	const tour = `,"series":"tour","waiting_room":{"max_active":10,"new_per_minute":600}`
	staff := h.admin
	h.admin = h.keyOf(access.Shop, "hall", "arena")
	h.night("arena", 1, tour+withGuests)
	members := h.night("hall", 2, tour)
	first := h.night("hall", 3, tour+withGuests)
	second := h.night("hall", 4, tour+withGuests)
	h.get("/v1/events/"+first+"/room", staff).is(200).count("events", 4)
	join := func(event, body, caller string) reply { return h.post("/v1/events/"+event+"/queue", body, caller) }

	ann, bob := h.guest(first, "").auth(), h.guest(first, "").auth()
	join(members, `{}`, ann).fails(403, "guest_checkout_off")
	join(first, `{"nights":["`+members+`"]}`, ann).fails(403, "guest_checkout_off")
	place := join(first, `{}`, ann).is(201).field("event_id", first)
	join(second, `{}`, ann).is(200).field("ticket", place.str("ticket"))
	h.clock.Advance(5 * time.Second)
	admission := h.get(place.location(), ann).is(200).str("admission_token")
	h.post("/v1/reservations", `{"items":[`+seatAt(first, "s0")+","+seatAt(second, "s0")+`]}`, ann, "Admission-Token: "+admission).is(201)

	h.patch("/v1/events/"+second, `{"confirm_email":true}`, staff).is(200)
	h.post("/v1/reservations", seatAt(second, "s1"), ann, "Admission-Token: "+admission).fails(403, "confirmation_required")
	join(second, `{}`, bob).fails(403, "confirmation_required")
	join(first, `{"nights":["`+second+`"]}`, bob).fails(403, "confirmation_required")
	join(first, `{}`, bob).is(201).lacks(second)
	join(first, `{}`, h.confirmed(first, "bob@example.org").auth()).is(201).has(second).lacks(members, "arena")
}

func TestNewGuestsShareTheLimitsOfTheirAddress(t *testing.T) {
	h := newGuestServer(t, config(func(c *Config) { c.Limits.Callers = CallerLimits{HolderGuesses: 1, AddressGuesses: 2} }))
	guess := func(caller string) reply {
		return h.post("/v1/reservations", `{"event_id":"`+testEventID+`","seat_ids":["s0"],"voucher":"WINTER"}`, caller, fromAddress("203.0.113.1"))
	}
	for range 2 {
		eve := h.guest(testEventID, "").auth()
		guess(eve).fails(404, "unknown_voucher")
		guess(eve).fails(429, "rate_limited").has("holder-guesses")
	}
	guess(h.guest(testEventID, "").auth()).fails(429, "rate_limited").has("address-guesses")
}

func TestGuestBooksInTheBrowsersLanguage(t *testing.T) {
	h := newGuestServer(t)
	ann := h.guest(testEventID, "").auth()
	for i, c := range []struct {
		header string
		want   any
	}{{"de-AT,de;q=0.9", "de-AT"}, {"*", nil}, {"klingon", nil}} {
		body := annPays(h.post("/v1/reservations", seatClaim(fmt.Sprint("s", i)), ann).is(201).str("hold_id"))
		key := fmt.Sprint("Idempotency-Key: ", i)
		h.post("/v1/bookings", body, ann, key, "Accept-Language: "+c.header).is(201).field("language", c.want)
		h.post("/v1/bookings", body, ann, key).is(201).field("language", c.want)
	}
}

func TestGuestsBeforeTheFirstKey(t *testing.T) {
	t.Parallel()
	for _, trust := range []bool{false, true} {
		h := newServer(t, forGuests, config(func(c *Config) { c.TrustCallers = trust }))
		ann := h.guest(testEventID, "")
		h.get("/v1/caller").is(200).field("trusted", true)
		h.get("/v1/keys").is(200).count("items", 0)
		for range 2 {
			h.get("/v1/caller", ann.auth()).is(200).fields(fields{"role": "buyer", "holder_id": ann.str("holder_id")})
			h.get("/v1/caller", ann.auth()+"x").fails(401, "unauthenticated")
			h.keyOf(access.Admin)
		}
	}
	newServer(t, onlyNode, forGuests, config(func(c *Config) { c.ClosedWithoutKeys = true })).guest(testEventID, "").fails(401, "unauthenticated")
}

func TestApplicationDecidesAboutGuests(t *testing.T) {
	h := newGuestServer(t)
	ann := h.guest(testEventID, "").auth()
	newServer(t, onEngine(h.engine), byUser(engine.BuyerCaller)).post("/v1/reservations", seatClaim("s0"), ann).fails(401, "unauthenticated")
	newServer(t, onEngine(h.engine), config(func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) {
			if token := bearerOf(r.Header.Get("Authorization")); access.IsGuestToken(token) {
				i, err := h.engine.Access().Recognise(r.Context(), token)
				return engine.Caller{Name: i.Scope(), Identity: i}, err
			}
			return engine.BuyerCaller(""), nil
		}
	})).post("/v1/reservations", seatClaim("s0"), ann).is(201)
}

func TestGuestSecretRotation(t *testing.T) {
	h := newGuestServer(t)
	rotate := func(body, key string) reply {
		return h.post("/v1/guests/secret/rotate", body, h.admin, "Idempotency-Key: "+key)
	}
	ann := h.confirmed(testEventID, "ann@example.org")
	order := h.buy(seatClaim("s0"), ann.auth())
	link := h.mailed().Orders[0].Link
	challenge, code := h.challenge(testEventID, "bob@example.org")
	for range 2 {
		rotate(`{"overlap_seconds":60}`, "1").is(200).field("revision", 2).present("old_secret_expires_at")
	}
	rotate(`{"overlap_seconds":0}`, "1").fails(422, "idempotency_mismatch")
	h.get(order, ann.auth()).is(200)
	h.openLink(link).is(201)
	h.confirm(testEventID, "bob@example.org", challenge, code).is(201)
	renewed := h.guest(testEventID, ann.refresh())

	h.clock.Advance(time.Minute)
	h.get(order, ann.auth()).fails(401, "unauthenticated")
	h.guest(testEventID, ann.refresh()).fails(401, "unauthenticated")
	h.openLink(link).fails(403, "link_invalid")
	h.confirm(testEventID, "bob@example.org", challenge, code).fails(403, "code_invalid")
	h.get(order, h.guest(testEventID, renewed.refresh()).auth()).is(200)

	socket := h.dial(live.ProtocolJSON, renewed.auth())
	rotate(`{"overlap_seconds":0}`, "2").is(200).field("old_secret_expires_at", nil)
	h.get(order, renewed.auth()).fails(401, "unauthenticated")
	socket.ask("%s", frameOf(1, "GET", order, "")).fails(401, "unauthenticated")
	h.get(order, h.confirmed(testEventID, "ann@example.org").auth()).is(200)
}

func TestCanAnybodyBuy(t *testing.T) {
	t.Parallel()
	h := newServer(t, withClock)
	admin := "X-None: 1"
	want := func(canBuy bool, warning any) {
		t.Helper()
		h.get(testEvent+"/sale-check", admin).is(200).fields(fields{"can_buy": canBuy, "warning": warning})
	}
	want(true, nil)
	admin = h.keyOf(access.Admin)
	h.keyFor(access.Shop, "arena")
	want(false, "no_sign_in")
	newServer(t, onEngine(h.engine), config(func(c *Config) { c.TrustCallers = true })).get(testEvent+"/sale-check").is(200).field("can_buy", true)
	shop := h.keyFor(access.Shop)
	want(true, nil)
	must(h.engine.Access().Revoke(t.Context(), shop.KeyID))
	want(false, "no_sign_in")
	must(h.engine.Access().Create(t.Context(), access.NewKey{Name: "web", Role: access.Shop, Venues: []string{"hall"}, Expires: h.clock.Now().Add(time.Minute)}))
	want(true, nil)
	h.clock.Advance(time.Minute)
	want(false, "no_sign_in")
	h.patch(testEvent, `{"guest_checkout":true}`, admin).is(200)
	want(true, "tickets_not_mailed")
	h.patch(testEvent, `{"confirm_email":true}`, admin).is(200)
	want(false, "codes_need_mail")
	h.askCode(testEventID, "ann@example.org").fails(409, "mail_off")
}

// guestCall asks about the event. {holder} in more is the next holder.
func guestCall(route, more string) func(*rightsWorld) asked {
	return func(w *rightsWorld) asked {
		return asked{path: route, body: fmt.Sprintf(`{"event_id":%q%s}`, w.event, strings.ReplaceAll(more, "{holder}", w.holder))}
	}
}
