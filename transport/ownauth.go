package transport

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
)

// This file normalizes the results of an application's own authentication (Config.Callers, or a middleware). It fills in a
// buyer's missing fields, and keeps the text of the application's errors from clients.

// ownCheck wraps Config.Callers. It returns nil for nil.
func ownCheck(check func(*http.Request) (engine.Caller, error), log *slog.Logger) func(*http.Request) (engine.Caller, error) {
	if check == nil {
		return nil
	}
	rejections := &rejectionLog{log: log}
	return func(r *http.Request) (engine.Caller, error) {
		caller, err := check(r)
		if err == nil {
			caller, err = accepted(caller)
		}
		if err == nil {
			return caller, nil
		}
		rejections.add(err)
		return engine.Caller{Address: caller.Address}, withoutText(err)
	}
}

// narrowed returns caller, unless that is trusted and given is a buyer or a visitor. given is from the request's context, where a
// middleware may have put it. So a context never grants anything.
func (c *callers) narrowed(caller, given engine.Caller) (engine.Caller, error) {
	if caller.Identity != nil || c.upstream != nil { // behind a gateway, the node decides
		return caller, nil
	}
	given, err := accepted(given)
	switch i := given.Identity; {
	case err != nil:
		return caller, withoutText(err)
	case i == nil || i.Role != access.Buyer && i.Role != access.Nobody:
		return caller, nil
	}
	return given, nil
}

var errTwoHolders = errors.New("a buyer's Caller.Holder and Identity.Holder differ: use engine.BuyerCaller")

var errReservedHolder = errors.New("a buyer's holder is reserved for Usher's own use")

// accepted is canonical, but rejects a caller that contradicts itself, or is a buyer with a reserved holder id.
func accepted(caller engine.Caller) (engine.Caller, error) {
	caller = canonical(caller)
	if !caller.Identity.ActsFor(caller.Holder) {
		return caller, errTwoHolders
	}
	if i := caller.Identity; i != nil && i.Role == access.Buyer && access.IsReservedHolder(i.Holder) {
		return caller, errReservedHolder
	}
	return caller, nil
}

// canonical completes an application's caller. Holders get the form in which the engine compares them, venues an organizer, and a
// buyer all that [engine.BuyerCaller] sets. It does not change the application's Identity.
func canonical(caller engine.Caller) engine.Caller {
	given := caller.Identity
	i := access.Identity{Role: access.Buyer}
	if given != nil {
		i = *given
	} else if caller.Holder == "" {
		return caller
	}
	caller.Holder, i.Holder = canonicalHolder(caller.Holder), canonicalHolder(i.Holder)
	if i.Organizer == "" && len(i.Venues) > 0 {
		i.Organizer = strings.Join(slices.Sorted(slices.Values(i.Venues)), ",")
	}
	if i.Role == access.Buyer {
		caller.Holder, i.Holder = cmp.Or(caller.Holder, i.Holder), cmp.Or(i.Holder, caller.Holder)
		switch {
		case i.Holder == "":
			i.Role = access.Nobody
		case caller.Name == "": // release 0.1.0 stores such a buyer's idempotency keys without a name
			caller.Name = i.Holder
			caller.MayRepeatKeyless = true
		}
	}
	if given == nil || i.Role != given.Role || i.Holder != given.Holder || i.Organizer != given.Organizer {
		caller.Identity = new(i)
	}
	return caller
}

// canonicalHolder leaves an invalid id as it is, for the engine to reject.
func canonicalHolder(holder string) string {
	if holder != "" {
		if id, err := engine.CanonicalHolderID(holder); err == nil {
			return id
		}
	}
	return holder
}

// withoutText returns a problem with the status and code of an application's error. It does not wrap that error, which may name
// the application's hosts or users.
func withoutText(err error) error {
	cause := access.ErrUnauthenticated
	if errors.Is(err, engine.ErrForbidden) && !errors.Is(err, cause) {
		cause = engine.ErrForbidden
	}
	p := problem.Of(fmt.Errorf("%w: %w", cause, err))
	return &problem.Problem{Kind: p.Kind, Detail: "the application has not accepted the caller", RetryAfter: p.RetryAfter, Cause: cause}
}

// rejectionsPerMinute is how many different errors a rejectionLog writes in a minute.
const rejectionsPerMinute = 20

// rejectionLog logs each error of Config.Callers once a minute. A limit on lines alone would let the visitors who have no session
// hide that the session store is down.
type rejectionLog struct {
	log *slog.Logger

	mu     sync.Mutex
	since  time.Time
	logged []string
}

func (l *rejectionLog) add(err error) {
	text := fmt.Sprintf("%.1000v", err) // it may quote the request, and its Error method may panic
	l.mu.Lock()
	if time.Since(l.since) >= time.Minute {
		l.since = time.Now()
		l.logged = nil
	}
	due := len(l.logged) < rejectionsPerMinute && !slices.Contains(l.logged, text)
	if due {
		l.logged = append(l.logged, text)
	}
	l.mu.Unlock()
	if due {
		l.log.Warn("Config.Callers rejected a request; each error is logged at most once a minute", "error", text)
	}
}
