package waitroom

import (
	"crypto/sha256"
	"hash"
	"math/bits"
	"math/rand/v2"
)

// The draw orders the tickets that are in the lobby when the room opens. Its list has all of them,
// by ticket number. The digest is the SHA-256 of their entrants' ids, 16 bytes each, in this order.
//
// The list is shuffled from the front (R. Durstenfeld, Algorithm 235, 1964): for i = 0, 1, … n-1
// the tickets at i and i + k are swapped, where k is drawn evenly from 0…n-1-i. The way to draw k
// is from D. Lemire, Fast random integer generation in an interval, 2019: take the high half of
// x·(n-i), where x is the next 64 bits of the generator; if the low half is below 2^64 mod (n-i),
// try the next x. The generator is ChaCha8 as in C2SP's chacha8rand, and in Go's math/rand/v2, with
// the key
//
//	SHA-256("usher draw 1\n" ‖ seed ‖ digest)
//
// The seed was chosen when the room was made, and its SHA-256 has been public since. So nobody can
// choose a seed to suit the entrants, and nobody who knows the seed can join to suit it without
// knowing all other entrants to come. The ticket at i after step i gets the next place in its lane.
//
// Each Step does one piece of the work, so that nothing waits long for it.

const (
	scanPiece = 1 << 18 // tickets
	drawPiece = 1 << 16 // places
)

// drawing is the state of a draw until it is done. It is derived from head and the tickets.
type drawing struct {
	list []uint32 // tickets in the draw; the first head.drawn have their places
	hash hash.Hash
	rng  *rand.ChaCha8

	sink uint32 // keeps the reads ahead from being optimized away, see shuffle
}

// startDraw reserves the first places of each lane for the lobby. The draw fills them later.
func (r *Room) startDraw(now int64) {
	r.phase = Drawing
	r.drawAt = now
	r.entrants = r.inState[InLobby]
	for i, n := range r.lobby {
		l := &r.lanes[i]
		if n == 0 {
			continue
		}
		r.beginWaiting(l)
		l.extend(n)
		l.markAllWaiting(0, n)
		l.waiting = n
		l.drawSlots = n
	}
}

// continueDraw does the next piece of the draw. draws is the number of rooms that share one Step's work.
func (r *Room) continueDraw(draws uint32) {
	switch {
	case r.phase != Drawing:
	case r.listed < r.entrants:
		r.listEntrants(max(scanPiece/draws, 1))
	default:
		r.drawSlots(max(drawPiece/draws, 1))
	}
}

// listEntrants scans the next tickets for entrants, as many as piece says.
func (r *Room) listEntrants(piece uint32) {
	d := &r.draw
	if d.hash == nil {
		d.hash = sha256.New()
		d.list = make([]uint32, 0, r.entrants)
	}
	for ; piece > 0 && r.listed < r.entrants; piece-- {
		r.scanned++
		n := r.scanned
		t := r.ticket(n)
		if t.current() != InLobby && t.state&inDraw == 0 {
			continue
		}
		t = r.ticketForWrite(n)
		r.sum -= t.sum(n)
		t.state |= inDraw
		r.sum += t.sum(n)
		r.addEntrant(t, n)
		r.listed++
	}
	if r.listed == r.entrants {
		d.hash.Sum(r.drawDigest[:0])
		r.seedDraw()
	}
}

func (r *Room) addEntrant(t *ticket, n uint32) {
	_, _ = r.draw.hash.Write(t.id[:]) // a hash never returns an error
	r.draw.list = append(r.draw.list, n)
}

func (r *Room) seedDraw() {
	r.draw.rng = rand.NewChaCha8(drawKey(r.seed, r.drawDigest))
	r.draw.hash = nil
}

func drawKey(seed, digest [32]byte) [32]byte {
	return sha256.Sum256(append(append([]byte("usher draw 1\n"), seed[:]...), digest[:]...))
}

// drawPlaces draws the next places, as many as piece says.
func (r *Room) drawSlots(piece uint32) {
	d := &r.draw
	for stop := min(r.entrants, r.drawn+piece); r.drawn < stop; {
		next := min(stop, r.drawn+readAhead)
		d.sink += shuffle(d.rng, d.list, r.drawn, next)
		for _, n := range d.list[r.drawn:next] {
			d.sink += r.ticket(n).slot
		}
		for ; r.drawn < next; r.drawn++ {
			r.assignDrawnSlot(d.list[r.drawn])
		}
	}
	r.version++
	if r.drawn == r.entrants {
		r.phase = Opened
		r.draw = drawing{}
	}
}

