package command

import (
	"fmt"
	"math"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The functions named …Problem return what is wrong with a command's fields, or "" if nothing is. The proposer and the reader call the
// same function, so the reader never fails on a command that the proposer accepted. The state machine checks amounts and numbers.

// pay begins a checkout.
var pay = kind{
	forwardable: true,
	fits:        func(c *Command) bool { return payProblem(c.Pay) == "" },
	put:         func(buf []byte, c *Command) []byte { return putPay(buf, c.Pay) },
	read: func(r *Reader, c *Command) {
		c.Pay = r.pay()
		r.failIf(payProblem(c.Pay))
	},
	seats: func(s *shard.State, now int64, c *Command, out *shard.Result) { s.Pay(now, c.Pay, out) },
}

func payProblem(p *shard.Pay) string {
	switch {
	case len(p.Method) == 0 || len(p.Method) > shard.MaxMethodLen:
		return fmt.Sprintf("a method of %d bytes, 1…%d are possible", len(p.Method), shard.MaxMethodLen)
	case len(p.Options) > shard.MaxOptionsLen:
		return fmt.Sprintf("options of %d bytes, %d are possible", len(p.Options), shard.MaxOptionsLen)
	case len(p.Parts) > shard.MaxItems:
		return fmt.Sprintf("%d parts, %d are possible", len(p.Parts), shard.MaxItems)
	case p.Grace < 0 || p.Grace > inventory.MaxTTL:
		return fmt.Sprintf("a grace of %d ms, 0…%d are possible", p.Grace, inventory.MaxTTL)
	}
	return ""
}

func putPay(buf []byte, p *shard.Pay) []byte {
	buf = wire.PutU64(wire.PutU64(wire.PutU32(wire.PutU32(buf, p.Event), p.Hold), p.Token), uint64(p.Amount))
	buf = wire.PutI64s(append(buf, p.Currency[:]...), p.Parts)
	buf = append(wire.PutU16(wire.PutBytes8(buf, p.Method), uint16(len(p.Options))), p.Options...)
	return wire.PutKey(wire.PutU32(buf, uint32(p.Grace)), &p.Key)
}

func (r *Reader) pay() *shard.Pay {
	p := &shard.Pay{Event: r.U32(), Hold: r.U32(), Token: r.U64(), Amount: r.I64()}
	copy(p.Currency[:], r.Take(3))
	p.Parts, p.Method = r.I64s(), r.Bytes8()
	p.Options, p.Grace, p.Key = r.Take(int(r.U16())), int64(r.U32()), r.Key()
	return p
}

// settle records the payment provider's answer.
var settle = kind{
	forwardable: true,
	fits:        func(c *Command) bool { return settleProblem(c.Settle) == "" },
	put:         func(buf []byte, c *Command) []byte { return putSettle(buf, c.Settle) },
	read: func(r *Reader, c *Command) {
		c.Settle = r.settle()
		r.failIf(settleProblem(c.Settle))
	},
	seats: func(s *shard.State, now int64, c *Command, out *shard.Result) { s.Settle(now, c.Settle, out) },
}

func settleProblem(s *shard.Settle) string {
	switch {
	case s.Word < shard.ReportAuthorized || s.Word > shard.ReportUncollected:
		return fmt.Sprintf("a provider's report %d", s.Word)
	case len(s.Payment) > inventory.MaxPaymentLen:
		return fmt.Sprintf("a payment of %d bytes, %d are possible", len(s.Payment), inventory.MaxPaymentLen)
	case len(s.Reason) > inventory.MaxReasonLen:
		return fmt.Sprintf("a reason of %d bytes, %d are possible", len(s.Reason), inventory.MaxReasonLen)
	}
	return ""
}

func putSettle(buf []byte, s *shard.Settle) []byte {
	buf = wire.PutBytes8(append(wire.PutU32(buf, s.Checkout), byte(s.Word)), s.Payment)
	buf = append(wire.PutU64(buf, uint64(s.Amount)), s.Currency[:]...)
	buf = wire.PutBytes8(wire.PutU64(buf, uint64(s.Step)), s.Reason)
	return wire.PutKey(wire.PutBool(wire.PutU32(buf, s.Anew), s.Gone), &s.Key)
}

func (r *Reader) settle() *shard.Settle {
	s := &r.settleBuffer
	*s = shard.Settle{Checkout: r.U32(), Word: shard.Report(r.U8()), Payment: r.Bytes8(), Amount: r.I64()}
	copy(s.Currency[:], r.Take(3))
	s.Step, s.Reason, s.Anew, s.Gone, s.Key = r.I64(), r.Bytes8(), r.U32(), r.Bool(), r.Key()
	return s
}

// endPayment records an operator's statement that the money of a checkout was handled without its provider.
var endPayment = kind{
	forwardable: true,
	fits:        func(c *Command) bool { return endPaymentProblem(c.EndPayment) == "" },
	put: func(buf []byte, c *Command) []byte {
		e := c.EndPayment
		return wire.PutBytes8(wire.PutBytes8(wire.PutU64(wire.PutU32(buf, e.Checkout), uint64(e.Step)), e.By), e.Reason)
	},
	read: func(r *Reader, c *Command) {
		c.EndPayment = &shard.EndPayment{Checkout: r.U32(), Step: r.I64(), By: r.Bytes8(), Reason: r.Bytes8()}
		r.failIf(endPaymentProblem(c.EndPayment))
	},
	seats: func(s *shard.State, now int64, c *Command, out *shard.Result) { s.EndPayment(now, c.EndPayment, out) },
}

func endPaymentProblem(c *shard.EndPayment) string {
	if len(c.By) == 0 || len(c.By) > shard.MaxByLen || len(c.Reason) == 0 || len(c.Reason) > inventory.MaxReasonLen {
		return fmt.Sprintf("the name of the operator has %d bytes, 1 to %d are possible; the reason has %d, 1 to %d are possible", len(c.By), shard.MaxByLen, len(c.Reason), inventory.MaxReasonLen)
	}
	return ""
}

var (
	_ [math.MaxUint32 - inventory.MaxTTL]struct{}    // a Pay's Grace has 4 bytes
	_ [math.MaxUint16 - shard.MaxOptionsLen]struct{} // its Options' length has 2
	_ [math.MaxUint8 - shard.MaxMethodLen]struct{}
	_ [math.MaxUint8 - inventory.MaxPaymentLen]struct{}
	_ [math.MaxUint8 - inventory.MaxReasonLen]struct{}
	_ [math.MaxUint8 - shard.MaxByLen]struct{}
)
