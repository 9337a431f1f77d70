package waitroom

import (
	"cmp"
	"crypto/sha256"
	"hash"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// The draw puts the lobby in random order, so that being first to connect gives no advantage. Its entrants are the tickets in the
// lobby at the opening.
//
// Anyone can verify the result. A seed is chosen when the room is made, and only its SHA-256 is public until the draw is done.
// The shuffle depends on the seed, on the ids of all entrants, and on an Entropy that enters the log only once the lobby has
// closed.

// continueDraw does the next piece of a draw, which first lists the entrants, and then shuffles them into slots. Claims wait
// meanwhile, and a lobby can hold millions, so the work is bounded, and divided among concurrentDraws rooms.
func (r *Room) continueDraw(concurrentDraws uint32) {
	if r.phase != Drawing {
		return
	}
	if r.listed < r.entrants {
		r.drawEntropy = cmp.Or(r.drawEntropy, r.rooms.entropy)
		r.listEntrants(max(scanPiece/concurrentDraws, 1))
	} else {
		r.drawSlots(max(drawPiece/concurrentDraws, 1))
	}
}

// The most work that one piece of a draw does.
const (
	scanPiece = 1 << 18 // tickets scanned
	drawPiece = 1 << 16 // slots given out
)

// drawProgress is stored in snapshots, so that a draw continues after a restart. Invariant: drawn ≤ listed ≤ entrants.
type drawProgress struct {
	drawAt     int64 // when the draw began, in unix ms; 0 if there has been none
	entrants   uint32
	scanned    uint32 // the last ticket that the listing has examined
	listed     uint32
	drawn      uint32   // how many entrants have their slots
	drawDigest [32]byte // SHA-256 of the entrants' 16-byte ids in ticket order; set when all are listed
}

// drawing is the working memory of a draw. Snapshots leave it out, and a restore rebuilds it.
type drawing struct {
	list []uint32 // the entrants' ticket numbers; the first drawProgress.drawn are in their final order
	hash hash.Hash
	rng  *rand.ChaCha8
	sink uint32 // keeps the compiler from dropping prefetching reads
}

// startDraw reserves the first slots of each lane for the lobby, so that buyers who arrive during the draw queue behind them. The
// reserved slots count as waiting before it is known whose they are.
func (r *Room) startDraw(now int64) {
	r.phase = Drawing
	r.drawAt = now
	r.entrants = r.inState[InLobby]
	for i, inLobby := range r.lobby {
		if inLobby > 0 {
			r.reserveForDraw(&r.lanes[i], inLobby)
		}
	}
}

func (r *Room) listEntrants(limit uint32) {
	if r.draw.hash == nil {
		r.beginListing()
	}

	// A buyer who leaves after the opening is flagged at that moment, and remains an entrant, because their number was fixed at
	// the opening.
	for limit > 0 && r.listed < r.entrants {
		limit--
		r.scanned++
		number := r.scanned
		ticket := r.ticket(number)
		if ticket.current() == InLobby || ticket.isInDraw() {
			r.markInDraw(number)
			r.addEntrant(number)
			r.listed++
		}
	}

	if r.listed == r.entrants {
		r.draw.hash.Sum(r.drawDigest[:0])
		r.seedDraw()
	}
}

func (r *Room) beginListing() {
	r.draw.hash = sha256.New()
	r.draw.list = make([]uint32, 0, r.entrants)
}

func (r *Room) addEntrant(number uint32) {
	_, _ = r.draw.hash.Write(r.ticket(number).id[:])
	r.draw.list = append(r.draw.list, number)
}

// seedDraw ends the listing. ChaCha8 is specified by C2SP's chacha8rand.
func (r *Room) seedDraw() {
	r.draw.rng = rand.NewChaCha8(drawKey(r.seed, r.drawDigest, r.drawEntropy))
	r.draw.hash = nil
}

func drawKey(seed, digest [32]byte, entropy Entropy) [32]byte {
	return sha256.Sum256(slices.Concat([]byte("usher draw 1\n"), seed[:], digest[:], entropy.Bytes()))
}

// Entropy is the randomness that a draw takes from its first step. Commands of any kind can close a lobby, but only an Admit runs the
// draw, so no backup of an open lobby has this value. It is zero in the draws from before EntropyVersion.
type Entropy [32]byte

// EntropyVersion is the first cluster version in which an Admit carries an Entropy.
const EntropyVersion = 19

// Bytes returns the value as it is hashed and published, which is nil for the zero value.
func (e Entropy) Bytes() []byte {
	if e == (Entropy{}) {
		return nil
	}
	return e[:]
}

func (r *Room) drawSlots(limit uint32) {
	draw := &r.draw
	stop := min(r.entrants, r.drawn+limit)
	for r.drawn < stop {
		batchEnd := min(stop, r.drawn+readAhead)
		draw.sink += shuffle(draw.rng, draw.list, r.drawn, batchEnd)
		batch := draw.list[r.drawn:batchEnd]

		// Read the scattered tickets first, so that the CPU overlaps the cache misses.
		for _, number := range batch {
			draw.sink += r.ticket(number).slot
		}

		for _, number := range batch {
			r.assignDrawnSlot(number)
		}
		r.drawn = batchEnd
	}
	r.version++

	if r.drawn == r.entrants {
		r.phase = Opened
		r.draw = drawing{}
	}
}

func (r *Room) assignDrawnSlot(number uint32) {
	ticket := r.ticketForWrite(number)
	lane := &r.lanes[ticket.lane]
	slot := lane.filled
	lane.filled++
	lane.put(slot, number)
	r.setTicketSlot(ticket, number, slot)

	// A buyer who left during the draw gets a slot too, so that leaving cannot change anybody else's.
	if ticket.current() != InLobby {
		lane.leftUndrawn--
		r.leaveSlot(lane, slot)
		return
	}

	r.recordWants(lane, slot, number)
	r.setTicketState(number, Waiting)
}

// shuffle does steps from…to-1 of a Fisher–Yates shuffle (R. Durstenfeld, Algorithm 235, 1964), after which list[:to] is final.
// The caller stores sink so that the compiler keeps the prefetching reads.
func shuffle(rng *rand.ChaCha8, list []uint32, from, to uint32) (sink uint32) {
	var partners [readAhead]uint32
	for from < to {
		steps := min(to-from, readAhead)

		// Prefetch the partners of a batch.
		for i := range steps {
			step := from + i
			partners[i] = step + uint32(randomBelow(rng, uint64(len(list))-uint64(step)))
			sink += list[partners[i]]
		}

		// Swapping in order gives the same result as one step at a time.
		for i := range steps {
			step := from + i
			list[step], list[partners[i]] = list[partners[i]], list[step]
		}
		from += steps
	}
	return sink
}

// randomBelow returns a uniformly distributed number in 0…n-1. It is written out here because verifiers must reproduce it exactly.
//
// It multiplies n by 64 random bits, and rejects the products that would bias the result (D. Lemire, Fast random integer
// generation in an interval, 2019).
func randomBelow(rng *rand.ChaCha8, n uint64) uint64 {
	high, low := bits.Mul64(rng.Uint64(), n)
	if low < n { // the threshold is below n, so most calls avoid the division
		threshold := -n % n // 2^64 mod n, in unsigned arithmetic
		for low < threshold {
			high, low = bits.Mul64(rng.Uint64(), n)
		}
	}
	return high
}
