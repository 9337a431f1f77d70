package store

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// flakyLog damages one entry when it is read, or fails to read it.
type flakyLog struct {
	raft.LogStore
	at     uint64
	change func(*raft.Log) error
}

func (f *flakyLog) GetLog(i uint64, l *raft.Log) error {
	if err := f.LogStore.GetLog(i, l); err != nil {
		return err
	}
	if i != f.at {
		return nil
	}
	l.Data = append([]byte(nil), l.Data...)
	return f.change(l)
}

var errIO = errors.New("input/output error")

// damages has what a disk can do to an entry.
var damages = map[string]func(*raft.Log) error{
	"data bit": func(l *raft.Log) error { l.Data[0] ^= 1; return nil },
	"term":     func(l *raft.Log) error { l.Term ^= 1 << 40; return nil },
	"type":     func(l *raft.Log) error { l.Type = raft.LogNoop; return nil },
	"index":    func(l *raft.Log) error { l.Index++; return nil },
	"another": func(l *raft.Log) error {
		*l = *testkit.Entry(4, "a whole entry, misdirected")
		l.Extensions = Seal(l)
		return nil
	},
	"seal lost":     func(l *raft.Log) error { l.Extensions = nil; return nil },
	"seal bit":      func(l *raft.Log) error { l.Extensions = []byte{1, 0, 0, 0, 0}; return nil },
	"read error":    func(*raft.Log) error { return errIO },
	"decoder panic": func(l *raft.Log) error { n := -len(l.Data); l.Data = l.Data[n:]; return nil },
}

func fiveEntries(t *testing.T) raft.LogStore {
	t.Helper()
	inner := raft.NewInmemStore()
	v := NewSealedLog(inner, testkit.CheckSum, nil)
	for i := range uint64(5) {
		if err := v.StoreLog(testkit.Entry(i+1, fmt.Sprint("seat ", i))); err != nil {
			t.Fatal(err)
		}
	}
	return inner
}

func TestVerifiedLogBeforeStart(t *testing.T) {
	for name, change := range damages {
		t.Run(name, func(t *testing.T) {
			bad := &flakyLog{fiveEntries(t), 3, change}
			v := NewSealedLog(bad, testkit.CheckSum, func(err error) { t.Errorf("fenced at the start: %v", err) })
			for i := range uint64(5) {
				var l raft.Log
				err := v.GetLog(i+1, &l)
				if i+1 != 3 && err != nil {
					t.Errorf("entry %d: %v", i+1, err)
				}
				if i+1 == 3 && (!errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), "entry 3")) {
					t.Errorf("the corrupt entry: %v", err)
				}
			}
			if err := v.VerifyAll(context.Background()); !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), "entry 3") {
				t.Errorf("VerifyAll: %v", err)
			}
		})
	}
}

func TestVerifiedLogAfterStart(t *testing.T) {
	for name, change := range damages {
		t.Run(name, func(t *testing.T) {
			inner := fiveEntries(t)
			var fences []error
			v := NewSealedLog(&flakyLog{inner, 3, change}, testkit.CheckSum, func(err error) { fences = append(fences, err) })
			v.Started()
			for range 2 {
				var l raft.Log
				if err := v.GetLog(3, &l); err != nil {
					t.Fatalf("Raft panics on this: %v", err)
				}
			}
			if len(fences) != 1 || !strings.Contains(fences[0].Error(), "entry 3") {
				t.Fatalf("fences: %v", fences)
			}
			// Raft may now believe that the last entries conflict.
			if err := v.DeleteRange(3, 5); err == nil {
				t.Error("deleted behind the fence")
			}
			if err := v.StoreLog(testkit.Entry(6, "x")); err == nil {
				t.Error("stored behind the fence")
			}
			wantRange(t, inner, 1, 5)
		})
	}
}

func TestVerifiedLogMiss(t *testing.T) {
	v := NewSealedLog(fiveEntries(t), testkit.CheckSum, func(err error) { t.Errorf("fenced: %v", err) })
	v.Started()
	if err := v.GetLog(9, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
		t.Fatalf("Raft sends a snapshot on ErrLogNotFound alone: %v", err)
	}
}

