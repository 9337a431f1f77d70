package checkout

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// takeTurn reports whether the driver may call the provider now. After a wait or a change, the caller must read the checkout
// again, and a granted turn is kept for the same call.
func (d *driver) takeTurn(info *shard.CheckoutInfo, step *saga.Step) bool {
	s := d.w.s
	if !s.hasLimits(d.method) {
		return true
	}
	call := s.callName(d.method, step)
	if d.turnFor == call {
		return true
	}
	d.endTurn()

	priority := d.priority(info, step.Ask)
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	if !d.noteWait(info.State, cancel, priority) {
		return false
	}
	defer d.noteCall(0, nil)
	var err error
	d.turn, err = s.turns[d.method].Take(ctx, call, priority)
	if err == nil {
		d.turnFor = call
	}
	return !d.turn.Waited
}

func (s *Service) hasLimits(method string) bool { return s.turns[method] != nil }

// share returns the fraction of a provider's limits for the groups that this process leads. Groups are weighted by their open
// checkouts, because one event may have all the buyers. Every node sees the same numbers, so the shares add up to 1.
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

// priority puts waiting buyers before background work. Most polls find that the buyer is still at the bank, so they must not
// delay the lookup of a payment that is known to have changed.
func (d *driver) priority(info *shard.CheckoutInfo, ask saga.Ask) turns.Priority {
	isProbablyAtBank := d.mem.Polls > 0 || d.inherited
	switch {
	case saga.RetriesRefund(info, &d.mem) && !d.updated:
		return turns.Idle
	case !d.paying:
		return turns.Background
	case d.updated:
		return turns.Paid
	case ask == saga.Lookup && isProbablyAtBank:
		return turns.Background
	}
	return turns.Buyer
}

// givesWay reports whether the retry of a refused refund must yield to calls that wait for a turn. A waiting driver occupies a
// slot, so thousands of such retries would leave none for the captures of new sales.
func (d *driver) givesWay(info *shard.CheckoutInfo, ask saga.Ask) bool {
	beginsRetry := ask == saga.Lookup && d.turnFor == "" // a retry begins with a lookup, for which the driver has no turn yet
	return beginsRetry && d.priority(info, ask) == turns.Idle && d.w.s.turns[d.method].Waiting() > 0
}

// noteWait lets the worker interrupt the wait for a turn. It returns false if the checkout has changed.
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

func (d *driver) endTurn() {
	d.turn.End()
	d.turnFor = ""
}

func (s *Service) awaitTurn(ctx context.Context, method, call string, p turns.Priority) (turns.Turn, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	turn, err := s.turns[method].Take(ctx, call, p)
	if err != nil {
		err = fmt.Errorf("usher: payment provider %s: too many calls are waiting: %w", method, err)
	}
	return turn, err
}
