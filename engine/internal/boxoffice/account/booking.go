// Package account works out the money of a booking: what was paid, is owed, was refunded and was kept, for the whole booking, for
// each night and for each ticket. Everything here is a pure function of a [Booking], which package billing loads from the state.
// Begin with statement.go, which builds the ledger.
//
// The journal is what the state stores: a [Record] for each refund, transfer or tax note. The ledger is what callers see, and is
// derived from the payments, the journal and the disputes. A row is a ledger entry while it is being built.
//
// A move gives a ticket another place or type, and an exchange takes it to another night. If the new ticket costs more, the buyer
// pays a surcharge. A stay is a booking of a span. Money is kept if the organizer does not refund it at a cancellation.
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

// Booking holds the facts about a booking's money at one moment. It shares no memory that the state changes, so it can outlive
// the group's lock.
type Booking struct {
	Nights   []Night   // those of the sale, then those that exchanges added
	Payments []Payment // the sale, and then the surcharges of moves
	Journal  []Record  // oldest first

	// Pooled means that the journal does not say which of several nights a refund is for. That is so until the first night
	// changes alone.
	Pooled bool
}

// Night is a booking's share in one event.
type Night struct {
	EventID string // empty if the event is in another group, and the night was not loaded
	Group   int
	Event   uint32 // the event's number in its group
	Record  uint32

	Sold  bool  // in the sale, not added by an exchange
	Share int64 // of the sale's payment
	// PackageFees are a package's fees per booking, which Share includes. They are refunded with the whole booking, but not with
	// this night alone.
	PackageFees int64
	End         shard.NightEnd // 0 if it has not ended

	// taxedByNotes marks a night that a preview has added. Its charges are unknown, so it has the tax of the notes that bring its tickets.
	taxedByNotes bool

	// Detail is nil if the night was not loaded, so that a reader of one night need not load an evicted event. The night's ledger
	// entries then have no tax.
	*Detail
}

type Detail struct {
	Currency string  // of the tickets; empty if they have no prices
	Charges  Charges // the fees and taxes of the night's sale
	// Voucher is the code of the sale or, for a night that was added later, of its first ticket.
	Voucher string
	Tickets []Ticket // every ticket, valid or ended, in the order of boxoffice.Tickets
	AsSold  []Ticket // the types and amounts of the sale. It is set only if Charges are taxed
	// ForResale holds the tickets that are listed and not sold yet. Listings of early releases have no counterpart in Tickets.
	ForResale []Ticket

	InSpan         bool // the night was sold in a span, or a change of a stay has added it
	Cancelled      bool // the night's record was cancelled with the whole booking
	EventCancelled bool
}

type Payment struct {
	Number    uint32       // of the payment's booking record; the journal refers to it
	Entry     ledger.Entry // without a voucher and tax
	Currency  [3]byte      // zero if nothing has a price
	Money     inventory.MoneyState
	EnteredAs string // the method before staff have corrected it
	Voucher   string // of the sale's first night
	ByShop    bool   // a shop or its counter has collected the money, and so makes the refunds
	Spent     bool   // the payment has bought something; false for a surcharge whose move was not made

	Cancelled   bool
	CancelledAt int64

	Refunded   int64 // by the provider, or handed to the shop or the earlier system to pay out
	Refunding  int64 // what the provider has yet to refund
	Refused    bool  // the provider keeps refusing these refunds
	Refundable int64 // neither refunded, kept, nor replaced by a chargeback
	Disputes   []dispute.Record
	Failed     []shard.FailedRefund // the refunds in Refunded that have failed since
}

type Record struct {
	shard.JournalEntry
	Tax Pool // the money, with its tax, that a change adds; negative for tickets that end
	// Resold is 0 unless the record is about a resold ticket. Then it is the ticket's index in its night plus 1, and Tax is empty.
	Resold uint32
}

// Sale returns the payment for the original sale. A free booking has one too, which records when, how and by whom it was sold.
func (b *Booking) Sale() *Payment { return &b.Payments[0] }

func (b *Booking) Imported() bool { return b.Sale().imported() }

// Currency is empty if nothing has a price. A free booking gets a currency with its first surcharge.
func (b *Booking) Currency() string {
	currency := b.Sale().Currency
	for p := range b.spentPayments() {
		currency = p.Currency
	}
	return strings.TrimRight(string(currency[:]), "\x00")
}

// NightOf returns the index of the night in an event, or -1. All nights must be in one group, since event numbers are unique only
// there.
func (b *Booking) NightOf(event uint32) int {
	return slices.IndexFunc(b.Nights, func(n Night) bool { return n.Event == event })
}

func (b *Booking) NightsLeft() (left int) {
	for i := range b.Nights {
		if b.Nights[i].End == 0 {
			left++
		}
	}
	return left
}

// IsStay reports whether the booking was sold as a span, or extended to one. Only loaded nights count.
func (b *Booking) IsStay() bool {
	return slices.ContainsFunc(b.Nights, func(n Night) bool { return n.Detail != nil && n.InSpan })
}

func (b *Booking) namesNights() bool { return len(b.Nights) > 1 && !b.Pooled }

func (b *Booking) spentPayments() iter.Seq[*Payment] {
	return func(yield func(*Payment) bool) {
		for i := range b.Payments {
			if b.Payments[i].Spent && !yield(&b.Payments[i]) {
				return
			}
		}
	}
}

func (b *Booking) isSpent(payment uint32) bool {
	return slices.ContainsFunc(b.Payments, func(p Payment) bool { return p.Number == payment && p.Spent })
}

func (b *Booking) journalOf(p *Payment) iter.Seq2[int, *Record] {
	return func(yield func(int, *Record) bool) {
		for i := range b.Journal {
			if b.Journal[i].Payment == p.Number && !yield(i, &b.Journal[i]) {
				return
			}
		}
	}
}

// Journaled returns a payment's totals in the journal. Money that was kept and later refunded counts only as refunded.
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

func (p *Payment) imported() bool { return p.Money == inventory.MoneyElsewhere }

// byHand reports whether staff or a shop must pay the payment's refunds out, because no provider has the money.
func (p *Payment) byHand() bool { return p.ByShop || p.Money.IsOutside() }

func (p *Payment) hasOpenDispute() bool {
	return slices.ContainsFunc(p.Disputes, func(d dispute.Record) bool { return d.Status == dispute.Open })
}

// IsBooked reports whether the night has neither ended nor been cancelled. It must be loaded.
func (n *Night) IsBooked() bool { return n.End == 0 && !n.Cancelled }

// Admits reports whether the night's tickets that have not ended are valid. The night must be loaded.
func (n *Night) Admits() bool { return n.IsBooked() && !n.EventCancelled }
