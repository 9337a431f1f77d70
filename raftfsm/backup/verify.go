package backup

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/machine"
)

// Verify reads a whole backup. Checksums alone do not prove that it is usable, so Verify restores each group's state in turn, and
// checks its digest and all invariants, including those of evicted events. Errors in the backup wrap ErrBadBackup, and say where
// they are. Errors of r are wrapped.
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

// readStates verifies every checksum and digest, and the invariants of what is not evicted, and calls visit with each state.
func readStates(r io.Reader, visit func(machine.GroupManifest, machine.Machine) error) (Manifest, error) {
	file := newReader(r)
	manifest := file.manifest()
	shardGroups := len(manifest.Groups) - 1
	for _, group := range manifest.Groups {
		if file.err != nil {
			break
		}
		file.begin(group.Group)
		state := machine.NewOffline(group.Group, shardGroups)
		if err := machine.CatchPanic(func() error { return restoreState(file, &group, state) }); err != nil {
			return manifest, file.fail("%w", err) // an earlier error of the file takes precedence
		}
		if err := visit(group, state); err != nil {
			return manifest, fmt.Errorf("group %d: %w", group.Group, err)
		}
	}
	file.end()
	return manifest, file.err
}

// maxWindow limits what a compressed stream can make the decoder allocate, in bytes.
const maxWindow = 32 << 20

// restoreState restores and checks the current group's snapshot. The caller must prefer file.err to the returned error.
func restoreState(file *reader, group *machine.GroupManifest, state machine.Machine) error {
	snapshot, err := zstd.NewReader(file, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	if err != nil {
		return err
	}
	defer snapshot.Close()
	if err := state.Restore(snapshot); err != nil {
		return err
	}

	// Nothing may follow the state, inside the compressed stream or after it. If the decoder has stopped before the group's
	// trailer, one more read checks the trailer.
	if extra, err := io.Copy(io.Discard, snapshot); extra > 0 || err != nil {
		return errors.Join(fmt.Errorf("%d bytes follow the state", extra), err)
	}
	if !file.ended {
		if extra, err := file.Read(make([]byte, 1)); extra > 0 || err != io.EOF {
			return errors.Join(errors.New("bytes follow the snapshot"), err)
		}
	}

	digest := machine.HexDigest(state.Digest())
	if digest != group.Digest || state.Now() != group.Time {
		return fmt.Errorf("the state has digest %s at %d, but the manifest says %s at %d", digest, state.Now(), group.Digest, group.Time)
	}
	return state.CheckLive()
}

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
