package raftfsm

import (
	"context"
	"math"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/waitroom"
)

// This file has the timers of a shard group, a Raft group that holds events. State machines have no clock, so the leader proposes
// a command when something is due. A machine.Seats is the group's whole state: seats, waiting rooms and box office.

const (
	dueEvery       = 50 * time.Millisecond // the interval at which the leader polls the timers
	stepLimit      = 4096                  // how many queue tickets or box office records one command handles at most
	stepsInTick    = 64                    // the most commands that one run of proposeDue proposes for each timer
	proposeTimeout = 5 * time.Second       // timeout of a command that the group itself proposes
)

// timers lists the state machines of a shard group in which something becomes due as time passes: holds expire, waiting rooms draw
// and admit, and offers of the box office end.
var timers = []struct {
	at   func(shard.DueTimes) int64           // when the next work is due, unix ms
	step func(*machine.Seats) command.Command // the command that processes what is due
}{
	{
		at: func(t shard.DueTimes) int64 { return t.Seats },
		step: func(*machine.Seats) command.Command {
			return &shard.Expire{Limit: shard.ExpireLimit}
		},
	},
	{
		at: func(t shard.DueTimes) int64 { return t.Rooms },
		step: func(m *machine.Seats) command.Command {
			// With Shared, the limit applies to all rooms together instead of to each room. Older cluster versions lack that option.
			return &waitroom.Admit{Limit: stepLimit, Shared: m.State.Version() >= shard.IsolationVersion}
		},
	},
	{
		at: func(t shard.DueTimes) int64 { return t.Office },
		step: func(*machine.Seats) command.Command {
			return &boxoffice.Step{Limit: stepLimit}
		},
	},
}

// proposeDue is the leader's job that proposes what is due, in entries of limited size. It returns the time until more is due, or 0
// if it has changed the state.
func (g *Group) proposeDue(ctx context.Context, cache *shard.DueCache) (next time.Duration) {
	next = jobs.Never
	for _, timer := range timers {
		for range stepsInTick {
			// Find out when this timer is due. If that is now, build its command.
			var step command.Command
			dueAt := int64(math.MaxInt64)
			now := g.clock.Now()
			_ = g.fsm.ViewOrHalt(func(m machine.Machine) { // a halted replica has nothing due
				dueAt = timer.at(m.(*machine.Seats).NextDue(cache, now))
				if dueAt <= now {
					step = timer.step(m.(*machine.Seats))
				}
			})

			// If nothing is due yet, shorten the job's sleep to this timer's wait, but not below dueEvery, and go on to the next
			// timer. The comparison is in milliseconds, because the wait of an idle timer would overflow a Duration.
			if step == nil {
				if waitMs := dueAt - now; waitMs < next.Milliseconds() {
					next = min(next, max(time.Duration(waitMs)*time.Millisecond, dueEvery))
				}
				break
			}

			// Propose the command, and repeat while its result says that more is due.
			res, err := g.proposeOwn(ctx, step)
			if err != nil {
				break // the next tick retries
			}
			next = 0
			if !res.More {
				break
			}
		}
	}
	return next
}

// proposeOwn proposes a command of the group itself and waits for its result, at most proposeTimeout.
func (g *Group) proposeOwn(ctx context.Context, c command.Command) (command.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	r := propose.NewRequest()
	defer r.Free()
	r.Cmd = c
	if err := g.Propose(ctx, r); err != nil {
		return command.Result{}, err
	}
	return r.Result, nil
}
