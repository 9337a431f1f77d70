package continuous

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io/fs"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/machine/faulty"
	"github.com/usherhq/usher/shard"
)

// written is a store that a test fills by hand, with one run of a directory and one group. Segment n has the time of second n.
type written struct {
	Store   // a restore does not write
	objects map[string][]byte
}

const testRun = checkpointID("0000000001-aaaaaaaa")

func second(n uint64) time.Time { return time.Unix(1_800_000_000+int64(n), 0).UTC() }

// newWritten returns a store with an empty checkpoint, and segment 1 by writer a with entry 1.
func newWritten() *written {
	w := &written{objects: map[string][]byte{}}
	w.add(checkpointName{testRun, second(1)}.String(), manifest{Run: testRun, From: 1, Through: 1, Writer: "a", Groups: make([]base, 2)}, nil)
	w.segment(1, "a", "a", 1, entryOf(&shard.Tick{}))
	return w
}

func entryOf(c command.Command) []byte {
	return command.End(command.AppendCommand(command.Begin(nil), &command.Envelope{Cmd: c}), command.Head{Count: 1})
}

func (w *written) add(name string, header any, payload []byte) {
	text, _ := json.Marshal(header)
	w.objects[name] = (&object{name: name, header: text, payload: payload}).encode(nil)
}

// segment adds a segment with entries of group 1 from the index first on.
func (w *written) segment(seq uint64, writer, previous string, first uint64, entries ...[]byte) {
	payload := appendTime(nil, second(seq))
	for i, data := range entries {
		payload = appendEntry(payload, 1, &raft.Log{Index: first + uint64(i), Term: 1, Data: data})
	}
	to := []position{{}, {Index: first + uint64(len(entries)) - 1}}
	w.add(segmentName{testRun, seq, second(seq), writer, previous}.String(), segmentHeader{To: to}, payload)
}

func (w *written) Get(_ context.Context, name string) ([]byte, error) {
	if data, ok := w.objects[name]; ok {
		return data, nil
	}
	return nil, fs.ErrNotExist
}

func (w *written) List(_ context.Context, dir string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		for _, name := range slices.Sorted(maps.Keys(w.objects)) {
			if strings.HasPrefix(name, dir) && !yield(name, nil) {
				return
			}
		}
	}
}

func wantIndex(t *testing.T, src Source, index uint64, partial bool) {
	t.Helper()
	if s, err := Load(t.Context(), src); err != nil || s.Indexes[1] != index || s.Partial != partial {
		t.Errorf("got %+v, %v; want entry %d, partial: %v", s, err, index, partial)
	}
}

func TestSkipInALaterSegment(t *testing.T) {
	w := newWritten()
	w.segment(2, "a", "a", 2, entryOf(faulty.NewBug().Hold(0, 0)))
	if _, err := Load(t.Context(), Source{Store: w}); !errors.Is(err, backup.ErrBadBackup) || !strings.Contains(err.Error(), stamp(second(1))) {
		t.Errorf("without the skip: %v", err)
	}
	wantIndex(t, Source{Store: w, AllowPartial: true}, 1, true)
	w.segment(3, "a", "a", 3, (&command.Skip{Index: 2, Position: 1, Term: 1}).Entry(0))
	wantIndex(t, Source{Store: w}, 3, false)
	wantIndex(t, Source{Store: w, At: second(2)}, 2, false)
}

// With a fixed binary nothing stops the replay at the skipped command.
func TestSkipOfAFixedCommand(t *testing.T) {
	w := newWritten()
	bug := faulty.NewBug()
	bug.SetFixed(true)
	blob := []byte("chart")
	sum := sha256.Sum256(blob)
	w.segment(2, "a", "a", 2, entryOf(&shard.ChartChunk{Sum: sum, Blob: sum, Seats: 2, Size: uint32(len(blob)), Data: blob}),
		entryOf(&shard.CreateEvent{ID: "a:2026-01-01", Chart: sum}), entryOf(bug.Hold(0, 0)))
	wantHeld := func(want int) {
		t.Helper()
		s, err := Load(t.Context(), Source{Store: w})
		if err != nil {
			t.Fatal(err)
		}
		if held := int(s.Machines[1].(*machine.Seats).State.Event(0).Counts().Held); held != want {
			t.Errorf("%d seats are held, want %d", held, want)
		}
	}
	wantHeld(1)
	w.segment(3, "a", "a", 5, (&command.Skip{Index: 4, Position: 1, Term: 1}).Entry(0))
	wantHeld(0)
}

// TestTwoWritersFork: after a failover, the old shipper's last upload and checkpoint arrive although b has continued without them.
func TestTwoWritersFork(t *testing.T) {
	for _, old := range []string{"a", "c"} { // before and after b in a list
		w := newWritten()
		tick := entryOf(&shard.Tick{})
		w.segment(2, old, "a", 2, tick, tick, tick)
		w.add(checkpointName{newCheckpointID(2), second(2)}.String(), manifest{Run: testRun, From: 2, Through: 2, Writer: old, Groups: make([]base, 2)}, nil)
		w.segment(2, "b", "a", 2, tick)
		w.segment(3, "b", "b", 3, tick, tick, tick)
		wantIndex(t, Source{Store: w}, 5, false)
		wantIndex(t, Source{Store: w, At: second(2)}, 2, false)
	}
}

func TestEveryChangedByteIsFound(t *testing.T) {
	for name, data := range newWritten().objects {
		for i := range data {
			flipped := slices.Clone(data)
			flipped[i] ^= 0x10
			for _, bad := range [][]byte{flipped, data[:i]} {
				if _, err := decodeObject(name, bad); !isBad(err) {
					t.Fatalf("%s, byte %d: %v", name, i, err)
				}
			}
		}
		if _, err := decodeObject(name+"0", data); !isBad(err) {
			t.Errorf("%s under another name: %v", name, err)
		}
	}
}
