package machine

import (
	"fmt"
	"path"
	"runtime"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/frame"
)

// This file turns a panic of a group's state machine into a halted replica, instead of a crashed process. Every replica applies
// the same log, so the same command would crash all nodes. A halted replica applies no entries and serves no reads, until it
// resumes without that command (resume.go) or a fixed binary replays the log.

// Panic is the error of a replica whose state machine has panicked. It wraps outcome.ErrHalted. It contains none of the command's
// fields and nothing of the state, which may be personal data.
type Panic struct {
	Group int `json:"group"`
	// Index and Term are those of the entry that was being applied; 0 if the panic was in other work on the state.
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	// Position is the position of the command in the entry, from 1, or 0 if the panic was not in a command. Commands is the
	// number of commands in the entry.
	Position uint32 `json:"position"`
	Commands uint32 `json:"commands"`
	Command  string `json:"command"` // its Go type, e.g. "boxoffice.CheckIn"
	Cause    string `json:"cause"`   // the runtime's error or the type of the panic's value, and the function that panicked
	Stack    string `json:"-"`       // functions and lines, without the values of arguments
}

// Location says where the state machine panicked, e.g. "at entry 17, command 2 of 3 (boxoffice.CheckIn)".
func (p *Panic) Location() string {
	switch {
	case p.Index == 0:
		return "outside a log entry"
	case p.Position == 0:
		return fmt.Sprintf("at entry %d, outside its commands", p.Index)
	}
	return fmt.Sprintf("at entry %d, command %d of %d (%s)", p.Index, p.Position, p.Commands, p.Command)
}

// Error leaves out the cause, because buyers see the text.
func (p *Panic) Error() string {
	return fmt.Sprintf("%v: group %d panicked %s", outcome.ErrHalted, p.Group, p.Location())
}

func (*Panic) Unwrap() error { return outcome.ErrHalted }

// describePanic returns the cause and the stack of the panic that its caller has recovered as value. The text of a
// runtime.Error has only types and numbers. Any other value could be made of a buyer's data, so only its type is named.
func describePanic(value any) (cause, stack string) {
	cause = fmt.Sprintf("panic with a value of type %T", value)
	if err, ok := value.(runtime.Error); ok {
		cause = err.Error()
	}

	frames := panickingFrames()
	if len(frames) > 0 {
		cause += ", in " + frames[0]
	}
	return cause, strings.Join(frames, "\n")
}

// panickingFrames lists the function that has panicked and its callers, each as "function (file:line)". It leaves out the frames
// of the runtime.
func panickingFrames() (list []string) {
	const maxFrames = 64
	pcs := make([]uintptr, maxFrames)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)]) // begins with the caller of this function

	// The stack begins with the deferred functions that handle the panic. Skip them, up to the runtime's own panic function.
	call, more := frames.Next()
	for more && call.Function != "runtime.gopanic" {
		call, more = frames.Next()
	}

	for more {
		call, more = frames.Next()
		if !strings.HasPrefix(call.Function, "runtime.") {
			list = append(list, fmt.Sprintf("%s (%s:%d)", path.Base(call.Function), path.Base(call.File), call.Line))
		}
	}
	return list
}

// Panic returns why the replica has halted if that is a panic from which it can resume, and otherwise nil.
func (f *FSM) Panic() *Panic {
	p, _ := f.HaltedErr().(*Panic)
	return p
}

// recoverEntry is deferred while l is applied. After a panic it halts the replica, drops the half-applied state, and sets
// err to the reason.
func (f *FSM) recoverEntry(l *raft.Log, err *error) {
	value := recover()
	if value == nil {
		return
	}
	p := &Panic{Index: l.Index, Term: l.Term, Position: f.position, Commands: f.reader.Head.Count, Command: commandAt(l.Data, f.position)}
	*err = f.haltForPanic(p, value)
	if f.Panic() != nil {
		f.discard()
	}
}

// ViewOrHalt calls do with the machine, for reading. If do panics, the replica halts instead of crashing the process. It is for the
// background work of a leader. Each new leader would repeat that work and panic too, so a crash would take down one node after the
// other.
func (f *FSM) ViewOrHalt(do func(Machine)) (err error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	defer f.recoverChange(&err)
	if err := f.HaltedErr(); err != nil {
		return err
	}
	do(f.machine)
	return nil
}

// recoverChange is deferred while the state is locked for any work other than applying an entry. After a panic it halts the
// replica, and sets err to the reason.
func (f *FSM) recoverChange(err *error) {
	if value := recover(); value != nil {
		*err = f.haltForPanic(&Panic{}, value)
	}
}

// haltForPanic completes p, halts the replica, and returns why it has halted. The caller has recovered value, and still
// holds the lock.
func (f *FSM) haltForPanic(p *Panic, value any) error {
	// A read of an evicted event panics if the archive on disk is corrupt. No command is at fault, so that halt is permanent.
	if corrupt, ok := value.(*frame.ArchiveError); ok {
		f.haltForArchive(corrupt)
		return f.HaltedErr()
	}

	// Only a replica with a Recovery can resume. Its halt is quiet, which means that FSMConfig.OnHalt is not called.
	p.Group = f.group
	p.Cause, p.Stack = describePanic(value)
	if f.recovery == nil {
		f.Halt(fmt.Errorf("%w: %s", p, p.Cause))
	} else {
		f.recovery.Panicked(p)
		f.HaltQuietly(p)
	}
	f.signal.raise() // wakes the waiters, which then see that the replica has halted
	return f.HaltedErr()
}

// commandAt returns the type of an entry's command, or "" for position 0.
func commandAt(entry []byte, position uint32) string {
	var r command.Reader
	var b command.Buffer
	if position == 0 || r.Open(entry) != nil {
		return ""
	}
	for r.Next(&b) {
		if r.At == position {
			return strings.TrimPrefix(fmt.Sprintf("%T", b.Cmd), "*")
		}
	}
	return ""
}

// discard frees the state of a halted replica. The caller holds the lock, on raft's goroutine.
func (f *FSM) discard() {
	f.machine = f.recovery.NewMachine()
	f.reader = command.Reader{}
	f.wanted = nil
	f.unwanted = command.Result{}
	f.replaced = true
	f.bytes.Store(0)
}

// recoverFrozen is deferred while a frozen state, a copy for a snapshot or the archive, is written. Writing it does not change
// the live state, so a panic becomes an error and halts nothing.
func recoverFrozen(err *error) {
	if value := recover(); value != nil {
		cause, _ := describePanic(value)
		*err = fmt.Errorf("usher: the state could not be written: %s", cause)
	}
}

// CatchPanic calls f and turns a panic into an error that wraps disk.ErrDamaged: reading a corrupt state may panic.
func CatchPanic(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: %v", disk.ErrDamaged, p)
		}
	}()
	return f()
}
