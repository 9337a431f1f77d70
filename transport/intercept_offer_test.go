package transport

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

// TestRefusedCallsAcceptNoOffer covers the checks of scope, which precede the interceptor and read the hold. A buyer's read of an
// offer accepts it, and starts their session in the waiting room.
func TestRefusedCallsAcceptNoOffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var refusing atomic.Bool
		h := newServer(t, onlyNode, config(func(c *Config) {
			c.Intercept = func(ctx context.Context, call Call, next nextStep) (any, error) {
				usesHold := call.IDs["hold_id"] != "" || call.Name == "POST /v1/bookings"
				if refusing.Load() && usesHold {
					return nil, engine.ErrForbidden
				}
				return next(ctx)
			}
		}))
		_, event := h.roomEvent("2030-06-01", noCharge, roomForTen)
		key, _, signing := h.key(`{"name":"web","role":"shop"}`, h.keyOf(access.Admin))

		check := func(got reply, refused bool, status int) {
			if refused {
				got.fails(403, "forbidden")
			} else {
				got.is(status)
			}
		}
		for holder, use := range map[string]func(id, buyer string, refused bool){
			"read": func(id, buyer string, refused bool) {
				check(h.get("/v1/reservations/"+id, buyer), refused, 200)
			},
			"accept": func(id, buyer string, refused bool) {
				check(h.post("/v1/reservations/"+id+"/accept", `{}`, buyer), refused, 200)
			},
			"release": func(id, buyer string, refused bool) {
				check(h.inBatch("DELETE", "/v1/reservations/"+id, "", buyer), refused, 204)
			},
			"book": func(id, buyer string, refused bool) {
				check(h.post("/v1/bookings", `{"hold_id":"`+id+`","payment":{"method":"sandbox"}}`, buyer), refused, 201)
			},
			"subscribe": func(id, buyer string, refused bool) {
				c := h.dial(live.ProtocolJSON, buyer)
				c.send(`{"id":1,"subscribe":{"hold_id":%q}}`, id)
				if refused {
					c.rejected(1, "forbidden")
				} else {
					c.response(1, "hold")
				}
			},
		} {
			buyer := bearer(key, signing, holder, nil)
			id := h.placeSoon(h.post(event+"/queue", `{"request":{"quantity":1}}`, buyer), buyer).str("hold_id")
			for _, refused := range []bool{true, false} {
				refusing.Store(refused)
				use(id, buyer, refused)
				if accepted := must(h.engine.HoldByID(t.Context(), id)).HolderID == holder; accepted == refused {
					t.Errorf("%s: the call was refused: %t, and the offer is accepted: %t", holder, refused, accepted)
				}
			}
		}
	})
}
