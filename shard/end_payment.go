package shard

import (
	"cmp"
	"fmt"
	"sort"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/table"
)

// This file lets an operator end a checkout (the record of a payment) whose refund or void the payment provider does not complete.
// Each such intervention leaves an "ending": an audit record of who ended which payment, and why.

// EndPayment records an operator's statement that the money of a checkout was handled without its provider:
// it was returned in another way, or written off. Usher then stops asking the provider. No seat changes.
type EndPayment struct {
	Checkout uint32
	Step     int64  // CheckoutInfo.Returned as the operator saw it, so that no refund is ended that began later
	By       []byte // the operator's name, 1…MaxByLen bytes
	Reason   []byte // 1…MaxReasonLen bytes
}

var opEndPayment = opcode.Define[EndPayment](opcode.Op{Number: 42, Since: 4})

func (*EndPayment) Op() *opcode.Op { return opEndPayment }

func (c *EndPayment) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Checkout)
	fields.Fixed64(f, &c.Step)
	fields.Blob(f, fields.Len8, &c.By, MaxByLen)
	fields.Blob(f, fields.Len8, &c.Reason, inventory.MaxReasonLen)
	f.Require(0 < len(c.By) && len(c.By) <= MaxByLen, "the operator's name is empty or too long")
	f.Require(len(c.Reason) > 0, "the reason is empty")
}

// EndingInfo describes an ending: the audit record of an EndPayment that took effect. It is kept forever.
type EndingInfo struct {
	Number   uint32
	At       int64         // unix ms
	State    CheckoutState // the checkout's state afterwards
	Event    uint32
	Hold     uint32
	Booking  uint32 // 0 if the checkout had no booking
	Try      uint32 // CheckoutInfo.Try
	Step     int64  // CheckoutInfo.Returned before
	Amount   int64  // how much was still to be returned
	Currency [3]byte
	Method   string
	Payment  string
	By       string
	Reason   string
}

// endedAs returns the provider's report that an operator's EndPayment stands in for in the checkout's state. It returns 0 if there
// is nothing to end, which includes the states in which wantsMoney is true.
func (r *checkout) endedAs() Report {
	switch {
	case r.state == CheckoutLapsed, r.state == CheckoutUnwinding && !r.taken:
		return ReportVoided
	case r.state == CheckoutUnwinding, r.state == CheckoutRefunding:
		return ReportRefunded
	}
	return 0
}

// wantsMoney reports whether seats are held or sold for money that is still expected. Ending such a payment
// would give the seats away.
func (r *checkout) wantsMoney() bool { return r.state == CheckoutPaying || r.state == CheckoutBooked }

// apply ends the current refund or void as if the provider had reported it done, and records who ended it and why.
// out.Count is 1 if this ended something; it is idempotent. The error is ErrMoneyWanted while the money is still to pay
// for seats, or a dispute withholds the refund.
func (c *EndPayment) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	r := s.checkouts.Get(c.Checkout)
	switch {
	case r == nil:
		out.Err = ErrUnknownCheckout
		return
	case !c.valid():
		out.Err = inventory.ErrBadRequest
		return
	case r.wantsMoney(), r.endedAs() == ReportRefunded && s.disputes.Totals(r.disputeKey()).Withholds():
		out.Err = ErrMoneyWanted
	case r.endedAs() != 0 && r.returned == c.Step:
		s.endPayment(now, c, *r)
		out.Count = 1
	}
	s.writeSettleResult(c.Checkout, out)
}

func (c *EndPayment) valid() bool {
	return c.Step >= 0 && len(c.By) > 0 && len(c.By) <= MaxByLen && len(c.Reason) > 0 && len(c.Reason) <= inventory.MaxReasonLen
}

