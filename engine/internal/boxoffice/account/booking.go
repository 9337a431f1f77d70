// Package account works out the money of a booking: what was paid, is owed, was refunded and was kept, for the whole booking, for
// each night and for each ticket.
//
// Everything here is a pure function of one value, a [Booking], which package billing loads from the state. Ledgers, previews,
// tills, reports, exports and mail only present the results.
//
//   - statement.go builds the ledger. refund_states.go, disputes.go and nights.go are its steps, and the tax_ files add its tax.
//   - refund.go has the rules that decide what a cancellation refunds and keeps.
//   - preview.go applies a planned command to a copy of the booking, and compares the two ledgers.
//   - ticket_figures.go divides a night's money among its tickets, and receipt.go sums a ledger up for buyers and tills.
//
// Three lists are easily confused. The journal is what the state stores: a [Record] for each refund, transfer or tax note. The ledger
// is what callers see, and is derived from the payments, the journal and the disputes. A row is a ledger entry while it is being built.
//
// All amounts are in minor units, and all times in unix ms.
package account

import (
	"iter"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file defines Booking and its accessors. A "night" is the booking's share in one event. Several nights are sold together as a
// "package", at one price, or as a "span" of consecutive events, which makes the booking a "stay". After the sale, a "move" gives a
// ticket another place or type, and an "exchange" takes it to another night. If the new ticket costs more, the buyer makes a further
// payment, a "surcharge". Money is "kept" if the organizer does not refund it at a cancellation.

// Booking holds the facts about a booking's money at one moment. It shares no memory that the state changes, so it can be used after
// the group's lock is released.
type Booking struct {
	Nights   []Night   // An ordinary booking has one night. The nights of the sale come first, then the nights that exchanges added.
	Payments []Payment // the sale, and then the surcharges of moves
	Journal  []Record  // what happened to the payments afterwards, oldest record first

	// Pooled means that the booking has several nights, and that its journal does not say which night a refund is for. That is so
	// until the first night changes alone.
	Pooled bool
}

// Night is a booking's share in one event.
type Night struct {
	EventID string // empty if the event is in another group, and the night was not loaded
	Group   int    // the Raft group that stores the event
	Event   uint32 // the event's number in its group
	Record  uint32 // the number of the booking's record in that event

	Sold  bool  // the night was included in the sale, and not added by an exchange
	Share int64 // how much of the sale's payment was for this night
	// PackageFees is the amount of a package's fees per booking. Share includes it. These fees are refunded when the whole booking is
	// cancelled, but not when this night is cancelled alone.
	PackageFees int64
	End         shard.NightEnd // why the night has ended; 0 if it has not

	// taxedByNotes marks a night that a preview has added. Its charges are unknown, so it has the tax of the notes that bring its tickets.
	taxedByNotes bool

	// Detail is nil if the night was not loaded, so that a reader of one night need not load an evicted event. The night's ledger
	// entries then have no tax.
	*Detail
}

// Detail holds the facts about a Night that only the night's own event knows.
type Detail struct {
	Currency string  // of the tickets; empty if they have no prices
	Charges  Charges // the fees and taxes of the night's sale
	// Voucher is the voucher code that the night was sold with. If the night was added after the sale, it is the voucher code of the
	// night's first ticket.
	Voucher string
	Tickets []Ticket // every ticket, valid or ended, in the order of boxoffice.Tickets
	AsSold  []Ticket // the types and amounts of the sale. It is set only if Charges are taxed
	// ForResale holds the tickets that are listed for resale and not sold yet. Early releases of Usher did not link a listing to its
	// ticket, so their listings have no counterpart in Tickets.
	ForResale []Ticket

	InSpan         bool // the night was sold in a span, or a change of a stay has added it
	Cancelled      bool // the night's record was cancelled with the whole booking
	EventCancelled bool
}

// Payment is the payment for the sale, or for a move to more expensive tickets.
type Payment struct {
	Number    uint32               // the number of the payment's booking record, by which the journal refers to it
	Entry     ledger.Entry         // without a voucher and tax
	Currency  [3]byte              // zero if nothing has a price
	Money     inventory.MoneyState // where the money is, such as reserved, taken or returned
	EnteredAs string               // the method before staff have corrected it
	Voucher   string               // of the sale's first night
	ByShop    bool                 // a shop or its counter has collected the money, and so makes the refunds
	Spent     bool                 // the payment has bought something; false for a surcharge whose move was not made

	Cancelled   bool
	CancelledAt int64

	// These fields say how much of the payment has gone back to the buyer, and how much still can.
	Refunded   int64 // by the provider, or handed to the shop or the earlier system to pay out
	Refunding  int64 // what the provider has yet to refund
	Refused    bool  // the provider keeps refusing these refunds
	Refundable int64 // neither refunded, kept, nor replaced by a chargeback
	Disputes   []dispute.Record
}

// Record is an entry of the journal.
type Record struct {
	shard.JournalEntry
	Tax Pool // Tax is the money, with its tax, that a change adds to the booking. It is negative for tickets that end.
	// Resold is 0 unless the record is about a resold ticket. Then it is the ticket's index in its night plus 1, and Tax is empty.
	Resold uint32
}

// Sale returns the payment for the original sale. A free booking has this payment too, because it records when, how and by whom the
// booking was sold.
func (b *Booking) Sale() *Payment { return &b.Payments[0] }

// Imported reports whether another system has sold the booking, and has its money.
func (b *Booking) Imported() bool { return b.Sale().imported() }

// Currency returns the currency that the booking was paid in; empty if nothing has a price. A free booking gets one with its first
// surcharge.
func (b *Booking) Currency() string {
	currency := b.Sale().Currency
	for p := range b.spentPayments() {
		currency = p.Currency
	}
	return strings.TrimRight(string(currency[:]), "\x00")
}

// NightOf returns the index of the booking's night in the given event, or -1 if there is none. Event numbers are unique only within a
// group, so all nights must be in one group.
func (b *Booking) NightOf(event uint32) int {
	return slices.IndexFunc(b.Nights, func(n Night) bool { return n.Event == event })
}

// NightsLeft counts the nights that have not ended.
func (b *Booking) NightsLeft() (left int) {
	for i := range b.Nights {
		if b.Nights[i].End == 0 {
			left++
		}
	}
	return left
}

// IsStay reports whether the booking was sold as a span, or has been extended to one. Only the nights that are loaded count.
func (b *Booking) IsStay() bool {
	return slices.ContainsFunc(b.Nights, func(n Night) bool { return n.Detail != nil && n.InSpan })
}

// namesNights reports whether the booking has several nights, and each record of its journal says which night it belongs to.
func (b *Booking) namesNights() bool { return len(b.Nights) > 1 && !b.Pooled }

// spentPayments yields the sale, and the surcharges of the moves that were made.
func (b *Booking) spentPayments() iter.Seq[*Payment] {
	return func(yield func(*Payment) bool) {
		for i := range b.Payments {
			if b.Payments[i].Spent && !yield(&b.Payments[i]) {
				return
			}
		}
	}
}

// isSpent reports whether the payment with a number has bought something.
func (b *Booking) isSpent(payment uint32) bool {
	return slices.ContainsFunc(b.Payments, func(p Payment) bool { return p.Number == payment && p.Spent })
}

// journalOf yields the records about one payment, with their indexes in the Journal.
func (b *Booking) journalOf(p *Payment) iter.Seq2[int, *Record] {
	return func(yield func(int, *Record) bool) {
		for i := range b.Journal {
			if b.Journal[i].Payment == p.Number && !yield(i, &b.Journal[i]) {
				return
			}
		}
	}
}

// Journaled returns how much of a payment the journal records as refunded, and how much as kept by the organizer. Money that was kept
// and later refunded counts only as refunded.
func (b *Booking) Journaled(p *Payment) (refunded, kept int64) {
	for _, r := range b.journalOf(p) {
		switch r.Kind {
		case shard.JournalKept:
			kept += r.Amount
		case shard.JournalRefund:
			refunded += r.Amount
			if r.Reason == shard.RefundOfKept {
				kept -= r.Amount
			}
		}
	}
	return refunded, kept
}

// imported reports whether the payment was made in another ticketing system, from which the booking was imported.
func (p *Payment) imported() bool { return p.Money == inventory.MoneyElsewhere }

// byHand reports whether staff or a shop must pay the payment's refunds out, because no provider has the money.
func (p *Payment) byHand() bool { return p.ByShop || p.Money.IsOutside() }

func (p *Payment) hasOpenDispute() bool {
	return slices.ContainsFunc(p.Disputes, func(d dispute.Record) bool { return d.Status == dispute.Open })
}

// IsBooked reports whether the night still belongs to a booking that is not cancelled. The night must be loaded.
func (n *Night) IsBooked() bool { return n.End == 0 && !n.Cancelled }

// Admits reports whether the night's tickets that have not ended are valid. The night must be loaded.
func (n *Night) Admits() bool { return n.IsBooked() && !n.EventCancelled }
