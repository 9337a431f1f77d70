// Package raftfsm runs a node of a cluster on hashicorp/raft: a Node has one replica (Group) of every group. It is
// internal: users see package engine.
//
// # Where to find what
//
//	disk       a data directory: its lock, files that outlast a power loss, its free space
//	store      a group's log, its term and vote, and its snapshots
//	clock      a group's time, which goes on across restarts
//	jobs       background work: leader-only, timed by the clock, drained by tests
//	raftnet    raft's transport between nodes
//	failover   replaces a lost leader sooner than raft would
//	wire       the encoding of messages between nodes
//	command    the encoding of log entries; the commands belong to their state machines, see shard/opcode
//	directory  the state of group 0: charts, which event is in which group, the nodes
//	audit      the entries of the audit log, a part of that state
//	machine    the adapter between raft and a group's state machine
//	archive    a file for the events that were evicted from memory
//	unapplied  whether a replica has never applied an entry that panics, so that its command may be skipped
//	outcome    whether a failed write was applied, and errors sent between nodes
//	propose    many callers, one log entry; claims that are refused without the log
//	forward    commands forwarded to the leader, in one hop
//	inspect    reads and checks data directories offline
//	backup     a file with all groups at one moment, and data directories made from it
//	causal     vector clocks: which entries of other groups an entry may depend on
//	ship       a continuous backup in an object store, and its restore to any moment
//	assembly   how nodes find each other, and found or join a cluster
//	health     whether the other nodes are reachable, and when their certificates end
//	logging    writes raft's log lines to slog
//	peer       connections and calls between nodes; peertls has the certificates
//	placement  which nodes vote in a group, and which one leads it
//	tracing    OpenTelemetry spans
//	calmlog    keeps repeated faults from filling the log
//	reuse      pools of values with channels, which must not pass between tests
//	owner      explains errors about file permissions
//	syserr     what an error number means, on every system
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
// Group 0 is the directory, groups 1…n are shard groups. Nodes find each other through package assembly. The
// directory lists the nodes and the voters of each group. Its leader plans which nodes vote and lead (planner.go).
// The leader of each group carries the plan out step by step (reconcile.go).
package raftfsm
