// Package ledger has the types of a booking's ledger: what was paid, refunded, kept and disputed. See engine.Booking.
//
// A move changes a booking's seats or ticket types, and an exchange is a move to another night of the series.
package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/tax"
)

// Ledger lists a booking's money. Its totals follow from its entries, in minor units of Currency.
type Ledger struct {
	Currency    string  `json:"currency"`
	Paid        int64   `json:"paid"`
	Refunded    int64   `json:"refunded"` // including refunds that are pending or owed
	ChargedBack int64   `json:"charged_back"`
	Net         int64   `json:"net"`                  // Paid − Refunded − ChargedBack + Transferred
	Owed        int64   `json:"owed"`                 // the part of Refunded that staff, the shop or an earlier system have yet to pay out
	Kept        int64   `json:"kept"`                 // the part of Net that was paid for cancelled tickets
	ForResale   int64   `json:"for_resale,omitempty"` // the part of Net that is refunded once tickets are resold
	Entries     []Entry `json:"entries"`              // the oldest first

	// Refunds divides the refunds that are not Owed by state.
	Refunds Refunds `json:"refunds,omitzero"`

	// Balance says what Net was paid for. It is nil in the share of one event of several.
	Balance *Balance `json:"balance,omitempty"`

	// Transferred is the money that has moved to this event with exchanged tickets, less the money that has moved away. It is 0
	// for a whole booking.
	Transferred int64 `json:"transferred,omitempty"`

	// ForResaleByEvent divides ForResale by event id. It is nil for a booking of one event.
	ForResaleByEvent map[string]int64 `json:"-"`
	// Tax is the tax in Net; nil if no entry has any.
	Tax *tax.Breakdown `json:"tax,omitempty"`
	// Terms has an element for each event with a voucher or fees per booking. Only a whole booking's ledger has Terms.
	Terms []Terms `json:"-"`
}

// Balance itemizes a ledger's Net: its fields add up to that.
type Balance struct {
	Tickets   int64 `json:"tickets"` // the prices of the valid tickets, with their own fees and taxes
	Fees      int64 `json:"fees"`    // the fees per booking that are neither refunded nor kept
	ForResale int64 `json:"for_resale"`
	Kept      int64 `json:"kept"`
	// Other is the rest. It is negative for a chargeback or an uncollected payment of tickets that are still valid. For an imported
	// booking, it is the difference between what was paid and the prices that are known.
	Other int64 `json:"other"`
}

// Terms holds what the entries of one event's share do not show.
type Terms struct {
	EventID     string
	Voucher     string // the code that the tickets were sold with, even if they were exchanged from another night
	BookingFees int64  // the money that belongs to no ticket, and is neither refunded nor kept
}

// TermsOf returns the terms of one event. For the empty id it returns the first voucher, and the sum of all fees.
func (l *Ledger) TermsOf(eventID string) Terms {
	sum := Terms{EventID: eventID}
	for _, t := range l.Terms {
		if eventID == "" || t.EventID == eventID {
			sum.Voucher = cmp.Or(sum.Voucher, t.Voucher)
			sum.BookingFees += t.BookingFees
		}
	}
	return sum
}

// Entry is one movement of money. It belongs to one of the booking's events, whose entries are its share of the ledger.
type Entry struct {
	Type      Type      `json:"type"`
	Reason    Reason    `json:"reason,omitempty"` // empty if it was not recorded
	State     State     `json:"state"`
	Amount    int64     `json:"amount"`      // minor units, never negative
	At        time.Time `json:"at,omitzero"` // zero if it was not recorded
	EventID   string    `json:"event_id"`
	Method    string    `json:"method"` // Method, PaymentID and Seller are those of the entry's payment
	PaymentID string    `json:"payment_id,omitempty"`
	Seller    string    `json:"seller,omitempty"`
	Voucher   string    `json:"voucher,omitempty"`    // of the sale: the code that was used
	PaidOutAt time.Time `json:"paid_out_at,omitzero"` // of a refund that was made without a provider
	PaidOutBy string    `json:"paid_out_by,omitempty"`
	// PaidOutWith is "cash" or "card" if that was stated. Otherwise the refund was paid out by Method.
	PaidOutWith string `json:"paid_out_with,omitempty"`
	// Tax is the tax in Amount; nil if its payment has none. A move to another rate has negative values for the old one.
	Tax *tax.Breakdown `json:"tax,omitempty"`
	// Refused marks a pending refund that has failed or that the provider keeps refusing. Staff must pay it another way.
	Refused bool `json:"refused,omitempty"`
	// FailedAt is set for a refund that the provider had made, and that has failed since, as when the bank returns it. The refund is
	// Owed until it is paid out, or refunded again at the provider.
	FailedAt time.Time `json:"failed_at,omitzero"`
}

