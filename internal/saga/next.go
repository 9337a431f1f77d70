package saga

import (
	"cmp"
	"encoding/json"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// This file chooses the next call to a payment provider, from a checkout's record in the log and the Memory of its driver, the code that
// makes the calls. The usual sequence is Authorize and then Capture. A checkout that is "unwinding" must give its payment back: by Void,
// or by Refund if the money was already taken. Whenever the outcome of a call is in doubt, a Lookup comes first.
//
// In the record, Until is the end of the hold, Taken says that the money was captured, and Disputes.Covered is what chargebacks have
// paid in place of refunds. In Memory, Left is what the provider can still refund, in the currency LeftIn.

// Ask is a kind of call to a provider.
type Ask uint8

// The calls of a payment.Provider; None means no call.
const (
	None Ask = iota
	Authorize
	Lookup
	Capture
	Void
	Refund
)

var askNames = [...]string{"none", "authorize", "lookup", "capture", "void", "refund"}

// String returns the call's name in metrics and logs.
func (a Ask) String() string { return askNames[a] }

// Step is one call with its arguments.
type Step struct {
	Ask    Ask
	Charge payment.Charge // for Authorize and Lookup
	Call   payment.Call   // for Capture, Void and Refund
}

// Next returns the next call for a checkout; hold is the hold's public id. None means no call before m.At, or none at
// all if the checkout is done.
func Next(hold string, c *shard.CheckoutInfo, m *Memory, now Times) Step {
	// Clear the memory if the record has moved on to another step. A checkout is busy while it still needs calls.
	m.follow(c)
	if !c.Busy() || now.Run < m.At {
		return Step{}
	}
	if m.Spoken {
		// The last verdict should have changed the checkout's record, and follow would then have cleared Spoken. It is still set, so the
		// log was unreachable or ignored the verdict. Retrying immediately would not help.
		m.Spoken = false
		m.Later(now)
		return Step{}
	}
	ask := m.ask(c)
	if ask == Authorize && now.Log >= c.Until {
		// The hold has expired, but the log has not released it yet. Do not start a payment for it: a checkout waits for an unknown
		// payment only until a day after the hold's end, so a payment that starts late might never be voided.
		m.backOff(now)
		return Step{}
	}

	// While a chargeback forbids refunds, only watch the payment.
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

// Look returns the step that looks up a checkout's payment, whatever the checkout's state.
func Look(hold string, c *shard.CheckoutInfo) Step {
	return Step{Ask: Lookup, Charge: charge(hold, c)}
}

// Wants returns the call that a busy checkout ultimately needs, ignoring any lookups before it.
func Wants(c *shard.CheckoutInfo) Ask { return new(Memory).ask(c) }

// ask chooses the kind of the next call. What the driver remembers takes precedence over the checkout's state.
func (m *Memory) ask(c *shard.CheckoutInfo) Ask {
	switch {
	case m.Other != nil && m.Other.Status == payment.Captured: // Other is a payment of the wrong amount
		return Refund
	case m.Other != nil, m.voidNext:
		return Void
	// An uncaptured payment is voided without a lookup first, unless the provider has just refused that call.
	case c.State == shard.CheckoutUnwinding && !c.Taken && m.Refused == "":
		return Void // it is safe to retry, and its result gives the payment's state
	case m.Doubt: // the outcome of the last call is unknown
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

// charge returns the arguments of an Authorize or a Lookup.
func charge(hold string, c *shard.CheckoutInfo) payment.Charge {
	return payment.Charge{
		Key: ChargeKey(hold, c.Try), Reference: hold, Amount: money(c, c.Amount),
		Options: json.RawMessage(c.Options), PaymentID: c.Payment, Began: began(c),
	}
}

// call returns the arguments of a Capture, a Void or a Refund.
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

// refund returns the key and the amount of the next refund. Normally it asks for the amount in the checkout's record, even if the
// provider reports that less is left. Less may be left because an earlier attempt has already made this very refund, and the same key and
// amount then make the call a harmless retry.
//
// The whole remaining amount is refunded instead if the provider rejected the record's amount as too high, or if a full
// refund is due. That refund has its own key, because a key must not be used for two amounts. It cannot happen twice,
// because nothing remains after it.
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

// money returns an amount in the checkout's currency, or zero Money if the checkout has no currency.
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
