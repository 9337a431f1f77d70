package boxoffice

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// PrepaidVersion is the cluster version with PayPrepaid.
const PrepaidVersion = 19

// PayPrepaid books a hold whose money has been taken already. It has the effect of its PayOrder, followed by the shard.Settle that
// reports the whole amount as captured.
type PayPrepaid struct {
	PayOrder
	Payment []byte // the payment's id, 1…shard.MaxPaymentIDLen
	// FirstTryOnly says that Payment was derived from the attempt's number, which only the log knows for certain. If the hold has had
	// a checkout before, the command only begins the new one, and the leader's driver completes it.
	FirstTryOnly bool
}

var opPayPrepaid = opcode.Define[PayPrepaid](opcode.Op{Number: 245, Since: PrepaidVersion, Office: true})

func (*PayPrepaid) Op() *opcode.Op                         { return opPayPrepaid }
func (c *PayPrepaid) Reset()                               { *c = PayPrepaid{} }
func (c *PayPrepaid) RequestKey() (uint32, *inventory.Key) { return c.Pay.RequestKey() }

// Fields implements [fields.Value].
func (c *PayPrepaid) Fields(f *fields.Fields) {
	f.Bytes(&c.Payment, shard.MaxPaymentIDLen)
	f.Bool(&c.FirstTryOnly)
	c.PayOrder.Fields(f)
}

// apply has the result of shard.Settle if it books the hold: out.Checkout is CheckoutCaptured, and out.Number is the booking. Otherwise,
// as for a retry, it has the result of shard.Pay.
func (c *PayPrepaid) apply(o *Office, now int64, out *shard.Result) {
	if len(c.Payment) == 0 {
		out.Err = inventory.ErrBadRequest
		return
	}
	c.PayOrder.apply(o, now, out)
	if out.Err != nil || out.Replayed {
		return
	}
	if c.FirstTryOnly {
		if begun, _ := o.seats.Checkout(out.Number); begun.Try > 0 {
			return
		}
	}
	captured := shard.Settle{Checkout: out.Number, Word: shard.ReportCaptured, Payment: c.Payment, Amount: c.Pay.Amount, Currency: c.Pay.Currency}
	o.seats.Apply(now, &captured, out)
}
