package dispatch

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// This file makes sure that every request gets a response, whatever its handler does. An error or a panic is sent as a problem
// document: a JSON body with the error's status, code and explanation.

// Run calls respond, and sends the response that it returns. An error or a panic becomes a problem document.
func (p *Pipeline) Run(r *Request, respond func(*Request) (Response, error)) {
	r.pipeline = p
	defer r.release()
	if err := r.respondAndSend(respond); err != nil {
		p.Fail(r, err)
	}
}

// respondAndSend calls respond, and then encodes and sends the response. It returns a panic as an error.
func (r *Request) respondAndSend(respond func(*Request) (Response, error)) (err error) {
	defer func() {
		panicked := recover()
		// A handler panics with ErrAbortHandler to make net/http drop the connection. Pass that panic on if net/http is there to catch it,
		// which is so for every transport that can stream.
		if panicked == http.ErrAbortHandler && r.Conn.CanStream() == nil {
			panic(panicked)
		}
		if panicked != nil {
			err = problem.OfPanic(panicked)
		}
	}()

	r.Response, err = respond(r)
	if err != nil || r.rest != nil {
		return err
	}
	if err := r.reserveForEncoding(); err != nil {
		return err
	}
	if err := r.Response.encode(); err != nil {
		return err
	}
	return r.send()
}

// release returns the request's share of the budget, and its response's buffer to the pool.
func (r *Request) release() {
	if r.rest != nil {
		return
	}
	if r.audit.carried != nil {
		r.audit.carried.End(http.StatusInternalServerError, "") // only a panic has left it open
	}
	r.releaseGrants()
	if r.Response.buffer != nil {
		r.Response.buffer.free()
	}
}

// Fail sends the problem document for err. If a response has already begun, the error is only kept for the log.
func (p *Pipeline) Fail(r *Request, err error) {
	doc, err := problemOf(err)
	isInternal := doc.Status == http.StatusInternalServerError
	alreadySent := r.Sent != 0

	// The document contains only what clients may see. Keep the real cause for the log where the client cannot be told.
	if isInternal || alreadySent {
		r.cause = cmp.Or(doc.Cause, err)
	}
	if alreadySent {
		return
	}

	// Give the client the request's ID, under which an operator finds the cause in the log. The document is copied first, because
	// requests that have failed together share it.
	if isInternal {
		withID := *doc
		withID.Extra = map[string]any{"id": r.RequestID()}
		doc = &withID
	}

	// Tell the client whether its write has taken effect.
	outcome := Outcome(r.Method, r.applied, doc.Status, err)
	if r.mayRepeat {
		outcome = engine.OutcomeUnknown
	}

	r.Response = Response{Status: doc.Status, Type: problem.Type, Header: doc.Header(), Body: doc.Body(outcome)}
	r.pipeline = p
	r.Failure = err
	_ = r.send() // every transport can send a problem document
}

// Outcome tells whether a write that has failed with err and status was applied nevertheless. applied says whether the engine's
// method had succeeded before the failure. For a read, Outcome returns "".
func Outcome(method string, applied bool, status int, err error) engine.Outcome {
	switch {
	case method == http.MethodGet || method == http.MethodHead:
		return ""
	case applied:
		return engine.OutcomeApplied
	}
	if late, ok := errors.AsType[*lateError](err); ok {
		return late.outcome
	}

	// An internal error can come from any step, so it never proves that nothing has changed.
	outcome := problem.OutcomeOf(err)
	if outcome == engine.OutcomeNotApplied && status == http.StatusInternalServerError {
		return engine.OutcomeUnknown
	}
	return outcome
}

// problemOf returns the problem document for err, and err itself. The methods of an error can panic, as when an interceptor
// has returned a nil pointer. Both results then describe that panic instead.
func problemOf(err error) (doc *problem.Problem, cause error) {
	defer func() {
		if panicked := recover(); panicked != nil {
			cause = problem.OfPanic(panicked)
			doc = problem.Of(cause)
		}
	}()
	return problem.Of(err), err
}
