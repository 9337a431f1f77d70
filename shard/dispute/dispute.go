// Package dispute stores the chargebacks of a group's payments. The bank takes the disputed amount from the organizer when a
// dispute opens, and returns it only if the organizer wins. Records are never removed.
//
// shard.RecordDispute decides what a dispute does to refunds.
package dispute

import (
	"errors"
	"iter"
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/table"
)

// A buyer who wins a dispute already has the money, so the lost amount replaces refunds that the buyer is owed: it "covers" them.

// MaxText is the maximum size in bytes of each text of a Report.
const MaxText = 255

// ErasedReason replaces the reason of a dispute whose buyer is erased.
const ErasedReason = "(erased)"

// Status is the state of a dispute.
type Status uint8

// The states of a dispute. The numbers are in logs and snapshots, and never change.
const (
	Open Status = 1
	Won  Status = 2 // the organizer has the money back
	Lost Status = 3 // the buyer keeps it
)

// Payment identifies a payment by its booking record or, if it has bought nothing, by the attempt to pay a hold.
type Payment struct {
	Event, Booking uint32
	Hold, Try      uint32 // both 0 if there is a Booking
}

func (p Payment) isWellFormed() bool {
	if p.Booking != 0 {
		return p.Hold == 0 && p.Try == 0
	}
	return p.Hold != 0
}

// Report is what a provider, or staff, say about a dispute.
type Report struct {
	Payment
	ID        string // unique for the payment
	Status    Status
	Amount    int64 // minor units, above 0; it may exceed the payment's amount
	Currency  [3]byte
	Reason    string
	RespondBy int64  // deadline for evidence, unix ms; 0 if unknown
	Method    string // the payment provider's name
	PaymentID string // the provider's id of the payment
}

// Fields implements [fields.Value].
func (r *Report) Fields(f *fields.Fields) {
	for _, v := range [...]*uint32{&r.Event, &r.Booking, &r.Hold, &r.Try} {
		f.U32(v)
	}
	fields.Enum(f, &r.Status, Lost)
	f.I64(&r.Amount)
	f.Raw(r.Currency[:])
	f.I64(&r.RespondBy)
	for _, text := range [...]*string{&r.ID, &r.Reason, &r.Method, &r.PaymentID} {
		f.Text(text, MaxText)
	}
}

// MaxAmount is the largest disputed amount, in minor units. It keeps sums of amounts far from overflowing.
const MaxAmount = 1 << 50

// Valid reports whether the report's values are in range.
func (r *Report) Valid() bool {
	switch {
	case r.Status < Open || r.Status > Lost:
		return false
	case r.Amount <= 0 || r.Amount > MaxAmount:
		return false
	case r.RespondBy < 0:
		return false
	}
	textsFit := max(len(r.ID), len(r.Reason), len(r.Method), len(r.PaymentID)) <= MaxText
	return r.ID != "" && textsFit && r.Payment.isWellFormed()
}

// Record is a dispute.
type Record struct {
	Report
	OpenedAt, ClosedAt int64 // log time, unix ms; ClosedAt is 0 while it is open
	// Covered is the share of Amount that has replaced refunds. It is 0 unless the dispute is lost.
	Covered int64
}

// Fields implements [fields.Value].
func (r *Record) Fields(f *fields.Fields) {
	r.Report.Fields(f)
	f.I64(&r.OpenedAt)
	f.I64(&r.ClosedAt)
	f.I64(&r.Covered)
}

// ChangedBy reports whether a report changes this dispute. A closed dispute never reopens, so late reports do no harm.
// Its outcome can change, as banks sometimes revise a loss.
func (r *Record) ChangedBy(report *Report) bool {
	mayApply := report.Status != Open || r.Status == Open
	return mayApply && r.Report != *report
}

func (r *Record) isConsistent() bool {
	coveredInRange := r.Covered >= 0 && r.Covered <= r.Lost()
	closedAtFitsStatus := (r.Status == Open) == (r.ClosedAt == 0)
	return r.Valid() && coveredInRange && closedAtFitsStatus
}

// Lost returns the amount that the buyer keeps.
func (r *Record) Lost() int64 {
	if r.Status == Lost {
		return r.Amount
	}
	return 0
}

// Sum returns the record's share of the digest.
func (r *Record) Sum(n uint32) uint64 {
	if r.Status == 0 {
		return 0
	}
	return frame.MixBytes(uint64(n)^frame.K2, fields.Append(nil, r))
}

// KeptUntil returns math.MaxInt64, because disputes are kept forever.
func (r *Record) KeptUntil() int64 { return math.MaxInt64 }

// Write writes the record to a snapshot.
func (r *Record) Write(f *frame.Writer) { f.Str(fields.Append(nil, r)) }

