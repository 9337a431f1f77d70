package disk

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
)

const (
	// defaultReserve covers the next writes of a typical node's groups: a new log segment each, 72 MiB in total, and a
	// snapshot each.
	defaultReserve = 512 << 20
	// reserveShare caps the default reserve, and that of inodes, so that a small file system is not short of space from the beginning.
	reserveShare = 10
	// leastInodes is the reserve of inodes: each group needs one for a segment and three for a snapshot.
	leastInodes = 256

	spaceEvery = time.Second
)

// SpaceStatus reports how much space a node's data directory has.
type SpaceStatus struct {
	Folder string `json:"folder"`
	Free   uint64 `json:"free_bytes"` // what this process may use, as the file system reports it
	Total  uint64 `json:"total_bytes"`
	// Reserve is how much should stay free. With 0 no warning comes before a write fails.
	Reserve uint64 `json:"reserve_bytes"`
	// Problem says what is wrong and what to do, or is "". A node with a problem hands leadership to nodes that have space, if
	// possible.
	Problem string `json:"problem,omitempty"`
}

// Space monitors the free space of a data directory. The file system's numbers can mislead (quotas, copy-on-write), so a write
// that failed on a full disk counts as a problem regardless. It is safe for concurrent use.
type Space struct {
	folder  string
	reserve int64 // see NewSpace
	read    func(folder string) (FileSystem, error)
	log     *slog.Logger

	mu           sync.Mutex
	fs           FileSystem
	shortageText string
	failed       map[string]failedWrite // by what was written
	reported     spaceState
}

type failedWrite struct {
	err   error
	until time.Time
}

// spaceState is what was logged last.
type spaceState uint8

const (
	spaceFine spaceState = iota
	spaceLow
	spaceFailing
)

// NewSpace reads the directory's free space once; Watch keeps reading it. reserve is how many bytes should stay free: 0
// means 512 MiB or a tenth of the file system, whichever is less, and a negative number means none. read replaces
// ReadFileSystem, unless it is nil.
func NewSpace(folder string, reserve int64, read func(folder string) (FileSystem, error), log *slog.Logger) *Space {
	s := &Space{folder: folder, reserve: reserve, read: read, log: log, failed: map[string]failedWrite{}}
	if s.read == nil {
		s.read = ReadFileSystem
	}
	s.refresh()
	return s
}

// Watch reads the free space every second until ctx ends.
func (s *Space) Watch(ctx context.Context) {
	tick := time.NewTicker(spaceEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			s.refresh()
		}
	}
}

func (s *Space) refresh() {
	now, err := s.read(s.folder)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.fs = now
		s.shortageText = s.shortage()
	}
	maps.DeleteFunc(s.failed, func(_ string, f failedWrite) bool { return time.Now().After(f.until) })
	s.report()
}

// shortage returns why there is too little space, or "". It requires s.mu.
func (s *Space) shortage() string {
	want := s.wanted()
	if s.shortageText != "" {
		want += want / 8 // hysteresis, so that the warning does not flap with every file
	}
	fs := &s.fs
	checksInodes := want > 0 && fs.Inodes > 0
	switch {
	case fs.Free < want:
		return fmt.Sprintf("the data directory %s has %s left, but %s should be free: delete other files on its disk, or use a larger disk",
			s.folder, humanize.IBytes(fs.Free), humanize.IBytes(want))
	case checksInodes && fs.FreeInodes < min(leastInodes, fs.Inodes/reserveShare):
		return fmt.Sprintf("the file system of the data directory %s has room for only %d more files: delete some that do not belong to the node", s.folder, fs.FreeInodes)
	}
	return ""
}

// wanted returns the reserve in bytes. It requires s.mu.
func (s *Space) wanted() uint64 {
	switch {
	case s.reserve < 0:
		return 0
	case s.reserve > 0:
		return uint64(s.reserve)
	}
	return min(defaultReserve, s.fs.Total/reserveShare)
}

// NoteWrite records the result of a recurring write. If WhyFull knows why it failed, NoteWrite logs that and returns true. The
// problem lasts for validFor, or until the same write succeeds.
func (s *Space) NoteWrite(what string, err error, validFor time.Duration) (full bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	full = WhyFull(err) != ""
	if full {
		s.failed[what] = failedWrite{err, time.Now().Add(validFor)}
	} else if err == nil {
		delete(s.failed, what)
	}
	s.report()
	return full
}

// report logs changes of the state. It requires s.mu.
func (s *Space) report() {
	now := spaceFine
	switch {
	case len(s.failed) > 0:
		now = spaceFailing
	case s.shortageText != "":
		now = max(s.reported, spaceLow) // stay at spaceFailing, so that nothing is logged until there is enough space
	}
	if now == s.reported {
		return
	}
	s.reported = now
	if now == spaceFine {
		s.log.Info("usher: the data directory has enough free space again", "folder", s.folder, "free", humanize.IBytes(s.fs.Free))
		return
	}
	s.log.Error("usher: " + s.problem())
}

// problem requires s.mu.
func (s *Space) problem() string {
	for what, f := range s.failed {
		return fmt.Sprintf("%s could not be written (%v): %s", what, f.err, s.remedy(WhyFull(f.err)))
	}
	return s.shortageText
}

// remedy requires s.mu.
func (s *Space) remedy(why string) string {
	switch why {
	case ReadOnly:
		return fmt.Sprintf("the file system of the data directory %s is not writable: check the kernel log for the cause, and remount it", s.folder)
	case Quota:
		return fmt.Sprintf("the disk quota of the data directory %s is used up: raise it", s.folder)
	}
	return fmt.Sprintf("the disk of the data directory %s is full, with %s left: free some space", s.folder, humanize.IBytes(s.fs.Free))
}

// Status returns how much space there is now.
func (s *Space) Status() *SpaceStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &SpaceStatus{Folder: s.folder, Free: s.fs.Free, Total: s.fs.Total, Reserve: s.wanted(), Problem: s.problem()}
}

// Explain adds advice to an error that ends the node, if WhyFull knows the reason. It returns other errors
// unchanged.
func (s *Space) Explain(err error) error {
	why := WhyFull(err)
	if why == "" {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Errorf("%w: %s, then start the node again", err, s.remedy(why))
}

// ExplainFull is like Space.Explain, for an error from opening a data directory.
func ExplainFull(folder string, err error) error {
	s := &Space{folder: folder}
	s.fs, _ = ReadFileSystem(folder)
	return s.Explain(err)
}
