// Package propose writes the commands of many callers to the Raft log of one group of events. It runs on the group's leader.
//
// A Proposer packs all pending commands into one log entry. A claim (a request for seats) that has already lost is refused from
// committed state, without the log: either on its caller's goroutine (early.go), or when the next entry is built (refuse.go). Both
// ask group.Group.Decided whether the state already settles the claim. They do so only during the leader lease, a short time after
// each commit in which no other node can have become the leader. lease.go explains why such a result is as reliable as a result from
// the log.
//
// Begin reading at Proposer.Propose in proposer.go. A request then travels through queue.go, entry.go and flight.go.
package propose