// shuffle does the steps from…to-1 of the draw. It draws some numbers ahead of their steps, and reads the list where
// they lead, because the CPU can do such reads at the same time. The result only keeps the compiler from dropping these
// reads.
func shuffle(rng *rand.ChaCha8, list []uint32, from, to uint32) (sink uint32) {
	var with [readAhead]uint32
	for from < to {
		n := min(to-from, readAhead)
		for i := range n {
			at := from + i
			with[i] = at + uint32(randomBelow(rng, uint64(len(list))-uint64(at)))
			sink += list[with[i]]
		}
		for i := range n {
			list[from+i], list[with[i]] = list[with[i]], list[from+i]
		}
		from += n
	}
	return sink
}

// below returns a random number from 0…n-1, evenly distributed.
func randomBelow(rng *rand.ChaCha8, n uint64) uint64 {
	hi, lo := bits.Mul64(rng.Uint64(), n)
	if lo < n {
		for threshold := -n % n; lo < threshold; {
			hi, lo = bits.Mul64(rng.Uint64(), n)
		}
	}
	return hi
}

// drawPlace gives ticket n the next place that is drawn in its lane.
func (r *Room) assignDrawnSlot(n uint32) {
	t := r.ticketForWrite(n)
	l := &r.lanes[t.lane]
	r.sum -= t.sum(n)
	slot := l.filled
	l.filled++
	t.slot = slot
	r.sum += t.sum(n)
	l.put(slot, n)
	if t.current() != InLobby { // it left during the draw
		l.leftUndrawn--
		r.leaveSlot(l, slot)
		return
	}
	l.noteNights(slot, r.wanted(n))
	l.setQuantity(slot, t.quantity())
	r.countSet(r.wanted(n).Set(), 1)
	r.setTicketState(n, Waiting)
}

// DrawInfo is what is public about a room's draw.
type DrawInfo struct {
	Commitment [32]byte // SHA-256 of the seed
	Done       bool     // all places are drawn; until then the fields below are zero
	Seed       [32]byte
	Entrants   uint32   // number of tickets in the draw
	Digest     [32]byte // SHA-256 of the entrants' ids, in the order of their tickets
	At         int64    // when it began, unix ms
}

// Draw returns what is public about the room's draw.
func (r *Room) Draw() DrawInfo {
	d := DrawInfo{Commitment: sha256.Sum256(r.seed[:])}
	if r.drawAt != 0 && r.phase == Opened {
		d.Done = true
		d.Seed = r.seed
		d.Entrants = r.entrants
		d.Digest = r.drawDigest
		d.At = r.drawAt
	}
	return d
}

// DrawEntry is an entrant in a draw's list.
type DrawEntry struct {
	ID      [16]byte
	Lane    uint8
	Ordinal uint32 // in its lane, from 1
}

// Entrants calls each with the draw's entrants in the order of their tickets, beginning with ticket from (1 at first).
// It scans at most limit tickets, and returns the one to continue with; 0: this was the end. Before the draw is done
// there are no entrants.
func (r *Room) Entrants(from uint32, limit int, each func(DrawEntry)) (next uint32) {
	if r.phase != Opened || r.drawAt == 0 || from == 0 {
		return 0
	}
	for n := from; n <= r.scanned; n++ {
		limit--
		if limit < 0 {
			return n
		}
		if t := r.ticket(n); t.state&inDraw != 0 {
			each(DrawEntry{t.id, t.lane, t.slot + 1})
		}
	}
	return 0
}

// DrawnPlaces fills places with those that the draw gave the tickets after the first skip, and returns the part that it has filled:
// nothing before the draw is done, or beyond its last ticket. A ticket that took no part has 0. The places never change.
func (r *Room) DrawnOrdinals(skip uint32, places []uint32) []uint32 {
	if r.phase != Opened || skip >= r.scanned {
		return nil
	}
	places = places[:min(len(places), int(r.scanned-skip))]
	for i := range places {
		places[i] = 0
		if t := r.ticket(skip + uint32(i) + 1); t.state&inDraw != 0 {
			places[i] = t.slot + 1
		}
	}
	return places
}

// Redraw repeats a draw from its seed and its list of entrants. It writes each entrant's place to
// the list, and returns the list's digest.
func Redraw(seed [32]byte, list []DrawEntry) (digest [32]byte) {
	h := sha256.New()
	order := make([]uint32, len(list))
	for i := range list {
		_, _ = h.Write(list[i].ID[:]) // a hash never returns an error
		order[i] = uint32(i)
	}
	h.Sum(digest[:0])
	rng := rand.NewChaCha8(drawKey(seed, digest))
	shuffle(rng, order, 0, uint32(len(order)))
	var places [256]uint32
	for _, i := range order {
		e := &list[i]
		places[e.Lane]++
		e.Ordinal = places[e.Lane]
	}
	return digest
}
