package disk

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inUse, other := errors.New("in use"), errors.New("other")
		for _, c := range []struct {
			busyFor    time.Duration
			then, want error
			takes      time.Duration
		}{{0, nil, nil, 0}, {0, other, other, 0}, {time.Second, nil, nil, time.Second}, {time.Hour, nil, inUse, busyFor}} {
			began := time.Now()
			err := retry(func() error {
				if time.Since(began) < c.busyFor {
					return inUse
				}
				return c.then
			}, func(err error) bool { return err == inUse })
			if took := time.Since(began); err != c.want || took < c.takes || took > c.takes*11/10 {
				t.Errorf("%+v: %v after %v", c, err, took)
			}
		}
	})
}

// On Windows the file cannot be replaced until its reader is done.
func TestReplaceFileBesideAReader(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	if err := ReplaceFile(path, []byte("old"), true); err != nil {
		t.Fatal(err)
	}
	reader, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	replaced := make(chan error, 1)
	go func() { replaced <- ReplaceFile(path, []byte("new"), true) }()
	testkit.Eventually(t, "the new file is written", func() bool {
		written, _ := os.Stat(path + ".new")
		return written != nil && written.Size() > 0 || len(replaced) > 0
	})
	testkit.Close(t, reader)
	if err := <-replaced; err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path); string(got) != "new" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestUnlinkedFilesOfOneName(t *testing.T) {
	dir := t.TempDir()
	var files []*os.File
	for i := range byte(2) {
		f, err := CreateUnlinked(filepath.Join(dir, "swap"))
		if err == nil {
			_, err = f.Write([]byte{i})
		}
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	for i, f := range files {
		var got [1]byte
		if _, err := f.ReadAt(got[:], 0); err != nil || int(got[0]) != i {
			t.Errorf("file %d has %v, %v", i, got, err)
		}
		testkit.Close(t, f)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left: %v, %v", left, err)
	}
}

func TestMissingDirectory(t *testing.T) {
	dir := t.TempDir()
	if fs, err := ReadFileSystem(dir); err != nil || fs.Total == 0 || fs.Free > fs.Total {
		t.Errorf("%+v, %v", fs, err)
	}
	missing := filepath.Join(dir, "missing")
	if _, err := ReadFileSystem(missing); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("its file system: %v", err)
	}
	if err := SyncDir(missing); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("syncing it: %v", err)
	}
}
