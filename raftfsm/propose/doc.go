// Package propose writes the commands of many callers to the log of one group, on the group's leader.
//
// A Proposer packs all pending commands into one log entry. A claim that has already lost is refused from committed state, without
// the log: on its caller's goroutine (EarlyCheck), or when the next entry is made (Proposer.refuseLost). Both ask group.Group.Decided
// under the leader lease. lease.go has the lease check, and explains why such a result is as reliable as one from the log.
//
// Begin reading at Request and at Proposer.Propose.
package propose
