package machine

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/reuse"
	"github.com/usherhq/usher/shard/frame"
)

func TestWhatIsStoredIsLoaded(t *testing.T) {
	dir := t.TempDir()
	for name, to := range map[string]frame.Archive{"memory": archiveIn(""), "file": archiveIn(dir)} {
		var all sync.WaitGroup
		for i := range 50 {
			all.Go(func() {
				want := bytes.Repeat(fmt.Append(nil, "event ", i), 1+i*100)
				s, err := to.Store(want)
				if err != nil {
					t.Errorf("%s: %v", name, err)
					return
				}
				if got, err := s.Load(); err != nil || !bytes.Equal(got, want) {
					t.Errorf("%s: %d bytes of %d, %v", name, len(got), len(want), err)
				}
			})
		}
		all.Wait()
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the folder has %v, %v: a crash would leave them there", left, err)
	}
}

func TestTemporaryArchivesAreEncrypted(t *testing.T) {
	a := (&Archiving{Dir: t.TempDir(), shared: true}).newArchive().(*diskArchive)
	const address = "ann@example.org" // too short to be compressed
	for range 2 {
		s, err := a.Store([]byte(address))
		if err != nil {
			t.Fatal(err)
		}
		if data, err := s.Load(); err != nil || string(data) != address {
			t.Errorf("got %q, %v", data, err)
		}
	}
	file := make([]byte, a.size)
	_, err := a.file.ReadAt(file, 0)
	if err != nil || bytes.Contains(file, []byte(address)) || bytes.Equal(file[:a.size/2], file[a.size/2:]) {
		t.Errorf("the file has %q: %v", file, err)
	}
}

func TestDamageAndFullDisks(t *testing.T) {
	a := archiveIn(t.TempDir())
	s, err := a.Store([]byte("all seats are sold"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := a.file.WriteAt([]byte{1, 2, 3}, 5); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Load(); !errors.Is(err, disk.ErrDamaged) {
		t.Errorf("changed bytes: %v", err)
	}
	if _, err := archiveIn(filepath.Join(t.TempDir(), "missing")).Store(nil); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without a folder: %v", err)
	}
}

func TestOnlyTheLastReadsStayInMemory(t *testing.T) {
	a := archiveIn(t.TempDir())
	a.ForgetParsed()
	parses := 0
	read := func(s frame.Stored) {
		if _, err := s.Parsed(func(data []byte) (any, error) { parses++; return data, nil }); err != nil {
			t.Fatal(err)
		}
	}
	var all []frame.Stored
	for range alwaysKept + 1 {
		s, err := a.Store(make([]byte, cacheBytes))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
		read(s)
	}
	read(all[1])
	if parses != len(all) {
		t.Errorf("one of the last %d was parsed again", alwaysKept)
	}
	read(all[0])
	if parses != len(all)+1 {
		t.Error("the oldest has stayed in memory")
	}
	a.ForgetParsed()
	read(all[0])
	if parses != len(all)+2 {
		t.Error("what was forgotten has stayed in memory")
	}
}

type linkedNight struct{}

func (linkedNight) IsLinked() bool { return true }

func TestASeasonStaysParsedWhileItIsRead(t *testing.T) {
	a := archiveIn("")
	season := make([]frame.Stored, 2*19)
	for i := range season {
		season[i], _ = a.Store(make([]byte, cacheBytes))
	}
	for _, c := range []struct{ minutes, parses int }{{1, len(season)}, {0, 0}, {1, 0}, {2, len(season)}} {
		for range c.minutes {
			a.recent.forgetIdle()
		}
		parses := 0
		for _, s := range season {
			frame.Parsed(s, "", func([]byte) (linkedNight, error) { parses++; return linkedNight{}, nil })
		}
		if parses != c.parses {
			t.Errorf("%+v: %d parses", c, parses)
		}
	}
}

// TestPackingInEachBubble: an engine in memory archives too, also in the tests of an application.
func TestPackingInEachBubble(t *testing.T) {
	reuse.Stop()
	for range 3 {
		synctest.Test(t, func(t *testing.T) {
			if got, err := unpack(pack([]byte("seats"))); err != nil || string(got) != "seats" {
				t.Errorf("unpacked %q, %v", got, err)
			}
		})
	}
}
