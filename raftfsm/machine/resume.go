package machine

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file resumes a replica that has halted because a command panicked. An operator logs an entry that skips the command. When
// the FSM reaches that entry, it throws its state away, and rebuilds it from a snapshot and the log, without the command.

// Recovery is what a replica needs to outlive a panic of its state machine. The FSM calls all methods on raft's goroutine,
// except that Panicked may come from a background job.
type Recovery interface {
	// NewMachine returns an empty machine.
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

// applySkip applies the entry l, which holds skip: it replaces the state by a replay of the log without the skipped command.
// Normally the replica has halted at that command. The exception is a replica whose binary has the bug fixed: it may have applied
// the command before l arrived. It must rebuild its state too, so that it stays equal to the others.
func (f *FSM) applySkip(l *raft.Log, skip *command.Skip) error {
	// Halt the replica, if it has not halted yet, and drop its state. A permanent halt stays.
	f.mu.Lock()
	f.HaltQuietly(&Panic{Group: f.group, Index: skip.Index, Cause: "another binary panicked, and the command is being skipped"})
	halted := f.halted.Load()
	if isPermanent := f.Panic() == nil; isPermanent {
		f.mu.Unlock()
		return *halted
	}
	f.discard() // replaces the machine by an empty one
	f.mu.Unlock()
	f.announceReplaced() // tells the FSM's listeners that any event may have changed

	// Rebuild the state without the lock, so that readers get their error at once.
	rebuilt, err := f.recovery.Rebuild(l.Index)

	f.mu.Lock()
	defer f.mu.Unlock()

	// The replica stays halted if the replay panicked at another command, which the operator may skip in turn, or if the node is
	// closing. Any other error halts the replica permanently.
	if next, ok := errors.AsType[*Panic](err); ok {
		f.recovery.Panicked(next)
		f.halted.CompareAndSwap(halted, new(error(next))) // unless a permanent halt has come meanwhile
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

	// Resume with the new state.
	f.machine = rebuilt
	f.applied.Store(l.Index)
	f.term.Store(l.Term)
	f.beginAnew()
	return f.HaltedErr()
}

// beginAnew is called after the state was replaced. It resumes a replica that had panicked. The caller holds the lock.
func (f *FSM) beginAnew() {
	// Reset what described the old state: its digests, the set of evicted events, its time, and the bytes since the snapshot.
	f.Notes.Forget()
	f.noteEvicted()
	f.clock.Applied(f.machine.Now())
	f.bytes.Store(0)

	// End a halt that a panic has caused. Any other halt is permanent.
	if halted := f.halted.Load(); f.Panic() != nil && f.halted.CompareAndSwap(halted, nil) {
		f.recovery.Resumed()
		f.signal.raise() // wakes the goroutines that wait for an entry to be applied
	}
}
