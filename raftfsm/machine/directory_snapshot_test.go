package machine

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// fullDirectory returns a directory with charts (one of several chunks, one incomplete), names, events and nodes.
func fullDirectory(t testing.TB, large int) *Directory {
	m := &Directory{Dir: directory.New(4)}
	do := func(c command.Envelope) command.Result {
		t.Helper()
		var out command.Result
		if !m.Apply(m.Advance(m.Now()+1000), &c, &out) || out.Err != nil {
			t.Fatalf("command %d: %v", c.Cmd.Op().Number, out.Err)
		}
		return out
	}
	for i, size := range []int{10, large, 20} {
		data := bytes.Repeat([]byte{byte(i + 1)}, size)
		sum := [32]byte{byte(i + 1)}
		for off := 0; off < size; off += shard.ChunkBytes {
			stop := min(off+shard.ChunkBytes, size)
			if i == 2 {
				stop = 7
			}
			do(command.Envelope{Cmd: &shard.ChartChunk{Sum: sum, Blob: sha256.Sum256(data), Seats: 5, Size: uint32(size), Offset: uint32(off), Data: data[off:stop]}})
		}
	}
	for i, end := range []directory.EndAttempt{{Reason: []byte("taken")}, {Applied: true, Subject: 1}, {Applied: true, Subject: 1}} {
		end.Attempt = directory.Attempt{Key: [16]byte{byte(i + 1)}, Nonce: 1}
		do(command.Envelope{Cmd: &directory.BeginAttempt{Attempt: end.Attempt, Caller: 1}})
		do(command.Envelope{Cmd: &end})
	}
	for _, n := range []byte{1, 2, 1} {
		do(command.Envelope{Cmd: &directory.NameChart{ChartID: "hall", Sum: [32]byte{n}}})
	}
	for i := range 9 {
		series := ""
		if i%3 == 0 {
			series = "tour"
		}
		id := fmt.Sprintf("hall:2026-01-%02d", i+1)
		do(command.Envelope{Cmd: &directory.PlaceEvent{Series: series, ChartID: "hall", Create: shard.CreateEvent{ID: id, Chart: [32]byte{1}, Meta: []byte(id)}}})
		if i%2 == 0 {
			do(command.Envelope{Cmd: &directory.ActivateEvent{EventID: id}})
		}
	}
	do(command.Envelope{Cmd: &directory.CreateCluster{Cluster: directory.ID128{1}, Voters: 3, Members: []directory.Member{{NodeID: "n1", Addr: "a:1", Version: 2}, {NodeID: "n2", Zone: "z", Version: 2}, {NodeID: "n3", ReadReplica: true, Version: 3}}}})
	do(command.Envelope{Cmd: &directory.PutMember{Member: directory.Member{NodeID: "n4", Incarnation: directory.ID128{4}, API: "http://b", Version: 2}}})
	do(command.Envelope{Cmd: &directory.PlaceVoters{Group: 2, Voters: []string{"n1", "n2", "n4"}, Was: m.Dir.Voters(2)}})
	do(command.Envelope{Cmd: &directory.SetMember{NodeID: "n2", State: directory.MemberRemoved}})
	do(command.Envelope{Cmd: &directory.SetMember{NodeID: "n1", State: directory.MemberDraining, Urgent: true}})
	do(command.Envelope{Cmd: &directory.RaiseVersion{Version: 2}})
	for _, id := range []string{"key_a", "key_b"} {
		do(command.Envelope{Cmd: &directory.PutKey{ID: id, Name: "web-shop", Role: "shop", Venues: []string{"hall"}, Secret: [32]byte{id[4]}, Signing: "s", Expires: 1 << 50}})
	}
	do(command.Envelope{Cmd: &directory.RevokeKey{ID: "key_a"}})
	do(command.Envelope{Cmd: &directory.NoteKeyless{At: 7}})
	for _, size := range []int{3, directory.MaxAuditRecord, 5} {
		do(command.Envelope{Cmd: &directory.Audit{Record: bytes.Repeat([]byte{'x'}, min(size, large))}})
		do(command.Envelope{Cmd: &directory.BeginAudit{Share: uint64(size), Routine: size == 5, Action: strings.Repeat("y", min(size, large))}})
	}
	for _, number := range []uint32{2, 4} {
		do(command.Envelope{Cmd: &directory.EndAudit{Number: number, Rejected: number == 2, Result: "z"}})
	}
	return m
}

func directoryBytes(t testing.TB, m *Directory) []byte {
	t.Helper()
	var b bytes.Buffer
	if n, err := m.Freeze().WriteTo(&b); err != nil || n != int64(b.Len()) {
		t.Fatalf("%d of %d bytes, %v", n, b.Len(), err)
	}
	return b.Bytes()
}

