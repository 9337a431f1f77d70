package bookings

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/boxoffice"
)

// ImportLog ends the two-phase commit by which the bookings of an imported order are made together, in the groups of a running
// engine or the state machines of a restore. shard/boxoffice/import_reserved.go describes the protocol. The importing call, a job
// and erasures all use [ImportLog.Settle].
type ImportLog struct {
	View func(group int, f func(*boxoffice.Office)) error
	// Commit applies a command, and waits until View shows it.
	Commit func(ctx context.Context, group int, c command.Command) error
}

// ImportLogOf returns the ImportLog of a running engine.
func ImportLogOf(set *replicas.Set) ImportLog {
	return ImportLog{
		View: func(group int, f func(*boxoffice.Office)) error { return set.Reader(group).ViewOffice(f) },
		Commit: func(ctx context.Context, group int, c command.Command) error {
			if _, err := set.Commit(ctx, group, c); err != nil {
				return err
			}
			return replicas.AfterSteps(1, set.AwaitWrites(ctx, group))
		},
	}
}

// Settle proposes a decision to the attempt's home, which keeps any earlier one. It then books or releases the attempt's
// reservations in the home and in the given groups, and returns the decision that holds.
func (l ImportLog) Settle(ctx context.Context, attempt boxoffice.ImportAttempt, proposal boxoffice.ImportDecision, groups ...int) (decision boxoffice.ImportDecision, err error) {
	home := int(attempt.Home)
	if err := l.Commit(ctx, home, &boxoffice.SettleImport{Attempt: attempt.ID, ImportDecision: proposal}); err != nil {
		return decision, err
	}
	if err := l.View(home, func(o *boxoffice.Office) { decision, _ = o.ImportDecision(attempt.ID) }); err != nil {
		return decision, err
	}

	// The decision must take effect even if the caller's API key is revoked meanwhile.
	ctx = replicas.WithoutCaller(ctx)
	for _, group := range append([]int{home}, groups...) {
		if err := l.settleGroup(ctx, group, &boxoffice.SettleImport{Attempt: attempt.ID, ImportDecision: decision}); err != nil {
			return decision, err
		}
	}
	return decision, nil
}

// settleGroup repeats the command for as long as View shows a reservation.
func (l ImportLog) settleGroup(ctx context.Context, group int, c *boxoffice.SettleImport) error {
	for {
		hasReserved := false
		if err := l.View(group, func(o *boxoffice.Office) { hasReserved = o.HasReserved(c.Attempt) }); err != nil || !hasReserved {
			return err
		}
		if err := l.Commit(ctx, group, c); err != nil {
			return err
		}
	}
}

// GiveUp settles an attempt in a group. It imports nothing, unless the attempt has been decided.
func (l ImportLog) GiveUp(ctx context.Context, attempt boxoffice.ImportAttempt, group int) error {
	_, err := l.Settle(ctx, attempt, boxoffice.ImportDecision{}, group)
	return err
}
