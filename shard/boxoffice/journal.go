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

// PayOut records that refunds of a booking were paid out without a provider. Only the caller knows which payment methods have
// none, so it works out what is owed.
type PayOut struct {
	Event, Booking uint32
	Payouts        []shard.JournalEntry // their At is ignored
	Key            inventory.Key

	// From shard.FailedRefundsVersion on, these replace Payouts, which repeat the name and so may exceed MaxCommand.
	By     string
	With   shard.RefundReason
	Ranges []PaidRange
}

// PaidRange has the fields of a shard.JournalPayout that differ within a PayOut.
type PaidRange struct {
	Payment      uint32
	From, Amount int64
}

// maxPaidRanges leaves room for payments with several ranges, which failed refunds can cause.
const maxPaidRanges = 2 * maxPaidChanges

// Compact moves Payouts, which must agree in By and Reason, to Ranges.
func (c *PayOut) Compact() {
	for _, p := range c.Payouts {
		c.By = p.By
		c.With = p.Reason
		c.Ranges = append(c.Ranges, PaidRange{Payment: p.Payment, From: p.From, Amount: p.Amount})
	}
	c.Payouts = nil
}

func (c *PayOut) entries() []shard.JournalEntry {
	all := slices.Clone(c.Payouts)
	for _, r := range c.Ranges {
		all = append(all, shard.JournalEntry{Payment: r.Payment, Kind: shard.JournalPayout, Reason: c.With, From: r.From, Amount: r.Amount, By: c.By})
	}
	return all
}

var (
	opPayOut       = opcode.Define[PayOut](opcode.Op{Number: 90, Since: shard.TicketsVersion, Office: true})
	opPayOutTender = opcode.Define[PayOut](opcode.Op{Number: 195, Since: shard.ConsoleVersion, Office: true})
	opPayOutRanges = opcode.Define[PayOut](opcode.Op{Number: 196, Since: shard.FailedRefundsVersion, Office: true})
)

func (c *PayOut) Op() *opcode.Op {
	if len(c.Ranges) > 0 || c.By != "" || c.With != 0 {
		return opPayOutRanges
	}
	if slices.ContainsFunc(c.Payouts, func(e shard.JournalEntry) bool { return e.NamesTender() }) {
		return opPayOutTender
	}
	return opPayOut
}

// Fields implements [fields.Value].
func (c *PayOut) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	fields.List(f, &c.Payouts, maxPaidChanges, func(f *fields.Fields, e *shard.JournalEntry) { e.Fields(f) })
	key(f, &c.Key)
	f.Text(&c.By, shard.MaxJournalName)
	fields.Enum(f, &c.With, shard.TenderCard)
	fields.List(f, &c.Ranges, maxPaidRanges, func(f *fields.Fields, r *PaidRange) {
		f.U32(&r.Payment)
		f.I64(&r.From)
		f.I64(&r.Amount)
	})
}

// apply records all of the payouts, or none. The error is ErrBookingChanged if one of their refunds was paid out
// before, or was refunded again at the provider.
func (c *PayOut) apply(o *Office, now int64, out *shard.Result) {
	o.seats.OnceForever(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		payouts := c.entries()
		if out.Err = c.refuse(o, e, payouts); out.Err != nil {
			return
		}
		for _, p := range payouts {
			p.At = now
			o.Record(c.Event, p)
			o.seats.SettleFailedRefunds(c.Event, &p)
		}
		out.Number = c.Booking
		if len(payouts) > 0 {
			o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeDetails)
		}
	})
}

func (c *PayOut) refuse(o *Office, e *inventory.Event, payouts []shard.JournalEntry) error {
	if !o.seats.BookingIsShown(c.Event, c.Booking) {
		return inventory.ErrUnknownBooking
	}
	for i, payout := range payouts {
		isPayout := payout.Valid() && payout.Kind == shard.JournalPayout
		if !isPayout || !o.isPaymentOf(c.Event, c.Booking, payout.Payment) {
			return inventory.ErrBadRequest
		}

		// A payout covers the range From…From+Amount of a payment's refunds, laid end to end. Ranges must lie within the payment,
		// and not overlap.
		if payout.Amount > o.seats.PaidAmount(e.Booking(payout.Payment))-payout.From {
			return inventory.ErrBadRequest
		}
		overlaps := func(other shard.JournalEntry) bool {
			paysOutSamePayment := other.Kind == shard.JournalPayout && other.Payment == payout.Payment
			return paysOutSamePayment && other.From < payout.From+payout.Amount && payout.From < other.From+other.Amount
		}
		if slices.ContainsFunc(payouts[:i], overlaps) {
			return inventory.ErrBadRequest
		}
		for earlier := range o.Journal(c.Event, payout.Payment) {
			if overlaps(*earlier) {
				return ErrBookingChanged
			}
		}
		if o.seats.PaysReplacedRefund(c.Event, &payout) {
			return ErrBookingChanged
		}
	}
	return nil
}

