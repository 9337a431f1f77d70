package client

import (
	"context"
	"math/rand/v2"
	"net/http"
	"time"
)

// A Retry-After beyond longestWait returns the error to the caller.
const longestWait = 30 * time.Second

func (c *cluster) send(ctx context.Context, k *call, options []Option) (reply, error) {
	if err := k.prepare(options); err != nil {
		return reply{}, err
	}
	var r reply
	failure := c.greet(ctx)
	if failure == nil {
		r, failure = c.retry(ctx, k, c.config.Attempts)
	}
	if failure == nil {
		return r, nil
	}
	if k.mayBeRetry() && failure.ignoresEarlierCalls() {
		failure.Outcome = ProblemOutcomeUnknown
	}
	return reply{}, failure.of(k)
}

func (c *cluster) retry(ctx context.Context, k *call, attempts int) (reply, *Error) {
	s := c.current.Load()
	for tries := 1; ; tries++ {
		asked := c.wanted.Load()
		r, failure := s.try(ctx, k)
		if failure == nil {
			if k.method != http.MethodGet || k.greets { // another read may come from a cache, or ignore the key
				c.learn(asked, r.cluster)
			}
			return r, nil
		}
		attempted := failure.Outcome
		k.account(failure)
		if ctx.Err() != nil { // the caller has given up, which says nothing about the server
			return reply{}, failure.ended(ctx)
		}
		next := c.after(s, k, failure)
		isFirstRound := next != s && tries < len(c.servers)
		keyMayFitElsewhere := isFirstRound && failure.refusesClientsKey(k) && k.maySendAgain(failure)
		if !mayRetry(k, failure, attempted) && !keyMayFitElsewhere || tries >= attempts {
			return reply{}, failure
		}

		// The first round through the servers needs no backoff.
		if isFirstRound {
			s = next
			continue
		}
		before := c.current.Load()
		select {
		case <-time.After(backoff(tries, failure)):
		case <-ctx.Done():
			return reply{}, failure.ended(ctx)
		}
		s = next
		if now := c.current.Load(); now != before { // other calls have learned more meanwhile
			s = now
		}
	}
}

// backoff is random, so that backends do not all retry at once. Its upper bound doubles from 250 ms to 8 s.
func backoff(tries int, failure *Error) time.Duration {
	return max(failure.RetryAfter, rand.N(125*time.Millisecond<<min(tries, 6)))
}

// account turns the failure of an attempt into that of the whole call, and remembers whether the call is in doubt.
func (c *call) account(failure *Error) {
	if c.inDoubt && failure.Outcome == ProblemOutcomeNotApplied && !failure.settles(c) {
		failure.Outcome = ProblemOutcomeUnknown
	}
	c.inDoubt = failure.Outcome != ProblemOutcomeNotApplied
	failure.of(c)
}

// maySendAgain is false if a write without an idempotency key could be applied twice.
func (c *call) maySendAgain(failure *Error) bool {
	return c.repeatable() || failure.Outcome == ProblemOutcomeNotApplied
}

// mayRetry reports whether another attempt is safe and could help. attempted is the outcome of the last attempt alone.
func mayRetry(k *call, failure *Error, attempted ProblemOutcome) bool {
	switch {
	case !k.maySendAgain(failure):
		return false
	case failure.Code == "payment_failed" || failure.Code == "payment_in_progress": // the buyer decides what happens next
		return false
	case failure.RetryAfter > longestWait:
		return false
	case failure.Retryable:
		return true
	case failure.Outcome != ProblemOutcomeUnknown || failure.Status == http.StatusUnauthorized:
		return false
	}
	// A retry reveals an unknown outcome. Usher would only repeat a refusal, but a proxy may have found its server by then.
	return attempted == ProblemOutcomeUnknown || failure.fromProxy()
}
