package transport

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/transport/internal/live"
)

// authenticate sends the key or token of an Authorization header.
func (c *client) authenticate(id int, header string) *client {
	c.Helper()
	c.send(`{"id":%d,"auth":{"token":%q}}`, id, strings.TrimPrefix(header, "Authorization: Bearer "))
	return c
}

// TestKeysOnWebsocket: a websocket stays open while its callers change.
func TestKeysOnWebsocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		claim := func(c *client, id int, seat, holder string) reply {
			t.Helper()
			return c.ask(`{"id":%d,"call":"POST /v1/reservations","body":{"event_id":%q,"seat_ids":[%q],"holder_id":%q}}`, id, testEventID, seat, holder)
		}
		ended := func(c *client) (reason string) {
			t.Helper()
			return c.next("auth").field("status", "ended").present("reason").str("reason")
		}
		early := h.dial(live.ProtocolJSON)
		first := claim(early, 1, "s1", "ann").is(201).str("hold_id")
		early.follow(2, "hold_id", first)
		early.authenticate(3, "anything").response(3, "caller").field("trusted", true)

		// With the first key, callers without one lose all that is not public. Their holds stay.
		_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
		why := ended(early)
		early.rejected(2, "unauthenticated").has(why)
		claim(early, 4, "s2", "ann").fails(401, "unauthenticated")
		early.ask(`{"id":5,"call":"GET /v1/feed"}`).fails(401, "unauthenticated")
		early.ask(`{"id":6,"call":"GET %s"}`, testEvent).is(200)
		early.subscribe(7)
		early.response(7, "snapshot")

		shopID, shop, signing := h.key(`{"name":"web","role":"shop"}`, admin)
		tokenOf := func(holder string, lasts time.Duration) string {
			return bearer(shopID, signing, holder, jwt.MapClaims{"exp": time.Now().Add(lasts).Unix(), "events": []string{testEventID}, "tier": "gold"})
		}
		c := h.dial(live.ProtocolJSON)
		claim(c, 1, "s2", "bob").fails(401, "unauthenticated")
		for id, subject := range []string{`"hold_id":"` + first + `"`, `"ticket":"tick_x"`} {
			c.send(`{"id":%d,"subscribe":{%s}}`, id, subject)
			c.rejected(id, "unauthenticated")
		}
		c.authenticate(2, "nonsense").rejected(2, "unauthenticated")
		c.authenticate(3, " ").rejected(3, "bad_request").has("token")
		c.authenticate(4, tokenOf("bob", time.Hour)).read().fields(fields{"ok": true, "caller.role": "buyer", "caller.holder_id": "bob"})
		held := claim(c, 5, "s2", "bob").is(201).str("hold_id")
		claim(c, 6, "s3", "ann").fails(403, "forbidden")
		c.send(`{"id":7,"subscribe":{"hold_id":%q}}`, first)
		c.rejected(7, "unknown_hold")
		c.follow(8, "hold_id", held).field("hold_id", held)

		// A renewed token interrupts nothing. One of another holder ends what the first one followed.
		c.authenticate(9, "Bearer "+bearerOf(tokenOf("bob", 2*time.Hour))).response(9, "ok")
		c.checkQuiet()
		c = h.dial(live.ProtocolJSON, tokenOf("bob", time.Hour)) // clients other than browsers can send a header
		c.follow(1, "hold_id", held)
		c.authenticate(2, tokenOf("eve", time.Hour)).rejected(1, "unauthenticated")
		c.response(2, "caller").field("holder_id", "eve")

		// A viewer sees holds, but takes none.
		_, viewer, _ := h.key(`{"name":"press","role":"viewer"}`, admin)
		c = h.dial(live.ProtocolJSON, viewer)
		claim(c, 1, "s3", "ann").fails(403, "forbidden")
		c.follow(2, "hold_id", held)

		// A revoked key ends all tokens that it has signed.
		c = h.dial(live.ProtocolJSON, tokenOf("bob", time.Hour))
		c.follow(1, "hold_id", held)
		backend := h.dial(live.ProtocolJSON, shop)
		h.delete("/v1/keys/"+shopID, admin).is(204)
		revoked := ended(c)
		c.rejected(1, "unauthenticated").has(revoked).lacks(why)
		claim(c, 2, "s4", "bob").fails(401, "unauthenticated").has(revoked)
		ended(backend)
		claim(backend, 2, "s4", "bob").fails(401, "unauthenticated")
	})
}

// TestTokenEndsOnWebsocket: the client is told before its token expires, so that it can send another one in time.
func TestTokenEndsOnWebsocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		id, _, signing := h.key(`{"name":"web","role":"shop"}`)
		exp := time.Now().Add(10 * time.Second).Truncate(time.Second) // a token's exp has whole seconds
		c := h.dial(live.ProtocolJSON)
		c.authenticate(1, bearer(id, signing, "bob", jwt.MapClaims{"exp": exp.Unix(), "events": testEventID, "venues": nil})).response(1, "ok")
		c.next("auth").field("status", "ending").present("ends_in").lacks(`"ends_in":0`).require(time.Now().Before(exp), "the warning is too late")
		c.next("auth").field("status", "ended").present("reason").require(!time.Now().Before(exp), "the token has not expired yet")
		c.ask(`{"id":2,"call":"GET /v1/bookings?holder_id=bob"}`).fails(401, "unauthenticated")
	})
}

// TestShopKeepsFollowingWithItsFirstKey: a shop's websocket that gets its first key keeps its subscriptions.
func TestShopKeepsFollowingWithItsFirstKey(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.TrustCallers = true }))
	_, shop, _ := h.key(`{"name":"web","role":"shop"}`)
	hold := h.hold("s1")
	c := h.dial(live.ProtocolJSON)
	c.follow(1, "hold_id", hold)
	c.authenticate(2, shop).response(2, "ok")
	h.delete("/v1/reservations/" + hold).is(204)
	c.next("hold").field("status", "released")
}
