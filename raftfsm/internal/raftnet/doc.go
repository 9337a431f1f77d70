// Package raftnet carries raft's messages between the nodes and keeps unsafe ones from raft.
//
// A replica is fenced when a fault has cut it off from its group permanently. The leader lease is a short time after each commit
// in which a leader serves from memory, relying on no other leader being elected.
//
// Begin reading at Transport.
package raftnet