func (s *State) endPayment(now int64, c *EndPayment, r checkout) {
	// Advance the checkout as if the provider had sent the report.
	report := Settle{Checkout: c.Checkout, Word: r.endedAs(), Step: c.Step}
	was := s.describe(c.Checkout, &r)
	effects[r.state][report.Word](s, &step{now: now, n: c.Checkout, r: r, settle: &report})

	// Record in the booking's journal that the refund was paid out by hand, except for what the journal already shows as paid out.
	if r.booking != 0 && report.Word == ReportRefunded {
		from := r.returned
		for e := range s.office.Journal(r.event, r.booking) {
			if e.Kind == JournalPayout { // staff can record one before the checkout has caught up
				from = max(from, e.From+e.Amount)
			}
		}
		s.record(now, s.at(r.event), JournalEntry{Payment: r.booking, Kind: JournalPayout, Amount: r.returned + was.Owes() - from, From: from, By: string(c.By)})
	}

	// Store the audit record.
	table.Put(&s.endings, table.Add(&s.endings, s.gen), ending{
		at: now, state: s.checkouts.Get(c.Checkout).state, event: r.event, hold: r.hold, booking: r.booking, try: r.try, step: r.returned,
		amount: was.Owes(), currency: r.currency, method: r.method, payment: r.payment, by: string(c.By), reason: string(c.Reason),
	}, s.gen)
}

// ending is the stored audit record. EndingInfo explains its fields.
type ending struct {
	at       int64
	step     int64
	amount   int64
	event    uint32
	hold     uint32
	booking  uint32
	try      uint32
	state    CheckoutState
	currency [3]byte
	method   string
	payment  string
	by       string
	reason   string
}

type endingTable = table.Table[ending, *ending]

func (r *ending) Sum(n uint32) uint64 {
	if r.state == 0 {
		return 0
	}
	h := frame.Mix(uint64(n)<<32|uint64(r.event), uint64(r.state)<<24|uint64(r.currency[0])<<16|uint64(r.currency[1])<<8|uint64(r.currency[2]))
	h = frame.Mix(frame.Mix(h, uint64(r.hold)<<32|uint64(r.booking)), uint64(r.try))
	h = frame.Mix(frame.Mix(frame.Mix(h, uint64(r.at)), uint64(r.step)), uint64(r.amount))
	for _, text := range [...]string{r.method, r.payment, r.by, r.reason} {
		h = frame.MixBytes(h, []byte(text))
	}
	return h
}

// KeptUntil returns never: records of money are not deleted.
func (r *ending) KeptUntil() int64 { return never }

func (r *ending) Write(f *frame.Writer) {
	f.U8(uint8(r.state))
	f.Raw(r.currency[:])
	for _, v := range [...]uint32{r.event, r.hold, r.booking, r.try} {
		f.U32(v)
	}
	f.I64(r.at)
	f.I64(r.step)
	f.I64(r.amount)
	for _, text := range [...]string{r.method, r.payment, r.by, r.reason} {
		f.Str([]byte(text))
	}
}

// readEndings reads the endings, whose first frame has already been read, and returns the kind of the next
// frame.
func (s *State) readEndings(f *frame.Reader, kind frame.Kind) frame.Kind {
	if kind != frameEndings {
		f.Fail("expected a frame of manually ended payments, found kind %d", kind)
		return 0
	}
	s.endings.Last = f.U32()
	f.Done()
	return table.Read(&s.endings, f, frameEndings, s.gen, func(_ uint32, r *ending) {
		r.read(f)
		if s.Archived(r.event) {
			return // left to Check
		}
		if what := s.endingProblem(r); f.Err == nil && what != "" {
			f.Fail("%s", what)
		}
	})
}

func (r *ending) read(f *frame.Reader) {
	r.state = CheckoutState(f.U8())
	copy(r.currency[:], f.Take(3))
	for _, v := range [...]*uint32{&r.event, &r.hold, &r.booking, &r.try} {
		*v = f.U32()
	}
	r.at = f.I64()
	r.step = f.I64()
	r.amount = f.I64()
	r.method, r.payment = string(f.Str(MaxMethodLen)), string(f.Str(inventory.MaxPaymentLen))
	r.by, r.reason = string(f.Str(MaxByLen)), string(f.Str(inventory.MaxReasonLen))
}

