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
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
)

// ownCheck wraps Config.Callers to complete its callers, and to log and hide its errors.
func ownCheck(check func(*http.Request) (engine.Caller, error), log *slog.Logger) func(*http.Request) (engine.Caller, error) {
	if check == nil {
		return nil
	}
	rejections := &rejectionLog{log: log}
	return func(r *http.Request) (engine.Caller, error) {
		caller, err := check(r)
		if err == nil && caller.Identity == nil && caller.Holder == "" {
			err = errNobodyNamed // as for a visitor without a session, who must not count as trusted
		}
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

// narrowed lets a middleware restrict a request through the context. fromContext replaces caller only if it is a buyer or an
// anonymous visitor, and no key decides instead, so a context never grants more than a buyer's permissions.
func (c *callers) narrowed(caller, fromContext engine.Caller) (engine.Caller, error) {
	keysDecide := caller.Identity != nil && caller.Identity != dispatch.Stranger
	if keysDecide {
		return caller, nil
	}
	fromContext, err := accepted(fromContext)
	if err != nil {
		return caller, withoutText(err)
	}
	identity := fromContext.Identity
	if identity == nil {
		return caller, nil
	}
	if identity.Role != access.Buyer && identity.Role != access.Nobody {
		return caller, nil
	}
	if c.upstream != nil {
		fromContext = relayable(identity)
	}
	fromContext.Locality = caller.Locality
	return fromContext, nil
}

// relayable returns a restricted caller in a form that a gateway can tell its upstream. That has no room for a buyer's venues or
// events, so a buyer who is limited to some becomes a visitor.
func relayable(i *access.Identity) engine.Caller {
	if i.Role == access.Nobody || i.Limited() {
		return engine.Caller{Identity: onlyVisitor}
	}
	return engine.Caller{Holder: i.Holder, Identity: &access.Identity{Role: access.Buyer, Holder: i.Holder}}
}

var errNobodyNamed = errors.New("the Caller has neither a Holder nor an Identity: use engine.BuyerCaller for a visitor, and an Identity with a Role for staff")

var errTwoHolders = errors.New("a buyer's Caller.Holder and Identity.Holder differ: use engine.BuyerCaller")

var errReservedHolder = errors.New("a buyer's holder is reserved for Usher's own use")

func accepted(caller engine.Caller) (engine.Caller, error) {
	caller = canonical(caller)
	if !caller.Identity.ActsFor(caller.Holder) {
		return caller, errTwoHolders
	}
	if identity := caller.Identity; identity != nil && identity.Role == access.Buyer && access.IsReservedHolder(identity.Holder) {
		return caller, errReservedHolder
	}
	return caller, nil
}

// canonical fills in what an application has left out of a caller. It does not modify the application's Identity.
func canonical(caller engine.Caller) engine.Caller {
	given := caller.Identity
	identity := access.Identity{Role: access.Buyer}
	if given != nil {
		identity = *given
	} else if caller.Holder == "" {
		return caller
	}

	// If the identity names no organizer, its venues share the limits as one.
	caller.Holder = canonicalHolder(caller.Holder)
	identity.Holder = canonicalHolder(identity.Holder)
	if identity.Organizer == "" && len(identity.Venues) > 0 {
		identity.Organizer = strings.Join(slices.Sorted(slices.Values(identity.Venues)), ",")
	}

	if identity.Role == access.Buyer {
		caller.Holder = cmp.Or(caller.Holder, identity.Holder)
		identity.Holder = cmp.Or(identity.Holder, caller.Holder)
		switch {
		case identity.Holder == "":
			identity.Role = access.Nobody
		case caller.Name == "":
			// Idempotency keys are stored under the caller's Name, but release 0.1.0 stored this buyer's without one.
			// MayRepeatKeyless makes a retry look there too.
			caller.Name = identity.Holder
			caller.MayRepeatKeyless = true
		}
	}

	if given == nil || completedFieldsDiffer(given, &identity) {
		caller.Identity = new(identity)
	}
	return caller
}

func completedFieldsDiffer(a, b *access.Identity) bool {
	return a.Role != b.Role || a.Holder != b.Holder || a.Organizer != b.Organizer
}

// canonicalHolder leaves an invalid ID for the engine to reject.
func canonicalHolder(holder string) string {
	if holder != "" {
		if id, err := engine.CanonicalHolderID(holder); err == nil {
			return id
		}
	}
	return holder
}

// withoutText keeps the status and code of an application's error, but does not wrap it: it may name the application's hosts or users.
func withoutText(err error) error {
	cause := access.ErrUnauthenticated
	if errors.Is(err, engine.ErrForbidden) && !errors.Is(err, cause) {
		cause = engine.ErrForbidden
	}
	p := problem.Of(fmt.Errorf("%w: %w", cause, err))
	return &problem.Problem{Kind: p.Kind, Detail: "the application has not accepted the caller", RetryAfter: p.RetryAfter, Cause: cause}
}

const rejectionsPerMinute = 20

// rejectionLog logs each distinct error of Config.Callers once a minute. Under a plain rate limit, frequent errors of visitors
// would hide a rare one, such as that the session store is down.
type rejectionLog struct {
	log *slog.Logger

	mu     sync.Mutex
	since  time.Time
	logged []string
}

func (l *rejectionLog) add(err error) {
	text := fmt.Sprintf("%.1000v", err) // truncated, since it may quote the request; fmt also survives an Error method that panics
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
