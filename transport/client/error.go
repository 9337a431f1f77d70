package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Error describes a failed call. Branch on Code, which is either an API code such as "seats_unavailable", or one of the
// client's own: "network", "timeout", "bad_answer", or a code like "http_502" if the response did not come from Usher.
//
// After a failed write, check Outcome. If it is [ProblemOutcomeUnknown], retry the call with the same [IdempotencyKey]
// within 24 hours. The outcome is also unknown after a proxy's response, and if the last attempt was refused while an earlier one may
// still take effect.
type Error struct {
	Problem                      // Status is 0 if there was no response
	IdempotencyKey string        // of the write; "" if it had none
	RequestID      string        // finds the last attempt in the server's log and traces; "" if there was no response
	RetryAfter     time.Duration // how long the server asks the client to wait
	Err            error         // the cause if there was no response or the context ended; otherwise nil
}

func (e *Error) Error() string {
	if e.Err != nil {
		return fmt.Sprintf("usher: %s: %s: %v", e.Code, e.Detail, e.Err)
	}
	return fmt.Sprintf("usher: %s: %s", e.Code, e.Detail)
}

func (e *Error) Unwrap() error { return e.Err }

// Code returns the code of the [*Error] in err, or "" if there is none.
func Code(err error) string {
	if e := (*Error)(nil); errors.As(err, &e) {
		return e.Code
	}
	return ""
}

// of completes e for its call. Only writes have an outcome.
func (e *Error) of(k *call) *Error {
	e.IdempotencyKey = k.key
	if k.method == http.MethodGet {
		e.Outcome = ""
	}
	return e
}

func (e *Error) ended(ctx context.Context) *Error {
	e.Err = ctx.Err()
	return e
}

// settles reports whether a refusal also holds for the call's earlier attempts. It does if the server remembers it under the idempotency
// key, as version 19 does only for a declined payment and a prepaid request. After any other, a node that was paused can still apply an
// earlier attempt.
func (e *Error) settles(k *call) bool {
	// These come before the server looks at the key.
	noAccess := e.Status == http.StatusUnauthorized || e.Status == http.StatusForbidden || e.Status == http.StatusNotFound
	turnedAway := e.Retryable || noAccess
	return bool(e.Remembered) || e.Code == "payment_failed" || k.isPrepaid() && !turnedAway
}

// ignoresEarlierCalls reports whether the call has failed before a server could look for an earlier one with the same idempotency key.
func (e *Error) ignoresEarlierCalls() bool {
	statuses := []int{0, http.StatusUnauthorized, http.StatusTooManyRequests, http.StatusServiceUnavailable}
	return e.Outcome == ProblemOutcomeNotApplied && slices.Contains(statuses, e.Status)
}

// refusesClientsKey reports whether the server may be in another cluster, which has other keys.
func (e *Error) refusesClientsKey(k *call) bool {
	hasOwnCredentials := slices.ContainsFunc(k.headers, func(h header) bool { return h.name == "Authorization" })
	return e.Status == http.StatusUnauthorized && !hasOwnCredentials
}

// blamesServer reports whether other calls to the same server would probably fail too.
func (e *Error) blamesServer() bool {
	switch e.Code {
	case "network", "timeout", "no_quorum", "starting", "closing", "halted":
		return true
	}
	return e.fromProxy() && isUnreachable(e.Status)
}

func isUnreachable(status int) bool {
	return status == http.StatusBadGateway || status == http.StatusServiceUnavailable || status == http.StatusGatewayTimeout
}

// proxyPrefix begins the code of a response that did not come from Usher.
const proxyPrefix = "http_"

func (e *Error) fromProxy() bool { return strings.HasPrefix(e.Code, proxyPrefix) }

func noAnswerError(ctx context.Context, err error, outcome ProblemOutcome) *Error {
	p := Problem{Code: "network", Detail: "no response was received", Retryable: true, Outcome: outcome}
	if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		p.Code = "timeout"
		p.Detail = "the server did not respond in time"
	}
	return &Error{Problem: p, Err: err}
}

// badAnswerError is for a successful response that cannot be Usher's, so the outcome is unknown.
func badAnswerError(status int, err error) *Error {
	p := Problem{Code: "bad_answer", Status: status, Detail: "the response did not come from Usher", Outcome: ProblemOutcomeUnknown}
	return &Error{Problem: p, Err: err}
}

func errorOf(r reply, server string) *Error {
	status := r.status
	p := r.problem()
	if p == nil {
		busy := status == http.StatusTooManyRequests || isUnreachable(status)
		p = &Problem{Code: fmt.Sprint(proxyPrefix, status), Detail: http.StatusText(status), Retryable: busy}
	}
	p.Status = status

	// Only Usher can tell. A proxy may have passed the request on before its own error, whatever the status.
	if p.Outcome == "" {
		p.Outcome = ProblemOutcomeUnknown
	}
	if strings.HasPrefix(p.Help, "/") {
		// server already includes the base path at which Usher is mounted.
		docsPath := p.Help[max(0, strings.LastIndex(p.Help, "/docs/")):]
		p.Help = server + docsPath
	}
	seconds, _ := strconv.Atoi(r.retryAfter)
	return &Error{Problem: *p, RequestID: r.requestID, RetryAfter: time.Duration(seconds) * time.Second}
}
