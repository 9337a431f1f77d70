package waitroom

import (
	"slices"
	"testing"
)

func TestPrefer(t *testing.T) {
	for _, c := range []struct {
		events, order []int
		set           uint64
	}{
		{nil, nil, 0}, {[]int{0}, []int{0}, 1}, {[]int{3, 0, 2}, []int{3, 0, 2}, 0b1101},
		{[]int{15, 14, 13, 12, 11, 0}, []int{15, 14, 13, 12}, 0xf801},
		{[]int{63, 16, 2, 47, 32}, []int{63, 16, 2, 47}, 1<<63 | 1<<47 | 1<<32 | 1<<16 | 1<<2},
	} {
		n, ok := Prefer(c.events...)
		if !ok || n.Set() != c.set || !slices.Equal(n.Preferred(), c.order) || !n.valid(1<<64-1) {
			t.Errorf("%v: %08x, %v, %v", c.events, n, ok, n.Preferred())
		}
	}
	for _, bad := range [][]int{{64}, {-1}, {2, 2}} {
		if n, ok := Prefer(bad...); ok {
			t.Errorf("%v: %08x", bad, n)
		}
	}
}

func TestNightsThatCannotBe(t *testing.T) {
	for name, n := range map[string]Nights{
		"a night that the room has not": {Low: 1<<3 | 3<<16}, "an order of what is not wanted": {Low: 1 | 1<<16}, "twice the same": {Low: 0b11 | 1<<16 | 1<<20},
		"an order of none": {Low: 1 << 16}, "a longer order than the set": {Low: 1 | 1<<20},
		"a high night that the room has not": {0, 1<<16 | 1}, "a high order of what is not wanted": {1, 1}, "a longer high order": {1, 1 << 2},
	} {
		if n.valid(0b111) {
			t.Errorf("%s is sound", name)
		}
	}
}

// A ticket that is passed over because nothing is left is the next when something is left again.
func TestPassedOverKeepsThePlace(t *testing.T) {
	inv := newStock()
	rs := New(inv)
	c := wide()
	c.OpensAt = 10
	for night := range uint32(2) {
		if _, err := rs.Open(1, &OpenRoom{ID: "series/x", Event: night, Config: c}); err != nil {
			t.Fatal(err)
		}
	}
	inv.gone[0] = true
	for i, nights := range [][]int{{0}, {0, 1}, {1}, {0}} {
		n, _ := Prefer(nights...)
		if _, err := rs.Join(1, &Join{Room: 0, Entrants: []Entrant{Entrant{ID: ident(uint64(i)), Wanted: n}}}); err != nil {
			t.Fatal(err)
		}
	}
	if n, _ := rs.Step(10, 9); n != 2 {
		t.Fatalf("%d are admitted", n)
	}
	r := rs.Room(0)
	if s, pos, _ := r.State(1); s != Waiting || pos != 1 || r.Info(10).Possible != 0 || rs.Due(10) {
		t.Fatalf("state %d at %d, something is due: %v", s, pos, rs.Due(10))
	}
	inv.gone[0] = false
	if !rs.Due(10) {
		t.Fatal("nothing is due, and there are seats again")
	}
	if n, _ := rs.Step(10, 1); n != 1 || r.inState[Waiting] != 1 || stateOf(r, 1) != Admitted {
		t.Fatalf("%d are admitted, ticket 1 is in state %d", n, stateOf(r, 1))
	}
}

func stateOf(r *Room, n uint32) TicketState { s, _, _ := r.State(n); return s }

// TestReusedNightIsNotWanted by the tickets that named the deleted event, whether they are in the lobby or in the line.
func TestReusedNightIsNotWanted(t *testing.T) {
	for i := range 4 {
		lobby := i%2 == 1
		nights := []int{NarrowNights, MaxNights}[i/2]
		gone := nights - 1
		inv := newStock()
		c := wide()
		c.OpensAt = 10
		c.Lobby = lobby
		rs := New(inv)
		for night := range uint32(nights) {
			if _, err := rs.Open(1, &OpenRoom{ID: "series/x", Event: night, Config: c}); err != nil {
				t.Fatal(err)
			}
		}
		join := new(Join)
		for i, wanted := range [][]int{{gone}, {3, gone, 0}, nil} {
			n, _ := Prefer(wanted...)
			join.Entrants = append(join.Entrants, Entrant{ID: ident(uint64(i + 1)), Wanted: n})
		}
		if res := rs.Apply(1, join); res.Err != nil {
			t.Fatal(res.Err)
		}
		rs.ReuseNight(2, &OpenRoom{ID: "series/x", Event: MaxNights}, func(event uint32) bool { return int(event) == gone })
		r := thaw(t, freeze(t, rs), inv).Room(0)
		only := r.ticket(1)
		several := r.ticket(2)
		all := r.ticket(3)
		if only.current() != GaveUp || !several.current().live() || !slices.Equal(r.wanted(2).Preferred(), []int{3, 0}) || !all.current().live() {
			t.Errorf("lobby: %v; the tickets are %+v, %+v and %+v", lobby, only, several, all)
		}
		if err := rs.Room(0).check(); err != nil {
			t.Error(err)
		}
	}
}

func TestSeasonsNeedTheirVersion(t *testing.T) {
	for _, c := range []struct {
		version uint32
		nights  int
		booked  TicketState
	}{{16, 16, InShop}, {17, 64, Finished}} {
		rs, r := newRoomOf(t, newStock(), wide())
		rs.FollowVersion(func() uint32 { return c.version })
		joinMany(t, rs, 1, 0, 1, 0)
		rs.Apply(1, &Enter{TicketRef: TicketRef{0, 1}})
		for n := uint32(1); n <= 70; n++ {
			rs.Apply(1, &OpenRoom{ID: r.id, Event: n})
			rs.NoteHold(TicketRef{0, 1}, 0, n) // and it ends at once
		}
		rs.NoteBooking(1, 0, 70)
		if len(r.events) != c.nights || stateOf(r, 1) != c.booked {
			t.Errorf("version %d: %d nights, and state %d after the booking", c.version, len(r.events), stateOf(r, 1))
		}
	}
}
