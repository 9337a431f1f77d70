package store

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestWALTornSeal: the last append of a segment, which seals it, is cut off at various places, as by a full
// disk or a power loss. That append was never acknowledged. The log keeps everything before it, and accepts
// entries at every start.
func TestWALTornSeal(t *testing.T) {
	whole := t.TempDir()
	s := mustOpen(t, whole, WAL)
	mustStore(t, s.Log, testkit.Entries(1, 200, 100))
	testkit.Close(t, s)
	meta := filepath.Join(walDirName, walMetaName)
	before, err := os.ReadFile(filepath.Join(whole, meta))
	if err != nil {
		t.Fatal(err)
	}
	tail := filepath.Join(walDirName, fmt.Sprintf("%020d-%016x.wal", 1, 0))
	old, err := os.ReadFile(filepath.Join(whole, tail))
	if err != nil {
		t.Fatal(err)
	}
	s = mustOpen(t, whole, WAL)
	mustStore(t, NewSealedLog(s.Log, nil, nil), testkit.Entries(201, 100, minSegmentBytes/100))
	testkit.Close(t, s)
	if err := os.WriteFile(filepath.Join(whole, meta), before, 0o600); err != nil { // the rotation never reached the metadata
		t.Fatal(err)
	}
	loseMark(t, whole)
	next := filepath.Join(whole, walDirName, fmt.Sprintf("%020d-%016x.wal", 301, 1))
	if err := os.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	sealed, err := os.ReadFile(filepath.Join(whole, tail))
	if err != nil {
		t.Fatal(err)
	}
	begin := 0
	end := len(sealed)
	for old[begin] == sealed[begin] {
		begin++
	}
	for sealed[end-1] == 0 {
		end--
	}
	for _, where := range []int{begin + 1, begin + 5000, end - 1300, end - 1215, end - 1000, end - 500, end - 20, end - 8, end} {
		t.Run(fmt.Sprintf("%d of %d bytes", where-begin, end-begin), func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(whole)); err != nil {
				t.Fatal(err)
			}
			torn := append([]byte{}, sealed...)
			clear(torn[where:])
			torn = torn[:max(where, minSegmentBytes)] // the file was preallocated only up to minSegmentBytes
			if err := os.WriteFile(filepath.Join(dir, tail), torn, 0o600); err != nil {
				t.Fatal(err)
			}
			last := uint64(200)
			if where == end {
				last = 300
			}
			for range 3 {
				s := mustOpen(t, dir, WAL)
				wantRange(t, s.Log, 1, last)
				mustStore(t, s.Log, testkit.Entries(last+1, 200, minSegmentBytes/300))
				last += 200
				testkit.Close(t, s)
			}
		})
	}
}

// loseMark lets a log's last append look as if a power loss had interrupted it.
func loseMark(t *testing.T, dir string) {
	noError(t, os.Remove(filepath.Join(dir, walDirName, markName)))
}

// lastAppend is a closed log, whose last append has the entries 3 to 6 in the bytes from start to end of the file at path.
type lastAppend struct {
	dir, path  string
	data       []byte
	start, end int
}

// newLastAppend gives entry 3 whole sectors of zeros if zeros is true.
func newLastAppend(t *testing.T, zeros bool) lastAppend {
	a := lastAppend{dir: t.TempDir()}
	a.path = filepath.Join(a.dir, walDirName, fmt.Sprintf("%020d-%016x.wal", 1, 0))
	s := mustOpen(t, a.dir, WAL)
	log := NewSealedLog(s.Log, nil, nil)
	mustStore(t, log, testkit.Entries(1, 2, 10))
	before, err := readSegment(a.path)
	noError(t, err)

	entries := testkit.Entries(2, 5, 200)[1:]
	if zeros {
		entries[0].Data = make([]byte, 3*sectorBytes)
	}
	mustStore(t, log, entries)
	a.data, err = readSegment(a.path)
	noError(t, err, s.Close())
	a.start = len(before)
	a.end = len(a.data)
	return a
}

func (a lastAppend) wantRefusal(t *testing.T, what string, data []byte) {
	t.Helper()
	noError(t, os.WriteFile(a.path, data, 0o600))
	s, err := Open(a.dir, WAL, 0, false)
	if err == nil {
		testkit.Close(t, s)
	}
	if !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), a.path) {
		t.Fatalf("%s: Open returns %v", what, err)
	}
	if now, _ := os.ReadFile(a.path); !bytes.Equal(now, data) {
		t.Fatalf("%s: the file was changed", what)
	}
}

func TestCorruptLastAppendIsRefused(t *testing.T) {
	a := newLastAppend(t, false)
	loseMark(t, a.dir)
	for at := a.start; at < a.end; at++ {
		isNearHeader := at < a.start+2*walFrameHeader || at >= a.end-2*walFrameHeader
		if !isNearHeader && at%7 != 0 {
			continue
		}
		data := bytes.Clone(a.data)
		data[at] ^= 3
		a.wantRefusal(t, fmt.Sprintf("two bits of byte %d", at), data)
	}

	data := bytes.Clone(a.data)
	copy(data[sectorBytes:], bytes.Repeat([]byte("noise"), sectorBytes))
	a.wantRefusal(t, "a sector of other data", data)
}

// Any pair of bits, one of which changes the shape of the append.
func TestCorruptFrameHeaderIsNoTornAppend(t *testing.T) {
	a := newLastAppend(t, false)
	commit := a.end - walFrameHeader
	lastEntry := commit - (commit-a.start)/4
	var headerBits []int
	for bit := range 8 * walFrameHeader {
		headerBits = append(headerBits, 8*a.start+bit, 8*lastEntry+bit, 8*commit+bit)
	}
	for _, first := range headerBits {
		for _, second := range append(slices.Clip(headerBits), 8*a.start+1000, 8*commit-1000) {
			data := bytes.Clone(a.data)
			data[first/8] ^= 1 << (first % 8)
			data[second/8] ^= 1 << (second % 8)
			if first != second && isTorn(data, a.start) {
				t.Fatalf("the bits %d and %d of the append look like a torn write", first-8*a.start, second-8*a.start)
			}
		}
	}
}

