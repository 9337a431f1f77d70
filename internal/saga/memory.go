package saga

import (
	"encoding/json"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
)

const (
	backoffMin = 50 * time.Millisecond
	backoffMax = 30 * time.Second
	pollMin    = time.Second
	pollMax    = 10 * time.Second
	// For refunds in progress, which take a bank seconds or days. Providers limit lookups; Stripe allows 500 a month per
	// payment.
	slowPollMin = time.Minute
	slowPollMax = 2 * time.Hour
	// giveUpAfter is how long to wait for a payment that the provider does not know, in
	// milliseconds of log time after the hold's end.
	giveUpAfter = 24 * 3_600_000
)

type Times struct {
	Log int64         // the time of the event's Raft log, unix ms
	Run time.Duration // the process's own clock, which never goes back
	// Jitter is in [0, 1).
	Jitter float64
}

// Memory is what a driver knows about a checkout beyond its record. It may be lost at any time; a
// driver then starts with New.
type Memory struct {
	// Doubt is set if the outcome of the last call is unknown, so the payment must be looked up.
	Doubt bool
	// Refused is why the provider rejected the last call, for operators. A lookup must confirm the rejection. Words is the
	// explanation for buyers, if the provider gave one.
	Refused, Words string
	// Unknown is set if the provider did not know the payment at the last look-up.
	Unknown bool

	// Left is how much of the captured amount can still be refunded, in the currency LeftIn, if LeftKnown.
	Left      int64
	LeftIn    string
	LeftKnown bool
	// Short is set if a refund was rejected because it exceeds the remaining amount.
	Short bool
	// OnItsWay is set if a refund was issued but has not arrived. Stuck tells operators why it cannot complete without
	// their action.
	OnItsWay bool
	Stuck    string
	// Failed is set if a refund has failed. It is not retried: staff must refund the buyer.
	Failed bool

	// Other is a payment of the wrong amount that must be voided or refunded. OtherSeen is set once that has been tried.
	Other     *payment.Payment
	OtherSeen bool

	// Tries counts consecutive failed calls, and Polls the lookups that found the payment or its refund pending.
	Tries, Polls int
	// At is the earliest time for the next call, in Times.Run.
	At time.Duration

	// Buyer is the action that the provider requires of the buyer.
	Buyer json.RawMessage
	// PaymentID is the id of a pending payment, which the record lacks. Finding it by its key may take the provider more requests.
	PaymentID string
	// Spoken is set if the record does not reflect the last verdict's Settle yet.
	Spoken bool
	// Cancelled is set if the buyer has given the payment up. It is then voided if it still waits for the buyer.
	Cancelled bool
	// Redirected is set if the last successful response was that the buyer is on another site, and may still pay.
	Redirected bool

	voidNext  bool
	voidTried bool // the last attempt to end the cancelled payment was a void, so the next is a poll
	refusals  int  // how often in a row the provider has refused the refund

	step  recordStep
	asked int64 // log time of the last call
}

type recordStep struct {
	state    shard.CheckoutState
	returned int64
	taken    bool
	disputes dispute.Totals
}

// New returns the memory for a checkout that this node takes over.
func New() Memory { return Memory{Doubt: true} }

// Fresh returns the memory for a checkout that began on this node, whose first call needs no lookup.
func Fresh() Memory { return Memory{} }

// follow clears the memory if the record has moved on to another step.
func (m *Memory) follow(c *shard.CheckoutInfo) {
	here := recordStep{c.State, c.Returned, c.Taken, c.Disputes}
	if m.step == here {
		return
	}

	// A new step normally needs no lookup, since the record has just confirmed the last call.
	before := m.step
	first := before == recordStep{}
	hadDoubt := m.Doubt
	*m = Memory{step: here, PaymentID: m.PaymentID, Cancelled: m.Cancelled}
	switch {
	case first && hadDoubt:
		m.Doubt = true // taken over from another node
	case !first && before.disputes != here.disputes:
		m.Doubt = true
	case c.State == shard.CheckoutLapsed, c.State == shard.CheckoutUnwinding && c.Taken:
		m.Doubt = true // the payment's state must be known before it can be ended
	case c.State == shard.CheckoutRefunding && !first:
		m.Doubt = true // the payment may have been disputed since the last step, without a webhook
	}
}

// Wake makes the next call due now, because the provider may have an update.
func (m *Memory) Wake() { m.At = 0 }

func (m *Memory) backOff(now Times) {
	m.At = now.Run + spread(backoffMin<<min(m.Tries, 12), backoffMax, now.Jitter)
	m.Tries++
}

// Later schedules a delayed lookup after a call that could not be made, or whose result did not reach the log.
func (m *Memory) Later(now Times) {
	m.Doubt = true
	m.backOff(now)
}

func (m *Memory) poll(now Times) {
	m.At = now.Run + spread(pollMin<<min(m.Polls, 8), pollMax, now.Jitter)
	m.Polls++
}

func (m *Memory) pollSlowly(now Times) {
	m.At = now.Run + spread(slowPollMin<<min(m.Polls, 8), slowPollMax, now.Jitter)
	m.Polls++
}

func (m *Memory) putOff(now Times, after time.Duration) {
	m.backOff(now)
	m.notBefore(now, after)
}

// notBefore delays the next call by at least after, plus jitter so that not all drivers return at once.
func (m *Memory) notBefore(now Times, after time.Duration) {
	m.At = max(m.At, now.Run+after+time.Duration(now.Jitter*float64(after)/4))
}

func spread(d, limit time.Duration, jitter float64) time.Duration {
	d = min(d, limit)
	return d/2 + time.Duration(jitter*float64(d/2))
}
