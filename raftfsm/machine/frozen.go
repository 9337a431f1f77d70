package machine

import (
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// FreezeAt freezes the state of a paused group for a backup. If the entry at index is not the last one applied, the error wraps
// outcome.ErrPauseEnded.
func (f *FSM) FreezeAt(index uint64) (z *Frozen, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverChange(&err)
	if err := f.HaltedErr(); err != nil {
		return nil, err
	}
	if at := f.applied.Load(); at != index {
		return nil, fmt.Errorf("%w: entry %d came after entry %d", outcome.ErrPauseEnded, at, index)
	}
	m := GroupManifest{Index: index, Time: f.machine.Now(), Digest: HexDigest(f.machine.Digest())}
	return &Frozen{GroupManifest: m, State: f.machine.Freeze()}, nil
}

// GroupManifest describes one group's state in a backup.
type GroupManifest struct {
	Group  int    `json:"group"`
	Index  uint64 `json:"index"` // of the last entry in the state
	Term   uint64 `json:"term"`
	Time   int64  `json:"log_time_ms"`
	Digest string `json:"digest"` // 16 hex digits
}

// Frozen is a group's state at one entry of its log: a cheap copy, which can be written while later entries are applied.
type Frozen struct {
	GroupManifest
	State io.WriterTo
}

// WriteTo writes the group's snapshot, compressed.
func (z *Frozen) WriteTo(w io.Writer) (int64, error) {
	c := &countedWriter{Writer: w}
	err := compress(c, z.State)
	return c.n, err
}

func compress(w io.Writer, state io.WriterTo) (err error) {
	defer recoverFrozen(&err)
	z, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	if _, err := state.WriteTo(z); err != nil {
		return errors.Join(err, z.Close())
	}
	return z.Close()
}

type countedWriter struct {
	io.Writer
	n int64
}

func (w *countedWriter) Write(b []byte) (int, error) {
	n, err := w.Writer.Write(b)
	w.n += int64(n)
	return n, err
}

// Stream returns a reader of the bytes that WriteTo writes. The caller must close it.
func (z *Frozen) Stream() io.ReadCloser { return &frozenStream{z: z} }

// frozenStream needs a goroutine only for Read. io.Copy uses its WriteTo.
type frozenStream struct {
	z    *Frozen        // nil after Close
	pipe *io.PipeReader // nil until the first Read
	done chan struct{}
}

func (s *frozenStream) WriteTo(w io.Writer) (int64, error) {
	if s.z == nil || s.pipe != nil {
		return 0, errors.New("usher: the stream has already been read")
	}
	return s.z.WriteTo(w)
}

func (s *frozenStream) Read(b []byte) (int, error) {
	if s.z == nil {
		return 0, io.ErrClosedPipe
	}
	if s.pipe == nil {
		r, w := io.Pipe()
		s.pipe = r
		s.done = make(chan struct{})
		go func() {
			defer close(s.done)
			_, err := s.z.WriteTo(w)
			_ = w.CloseWithError(err)
		}()
	}
	return s.pipe.Read(b)
}

func (s *frozenStream) Close() error {
	if s.pipe != nil {
		_ = s.pipe.Close()
		<-s.done
	}
	s.z = nil
	s.pipe = nil
	return nil
}
