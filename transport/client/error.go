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

// Error says why a call failed. Programs decide by Code: one of the API, such as "seats_unavailable", or one of the client's own.
// Those are "network", "timeout", "bad_answer", and "http_502" or the like if something else than Usher answered.
//
// After a failed write, read Outcome. If it is [ProblemOutcomeUnknown], repeat the call with its [IdempotencyKey] within 24 hours.
type Error struct {
	Problem                      // Status is 0 if no answer came
	IdempotencyKey string        // of the write; "" if it had none
	RetryAfter     time.Duration // how long the server asks to wait
	Err            error         // the cause if no answer came, or if the context has ended; else nil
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

// of completes e with what is known of its call.
func (e *Error) of(k *call) *Error {
	e.IdempotencyKey = k.header.Get(keyHeader)
	if k.method == http.MethodGet {
		e.Outcome = ""
	}
	return e
}

// turnedAway reports whether a try was refused before Usher looked at its idempotency key, or by a proxy. Such an answer says nothing
// about an earlier try whose answer was lost.
func (e *Error) turnedAway() bool {
	return e.Retryable || e.Status == http.StatusUnauthorized || strings.HasPrefix(e.Code, proxyPrefix)
}

// proxyPrefix and the status make the code of an answer that is not Usher's.
const proxyPrefix = "http_"

// noAnswerError returns the error of a try whose answer did not arrive. ctx is that of the try.
func noAnswerError(ctx context.Context, err error) *Error {
	p := Problem{Code: "network", Detail: "no response was received", Retryable: true, Outcome: ProblemOutcomeUnknown}
	if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		p.Code, p.Detail = "timeout", "the server did not respond in time"
	}
	return &Error{Problem: p, Err: err}
}

// errorOf reads an answer that is an error. A proxy may have answered instead of Usher. Then the status alone must do.
func errorOf(response *http.Response, body []byte, server string) *Error {
	status := response.StatusCode
	var p Problem
	if json.Unmarshal(body, &p) != nil || p.Code == "" {
		busy := status == http.StatusTooManyRequests || status >= http.StatusBadGateway && status <= http.StatusGatewayTimeout
		p = Problem{Code: fmt.Sprint(proxyPrefix, status), Detail: http.StatusText(status), Retryable: busy}
	}
	p.Status = status
	if p.Outcome == "" && status < 500 {
		p.Outcome = ProblemOutcomeNotApplied
	} else if p.Outcome == "" {
		p.Outcome = ProblemOutcomeUnknown
	}
	if strings.HasPrefix(p.Help, "/") {
		p.Help = server + p.Help
	}
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // 0 without it
	return &Error{Problem: p, RetryAfter: time.Duration(seconds) * time.Second}
}
