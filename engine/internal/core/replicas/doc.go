// Package replicas finds the replica that serves a request. A cluster's events are divided into groups, each with its own Raft log, and a
// replica is a copy of one group's state. A process has one replica of each group, or several with Config.Replicas. Set chooses among
// them and the other nodes:
//
//   - Reader is the replica to read from, and Leader the one that leads a group.
//   - Propose sends a command to the group's leader, on any node, and waits out elections.
//   - AwaitFreshness waits until Reader is as new as the context's Level asks for.
//   - RetryAfterCatchUp confirms a rejection that may be due to a replica that is behind.
//
// The package works with numbers of groups, commands and states. Start reading at set.go, then
// propose.go, which every claim uses.
//
// [OpenNodes] fills a Set at startup, after it has checked the [Identity] of the data directory.
package replicas
