package boxoffice

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// PayOrder begins a checkout, and stores the order for the booking that it may make.
type PayOrder struct {
	Pay   shard.Pay
	Order Order
	// CopiedFrom names the hold's holder if Order contains details from that holder's earlier booking. If an erasure has replaced
	// the holder since the details were read, the order is stored without personal data.
	CopiedFrom string
}

var opPayOrder = opcode.Define[PayOrder](opcode.Op{Number: 20, Since: 8, Office: true})

func (*PayOrder) Op() *opcode.Op { return opPayOrder }
func (c *PayOrder) Reset()       { *c = PayOrder{} }

// Fields implements [fields.Value].
func (c *PayOrder) Fields(f *fields.Fields) {
	p := &c.Pay
	f.U32(&p.Event)
	f.U32(&p.Hold)
	f.U64(&p.Token)
	f.I64(&p.Amount)
	f.Raw(p.Currency[:])
	fields.List(f, &p.Parts, shard.MaxAmounts, (*fields.Fields).I64)
	f.Bytes(&p.Method, shard.MaxMethodLen)
	f.Bytes(&p.Options, shard.MaxOptionsLen)
	f.I64(&p.Grace)
	key(f, &p.Key)
	c.Order.list(f)
	f.Text(&p.Seller, shard.MaxJournalName)
	c.Order.listLater(f)
	f.Text(&c.Order.Language, MaxLanguage)
	f.Text(&c.CopiedFrom, inventory.MaxHolderLen)
}

// orderBytesPerKey is how many bytes of an order count as one of a buyer's idempotency keys (see inventory.Event.Charge). This
// bounds what a buyer can store, since even an unpaid order is kept for a month.
const orderBytesPerKey = 1 << 10

func (c *PayOrder) apply(o *Office, now int64, out *shard.Result) {
	if !c.Order.Fits() {
		out.Err = inventory.ErrBadRequest
		return
	}
	o.seats.Apply(now, &c.Pay, out)

	if out.Err != nil || out.Replayed || c.Order.IsZero() {
		return
	}
	o.unpaid.add(o.gen, unpaidOrder{Checkout: out.Number, Until: endOfDay(now + unpaidKept), Order: c.Order.acceptedAt(now)})

	for range c.Order.size() / orderBytesPerKey {
		o.seats.Own(c.Pay.Event).Charge(now, &c.Pay.Key)
	}

	h, known := o.seats.Event(c.Pay.Event).Hold(c.Pay.Hold)
	hasOtherHolder := known && string(h.Holder()) != c.CopiedFrom
	if c.CopiedFrom != "" && hasOtherHolder {
		const keepReference = true
		o.EraseUnpaidOrder(out.Number, keepReference)
	}
}

// ChangeOrder corrects the order of a booking.
type ChangeOrder struct {
	Event, Booking uint32
	Change         OrderChange
	Key            inventory.Key
	IfStamp        uint64 // as in shard.CancelSeats
}

var opChangeOrder = opcode.Define[ChangeOrder](opcode.Op{Number: 21, Since: 8, Office: true})

func (*ChangeOrder) Op() *opcode.Op { return opChangeOrder }

// MinVersion implements [opcode.Versioned].
func (c *ChangeOrder) MinVersion() uint32 {
	if c.IfStamp != 0 {
		return shard.StampVersion
	}
	return 0
}

// Fields implements [fields.Value].
func (c *ChangeOrder) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	c.Change.list(f)
	key(f, &c.Key)
	f.Bool(&c.Change.SetBuyerName)
	f.Text(&c.Change.Order.BuyerName, MaxOrderName)
	f.U64(&c.IfStamp)
}

// apply updates the order, and tells the feed only if that has changed it.
func (c *ChangeOrder) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		if !o.seats.BookingIsShown(c.Event, c.Booking) {
			out.Err = inventory.ErrUnknownBooking
			return
		}
		out.Err = o.seats.RefuseStamp(c.Event, c.Booking, c.IfStamp)
		if out.Err != nil {
			return
		}
		old := o.read(c.Event).orders.of(c.Booking)
		next := old
		next.Order = c.Change.of(old.Order)
		if !next.Order.Fits() {
			out.Err = inventory.ErrBadRequest
			return
		}
		if !next.Order.equal(&old.Order) {
			o.write(c.Event).orders.store(o.gen, next)
			o.seats.NoteOrder(now, c.Event, c.Booking)
		}
		if !next.Order.keepsAllOf(&old.Order) {
			o.seats.NoteRemoval() // older log entries and snapshots still contain the removed personal data
		}
		out.Number = c.Booking
	})
}

