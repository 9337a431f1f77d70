package backup

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/machine"
)

// This file reads a whole backup, and proves that it is usable. Checksums alone would not do, so the state of each Raft group is
// actually restored in memory, compared with the digest in the manifest, and checked for its invariants. A state may have evicted
// events: past events that are kept as packed blocks. Only Verify checks those too.

// Verify reads a whole backup. It restores the state of every group, one at a time, and checks its digest and all invariants,
// including those of evicted events. Errors in the backup wrap ErrBadBackup, and say where they are. Errors of r are wrapped.
func Verify(r io.Reader) (*Report, error) {
	return verify(r, func(m machine.Machine) error {
		if err := machine.CatchPanic(m.Check); err != nil {
			return fmt.Errorf("%w: %w", ErrBadBackup, err)
		}
		return nil
	})
}

// Report describes the content of a verified backup.
type Report struct {
	Manifest Manifest
	Groups   []GroupTotals
}

// GroupTotals holds the totals of a group's state after the log entry Index.
type GroupTotals struct {
	Group int
	Index uint64
	machine.Totals
}

// Load reads a whole backup, and returns the states of all groups, by number. It checks checksums, digests and invariants, but it
// only copies evicted events, without checking them.
func Load(ctx context.Context, r io.Reader) (m Manifest, states []machine.Machine, err error) {
	m, err = readStates(&ctxReader{ctx, r}, func(_ machine.GroupManifest, state machine.Machine) error {
		states = append(states, state)
		return nil
	})
	return m, states, err
}

// verify reads a whole backup, without checking evicted events, and reports on it. It calls visit with each state, and stops at
// visit's first error.
func verify(r io.Reader, visit func(machine.Machine) error) (*Report, error) {
	var totals []GroupTotals
	manifest, err := readStates(r, func(group machine.GroupManifest, state machine.Machine) error {
		totals = append(totals, GroupTotals{Group: group.Group, Index: group.Index, Totals: machine.TotalsOf(state)})
		return visit(state)
	})
	if err != nil {
		return nil, err
	}
	return &Report{Manifest: manifest, Groups: totals}, nil
}

// readStates reads a whole backup. It verifies every checksum, the digest of every group's state, and the invariants of what is not
// evicted. It calls visit with each state in turn, and stops at visit's first error.
func readStates(r io.Reader, visit func(machine.GroupManifest, machine.Machine) error) (Manifest, error) {
	file := newReader(r)
	manifest := file.manifest()
	shardGroups := len(manifest.Groups) - 1 // all but the directory
	for _, group := range manifest.Groups {
		if file.err != nil {
			break
		}
		file.begin(group.Group)
		state := machine.NewOffline(group.Group, shardGroups)
		if err := machine.CatchPanic(func() error { return restoreState(file, &group, state) }); err != nil {
			return manifest, file.fail("%w", err) // if reading the file has failed, fail returns that earlier error
		}
		if err := visit(group, state); err != nil {
			return manifest, fmt.Errorf("group %d: %w", group.Group, err)
		}
	}
	file.end()
	return manifest, file.err
}

// maxWindow limits the window, in bytes, that a compressed stream can make the decoder allocate.
const maxWindow = 32 << 20

// restoreState restores the current group's snapshot into state, and checks it. If the file itself cannot be read, the caller must
// report file.err and not the returned error.
func restoreState(file *reader, group *machine.GroupManifest, state machine.Machine) error {
	snapshot, err := zstd.NewReader(file, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	if err != nil {
		return err
	}
	defer snapshot.Close()
	if err := state.Restore(snapshot); err != nil {
		return err
	}

	// Nothing may follow the state, neither inside the compressed stream nor after it. The decoder may have stopped before the
	// group's trailer, in which case one more read checks the trailer.
	if extra, err := io.Copy(io.Discard, snapshot); extra > 0 || err != nil {
		return errors.Join(fmt.Errorf("%d bytes follow the state", extra), err)
	}
	if !file.ended {
		if extra, err := file.Read(make([]byte, 1)); extra > 0 || err != io.EOF {
			return errors.Join(errors.New("bytes follow the snapshot"), err)
		}
	}

	// The state must be the one that the manifest describes.
	digest := machine.HexDigest(state.Digest())
	if digest != group.Digest || state.Now() != group.Time {
		return fmt.Errorf("the state has digest %s at %d, but the manifest says %s at %d", digest, state.Now(), group.Digest, group.Time)
	}
	return state.CheckLive()
}

// ctxReader is a reader that fails once its context has ended, so that reading a large backup can be cancelled.
type ctxReader struct {
	ctx context.Context
	r   io.Reader
}

func (r *ctxReader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.r.Read(b)
}
