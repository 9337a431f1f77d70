// Package claims takes each claim to the Raft group that holds its event, and returns the result: from the leader's memory if the
// claim has lost already, and otherwise from the log. The rules by which a claim wins are in shard/inventory/hold.go.
//
// [Decide] is for a caller who waits for one claim, a [Batch] for many claims of one call, and a [Coordinator] for a reservation
// over several groups. A [Router] chooses a claim's mode, how it competes for seats, if the caller has named none.
package claims

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// Decide decides one claim. The result is in the returned request, which may differ from r, and which the caller must free.
func Decide(ctx context.Context, set *replicas.Set, group int, r *propose.Request) (*propose.Request, error) {
	if check, ok := earlyCheck(ctx, set, group); ok && !r.NeedsLog {
		var verdict [1]propose.Verdict
		check.Run(verdict[:], nil, func(int) (*command.Envelope, *shard.Result) { return &r.Envelope, &r.Result.Result })
		check.Count()
		if verdict[0] == propose.Decided {
			return r, nil
		}
	}
	return set.Decide(ctx, group, r, hasKey(r))
}

// earlyCheck returns the check that rejects lost claims from the leader's memory. It returns false if another node leads, if few
// claims lose at present, or if ctx has ended.
func earlyCheck(ctx context.Context, set *replicas.Set, group int) (propose.EarlyCheck, bool) {
	g := set.Leader(group)
	if g == nil {
		return propose.EarlyCheck{}, false
	}
	check, ok := g.EarlyCheck()
	return check, ok && ctx.Err() == nil
}

// hasKey reports whether a claim may be retried after its outcome was unknown.
func hasKey(r *propose.Request) bool {
	_, key := r.RequestKey()
	return key != nil && !key.IsZero()
}
