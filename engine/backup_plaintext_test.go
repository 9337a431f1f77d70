package engine_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

// remoteBackup returns a configuration whose store does not say that it is local.
func remoteBackup(dir string, store objectstore.Store, b engine.ContinuousBackup) engine.Config {
	b.Store = struct{ objectstore.Store }{store}
	b.Interval = 10 * time.Millisecond
	return engine.Config{Dir: dir, Groups: 1, Backup: &b}
}

func flushAndClose(t *testing.T, e *engine.Engine) {
	t.Helper()
	noError(t, e.Admin().FlushBackup(t.Context()))
	noError(t, e.Close())
}

func storeIsDown(context.Context, storetest.Op, string) error { return errors.New("down") }

func TestRemoteBackupMustBeEncrypted(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	store := new(storetest.Memory)
	plain := remoteBackup(dir, store, engine.ContinuousBackup{})
	wantInvalid(t, "an empty location", errOf(engine.Open(t.Context(), plain)), "Backup.Encrypt")
	wantIs(t, "the data directory", errOf(os.Stat(dir)), os.ErrNotExist)

	seal := func(plain []byte) ([]byte, error) { return slices.Concat([]byte("sealed"), plain), nil }
	flushAndClose(t, start(t, remoteBackup(dir, store, engine.ContinuousBackup{Encrypt: seal})))
	wantInvalid(t, "an encrypted location", errOf(engine.Open(t.Context(), plain)), "Backup.Encrypt")
}

func TestPlaintextBackupContinues(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	store := new(storetest.Memory)
	flushAndClose(t, start(t, remoteBackup(dir, store, engine.ContinuousBackup{Plaintext: true})))

	plain := remoteBackup(dir, store, engine.ContinuousBackup{})
	e, _ := open(t, plain)
	flushAndClose(t, e)

	store.SetFault(storeIsDown)
	e = start(t, plain)
	newEvent(t, e, "2099-06-01")
	store.SetFault(nil)
	flushAndClose(t, e)
}

func TestStoreThatWasDownGetsNoPlaintext(t *testing.T) {
	t.Parallel()
	store := new(storetest.Memory)
	store.SetFault(storeIsDown)
	e, _ := open(t, remoteBackup(t.TempDir(), store, engine.ContinuousBackup{}))
	store.SetFault(nil)
	eventually(t, "the refusal", func() bool { return strings.Contains(e.BackupStatus().Error, "--backup-public-key") })
	if names := store.Names(""); len(names) > 0 {
		t.Errorf("uploaded %q", names)
	}
}
