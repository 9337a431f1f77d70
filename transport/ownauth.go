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

// This file normalizes the results of an application's own authentication (Config.Callers, or a middleware). It fills in a
// buyer's missing fields, and keeps the text of the application's errors from clients.
//
// A caller without an Identity is trusted with everything, and the role Nobody is an anonymous visitor.

// ownCheck wraps Config.Callers, so that its callers are completed and its errors are logged and hidden. It returns nil if check is nil.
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

// narrowed lets an application's middleware restrict a request. caller is what Usher's own authentication has found, and fromContext is
// what the middleware may have put in the request's context. fromContext is used only if it is a buyer or an anonymous visitor, and no key
// decides instead: the caller is trusted, or the server has no keys. So a context never grants more than a buyer's permissions.
func (c *callers) narrowed(caller, fromContext engine.Caller) (engine.Caller, error) {
	keysDecide := caller.Identity != nil && caller.Identity != dispatch.Stranger
	if keysDecide || c.upstream != nil { // on a gateway, the decision is left to the node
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
	if identity.Role == access.Buyer || identity.Role == access.Nobody {
		fromContext.Locality = caller.Locality
		return fromContext, nil
	}
	return caller, nil
}

var errNobodyNamed = errors.New("the Caller has neither a Holder nor an Identity: use engine.BuyerCaller for a visitor, and an Identity with a Role for staff")

var errTwoHolders = errors.New("a buyer's Caller.Holder and Identity.Holder differ: use engine.BuyerCaller")

var errReservedHolder = errors.New("a buyer's holder is reserved for Usher's own use")

// accepted completes an application's caller. A holder is the ID under which a buyer holds seats. accepted returns an error if the
// caller and its Identity name different holders, which ActsFor checks, or if the caller is a buyer with a reserved holder ID.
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
	// Work on a copy of the identity. A caller with only a holder is a buyer, and a caller with neither is trusted.
	given := caller.Identity
	identity := access.Identity{Role: access.Buyer}
	if given != nil {
		identity = *given
	} else if caller.Holder == "" {
		return caller
	}

	// Holders get the form in which the engine compares them. An organizer is a tenant, with its own share of the limits; if the
	// identity names none, its list of venues serves as one.
	caller.Holder = canonicalHolder(caller.Holder)
	identity.Holder = canonicalHolder(identity.Holder)
	if identity.Organizer == "" && len(identity.Venues) > 0 {
		identity.Organizer = strings.Join(slices.Sorted(slices.Values(identity.Venues)), ",")
	}

	// A buyer gets all the fields that engine.BuyerCaller sets. A buyer without a holder is only a visitor.
	if identity.Role == access.Buyer {
		caller.Holder = cmp.Or(caller.Holder, identity.Holder)
		identity.Holder = cmp.Or(identity.Holder, caller.Holder)
		switch {
		case identity.Holder == "":
			identity.Role = access.Nobody
		case caller.Name == "":
			// Idempotency keys are stored under the caller's Name, so that callers cannot collide. The application has given no name,
			// so use the holder. Keys that release 0.1.0 wrote for this buyer are stored without a name. MayRepeatKeyless makes a
			// retry look there too.
			caller.Name = identity.Holder
			caller.MayRepeatKeyless = true
		}
	}

	// Allocate a new identity only if something has changed.
	if given == nil || completedFieldsDiffer(given, &identity) {
		caller.Identity = new(identity)
	}
	return caller
}

// completedFieldsDiffer reports whether two identities differ in one of the fields that canonical can change.
func completedFieldsDiffer(a, b *access.Identity) bool {
	return a.Role != b.Role || a.Holder != b.Holder || a.Organizer != b.Organizer
}

// canonicalHolder returns a holder's ID in the form in which the engine compares IDs. It leaves an invalid ID as it is, for the engine to reject.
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

// rejectionLog logs each error of Config.Callers once a minute. With only a limit on the number of messages, the frequent
// errors of visitors without a session would hide a rare one, such as that the session store is down.
type rejectionLog struct {
	log *slog.Logger

	mu     sync.Mutex
	since  time.Time // the start of the current minute
	logged []string  // the errors that were logged in it
}

// add logs err, unless it has been logged in this minute or the minute's limit is reached.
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
