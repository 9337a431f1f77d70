package backup

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard/inventory"
)

func newFolder(t *testing.T) NewFolder {
	return NewFolder{Dir: filepath.Join(t.TempDir(), "new"), NodeID: "phoenix", Seed: [32]byte{1}, At: time.Now()}
}

// TestRestoreRefuses proves that Restore writes nothing if the backup or its arguments are invalid.
func TestRestoreRefuses(t *testing.T) {
	t.Parallel()
	raw, _ := smallBackup(t, 1)
	bad := bytes.Clone(raw)
	bad[len(bad)-1] ^= 1
	f := newFolder(t)
	if _, err := f.Restore(t.Context(), bytes.NewReader(bad)); !errors.Is(err, ErrBadBackup) {
		t.Errorf("a corrupt backup: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := f.Restore(ctx, bytes.NewReader(raw)); !errors.Is(err, context.Canceled) || errors.Is(err, ErrBadBackup) {
		t.Errorf("cancelled: %v", err)
	}
	late := f
	late.At = time.Now().Add(200 * 365 * 24 * time.Hour)
	if _, err := late.Restore(t.Context(), bytes.NewReader(raw)); !errors.Is(err, inventory.ErrNoEras) {
		t.Errorf("in two hundred years: %v", err)
	}
	if _, err := os.Stat(f.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("refused, it left a folder: %v", err)
	}
	for name, g := range map[string]NewFolder{
		"no folder": {NodeID: "n"}, "no node": {Dir: f.Dir}, "paper": {Dir: f.Dir, NodeID: "n", LogStore: "paper"},
	} {
		if _, err := g.Restore(t.Context(), bytes.NewReader(raw)); err == nil {
			t.Errorf("%s: restored", name)
		}
	}
	used := newFolder(t)
	if err := os.MkdirAll(filepath.Join(used.Dir, "lost+found"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(used.Dir, "notes.txt"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := used.Restore(t.Context(), bytes.NewReader(raw)); !errors.Is(err, ErrFolderInUse) || !strings.Contains(err.Error(), "notes.txt") {
		t.Errorf("into a folder that is in use: %v", err)
	}
	if err := os.Remove(filepath.Join(used.Dir, "notes.txt")); err != nil {
		t.Fatal(err)
	}
	lock, err := disk.LockDir(used.Dir)
	if err != nil {
		t.Fatal(err)
	}
	var in *disk.DirInUseError
	if _, err := used.Restore(t.Context(), bytes.NewReader(raw)); !errors.As(err, &in) {
		t.Errorf("into a folder that somebody has locked: %v", err)
	}
	if err := lock.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := used.Restore(t.Context(), bytes.NewReader(raw)); err != nil {
		t.Errorf("into an empty folder: %v", err)
	}
}
