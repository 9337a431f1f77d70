package checkout

import (
	"cmp"
	"fmt"

	"github.com/usherhq/usher/shard"
)

// failRefundsLate lets the bank return the refund of each payment that was refunded. Staff then settle it in random steps, and the
// log must owe exactly the rest.
func (x *Run) failRefundsLate() error {
	for n := range uint32(len(x.purchases)) {
		c, known := x.house.Checkout(n + 1)
		if !known || c.Returned == 0 {
			continue
		}
		failure := shard.RefundFailure{
			Event: c.Event, Booking: c.Booking, Hold: c.Hold, Try: c.Try, Amount: c.Returned, Currency: c.Currency, FailedAt: x.now,
			ID: fmt.Sprint("re_", n), Method: c.Method, PaymentID: c.Payment,
		}
		if err := x.settleFailure(failure, c.Disputes.Credit); err != nil {
			return fmt.Errorf("the failed refund of checkout %d: %w", c.Number, err)
		}
		x.tally["refunds failed late"]++
	}
	return x.restore()
}

// settleFailure begins with the first report. credit is what a lost chargeback covers.
func (x *Run) settleFailure(failure shard.RefundFailure, credit int64) error {
	var number uint32
	var paidOut, replaced, owed int64
	for step := range 4 {
		var cmd shard.Command
		if step > 0 && x.Roll(3) == 0 {
			cmd = &shard.EndFailedRefund{Event: failure.Event, Number: number, By: "ann", Reason: "cash"}
			paidOut += owed
		} else {
			failure.Replaced = failure.Amount * int64(x.Roll(3)) / 2
			cmd = &shard.RecordFailedRefund{RefundFailure: failure}
			replaced = min(failure.Replaced, failure.Amount-paidOut)
		}
		out, err := x.do(cmd)
		if err := cmp.Or(err, out.Err); err != nil {
			return err
		}

		owed = max(failure.Amount-paidOut-replaced-credit, 0)
		logged := int64(0)
		for n, r := range x.house.FailedRefundsOf(failure.Payment()) {
			number = n
			logged += x.house.OwedFor(r)
		}
		if logged != owed {
			return fmt.Errorf("of %d, %d is paid out and %d replaced, but %d is owed", failure.Amount, paidOut, replaced, logged)
		}
	}
	return nil
}
