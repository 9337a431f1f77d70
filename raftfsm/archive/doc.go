// Package archive stores ended events on disk, for the state machines.
//
// An archive is swap space, not a durable copy: the log and the snapshots contain everything, and a new archive is
// filled from them at startup. Nothing is synced, and a crash loses nothing. Corruption is detected by checksums and
// repaired by a restart.
package archive
