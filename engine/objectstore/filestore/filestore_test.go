package filestore_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/filestore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestConformance(t *testing.T) {
	storetest.Run(t, func(t *testing.T) objectstore.Store { return filestore.New(filepath.Join(t.TempDir(), "not", "yet")) })
}

func TestFiles(t *testing.T) {
	dir := t.TempDir()
	old, fresh := filepath.Join(dir, "_tmp", "1"), filepath.Join(dir, "_tmp", "2")
	check(t, errors.Join(os.Mkdir(filepath.Dir(old), 0o700), os.WriteFile(old, nil, 0o600), os.WriteFile(fresh, nil, 0o600)))
	check(t, os.Chtimes(old, time.Time{}, time.Now().Add(-2*time.Hour)))
	s := filestore.New(dir)
	want := []string{"d/a-b", "d/a.b", "d/a/b", "d/a0"}
	for _, name := range want {
		check(t, s.Put(t.Context(), name, nil))
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "_tmp", "*")); !slices.Equal(left, []string{fresh}) {
		t.Errorf("temporary files: %v, want only the one that another process may be writing", left)
	}
	testkit.WantMode(t, filepath.Join(dir, "d/a/b"), 0o600)
	check(t, os.WriteFile(filepath.Join(dir, "d", "a0 (copy)"), nil, 0o600))
	if got := storetest.Names(t, s, "d/"); !slices.Equal(got, want) {
		t.Errorf("listed %v, want %v", got, want)
	}
	check(t, s.Delete(t.Context(), "d/a/b"))
	if _, err := os.Stat(filepath.Join(dir, "d/a")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("an empty directory is left: %v", err)
	}
	for _, name := range []string{"", ".", "../x", "/x", "_tmp/2"} {
		if s.Put(t.Context(), name, nil) == nil {
			t.Errorf("%q was accepted", name)
		}
	}
}
