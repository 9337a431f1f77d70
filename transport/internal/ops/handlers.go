package ops

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file builds the HTTP handlers of the operations listener: read for a request that returns JSON, list for a paged list, and
// write for a change, which is audited.

// OperatorHeader must be set, to any value, in each request that changes something. A browser does not let a page of another origin add a
// header without the server's consent, so such a page cannot make changes.
const OperatorHeader = "Usher-Operator"

// CheckHeader returns an error if a request that changes something lacks OperatorHeader.
func CheckHeader(r *http.Request) error {
	if r.Header.Get(OperatorHeader) == "" {
		return &problem.Problem{Kind: problem.BadRequest, Detail: "the header " + OperatorHeader + " is missing: use the usher command, or set it to anything"}
	}
	return nil
}

// read makes a handler that responds with the result of do as JSON.
func read(timeout time.Duration, do func(ctx context.Context, r *http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		result, err := do(ctx, r)
		done := err == nil
		if done {
			err = response.JSON(w, http.StatusOK, result)
		}
		if err != nil {
			fail(w, r, done, err)
		}
	}
}

// fail sends an error as a problem document. For a write, the document also gives the outcome: whether the change was applied. done
// says that the engine's method had succeeded, and only the response has failed.
func fail(w http.ResponseWriter, r *http.Request, done bool, err error) {
	// The outcome is derived from an HTTP status. problemOf's status is the wrong one for that: it reports an internal error as a
	// rejection, which means "not applied", although the change may have stopped halfway. So use the status that the public API would
	// give.
	publicStatus := problem.Of(err).Status
	outcome := dispatch.Outcome(r.Method, done, publicStatus, err)
	problemOf(err).Write(w, outcome)
}

// list makes a handler that responds with a page of a list. The query may have after and limit.
func list[Query engine.PaymentQuery | engine.FailedMessageQuery, Page any](page func(context.Context, Query) (Page, error)) http.HandlerFunc {
	return read(writeTimeout, func(ctx context.Context, r *http.Request) (any, error) {
		q := request.ParseQuery(r.URL.RawQuery)
		after, limit := q.Page()
		if err := q.Done(); err != nil {
			return nil, err
		}

		// Both query types have the same fields, so one converts to the other.
		return page(ctx, Query(engine.PaymentQuery{After: after, Limit: limit}))
	})
}

// writeTimeout bounds an operator's request. A write may have to wait for an election or for a rolling upgrade.
const writeTimeout = 30 * time.Second

// action is a decoded write.
type action struct {
	do     func(context.Context) (result any, err error)
	reason string // for the audit log; if it is "", the request's header gives the reason
}

// write makes a handler that requires OperatorHeader, and records in the audit log who asked for what, why, and how it ended.
func (o *Ops) write(timeout time.Duration, decode func(http.ResponseWriter, *http.Request) (action, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		// Check and decode the request. A request that fails here is not audited.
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

		// Run the action between the beginning and the end of its audit entry, and respond as to a read.
		audited := func(ctx context.Context, r *http.Request) (any, error) {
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
		}
		read(timeout, audited)(w, r)
	}
}

// beginAudit records a request in the audit log, and returns the entry's number, with which Keys.End adds the result.
func (o *Ops) beginAudit(r *http.Request, reason string) (entry uint32, err error) {
	return dispatch.BeginAudit(r.Context(), o.backend.Keys, r.Header, access.AuditEntry{Action: r.Method + " " + r.URL.RequestURI(), Reason: reason})
}

// jsonBody reads the JSON object in a request's body. The request must have no query. Any error is returned later, by the object's
// Done method.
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

// problemOf returns the response to an error. Unlike the public API, it includes the text of internal errors, because operators must
// repair their cause.
func problemOf(err error) *problem.Problem {
	p := problem.Of(err)
	if p.Code == problem.Internal.Code {
		p = &problem.Problem{Kind: problem.ClusterRefused, Detail: problem.Trimmed(err), Cause: err}
	}
	return p
}
