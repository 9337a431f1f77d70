package machine

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard/frame"
)

// Snapshot freezes the present state. Entries are applied as usual while the snapshot is written.
func (f *FSM) Snapshot() (_ raft.FSMSnapshot, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverChange(&err)
	if err := f.HaltedErr(); err != nil {
		return nil, err
	}
	frozen := f.machine.Freeze()
	f.bytes.Store(0)
	return &fsmSnapshot{frozen: frozen, onSnapshot: f.onSnapshot, onCorrupt: f.haltForArchive}, nil
}

// Restore replaces the state by a snapshot's, which resumes a replica that has panicked. On an error the state stays as it was.
func (f *FSM) Restore(in io.ReadCloser) error {
	defer in.Close()

	// Only a halt by a panic can end.
	if err := f.HaltedErr(); err != nil && f.Panic() == nil {
		return err
	}
	if err := f.restore(in); err != nil {
		return fmt.Errorf("group %d: %w: %w", f.group, disk.ErrDamaged, err)
	}
	f.announceReplaced()
	return nil
}

func (f *FSM) restore(in io.Reader) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := Load(in, f.machine); err != nil {
		return err
	}
	f.beginAnew()
	return nil
}

// Load replaces a machine's state by that of a snapshot which Persist has written.
func Load(snapshot io.Reader, m Machine) error {
	z, err := zstd.NewReader(snapshot, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer z.Close()
	return CatchPanic(func() error { return m.Restore(z) })
}

// Persist writes a machine's state as a snapshot, and closes the sink.
func Persist(sink raft.SnapshotSink, m Machine) error {
	return (&fsmSnapshot{frozen: m.Freeze()}).Persist(sink)
}

// fsmSnapshot is called from raft's snapshot goroutine, concurrently with Apply.
type fsmSnapshot struct {
	frozen     io.WriterTo
	onSnapshot func(time.Duration, int64) // may be nil
	onCorrupt  func(error)                // called if an archived event cannot be read; may be nil
}

func (s *fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	begin := time.Now()
	out := &countedWriter{Writer: sink}
	if err := compress(out, s.frozen); err != nil {
		if corrupt, ok := errors.AsType[*frame.ArchiveError](err); ok && s.onCorrupt != nil {
			s.onCorrupt(corrupt)
		}
		_ = sink.Cancel()
		return err
	}
	if err := sink.Close(); err != nil {
		return err
	}
	if s.onSnapshot != nil {
		s.onSnapshot(time.Since(begin), out.n)
	}
	return nil
}

func (s *fsmSnapshot) Release() { s.frozen = nil }
