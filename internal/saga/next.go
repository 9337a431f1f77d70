package saga

import (
	"cmp"
	"encoding/json"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

type Ask uint8

const (
	None Ask = iota
	Authorize
	Lookup
	Capture
	Void
	Refund
)

var askNames = [...]string{"none", "authorize", "lookup", "capture", "void", "refund"}

func (a Ask) String() string { return askNames[a] }

type Step struct {
	Ask    Ask
	Charge payment.Charge
	Call   payment.Call
}

// Next returns the next call for the checkout of a hold, given its public id. None means no call before m.At, or none at all if
// the checkout is done.
func Next(hold string, c *shard.CheckoutInfo, m *Memory, now Times) Step {
	m.follow(c)
	if !c.Busy() || now.Run < m.At {
		return Step{}
	}
	if m.Spoken {
		// The log was unreachable or ignored the last verdict, or follow would have cleared Spoken. Retrying at once would not help.
		m.Spoken = false
		m.Later(now)
		return Step{}
	}
	ask := m.ask(c)
	if ask == Authorize && now.Log >= c.Until {
		// The hold has expired, but is not released yet. A checkout waits for an unknown payment only until a day after the
		// hold's end, so a payment that starts late might never be voided.
		m.backOff(now)
		return Step{}
	}

	if ask == Refund && c.Disputes.Withholds() {
		ask = Lookup
	}
	m.asked = now.Log
	switch ask {
	case Authorize, Lookup:
		s := Step{Ask: ask, Charge: charge(hold, c)}
		if ask == Lookup {
			s.Charge.PaymentID = cmp.Or(c.Payment, m.PaymentID)
		}
		return s
	default:
		return Step{Ask: ask, Call: m.call(hold, c, ask)}
	}
}

func Look(hold string, c *shard.CheckoutInfo) Step {
	return Step{Ask: Lookup, Charge: charge(hold, c)}
}

// Wants returns the call that a busy checkout ultimately needs, ignoring any lookups before it.
func Wants(c *shard.CheckoutInfo) Ask { return new(Memory).ask(c) }

func (m *Memory) ask(c *shard.CheckoutInfo) Ask {
	switch {
	case m.Other != nil && m.Other.Status == payment.Captured:
		return Refund
	case m.Other != nil, m.voidNext:
		return Void
	case c.State == shard.CheckoutUnwinding && !c.Taken && m.Refused == "":
		return Void // needs no lookup: it is safe to retry, and its result gives the payment's state
	case m.Doubt:
		return Lookup
	}
	switch c.State {
	case shard.CheckoutPaying:
		return Authorize
	case shard.CheckoutBooked:
		return Capture
	case shard.CheckoutUnwinding:
		if c.Taken {
			return Refund
		}
	case shard.CheckoutRefunding:
		return Refund
	}
	return Void
}

func charge(hold string, c *shard.CheckoutInfo) payment.Charge {
	return payment.Charge{
		Key: ChargeKey(hold, c.Try), Reference: hold, Amount: money(c, c.Amount),
		Options: json.RawMessage(c.Options), PaymentID: c.Payment, Began: began(c),
	}
}

func (m *Memory) call(hold string, c *shard.CheckoutInfo, ask Ask) payment.Call {
	key := ChargeKey(hold, c.Try)
	call := payment.Call{Charge: key, PaymentID: cmp.Or(c.Payment, m.PaymentID), Amount: money(c, c.Amount), Began: began(c)}
	switch {
	case ask == Capture:
		call.Key = captureKey(key)
	case ask == Void:
		call.Key = voidKey(key)
	default:
		call.Key, call.Amount.Amount = m.refund(key, c)
		if c.State == shard.CheckoutUnwinding && m.LeftKnown {
			call.Amount.Currency = m.LeftIn // the buyer may have paid in another currency
		}
	}
	if m.Other != nil {
		call.PaymentID = m.Other.ID
		call.Amount = payment.Money{Amount: m.Left, Currency: m.LeftIn}
	}
	return call
}

// refund returns the key and the amount of the next refund. It normally asks for the record's amount even if less is left: an
// earlier attempt may have made this very refund, and the same key and amount make a harmless retry.
//
// All that is left is refunded instead if the provider rejected the amount as too high, or if a full refund is due. That refund
// has its own key, because a key must not be used for two amounts. It cannot happen twice, because nothing remains after it.
func (m *Memory) refund(charge string, c *shard.CheckoutInfo) (key string, amount int64) {
	key = refundKey(charge, c)
	amount = max(c.Amount-c.Disputes.Covered, 0)
	if c.State == shard.CheckoutRefunding {
		amount = c.Refunding
	}
	wasTooHigh := m.Short && m.Left < amount
	isFullRefund := c.State == shard.CheckoutUnwinding || m.Other != nil
	refundsAllLeft := wasTooHigh || isFullRefund
	leftDiffers := m.LeftKnown && m.Left != amount
	if refundsAllLeft && leftDiffers {
		return key + ":" + strconv.FormatInt(m.Left, 10), m.Left
	}
	return key, amount
}

func money(c *shard.CheckoutInfo, amount int64) payment.Money {
	if c.Currency == [3]byte{} {
		return payment.Money{}
	}
	return payment.Money{Amount: amount, Currency: string(c.Currency[:])}
}

func began(c *shard.CheckoutInfo) time.Time {
	if c.Began == 0 {
		return time.Time{}
	}
	return time.UnixMilli(c.Began).UTC()
}
