package continuous

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
)

// This file merges the logs of all Raft groups into one stream that can be cut anywhere. Each entry carries a vector clock: for
// every group, the last entry that its proposer knew to be committed. An entry is emitted only after all of those.

// groupLog is this node's log of one group. *raftfsm.Group implements it.
type groupLog interface {
	Applied() uint64
	CommitIndex() uint64
	ReadEntry(index uint64, l *raft.Log) error
}

// errGap is wrapped if the stream cannot be continued from this node's logs.
var errGap = errors.New("the backup has a gap")

// merger merges the logs of all groups into one stream, in which each entry follows all entries in its vector clock. Those were
// committed before the entry was proposed, so the order has no cycle, and an entry waits only for entries that this node has yet to get.
type merger struct {
	logs  []groupLog // by group
	at    []position // by group: the last entry in the stream
	heads []head     // by group: the next entry, which is not in the stream yet
	// committedUpTo holds, by group, the index up to which this node's log is known to have the committed entries.
	committedUpTo []uint64
}

// head caches a group's next entry. It is stale unless entry.Index follows the group's position in merger.at.
type head struct {
	entry  raft.Log
	causes command.Vector // the entry's vector clock: the entries that must precede it
}

func newMerger(logs []groupLog, at []position) *merger {
	return &merger{logs: logs, at: at, heads: make([]head, len(logs)), committedUpTo: make([]uint64, len(logs))}
}

// advance adds entries to the stream, and calls emit with each. It goes on until the stream includes the vector target, which
// names a committed entry of each group, or until this node lacks an entry that is needed. Every emitted entry was committed
// before target was read. m.at already includes an entry when emit is called with it.
func (m *merger) advance(target command.Vector, emit func(group int, l *raft.Log) error) error {
	limits := make([]uint64, len(m.logs)) // by group: the last entry that may be emitted
	for group, wanted := range target {
		limits[group] = m.certainUpTo(group, wanted)
	}

	// Go round the groups until none makes progress. A group that has to wait for another continues in a later round.
	for moved := true; moved; {
		moved = false
		for group := range m.logs {
			groupMoved, err := m.advanceGroup(group, limits, emit)
			if err != nil {
				return err
			}
			moved = moved || groupMoved
		}
	}
	return nil
}

// advanceGroup emits a group's entries up to its limit. It stops early at an entry that depends on an entry that the stream lacks,
// and raises the limit of that other group towards the missing entry. It reports whether it has emitted an entry or raised a limit.
func (m *merger) advanceGroup(group int, limits []uint64, emit func(group int, l *raft.Log) error) (moved bool, err error) {
	for {
		next, err := m.peek(group, limits[group])
		if err != nil || next == nil {
			return moved, err
		}
		if other := m.unmet(next.causes); other >= 0 {
			if available := m.certainUpTo(other, next.causes[other]); available > limits[other] {
				limits[other] = available
				moved = true
			}
			return moved, nil
		}
		m.at[group].advance(&next.entry)
		if err := emit(group, &next.entry); err != nil {
			return moved, err
		}
		moved = true
	}
}

// certainUpTo returns the highest index, at most p.Index, up to which this node's log certainly holds the committed entries of a
// group. p names an entry that is known to be committed.
//
// The result can be more than the replica has applied. If a leader dies, other groups may act on its last entries, while its
// followers do not know yet that these entries are committed. Without a quorum the followers will never learn it.
func (m *merger) certainUpTo(group int, p command.Position) uint64 {
	m.committedUpTo[group] = max(m.committedUpTo[group], m.logs[group].Applied())

	// If this log has an entry with p's index and term, then by Raft's log matching it has all committed entries up to there.
	if p.Index > m.committedUpTo[group] {
		var l raft.Log
		if m.logs[group].ReadEntry(p.Index, &l) == nil && l.Term == p.Term {
			m.committedUpTo[group] = p.Index
		}
	}
	return min(p.Index, m.committedUpTo[group])
}

// peek returns a group's next entry, or nil if there is none up to the index limit. Raft's own entries, which hold no commands,
// are returned even beyond the limit once they are committed: no replica reports them as applied, yet a snapshot may end with one.
func (m *merger) peek(group int, limit uint64) (*head, error) {
	next := &m.heads[group]
	index := m.at[group].Index + 1
	isBeyondLimit := index > limit

	// Read the entry unless it is cached. Failing to read an entry within the limit means that the stream cannot go on.
	if next.entry.Index != index {
		if isBeyondLimit && index > m.logs[group].CommitIndex() {
			return nil, nil
		}
		if err := next.read(m.logs[group], index); err != nil {
			next.entry = raft.Log{}
			if isBeyondLimit {
				return nil, nil
			}
			return nil, fmt.Errorf("%w: group %d, entry %d: %w", errGap, group, index, err)
		}
	}
	if isBeyondLimit && next.entry.Type == raft.LogCommand {
		return nil, nil
	}
	return next, nil
}

// read loads an entry into the head, with its vector clock if it is a command.
func (h *head) read(log groupLog, index uint64) error {
	h.entry = raft.Log{}
	h.causes = h.causes[:0]
	if err := log.ReadEntry(index, &h.entry); err != nil || h.entry.Type != raft.LogCommand {
		return err
	}
	var known bool
	h.causes, known = command.Causes(h.entry.Data, h.causes)
	if !known {
		return errors.New("it has no vector clock, because a node did not know yet that the cluster was upgraded")
	}
	return nil
}

// unmet returns the first group whose entry in v is not in the stream yet. It returns -1 if the stream includes all of v.
func (m *merger) unmet(v command.Vector) int {
	for group, p := range v[:min(len(v), len(m.at))] {
		if p.Index > m.at[group].Index {
			return group
		}
	}
	return -1
}
