package continuous

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
)

// groupLog is implemented by *raftfsm.Group.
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
	logs  []groupLog
	at    []position // by group: the last entry in the stream
	heads []head     // by group: the next entry, which is not in the stream yet
	// committedUpTo holds, by group, the index up to which this node's log is known to have the committed entries.
	committedUpTo []uint64
}

// head caches a group's next entry. It is stale unless entry.Index follows the group's position in merger.at.
type head struct {
	entry  raft.Log
	causes command.Vector
}

func newMerger(logs []groupLog, at []position) *merger {
	return &merger{logs: logs, at: at, heads: make([]head, len(logs)), committedUpTo: make([]uint64, len(logs))}
}

// advance emits entries until the stream includes target, which names a committed entry of each group, or until this node lacks a
// needed entry. Every emitted entry was committed before target was read. m.at already includes an entry when emit is called with
// it.
func (m *merger) advance(target command.Vector, emit func(group int, l *raft.Log) error) error {
	limits := make([]uint64, len(m.logs))
	for group, wanted := range target {
		limits[group] = m.certainUpTo(group, wanted)
	}

	// A group that has to wait for another continues in a later round.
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

// advanceGroup emits a group's entries up to its limit. At an entry that depends on one that the stream lacks, it stops and
// raises the other group's limit, which counts as having moved.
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

// certainUpTo returns the highest index, at most that of the committed entry p, up to which this node's log certainly holds a
// group's committed entries. That can be more than the replica has applied: other groups may act on a dead leader's last entries,
// while its followers, without a quorum, never learn that they are committed.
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

// unmet returns the first group whose entry in v is not in the stream yet, or -1.
func (m *merger) unmet(v command.Vector) int {
	for group, p := range v[:min(len(v), len(m.at))] {
		if p.Index > m.at[group].Index {
			return group
		}
	}
	return -1
}
