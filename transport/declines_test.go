package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/transport/internal/live"
)

// TestDeclineCodes: the refusal, the hold and the websocket name a reason that the buyer can act on, and no other.
func TestDeclineCodes(t *testing.T) {
	h := newShop(t)
	for _, keeps := range []bool{false, true} {
		const event = "metalist:2030-05-01:19:30"
		h.want(h.call("PATCH", "/v1/events/"+event, fmt.Sprintf(`{"keep_after_decline":%v}`, keeps)), 200, "")
		for card, want := range map[string]string{
			"InsufficientFunds": "insufficient_funds", "ExpiredCard": "expired_card", "IncorrectNumber": "incorrect_number",
			"InvalidExpiryYear": "incorrect_expiry", "IncorrectCvc": "incorrect_cvc", "AuthenticationRequired": "authentication_failed",
			"": "", "LostCard": "", "StolenCard": "", "Fraudulent": "",
		} {
			hold := h.want(h.claim(event, "ann", `"best":{"quantity":1,"category":"premium"}`), 201, "").json["hold_id"].(string)
			pay := fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"stripe","payment_method":"pm_card_chargeDeclined%s"}}`, hold, card)
			refused, _ := h.want(h.call("POST", "/v1/bookings", pay), 402, "payment_declined").json["decline_code"].(string)
			read, _ := h.want(h.call("GET", "/v1/reservations/"+hold, ""), 200, "").json["payment"].(map[string]any)["decline_code"].(string)
			c := h.dial(live.ProtocolJSON)
			c.send(`{"id":1,"subscribe":{"hold_id":%q}}`, hold)
			heard := c.readFrame().Hold.Payment.DeclineCode
			if refused != want || read != want || heard != want {
				t.Errorf("card %q, keep_after_decline %v: the refusal has %q, the hold %q, the frame %q; want %q", card, keeps, refused, read, heard, want)
			}
		}
	}
}
