package waitroom

import (
	"cmp"
	"crypto/sha256"
	"hash"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// This file runs the draw, which puts the buyers who came before a room's opening in random order, so that being first to connect
// gives no advantage. Each buyer has a queue ticket, identified by a number that counts arrivals from 1. Until the opening the tickets
// are in the lobby, which has no order. The tickets that are there at the opening are the draw's entrants. Every ticket belongs to a
// lane, the general queue or a priority queue, and the draw gives it a slot: its fixed index in that lane.
//
// Anyone can verify the result. A seed is chosen when the room is made, and only its SHA-256 is public until the draw is done. The
// shuffle depends on the seed, on the ids of all entrants, and on an Entropy that enters the log only once the lobby has closed.

// continueDraw does the next piece of the room's draw, if one is in progress. A draw has two stages: it lists the entrants, and then
// shuffles the list and gives out the slots. A lobby can hold millions of tickets, and seat claims wait while this runs, so each call
// does a bounded amount of work. That bound is divided among concurrentDraws rooms.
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

// drawProgress records how far a draw has come. Room embeds it, and snapshots store it, so a draw continues after a restart.
// Invariant: drawn ≤ listed ≤ entrants.
type drawProgress struct {
	drawAt     int64    // when the draw began, in unix ms; 0 if there has been none
	entrants   uint32   // how many tickets are in the draw
	scanned    uint32   // the last ticket that the listing has examined
	listed     uint32   // how many entrants the listing has found
	drawn      uint32   // how many entrants have their slots
	drawDigest [32]byte // SHA-256 of the entrants' 16-byte ids in ticket order; set when all are listed
}

// drawing is the working memory of a draw in progress, Room.draw. Snapshots leave it out, and a restore rebuilds it.
type drawing struct {
	list []uint32      // the entrants' ticket numbers; the first drawProgress.drawn are in their final order
	hash hash.Hash     // computes drawDigest during the listing
	rng  *rand.ChaCha8 // drives the shuffle after the listing
	sink uint32        // receives the values of prefetching reads, so that the compiler keeps those reads
}

// startDraw begins the draw when the room opens. It reserves the first slots of each lane for the tickets in the lobby, so buyers who
// arrive during the draw queue behind them. The reserved slots count as waiting even before it is known whose they are.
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

// listEntrants is the first stage. It scans up to limit more tickets, in order of arrival, and lists the entrants among them.
func (r *Room) listEntrants(limit uint32) {
	if r.draw.hash == nil {
		r.beginListing()
	}

	// Every entrant gets a mark, which lasts after the draw. A buyer who leaves after the opening is marked at that moment, and
	// remains an entrant, because the number of entrants was fixed at the opening.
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

	// The complete list fixes the digest, and with it the order that the shuffle will produce.
	if r.listed == r.entrants {
		r.draw.hash.Sum(r.drawDigest[:0])
		r.seedDraw()
	}
}

// beginListing prepares an empty list of entrants.
func (r *Room) beginListing() {
	r.draw.hash = sha256.New()
	r.draw.list = make([]uint32, 0, r.entrants)
}

// addEntrant appends a ticket to the list, and its buyer's id to the digest.
func (r *Room) addEntrant(number uint32) {
	_, _ = r.draw.hash.Write(r.ticket(number).id[:]) // a hash never returns an error
	r.draw.list = append(r.draw.list, number)
}

// seedDraw ends the listing, and creates the shuffle's generator: ChaCha8, as specified by C2SP's chacha8rand.
func (r *Room) seedDraw() {
	r.draw.rng = rand.NewChaCha8(drawKey(r.seed, r.drawDigest, r.drawEntropy))
	r.draw.hash = nil
}

// drawKey returns the generator's key, SHA-256("usher draw 1\n" ‖ seed ‖ digest ‖ entropy).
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

// drawSlots is the second stage. It continues the shuffle for up to limit more entrants, and gives each of them a slot.
func (r *Room) drawSlots(limit uint32) {
	draw := &r.draw
	stop := min(r.entrants, r.drawn+limit)
	for r.drawn < stop {
		// Choose who comes next. readAhead is the number of entrants that are handled together, so that their cache misses overlap.
		batchEnd := min(stop, r.drawn+readAhead)
		draw.sink += shuffle(draw.rng, draw.list, r.drawn, batchEnd)
		batch := draw.list[r.drawn:batchEnd]

		// The chosen tickets are scattered over memory. Reading them all first lets the CPU overlap the cache misses.
		for _, number := range batch {
			draw.sink += r.ticket(number).slot
		}

		for _, number := range batch {
			r.assignDrawnSlot(number)
		}
		r.drawn = batchEnd
	}
	r.version++ // tells readers of the room that it has changed

	// The draw is done when the last entrant has a slot, and its working memory can be freed.
	if r.drawn == r.entrants {
		r.phase = Opened
		r.draw = drawing{}
	}
}

// assignDrawnSlot gives an entrant's ticket the next reserved slot of its lane, and moves the ticket from the lobby into that lane.
func (r *Room) assignDrawnSlot(number uint32) {
	ticket := r.ticketForWrite(number)
	lane := &r.lanes[ticket.lane]
	slot := lane.filled
	lane.filled++ // counts the reserved slots that have a ticket
	lane.put(slot, number)
	r.setTicketSlot(ticket, number, slot)

	// A buyer who left during the draw gets a slot too, so that leaving cannot change anybody else's. The slot is vacated at once.
	if ticket.current() != InLobby {
		lane.leftUndrawn-- // counts the buyers who have left, but have no slot yet
		r.leaveSlot(lane, slot)
		return
	}

	// Everybody else now waits to be admitted. The lane notes what each buyer wants, since admission depends on what is left.
	r.recordWants(lane, slot, number)
	r.setTicketState(number, Waiting)
}

// shuffle does steps from…to-1 of a Fisher–Yates shuffle (R. Durstenfeld, Algorithm 235, 1964). Step i swaps list[i] with an element
// chosen uniformly from list[i:], after which list[i] is final. The result has no meaning: the caller stores it so that the compiler
// keeps the prefetching reads.
func shuffle(rng *rand.ChaCha8, list []uint32, from, to uint32) (sink uint32) {
	var partners [readAhead]uint32
	for from < to {
		steps := min(to-from, readAhead)

		// Choose the partners for a batch of steps, and prefetch them.
		for i := range steps {
			step := from + i
			partners[i] = step + uint32(randomBelow(rng, uint64(len(list))-uint64(step)))
			sink += list[partners[i]]
		}

		// Swap in order, which gives the same result as doing one step at a time.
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
// The result is the high half of the 128-bit product of n and 64 random bits. A product whose low half is below 2^64 mod n would bias
// the result, and is rejected (D. Lemire, Fast random integer generation in an interval, 2019).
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
