package machine

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// Replay brings m from the state after the entry from to the state after the entry to, without the commands that the entries in
// between skip. read is called twice for each entry. reached is the last one applied.
//
// After an error m must not be used. The error wraps a *Panic if a command panicked, and outcome.ErrDiverged if m has already
// applied a skipped command.
func Replay(ctx context.Context, group int, m Machine, from, to uint64, read func(index uint64, l *raft.Log) error) (reached uint64, err error) {
	// An error is ignored here, because the second scan stops at the same error, and returns it.
	var skips Skips
	_, _ = scanCommands(ctx, from, to, read, func(l *raft.Log) error {
		skips.Note(l)
		return nil
	})

	for index := range skips {
		if index <= from {
			return from, notSkipped(index)
		}
	}

	reached, err = scanCommands(ctx, from, to, read, NewReplayFSM(group, m, skips).ApplyEntry)

	// The caller has to treat all events as changed anyway.
	m.takeDirty(nil)
	m.takeChanged(nil)
	return reached, err
}

func scanCommands(ctx context.Context, from, to uint64, read func(uint64, *raft.Log) error, do func(*raft.Log) error) (reached uint64, err error) {
	for reached = from; reached < to; reached++ {
		var l raft.Log
		if err := ctx.Err(); err != nil {
			return reached, err
		}
		if err := read(reached+1, &l); err != nil {
			return reached, fmt.Errorf("entry %d: %w", reached+1, err)
		}
		if l.Type != raft.LogCommand {
			continue
		}
		if err := do(&l); err != nil {
			return reached, err
		}
	}
	return reached, nil
}

// Skips maps the index of an entry to the positions, from 1, of the commands that a replay leaves out.
type Skips map[uint64][]uint32

// Note adds the command that l skips, and returns the index of the command's entry, or 0 if it has added nothing. A skip follows
// its command, so a replay notes all entries before it applies the first.
func (s *Skips) Note(l *raft.Log) (index uint64) {
	skip := skipIn(l)
	if skip == nil || slices.Contains((*s)[skip.Index], skip.Position) {
		return 0
	}
	if *s == nil {
		*s = Skips{}
	}
	(*s)[skip.Index] = append((*s)[skip.Index], skip.Position)
	return skip.Index
}

// skipIn returns the skip in an entry, or nil. It ignores a skip that was logged in another term than the one it names, because
// the leader's check that no replica has applied the command may be out of date.
func skipIn(l *raft.Log) *command.Skip {
	if c := command.SkipIn(l.Data); c != nil && l.Type == raft.LogCommand && c.Term == l.Term {
		return c
	}
	return nil
}

func (f *FSM) checkSkipped(l *raft.Log) error {
	if c := skipIn(l); c != nil && !slices.Contains(f.skips[c.Index], c.Position) {
		return f.haltAt(l, notSkipped(c.Index))
	}
	return nil
}

func notSkipped(index uint64) error {
	return fmt.Errorf("%w: a command of entry %d is skipped, but this state has it", outcome.ErrDiverged, index)
}

// NewReplayFSM returns an FSM for ApplyEntry, which needs neither raft nor a proposer.
func NewReplayFSM(group int, m Machine, skips Skips) *FSM {
	halt := func(error) {}
	return NewFSM(FSMConfig{Group: group, Machine: m, Clock: clock.NewLogical(clock.System(), 1), Results: NewResultTable(0), OnHalt: halt, Skips: skips})
}
