//go:build linux

package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

var (
	errRefused    = errors.New("connection refused")
	errNoResponse = errors.New("no response")
)

// retryable lists the errors after which Usher's clients retry: no response, a 503, or a pending payment.
var retryable = []error{
	errRefused, errNoResponse, context.DeadlineExceeded,
	engine.ErrStarting, engine.ErrNoQuorum, engine.ErrOverloaded, engine.ErrClosed, engine.ErrHalted, engine.ErrPaymentPending,
}

func isAny(err error, kinds ...error) bool {
	return slices.ContainsFunc(kinds, func(kind error) bool { return errors.Is(err, kind) })
}

func oneOf[T any](values []T) T { return values[rand.N(len(values))] }

func anyNode() *node { return oneOf(members()) }

// attempt tries f once in a node's process. At a paused node, f runs when the node resumes, as a real request would wait in its socket.
func attempt[T any](n *node, f func(context.Context, *engine.Engine) (T, error)) (v T, err error) {
	time.Sleep(kernel.Between(100*time.Microsecond, time.Millisecond))
	e := n.running()
	p := n.process
	if e == nil {
		return v, errRefused
	}
	type response struct {
		v   T
		err error
	}
	done := make(chan response, 1)
	p.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), script.Timeout)
		defer cancel()
		v, err := f(ctx, e)
		done <- response{v, err}
	})
	timeout := time.NewTimer(script.Timeout)
	defer timeout.Stop()
	select {
	case r := <-done:
		return r.v, r.err
	case <-p.Ended():
	case <-timeout.C:
	}
	return v, errNoResponse
}

type callTimes struct {
	start, lastAttempt, end time.Duration
	// unsure is true if an attempt got no clear response, so that it may take effect even if the last attempt was rejected. Usher does
	// not remember the rejection of a claim, so a delayed attempt can win after its retry has lost. After a remembered rejection it is false.
	unsure bool
}

// retry repeats a call, with backoff, until it has a final response. A write must have an idempotency key.
func retry[T any](what string, try func() (v T, where string, err error)) (T, callTimes, error) {
	times := callTimes{start: kernel.Now()}
	waitingFor := wait(what)
	for backoff := 100 * time.Millisecond; ; backoff = min(2*backoff, 2*time.Second) {
		times.lastAttempt = kernel.Now()
		v, where, err := try()
		*waitingFor = kernel.Trace("%s at %s: %v", what, where, err)
		count(plan.Calls)
		if !isAny(err, retryable...) {
			times.end = kernel.Now()
			times.unsure = times.unsure && !errors.Is(err, engine.ErrRemembered)
			*waitingFor = ""
			return v, times, err
		}
		if isAny(err, errNoResponse, context.DeadlineExceeded) || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
			count("unknown outcome")
			times.unsure = true
		}
		time.Sleep(kernel.Between(backoff/2, backoff))
	}
}

func call[T any](what string, f func(context.Context, *engine.Engine) (T, error)) (T, callTimes, error) {
	atAnyNode := func() (T, string, error) {
		n := anyNode()
		v, err := attempt(n, f)
		return v, n.Name, err
	}
	v, times, err := retry(what, atAnyNode)

	// A proxy delivers the first attempt after its retry was rejected, when the cause may have passed.
	if errors.Is(err, engine.ErrRemembered) && !timeMayJump() && kernel.OneIn(2) {
		think()
		if _, _, late := retry(what+", late", atAnyNode); !errors.Is(late, engine.ErrRemembered) {
			fail("idempotency", "%s was rejected with %v, but its delayed first attempt got: %v", what, err, late)
		}
	}
	return v, times, err
}

func mustCall[T any](what string, f func(context.Context, *engine.Engine) (T, error)) (T, callTimes) {
	v, s, err := call(what, f)
	expect(what, err)
	return v, s
}

func mustRead[T any](what string, f func(context.Context, *engine.Engine) (T, error)) T {
	v, _ := mustCall(what, linearizable(f))
	return v
}

func linearizable[T any](f func(context.Context, *engine.Engine) (T, error)) func(context.Context, *engine.Engine) (T, error) {
	return func(ctx context.Context, e *engine.Engine) (T, error) {
		return f(engine.WithConsistency(ctx, engine.Linearizable), e)
	}
}

func expect(what string, err error, allowed ...error) {
	if err != nil && !isAny(err, allowed...) {
		fail("response", "%s: %v", what, err)
	}
}
