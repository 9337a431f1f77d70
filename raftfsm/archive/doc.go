// Package archive stores ended events outside of memory, for the state machines.
//
// An archive is a space to swap to, not a second copy that must last: the log and the snapshots have everything, and a start fills
// a new archive from them. So nothing is synced, a crash at any moment loses nothing, and damage is found by checksums and
// repaired by a restart.
package archive
