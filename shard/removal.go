package shard

import "github.com/usherhq/usher/shard/frame"

// This file counts the commands that have removed personal data from a group. Older log entries and snapshots still contain that
// data, so a node watches the count, and purges these files. A snapshot stores the count in a frame (a record) of its own.

// NoteRemoval records that a command has removed personal data, which older log entries and snapshots still have. It does nothing
// below RecoveryVersion.
func (s *State) NoteRemoval() {
	if s.version >= RecoveryVersion {
		s.removals++
	}
}

// Removals counts the calls of NoteRemoval. When the count has grown, a node purges the group's files on disk. Read-only.
func (s *State) Removals() uint64 { return s.removals }

func writeRemovals(f *frame.Writer, removals uint64) {
	if removals > 0 {
		f.Begin(frameRemovals)
		f.U64(removals)
		f.End()
	}
}

// readRemovals reads the count, whose frame has already been read, and returns the kind of the next frame.
func (s *State) readRemovals(f *frame.Reader) frame.Kind {
	s.removals = f.U64()
	f.Done()
	if s.removals == 0 || s.version < RecoveryVersion {
		f.Fail("%d removals in a group of cluster version %d", s.removals, s.version)
	}
	return f.Read()
}
