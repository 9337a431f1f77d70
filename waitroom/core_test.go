package waitroom

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"github.com/usherhq/usher/shard/network"
)

// stock is an inventory. gone has the events that are sold out, held the holds that are held.
type stock struct {
	gone map[uint32]bool
	held map[holdRef]bool
	ends map[uint32]int64 // when an event's sale ends, unix ms; 0: never
}

func newStock() *stock { return &stock{map[uint32]bool{}, map[holdRef]bool{}, map[uint32]int64{}} }

func (s *stock) Left(e uint32, now int64) bool { return !s.gone[e] && !s.Over(e, now) }
func (s *stock) Over(e uint32, now int64) bool { return s.ends[e] != 0 && now >= s.ends[e] }
func (s *stock) Held(e, hold uint32) bool      { return s.held[holdRef{e, hold}] }

func ident(n uint64) (id [16]byte) {
	x := n*0x9e3779b97f4a7c15 + 0x1234567
	x ^= x >> 29
	x *= 0xbf58476d1ce4e5b9
	x ^= x >> 32
	binary.LittleEndian.PutUint64(id[:], x)
	binary.LittleEndian.PutUint64(id[8:], n)
	return id
}

const opens = 1_000_000

func testConfig() Config {
	return Config{
		MaxActive: 20, NewPerMinute: 600, FirstUse: 5_000, Session: 20_000, OpensAt: opens, Lobby: true,
		Tiers: []Tier{{"gold", 3, 1}, {"platinum", 1, 1}, {"vip", 2, 3}},
	}
}

