package waitroom

import (
	"fmt"
	"runtime"
	"testing"
)

// crowded returns a room with n tickets in the lobby.
func crowded(b *testing.B, n int) (*Rooms, *Room) {
	b.Helper()
	c := Config{MaxActive: MaxCount, NewPerMinute: MaxCount, FirstUse: 1e6, Session: 1e6, OpensAt: 1e6, Lobby: true, Tiers: []Tier{{"gold", 3, 1}}}
	rs, r := newRoomOf(b, newStock(), c)
	for i := 0; i < n; i += 4096 {
		joinMany(b, rs, 1, i, min(4096, n-i), uint8(i/4096%2))
	}
	return rs, r
}

// drawAll opens the room, and draws all places.
func drawAll(r *Room) {
	r.openIfDue(1e6)
	for r.phase == Drawing {
		r.continueDraw(1)
	}
}

const million = 1_000_000

func BenchmarkJoin(b *testing.B) {
	rs := New(newStock())
	no, err := rs.Open(0, &OpenRoom{ID: "event/x", Config: Config{MaxActive: 1, NewPerMinute: 1, FirstUse: 1, Session: 1, OpensAt: 1e12, Lobby: true}})
	if err != nil {
		b.Fatal(err)
	}
	batch := make([]Entrant, 4096)
	for i := 0; i < b.N; i += len(batch) {
		for k := range batch {
			batch[k].ID = ident(uint64(i + k))
		}
		if _, err := rs.Join(1, &Join{Room: no, Entrants: batch}); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(rs.Room(no).Bytes())/float64(rs.Room(no).tickets), "B/ticket")
}

func BenchmarkPosition(b *testing.B) {
	_, r := crowded(b, million)
	drawAll(r)
	b.ResetTimer()
	for i := 0; b.Loop(); i++ {
		if _, position, _ := r.State(1 + uint32(i)*7919%million); position == 0 {
			b.Fatal("it does not wait")
		}
	}
}

func BenchmarkDrawMillion(b *testing.B) {
	rs, _ := crowded(b, million)
	was := freeze(b, rs)
	for b.Loop() {
		b.StopTimer()
		r := thaw(b, was, newStock()).Room(0)
		b.StartTimer()
		drawAll(r)
	}
}

func BenchmarkAdmitMillion(b *testing.B) {
	rs, r := crowded(b, million)
	drawAll(r)
	was := freeze(b, rs)
	for b.Loop() {
		b.StopTimer()
		rs := thaw(b, was, newStock())
		b.StartTimer()
		for n := uint32(0); n < million; {
			did, _ := rs.Step(1e6, 4096)
			n += did
		}
	}
}

// BenchmarkJoinInvited tells the memory of an invitation before and after its use.
func BenchmarkJoinInvited(b *testing.B) {
	const codes = 100_000
	heap := func() uint64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	guests := make([]Invitee, codes)
	list := make([]Invitation, codes)
	for i := range guests {
		code := fmt.Sprintf("ACDE-%04d-%04d", i/10_000, i%10_000)
		list[i].Code = code
		guests[i] = Invitee{Entrant{ID: ident(uint64(i))}, code, fmt.Sprintf("0190f3c2-%08d-7abc", i)}
	}
	var unused, used uint64
	for b.Loop() {
		b.StopTimer()
		rs := New(newStock())
		before := heap()
		no, err := rs.Open(0, &OpenRoom{ID: "event/x", Config: Config{MaxActive: 1, NewPerMinute: 1, FirstUse: 1, Session: 1, OpensAt: 1e12, Lobby: true, Invited: true}})
		if err != nil {
			b.Fatal(err)
		}
		for at := 0; at < codes; at += 1000 {
			if _, err := rs.Invite(&Invite{no, list[at : at+1000]}); err != nil {
				b.Fatal(err)
			}
		}
		unused = heap() - before
		b.StartTimer()
		for at := 0; at < codes; at += 1000 {
			if _, err := rs.JoinInvited(1, &JoinInvited{Room: no, Invitees: guests[at : at+1000]}); err != nil {
				b.Fatal(err)
			}
		}
		b.StopTimer()
		used = heap() - before
		runtime.KeepAlive(rs)
		b.StartTimer()
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/codes, "ns/join")
	b.ReportMetric(float64(unused)/codes, "B/code")
	b.ReportMetric(float64(used)/codes, "B/used")
}
