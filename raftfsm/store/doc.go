// Package store keeps what raft must not forget: the log, the term and vote, and the snapshots. Each group has a directory of its own.
//
// Open returns a group's log and its stable store, which holds the term and vote. Raft gets the log through these wrappers:
//
//	raft → AheadLog (a leader sends entries while its own disk writes them)
//	     → WatchedLog (a disk that hangs or fails ends the node)
//	     → SealedLog  (checks every entry that is written or read)
//	     → GapLog     (deletes old entries that a crash has left after a snapshot from the leader)
//	     → raft-wal or raft-boltdb
//
// Neither library verifies its own files, so Open does that first: see wal_verify.go and bolt_verify.go.
//
// Begin reading at Open.
package store
