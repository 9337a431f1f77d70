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

// Panic is the error of a replica whose state machine has panicked. The replica halts instead of crashing the process, because
// the same command would crash all nodes. It stays halted until the command is skipped, or a fixed binary replays the log.
//
// A Panic wraps outcome.ErrHalted. It contains none of the command's fields and nothing of the state, which may be personal data.
type Panic struct {
	Group int `json:"group"`
	// Index and Term are those of the entry that was being applied; 0 if the panic was in other work on the state.
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	// Position is the position of the command in the entry, from 1, or 0 if the panic was not in a command. Commands is the
	// number of commands in the entry.
	Position uint32 `json:"position"`
	Commands uint32 `json:"commands"`
	Command  string `json:"command"`
	Cause    string `json:"cause"` // the runtime's error or the type of the panic's value, and the function that panicked
	Stack    string `json:"-"`     // without the values of arguments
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

// describePanic describes the panic that its caller has recovered. It quotes only a runtime.Error, whose text has only types and
// numbers. Any other value could be made of a buyer's data, so only its type is named.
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

func panickingFrames() (list []string) {
	const maxFrames = 64
	pcs := make([]uintptr, maxFrames)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])

	// Skip the deferred functions that handle the panic.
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

// ViewOrHalt is like View, but if do panics, the replica halts instead of crashing the process. It is for a leader's background
// work, which each new leader would repeat, so that a crash would take down one node after the other.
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

// recoverChange is deferred while the state is locked for any work other than applying an entry.
func (f *FSM) recoverChange(err *error) {
	if value := recover(); value != nil {
		*err = f.haltForPanic(&Panic{}, value)
	}
}

// haltForPanic requires that the caller still holds the lock.
func (f *FSM) haltForPanic(p *Panic, value any) error {
	// No command is at fault if the archive is corrupt, so that halt is permanent.
	if corrupt, ok := value.(*frame.ArchiveError); ok {
		f.haltForArchive(corrupt)
		return f.HaltedErr()
	}

	p.Group = f.group
	p.Cause, p.Stack = describePanic(value)
	if f.recovery == nil {
		f.Halt(fmt.Errorf("%w: %s", p, p.Cause))
	} else {
		f.recovery.Panicked(p)
		f.HaltQuietly(p)
	}
	f.signal.raise()
	return f.HaltedErr()
}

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

// recoverFrozen turns a panic into an error and halts nothing, because writing a frozen state does not change the live one.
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
