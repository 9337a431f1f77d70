package shard

import (
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// These flags are set in the state of a checkout in a snapshot.
const (
	checkoutHasSeller = 0x80 // its seller follows
	checkoutIsRefused = 0x40
)

func (r *checkout) Write(f *frame.Writer) {
	state := r.state
	if r.refused {
		state |= checkoutIsRefused
	}
	if r.seller == "" {
		f.U8(uint8(state))
	} else {
		f.U8(uint8(state | checkoutHasSeller))
		f.Str([]byte(r.seller))
	}
	f.Flag(r.taken)
	f.Flag(r.late)
	f.U8(r.channel)
	f.Raw(r.currency[:])
	for _, v := range [...]uint32{r.event, r.hold, r.booking, r.try} {
		f.U32(v)
	}
	for _, v := range [...]int64{r.amount, r.began, r.until, r.endedAt, r.returned, r.refunding, r.next} {
		f.I64(v)
	}
	f.Str([]byte(r.method))
	f.Str([]byte(r.payment))
	f.Str([]byte(r.reason))
	f.Flag(r.pending != nil)
	if p := r.pending; p != nil {
		f.I64(p.ends)
		f.Raw(p.key.Hash[:])
		f.Raw(p.key.Print[:])
		f.U32(uint32(len(p.parts)))
		for _, part := range p.parts {
			f.I64(part)
		}
		f.Str(p.options)
	}
}

func (s *State) readCheckouts(f *frame.Reader) frame.Kind {
	return table.Read(&s.checkouts.checkoutTable, f, frameCheckouts, s.gen, func(n uint32, r *checkout) {
		r.read(f)
		if f.Err == nil {
			s.wantCheckout(f, r)
		}
		s.checkouts.reindex(n, r)
	})
}

func (r *checkout) read(f *frame.Reader) {
	state := CheckoutState(f.U8())
	r.state = state &^ (checkoutHasSeller | checkoutIsRefused)
	r.refused = state&checkoutIsRefused != 0
	if state&checkoutHasSeller != 0 {
		r.seller = string(f.Str(MaxJournalName))
	}
	r.taken = f.Flag()
	r.late = f.Flag()
	r.channel = f.U8()
	copy(r.currency[:], f.Take(3))
	for _, v := range [...]*uint32{&r.event, &r.hold, &r.booking, &r.try} {
		*v = f.U32()
	}
	for _, v := range [...]*int64{&r.amount, &r.began, &r.until, &r.endedAt, &r.returned, &r.refunding, &r.next} {
		*v = f.I64()
	}
	r.method = string(f.Str(MaxMethodLen))
	r.payment = string(f.Str(inventory.MaxPaymentLen))
	r.reason = string(f.Str(inventory.MaxReasonLen))

	if !f.Flag() {
		return
	}
	p := &pendingPayment{ends: f.I64()}
	copy(p.key.Hash[:], f.Take(16))
	copy(p.key.Print[:], f.Take(32))
	n := f.U32()
	if n > MaxAmounts {
		f.Fail("a checkout of %d holds", n)
		return
	}
	for range n {
		p.parts = append(p.parts, f.I64())
	}
	p.options = f.Str(MaxOptionsLen)
	r.pending = p
}

// wantCheckout verifies that a record's values are in range; Check verifies its references.
func (s *State) wantCheckout(f *frame.Reader, r *checkout) {
	if int(r.event) >= len(s.events) {
		f.Fail("a checkout of event %d", r.event)
		return
	}
	if s.Archived(r.event) {
		return // only State.Check verifies the record
	}
	if what := r.problem(s.at(r.event)); what != "" {
		f.Fail("a checkout of hold %d of event %d: %s", r.hold, r.event, what)
	}
}