func freeze(t testing.TB, rs *Rooms) []byte {
	var b bytes.Buffer
	if _, err := rs.Freeze().WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func thaw(t testing.TB, b []byte, inv Inventory) *Rooms {
	in := bytes.NewReader(b)
	rs, err := Restore(in, inv, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if in.Len() != 0 {
		t.Fatalf("%d bytes of the snapshot were not read", in.Len())
	}
	return rs
}

// walk runs random commands on a room of three nights, and checks the room after each.
func walk(t testing.TB, seed uint64, steps int) *Rooms {
	rng := rand.New(rand.NewPCG(seed, 1))
	withGuests := seed%3 == 2
	inv := newStock()
	rs := New(inv)
	for night := range uint32(3) {
		if _, err := rs.Open(1, &OpenRoom{ID: "series/x", Event: night, Config: testConfig(), Seed: [32]byte{byte(seed)}}); err != nil {
			t.Fatal(err)
		}
	}
	r := rs.Room(0)
	now := int64(opens - 50_000)
	var times []int64 // admissions, each as time<<20 | ticket
	for i := range steps {
		inside := r.countInside()
		switch k := rng.IntN(20); {
		case k < 8:
			var e []Entrant
			for range 1 + rng.IntN(20) {
				var n Nights
				if rng.IntN(2) == 0 {
					n, _ = Prefer(rng.Perm(3)[:1+rng.IntN(3)]...)
				}
				entrant := Entrant{ID: ident(rng.Uint64N(400)), Lane: uint8(rng.IntN(4)), Wanted: n}
				if withGuests {
					entrant.Mark = network.NewMark(network.ID(rng.IntN(4)), rng.IntN(2) == 0)
				}
				e = append(e, entrant)
			}
			if _, err := rs.Join(now, &Join{Room: 0, Entrants: e, Marked: withGuests}); err != nil {
				t.Fatal(err)
			}
		case k < 11 && r.tickets > 0:
			if err := rs.Leave(now, &Leave{0, 1 + rng.Uint32N(r.tickets)}); err != nil {
				t.Fatal(err)
			}
		case k < 14 && r.tickets > 0:
			n := 1 + rng.Uint32N(r.tickets)
			if _, err := rs.Enter(now, TicketRef{0, n}, rng.Uint32N(3)); err == nil {
				h := holdRef{rng.Uint32N(3), uint32(i)}
				inv.held[h] = true
				rs.NoteHold(TicketRef{0, n}, h.event, h.hold)
				if rng.IntN(2) == 0 {
					delete(inv.held, h)
					rs.NoteBooking(now, h.event, h.hold)
				}
			}
		case k == 14:
			inv.gone[rng.Uint32N(3)] = rng.IntN(2) == 0
		case k == 15:
			c := &Set{Room: 0, Mask: SetMaxActive | SetState, MaxActive: 1 + rng.Uint32N(30), State: State(rng.IntN(2))}
			if err := rs.Set(now, c); err != nil {
				t.Fatal(err)
			}
		case k == 16:
			was := freeze(t, rs)
			sum := rs.Digest()
			rs = thaw(t, was, inv)
			r = rs.Room(0)
			if rs.Digest() != sum || !bytes.Equal(freeze(t, rs), was) {
				t.Fatal("a restored room is another one")
			}
		default:
			rs.Step(now, 1+rng.IntN(100))
		}
		if r.countInside() > inside && r.countInside() > r.cfg.MaxActive {
			t.Fatalf("step %d: %d inside, %d may be", i, r.countInside(), r.cfg.MaxActive)
		}
		for n := uint32(1); n <= r.tickets; n++ { // find new admissions
			if a := r.active.get(n); a != nil && a.deadline == now+r.cfg.FirstUse && stateOf(r, n) == Admitted {
				if !contains(times, now, n) {
					times = append(times, now<<20|int64(n))
				}
			}
		}
		checkMinute(t, times, now, r.cfg.NewPerMinute)
		if next := min(rs.NextDue(now), now+100_000); next > now && rs.Due(next-1) {
			t.Fatalf("step %d: something is due %d ms from now, NextDue said %d", i, next-1-now, next-now)
		}
		if err := rs.Check(); err != nil {
			t.Fatalf("seed %d, step %d: %v", seed, i, err)
		}
		if i%7 == 0 {
			checkOrder(t, rs, inv, now)
		}
		if rng.IntN(3) == 0 {
			now += rng.Int64N(2000)
		}
	}
	return rs
}

func contains(times []int64, now int64, n uint32) bool {
	for i := len(times) - 1; i >= 0 && times[i]>>20 == now; i-- {
		if times[i] == now<<20|int64(n) {
			return true
		}
	}
	return false
}

func checkMinute(t testing.TB, times []int64, now int64, most uint32) {
	n := uint32(0)
	for i := len(times) - 1; i >= 0 && times[i]>>20 > now-60_000; i-- {
		n++
	}
	if n > most {
		t.Fatalf("%d admissions in 60 s, %d may be", n, most)
	}
}

// checkOrder admits all tickets in a copy of the rooms. They must come in the order of the positions
// that State returned before.
func checkOrder(t testing.TB, rs *Rooms, inv *stock, now int64) {
	t.Helper()
	gone := inv.gone
	defer func() { inv.gone = gone }()
	inv.gone = map[uint32]bool{}
	c := thaw(t, freeze(t, rs), inv)
	r := c.Room(0)
	for r.phase == Drawing {
		r.continueDraw(1)
	}
	told := map[uint32]uint32{}
	for n := uint32(1); n <= r.tickets; n++ {
		if s, pos, _ := r.State(n); s == Waiting {
			if told[pos] != 0 {
				t.Fatalf("tickets %d and %d are both at %d", told[pos], n, pos)
			}
			told[pos] = n
		}
	}
	r.phase = Opened
	r.state = Open
	r.cfg.MaxActive = MaxCount
	r.cfg.NewPerMinute = MaxCount
	r.pace = MaxCount
	for pos := uint32(1); int(pos) <= len(told); pos++ {
		r.credit = creditPerAdmission
		r.creditAt = now
		n := told[pos]
		if r.admit(now, 1) != 1 || stateOf(r, n) != Admitted {
			s, at, _ := r.State(n)
			t.Fatalf("ticket %d was told %d and was not admitted then: state %d, now at %d", n, pos, s, at)
		}
	}
}

func TestRandomWalks(t *testing.T) { walkSeeds(t, 6) }

func walkSeeds(t *testing.T, seeds uint64) {
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { walk(t, seed, 250) })
	}
}
