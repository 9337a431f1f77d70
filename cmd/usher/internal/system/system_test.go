package system

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

func TestFiguresArePlausible(t *testing.T) {
	if size, err := Memory(); err != nil || size < 100<<20 || size > 1<<48 {
		t.Errorf("Memory: %d, %v", size, err)
	}
	if limit, err := FileLimit(); err != nil || limit < 100 {
		t.Errorf("FileLimit: %d, %v", limit, err)
	}
	if _, err := ReadClock(); errors.Is(err, errors.ErrUnsupported) != (runtime.GOOS != "linux") {
		t.Errorf("ReadClock: %v", err)
	}
}

func TestCPUTimeGrowsWithWork(t *testing.T) {
	start := time.Now()
	before := CPUTime()
	for CPUTime()-before < 20*time.Millisecond {
		if time.Since(start) > time.Minute {
			t.Fatalf("a minute of work took %v", CPUTime()-before)
		}
	}
	if used := CPUTime(); before < 0 || used > time.Minute {
		t.Errorf("the process has used %v, and %v before", used, before)
	}
}

func TestMissingPathIsOnTheFileSystemOfItsParent(t *testing.T) {
	dir := t.TempDir()
	if same, err := SameFileSystem(dir, filepath.Join(dir, "not", "there")); err != nil || !same {
		t.Errorf("%v, %v", same, err)
	}
	if runtime.GOOS == "windows" {
		return // it may have only one volume
	}
	if same, err := SameFileSystem(dir, "/dev"); err != nil || same {
		t.Errorf("/dev: %v, %v", same, err)
	}
}

func TestScratchFileEndsWithClose(t *testing.T) {
	dir := t.TempDir()
	f, err := ScratchFile(dir, "scratch-")
	if err != nil {
		t.Fatal(err)
	}
	err = Preallocate(f, 4)
	_, written := f.WriteAt([]byte("ab"), 1)
	got, read := io.ReadAll(io.NewSectionReader(f, 0, 10))
	if err := errors.Join(err, written, read, f.Close()); err != nil || string(got) != "\x00ab\x00" {
		t.Errorf("read %q, %v", got, err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left %v, %v", left, err)
	}
}

// On Windows, Go reports the mode 0666 for such a file.
func TestPrivateFileIsNotOpenToAnybody(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(path); err != nil || AnybodyReads(info.Mode()) || AnybodyWrites(info.Mode()) {
		t.Errorf("%v, %v", info, err)
	}
}
