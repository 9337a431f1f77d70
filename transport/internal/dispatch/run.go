package dispatch

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Run calls respond, and sends the response that it returns. An error or a panic becomes a problem document.
func (p *Pipeline) Run(r *Request, respond func(*Request) (Response, error)) {
	r.pipeline = p
	defer r.release()
	if err := r.respondAndSend(respond); err != nil {
		p.Fail(r, err)
	}
}

func (r *Request) respondAndSend(respond func(*Request) (Response, error)) (err error) {
	defer func() {
		panicked := recover()
		// Pass ErrAbortHandler on if net/http is there to catch it, as it is for every transport that can stream.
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

	// Keep the real cause for the log where the client cannot be told.
	if isInternal || alreadySent {
		r.cause = cmp.Or(doc.Cause, err)
	}
	if alreadySent {
		return
	}

	// The ID lets an operator find the cause in the log. Requests that have failed together share the document, so copy it.
	if isInternal {
		withID := *doc
		withID.Extra = map[string]any{"id": r.RequestID()}
		doc = &withID
	}

	outcome := Outcome(r.Method, r.applied, doc.Status, err)
	if r.mayRepeat {
		outcome = engine.OutcomeUnknown
	}

	r.Response = Response{Status: doc.Status, Type: problem.Type, Header: doc.Header(), Body: doc.Body(outcome)}
	r.pipeline = p
	r.Failure = err
	_ = r.send() // every transport can send a problem document
}

// Outcome tells whether a failed write was applied nevertheless. applied says that the engine's method had succeeded before the
// failure. For a read, it returns "".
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

// problemOf returns the problem document for err, and err. If a method of err panics, as on an interceptor's nil pointer, both
// results describe the panic.
func problemOf(err error) (doc *problem.Problem, cause error) {
	defer func() {
		if panicked := recover(); panicked != nil {
			cause = problem.OfPanic(panicked)
			doc = problem.Of(cause)
		}
	}()
	return problem.Of(err), err
}
