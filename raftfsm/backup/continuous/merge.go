package continuous

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
)

// This file merges the logs of all Raft groups into one stream that can be cut anywhere. Each entry carries a vector clock: for
// every group, the last entry that its proposer knew to be committed. An entry is emitted only after all of those.

// groupLog is a replica's log; see raftfsm.Group.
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
	heads []head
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

// advance calls emit with each further entry, up to the vector to, or as far as this node can go. Every emitted entry was
// committed before to was read. m.at includes the entry when emit is called.
func (m *merger) advance(to command.Vector, emit func(group int, l *raft.Log) error) error {
	// limit holds, by group, the last entry that may be emitted.
	limit := make([]uint64, len(m.logs))
	// extend raises a limit as far towards p as the log is certain, and reports whether it rose.
	extend := func(group int, p command.Position) bool {
		old := limit[group]
		limit[group] = max(old, m.certainUpTo(group, p))
		return limit[group] > old
	}
	for group, p := range to {
		extend(group, p)
	}

	// Go round the groups until none makes progress. If a group's next entry depends on an entry that the stream lacks, raise the
	// limit of that other group, and come back later.
	for moved := true; moved; {
		moved = false
		for group := range m.logs {
			for {
				h, err := m.peek(group, limit[group])
				if err != nil {
					return err
				}
				if h == nil {
					break
				}
				if other := m.unmet(h.causes); other >= 0 {
					moved = extend(other, h.causes[other]) || moved
					break
				}
				m.at[group].advance(&h.entry)
				if err := emit(group, &h.entry); err != nil {
					return err
				}
				moved = true
			}
		}
	}
	return nil
}

// certainUpTo returns the highest index, at most p.Index, up to which this node's log certainly has the committed entries. That
// can be more than the replica has applied: if a leader dies, others may act on its last entries, while its followers do not know
// yet that those entries are committed. Without a quorum they never will.
func (m *merger) certainUpTo(group int, p command.Position) uint64 {
	m.committedUpTo[group] = max(m.committedUpTo[group], m.logs[group].Applied())
	if p.Index > m.committedUpTo[group] {
		var l raft.Log
		if m.logs[group].ReadEntry(p.Index, &l) == nil && l.Term == p.Term {
			m.committedUpTo[group] = p.Index
		}
	}
	return min(p.Index, m.committedUpTo[group])
}

// peek returns a group's next entry, or nil if there is none up to limit. Committed entries without commands count beyond the limit
// too: no replica reports them as applied, yet a snapshot may end with one.
func (m *merger) peek(group int, limit uint64) (*head, error) {
	h := &m.heads[group]
	index := m.at[group].Index + 1
	if h.entry.Index != index {
		if index > limit && index > m.logs[group].CommitIndex() {
			return nil, nil
		}
		if err := h.read(m.logs[group], index); err != nil {
			h.entry = raft.Log{}
			if index > limit {
				return nil, nil
			}
			return nil, fmt.Errorf("%w: group %d, entry %d: %w", errGap, group, index, err)
		}
	}
	if index > limit && h.entry.Type == raft.LogCommand {
		return nil, nil
	}
	return h, nil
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

// unmet returns a group of which the stream lacks an entry in v, or -1.
func (m *merger) unmet(v command.Vector) int {
	for group, p := range v[:min(len(v), len(m.at))] {
		if p.Index > m.at[group].Index {
			return group
		}
	}
	return -1
}
