package payment

// Decline reasons that a buyer can act on. If a provider returns one as Payment.Reason, the API adds its DeclineCode,
// and pages show it in the buyer's language. There is no reason for a lost or stolen card or suspected fraud, so that a
// thief learns nothing.
//
// The log stores these strings, so they must never change.
const (
	ReasonInsufficientFunds    = "the card has insufficient funds"
	ReasonExpiredCard          = "the card has expired"
	ReasonIncorrectNumber      = "the card's number is wrong"
	ReasonIncorrectExpiry      = "the card's expiry date is wrong"
	ReasonIncorrectCVC         = "the card's security code is wrong"
	ReasonAuthenticationFailed = "the bank could not authenticate the buyer"
	// ReasonTryAgain is for a temporary decline, such as an outage at the bank. The buyer keeps the hold.
	ReasonTryAgain = "the bank could not process the payment, but may do so at the next attempt"
)

var declineCodes = map[string]string{
	ReasonInsufficientFunds:    "insufficient_funds",
	ReasonExpiredCard:          "expired_card",
	ReasonIncorrectNumber:      "incorrect_number",
	ReasonIncorrectExpiry:      "incorrect_expiry",
	ReasonIncorrectCVC:         "incorrect_cvc",
	ReasonAuthenticationFailed: "authentication_failed",
	ReasonTryAgain:             "try_again",
}

// DeclineCode returns the API's decline_code for one of the Reason constants, and "" for any other reason.
func DeclineCode(reason string) string { return declineCodes[reason] }
