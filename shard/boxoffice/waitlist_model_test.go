package boxoffice

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

const (
	rowLen   = 7 // seats in each of the two rows, whose categories are 1 and 2
	standing = 4 // in the area, of category 2
)

// free has what nobody holds, as the reference sees it: a flag for each seat, and the number of places.
type free struct {
	seats [2 * rowLen]bool
	area  uint32
}

func (f *free) add(codes []uint32) {
	for _, code := range codes {
		if _, n, area := inventory.SplitCode(code); area {
			f.area += n
		} else {
			f.seats[code] = true
		}
	}
}

// take removes seats, and reports whether they are free, suit the wish, and are side by side.
func (f *free) take(w Wish, codes []uint32) bool {
	if no, n, area := inventory.SplitCode(codes[0]); area {
		f.area -= n
		return no == 0 && n == w.Quantity && w.Category != 1 && f.area < standing
	}
	for i, seat := range codes {
		if !f.seats[seat] || seat != codes[0]+uint32(i) || w.Category != 0 && seat/rowLen+1 != w.Category {
			return false
		}
		f.seats[seat] = false
	}
	return codes[0]/rowLen == codes[len(codes)-1]/rowLen && uint32(len(codes)) == w.Quantity
}

// suits looks at every seat whether a party could sit from there on.
func (f *free) suits(w Wish) bool {
	if w.Category != 1 && f.area >= w.Quantity {
		return true
	}
	for first := range uint32(len(f.seats)) {
		if (w.Category == 0 || first/rowLen+1 == w.Category) && first%rowLen+w.Quantity <= rowLen &&
			!slices.Contains(f.seats[first:first+w.Quantity], false) {
			return true
		}
	}
	return false
}

// waitingWorld is an event with a waiting list, and the parties that waited before the last step.
type waitingWorld struct {
	*rapid.T
	s       *shard.State
	o       *Office
	now     int64
	waiting []Party
	joined  int
}

func (w *waitingWorld) present() (f free) {
	e := w.s.Event(0)
	for seat := range uint32(len(f.seats)) {
		f.seats[seat] = e.Status(seat) == inventory.Available
	}
	a := e.Area(0)
	f.area = a.Capacity - a.Held - a.Booked
	return f
}

// check compares what the office has offered in the last step with the reference: the earliest party that the free seats suit
// gets some, then the next. claimed are seats that a claim took after the offers were made.
func (w *waitingWorld) check(claimed []uint32) {
	f := w.present()
	f.add(claimed)
	offered := make(map[uint32][]uint32)
	for _, p := range w.waiting {
		if now, _ := w.o.Party(0, p.Number); now.Hold != 0 {
			h, _ := w.s.Event(0).HoldInfo(now.Hold)
			offered[p.Number] = h.Seats
			f.add(h.Seats)
		}
	}
	for served := true; served; {
		served = false
		for i, p := range w.waiting {
			if now, _ := w.o.Party(0, p.Number); now.Status == PartyLeft || !f.suits(p.Wish) {
				continue
			}
			got := offered[p.Number]
			if got == nil {
				w.Fatalf("party %d wants %+v of %+v, and was offered nothing", p.Number, p.Wish, f)
			}
			if !f.take(p.Wish, got) {
				w.Fatalf("party %d wants %+v, and was offered %v", p.Number, p.Wish, got)
			}
			delete(offered, p.Number)
			w.waiting = slices.Delete(w.waiting, i, i+1)
			served = true
			break
		}
	}
	if len(offered) > 0 {
		w.Fatalf("parties were offered seats out of turn: %v", offered)
	}
	if err := errors.Join(w.s.Check(), w.o.Check()); err != nil {
		w.Fatal(err)
	}
	w.waiting = slices.DeleteFunc(w.o.Parties(0, 0, 1<<20), func(p Party) bool { return p.Status != PartyWaiting })
}

func (w *waitingWorld) do(c Command) shard.Result {
	var out shard.Result
	w.o.Apply(w.now, c, &out)
	w.o.After(w.now)
	return out
}

func (w *waitingWorld) join() {
	w.joined++
	wish := Wish{Quantity: rapid.Uint32Range(1, 4).Draw(w.T, "quantity"), Category: rapid.Uint32Range(0, 2).Draw(w.T, "category")}
	out := w.do(&JoinWaitlist{Wish: wish, Holder: fmt.Appendf(nil, "party %d", w.joined), Offer: 20_000})
	if left := w.present(); left.suits(wish) != errors.Is(out.Err, ErrSeatsLeft) || out.Err != nil && !errors.Is(out.Err, ErrSeatsLeft) {
		w.Fatalf("%+v joins while %+v is free: %v", wish, left, out.Err)
	}
	w.check(nil)
}

