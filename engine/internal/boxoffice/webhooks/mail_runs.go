package webhooks

import (
	"errors"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/mail"
)

// This file detects a "run" of rejected mail. A mail server that rejects the whole account may do so with an unfamiliar reply, so that
// it seems to reject one message after the other. But a visitor can cause the same with many wrong addresses. A long run therefore
// never stops mail: each new message is still tried. The run only turns its own rejections into deferrals, so that those messages are
// retried (mail_waiting.go).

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

// isLong reports whether the run puts the account in doubt. r may be nil.
func (r *rejectionRun) isLong() bool { return r != nil && r.length.Load() >= longRun }

// rejectionInRun is the error of a message that is part of a run.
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

// Note takes the result of mail.Sender.Send, and returns the error to pass on, which is a deferral during a long run. becameLong
// is true once for each long run.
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

// runOf returns the run that an error is part of, or nil.
func runOf(err error) *rejectionRun {
	if inRun, ok := errors.AsType[*rejectionInRun](err); ok {
		return inRun.run
	}
	return nil
}
