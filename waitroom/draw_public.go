package waitroom

import (
	"crypto/sha256"
	"math/rand/v2"
)

// Draw returns what is public about the room's draw. The seed stays secret until the draw is done.
func (r *Room) Draw() DrawInfo {
	info := DrawInfo{Commitment: sha256.Sum256(r.seed[:])}
	if r.drawAt != 0 && r.phase == Opened {
		info.Done = true
		info.Seed = r.seed
		info.Entropy = r.drawEntropy
		info.Entrants = r.entrants
		info.Digest = r.drawDigest
		info.At = r.drawAt
	}
	return info
}

// DrawInfo is what is public about a room's draw.
type DrawInfo struct {
	Commitment [32]byte // SHA-256 of the seed, public from the start
	Done       bool     // whether every entrant has an ordinal; until then the fields below are zero
	Seed       [32]byte
	Entropy    Entropy
	Entrants   uint32
	Digest     [32]byte // SHA-256 of the entrants' ids, in the order of their tickets
	At         int64    // when the draw began, in unix ms
}

// DrawEntry is one entrant in a draw's published list.
type DrawEntry struct {
	ID      [16]byte // the keyed hash of the buyer, as in Entrant
	Lane    uint8
	Ordinal uint32 // the result of the draw
}

// Entrants calls each with the draw's entrants in ticket order. It begins at ticket from, which is 1 in the first call, and scans at
// most limit tickets. It returns the ticket to continue with, or 0 at the end. It lists nobody until the draw is done.
func (r *Room) Entrants(from uint32, limit int, each func(DrawEntry)) (next uint32) {
	if r.phase != Opened || r.drawAt == 0 || from == 0 {
		return 0
	}

	// No ticket after r.scanned is in the draw.
	for number := from; number <= r.scanned; number++ {
		limit--
		if limit < 0 {
			return number
		}
		if ticket := r.ticket(number); ticket.isInDraw() {
			each(DrawEntry{ID: ticket.id, Lane: ticket.lane, Ordinal: ticket.slot + 1})
		}
	}
	return 0
}

// DrawnOrdinals fills ordinals with the results of tickets skip+1, skip+2 and so on, and returns the prefix that it has filled. A
// ticket that was not in the draw gets 0. It returns nil before the draw is done, and beyond the draw's last ticket. The results never
// change, so callers may cache them.
func (r *Room) DrawnOrdinals(skip uint32, ordinals []uint32) []uint32 {
	if r.phase != Opened || skip >= r.scanned {
		return nil
	}
	ordinals = ordinals[:min(len(ordinals), int(r.scanned-skip))]
	for i := range ordinals {
		ordinals[i] = 0
		if ticket := r.ticket(skip + uint32(i) + 1); ticket.isInDraw() {
			ordinals[i] = ticket.slot + 1
		}
	}
	return ordinals
}

// Redraw repeats a draw from its seed, its entropy and its entrants, which must be in ticket order. It sets each entrant's Ordinal,
// and returns the digest of the list.
func Redraw(seed [32]byte, entropy Entropy, list []DrawEntry) (digest [32]byte) {
	hasher := sha256.New()
	order := make([]uint32, len(list))
	for i := range list {
		_, _ = hasher.Write(list[i].ID[:])
		order[i] = uint32(i)
	}
	hasher.Sum(digest[:0])

	// Shuffle all entrants together, whatever their lanes.
	rng := rand.NewChaCha8(drawKey(seed, digest, entropy))
	shuffle(rng, order, 0, uint32(len(order)))

	var givenInLane [256]uint32
	for _, i := range order {
		entrant := &list[i]
		givenInLane[entrant.Lane]++
		entrant.Ordinal = givenInLane[entrant.Lane]
	}
	return digest
}
