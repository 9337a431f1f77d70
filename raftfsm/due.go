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

const (
	dueEvery       = 50 * time.Millisecond
	stepLimit      = 4096 // queue tickets or box office records per command
	stepsInTick    = 64   // commands per timer in one run of proposeDue
	proposeTimeout = 5 * time.Second
)

type dueTimer struct {
	at   func(shard.DueTimes) int64 // when the next work is due, in unix ms
	step func() command.Command     // builds a command that does a limited amount of the due work
}

// timers lists the work that the leader proposes when it is due, because state machines have no clock: holds expire, waiting
// rooms draw and admit, and offers of the box office end.
var timers = []dueTimer{
	{
		at: func(t shard.DueTimes) int64 { return t.Seats },
		step: func() command.Command {
			return &shard.Expire{Limit: shard.ExpireLimit}
		},
	},
	{
		at:   func(t shard.DueTimes) int64 { return t.Rooms },
		step: roomsStep,
	},
	{
		at: func(t shard.DueTimes) int64 { return t.Office },
		step: func() command.Command {
			return &boxoffice.Step{Limit: stepLimit}
		},
	},
}

// roomsStep puts entropy in every step, because a lobby may close between the proposal and its application.
func roomsStep() command.Command {
	step := &waitroom.Admit{Limit: stepLimit, Shared: true}
	_, _ = rand.Read(step.Entropy[:]) // it never fails
	return step
}

// proposeDue proposes the due work. It returns the time until more is due, or 0 if it has changed the state.
func (g *Group) proposeDue(ctx context.Context, cache *shard.DueCache) (next time.Duration) {
	next = jobs.Never
	for _, timer := range timers {
		next = min(next, g.runTimer(ctx, cache, timer))
	}
	return next
}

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

// dueStep returns the timer's step if it is due, and otherwise nil and the time to wait.
func (g *Group) dueStep(cache *shard.DueCache, timer dueTimer) (step command.Command, wait time.Duration) {
	dueAt := int64(math.MaxInt64)
	now := g.clock.Now()
	_ = g.fsm.ViewOrHalt(func(m machine.Machine) { // a halted replica has nothing due
		dueAt = timer.at(m.(*machine.Seats).NextDue(cache, now))
	})
	if dueAt <= now {
		return timer.step(), 0
	}

	waitMs := dueAt - now
	if waitMs >= jobs.Never.Milliseconds() {
		return nil, jobs.Never // the wait would overflow a Duration
	}
	return nil, max(time.Duration(waitMs)*time.Millisecond, dueEvery)
}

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
