//go:build slow && !race

package payments

import (
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
)

// checkoutStep is a moment of a checkout at which the leader is killed, and the final state that has to
// be reached all the same.
type checkoutStep struct {
	at   string
	play func(*killStage) *checkoutCase // runs up to the kill
	end  checkoutEnd
}

// checkoutSteps are all these moments, in the order of a checkout.
var checkoutSteps = []checkoutStep{
	{"in the log; the provider was not asked yet", paying(before, fakestripe.Create, visa, false), endsSold},
	{"payment made, not answered", paying(after, fakestripe.Create, visa, false), endsSold},
	{"authorization asked, not processed", paying(before, fakestripe.Confirm, visa, false), endsSold},
	{"authorized, not answered", paying(after, fakestripe.Confirm, visa, false), endsSold},
	{"authorized, answered, being booked", paying(after, fakestripe.Confirm, visa, true), endsSold},
	{"booked; capture asked, not processed", paying(before, fakestripe.Capture, visa, false), endsSold},
	{"captured, not answered", paying(after, fakestripe.Capture, visa, false), endsSold},
	{"captured, answered, being noted", paying(after, fakestripe.Capture, visa, true), endsSold},
	{"declined, not answered", paying(after, fakestripe.Confirm, "pm_card_chargeDeclinedInsufficientFunds", false), endsDeclined},
	{"declined, answered, being noted", paying(after, fakestripe.Confirm, "pm_card_chargeDeclined", true), endsDeclined},
	{"rejected, not answered", paying(after, fakestripe.Confirm, "pm_missing", false), endsRejected},
	{"rejected, answered, being noted", paying(after, fakestripe.Confirm, "pm_missing", true), endsRejected},
	{"the buyer's bank asks the buyer", (*killStage).stepAsked, endsSold},
	{"capture refused permanently, not answered", paying(after, fakestripe.Capture, "pm_card_usherCaptureFails", false), endsUnpaid},
	{"buyer leaves while paying; void asked, not processed", leaving(before, false), endsLeft},
	{"buyer leaves while paying; voided, not answered", leaving(after, false), endsLeft},
	{"buyer leaves while paying; voided, answered, being noted", leaving(after, true), endsLeft},
	{"hold ran out, provider silent; authorized late, seats free", late(false), endsLate},
	{"hold ran out, provider silent; authorized late, seats sold", late(true), endsTooLate},
	{"hold ran out, never authorized; void asked, not processed", expiring(before), endsNotKept},
	{"hold ran out, never authorized; voided, not answered", expiring(after), endsNotKept},
	{"cancelled before it was captured; void asked, not processed", uncaptured(before), endsNoMoney},
	{"cancelled before it was captured; voided, not answered", uncaptured(after), endsNoMoney},
	{"cancelled; refund asked, not processed", cancelling(before, false, false), endsCancelled},
	{"cancelled; refunded, not answered", cancelling(after, false, false), endsCancelled},
	{"cancelled; refunded, answered, being noted", cancelling(after, false, true), endsCancelled},
	{"one seat cancelled; refund asked, not processed", cancelling(before, true, false), endsTrimmed},
	{"one seat cancelled; refunded, not answered", cancelling(after, true, false), endsTrimmed},
	{"one seat cancelled, then the other; first refund not answered", (*killStage).stepTwice, endsCancelled},
	{"webhook half way: payment being looked up", inWebhook(before, false), endsSold},
	{"webhook half way: looked up, being noted", inWebhook(after, true), endsSold},
}

// TestCheckoutStepsHaveNames: each step has a name of its own, which identifies its row of the table.
func TestCheckoutStepsHaveNames(t *testing.T) {
	seen := map[string]bool{}
	for _, step := range checkoutSteps {
		if seen[step.at] || step.at == "" {
			t.Errorf("%q is there twice", step.at)
		}
		seen[step.at] = true
	}
}
