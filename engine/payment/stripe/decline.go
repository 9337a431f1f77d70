package stripe

import (
	"cmp"
	"strings"

	stripego "github.com/stripe/stripe-go/v84"

	"github.com/usherhq/usher/engine/payment"
)

// maxReason bounds the reason of a decline, in bytes, because it is stored in the Raft log.
const maxReason = 200

// commonReasons has the reasons that buyers can act on, by Stripe's decline_code or code.
var commonReasons = map[string]string{
	"insufficient_funds":                    payment.ReasonInsufficientFunds,
	"expired_card":                          payment.ReasonExpiredCard,
	"incorrect_number":                      payment.ReasonIncorrectNumber,
	"invalid_number":                        payment.ReasonIncorrectNumber,
	"invalid_expiry_month":                  payment.ReasonIncorrectExpiry,
	"invalid_expiry_year":                   payment.ReasonIncorrectExpiry,
	"incorrect_cvc":                         payment.ReasonIncorrectCVC,
	"invalid_cvc":                           payment.ReasonIncorrectCVC,
	"authentication_required":               payment.ReasonAuthenticationFailed,
	"payment_intent_authentication_failure": payment.ReasonAuthenticationFailed,
}

// reason returns why a card was declined: a common reason, or else Stripe's message.
func reason(e *stripego.Error) string {
	code := cmp.Or(string(e.DeclineCode), string(e.Code)) // the bank's own code is the more exact one
	text := cmp.Or(commonReasons[code], withoutSecrets(e.Msg), "the card was declined")
	return strings.ToValidUTF8(text[:min(len(text), maxReason)], "")
}
