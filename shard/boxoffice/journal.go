package boxoffice

import (
	"fmt"
	"iter"
	"slices"
	"sort"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// This file stores two things about an event's money. The journal lists what became of payments after their sale: refunds, kept
// money, payouts and changes of tax. A payment is identified by its booking record, which is either the sale itself or an extra
// payment for a later change. The table of sellers, at the end of the file, says through whom each payment was taken.
//
// Both are ledgers: tables of numbered records in copy-on-write pages, whose current generation is o.gen. A booking over several
// events, or "nights", has one record in each, and all its journal entries are stored with the first night. A "tender" is a means of
// payment, such as cash.

// PayOut records that refunds of a booking were paid out by the shop, or by the system that it was imported from. Only the
// caller knows which payment methods these are, so it works out the entries.
type PayOut struct {
	Event, Booking uint32
	Payouts        []shard.JournalEntry // their At is ignored
	Key            inventory.Key
}

var (
	opPayOut       = opcode.Define[PayOut](opcode.Op{Number: 90, Since: shard.TicketsVersion, Office: true})
	opPayOutTender = opcode.Define[PayOut](opcode.Op{Number: 195, Since: shard.ConsoleVersion, Office: true}) // says how it was paid out
)

func (c *PayOut) Op() *opcode.Op {
	if slices.ContainsFunc(c.Payouts, func(e shard.JournalEntry) bool { return e.NamesTender() }) {
		return opPayOutTender
	}
	return opPayOut
}

// Fields encodes the command for the log, or decodes it.
func (c *PayOut) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.List(f, &c.Payouts, maxPaidChanges, func(f *fields.Fields, e *shard.JournalEntry) { e.Fields(f) })
	key(f, &c.Key)
}

// apply records all of the payouts, or none. The error is ErrBookingChanged if one of their refunds was paid out before.
func (c *PayOut) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		if out.Err = c.refuse(o, e); out.Err != nil {
			return
		}
		for _, p := range c.Payouts {
			p.At = now
			o.Record(c.Event, p)
		}
		out.Number = c.Booking
		if len(c.Payouts) > 0 {
			o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeDetails)
		}
	})
}

// refuse returns why the payouts cannot be recorded, or nil.
func (c *PayOut) refuse(o *Office, e *inventory.Event) error {
	if !o.seats.BookingIsShown(c.Event, c.Booking) {
		return inventory.ErrUnknownBooking
	}
	for i, payout := range c.Payouts {
		isPayout := payout.Valid() && payout.Kind == shard.JournalPayout
		if !isPayout || !o.isPaymentOf(c.Event, c.Booking, payout.Payment) {
			return inventory.ErrBadRequest
		}

		// Think of a payment's refunds as laid end to end. A payout covers the range from From to From+Amount. That range must lie
		// within the payment's amount, and no two ranges may overlap.
		if payout.Amount > o.seats.PaidAmount(e.Booking(payout.Payment))-payout.From {
			return inventory.ErrBadRequest
		}
		overlaps := func(other shard.JournalEntry) bool {
			paysOutSamePayment := other.Kind == shard.JournalPayout && other.Payment == payout.Payment
			return paysOutSamePayment && other.From < payout.From+payout.Amount && payout.From < other.From+other.Amount
		}
		if slices.ContainsFunc(c.Payouts[:i], overlaps) {
			return inventory.ErrBadRequest
		}
		for earlier := range o.Journal(c.Event, payout.Payment) {
			if overlaps(*earlier) {
				return ErrBookingChanged
			}
		}
	}
	return nil
}

// maxTaxNote is the maximum size in bytes of JournalRecord.Tax.
const maxTaxNote = 64 << 10

// JournalRecord is a stored journal entry, with details about tax.
//
// An entry of kind shard.JournalTax records how a change of the booking affects its tax, and has either Tax or Resold set. It is
// written before the entries for the money that the change refunds or keeps. Its Payment is the extra payment that was made for the
// change, or the booking itself if there was none.
//
// An entry that gives money to one night of a booking can have Tax too, which then describes the tax included in that money.
type JournalRecord struct {
	shard.JournalEntry
	Tax    string // opaque to the state machine
	Resold uint32 // 1 + the index of the ticket that was resold
}

// Fields encodes or decodes the record, depending on the direction of f.
func (r *JournalRecord) Fields(f *fields.Fields) {
	r.JournalEntry.Fields(f)
	f.Text(&r.Tax, maxTaxNote)
	f.U32(&r.Resold)
	fields.Enum(f, &r.Night, shard.MaxItems)
}

func (r *JournalRecord) keptUntil() int64 { return never }

// entries stores an event's journal: what became of its payments after the sale (see shard/journal.go).
type entries struct {
	ledger[JournalRecord]
	byPayment map[uint32][]uint32 // record numbers, ascending
}

func (t *entries) init() {
	t.ledger = newLedger(frameJournal, func(n uint32, r *JournalRecord) {
		if t.byPayment == nil {
			t.byPayment = make(map[uint32][]uint32)
		}
		addTo(t.byPayment, r.Payment, n)
	}, nil)
}

