package machine

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// Recovery is what a replica needs to outlive a panic of its state machine. The FSM calls all methods on raft's goroutine,
// except that Panicked may come from a background job.
type Recovery interface {
	NewMachine() Machine
	// Panicked is called before anybody can see that the replica has halted. The state is locked.
	Panicked(*Panic)
	// Applied is called for each entry before anybody can see its effects. The state is locked. An error halts the replica
	// permanently.
	Applied(index uint64) error
	// Rebuild returns the state after the entry at index, made by Replay from a snapshot and the log.
	Rebuild(index uint64) (Machine, error)
	// Resumed is called when a replica that had halted has a state again. It must not block.
	Resumed()
}

// applySkip replaces the state by a replay of the log without the skipped command. Normally the replica has halted at that
// command. A replica whose binary has the bug fixed may have applied it, and must rebuild its state too, to stay equal to the
// others.
func (f *FSM) applySkip(l *raft.Log, skip *command.Skip) error {
	// Halt the replica, if it has not halted yet, and drop its state.
	f.mu.Lock()
	f.HaltQuietly(&Panic{Group: f.group, Index: skip.Index, Cause: "another binary panicked, and the command is being skipped"})
	halted := f.halted.Load()
	if isPermanent := f.Panic() == nil; isPermanent {
		f.mu.Unlock()
		return *halted
	}
	f.discard()
	f.mu.Unlock()
	f.announceReplaced()

	// Rebuild the state without the lock, so that readers get their error at once.
	rebuilt, err := f.recovery.Rebuild(l.Index)

	f.mu.Lock()
	defer f.mu.Unlock()

	// The replica stays halted if the replay panicked at another command, which may be skipped in turn, or if the node is closing.
	if next, ok := errors.AsType[*Panic](err); ok {
		f.recovery.Panicked(next)
		f.halted.CompareAndSwap(halted, new(error(next)))
		return next
	}
	if errors.Is(err, outcome.ErrClosed) {
		return err
	}
	if err == nil {
		err = f.recovery.Applied(l.Index)
	}
	if err != nil {
		return f.haltAt(l, fmt.Errorf("rebuilding the state without a command of entry %d: %w", skip.Index, err))
	}

	f.machine = rebuilt
	f.applied.Store(l.Index)
	f.term.Store(l.Term)
	f.beginAnew()
	return f.HaltedErr()
}

// beginAnew is called, under the lock, after the state was replaced. It ends a halt that a panic has caused.
func (f *FSM) beginAnew() {
	f.Notes.Forget()
	f.noteEvicted()
	f.clock.Applied(f.machine.Now())
	f.bytes.Store(0)

	if halted := f.halted.Load(); f.Panic() != nil && f.halted.CompareAndSwap(halted, nil) {
		f.recovery.Resumed()
		f.signal.raise()
	}
}
