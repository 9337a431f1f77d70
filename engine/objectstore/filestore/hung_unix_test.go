//go:build unix

package filestore_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/objectstore/filestore"
)

// A named pipe without a writer stands in for a file system that does not respond. Windows has none in directories.
func TestHungFileSystem(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "pipe")
	check(t, syscall.Mkfifo(pipe, 0o600))
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if _, err := filestore.New(filepath.Dir(pipe)).Get(ctx, "pipe"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want the context's error", err)
	}
	release, err := os.OpenFile(pipe, os.O_RDWR, 0)
	check(t, err)
	check(t, release.Close())
}
