package machine

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// BenchmarkApply measures claims of one free seat each, a thousand in an entry, on three replicas in one process. The
// seats of a claim and the next are far apart, as real buyers' seats are. When an event is sold out, the next goes on
// sale, with memory that no CPU has in its cache. One operation is one claim on one replica.
func BenchmarkApply(b *testing.B) {
	const replicas, events, seats, claims = 3, 32, 90_000, 1000
	entries := claimEntries(events, seats, claims)
	results := make([]command.Result, claims)
	var fsms []*FSM
	next := len(entries)
	var busy time.Duration
	b.ReportAllocs()
	b.ResetTimer()
	for done := 0; done < b.N; done += replicas * claims {
		if next == len(entries) {
			b.StopTimer()
			fsms = fsms[:0]
			for range replicas {
				fsms = append(fsms, fsmWithEvents(b, events, seats))
			}
			next = 0
			b.StartTimer()
		}
		began := testkit.CPUTime(b)
		l := &raft.Log{Index: uint64(next + 1), Type: raft.LogCommand, Data: entries[next]}
		for i, f := range fsms {
			if i == 0 {
				f.results.Put(uint64(next), [][]command.Result{results})
			}
			if err, _ := f.Apply(l).(error); err != nil {
				b.Fatal(err)
			}
		}
		for i := range results {
			if results[i].Err != nil {
				b.Fatal(results[i].Err)
			}
		}
		busy += testkit.CPUTime(b) - began
		next++
	}
	b.ReportMetric(float64(busy)/float64(b.N), "cpu-ns/op")
}

// claimEntries returns the entries that sell all seats of all events.
func claimEntries(events, seats, claims int) (entries [][]byte) {
	const stride = 55_621 // has no factor in common with the number of seats
	cmds := make([]command.Envelope, claims)
	for n := 0; n < events*seats; n += claims {
		buf := command.Begin(nil)
		for i := range cmds {
			at := n + i
			cmds[i] = command.Envelope{Cmd: &shard.Hold{
				Event: uint32(at / seats), Seats: []uint32{uint32(at % seats * stride % seats)},
				TTL: inventory.MaxTTL, Holder: fmt.Appendf(nil, "client-%d", at%4096),
			}}
			buf = command.AppendCommand(buf, &cmds[i])
		}
		entries = append(entries, command.End(buf, command.Head{Stamp: 2, Sequence: uint64(len(entries)), Count: uint32(claims)}))
	}
	return entries
}

func fsmWithEvents(b *testing.B, events int, seats uint32) *FSM {
	b.Helper()
	m := NewSeats()
	doc := []byte("chart")
	if err := m.State.PutChart(&shard.ChartChunk{Sum: [32]byte{1}, Blob: sha256.Sum256(doc), Seats: seats, Size: uint32(len(doc)), Data: doc}); err != nil {
		b.Fatal(err)
	}
	var out shard.Result
	for i := range events {
		m.State.Apply(m.Advance(1), &shard.CreateEvent{ID: fmt.Sprint("event-", i), Chart: [32]byte{1}}, &out)
		if out.Err != nil {
			b.Fatal(out.Err)
		}
	}
	return NewFSM(FSMConfig{Group: 1, Clock: clock.NewLogical(clock.System(), 1), Results: NewResultTable(0), Machine: m, OnHalt: func(err error) { b.Error(err) }})
}
