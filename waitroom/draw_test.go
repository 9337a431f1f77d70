package waitroom

import (
	"fmt"
	"slices"
	"testing"
)

// goldenDraw has the places of the ids 0…9 in a draw with seed 5, 0, 0, …. It must never change,
// because others may have written verifiers from our docs.
var goldenDraw = []uint32{3, 6, 4, 1, 5, 8, 10, 7, 2, 9}

func listOf(n int) []DrawEntry {
	list := make([]DrawEntry, n)
	for i := range list {
		list[i].ID = [16]byte{15: byte(i)}
	}
	return list
}

func TestDrawNeverDrifts(t *testing.T) {
	list := listOf(10)
	digest := Redraw([32]byte{5}, Entropy{}, list)
	var places []uint32
	for _, e := range list {
		places = append(places, e.Ordinal)
	}
	if !slices.Equal(places, goldenDraw) {
		t.Fatalf("places %#v, digest %x", places, digest)
	}
	if got := fmt.Sprintf("%x", digest); got != goldenDigest {
		t.Fatalf("digest %s", got)
	}
}

const goldenDigest = "c65c827fce26d8902c3b329cd455d40020cace13ecaaf826c8516aeccbfe94ae"

// In 6,000 draws of four entrants, each gets each place about 1,500 times.
func TestDrawIsEven(t *testing.T) {
	var at [4][4]int
	for n := range 6000 {
		list := listOf(4)
		Redraw([32]byte{byte(n), byte(n >> 8)}, Entropy{}, list)
		for i, e := range list {
			at[i][e.Ordinal-1]++
		}
	}
	for i := range at {
		for position, n := range at[i] {
			if n < 1330 || n > 1670 { // five standard deviations
				t.Errorf("%d has position %d in %d draws of 6,000", i, position+1, n)
			}
		}
	}
}

// If a tier is due but its next place is not drawn yet, no other lane goes first.
func TestNobodyGoesBeforeWhoIsStillToBeDrawn(t *testing.T) {
	c := wide()
	c.Lobby = true
	c.OpensAt = 10
	c.Tiers = []Tier{{"vip", 1, 1000}}
	rs, r := newRoomOf(t, newStock(), c)
	joinMany(t, rs, 1, 0, 5, 0)
	joinMany(t, rs, 1, 5, 1, 1)
	r.openIfDue(10)
	r.listEntrants(100)
	for r.lanes[0].filled == 0 { // until a place of the general lane is drawn
		r.drawSlots(1)
	}
	if r.lanes[1].filled > 0 {
		t.Fatal("the tier was drawn first: choose another seed")
	}
	r.advanceClock(0) // now the tier is due, and the general lane after it
	if n := r.admit(10, 10); n != 0 {
		t.Fatalf("%d are admitted before the tier that is due", n)
	}
	for r.phase == Drawing {
		r.drawSlots(1)
	}
	if n := r.admit(10, 1); n != 1 || r.inState[Waiting] != 5 || r.lanes[1].countPresent() != 0 {
		t.Fatalf("%d are admitted, %d of the tier wait", n, r.lanes[1].countPresent())
	}
}

// A ticket that leaves during the draw still gets a place, which stays empty.
func TestGhostsKeepTheirPlaces(t *testing.T) {
	c := wide()
	c.Lobby = true
	c.OpensAt = 10
	c.MaxActive = 1
	inv := newStock()
	rs, r := newRoomOf(t, inv, c)
	joinMany(t, rs, 1, 0, 20, 0)
	r.openIfDue(10)
	r.listEntrants(7)
	for _, n := range []uint32{3, 9, 20} {
		if err := rs.Leave(10, &Leave{0, n}); err != nil {
			t.Fatal(err)
		}
	}
	joinMany(t, rs, 10, 100, 1, 0)
	if p := r.position(0, 20); p != 18 {
		t.Fatalf("who came after 17 is at %d", p)
	}
	for r.phase == Drawing {
		if r.listed < r.entrants {
			r.listEntrants(1)
		} else {
			r.drawSlots(1)
		}
		if err := rs.Check(); err != nil {
			t.Fatal(err)
		}
		rs = thaw(t, freeze(t, rs), inv)
		if rs.Room(0).Version() != r.Version() {
			t.Fatal("another version")
		}
		r = rs.Room(0)
	}
	var list []DrawEntry
	for from := uint32(1); from != 0; {
		from = r.Entrants(from, 3, func(e DrawEntry) { list = append(list, e) })
	}
	again := slices.Clone(list)
	if digest := Redraw([32]byte{5}, Entropy{}, again); digest != r.Draw().Digest || len(list) != 20 || !slices.Equal(again, list) {
		t.Fatalf("%d entrants are drawn otherwise", len(list))
	}
}

// Two copies of one lobby draw differently, whichever command closes it, and each draw can be repeated from what it publishes.
func TestDrawTakesEntropyAfterTheLobbyHasClosed(t *testing.T) {
	closers := map[string]func(*Rooms){
		"the step": func(*Rooms) {},
		"a join":   func(rs *Rooms) { joinMany(t, rs, opens, 100, 1, 0) },
		"a leave":  func(rs *Rooms) { rs.Apply(opens, &Leave{Ticket: 3}) },
		"a visit":  func(rs *Rooms) { rs.Apply(opens, &Visit{Ticket: 3}) },
		"a pause":  func(rs *Rooms) { rs.Apply(opens, &Set{Mask: SetState, State: Paused}) },
		"a change": func(rs *Rooms) { rs.MoveOpening(opens, 0, 2*opens) },
	}
	original, _ := newRoomOf(t, newStock(), testConfig())
	joinMany(t, original, 1, 0, 30, 0)
	original.Apply(2, &Admit{Limit: 9, Shared: true, Entropy: Entropy{7}}) // too early for the draw
	backup := freeze(t, original)

	for name, closeLobby := range closers {
		draw := func(entropy Entropy) (list []DrawEntry) {
			rs := thaw(t, backup, newStock())
			closeLobby(rs)
			rs.Apply(opens, &Admit{Limit: 9, Shared: true, Entropy: entropy})
			rs = thaw(t, freeze(t, rs), newStock())
			if got := rs.Room(0).Draw(); got.Done || got.Entropy != (Entropy{}) {
				t.Fatalf("%s: published during the draw: %+v", name, got)
			}
			rs.Apply(opens, &Admit{Limit: 9, Shared: true, Entropy: Entropy{8}})

			published := rs.Room(0).Draw()
			rs.Room(0).Entrants(1, 100, func(e DrawEntry) { list = append(list, e) })
			repeated := slices.Clone(list)
			Redraw(published.Seed, published.Entropy, repeated)
			if published.Entropy != entropy || len(list) != 30 || !slices.Equal(repeated, list) {
				t.Errorf("%s: the draw %+v has the places %v, repeated %v", name, published, list, repeated)
			}
			return list
		}
		if slices.Equal(draw(Entropy{1}), draw(Entropy{31: 1})) {
			t.Errorf("%s: the backup has told the draw", name)
		}
	}
}
