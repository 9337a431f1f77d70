// Package store keeps what raft must not forget: a group's log, its term and vote, and its snapshots.
//
// Open returns the log and the stable store of a group's directory. Raft gets the log through these wrappers:
//
//	raft → AheadLog (a leader sends entries while its own disk writes them)
//	     → WatchedLog (a disk that hangs or fails ends the node)
//	     → SealedLog  (checks every entry that is written or read)
//	     → GapLog     (deletes old entries that an interrupted install has left)
//	     → raft-wal or raft-boltdb
//
// Neither library verifies its own files, so Open does that first: see wal_verify.go and bolt_verify.go.
//
// Begin reading in store.go.
package store
