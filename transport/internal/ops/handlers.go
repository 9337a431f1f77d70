package ops

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
)

// OperatorHeader must be set, to any value, in each request that changes something. A page of another origin cannot add a header
// without the server's consent.
const OperatorHeader = "Usher-Operator"

func CheckHeader(r *http.Request) error {
	if r.Header.Get(OperatorHeader) == "" {
		return &problem.Problem{Kind: problem.BadRequest, Detail: "the header " + OperatorHeader + " is missing: use the usher command, or set it to anything"}
	}
	return nil
}

type step[Out any] = func(context.Context) (Out, error)

// operation binds an engine's method to its request. Every call of the engine goes through it, and so through the interceptor.
func operation[In, Out any](o *Ops, r *http.Request, in In, call func(context.Context, In) (Out, error)) step[Out] {
	return func(ctx context.Context) (Out, error) {
		return dispatch.Intercept(ctx, o.intercept, callOf(r), in, call)
	}
}

func callOf(r *http.Request) dispatch.Call {
	c := dispatch.Call{Name: r.Pattern, IDs: map[string]string{}, Query: r.URL.Query()}
	for segment := range strings.SplitSeq(r.Pattern, "/") {
		if name := strings.Trim(segment, "{}"); name != segment {
			c.IDs[name] = r.PathValue(name)
		}
	}
	return c
}

func shownAs[Out, Shown any](show func(Out) Shown, do step[Out]) step[any] {
	return func(ctx context.Context) (any, error) {
		out, err := do(ctx)
		return show(out), err
	}
}

func asIs[Out any](do step[Out]) step[any] {
	return func(ctx context.Context) (any, error) { return do(ctx) }
}

func read[In, Out any](o *Ops, timeout time.Duration, decode func(*http.Request) (In, error), call func(context.Context, In) (Out, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		respond(w, r, func(context.Context) (any, error) {
			in, err := decode(r)
			if err != nil {
				return nil, err
			}
			return operation(o, r, in, call)(ctx)
		})
	}
}

func respond(w http.ResponseWriter, r *http.Request, do step[any]) {
	result, err := do(r.Context())
	done := err == nil
	if done {
		err = response.JSON(w, http.StatusOK, result)
	}
	if err != nil {
		fail(w, r, done, err)
	}
}

// fail sends a problem document. done says that the engine's method succeeded, and only the response failed.
func fail(w http.ResponseWriter, r *http.Request, done bool, err error) {
	// problemOf reports an internal error as a rejection, which means "not applied", although the change may have stopped
	// halfway. So derive the outcome from the public API's status.
	publicStatus := problem.Of(err).Status
	outcome := dispatch.Outcome(r.Method, done, publicStatus, err)
	problemOf(err).Write(w, outcome)
}

func pageQuery[Query engine.PaymentQuery | engine.FailedMessageQuery](r *http.Request) (Query, error) {
	q := request.ParseQuery(r.URL.RawQuery)
	after, limit := q.Page()
	return Query(engine.PaymentQuery{After: after, Limit: limit}), q.Done()
}

// writeTimeout allows for an election or a rolling upgrade.
const writeTimeout = 30 * time.Second

type action struct {
	do     step[any]
	reason string // for the audit log; if it is "", the request's header gives the reason
}

// write makes a handler that requires OperatorHeader and is audited.
func (o *Ops) write(timeout time.Duration, decode func(http.ResponseWriter, *http.Request) (action, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		// A request that fails to decode is not audited.
		var change action
		err := CheckHeader(r)
		if err == nil {
			change, err = decode(w, r)
		}
		if err != nil {
			const done = false
			fail(w, r, done, err)
			return
		}

		respond(w, r, func(ctx context.Context) (any, error) {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			entry, err := o.beginAudit(r, change.reason)
			if err != nil {
				return nil, err
			}
			result, err := change.do(ctx)
			status := http.StatusOK
			if err != nil {
				status = problemOf(err).Status
			}
			o.backend.Keys.End(entry, status, "")
			return result, err
		})
	}
}

// beginAudit returns the entry that Keys.End completes.
func (o *Ops) beginAudit(r *http.Request, reason string) (entry uint32, err error) {
	return dispatch.BeginAudit(r.Context(), o.backend.Keys, r.Header, access.AuditEntry{Action: r.Method + " " + r.URL.RequestURI(), Reason: reason})
}

// jsonBody reads a request's JSON object. Any error is returned by the result's Done method.
func jsonBody(w http.ResponseWriter, r *http.Request) *request.Fields {
	_, badKey := request.IdempotencyKey(r.Header)
	if err := cmp.Or(request.NoQuery(r), badKey, request.CheckContentType(r.Header, response.TypeJSON)); err != nil {
		return request.Unreadable(err)
	}
	text, err := request.ReadBody(w, r, request.MaxBody, request.BodyTimeout)
	if err != nil {
		return request.Unreadable(err)
	}
	return request.ReadObject(text)
}

// problemOf, unlike the public API, includes the text of internal errors, because operators must repair their cause.
func problemOf(err error) *problem.Problem {
	p := problem.Of(err)
	if p.Code == problem.Internal.Code && !errors.Is(err, p) { // a panic or an interceptor's mistake is no refusal
		p = &problem.Problem{Kind: problem.ClusterRefused, Detail: problem.Trimmed(err), Cause: err}
	}
	return p
}
