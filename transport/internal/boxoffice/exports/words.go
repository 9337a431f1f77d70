package exports

import (
	"cmp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
)

// The labels of human-readable exports match those in the console.

const standardType = "Standard" // the label of a ticket without a ticket type

var methodNames = map[string]string{
	"cash": "Cash", "card": "Card", "external": "Collected by the shop", "imported": "Paid in another system", "sandbox": "Test payment", "stripe": "Stripe",
}

func methodName(method string) string { return cmp.Or(methodNames[method], method) }

// keyNames gives the heading of a report's first column, and the name of the item that has no key.
var keyNames = map[report.By]struct{ heading, none string }{
	"":                     {"Report", "Total"},
	report.ByEvent:         {"Event", ""},
	report.ByCategory:      {"Category", "No category"},
	report.BySection:       {"Section", "No section"},
	report.ByTicketType:    {"Ticket type", standardType},
	report.ByChannel:       {"Channel", "General sale"},
	report.ByVoucher:       {"Voucher", "No voucher"},
	report.ByPaymentMethod: {"Payment method", "Paid elsewhere"},
	report.BySeller:        {"Seller", "No seller"},
	report.ByDay:           {"Day", ""},
	report.ByTax:           {"Tax rate", "No tax"},
	report.ByDoor:          {"Door", "Unnamed door"},
	report.ByTime:          {"Time", ""},
}

var paymentProblems = map[engine.PaymentStatus]string{
	engine.PaymentDisputed: "disputed", engine.PaymentChargedBack: "charged back", engine.PaymentUncollected: "payment failed",
}

// orderStatus describes a booking's status in one event. l is that event's share of the ledger.
func orderStatus(b *engine.Booking, eventID string, e *namedEvent, l *ledger.Ledger) string {
	has := func(f func(ledger.Entry) bool) bool { return slices.ContainsFunc(l.Entries, f) }
	statusInEvent := nightStatus(b, eventID)
	status := "Confirmed"
	switch {
	case statusInEvent == engine.ItemExchanged:
		status = "Exchanged"
	case b.Status == engine.BookingCancelled || statusInEvent == engine.ItemCancelled:
		status = "Cancelled"
	case e.cancelled:
		status = "Event cancelled"
	case has(func(e ledger.Entry) bool { return e.Reason == ledger.Cancellation || e.Reason == ledger.Resale }):
		status = "Partly cancelled"
	case l.Paid+l.Transferred > 0:
		status = "Paid"
	}

	if problem := paymentProblems[b.PaymentStatus]; problem != "" {
		status += ", " + problem
	}
	if l.Owed > 0 {
		status += ", to pay out"
	}
	if l.Refunds.Refused > 0 {
		status += ", refund refused"
	} else if l.Refunds.Pending > 0 {
		status += ", refund in progress"
	}
	if l.ForResale > 0 {
		status += ", for resale"
	}
	return status
}

func entryName(e *ledger.Entry) string {
	switch {
	case e.Type == ledger.Payment && e.Reason == ledger.Move:
		return "Surcharge"
	case e.Type == ledger.Payment:
		return "Sale"
	case e.Type == ledger.Refund && e.Reason == ledger.Move:
		return "Refund of a difference"
	case e.Type == ledger.Refund && e.Reason == ledger.Resale:
		return "Refund after resale"
	case e.Reason == ledger.Waived:
		return "Refund of kept money"
	case e.Type == ledger.TransferOut:
		return "Transferred to another date"
	case e.Type == ledger.TransferIn:
		return "Transferred from another date"
	case e.Type == ledger.ChargebackReversal:
		return "Chargeback reversed"
	}
	return capitalized(string(e.Type))
}

var entryStates = map[ledger.State]string{ledger.Pending: "In progress", ledger.Owed: "To pay out", ledger.Succeeded: "Done", ledger.Cancelled: "Not made"}

var tillEntryNames = map[string]string{"move": "Surcharge", "payout": "Refund paid out"}

// capitalized turns a constant of the API, which is never empty, into words.
func capitalized(name string) string {
	return strings.ToUpper(name[:1]) + strings.ReplaceAll(name[1:], "_", " ")
}
