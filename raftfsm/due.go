package raftfsm

import (
	"context"
	"crypto/rand"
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

// dueTimer is the timer of one state machine.
type dueTimer struct {
	at   func(shard.DueTimes) int64           // picks the time at which this machine's next work is due, in unix ms
	step func(*machine.Seats) command.Command // builds a step: a command that does a limited amount of the due work
}

// timers lists the state machines of a shard group in which something becomes due as time passes: holds expire, waiting rooms draw
// and admit, and offers of the box office end.
var timers = []dueTimer{
	{
		at: func(t shard.DueTimes) int64 { return t.Seats },
		step: func(*machine.Seats) command.Command {
			return &shard.Expire{Limit: shard.ExpireLimit}
		},
	},
	{
		at:   func(t shard.DueTimes) int64 { return t.Rooms },
		step: roomsStep,
	},
	{
		at: func(t shard.DueTimes) int64 { return t.Office },
		step: func(*machine.Seats) command.Command {
			return &boxoffice.Step{Limit: stepLimit}
		},
	},
}

// roomsStep returns the step of the waiting rooms. Every step carries entropy, because a lobby may close between the proposal and its
// application.
func roomsStep(m *machine.Seats) command.Command {
	step := &waitroom.Admit{Limit: stepLimit, Shared: true}
	if m.State.Version() >= waitroom.EntropyVersion {
		_, _ = rand.Read(step.Entropy[:]) // it never fails
	}
	return step
}

// proposeDue is the leader's job that proposes what is due, in entries of limited size. It returns the time until more is due, or 0
// if it has changed the state.
func (g *Group) proposeDue(ctx context.Context, cache *shard.DueCache) (next time.Duration) {
	next = jobs.Never
	for _, timer := range timers {
		next = min(next, g.runTimer(ctx, cache, timer))
	}
	return next
}

// runTimer proposes one timer's steps while its work is due, at most stepsInTick of them. It returns 0 if it has changed the state.
// Otherwise it returns the time until the timer is due, or jobs.Never, which asks for no run before the next regular poll.
func (g *Group) runTimer(ctx context.Context, cache *shard.DueCache, timer dueTimer) (next time.Duration) {
	next = jobs.Never
	for range stepsInTick {
		step, wait := g.dueStep(cache, timer)
		if step == nil {
			return min(next, wait)
		}
		result, err := g.proposeOwn(ctx, step)
		if err != nil {
			return next // the next poll retries
		}
		next = 0
		if !result.More {
			break
		}
	}
	return next
}

// dueStep returns the timer's step if its work is due now. Otherwise it returns nil and the time to wait, which is at least dueEvery.
func (g *Group) dueStep(cache *shard.DueCache, timer dueTimer) (step command.Command, wait time.Duration) {
	dueAt := int64(math.MaxInt64)
	now := g.clock.Now()
	_ = g.fsm.ViewOrHalt(func(m machine.Machine) { // a halted replica has nothing due
		dueAt = timer.at(m.(*machine.Seats).NextDue(cache, now))
		if dueAt <= now {
			step = timer.step(m.(*machine.Seats))
		}
	})
	if step != nil {
		return step, 0
	}

	waitMs := dueAt - now
	if waitMs >= jobs.Never.Milliseconds() {
		return nil, jobs.Never // the timer is idle, and its wait would overflow a Duration
	}
	return nil, max(time.Duration(waitMs)*time.Millisecond, dueEvery)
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
