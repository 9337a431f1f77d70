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

// This file has the timers of a shard group. State machines have no clock, so the leader proposes a command when something is due.

const (
	dueEvery       = 50 * time.Millisecond
	stepLimit      = 4096            // how many queue tickets or box office records one command handles at most
	stepsInTick    = 64              // how many commands one run of proposeDue proposes for each timer at most
	proposeTimeout = 5 * time.Second // timeout of a command that the group itself proposes
)

// timers lists the state machines of a shard group in which something becomes due as time passes: holds expire, waiting rooms draw
// and admit, and offers of the box office end.
var timers = []struct {
	at   func(shard.DueTimes) int64           // when the next work is due, unix ms
	step func(*machine.Seats) command.Command // the command that processes what is due
}{
	{
		func(t shard.DueTimes) int64 { return t.Seats },
		func(*machine.Seats) command.Command {
			return &shard.Expire{Limit: shard.ExpireLimit}
		},
	},
	{
		func(t shard.DueTimes) int64 { return t.Rooms },
		func(m *machine.Seats) command.Command {
			return &waitroom.Admit{Limit: stepLimit, Shared: m.State.Version() >= shard.IsolationVersion}
		},
	},
	{
		func(t shard.DueTimes) int64 { return t.Office },
		func(*machine.Seats) command.Command {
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
			at := int64(math.MaxInt64)
			now := g.clock.Now()
			_ = g.fsm.ViewOrHalt(func(m machine.Machine) { // a halted replica has nothing due
				at = timer.at(m.(*machine.Seats).NextDue(cache, now))
				if at <= now {
					step = timer.step(m.(*machine.Seats))
				}
			})

			// If nothing is due yet, note how long the job may sleep, and go on to the next timer.
			if step == nil {
				if wait := at - now; wait < next.Milliseconds() {
					next = min(next, max(time.Duration(wait)*time.Millisecond, dueEvery))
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
