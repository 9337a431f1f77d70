// Package propose writes the commands of many callers to the Raft log of one group. It runs on the group's leader.
//
// A Proposer packs all pending commands into one log entry. A claim that has already lost is refused from committed state,
// without the log: on its caller's goroutine (early.go), or when the next entry is built (refuse.go). That happens only during
// the leader lease, a short time after each commit in which no other node can have become the leader. lease.go explains why such
// a result is as reliable as one from the log.
//
// Begin reading at Proposer.Propose. A request then travels through queue.go, entry.go and flight.go.
package propose