// endingProblem describes what is wrong with a record; "" means that its values are in range.
func (s *State) endingProblem(r *ending) string {
	if int(r.event) >= len(s.events) {
		return fmt.Sprintf("a manually ended payment refers to event %d", r.event)
	}
	e := s.at(r.event)
	switch {
	case r.hold == 0 || r.hold > e.LastHold() || r.booking > e.Bookings():
		return fmt.Sprintf("event %s: a manually ended payment refers to hold %d of %d, booking %d of %d", e.ID(), r.hold, e.LastHold(), r.booking, e.Bookings())
	case r.at < 0 || r.at > maxStamp || r.step < 0 || r.amount < 0 || r.by == "" || r.reason == "":
		return fmt.Sprintf("event %s: %q ended a payment of %d at %d for %q", e.ID(), r.by, r.amount, r.at, r.reason)
	}
	switch r.state {
	case CheckoutVoided, CheckoutRefunded, CheckoutCaptured, CheckoutRefunding:
		return ""
	}
	return fmt.Sprintf("event %s: a manually ended payment has state %d", e.ID(), r.state)
}

func (c *checker) checkEndings() error {
	s := c.State
	next := uint32(1)
	for n, r := range s.endings.All() {
		if n != next {
			break
		}
		err := c.about(r.event, func() error {
			if what := s.endingProblem(r); what != "" {
				return fmt.Errorf("ending %d: %s", n, what)
			}
			return nil
		})
		if err != nil {
			return err
		}
		next++
	}
	if next <= s.endings.Last { // none is ever forgotten
		return fmt.Errorf("ending %d is missing", next)
	}
	if err := table.Check(&s.endings); err != nil {
		return fmt.Errorf("endings: %w", err)
	}
	return nil
}

// Ending returns ending n.
func (s *State) Ending(n uint32) (EndingInfo, bool) {
	r := s.endings.Get(n)
	if r == nil {
		return EndingInfo{}, false
	}
	return EndingInfo{
		Number: n, At: r.at, State: r.state, Event: r.event, Hold: r.hold, Booking: r.booking, Try: r.try, Step: r.step, Amount: r.amount,
		Currency: r.currency, Method: r.method, Payment: r.payment, By: r.by, Reason: r.reason,
	}, true
}

// Cursor is a pagination cursor for checkouts or endings. The next page begins after this time and, within it, this number.
type Cursor struct {
	At     int64
	Number uint32
}

// Compare compares by time, then by number.
func (p Cursor) Compare(q Cursor) int {
	return cmp.Or(cmp.Compare(p.At, q.At), cmp.Compare(p.Number, q.Number))
}

// OwedSince returns since when a busy checkout has been waiting for the provider, in unix ms. That is the later of the checkout's
// beginning and its booking's last change, because a refund may begin long after the capture.
func (s *State) OwedSince(c *CheckoutInfo) int64 {
	if c.Booking == 0 {
		return c.Began
	}
	return max(c.Began, s.at(c.Event).Booking(c.Booking).ChangedAt)
}

// Owes returns how much money is now to be refunded or released. It is 0 for an expired checkout, because it is unknown
// whether money was reserved.
func (c *CheckoutInfo) Owes() int64 {
	switch c.State {
	case CheckoutUnwinding:
		return max(c.Amount-c.Returned-c.Disputes.Covered, 0)
	case CheckoutRefunding:
		return c.Refunding
	}
	return 0
}

// EndingsAfter returns up to limit endings after a cursor, the oldest first. Their times ascend with their
// numbers, because a group's time never goes back.
func (s *State) EndingsAfter(after Cursor, limit int) (found []EndingInfo) {
	before := sort.Search(int(s.endings.Last), func(i int) bool {
		n := uint32(i) + 1
		return Cursor{s.endings.Get(n).at, n}.Compare(after) > 0
	})
	for n := uint32(before) + 1; n <= s.endings.Last && len(found) < limit; n++ {
		e, _ := s.Ending(n)
		found = append(found, e)
	}
	return found
}