// Type says what an entry does.
type Type string

// The types of entries.
const (
	Payment            Type = "payment"
	Refund             Type = "refund"
	Kept               Type = "kept" // money for cancelled tickets that is not refunded. Its state is Cancelled if it is returned later
	Chargeback         Type = "chargeback"
	ChargebackReversal Type = "chargeback_reversal"
	TaxAdjustment      Type = "tax_adjustment" // the tax of a payment has changed, but not its money. Its Amount is 0

	// An exchange moves money between two events' shares. The buyer neither pays nor gets it.
	TransferOut Type = "transfer_out"
	TransferIn  Type = "transfer_in"
)

// Reason says why an entry was made.
type Reason string

// The reasons for entries.
const (
	Sale         Reason = "sale"
	Move         Reason = "move" // to other seats, another ticket type, or another night
	Cancellation Reason = "cancellation"
	Resale       Reason = "resale"
	Waived       Reason = "waived" // staff have refunded money that was kept

	// Repayment marks a pair of tax adjustments that cancel out. If a surcharge is refunded with other tax than it collected,
	// they move the difference to the sale, so that no method or seller keeps tax of refunded money.
	Repayment Reason = "repayment"
)

// State says whether an entry's money has moved.
type State string

// The states of entries.
const (
	Pending   State = "pending" // the provider has yet to capture or refund it
	Owed      State = "owed"    // staff, the shop or an earlier system have yet to pay the refund out
	Succeeded State = "succeeded"
	Cancelled State = "cancelled" // the money has not moved, and will not; the totals leave it out
)

// New returns the ledger of these entries.
func New(currency string, entries []Entry) *Ledger {
	l := &Ledger{Currency: currency, Entries: entries}
	for i := range entries {
		l.add(&entries[i])
	}
	if l.Tax != nil {
		l.Tax.AddUntaxed(l.Net - l.Tax.Gross) // so that the breakdown adds up to Net
	}
	return l
}

// Sign returns 1 if the entry adds to its ledger's Net and Tax, -1 if it subtracts from them, and otherwise 0.
func (e *Entry) Sign() int64 {
	switch {
	case e.State == Cancelled || e.Type == Kept:
		return 0
	case e.Type == Refund || e.Type == Chargeback || e.Type == TransferOut:
		return -1
	}
	return 1
}

func (l *Ledger) add(e *Entry) {
	if e.Tax != nil {
		if l.Tax == nil {
			l.Tax = new(tax.Breakdown)
		}
		l.Tax.Add(e.Tax, e.Sign())
	}
	if e.State == Cancelled {
		return
	}
	switch e.Type {
	case Payment:
		l.Paid += e.Amount
	case Refund:
		l.Refunded += e.Amount
		l.Refunds.add(e)
	case Kept:
		l.Kept += e.Amount
	case Chargeback:
		l.ChargedBack += e.Amount
	case ChargebackReversal:
		l.ChargedBack -= e.Amount
	case TransferIn, TransferOut:
		l.Transferred += e.Sign() * e.Amount
	}
	if e.State == Owed {
		l.Owed += e.Amount
	}
	l.Net = l.Paid - l.Refunded - l.ChargedBack + l.Transferred
}

// OfEvent returns one event's share of the ledger.
func (l *Ledger) OfEvent(eventID string) *Ledger {
	other := func(e Entry) bool { return e.EventID != eventID }
	if !slices.ContainsFunc(l.Entries, other) {
		return l
	}
	share := New(l.Currency, slices.DeleteFunc(slices.Clone(l.Entries), other))
	share.ForResale = l.ForResaleByEvent[eventID]
	return share
}