// EraseOrder removes the e-mail address, the names, the metadata and the mail log from a booking's order, and replaces its
// reference unless reference is empty. It reports whether that has changed the order.
func (o *Office) EraseOrder(event, booking uint32, reference string) bool {
	o.eraseMail(event, booking)
	r := o.read(event).orders.of(booking)
	erased := r.Order.erased()
	erased.Reference = cmp.Or(reference, erased.Reference)
	if r.Order.IsZero() || erased.equal(&r.Order) {
		return false
	}
	r.Order = erased
	o.write(event).orders.store(o.gen, r)
	return true
}

type orderRecord struct {
	Booking  uint32
	Order    Order
	Imported bool
	BookedAt int64
}

func (r *orderRecord) Fields(f *fields.Fields) {
	f.U32(&r.Booking)
	r.Order.list(f)
	f.Bool(&r.Imported)
	f.I64(&r.BookedAt)
	r.Order.listLater(f)
	f.Text(&r.Order.Language, MaxLanguage)
}

func (r *orderRecord) keptUntil() int64 { return never }

type orders struct {
	ledger[orderRecord]
	byBooking    recordNumbers
	words        wordIndex
	lastImported uint32 // no later booking was imported
}

// recordNumbers maps bookings to their records, or to 0. Bookings are numbered in order, so pages take less memory than map
// entries, and the newest stays in the CPU's cache.
type recordNumbers map[uint32]*[numbersInPage]uint32

const numbersInPage = 32

func (x recordNumbers) get(booking uint32) uint32 {
	if page := x[booking/numbersInPage]; page != nil {
		return page[booking%numbersInPage]
	}
	return 0
}

func (x *recordNumbers) set(booking, n uint32) {
	if *x == nil {
		*x = make(recordNumbers)
	}
	page := (*x)[booking/numbersInPage]
	if page == nil {
		page = new([numbersInPage]uint32)
		(*x)[booking/numbersInPage] = page
	}
	page[booking%numbersInPage] = n
}

func (s *orders) init(stored func(booking uint32)) {
	s.words = newWordIndex()
	s.ledger = newLedger(frameOrders, func(n uint32, r *orderRecord) {
		s.byBooking.set(r.Booking, n)
		for w := range r.Order.words {
			s.words.add(w, r.Booking)
		}
		if r.Imported {
			s.lastImported = max(s.lastImported, r.Booking)
		}
		stored(r.Booking)
	}, nil)
}

func (s *orders) of(booking uint32) orderRecord {
	if r := s.get(s.byBooking.get(booking)); r != nil {
		return *r
	}
	return orderRecord{Booking: booking}
}

func (s *orders) store(gen uint64, r orderRecord) {
	n := s.byBooking.get(r.Booking)
	if n == 0 {
		s.add(gen, r)
		return
	}
	for w := range s.get(n).Order.words {
		s.words.remove(w, r.Booking)
	}
	s.put(gen, n, r)
}

// storeOrder moves an unpaid order to its booking. It finds the order by the checkout, because a late payment is booked with
// another hold.
func (o *Office) storeOrder(sale shard.Sale) {
	if len(o.unpaid.byCheckout) == 0 || !o.seats.BookingIsShown(sale.Event, sale.Booking) {
		return
	}
	if r, ok := o.unpaid.take(o.gen, o.seats.Event(sale.Event).Booking(sale.Booking).Checkout); ok {
		o.write(sale.Event).orders.store(o.gen, orderRecord{Booking: sale.Booking, Order: r.Order})
	}
}

// OrderInfo is what the office knows of a booking's order.
type OrderInfo struct {
	Order
	Imported bool
	BookedAt int64 // of an imported booking: when the other system sold it, unix ms
}

// Order returns a booking's order, or the zero value. Callers must not change its lists. Read-only.
func (o *Office) Order(event, booking uint32) OrderInfo {
	r := o.read(event).orders.of(booking)
	return OrderInfo{r.Order, r.Imported, r.BookedAt}
}

// NameOn returns the attendee's name on a ticket, or "". A bundle stores its names with its first event, so they are not found if
// that event is in another group. Read-only.
func (o *Office) NameOn(t TicketRef) string {
	first := OrderAt{t.Event, t.Booking}
	part := 0
	if b, ok := o.seats.Bundle(o.seats.Event(t.Event).Booking(t.Booking).Bundle); ok && b.Home == 0 {
		first = OrderAt{b.Parts[0].Event, b.Parts[0].Booking}
		part = slices.IndexFunc(b.Parts, func(p shard.Part) bool { return p.Event == t.Event && p.Booking == t.Booking })
	}
	order := o.Order(first.Event, first.Booking)
	return order.NameOn(part, t.Code)
}

func (s *orders) check(e *inventory.Event) error {
	for n, r := range s.all() {
		if !hasBooking(e, r.Booking) || s.byBooking.get(r.Booking) != n || !r.Order.Fits() {
			return fmt.Errorf("order %d is of booking %d", n, r.Booking)
		}
	}
	return nil
}
