package shard

import (
	"iter"

	"github.com/usherhq/usher/shard/fields"
)

// MaxJournalName is the maximum size in bytes of the name of a seller, or of whoever pays a refund out.
const MaxJournalName = 128

// JournalKind says what an entry records.
type JournalKind uint8

// The kinds of entries. The numbers are in snapshots and never change.
const (
	JournalRefund  JournalKind = 1 // money is due to the buyer
	JournalKept    JournalKind = 2 // money for cancelled tickets stays with the organizer, and no cancellation refunds it
	JournalPayout  JournalKind = 3 // refunds were made without a provider
	JournalCovered JournalKind = 4 // a chargeback has replaced a refund. If it is reversed later, the entry no longer counts
	JournalTender  JournalKind = 5 // the payment was made in cash or by card, whatever its record says. From cluster version 17 on
	JournalTax     JournalKind = 6 // a change of tickets has changed the tax: see boxoffice.JournalRecord. From TaxVersion on

	// The remaining kinds occur only in split bookings.
	JournalShare       JournalKind = 7 // this share of an extra payment is for the night
	JournalTransferOut JournalKind = 8 // an exchange takes money from the night. Payment is the sale
	JournalTransferIn  JournalKind = 9 // an exchange gives money to the night
)

// RefundReason says why money is refunded or kept, or how it was paid out.
type RefundReason uint8

// The reasons. The numbers are in snapshots and never change.
const (
	RefundForCancellation RefundReason = 1
	RefundForMove         RefundReason = 2 // or another change of tickets
	RefundForResale       RefundReason = 3

	// A JournalPayout may have one of these, from cluster version 14 on.
	TenderCash RefundReason = 4
	TenderCard RefundReason = 5

	RefundOfKept      RefundReason = 6 // a JournalRefund of money that was kept, from cluster version 17 on
	RefundForExchange RefundReason = 7 // the new tickets for another night cost less
)

// JournalEntry is a fact about one payment. The journal holds only what the payment's booking record and checkout cannot tell, so
// an ordinary sale has no entry. Entries are never changed or removed. Package boxoffice stores them, and package
// engine/internal/boxoffice/account turns them into the ledger that callers see.
type JournalEntry struct {
	Payment uint32 // the number of its booking record
	Kind    JournalKind
	Reason  RefundReason // 0 for JournalCovered, and for a JournalPayout by the method of the payment
	Night   uint8        // in a split booking, the index of the night whose money it is
	Amount  int64        // minor units, above 0; 0 for JournalTax
	At      int64        // unix ms
	// From, for JournalPayout and JournalCovered, locates the entry within the payment's refunded money: after refunds of 30, a
	// payout of 20 more has From 30 and Amount 20.
	From int64
	By   string // who paid it out, or corrected it; may be empty
}

// Fields encodes or decodes the entry, except for Night, which boxoffice.JournalRecord encodes.
func (e *JournalEntry) Fields(f *fields.Fields) {
	f.U32(&e.Payment)
	fields.Enum(f, &e.Kind, JournalTransferIn)
	fields.Enum(f, &e.Reason, RefundForExchange)
	f.I64(&e.Amount)
	f.I64(&e.At)
	f.I64(&e.From)
	f.Text(&e.By, MaxJournalName)
}

// Valid reports whether the entry's values are in range.
func (e *JournalEntry) Valid() bool {
	if e.Kind == JournalTax {
		return *e == JournalEntry{Payment: e.Payment, Kind: JournalTax, Night: e.Night, At: e.At}
	}
	validNumbers := e.Kind != 0 && e.Amount > 0 && e.From >= 0
	return validNumbers && e.reasonFitsKind() && len(e.By) <= MaxJournalName
}

func (e *JournalEntry) reasonFitsKind() bool {
	switch e.Reason {
	case 0:
		return e.Kind == JournalPayout || e.Kind == JournalCovered || e.Kind >= JournalShare
	case TenderCash, TenderCard:
		return e.Kind == JournalPayout || e.Kind == JournalTender
	case RefundOfKept:
		return e.Kind == JournalRefund
	default:
		return e.Kind == JournalRefund || e.Kind == JournalKept
	}
}

// NamesTender reports whether the entry says how the money was paid: in cash or by card.
func (e *JournalEntry) NamesTender() bool { return e.Reason == TenderCash || e.Reason == TenderCard }

// JournalSum adds up the entries of one kind. Money that was kept and then refunded counts only as a JournalRefund.
func JournalSum(entries iter.Seq[*JournalEntry], kind JournalKind) (amount int64) {
	for e := range entries {
		if e.Kind == kind {
			amount += e.Amount
		} else if kind == JournalKept && e.Reason == RefundOfKept {
			amount -= e.Amount
		}
	}
	return amount
}