// Totals sums up the disputes of a payment.
type Totals struct {
	Open    bool  // at least one dispute is open
	Credit  int64 // the lost amount that has not yet replaced a refund
	Covered int64 // the lost amount that has replaced refunds
}

// Withholds reports whether no refund may be sent.
func (t Totals) Withholds() bool { return t.Open || t.Credit > 0 }

// Table stores the disputes of a group. Create it with New.
type Table struct {
	records   table.Table[Record, *Record]
	byPayment map[Payment][]uint32 // record numbers, ascending; derived
}

// New returns an empty table.
func New() Table {
	return Table{records: table.Table[Record, *Record]{Due: math.MaxInt64}}
}

// All yields all disputes with their numbers, oldest first, for reading only.
func (t *Table) All() iter.Seq2[uint32, *Record] { return t.records.All() }

// Of yields a payment's disputes with their numbers, oldest first, for reading only.
func (t *Table) Of(p Payment) iter.Seq2[uint32, *Record] {
	return func(yield func(uint32, *Record) bool) {
		for _, n := range t.byPayment[p] {
			if !yield(n, t.records.Get(n)) {
				return
			}
		}
	}
}

// Find returns the number and a copy of a payment's dispute, or the number 0.
func (t *Table) Find(p Payment, id string) (uint32, Record) {
	for n, r := range t.Of(p) {
		if r.ID == id {
			return n, *r
		}
	}
	return 0, Record{}
}

// Totals returns the totals of a payment.
func (t *Table) Totals(p Payment) (sum Totals) {
	for _, n := range t.byPayment[p] {
		r := t.records.Get(n)
		sum.Open = sum.Open || r.Status == Open
		sum.Credit += r.Lost() - r.Covered
		sum.Covered += r.Covered
	}
	return sum
}

// Put replaces record n, or adds a record if n is 0.
func (t *Table) Put(n uint32, r Record, gen uint64) {
	if n == 0 {
		n = table.Add(&t.records, gen)
		t.index(n, &r)
	}
	table.Put(&t.records, n, r, gen)
}

func (t *Table) index(n uint32, r *Record) {
	if t.byPayment == nil {
		t.byPayment = make(map[Payment][]uint32)
	}
	t.byPayment[r.Payment] = append(t.byPayment[r.Payment], n)
}

// Cover lets a payment's lost disputes replace up to amount of its refunds, and returns how much they have replaced.
func (t *Table) Cover(p Payment, amount int64, gen uint64) (used int64) {
	for n, r := range t.Of(p) {
		share := min(amount-used, r.Lost()-r.Covered)
		next := *r
		next.Covered += share
		used += share
		table.Put(&t.records, n, next, gen)
	}
	return used
}

// Freeze returns the table as it is now, for Mix and Write.
func (t *Table) Freeze() Table { return Table{records: table.Freeze(&t.records)} }

// Mix adds the table to the digest h. An empty table leaves it unchanged.
func (t *Table) Mix(h uint64) uint64 {
	if t.records.Last == 0 {
		return h
	}
	return frame.Mix(frame.Mix(h, uint64(t.records.Last)), t.records.Sum)
}

// Write writes the table to a snapshot, unless it is empty.
func (t *Table) Write(f *frame.Writer, kind frame.Kind) {
	if t.records.Last > 0 {
		f.Begin(kind)
		f.U32(t.records.Last)
		f.End()
		table.Write(&t.records.Untyped, f, kind)
	}
}

// Read reads the table, whose first frame has already been read, and returns the kind of the next frame.
func (t *Table) Read(f *frame.Reader, kind frame.Kind, gen uint64) frame.Kind {
	t.records.Last = f.U32()
	if f.Err == nil && t.records.Last == 0 {
		f.Fail("an empty table of disputes")
	}
	f.Done()
	return table.Read(&t.records, f, kind, gen, func(n uint32, r *Record) {
		if err := fields.Read(f.Str(8*MaxText), r); err != nil {
			f.Fail("dispute %d: %v", n, err)
		}
		t.index(n, r)
	})
}

// Check verifies the records. exists reports whether there is such a payment.
func (t *Table) Check(exists func(Payment) bool) error {
	count := uint32(0)
	for n, r := range t.All() {
		first, _ := t.Find(r.Payment, r.ID)
		count++
		listedTwice := first != n
		if !r.isConsistent() || listedTwice || !exists(r.Payment) {
			return errors.New("dispute " + r.ID + " is invalid, is listed twice, or has no payment")
		}
	}
	if count != t.records.Last {
		return errors.New("a dispute is missing")
	}
	return table.Check(&t.records.Untyped)
}
