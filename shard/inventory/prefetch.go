package inventory

// Prefetch brings the memory of some claims into the CPU's cache, where in a large event it rarely is. It first collects the
// addresses, and then reads them in one short loop, so that the CPU waits for many at once. The zero value is ready.
type Prefetch struct {
	Sum uint64 // of what was read. It has no meaning, but keeps the compiler from leaving the reads out

	words []*uint32
	pages []*seatPage
}

// prefetchSeats is how many seats of a claim are fetched. Further ones mostly follow them in memory.
const prefetchSeats = 16

// Add notes the memory of a claim's seats, holder, idempotency key and that key's former hash. e and former may be nil. Read-only.
func (f *Prefetch) Add(e *Event, seats []uint32, holder []byte, key *Key, former *[16]byte) {
	if e == nil {
		return
	}
	if !key.IsZero() {
		f.addSlot(e.keys.index, hashKey(&key.Hash))
	}
	if former != nil {
		f.addSlot(e.keys.index, hashKey(former))
	}
	if e.holders != nil {
		f.addSlot(&e.holders.index, hashHolder(holder))
	}
	for _, seat := range seats[:min(len(seats), prefetchSeats)] {
		if seat >= e.seats {
			break
		}
		if p := e.seatPages[seat>>seatShift]; p != nil { // it never is nil, but the compiler's own check would read the page
			f.pages = append(f.pages, p)
			f.words = append(f.words, &p.last[seat%seatsInPage].owner)
		}
	}
}

// addSlot notes the slot at which the search for a hash begins.
func (f *Prefetch) addSlot(x *hashIndex, hash uint32) {
	if x.len() > 0 {
		f.words = append(f.words, &x.slots[hash&uint32(len(x.slots)-1)].hash)
	}
}

// Read reads the memory that was noted, and forgets its addresses.
func (f *Prefetch) Read() {
	var sum uint64
	for _, w := range f.words {
		sum += uint64(*w)
	}
	for _, p := range f.pages {
		sum += p.gen + uint64(p.packed[len(p.packed)-1])
	}
	clear(f.words)
	clear(f.pages)
	f.Sum = sum
	f.words = f.words[:0]
	f.pages = f.pages[:0]
}
