package inventory

// Prefetch brings the memory that a batch of claims will need into the CPU's cache. Add collects the addresses, and Read reads
// them in one short loop, so that the CPU waits for many at once. It affects only speed. The zero value is ready.
type Prefetch struct {
	// Sum only keeps the compiler from optimizing the reads away.
	Sum uint64

	words []*uint32
	pages []*seatPage
}

// prefetchSeats is how many seats of a claim are fetched. Further seats mostly follow them in memory.
const prefetchSeats = 16

// Add notes the addresses that a claim will look up: its seats, its holder's count, and its idempotency key. former is the key's
// older hash, or nil. e may be nil. Read-only.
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
	f.addSeats(e, seats)
}

// AddNight notes the addresses that a later night of a span needs. Stays are spread over many events, so the night's newest page of
// holds is not in the cache either. e may be nil. Read-only.
func (f *Prefetch) AddNight(e *Event, seats []uint32) {
	if e == nil {
		return
	}
	f.addSeats(e, seats)
	if page, _ := e.hold(e.lastHold); page != nil {
		f.words = append(f.words, &page.used)
	}
	if len(e.ring) > 0 {
		f.words = append(f.words, e.changeAt(e.version))
	}
}

func (f *Prefetch) addSeats(e *Event, seats []uint32) {
	// Numbers from e.seats on are area codes.
	for _, seat := range seats[:min(len(seats), prefetchSeats)] {
		if seat >= e.seats {
			break
		}
		// The page is never nil, but without this test the compiler's nil check would read it, and wait.
		if page := e.seatPages[seat>>seatShift]; page != nil {
			f.pages = append(f.pages, page)
			f.words = append(f.words, &page.last[seat%seatsInPage].owner)
		}
	}
}

func (f *Prefetch) addSlot(index *hashIndex, hash uint32) {
	if index.len() > 0 {
		f.words = append(f.words, &index.slots[hash&uint32(len(index.slots)-1)].hash)
	}
}

// Read reads the memory that was noted, and forgets its addresses.
func (f *Prefetch) Read() {
	var sum uint64
	for _, word := range f.words {
		sum += uint64(*word)
	}

	// Fetch both ends of the page's header.
	for _, page := range f.pages {
		sum += page.gen + uint64(page.packed[len(page.packed)-1])
	}

	clear(f.words)
	clear(f.pages)
	f.Sum = sum
	f.words = f.words[:0]
	f.pages = f.pages[:0]
}
