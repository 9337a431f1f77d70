package bookings

import (
	"context"
	"log/slog"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard/boxoffice"
)

const (
	settleImportsEvery = time.Second
	// waitToDecide is how long after an attempt's latest reservation in a group its call may still decide, in the group's log
	// time. A call that is slower makes a new attempt.
	waitToDecide = 30 * time.Second
	// settleTimeout bounds the time for one attempt, so that a home without a leader does not delay the others.
	settleTimeout = 5 * time.Second
)

// SettleImports starts the job that settles the reservations of a group that this process leads, in case their call has failed.
func SettleImports(term *jobs.Runner, set *replicas.Set, logger *slog.Logger, group int) {
	log := ImportLogOf(set)
	term.Poll(settleImportsEvery, func() time.Duration {
		var open []boxoffice.OpenImport
		_ = log.View(group, func(o *boxoffice.Office) { open = o.OpenImports() }) // a halted replica has none
		for _, attempt := range open {
			isOverdue := attempt.Last+waitToDecide.Milliseconds() <= set.Reader(group).Now()
			if !isOverdue && !log.isDecided(attempt.ImportAttempt) {
				continue
			}
			ctx, cancel := context.WithTimeout(term.Context(), settleTimeout)
			err := log.GiveUp(ctx, attempt.ImportAttempt, group)
			cancel()
			if err != nil {
				logger.Debug("usher: an interrupted import is not settled yet; retrying", "group", group, "err", err)
			} else {
				logger.Debug("usher: settled an import in place of its call", "group", group)
			}
		}
		return jobs.Never
	})
}

func (l ImportLog) isDecided(attempt boxoffice.ImportAttempt) (decided bool) {
	_ = l.View(int(attempt.Home), func(o *boxoffice.Office) { _, decided = o.ImportDecision(attempt.ID) }) // a halted home has to wait
	return decided
}
