package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Error describes a failed call. Branch on Code, which is either an API code such as "seats_unavailable", or one of the
// client's own: "network", "timeout", "bad_answer", or a code like "http_502" if the response did not come from Usher.
//
// After a failed write, check Outcome. If it is [ProblemOutcomeUnknown], retry the call with the same [IdempotencyKey]
// within 24 hours.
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

// of completes e with the idempotency key of its call, and returns e. It clears Outcome for a read, since only writes have an
// outcome.
func (e *Error) of(k *call) *Error {
	e.IdempotencyKey = k.header.Get(keyHeader)
	if k.method == http.MethodGet {
		e.Outcome = ""
	}
	return e
}

// turnedAway reports whether an attempt was rejected by a proxy, or before Usher checked its idempotency key. Such a
// response says nothing about an earlier attempt whose response was lost.
func (e *Error) turnedAway() bool {
	return e.Retryable || e.Status == http.StatusUnauthorized || strings.HasPrefix(e.Code, proxyPrefix)
}

// proxyPrefix plus the status is the code for a response that did not come from Usher.
const proxyPrefix = "http_"

// noAnswerError returns the error for an attempt that got no response. ctx is the attempt's context.
func noAnswerError(ctx context.Context, err error) *Error {
	p := Problem{Code: "network", Detail: "no response was received", Retryable: true, Outcome: ProblemOutcomeUnknown}
	if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		p.Code = "timeout"
		p.Detail = "the server did not respond in time"
	}
	return &Error{Problem: p, Err: err}
}

// errorOf parses an error response. If it came from a proxy instead of Usher, only the status is used.
func errorOf(response *http.Response, body []byte, server string) *Error {
	status := response.StatusCode
	var p Problem
	if json.Unmarshal(body, &p) != nil || p.Code == "" {
		unreachable := status >= http.StatusBadGateway && status <= http.StatusGatewayTimeout // 502, 503 or 504
		busy := status == http.StatusTooManyRequests || unreachable
		p = Problem{Code: fmt.Sprint(proxyPrefix, status), Detail: http.StatusText(status), Retryable: busy}
	}
	p.Status = status

	// Unless the server says otherwise, a write was not applied if the status is below 500.
	if p.Outcome == "" && status < 500 {
		p.Outcome = ProblemOutcomeNotApplied
	} else if p.Outcome == "" {
		p.Outcome = ProblemOutcomeUnknown
	}
	if strings.HasPrefix(p.Help, "/") {
		// Make the link absolute. server already includes the base path at which Usher is mounted, so drop it from the link.
		docsPath := p.Help[max(0, strings.LastIndex(p.Help, "/docs/")):]
		p.Help = server + docsPath
	}
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // 0 without it
	return &Error{Problem: p, RequestID: response.Header.Get("X-Request-Id"), RetryAfter: time.Duration(seconds) * time.Second}
}
