package webhooks

import (
	"errors"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/mail"
)

// A mail server that rejects the whole account may do so with an unfamiliar reply, which looks like a "run" of rejected messages.
// But a visitor can cause the same with many wrong addresses. So a long run never stops mail, and only turns its own rejections
// into deferrals.

const (
	// longRun is how many unexplained rejections in a row may mean that the account is rejected.
	longRun = 20
	// codeInLongRun stands in for the reply codes of a long run. In RFC 5321, it is a local error in processing.
	codeInLongRun = 451
)

// rejectionRun counts unexplained rejections between which the mail server has accepted nothing.
type rejectionRun struct {
	length atomic.Int64
	ended  atomic.Bool
}

// isLong accepts a nil r.
func (r *rejectionRun) isLong() bool { return r != nil && r.length.Load() >= longRun }

type rejectionInRun struct {
	*mail.RejectedError
	run *rejectionRun
}

func (e *rejectionInRun) Unwrap() error { return e.RejectedError }

// RejectionRuns follows the results of all mail that a node sends. The zero value is ready, and safe for concurrent use.
type RejectionRuns struct {
	mu      sync.Mutex
	current *rejectionRun // nil after a message was accepted
}

// Note turns the result of mail.Sender.Send into a deferral during a long run. becameLong is true once for each such run.
func (r *RejectionRuns) Note(result error) (becameLong bool, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if result == nil && r.current != nil {
		r.current.ended.Store(true)
		r.current = nil
	}
	rejected, ok := errors.AsType[*mail.RejectedError](result)
	if !ok || !rejected.Unexplained {
		return false, result
	}
	if r.current == nil {
		r.current = new(rejectionRun)
	}
	length := r.current.length.Add(1)
	if length >= longRun && !RetriesMail(rejected.Code) {
		rejected = &mail.RejectedError{Code: codeInLongRun, Reason: "it is one of many in a row: " + rejected.Error(), Unexplained: true}
	}
	return length == longRun, &rejectionInRun{rejected, r.current}
}

func runOf(err error) *rejectionRun {
	if inRun, ok := errors.AsType[*rejectionInRun](err); ok {
		return inRun.run
	}
	return nil
}
