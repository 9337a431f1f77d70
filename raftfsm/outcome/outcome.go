package outcome

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/raftfsm/internal/peer"
)

// The errors of consensus, beneath the state machine.
var (
	ErrStarting  = errors.New("usher: the node is starting and still applies older log entries")
	ErrNoQuorum  = errors.New("usher: no leader or no majority in time")
	ErrNotLeader = errors.New("usher: another node leads this group")
	ErrClosed    = peer.ErrClosed
	ErrHalted    = errors.New("usher: the replica has halted")
	ErrOverload  = peer.ErrOverload
	// ErrDiverged means that replicas of a group differ, although they have applied the same entries.
	ErrDiverged = errors.New("usher: replicas of a group differ")
	// ErrSkipRefused means that a command that panicked is not skipped, because a replica may have applied it or has not halted at
	// it.
	ErrSkipRefused = errors.New("usher: the command cannot be skipped")
	// ErrPaused means that another caller has already paused the group for a backup.
	ErrPaused = errors.New("usher: the group is already paused")
	// ErrPauseEnded means that the pause ended, or the group's leader lost leadership, before the state was frozen.
	ErrPauseEnded = errors.New("usher: the group's pause has ended")
	// ErrBadBatch means that commands that another node forwarded cannot be read.
	ErrBadBatch = errors.New("the batch of forwarded commands cannot be read")
)

// Fault is the error of a node that cannot go on, e.g. because a write to its disk has failed. It matches ErrHalted, so
// that callers retry at another node, and also its Cause.
type Fault struct{ Cause error }

func (f *Fault) Error() string { return f.Cause.Error() }

func (f *Fault) Unwrap() []error { return []error{ErrHalted, f.Cause} }

// Redacted returns the text for callers outside this process. The cause is for operators: it may name files.
func (*Fault) Redacted() string { return "the node has stopped because of a fault" }

// Outcome says what became of a write that returned an error.
type Outcome string

// The outcomes of a write.
const (
	Applied    Outcome = "applied"
	NotApplied Outcome = "not_applied"
	Unknown    Outcome = "unknown"
)

// Error is a failure of consensus, with what became of the write.
type Error struct {
	Outcome Outcome
	Err     error
}

func (e *Error) Error() string { return fmt.Sprintf("%v (outcome %s)", e.Err, e.Outcome) }

func (e *Error) Unwrap() error { return e.Err }

// Of returns what became of the write that returned err. An error that has no outcome left the state as it
// was.
func Of(err error) Outcome {
	if err == nil {
		return Applied
	}
	var oe *Error
	if errors.As(err, &oe) {
		return oe.Outcome
	}
	return NotApplied
}
