package shard

import (
	"fmt"
	"iter"

	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/table"
)

type failedRefundTable = table.Table[FailedRefund, *FailedRefund]

// failedRefunds belongs to the group and not to an event's file, because a payment may have no booking, and because listing what is
// owed must not load evicted events.
type failedRefunds struct {
	records   failedRefundTable
	byPayment map[dispute.Payment][]uint32 // record numbers, ascending; derived
}

// FailedRefunds yields the group's failed refunds with their numbers, in the order of their recording, for reading only.
func (s *State) FailedRefunds() iter.Seq2[uint32, *FailedRefund] {
	return s.failedRefunds.records.All()
}

// FailedRefundsOf is FailedRefunds for one payment.
func (s *State) FailedRefundsOf(p dispute.Payment) iter.Seq2[uint32, *FailedRefund] {
	return func(yield func(uint32, *FailedRefund) bool) {
		for _, n := range s.failedRefunds.byPayment[p] {
			if !yield(n, s.failedRefunds.records.Get(n)) {
				return
			}
		}
	}
}

// HasFailedRefunds reports whether a refund of a booking record has failed late, even if it is settled by now. Read-only.
func (s *State) HasFailedRefunds(event, payment uint32) bool {
	return len(s.failedRefunds.byPayment[dispute.Payment{Event: event, Booking: payment}]) > 0
}

// find returns the number and a copy of a payment's failed refund, or the number 0.
func (t *failedRefunds) find(p dispute.Payment, id string) (uint32, FailedRefund) {
	for _, n := range t.byPayment[p] {
		if r := t.records.Get(n); r.ID == id {
			return n, *r
		}
	}
	return 0, FailedRefund{}
}

// put replaces record n, or adds a record if n is 0.
func (t *failedRefunds) put(n uint32, r FailedRefund, gen uint64) {
	if n == 0 {
		n = table.Add(&t.records, gen)
		t.index(n, &r)
	}
	table.Put(&t.records, n, r, gen)
}

func (t *failedRefunds) index(n uint32, r *FailedRefund) {
	if t.byPayment == nil {
		t.byPayment = make(map[dispute.Payment][]uint32)
	}
	t.byPayment[r.Payment()] = append(t.byPayment[r.Payment()], n)
}

// Sum returns the record's share of the digest.
func (r *FailedRefund) Sum(n uint32) uint64 {
	if r.Amount == 0 {
		return 0
	}
	return frame.MixBytes(uint64(n)^frame.K3, fields.Append(nil, r))
}

// KeptUntil returns never: records of money are not deleted.
func (r *FailedRefund) KeptUntil() int64 { return never }

// Write writes the record to a snapshot.
func (r *FailedRefund) Write(f *frame.Writer) { f.Str(fields.Append(nil, r)) }

// mixFailedRefunds adds a table to the digest h. An empty table leaves it unchanged.
func mixFailedRefunds(h uint64, t *failedRefundTable) uint64 {
	if t.Last == 0 {
		return h
	}
	return frame.Mix(frame.Mix(h, uint64(t.Last)^frame.K3), t.Sum)
}

func writeFailedRefunds(f *frame.Writer, t *failedRefundTable) {
	if t.Last > 0 {
		f.Begin(frameFailedRefunds)
		f.U32(t.Last)
		f.End()
		table.Write(&t.Untyped, f, frameFailedRefunds)
	}
}

func (s *State) readFailedRefunds(f *frame.Reader) frame.Kind {
	t := &s.failedRefunds
	t.records.Last = f.U32()
	if f.Err == nil && t.records.Last == 0 {
		f.Fail("an empty table of failed refunds")
	}
	f.Done()
	return table.Read(&t.records, f, frameFailedRefunds, s.gen, func(n uint32, r *FailedRefund) {
		if err := fields.Read(f.Str(maxRefundFailure), r); err != nil {
			f.Fail("failed refund %d: %v", n, err)
		}
		t.index(n, r)
	})
}

func (c *checker) checkFailedRefunds() error {
	t := &c.failedRefunds
	count := uint32(0)
	for n, r := range t.records.All() {
		count++
		first, _ := t.find(r.Payment(), r.ID)
		isConsistent := r.valid() && r.PaidOut >= 0 && r.Unsettled() >= 0 && first == n
		hasPayment := c.skips(r.Event) || c.hasPaymentOf(&r.RefundFailure)
		if !isConsistent || !hasPayment {
			return fmt.Errorf("failed refund %d is invalid, is listed twice, or has no payment: %+v", n, *r)
		}
	}
	if count != t.records.Last {
		return fmt.Errorf("%d failed refunds of %d", count, t.records.Last)
	}
	return table.Check(&t.records.Untyped)
}
