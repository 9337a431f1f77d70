package boxoffice

import (
	"container/heap"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/shard/table"
)

// recheckDelay is how long an ended hold is remembered, in ms, and so when its terms are checked again.
const recheckDelay = inventory.Retention + inventory.MaxTTL

// termsRecord holds the terms of a hold. It is kept forever if the hold becomes a booking, and otherwise zeroed once the hold is
// forgotten.
type termsRecord struct {
	Hold      uint32
	Booking   uint32 // the booking that the hold became, or 0
	RecheckAt int64  // when to check whether the record is still needed, unix ms; 0 for never
	Types     []TicketType
	rest      *moreTerms // nil if all its fields are zero; use the methods more and change
}

// moreTerms holds the fields of a termsRecord that few new holds need. Without them, a record takes a third of the memory.
type moreTerms struct {
	Voucher     string
	Discount    Discount
	Counter     *CounterSale
	Package     *PackageShare
	Seats       []uint32 // of the booking, when it was made
	Instead     uint32   // the earlier hold whose prices apply after a late payment or a ChangeHold.Shrink, or 0
	VoucherUses uint32
	Channel     ChannelSeats

	VoucherTickets uint32
	Tickets        uint32 // how many places the hold was for, if the voucher counts them
	ReplacedBy     uint32 // the replacing hold, or 0
	OtherNights    uint32 // how many tickets of the claim's other events have the voucher
	Series         uint64
}

// Records share these values, since change makes a copy.
var (
	noMoreTerms     moreTerms
	firstNightTerms = moreTerms{Package: PlainSpanShare(true)}
	laterNightTerms = moreTerms{Package: PlainSpanShare(false)}
)

func plainSpanTerms(first bool) *moreTerms {
	if first {
		return &firstNightTerms
	}
	return &laterNightTerms
}

func (r *termsRecord) more() *moreTerms {
	if r.rest == nil {
		return &noMoreTerms
	}
	return r.rest
}

// change returns a copy for writing, because snapshots share the old value.
func (r *termsRecord) change() *moreTerms {
	r.rest = new(*r.more())
	return r.rest
}

func (r *termsRecord) holdTerms() HoldTerms {
	return HoldTerms{r.Types, r.more().Voucher, r.more().Discount, r.more().Counter, r.more().Package}
}

// Fields allocates rest only if the record needs it. The voucher comes early in the encoding, so it goes through a local variable.
func (r *termsRecord) Fields(f *fields.Fields) {
	voucher := r.more().Voucher
	f.U32(&r.Hold)
	f.U32(&r.Booking)
	listTypes(f, &r.Types)
	f.Text(&voucher, MaxVoucher)
	f.I64(&r.RecheckAt)
	if f.Reading() {
		if needsRest := voucher != "" || !f.AtEnd(); needsRest {
			r.change().Voucher = voucher
		}
	}
	m := r.rest
	if m == nil {
		return // zeros at the end are left out anyway
	}
	f.U32s(&m.Seats, seating.MaxSeatsPerHold)
	f.U32(&m.Instead)
	f.U32(&m.VoucherUses)
	f.Text(&m.Channel.Name, inventory.MaxChannelName)
	f.U32s(&m.Channel.Seats, seating.MaxSeatsPerHold)
	m.Discount.list(f)
	f.U32(&m.VoucherTickets)
	f.U32(&m.Tickets)
	f.U32(&m.ReplacedBy)
	listRare(f, &m.Counter, &m.Package, &m.Series, &m.OtherNights)
}

// keptUntil lets a page of records be dropped as soon as all are empty.
func (r *termsRecord) keptUntil() int64 {
	if r.Hold == 0 {
		return 0
	}
	return never
}

type terms struct {
	ledger[termsRecord]
	byHold    table.DenseMap
	byVoucher map[string][]uint32           // ascending
	inSeries  map[seriesVoucher]seriesBound // upper bounds of the event's uses of series vouchers; nil in most events
	rechecks  rechecks
}

func (t *terms) init(changed func(n uint32, r *termsRecord)) {
	t.ledger = newLedger(frameTerms, func(n uint32, r *termsRecord) {
		t.note(n, r)
		changed(n, r)
	}, nil)
}

func (t *terms) note(n uint32, r *termsRecord) {
	if r.Hold == 0 {
		return
	}
	if r.RecheckAt != 0 {
		t.rechecks = table.Append(t.rechecks, recheck{r.RecheckAt, n}) // with heap.Fix, this is a heap.Push that does not allocate
		heap.Fix(&t.rechecks, len(t.rechecks)-1)
	}
	m := r.more()
	if t.byHold.Get(uint64(r.Hold)) != n {
		t.countInSeries(m, 1)
	}
	t.byHold.Set(uint64(r.Hold), n)
	if m.Voucher != "" {
		if t.byVoucher == nil {
			t.byVoucher = make(map[string][]uint32)
		}
		addTo(t.byVoucher, m.Voucher, n)
	}
}

