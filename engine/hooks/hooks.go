// Package hooks is the former webhook API. It is kept for applications that import it.
//
// Deprecated: use [engine.Hook].
package hooks

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/raftfsm/jobs"
)

// The former names of this package.
type (
	AnswerError = webhooks.AnswerError
	Backoff     = webhooks.Backoff
	Gate        = webhooks.Gate
	Hook        = engine.Hook
	Pass        = webhooks.Permit
	Sender      = webhooks.Sender
)

// The limits of a hook; see engine.Hook.
const (
	MaxWait              = webhooks.MaxWait
	DefaultSetAsideAfter = webhooks.DefaultSetAsideAfter
)

// The errors of Sender.Send.
var (
	ErrForbiddenAddress = webhooks.ErrForbiddenAddress
	ErrGone             = webhooks.ErrGone
)

// NewGate returns the gate of a receiver. pause is the backoff while the receiver is down.
func NewGate(pause Backoff) *Gate { return webhooks.NewGate(pause, jobs.New(nil)) }

// NewSender returns a sender for a hook that has passed Check. Each call of Send may take up to timeout.
func NewSender(h Hook, timeout time.Duration) *Sender {
	return webhooks.NewSender(webhooks.Hook(h), timeout)
}

// Unreachable reports whether an error of Send means that no connection was made.
func Unreachable(err error) bool { return webhooks.Unreachable(err) }
