// Package raftnet carries raft's messages between the nodes and keeps unsafe ones from raft. Transport wraps raft's own network
// transport. Its filter (filter.go) rejects messages that would make raft panic, or store what it cannot read. Fence cuts off a
// replica that cannot go on. A replica withholds its vote while a leader may have a lease, a short time in which the leader serves
// from memory without asking the other nodes (votes.go). InstallWatch detects a replica that receives one snapshot after another
// and makes no progress.
//
// Begin reading at Transport in transport.go.
package raftnet
