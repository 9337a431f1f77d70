package raftnet

import (
	"cmp"
	"strconv"

	"github.com/hashicorp/raft"
)

// This file names the nodes in a group's Raft configuration, and answers questions about a running Raft: who votes, and where its
// log ends.

// Server returns a node's entry in a group's configuration. The id also serves as the address: the node's
// present address is looked up at every dial.
func Server(id string, s raft.ServerSuffrage) raft.Server {
	return raft.Server{Suffrage: s, ID: raft.ServerID(id), Address: raft.ServerAddress(id)}
}

// Address is a node's id, used as its address in raft.
type Address string

// Network implements net.Addr.
func (a Address) Network() string { return "usher" }

// String is the node's id.
func (a Address) String() string { return string(a) }

// LeadsOthers reports whether r leads a group with more voters than one, so that it cannot commit anything alone. r
// is nil while the replica starts.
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

// IsOnlyVoter reports whether a node is the only one that votes, according to its own log.
func IsOnlyVoter(r *raft.Raft, node string) bool {
	voters := Voters(r)
	return len(voters) == 1 && voters[0] == node
}

// Voters returns the ids of the nodes that vote, according to r's own log.
func Voters(r *raft.Raft) (ids []string) {
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

// Position identifies an entry of a log.
type Position struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// Compare orders the ends of two logs as voters do: they reject a candidate whose log ends before their own.
func (p Position) Compare(other Position) int {
	return cmp.Or(cmp.Compare(p.Term, other.Term), cmp.Compare(p.Index, other.Index))
}

// LastEntry returns the end of r's log, which may be in a snapshot.
func LastEntry(r *raft.Raft) Position {
	stats := r.Stats()
	number := func(key string) uint64 {
		n, _ := strconv.ParseUint(stats[key], 10, 64) // Raft has formatted it
		return n
	}
	if index := number("last_snapshot_index"); index > number("last_log_index") {
		return Position{number("last_snapshot_term"), index}
	}
	return Position{number("last_log_term"), number("last_log_index")}
}
