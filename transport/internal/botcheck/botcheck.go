// Package botcheck implements bot protection: whoever joins a queue or holds seats must pass a verification service, or at least
// do a proof of work.
//
// A solution is valid for one holder and one event on all nodes, because it is signed with an event secret that they share.
// Nothing is stored.
package botcheck

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Header carries the solution to a challenge. The response has it too if the client must send a different value from
// then on.
const Header = "Usher-Check"

// Turnstile's tokens have up to 2,048 characters.
const maxSolution = 4096

const solutionTTL = 10 * time.Minute

// Action is an operation that can require a challenge.
type Action string

const (
	Join Action = "join"
	Hold Action = "hold"
)

var Actions = []Action{Join, Hold}

// Secrets returns the secret of an event that is for this purpose alone. known is false if there is no such event.
type Secrets func(ctx context.Context, eventID, purpose string) (secret [32]byte, known bool, err error)

// Checker issues challenges. A nil Checker challenges nobody. Its methods are safe for concurrent use.
type Checker struct {
	asks     []Action
	trusted  bool
	secrets  Secrets
	verifier *Verifier // nil if there is none
	outcomes *prometheus.CounterVec
}

// New returns a Checker. If trusted is set, callers without an identity are not challenged. verifier and r may be nil. The only
// errors are those of r.
func New(asks []Action, trusted bool, secrets Secrets, verifier *Verifier, r prometheus.Registerer) (*Checker, error) {
	c := &Checker{asks: asks, trusted: trusted, secrets: secrets, verifier: verifier, outcomes: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "usher_checks_total", Help: "Holds and joins that required a bot check, by result.",
	}, []string{"outcome"})}
	for _, outcome := range []string{passed, asked, refused} {
		c.outcomes.WithLabelValues(outcome)
	}
	if r == nil {
		return c, nil
	}
	return c, r.Register(c.outcomes)
}

// Check returns nil if the caller needs no challenge or has solved it. Otherwise the error contains a challenge.
func (c *Checker) Check(ctx context.Context, action Action, holderID, eventID string) error {
	caller := engine.CallerFrom(ctx)
	if !c.Asks(caller, action) {
		return nil
	}

	if id, err := engine.CanonicalHolderID(holderID); err == nil {
		holderID = id
	}
	secret, known, err := c.secrets(ctx, eventID, "check\x00"+holderID)
	if err != nil || !known {
		return err // nil for an unknown event, which the engine will refuse
	}

	sent, _ := ctx.Value(exchangeKey{}).(*exchange)
	why := errNoSolution
	if sent != nil && sent.solution != "" {
		why = c.judge(ctx, secret, caller, sent)
		if why == nil {
			c.outcomes.WithLabelValues(passed).Inc()
			return nil
		}
		c.outcomes.WithLabelValues(refused).Inc()
	} else {
		c.outcomes.WithLabelValues(asked).Inc()
	}
	return c.ask(secret, why)
}

// The results of a check: a valid solution, none, or an invalid one.
const (
	passed  = "passed"
	asked   = "asked"
	refused = "refused"
)

type exchange struct {
	solution string
	header   http.Header // of the response
}

type exchangeKey struct{}

// With returns a context with the solution that a request has sent, and the headers of its response.
func With(ctx context.Context, solution string, response http.Header) context.Context {
	return context.WithValue(ctx, exchangeKey{}, &exchange{solution, response})
}

// InContext reports whether ctx has a solution from With, as a call inherits from the request of its batch.
func InContext(ctx context.Context) bool { return ctx.Value(exchangeKey{}) != nil }

func SolutionIn(ctx context.Context) string {
	if sent, ok := ctx.Value(exchangeKey{}).(*exchange); ok {
		return sent.solution
	}
	return ""
}

// Asks reports whether the caller must solve a challenge. A shop's server, which has a key, need not.
func (c *Checker) Asks(caller engine.Caller, action Action) bool {
	if c == nil || !slices.Contains(c.asks, action) {
		return false
	}
	i := caller.Identity
	if i == nil {
		return !c.trusted
	}
	return i.Role == access.Buyer || i.Role == access.Nobody
}

// IsQuick reports whether Check verifies a solution by itself, without waiting for a service.
func IsQuick(solution string) bool { return isExemption(solution) || isWork(solution) }

var (
	errNoSolution = errors.New("the request must pass a bot check: solve the challenge, and retry with the solution in the header " + Header)
	errForeign    = errors.New("the solution in " + Header + " is not for this holder and event, or was modified: solve the new challenge")
	errExpired    = errors.New("the solution in " + Header + " has expired: solve the new challenge")
	errWrong      = errors.New("the solution in " + Header + " is wrong: solve the new challenge")
)

func (c *Checker) judge(ctx context.Context, secret [32]byte, caller engine.Caller, sent *exchange) error {
	switch {
	case len(sent.solution) > maxSolution:
		return errWrong
	case isExemption(sent.solution):
		return judgeExemption(secret, sent.solution, time.Now())
	case isWork(sent.solution):
		return judgeWork(secret, sent.solution)
	case c.verifier == nil:
		return errWrong
	}
	if err := c.verifier.verify(ctx, sent.solution, caller.Address); err != nil {
		return err
	}
	// The service accepts each of its tokens only once, so the client gets an exemption, which it can reuse.
	sent.header.Set(Header, newExemption(secret, time.Now().Add(solutionTTL)))
	return nil
}

// check is the challenge that the client must solve.
type check struct {
	Kind      string          `json:"kind"`
	Challenge json.RawMessage `json:"challenge,omitempty"` // for work: of ALTCHA
	Verifier  string          `json:"verifier,omitempty"`  // the service's name, as the operator gave it
	SiteKey   string          `json:"site_key,omitempty"`  // what the service's widget needs
	Action    string          `json:"action,omitempty"`    // what the widget must be given as its action
}

// ask returns the problem that carries a new challenge.
func (c *Checker) ask(secret [32]byte, why error) error {
	var how check
	if c.verifier != nil && !c.verifier.isSkipped() {
		how = check{Kind: "verifier", Verifier: c.verifier.Name, SiteKey: c.verifier.SiteKey, Action: c.verifier.Action}
	} else {
		challenge, err := newWork(secret, time.Now().Add(solutionTTL))
		if err != nil {
			return fmt.Errorf("usher: a check: %w", err)
		}
		how = check{Kind: "work", Challenge: challenge}
	}
	return &problem.Problem{Kind: problem.CheckRequired, Detail: why.Error(), Extra: map[string]any{"check": how}}
}