const maxTaxNote = 64 << 10

// JournalRecord is a stored journal entry, with details about tax.
//
// A shard.JournalTax entry records how a change affects the booking's tax, and has either Tax or Resold set. It precedes the
// entries for the money that the change refunds or keeps. Its Payment is the change's extra payment, or else the booking.
//
// An entry that gives money to one night can have Tax too, for the tax in that money.
type JournalRecord struct {
	shard.JournalEntry
	Tax    string // opaque to the state machine
	Resold uint32 // 1 + the index of the ticket that was resold
}

// Fields implements [fields.Value].
func (r *JournalRecord) Fields(f *fields.Fields) {
	r.JournalEntry.Fields(f)
	f.Text(&r.Tax, maxTaxNote)
	f.U32(&r.Resold)
	fields.Enum(f, &r.Night, shard.MaxItems)
}

func (r *JournalRecord) keptUntil() int64 { return never }

// entries stores an event's journal (see shard/journal.go). A payment is identified by its booking record: the sale, or an extra
// payment. All entries of a bundle are stored with its first night.
type entries struct {
	ledger[JournalRecord]
	byPayment map[uint32][]uint32 // ascending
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

func (o *Office) recordTax(now int64, event, payment uint32, r JournalRecord) {
	if r != (JournalRecord{}) {
		at := o.seats.NightOf(event, payment)
		r.JournalEntry = shard.JournalEntry{Payment: at.Booking, Kind: shard.JournalTax, Night: at.Index, At: now}
		o.write(at.Event).journal.add(o.gen, r)
	}
}

func (o *Office) recordForNight(now int64, at shard.Night, payment uint32, kind shard.JournalKind, amount int64, tax string) {
	if amount > 0 {
		e := shard.JournalEntry{Payment: payment, Kind: kind, Night: at.Index, Amount: amount, At: now}
		o.write(at.Event).journal.add(o.gen, JournalRecord{JournalEntry: e, Tax: tax})
	}
}

// JournalOfAll returns the records about some payments, oldest first. Callers must not change them. Read-only.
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

func (t *entries) check(seats *shard.State, e *inventory.Event) error {
	for n, r := range t.all() {
		if !r.Valid() || !hasBooking(e, r.Payment) {
			return fmt.Errorf("journal entry %d is %+v", n, r.JournalEntry)
		}
		if t.byPayment[r.Payment][0] != n {
			continue
		}
		b := e.Booking(r.Payment)
		kept, paidOut := shard.JournalSum(t.of(r.Payment), shard.JournalKept), shard.JournalSum(t.of(r.Payment), shard.JournalPayout)
		if amount := seats.PaidAmount(b); kept < 0 || kept > amount || paidOut > amount {
			return fmt.Errorf("of the %d that booking %d has paid, %d is kept and %d was paid out", amount, r.Payment, kept, paidOut)
		}
	}
	return nil
}

// sellerRun names the seller of the bookings from From up to the next run, so an event with one shop needs one record.
type sellerRun struct {
	From   uint32
	Seller string // empty if unknown
}

func (r *sellerRun) Fields(f *fields.Fields) {
	f.U32(&r.From)
	f.Text(&r.Seller, shard.MaxJournalName)
}

func (r *sellerRun) keptUntil() int64 { return never }

type sellers struct{ ledger[sellerRun] }

func (t *sellers) init() { t.ledger = newLedger(frameSellers, func(uint32, *sellerRun) {}, nil) }

func (t *sellers) of(booking uint32) string {
	n := t.last()

	// Runs are numbered from 1, so the wanted run's number is the index of the first later run.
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

// noteSeller stores who has made a sale. Sales must come in the order of their bookings.
func (o *Office) noteSeller(sale shard.Sale) {
	if seller := o.seats.SellerOf(sale); seller != o.Seller(sale.Event, sale.Booking) {
		o.write(sale.Event).sellers.add(o.gen, sellerRun{From: sale.Booking, Seller: seller})
	}
}

// Seller returns through whom a sale or an extra payment was taken, or "" if unknown. Read-only.
func (o *Office) Seller(event, payment uint32) string { return o.read(event).sellers.of(payment) }