func TestZerosInAnEntryExcuseNothingElse(t *testing.T) {
	a := newLastAppend(t, true)
	loseMark(t, a.dir) // as in the log of an earlier release
	for what, at := range map[string]int{"the last entry": a.end - 100, "the checksum": a.end - 1} {
		data := bytes.Clone(a.data)
		data[at] ^= 3
		a.wantRefusal(t, "two bits of "+what, data)
	}
}

func TestCorruptEntryWithZerosIsRefused(t *testing.T) {
	a := newLastAppend(t, true)
	for at := a.start; at < a.start+4*sectorBytes; at += 23 {
		data := bytes.Clone(a.data)
		data[at] ^= 3
		a.wantRefusal(t, fmt.Sprintf("two bits of byte %d", at), data)
	}
}

// Only the last call of StoreLogs is cut short by the power loss.
func TestTornAppendWithZerosIsDropped(t *testing.T) {
	a := newLastAppend(t, true)
	crashed := t.TempDir()
	noError(t, os.CopyFS(crashed, os.DirFS(a.dir)))
	s := mustOpen(t, a.dir, WAL)
	mustStore(t, NewSealedLog(s.Log, nil, nil), []*raft.Log{testkit.Entry(7, strings.Repeat("\x00", 3*sectorBytes)+strings.Repeat("a", 3*sectorBytes))})
	data, err := readSegment(a.path)
	noError(t, err, s.Close())
	clear(data[(len(data)/sectorBytes-2)*sectorBytes:][:sectorBytes])
	noError(t, os.WriteFile(filepath.Join(crashed, walDirName, filepath.Base(a.path)), data, 0o600))

	s = mustOpen(t, crashed, WAL)
	defer testkit.Close(t, s)
	wantRange(t, s.Log, 1, 6)
}

func TestAcknowledgedAppendThatIsZeroedIsRefused(t *testing.T) {
	a := newLastAppend(t, false)
	for what, lost := range map[string][2]int{
		"a sector": {sectorBytes, 2 * sectorBytes}, "its end": {2 * sectorBytes, a.end}, "all of it": {a.start, a.end},
	} {
		data := bytes.Clone(a.data)
		clear(data[lost[0]:lost[1]])
		a.wantRefusal(t, what, data)
	}
}

// A second append begins only once the first is on the disk.
func TestLostSectorBeforeATornAppendIsRefused(t *testing.T) {
	a := newLastAppend(t, false)
	s := mustOpen(t, a.dir, WAL)
	log := NewSealedLog(s.Log, nil, nil)
	mustStore(t, log, []*raft.Log{testkit.Entry(7, strings.Repeat("a", 4*sectorBytes))})
	mustStore(t, log, []*raft.Log{testkit.Entry(8, strings.Repeat("b", 4*sectorBytes))})
	data, err := readSegment(a.path)
	noError(t, err, s.Close())
	loseMark(t, a.dir)
	clear(data[(a.end/sectorBytes+2)*sectorBytes:][:sectorBytes])
	a.wantRefusal(t, "a sector of entry 7", data[:len(data)/sectorBytes*sectorBytes-sectorBytes])
}

func TestAppendThatIsCutShortIsTorn(t *testing.T) {
	a := newLastAppend(t, true)
	for end := a.start + 1; end <= a.end-walFrameHeader; end++ {
		noError(t, os.WriteFile(a.path, a.data[:end], 0o600))
		data, err := readSegment(a.path)
		noError(t, err)
		if !isTorn(data, a.start) {
			t.Fatalf("the first %d of its %d bytes count as corrupt", end-a.start, a.end-a.start)
		}
	}

	// The data of an entry can look like a commit frame.
	for at := a.end - 200; at < a.end-100; at += walFrameHeader {
		data := bytes.Clone(a.data[:at+walFrameHeader])
		littleEndian.PutUint32(data[at:], walFrameCommit)
		if !isTorn(data, a.start) {
			t.Fatalf("an append that is cut after byte %d counts as corrupt", at)
		}
	}
}

func TestTornAppendIsKeptUntilAPurge(t *testing.T) {
	a := newLastAppend(t, false)
	loseMark(t, a.dir)
	torn := a.data[:2*sectorBytes]
	noError(t, os.WriteFile(a.path, torn, 0o600))
	var logged bytes.Buffer
	s, err := Open(a.dir, WAL, 0, false, WithLogger(hclog.New(&hclog.LoggerOptions{Output: &logged, Level: hclog.Warn})))
	noError(t, err)
	defer testkit.Close(t, s)
	wantRange(t, s.Log, 1, 2)

	copies := func() []string {
		paths, _ := filepath.Glob(filepath.Join(a.dir, walDirName, "torn", "*"))
		return paths
	}
	if len(copies()) != 1 {
		t.Fatalf("the copies are %q", copies())
	}
	if kept, _ := os.ReadFile(copies()[0]); !bytes.Equal(kept, torn[a.start:]) || !strings.Contains(logged.String(), copies()[0]) {
		t.Errorf("%d of %d bytes are kept, and the log says %q", len(kept), len(torn)-a.start, &logged)
	}
	noError(t, s.Log.(Purger).Purge(0))
	if len(copies()) != 0 {
		t.Errorf("a purge leaves %q", copies())
	}
}
