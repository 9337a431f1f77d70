package transport

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestLifeOfAVenueWebhook follows a webhook whose receiver is down, then rejects its messages, and then recovers.
func TestLifeOfAVenueWebhook(t *testing.T) {
	var status, accepted atomic.Int32
	var hangs atomic.Bool
	release := make(chan struct{})
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if hangs.Load() {
			<-release
			accepted.Add(1)
			return
		}
		w.WriteHeader(int(status.Load()))
	}))
	defer receiver.Close()
	defer close(release)
	h := newServer(t, withClock, engineConfig(func(c *engine.Config) { c.WebhookNetworks = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")} }))
	pass := func(d time.Duration) {
		for range 20 {
			enginetest.Drain(t, h.engine)
			h.clock.Advance(d / 20)
		}
		enginetest.Drain(t, h.engine)
	}

	status.Store(http.StatusServiceUnavailable)
	hook := h.post("/v1/venues/"+access.VenueOf(testEventID)+"/webhooks",
		fmt.Sprintf(`{"url":%q,"news":false,"imported":false,"other_venues":["annex"]}`, receiver.URL)).is(201).present("secret").location()
	h.patch(hook, `{"imported":true}`).is(200).field("imported", true)
	h.post(hook+"/rotate-secret", `{"overlap_seconds":3600}`).is(200).present("secret", "old_secret_expires_at")
	first := h.settled(h.book("s1")).str("booking_id") // a capture replaces the message, and moves it to the end
	h.book("s2")
	pass(time.Minute)
	h.get(hook).is(200).present("pending_since").lacks("whsec_")

	status.Store(http.StatusUnprocessableEntity)
	pass(2 * time.Hour)
	letters := hook + "/dead-letters"
	page := h.get(letters+"?limit=1").is(200).count("items", 1).
		fields(fields{"items.0.booking_id": first, "items.0.event_id": testEventID, "items.0.status": 422})
	h.get(letters+"?after="+page.str("next")).is(200).count("items", 1).field("next", nil)

	hangs.Store(true)
	h.post(letters+"/retry", fmt.Sprintf(`{"message_ids":[%q]}`, page.str("items.0.message_id"))).is(200).field("messages", 1)
	h.get(letters).is(200).field("items.0.retrying", true)
	release <- struct{}{}
	enginetest.Drain(t, h.engine)
	h.post(letters+"/drop", `{"all":true}`).is(200).field("messages", 1)
	h.get(letters).is(200).count("items", 0)
	if accepted.Load() != 1 {
		t.Errorf("the receiver has accepted %d messages", accepted.Load())
	}
}

func TestOriginsAreReadBack(t *testing.T) {
	h := newServer(t)
	h.put("/v1/venues/dome/origins", `{"origins":["https://dome.example"]}`).is(200)
	h.get("/v1/venues/dome/origins").is(200).field("origins.0", "https://dome.example")
}
