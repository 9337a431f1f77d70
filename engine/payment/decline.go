package payment

// The reasons of a decline that a buyer can do something about. If a provider gives one as Payment.Reason, the API adds its
// DeclineCode, and pages say it in the buyer's language. A lost or stolen card and suspected fraud have none, so that a thief
// learns nothing.
//
// The log stores only these words, so they must never change.
const (
	ReasonInsufficientFunds    = "the card has insufficient funds"
	ReasonExpiredCard          = "the card has expired"
	ReasonIncorrectNumber      = "the card's number is wrong"
	ReasonIncorrectExpiry      = "the card's expiry date is wrong"
	ReasonIncorrectCVC         = "the card's security code is wrong"
	ReasonAuthenticationFailed = "the bank could not authenticate the buyer"
)

var declineCodes = map[string]string{
	ReasonInsufficientFunds:    "insufficient_funds",
	ReasonExpiredCard:          "expired_card",
	ReasonIncorrectNumber:      "incorrect_number",
	ReasonIncorrectExpiry:      "incorrect_expiry",
	ReasonIncorrectCVC:         "incorrect_cvc",
	ReasonAuthenticationFailed: "authentication_failed",
}

// DeclineCode returns the API's decline_code for one of the Reason constants, and "" for any other reason.
func DeclineCode(reason string) string { return declineCodes[reason] }
