// Package problem turns errors into problem documents (RFC 9457). Start at [Of]. The codes of the engine's errors come from the
// table behind engine.Code.
package problem

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/errcode"
)

// Problem is an error as clients see it: RFC 9457 with the additional members code, retryable and, for a write,
// outcome. It is itself an error, so a caller that knows more than the table can return one.
type Problem struct {
	Kind
	Detail  string
	Extra   map[string]any
	Cause   error // for the log and errors.Is; clients never see it
	Partial bool  // earlier steps of the write have taken effect
	// RetryAfter is 0 for the default, which is one second for the problems that suggest a wait.
	RetryAfter time.Duration
	// Document, if not nil, is the whole JSON of a problem that is frequent enough to have its own writer.
	Document []byte
}

func Of(err error) *Problem {
	p := ofReason(err)
	if errors.Is(err, engine.ErrRemembered) {
		return p.asRemembered(err)
	}
	return p
}

func ofReason(err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	kind := Kind(errcode.Of(err))
	if err == nil || kind == Internal {
		return &Problem{Kind: Internal, Detail: "the error has been logged", Cause: err}
	}

	if invalid, ok := errors.AsType[*engine.InvalidError](err); ok {
		p := BadField(invalid.Field, invalid.Problem)
		if invalid.Subcode != "" {
			p.Extra["subcode"] = invalid.Subcode
		}
		p.Cause = err
		return p
	}
	if field, ok := errors.AsType[*access.FieldError](err); ok {
		p := BadField(field.Field, field.Problem)
		p.Cause = err
		return p
	}
	if bad, ok := errors.AsType[*chart.BadChart](err); ok {
		return chartProblem(bad)
	}
	if fault, ok := errors.AsType[errcode.Redacted](err); ok {
		return &Problem{Kind: kind, Detail: fault.Redacted(), Cause: err}
	}

	p := withExtra(&Problem{Kind: kind, Detail: Trimmed(err), Cause: err})
	if errors.Is(err, guest.ErrNetworkLimit) {
		p.RetryAfter = networkRetry
	}
	return p
}

// Kind is what all problems with one code have in common.
type Kind errcode.Kind

var (
	BadRequest      = Kind(errcode.BadRequest)
	Internal        = Kind(errcode.Internal)
	UnknownSection  = Kind(errcode.Of(engine.ErrUnknownSection))
	SeatsTaken      = Kind(errcode.Of(engine.ErrSeatsUnavailable))
	OutOfStock      = Kind(errcode.Of(engine.ErrOutOfStock))
	Overloaded      = Kind(errcode.Of(engine.ErrOverloaded))
	Unauthenticated = Kind(errcode.Of(access.ErrUnauthenticated))
	Forbidden       = Kind(errcode.Of(engine.ErrForbidden))
	BadNotice       = Kind(errcode.Of(payment.ErrBadNotice))
)

// These kinds are not errors of the engine. A code that says no more than its status has the status's standard phrase as its
// title, as RFC 9457, 4.2.1, recommends for about:blank. The others keep that type despite their own titles, because released
// clients rely on the type and show the titles.
var (
	OnlyHTTP           = Kind{400, "http_only", "This operation needs its own HTTP request", false}
	OriginRefused      = Kind{403, "origin_not_allowed", "The origin is not allowed", false}
	NotFound           = Kind{404, "not_found", "Not Found", false}
	MethodNotAllowed   = Kind{405, "method_not_allowed", "Method Not Allowed", false}
	NotAcceptable      = Kind{406, "not_acceptable", "Not Acceptable", false}
	PreconditionFailed = Kind{412, "precondition_failed", "Precondition Failed", false}
	TooLarge           = Kind{413, "too_large", "Content Too Large", false}
	UnsupportedMedia   = Kind{415, "unsupported_media_type", "Unsupported Media Type", false}
	UpgradeRequired    = Kind{426, "upgrade_required", "Upgrade Required", false}
	ClusterRefused     = Kind{409, "cluster_refused", "The cluster cannot do this right now", false}
	NoIdentityProvider = Kind{502, "identity_provider_failed", "The identity provider has failed", false}
	NotReached         = Kind{503, "version_not_reached", "The version has not been reached", true}
	WrongCluster       = Kind{503, "wrong_cluster", "The server is in another cluster", true}
	RateLimited        = Kind{429, "rate_limited", "Too Many Requests", true}
	CheckRequired      = Kind{403, "check_required", "A bot check is required", false}
	BodyTooSlow        = Kind{408, "body_timeout", "Request Timeout", true}
)

func (p *Problem) Error() string { return p.Code + ": " + p.Detail }

func (p *Problem) Unwrap() error { return p.Cause }

// ErrorKind lets engine.Code and engine.Retryable read a problem.
func (p *Problem) ErrorKind() errcode.Kind { return errcode.Kind(p.Kind) }

func BadField(field, what string) *Problem {
	return &Problem{Kind: BadRequest, Detail: field + ": " + what, Extra: map[string]any{"field": field}}
}

// networkRetry is suggested to a guest whose network has reached its limit on holds. It is short because holds end all the time.
const networkRetry = 10 * time.Second

// Sentinel returns the engine's first error with this code, or nil.
func Sentinel(code string) error {
	for _, entry := range errcode.Table {
		if entry.Kind.Code == code {
			return entry.Err
		}
	}
	return nil
}

// Panic is a panic as an error. If a write panics, its outcome is unknown.
type Panic struct {
	value any
	stack []byte
}

func (p *Panic) Error() string { return fmt.Sprintf("panic: %v\n%s", p.value, p.stack) }

// OfPanic must be called where the panic is recovered.
func OfPanic(v any) *Problem {
	return &Problem{Kind: Internal, Detail: "the error has been logged", Cause: &Panic{v, debug.Stack()}}
}

// maxProblems bounds the response for a chart that is wrong throughout, which would otherwise be three times as long as
// the chart.
const maxProblems = 10_000

func chartProblem(bad *chart.BadChart) *Problem {
	shown := bad.Problems[:min(len(bad.Problems), maxProblems)]
	extra := map[string]any{"problems": shown}
	if len(shown) < len(bad.Problems) {
		extra["problems_total"] = len(bad.Problems)
	}
	return &Problem{Kind: Kind(errcode.BadChart), Detail: bad.Error(), Extra: extra, Cause: bad}
}

// Trimmed returns an error's text without the package's name.
func Trimmed(err error) string {
	text := err.Error()
	for _, prefix := range []string{"usher: ", "payment: "} {
		if len(text) > len(prefix) && text[:len(prefix)] == prefix {
			return text[len(prefix):]
		}
	}
	return text
}

// OutcomeOf is engine.OutcomeOf, but unknown if the write's context has ended or earlier steps have taken effect.
func OutcomeOf(err error) engine.Outcome {
	outcome := engine.OutcomeOf(err)
	if outcome != engine.OutcomeNotApplied {
		return outcome
	}
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	p, _ := errors.AsType[*Problem](err)
	partial := p != nil && p.Partial
	if ended || partial {
		return engine.OutcomeUnknown
	}
	return outcome
}

// Unavailable returns an error's problem as a 503, for clients that should retry whatever the cause.
func Unavailable(err error) *Problem {
	p := *Of(err)
	if p.Status != http.StatusServiceUnavailable {
		p.Kind = Kind{Status: http.StatusServiceUnavailable, Code: p.Code, Title: p.Title, Retryable: true}
	}
	return &p
}
