package checkout

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// This file keeps the calls to a payment provider below its rate limits. Before each call, the driver of a checkout waits for a
// "turn", which is the permission for one call. Package turns hands out the turns by priority, so that waiting buyers go before
// background work.
//
// There are four priorities. turns.Paid is for a payment that is known to have changed, and turns.Buyer for any other call that a buyer
// waits for. turns.Background is for background work, and turns.Idle for retrying a refund that the provider has refused. A driver is
// "paying" while its buyer waits.

// takeTurn waits for the driver's turn, and returns true if the driver may call the provider now. It returns false if it had to wait,
// or if the checkout has changed: the caller must then read the checkout again. A turn that was granted after a wait is kept for the
// next attempt at the same call.
func (d *driver) takeTurn(info *shard.CheckoutInfo, step *saga.Step) bool {
	s := d.w.s
	if !s.hasLimits(d.method) {
		return true
	}
	call := s.callName(d.method, step)
	if d.turnFor == call { // an earlier attempt has waited for this turn
		return true
	}
	d.endTurn()

	// Wait for a new turn, in a way that the worker can interrupt.
	priority := d.priority(info, step.Ask)
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	if !d.noteWait(info.State, cancel, priority) {
		return false
	}
	defer d.noteCall(0, nil) // afterwards there is no wait left to interrupt
	var err error
	d.turn, err = s.turns[d.method].Take(ctx, call, priority)
	if err == nil {
		d.turnFor = call
	}
	return !d.turn.Waited
}

// hasLimits reports whether calls to a provider must wait for their turn.
func (s *Service) hasLimits(method string) bool { return s.turns[method] != nil }

// share returns the fraction of a provider's limits that this process may use, from 0 to 1. The limits are divided among the Raft
// groups by their number of open checkouts plus one. An even division would not do, because one event may have all the buyers. This
// process gets the portions of the groups that it leads. Every node sees the same numbers, so the shares of all nodes add up to 1.
func (s *Service) share() float64 {
	ledWeight := 0
	totalWeight := 0
	for group := 1; group < s.Replicas.Groups(); group++ {
		weight := 1
		_ = s.Replicas.Reader(group).View(func(st *shard.State) { weight += st.CountOpenCheckouts() }) // an error: the replica has halted, so another node leads the group
		totalWeight += weight
		if s.Replicas.Leader(group) != nil {
			ledWeight += weight
		}
	}
	return float64(ledWeight) / float64(totalWeight)
}

// callName returns the name under which a provider's limits list a call. A call that has no payment id finds the payment "by key",
// which may have a limit of its own.
func (s *Service) callName(method string, step *saga.Step) string {
	name := step.Ask.String()
	if step.Charge.PaymentID == "" && step.Call.PaymentID == "" && s.turns[method].Lists(name+" by key") {
		return name + " by key"
	}
	return name
}

// priority returns the priority of the driver's next call. Most polls find that the buyer is still at the bank, so they
// must not delay the lookup of a payment that is known to have changed.
func (d *driver) priority(info *shard.CheckoutInfo, ask saga.Ask) turns.Priority {
	// The buyer is probably still at the bank if an earlier poll said so, or if the payment began under another leader.
	isProbablyAtBank := d.mem.Polls > 0 || d.inherited
	switch {
	case saga.RetriesRefund(info, &d.mem) && !d.updated:
		return turns.Idle
	case !d.paying:
		return turns.Background
	case d.updated: // the provider has reported a change that no lookup has seen yet
		return turns.Paid
	case ask == saga.Lookup && isProbablyAtBank:
		return turns.Background
	}
	return turns.Buyer
}

// givesWay reports whether the retry of a refused refund must begin later, because other calls wait for their turn. A waiting driver
// occupies one of its provider's slots, so thousands of such retries would leave no slot for the captures of new sales.
func (d *driver) givesWay(info *shard.CheckoutInfo, ask saga.Ask) bool {
	beginsRetry := ask == saga.Lookup && d.turnFor == "" // a retry begins with a lookup, for which the driver has no turn yet
	return beginsRetry && d.priority(info, ask) == turns.Idle && d.w.s.turns[d.method].Waiting() > 0
}

// noteWait stores cancel, so that the worker can interrupt the wait for a turn. It returns false if the checkout has changed.
func (d *driver) noteWait(asked shard.CheckoutState, cancel context.CancelFunc, p turns.Priority) bool {
	d.w.mu.Lock()
	defer d.w.mu.Unlock()
	if d.changed {
		return false
	}
	d.asked = asked
	d.cancel = cancel
	d.polls = d.paying && p == turns.Background
	return true
}

// endTurn gives the driver's turn back, if it has one.
func (d *driver) endTurn() {
	d.turn.End()
	d.turnFor = ""
}

// awaitTurn waits until the provider's limits allow a call, for as long as a call may take.
func (s *Service) awaitTurn(ctx context.Context, method, call string, p turns.Priority) (turns.Turn, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	turn, err := s.turns[method].Take(ctx, call, p)
	if err != nil {
		err = fmt.Errorf("usher: payment provider %s: too many calls are waiting: %w", method, err)
	}
	return turn, err
}