func (w *waitingWorld) claim() {
	first := rapid.Uint32Range(0, 2*rowLen-1).Draw(w.T, "first")
	count := rapid.Uint32Range(1, 3).Draw(w.T, "count")
	var seats []uint32
	for seat := first; seat < min(first+count, 2*rowLen); seat++ {
		seats = append(seats, seat)
	}
	if rapid.IntRange(0, 4).Draw(w.T, "standing") == 0 {
		seats = []uint32{inventory.AreaCode(0, count)}
	}
	for _, h := range w.s.Event(0).Holds() { // the seats of an expired hold are what a waiting party may lose to a claim
		if h.State() == inventory.HoldHeld && h.Expires() <= w.now {
			seats = slices.Clone(h.Seats())
		}
	}
	var out shard.Result
	w.o.BeforeClaim(w.now, 0)
	w.s.Apply(w.now, &shard.Hold{Seats: seats, TTL: 30_000, Holder: []byte("buyer")}, &out)
	w.o.After(w.now)
	if out.Err != nil {
		seats = nil
	}
	w.check(seats)
}

// end books or releases a hold, which may be an offer.
func (w *waitingWorld) end() {
	var held []uint32
	for n, h := range w.s.Event(0).Holds() {
		if h.State() == inventory.HoldHeld && h.Expires() > w.now {
			held = append(held, n)
		}
	}
	if len(held) == 0 {
		return
	}
	var out shard.Result
	if n := rapid.SampledFrom(held).Draw(w.T, "hold"); rapid.IntRange(0, 2).Draw(w.T, "released") == 0 {
		w.s.Apply(w.now, &shard.Release{Hold: n}, &out)
	} else {
		w.s.Apply(w.now, &shard.Book{Hold: n}, &out)
	}
	w.o.After(w.now)
	w.check(nil)
}

func (w *waitingWorld) cancel() {
	n := w.s.Event(0).Bookings()
	if n == 0 {
		return
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.Cancel{Booking: rapid.Uint32Range(1, n).Draw(w.T, "booking")}, &out)
	w.o.After(w.now)
	w.check(nil)
}

func (w *waitingWorld) leave() {
	if len(w.waiting) > 0 {
		w.do(&LeaveWaitlist{Party: rapid.SampledFrom(w.waiting).Draw(w.T, "party").Number})
		w.check(nil)
	}
}

func (w *waitingWorld) wait() {
	w.now = w.s.Advance(w.now + rapid.Int64Range(1, 60_000).Draw(w.T, "ms"))
	if rapid.Bool().Draw(w.T, "swept") {
		var out shard.Result
		w.s.Apply(w.now, &shard.Expire{Limit: 1000}, &out)
		w.o.After(w.now)
		w.check(nil)
	}
}

// TestWaitlistServesInTurn compares the waiting list with a reference that looks at every seat and every party.
func TestWaitlistServesInTurn(t *testing.T) {
	spec := seating.PlanSpec{Categories: 2, Sections: 1, Areas: []seating.PlanArea{{Capacity: standing, Category: 1}}}
	for i := range 2 * rowLen {
		spec.Seats = append(spec.Seats, seating.PlanSeat{Row: i%rowLen == 0, X: int32(i%rowLen) * 10, Y: int32(i/rowLen) * 10, Category: uint16(i / rowLen)})
	}
	doc := spec.Encode()
	rapid.Check(t, func(t *rapid.T) {
		w := &waitingWorld{T: t, s: shard.New(), now: 1_000_000}
		w.o = New(w.s)
		w.s.Advance(w.now)
		if err := w.s.PutChart(&shard.ChartChunk{Sum: [32]byte{1}, Blob: sha(doc), Seats: 2 * rowLen, Size: uint32(len(doc)), Data: doc}); err != nil {
			t.Fatal(err)
		}
		var out shard.Result
		w.s.Apply(w.now, &shard.CreateEvent{ID: "scala:2030-06-01", Chart: [32]byte{1}, Plan: [32]byte{1}, Epoch: [16]byte{1}}, &out)
		if out.Err != nil {
			t.Fatal(out.Err)
		}
		for row := range uint32(2) { // sold out to begin with, as the list is for such events
			for seat := range uint32(rowLen) {
				w.s.Apply(w.now, &shard.Hold{Seats: []uint32{row*rowLen + seat}, TTL: 60_000, Holder: []byte("first")}, &out)
				w.s.Apply(w.now, &shard.Book{Hold: out.Number}, &out)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"join": func(*rapid.T) { w.join() }, "join too": func(*rapid.T) { w.join() }, "claim": func(*rapid.T) { w.claim() }, "end": func(*rapid.T) { w.end() },
			"cancel": func(*rapid.T) { w.cancel() }, "leave": func(*rapid.T) { w.leave() }, "wait": func(*rapid.T) { w.wait() },
		})
	})
}
