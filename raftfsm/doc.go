// Package raftfsm runs a node of a cluster on hashicorp/raft: a Node has one replica (Group) of every group. It is
// internal: users see package engine.
//
// # Where to find what
//
// The log:
//
//	propose    batches the commands of many callers into one entry, and rejects claims that have already lost
//	command    the encoding of entries; the commands belong to their state machines, see shard/opcode
//	store      a group's log, its term and vote, and its snapshots
//	machine    the adapter between raft and a group's state machine
//	outcome    whether a failed write was applied, and errors sent between nodes
//	clock      a group's time, which continues across restarts
//
// The cluster:
//
//	directory  the state of group 0: nodes and their votes, the group of each event, charts, keys, the audit log
//	bootstrap  how nodes find each other, and form or join a cluster
//	peertls    the certificates of nodes
//	internal   traffic between nodes: connections (peer), raft's messages (raftnet), commands for the leader (forward);
//	           and the wait for raft's futures (future)
//	wire       the encoding of that traffic
//	failover   replaces a lost leader sooner than raft would
//
// Backups and operations:
//
//	backup             writes all groups at one moment to a file, and restores data directories from it
//	backup/continuous  a continuous backup in an object store, and point-in-time restore
//	inspect            reads and checks data directories offline
//	jobs               background work: leader-only, timed by the clock, drained by tests
//	telemetry          log lines and spans
//	disk               a data directory: its lock, atomic writes, permissions and free space
//	syserr             what an error number means, on every system
//
// Packages testkit and reuse exist for tests.
//
// # Flow of a command
//
//	Node.Propose → Group.Propose, here or, in one hop, at the node that leads (forward.go)
//	  → propose.Proposer: many callers, one entry → raft.Apply → store (fsync)
//	  → replicated → committed → machine.FSM.ApplyBatch → group.Group.Apply → each caller gets its result
//
// A claim that is already lost may be refused before all these steps, from committed state: see package propose.
//
// # A cluster
//
// Group 0 is the directory, groups 1…n are shard groups. Nodes find each other through package bootstrap. The
// directory lists the nodes and the voters of each group. Its leader plans which nodes vote and lead (planner.go).
// The leader of each group carries the plan out step by step (reconcile.go).
package raftfsm
