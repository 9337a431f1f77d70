package shard

import "github.com/usherhq/usher/shard/frame"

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

func (s *State) readRemovals(f *frame.Reader) frame.Kind {
	s.removals = f.U64()
	f.Done()
	if s.removals == 0 || s.version < RecoveryVersion {
		f.Fail("%d removals in a group of cluster version %d", s.removals, s.version)
	}
	return f.Read()
}