func (t *terms) of(hold uint32) *termsRecord { return t.get(t.byHold.Get(uint64(hold))) }

// termsOf returns the terms of a hold. A plain span's night has no record until it is booked or replaced, so its terms follow
// from the hold.
func (o *Office) termsOf(event, hold uint32) (_ termsRecord, ok bool) {
	if r := o.read(event).terms.of(hold); r != nil {
		return *r, true
	}
	night := o.nightFlag(event, hold)
	if night == 0 {
		return termsRecord{}, false
	}
	return termsRecord{Hold: hold, rest: plainSpanTerms(night == inventory.HoldFirstNight)}, true
}

func (o *Office) nightFlag(event, hold uint32) inventory.HoldFlags {
	if e := o.seats.Event(event); e != nil {
		if h, known := e.Hold(hold); known {
			return h.Night()
		}
	}
	return 0
}

func (t *terms) storeUpdated(gen uint64, r termsRecord) {
	if n := t.byHold.Get(uint64(r.Hold)); n != 0 {
		t.put(gen, n, r)
	} else {
		t.add(gen, r)
	}
}

func (t *terms) typesOf(hold uint32) []TicketType {
	if r := t.of(hold); r != nil {
		return r.Types
	}
	return nil
}

// noteSaleInTerms stores which booking a hold has become, because the hold is forgotten before the booking.
func (o *Office) noteSaleInTerms(sale shard.Sale) {
	r, ok := o.termsOf(sale.Event, sale.Hold)
	if !ok {
		return
	}
	h, _ := o.seats.Event(sale.Event).Hold(sale.Hold)
	r.change().Seats = slices.Clone(h.Seats())
	r.Booking = sale.Booking
	r.RecheckAt = 0
	o.write(sale.Event).terms.storeUpdated(o.gen, r)
}

type recheck struct {
	at int64
	n  uint32
}

// rechecks is a min-heap by time. An element is skipped if its record has another RecheckAt by then.
type rechecks []recheck

func (l rechecks) Len() int { return len(l) }
func (l rechecks) Less(i, j int) bool {
	if l[i].at != l[j].at {
		return l[i].at < l[j].at
	}
	return l[i].n < l[j].n
}
func (l rechecks) Swap(i, j int) { l[i], l[j] = l[j], l[i] }
func (l *rechecks) Push(x any)   { *l = append(*l, x.(recheck)) }
func (l *rechecks) Pop() any {
	last := (*l)[len(*l)-1]
	*l = (*l)[:len(*l)-1]
	return last
}

func (t *terms) nextRecheck() int64 {
	if len(t.rechecks) == 0 {
		return never
	}
	return t.rechecks[0].at
}

// forgetEnded empties the records of forgotten holds that made no booking. It checks up to limit records, and returns how many it
// checked.
func (t *terms) forgetEnded(gen uint64, e *inventory.Event, now int64, limit int) (done int) {
	for t.nextRecheck() <= now && done < limit {
		next := heap.Pop(&t.rechecks).(recheck)
		record := t.get(next.n)
		if record == nil || record.Hold == 0 || record.RecheckAt != next.at {
			continue
		}
		done++

		h, known := e.Hold(record.Hold)
		isActive := known && h.State() == inventory.HoldHeld
		isRemembered := known && h.Expires()+inventory.Retention > now
		if isActive || isRemembered {
			again := *record
			again.RecheckAt = now + inventory.MaxTTL
			t.put(gen, next.n, again)
			continue
		}

		t.byHold.Set(uint64(record.Hold), 0)
		removeFrom(t.byVoucher, record.more().Voucher, next.n)
		t.countInSeries(record.more(), -1)
		t.put(gen, next.n, termsRecord{})
	}
	return done
}

func (t *terms) check(e *inventory.Event) error {
	for n, r := range t.all() {
		if r.Hold == 0 {
			continue
		}
		holdsExist := max(r.Hold, r.more().ReplacedBy) <= e.LastHold()
		isIndexed := t.byHold.Get(uint64(r.Hold)) == n
		if !holdsExist || r.Booking > e.Bookings() || !isIndexed {
			return fmt.Errorf("terms %d are of hold %d and booking %d", n, r.Hold, r.Booking)
		}
	}
	return nil
}
