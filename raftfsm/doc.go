// Package raftfsm runs a node of a cluster on hashicorp/raft: a Node has one replica (Group) of every group. It is internal:
// users see package engine.
//
// # Packages
//
// A command passes through packages command, propose, store and machine: see the flow below. Package directory is the state of
// group 0, and the traffic between nodes is under internal.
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
// Group 0 is the directory, groups 1…n are shard groups. Nodes find each other through package bootstrap. The directory lists the
// nodes and the voters of each group. Its leader plans which nodes vote and lead (planner.go). The leader of each group carries
// the plan out step by step (reconcile.go).
package raftfsm
