package raftnet

import (
	"cmp"
	"strconv"

	"github.com/hashicorp/raft"
)

// Server uses a node's id as its address too. The real address is looked up at every dial.
func Server(id string, s raft.ServerSuffrage) raft.Server {
	return raft.Server{Suffrage: s, ID: raft.ServerID(id), Address: raft.ServerAddress(id)}
}

type Address string

func (a Address) Network() string { return "usher" }

func (a Address) String() string { return string(a) }

// LeadsOthers reports whether r, which may be nil, leads a group with several voters.
func LeadsOthers(r *raft.Raft) bool {
	if r == nil || r.State() != raft.Leader {
		return false
	}
	n := 0 // counted here, because this runs for each log entry and Voters allocates
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			n++
		}
	}
	return n > 1
}

// IsOnlyVoter reports whether a node is the only voter, according to its own log.
func IsOnlyVoter(r *raft.Raft, node string) bool {
	voters := Voters(r)
	return len(voters) == 1 && voters[0] == node
}

func Voters(r *raft.Raft) (ids []string) {
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

type Position struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// Compare orders the ends of two logs as voters do.
func (p Position) Compare(other Position) int {
	return cmp.Or(cmp.Compare(p.Term, other.Term), cmp.Compare(p.Index, other.Index))
}

// LastEntry returns the end of r's log, which may be in a snapshot.
func LastEntry(r *raft.Raft) Position {
	stats := r.Stats()
	number := func(key string) uint64 {
		n, _ := strconv.ParseUint(stats[key], 10, 64)
		return n
	}
	if index := number("last_snapshot_index"); index > number("last_log_index") {
		return Position{number("last_snapshot_term"), index}
	}
	return Position{number("last_log_term"), number("last_log_index")}
}