func TestVerifiedLogStore(t *testing.T) {
	inner := raft.NewInmemStore()
	v := NewSealedLog(inner, testkit.CheckSum, nil)
	bad := testkit.Entry(2, "two")
	bad.Data[0] ^= 4
	if err := v.StoreLogs([]*raft.Log{testkit.Entry(1, "one"), bad}); !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), "entry 2") {
		t.Fatalf("a bad sum: %v", err)
	}
	moved := testkit.Entry(1, "one")
	moved.Extensions = Seal(testkit.Entry(2, "one"))
	if err := v.StoreLog(moved); !errors.Is(err, disk.ErrDamaged) {
		t.Fatalf("another entry's seal: %v", err)
	}
	if last, err := inner.LastIndex(); last != 0 || err != nil {
		t.Fatalf("%d entries got in, %v", last, err)
	}
	conf := &raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: []byte("not ours to check")}
	if err := v.StoreLog(conf); err != nil || CheckSeal(conf) != nil {
		t.Fatalf("a configuration: %v, seal %x", err, conf.Extensions)
	}
}

func TestVerifyAllTerms(t *testing.T) {
	inner := raft.NewInmemStore()
	v := NewSealedLog(inner, nil, nil)
	for i, term := range []uint64{1, 3, 2} {
		if err := v.StoreLog(&raft.Log{Index: uint64(i + 1), Term: term, Type: raft.LogNoop}); err != nil {
			t.Fatal(err)
		}
	}
	if err := v.VerifyAll(context.Background()); !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), "entry 3") {
		t.Fatalf("a term that falls: %v", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := v.VerifyAll(ctx); !errors.Is(err, context.Canceled) {
		t.Fatalf("cancelled: %v", err)
	}
}

type monotonicStore struct{ raft.LogStore }

func (monotonicStore) IsMonotonic() bool { return true }

func TestWrappersForwardMonotonic(t *testing.T) {
	for _, want := range []bool{true, false} {
		inner := raft.LogStore(raft.NewInmemStore())
		if want {
			inner = monotonicStore{inner}
		}
		w := NewWatchedLog(NewSealedLog(inner, nil, nil), nil)
		defer testkit.Close(t, w)
		if got := isMonotonic(w); got != want {
			t.Errorf("monotonic %v, want %v", got, want)
		}
	}
}

// A gap is damage in a store that allows none. In other stores Raft leaves gaps itself.
func TestVerifyAllGap(t *testing.T) {
	inner := raft.NewInmemStore()
	v := NewSealedLog(inner, nil, nil)
	for _, i := range []uint64{1, 2, 4} {
		if err := v.StoreLog(&raft.Log{Index: i, Term: 1, Type: raft.LogNoop}); err != nil {
			t.Fatal(err)
		}
	}
	if err := v.VerifyAll(context.Background()); err != nil {
		t.Errorf("with gaps: %v", err)
	}
	v = NewSealedLog(monotonicStore{inner}, nil, nil)
	if err := v.VerifyAll(context.Background()); !errors.Is(err, disk.ErrDamaged) {
		t.Errorf("without gaps: %v", err)
	}
}

func BenchmarkVerifyEntry(b *testing.B) {
	crc := func(data []byte) error { crc32.Checksum(data, crcTable); return nil }
	for _, size := range []int{24, 64 << 10, 256 << 10} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			l := &raft.Log{Index: 7, Term: 2, Type: raft.LogCommand, Data: make([]byte, size)}
			l.Extensions = Seal(l)
			v := NewSealedLog(nil, crc, nil)
			b.SetBytes(int64(size))
			for b.Loop() {
				if err := v.verify(l); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// The seals of two commands of equal length differ, though each ends in its own correct CRC. A CRC as seal
// would be the same for both.
func TestSealTellsEqualLengthsApart(t *testing.T) {
	withCRC := func(body string) []byte {
		return binary.LittleEndian.AppendUint32([]byte(body), crc32.Checksum([]byte(body), crcTable))
	}
	one, two := withCRC("command 1"), withCRC("command 2")
	if crc32.Checksum(one, crcTable) != crc32.Checksum(two, crcTable) {
		t.Fatal("a CRC would do")
	}
	l := &raft.Log{Index: 7, Term: 3, Type: raft.LogCommand, Data: one}
	l.Extensions = Seal(l)
	if err := CheckSeal(l); err != nil {
		t.Fatal(err)
	}
	l.Data = two
	if CheckSeal(l) == nil {
		t.Error("another entry's data passes")
	}
}
