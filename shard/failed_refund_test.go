package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestFailedRefundsAreValidated(t *testing.T) {
	w := worldIn(t, CheckoutRefunded)
	failure := RefundFailure{Booking: 1, Hold: 1, From: 2_00, Amount: 5_00, FailedAt: w.now, ID: "re_1"}
	record := func(r RefundFailure) (out Result) {
		w.s.Apply(w.now, &RecordFailedRefund{r}, &out)
		return out
	}
	if out := w.ok(record(failure)); out.Count != 1 {
		t.Errorf("a new failure: %+v", out)
	}
	w.reload()

	before := w.s.Digest()
	if out := w.ok(record(failure)); out.Count != 0 {
		t.Errorf("the same failure again: %+v", out)
	}
	for _, refused := range []struct {
		want   error
		change func(*RefundFailure)
	}{
		{inventory.ErrBadRequest, func(r *RefundFailure) { r.From = 6_99 }}, // overlaps the first
		{inventory.ErrBadRequest, func(r *RefundFailure) { r.From = 7_51 }}, // exceeds the payment
		{inventory.ErrBadRequest, func(r *RefundFailure) { r.Amount = 0 }},
		{inventory.ErrUnknownBooking, func(r *RefundFailure) { r.Booking = 2 }},
		{inventory.ErrUnknownBooking, func(r *RefundFailure) { r.Hold = 2 }},
	} {
		other := failure
		other.ID = "re_2"
		refused.change(&other)
		w.wantError(refused.want, record(other))
	}
	if w.s.Digest() != before {
		t.Error("a repeated or refused report has changed the state")
	}
}
