// Package journal defines the entries that record what became of a booking's money after its sale.
//
// A payment is a booking record: that of the sale, or an extra payment for a change. The record has the payment's amount,
// time and method, and its checkout has the progress of its refunds. The journal has only what these cannot tell, so an
// ordinary sale has no entry. Entries are never changed or removed.
//
// Package shard writes entries wherever it moves money, package boxoffice stores them with their event, and package
// engine/internal/billing combines them with the records into the ledger that callers see.
package journal

import (
	"iter"

	"github.com/usherhq/usher/shard/fields"
)

// MaxName is the maximum size in bytes of the name of a seller, or of whoever pays a refund out.
const MaxName = 128

// Kind says what an entry records.
type Kind uint8

// The kinds of entries. The numbers are in snapshots and never change.
const (
	Refund  Kind = 1 // money is due to the buyer
	Kept    Kind = 2 // money for cancelled tickets stays with the organizer, and no cancellation refunds it
	Payout  Kind = 3 // refunds were made without a provider
	Covered Kind = 4 // a chargeback has replaced a refund. If it is reversed later, the entry counts no more
	Tender  Kind = 5 // the payment was made InCash or ByCard, whatever its record says. From cluster version 17 on
)

// Reason says why money is refunded or kept, or how it was paid out.
type Reason uint8

// The reasons. The numbers are in snapshots and never change.
const (
	ForCancellation Reason = 1
	ForMove         Reason = 2 // or another change of tickets
	ForResale       Reason = 3

	// A Payout may have one of these, from cluster version 14 on.
	InCash Reason = 4
	ByCard Reason = 5

	OfKept Reason = 6 // a Refund of money that was kept, from cluster version 17 on
)

// Entry is a fact about one payment.
type Entry struct {
	Payment uint32 // the number of its booking record
	Kind    Kind
	Reason  Reason // 0 for Covered, and for a Payout by the method of the payment
	Amount  int64  // minor units, above 0
	At      int64  // unix ms
	// A Payout settles, and Covered replaces, Amount of the payment's refunds, after the first From minor units of them.
	From int64
	By   string // who paid it out, or corrected it; may be empty
}

// Fields lists the fields of the entry.
func (e *Entry) Fields(f *fields.Fields) {
	f.U32(&e.Payment)
	fields.Enum(f, &e.Kind, Tender)
	fields.Enum(f, &e.Reason, OfKept)
	f.I64(&e.Amount)
	f.I64(&e.At)
	f.I64(&e.From)
	f.Text(&e.By, MaxName)
}

// Valid reports whether the entry's values are in range.
func (e *Entry) Valid() bool {
	reasonFits := e.Kind == Refund || e.Kind == Kept
	switch e.Reason {
	case 0:
		reasonFits = e.Kind == Payout || e.Kind == Covered
	case InCash, ByCard:
		reasonFits = e.Kind == Payout || e.Kind == Tender
	case OfKept:
		reasonFits = e.Kind == Refund
	}
	return e.Kind != 0 && e.Amount > 0 && e.From >= 0 && reasonFits && len(e.By) <= MaxName
}

// NamesTender reports whether the entry says how money has changed hands.
func (e *Entry) NamesTender() bool { return e.Reason == InCash || e.Reason == ByCard }

// Sum adds up the entries of one kind. Money that was kept and then refunded counts only as a Refund.
func Sum(entries iter.Seq[*Entry], kind Kind) (amount int64) {
	for e := range entries {
		if e.Kind == kind {
			amount += e.Amount
		} else if kind == Kept && e.Reason == OfKept {
			amount -= e.Amount
		}
	}
	return amount
}