func (t *entries) of(payment uint32) iter.Seq[*shard.JournalEntry] {
	return func(yield func(*shard.JournalEntry) bool) {
		for _, n := range t.byPayment[payment] {
			if !yield(&t.get(n).JournalEntry) {
				return
			}
		}
	}
}

// Record adds an entry to an event's journal. It implements shard.Office.
func (o *Office) Record(event uint32, e shard.JournalEntry) {
	o.write(event).journal.add(o.gen, JournalRecord{JournalEntry: e})
}

// Journal returns the entries about a payment, the oldest first. Callers must not change them. It implements shard.Office.
func (o *Office) Journal(event, payment uint32) iter.Seq[*shard.JournalEntry] {
	return o.read(event).journal.of(payment)
}

// recordTax adds an entry of kind shard.JournalTax with r's Tax or Resold, unless r is empty. NightOf finds the booking's first
// record, which has the journal.
func (o *Office) recordTax(now int64, event, payment uint32, r JournalRecord) {
	if r != (JournalRecord{}) {
		at := o.seats.NightOf(event, payment)
		r.JournalEntry = shard.JournalEntry{Payment: at.Booking, Kind: shard.JournalTax, Night: at.Index, At: now}
		o.write(at.Event).journal.add(o.gen, r)
	}
}

// recordForNight adds an entry that moves money to or from one night of a booking whose nights have their own balances. It does
// nothing unless the amount is positive.
func (o *Office) recordForNight(now int64, at shard.Night, payment uint32, kind shard.JournalKind, amount int64, tax string) {
	if amount > 0 {
		e := shard.JournalEntry{Payment: payment, Kind: kind, Night: at.Index, Amount: amount, At: now}
		o.write(at.Event).journal.add(o.gen, JournalRecord{JournalEntry: e, Tax: tax})
	}
}

// JournalOfAll returns the records about some payments, in the order in which they were made. Callers must not change them.
// Read-only.
func (o *Office) JournalOfAll(event uint32, payments []uint32) (all []*JournalRecord) {
	var numbers []uint32
	t := &o.read(event).journal
	for _, payment := range payments {
		numbers = append(numbers, t.byPayment[payment]...)
	}
	slices.Sort(numbers)
	for _, n := range numbers {
		all = append(all, t.get(n))
	}
	return all
}

// check verifies that no payment has more kept or paid out than its amount.
func (t *entries) check(seats *shard.State, e *inventory.Event) error {
	for n, r := range t.all() {
		if !r.Valid() || !hasBooking(e, r.Payment) {
			return fmt.Errorf("journal entry %d is %+v", n, r.JournalEntry)
		}
		if t.byPayment[r.Payment][0] != n {
			continue // check each payment only once, at its first entry
		}
		b := e.Booking(r.Payment)
		kept, paidOut := shard.JournalSum(t.of(r.Payment), shard.JournalKept), shard.JournalSum(t.of(r.Payment), shard.JournalPayout)
		if amount := seats.PaidAmount(b); kept < 0 || kept > amount || paidOut > amount {
			return fmt.Errorf("of the %d that booking %d has paid, %d is kept and %d was paid out", amount, r.Payment, kept, paidOut)
		}
	}
	return nil
}

// sellerRun names the seller of an event's bookings from number From up to the next run. An event that is sold through one shop
// therefore needs one record, however many bookings it has.
type sellerRun struct {
	From   uint32
	Seller string // empty if unknown
}

// Fields encodes or decodes the record, depending on the direction of f.
func (r *sellerRun) Fields(f *fields.Fields) {
	f.U32(&r.From)
	f.Text(&r.Seller, shard.MaxJournalName)
}

func (r *sellerRun) keptUntil() int64 { return never }

// sellers stores an event's runs of sellers, ascending by From.
type sellers struct{ ledger[sellerRun] }

func (t *sellers) init() { t.ledger = newLedger(frameSellers, func(uint32, *sellerRun) {}, nil) }

// of returns the seller of a booking, or "" if unknown. It tries the newest run first.
func (t *sellers) of(booking uint32) string {
	n := t.last()

	// Find the last run that begins at or before the booking. Runs are numbered from 1, so its number equals the index of the first
	// later run.
	if n > 0 && t.get(n).From > booking {
		n = uint32(sort.Search(int(n), func(i int) bool { return t.get(uint32(i)+1).From > booking }))
	}
	if n == 0 {
		return ""
	}
	return t.get(n).Seller
}

func (t *sellers) check(e *inventory.Event) error {
	from := uint32(0)
	for n, r := range t.all() {
		if r.From <= from || !hasBooking(e, r.From) {
			return fmt.Errorf("seller %d begins at booking %d, and the one before at %d", n, r.From, from)
		}
		from = r.From
	}
	return nil
}

// noteSeller stores who has made a sale. Sales come in the order of their bookings.
func (o *Office) noteSeller(sale shard.Sale) {
	if seller := o.seats.SellerOf(sale); seller != o.Seller(sale.Event, sale.Booking) {
		o.write(sale.Event).sellers.add(o.gen, sellerRun{From: sale.Booking, Seller: seller})
	}
}

// Seller returns through whom a booking was sold, or an extra payment was taken. It returns "" if that is unknown. Read-only.
func (o *Office) Seller(event, payment uint32) string { return o.read(event).sellers.of(payment) }