func TestDirectorySnapshot(t *testing.T) {
	m := fullDirectory(t, 3*shard.ChunkBytes/2)
	if err := m.Check(); err != nil {
		t.Fatal(err)
	}
	raw := directoryBytes(t, m)
	frozen := m.Freeze()
	back := &Directory{Dir: directory.New(4)}
	if err := back.Restore(bytes.NewReader(raw)); err != nil {
		t.Fatal(err)
	}
	if back.Digest() != m.Digest() || !bytes.Equal(directoryBytes(t, back), raw) {
		t.Error("what was restored is another directory")
	}
	if p := back.Dir.Placement("hall:2026-01-04"); p == nil || p.Active || p.Group != m.Dir.Placement("hall:2026-01-01").Group || string(p.Create.Meta) != p.Create.ID {
		t.Errorf("%+v", p)
	}
	// A frozen state does not change with the directory.
	var out command.Result
	m.Apply(m.Now(), &command.Envelope{Cmd: &directory.ActivateEvent{EventID: "hall:2026-01-02"}}, &out)
	m.Apply(m.Now(), &command.Envelope{Cmd: &directory.NameChart{ChartID: "hall", Sum: [32]byte{2}}}, &out)
	var b bytes.Buffer
	if _, err := frozen.WriteTo(&b); err != nil || !bytes.Equal(b.Bytes(), raw) {
		t.Error("a frozen directory changed")
	}
	if err := (&Directory{Dir: directory.New(5)}).Restore(bytes.NewReader(raw)); !errors.Is(err, shard.ErrBadSnapshot) {
		t.Errorf("into another number of groups: %v", err)
	}
	if err := back.Restore(bytes.NewReader(append(bytes.Clone(raw), 0))); !errors.Is(err, shard.ErrBadSnapshot) {
		t.Errorf("with a byte behind it: %v", err)
	}
}

// TestDirectorySnapshotDamage checks that every flipped byte and every truncation is an error, after which the
// directory is unchanged.
func TestDirectorySnapshotDamage(t *testing.T) {
	t.Parallel()
	raw := directoryBytes(t, fullDirectory(t, 30))
	m := &Directory{Dir: directory.New(4)}
	empty := m.Digest()
	for i := range raw {
		for _, flip := range []byte{1, 0x80, 0xff} {
			raw[i] ^= flip
			if err := m.Restore(bytes.NewReader(raw)); !errors.Is(err, shard.ErrBadSnapshot) {
				t.Fatalf("byte %d flipped by %x: %v", i, flip, err)
			}
			raw[i] ^= flip
		}
		if err := m.Restore(bytes.NewReader(raw[:i])); !errors.Is(err, shard.ErrBadSnapshot) {
			t.Fatalf("cut off at %d: %v", i, err)
		}
	}
	if m.Digest() != empty {
		t.Error("a refused snapshot left something")
	}
}

func FuzzDirectorySnapshot(f *testing.F) {
	m := &Directory{Dir: directory.New(4)}
	f.Add(directoryBytes(f, m))
	f.Add(directoryBytes(f, fullDirectory(f, 30)))
	f.Fuzz(func(t *testing.T, data []byte) {
		m := &Directory{Dir: directory.New(4)}
		if m.Restore(bytes.NewReader(data)) == nil {
			if err := m.Check(); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// TestPlacementCountsDeletedEvents, also after a snapshot, because their tombstones fill a group.
func TestPlacementCountsDeletedEvents(t *testing.T) {
	m := &Directory{Dir: directory.New(2)}
	do := func(c command.Command) (out command.Result) {
		m.Apply(1, &command.Envelope{Cmd: c}, &out)
		return out
	}
	sum := sha256.Sum256([]byte("x"))
	do(&shard.ChartChunk{Sum: sum, Blob: sum, Seats: 1, Size: 1, Data: []byte("x")})
	do(&directory.NameChart{ChartID: "x", Sum: sum})
	assign := func(id, series string) command.Result {
		return do(&directory.PlaceEvent{Series: series, Create: shard.CreateEvent{ID: id, Chart: sum}})
	}
	assign("hall:1", "run")
	m.Dir.RestoreTombstones(directory.Tombstones{Group: 1, Count: shard.MaxEvents - 2})
	if out := assign("hall:2", "run"); out.Err != nil {
		t.Fatal(out.Err)
	}
	do(&directory.RemoveEvent{ID: "hall:2", Placement: m.Dir.Listed("hall:2").Nonce})
	if err := m.Restore(bytes.NewReader(directoryBytes(t, m))); err != nil {
		t.Fatal(err)
	}
	if out := assign("hall:3", "run"); !errors.Is(out.Err, directory.ErrGroupFull) {
		t.Errorf("the series in the full group: %v", out.Err)
	}
	for i := range 3 {
		if out := assign(fmt.Sprint("club:", i), ""); out.Err != nil || out.Number != 2 {
			t.Errorf("another event is in group %d: %v", out.Number, out.Err)
		}
	}
}
