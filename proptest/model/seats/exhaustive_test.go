package seats

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"github.com/usherhq/usher/shard/inventory"
)

// The tiny world has two seats, three buyers, and holds that last two ticks of time. It is small enough to
// try everything that can happen.
const (
	tinySeats  = 2
	tinyBuyers = 3
	tinyTick   = inventory.MinTTL / 2
)

// tiny is one point of the search: a state's snapshot with its model.
type tiny struct {
	snapshot []byte
	m        *Model
	now      int64
	mine     [tinyBuyers]uint32 // each buyer's latest hold; 0: none
	path     []string
}

// move is a possible next step: a buyer's command, or with buyer < 0 a general one.
type move struct {
	name  string
	buyer int
	op    Op // nil: time passes
}

func newTiny(t testing.TB) *tiny {
	s := shard.New()
	m := NewModel()
	var out shard.Result
	blob := []byte("tiny")
	chart := &shard.ChartChunk{Sum: [32]byte{1}, Blob: sha256.Sum256(blob), Seats: tinySeats, Size: uint32(len(blob)), Data: blob}
	for _, op := range []Op{chart, &shard.CreateEvent{ID: "tiny:2026-01-01", Chart: chart.Sum}} {
		Apply(s, s.Advance(runStart), op, &out)
		m.Apply(runStart, op)
	}
	b, err := property.Snapshot(s.Freeze())
	if err != nil {
		t.Fatal(err)
	}
	return &tiny{snapshot: b, m: m, now: runStart}
}

// moves returns all possible next moves. Buyers are interchangeable, so only the first unused buyer is
// tried among the unused ones.
func (p *tiny) moves() []move {
	all := []move{
		{"tick", -1, nil}, {"expire", -1, &shard.Expire{Limit: 9}}, {"expire one", -1, &shard.Expire{Limit: 1}},
		{"block", -1, &shard.Block{Seats: []uint32{0}}}, {"unblock", -1, &shard.Block{Seats: []uint32{0}, Unblock: true}},
	}
	for b, n := range p.mine {
		for _, seats := range [][]uint32{{0}, {1}, {0, 1}} {
			op := &shard.Hold{Seats: seats, TTL: inventory.MinTTL, Holder: []byte{'a' + byte(b)}}
			all = append(all, move{fmt.Sprintf("%c holds %v", 'a'+b, seats), b, op})
		}
		if n == 0 {
			break
		}
		all = append(all,
			move{fmt.Sprintf("%c extends", 'a'+b), b, &shard.Extend{Hold: n, Token: uint64(n), TTL: inventory.MinTTL}},
			move{fmt.Sprintf("%c releases", 'a'+b), b, &shard.Release{Hold: n, Token: uint64(n)}},
			move{fmt.Sprintf("%c books", 'a'+b), b, &shard.Book{Hold: n, Token: uint64(n)}})
		if k := p.m.Events[0].Holds[n-1].Booking; k != 0 {
			all = append(all, move{fmt.Sprintf("%c cancels", 'a'+b), b, &shard.Cancel{Booking: k}})
		}
	}
	return all
}

// after returns the point that a move leads to, after comparing everything.
func (p *tiny) after(mv move) (*tiny, error) {
	n := &tiny{m: p.m, now: p.now, mine: p.mine, path: append(p.path[:len(p.path):len(p.path)], mv.name)}
	if mv.op == nil {
		n.snapshot = p.snapshot
		n.now = p.now + tinyTick
		return n, nil
	}
	s, err := load(p.snapshot)
	if err != nil {
		return n, err
	}
	n.m = p.m.clone()
	var got shard.Result
	Apply(s, s.Advance(n.now), mv.op, &got)
	want := n.m.Apply(n.now, mv.op)
	if err := CompareResult(mv.op, got, want); err != nil {
		return n, err
	}
	if _, claim := mv.op.(*shard.Hold); claim && want.Err == nil {
		n.mine[mv.buyer] = want.Number
	}
	if err := Compare(s, n.m); err != nil {
		return n, err
	}
	n.snapshot, err = property.Snapshot(s.Freeze())
	return n, err
}

// likeness is equal for points with the same future: the same seats are taken, and the buyers' holds have
// the same states and remaining times. The holds' numbers do not matter.
func (p *tiny) likeness() string {
	e := p.m.Events[0]
	var b []byte
	for _, s := range e.Seats {
		b = append(b, byte(s.Status))
	}
	for _, n := range p.mine {
		if n == 0 {
			b = append(b, '-')
			continue
		}
		h := e.Holds[n-1]
		b = fmt.Appendf(b, "%d%v", h.State, h.Seats)
		switch h.State {
		case inventory.HoldHeld:
			b = fmt.Appendf(b, "/%d", max(0, h.Ends-p.now))
		case inventory.HoldBooked:
			b = fmt.Appendf(b, "/%v", e.Bookings[h.Booking-1].Cancelled)
		default:
			b = fmt.Appendf(b, "/%v", e.grantedSince(h))
		}
	}
	for _, h := range e.Holds { // holds that are still held, but are no longer their buyer's latest
		if h.State == inventory.HoldHeld && h.Number != p.mine[h.Holder[0]-'a'] {
			b = fmt.Appendf(b, "+%v/%d", h.Seats, max(0, h.Ends-p.now))
		}
	}
	return string(b)
}

// TestTinyWorldEverySequence tries every sequence of moves up to a depth.
func TestTinyWorldEverySequence(t *testing.T) {
	t.Parallel()
	n := 0
	var walk func(p *tiny, depth int)
	walk = func(p *tiny, depth int) {
		for _, mv := range p.moves() {
			next, err := p.after(mv)
			if err != nil {
				t.Fatalf("%v: %v", next.path, err)
			}
			n++
			if depth > 1 {
				walk(next, depth-1)
			}
		}
	}
	depth := property.Rounds(t, "USHER_PROPTEST_DEPTH", 3, 4)
	walk(newTiny(t), depth)
	t.Logf("%d sequences of up to %d moves", n, depth)
}

// TestTinyWorldEveryState continues only from points that are not alike to an earlier one. So it tries
// every move from every situation, up to a much greater depth.
func TestTinyWorldEveryState(t *testing.T) {
	t.Parallel()
	explore(t, property.Rounds(t, "USHER_PROPTEST_MERGED_DEPTH", 5, 8), (*tiny).moves, (*tiny).likeness, func(*tiny) {})
}

// explore searches breadth-first, up to a depth. It continues from a state, and calls visit with it, only if no earlier state had
// the same likeness.
func explore(t *testing.T, limit int, moves func(*tiny) []move, likeness func(*tiny) string, visit func(*tiny)) {
	seen := map[string]bool{}
	level := []*tiny{newTiny(t)}
	made := 0
	depth := 0
	for ; depth < limit && len(level) > 0; depth++ {
		var next []*tiny
		for _, p := range level {
			for _, mv := range moves(p) {
				n, err := p.after(mv)
				if err != nil {
					t.Fatalf("%v: %v", n.path, err)
				}
				made++
				if like := likeness(n); !seen[like] {
					seen[like] = true
					next = append(next, n)
					visit(n)
				}
			}
		}
		level = next
	}
	t.Logf("%d states, %d moves, depth %d, %d states left to explore", len(seen), made, depth, len(level))
}
