package shard

import (
	"cmp"
	"fmt"
	"sort"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// EndingInfo describes an ending: the audit record of an EndPayment that took effect. It is kept forever.
type EndingInfo struct {
	Number   uint32
	At       int64         // unix ms
	State    CheckoutState // the checkout's state afterwards
	Event    uint32
	Hold     uint32
	Booking  uint32 // 0 if the checkout had no booking
	Try      uint32
	Step     int64 // how much had been refunded before
	Amount   int64 // how much was still to be returned
	Currency [3]byte
	Method   string
	Payment  string
	By       string
	Reason   string
}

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

// EndingsAfter returns up to limit endings after a cursor, the oldest first. Their times ascend with their
// numbers, because a group's time never goes back.
func (s *State) EndingsAfter(after Cursor, limit int) (found []EndingInfo) {
	skipped := sort.Search(int(s.endings.Last), func(i int) bool {
		n := uint32(i) + 1
		return Cursor{s.endings.Get(n).at, n}.Compare(after) > 0
	})
	for n := uint32(skipped) + 1; n <= s.endings.Last && len(found) < limit; n++ {
		e, _ := s.Ending(n)
		found = append(found, e)
	}
	return found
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

// Sum returns the contribution of ending n to the state's digest.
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
			return // only State.Check verifies the record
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

func (s *State) endingProblem(r *ending) string {
	if int(r.event) >= len(s.events) {
		return fmt.Sprintf("a manually ended payment refers to event %d", r.event)
	}
	e := s.at(r.event)
	validTime := 0 <= r.at && r.at <= maxStamp
	validAmounts := r.step >= 0 && r.amount >= 0
	isExplained := r.by != "" && r.reason != ""
	switch {
	case r.hold == 0 || r.hold > e.LastHold() || r.booking > e.Bookings():
		return fmt.Sprintf("event %s: a manually ended payment refers to hold %d of %d, booking %d of %d", e.ID(), r.hold, e.LastHold(), r.booking, e.Bookings())
	case !validTime || !validAmounts || !isExplained:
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
	if next <= s.endings.Last {
		return fmt.Errorf("ending %d is missing", next)
	}
	if err := table.Check(&s.endings.Untyped); err != nil {
		return fmt.Errorf("endings: %w", err)
	}
	return nil
}
