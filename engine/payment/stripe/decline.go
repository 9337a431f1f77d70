package stripe

import (
	"cmp"
	"slices"
	"strings"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// maxReason bounds the reason of a decline, in bytes, because it is stored in the Raft log.
const maxReason = 200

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

// temporaryCodes are the values of decline_code or code after which the same request may succeed soon:
// https://docs.stripe.com/declines/codes, https://docs.stripe.com/error-codes.
var temporaryCodes = []string{
	"approve_with_id", "issuer_not_available", "payment_method_not_available", "payment_method_provider_timeout",
	"processing_error", "reenter_transaction", "try_again_later",
}

// codeOf prefers the bank's own code.
func codeOf(e *stripego.Error) string { return cmp.Or(string(e.DeclineCode), string(e.Code)) }

func isTemporary(e *stripego.Error) bool { return slices.Contains(temporaryCodes, codeOf(e)) }

func reason(e *stripego.Error) string {
	if isTemporary(e) {
		return payment.ReasonTryAgain
	}
	text := cmp.Or(commonReasons[codeOf(e)], withoutSecrets(e.Msg), "the card was declined")
	return strings.ToValidUTF8(text[:min(len(text), maxReason)], "")
}
