package inventory

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/seating"
)

// A snapshot may be corrupt, so values are checked before they are used. Whatever is read is added to e.sum.

// Read reads event number no from a snapshot, for writing in the copy-on-write generation gen. The caller has already advanced f to
// the event's first frame. Read also returns the kind of the frame after the event. After an error, which is in f.Err, it returns no
// event.
func Read(f *frame.Reader, no uint32, gen uint64, plans PlanFinder) (*Event, frame.Kind) {
	e := &Event{gen: gen, no: no, due: never, nextEnd: never, history: new(history)}
	e.readHeader(f, plans)
	if f.Err != nil {
		return nil, 0
	}
	e.seatPages = newSeatPages(e.gen, e.seats)

	f.Restart(FrameEvent)
	kind := f.Read()
	for ; f.Err == nil; kind = f.Read() {
		switch kind {
		case frameSeats:
			e.readSeats(f)
		case frameHolds:
			e.readHolds(f)
		case frameBookings:
			e.readBookings(f)
		case frameKeys:
			e.readKeys(f)
		case frameLimits:
			e.readLimits(f)
		case frameEnds:
			e.readEnds(f)
		case frameLots:
			e.lots.Read(f)
		case frameBeneficiary:
			e.readBeneficiary(f)
		default:
			e.finishRestore(f)
			if f.Err != nil {
				return nil, 0
			}
			return e, kind
		}
		f.Done()
	}
	return nil, 0
}

// PlanFinder returns the seating plan with this hash, for an event with this number of seats. For the zero hash, it returns nil
// without an error.
type PlanFinder func(sum [32]byte, seats uint32) (*seating.Plan, error)

func (e *Event) readHeader(f *frame.Reader, plans PlanFinder) {
	e.id = string(f.Str(MaxEventIDLen))
	copy(e.chart[:], f.Take(32))
	copy(e.epoch[:], f.Take(16))
	copy(e.secret[:], f.Take(32))
	e.seats = f.U32()
	e.era.Base = f.U64()
	e.created = f.I64()
	e.onsale = f.I64()
	e.maxKeys = f.U32()
	e.meta = f.Str(MaxMetaLen)
	e.version = f.U64()
	e.lastHold = f.U32()
	e.lastBooking = f.U32()
	e.keys.head = f.U64()
	e.keys.next = f.U64()

	badKeys := e.keys.head > e.keys.next || e.keys.next-e.keys.head > e.maxKeyRecords()
	if e.seats > seating.MaxSeats || e.era.Base > MaxToken || badKeys {
		f.Fail("event %q has %d seats, token base %d, keys %d…%d", e.id, e.seats, e.era.Base, e.keys.head, e.keys.next)
		return
	}
	e.keys.base = e.keys.head / keysInPage

	last := -1
	for n := f.U32(); n > 0 && f.Err == nil; n-- {
		seat := f.U32()
		reason := string(f.Str(MaxReasonLen))
		if int(seat) <= last || seat >= e.seats || reason == "" {
			f.Fail("a reason for seat %d", seat)
			return
		}
		last = int(seat)
		e.setReason(seat, reason)
	}

	e.readRules(f, plans)

	// Older versions of the snapshot lack the last fields.
	if versionHasEras(f.Version) {
		e.readEras(f)
	}
	e.offsale = never
	if versionHasSaleEnds(f.Version) {
		at := f.I64()
		if at < 0 || at == never {
			f.Fail("event %q is on sale until %d", e.id, at)
		}
		e.offsale = orNever(at)
	}
	f.Done()
}

func (e *Event) readRules(f *frame.Reader, plans PlanFinder) {
	copy(e.planSum[:], f.Take(32))
	e.rules = Rules{PerHolder: f.U32(), Orphans: seating.Orphans(f.U8()), Gated: f.Flag()}
	if f.Err != nil {
		return
	}
	var err error
	e.plan, err = plans(e.planSum, e.seats)
	if err != nil || !e.rules.Valid() {
		f.Fail("event %q: its plan: %v; rules %+v", e.id, err, e.rules)
		return
	}

	e.readAreas(f)

	n := f.U32()
	if n > MaxChannels {
		f.Fail("event %q has %d channels", e.id, n)
		return
	}
	for i := range n {
		var c channel
		copy(c.hash[:], f.Take(16))
		c.name = string(f.Str(MaxChannelName))
		if f.Err == nil && !e.mayRestoreChannel(&c) {
			f.Fail("event %q: channel %q", e.id, c.name)
			return
		}
		e.channels = append(e.channels, c)
		e.sum += c.sum(uint8(i + 1))
	}
}

func (e *Event) readAreas(f *frame.Reader) {
	e.areas = newAreas(e.plan)
	count := f.U32()
	resized := count&resizedAreas != 0
	count &^= resizedAreas
	if int(count) != len(e.areas) {
		f.Fail("event %q has %d areas, its plan %d", e.id, count, len(e.areas))
		return
	}
	for i := range count {
		a := &e.areas[i]
		a.held = f.U32()
		a.booked = f.U32()
		a.version = f.U64()
		e.sum += a.sum(i)
		if resized {
			e.setCapacity(i, f.U32(), e.plan)
		}
		badResize := a.added != 0 && (a.version == 0 || a.capacity > MaxCapacity)
		if uint64(a.held)+uint64(a.booked) > uint64(a.capacity) || a.version > e.version || badResize {
			f.Fail("event %q: area %d: %+v", e.id, i, *a)
			return
		}
	}
	if resized && !e.isResized() {
		f.Fail("event %q has the capacities of its plan, and stores them", e.id)
	}
}

func (e *Event) mayRestoreChannel(c *channel) bool {
	if c.name == "" {
		return false
	}
	if c.ended() {
		return true
	}
	return e.channelOf(c.hash) == 0 && e.ChannelNamed(c.name) == 0
}

// readEras reads the eras after the first.
func (e *Event) readEras(f *frame.Reader) {
	count := f.U32()

	dated := count&datedEras != 0
	count &^= datedEras
	if count >= MaxEras {
		f.Fail("event %q has had %d eras", e.id, count)
		return
	}
	for range count {
		era := Era{Hold: f.U64(), Booking: f.U64(), Base: f.U64()}
		copy(era.Salt[:], f.Take(16))
		if dated {
			era.At = int64(f.U64())
		}
		e.pastEras = append(e.pastEras, e.era)
		e.era = era
	}
	if problem := e.eraProblem(); f.Err == nil && problem != "" {
		f.Fail("event %q: %s", e.id, problem)
	}
}

// readLimits reads Life and BuyerSeats. The newerLimits follow as one string only if at least one of them is set.
func (e *Event) readLimits(f *frame.Reader) {
	f.InOrder(0) // fails if the event has a second frame of limits
	e.limits = HoldLimits{Life: f.U32(), BuyerSeats: f.U32()}
	if f.More() {
		if err := fields.Read(f.Str(MaxMetaLen), (*newerLimits)(&e.limits)); err != nil || !e.limits.hasNewerLimits() {
			f.Fail("the limits of ticket types, presales and offers are empty or corrupt: %v", err)
		}
	}
	if e.limits == (HoldLimits{}) {
		f.Fail("event %q has a frame of limits, and none in it", e.id)
	}
}

func (e *Event) finishRestore(f *frame.Reader) {
	if uint64(len(e.bookingPages)) != (uint64(e.lastBooking)+bookingsInPage-1)/bookingsInPage {
		f.Fail("event %s: bookings are missing", e.id)
		return
	}
	keys := &e.keys
	if keys.next > keys.head && keys.next > (keys.base+uint64(len(keys.pages)))*keysInPage {
		f.Fail("event %s: idempotency keys are missing", e.id)
		return
	}
	e.finishHolds(f)
	e.finishLots(f)

	for pageNo, page := range e.seatPages {
		for index := range uint32(seatsInPage) {
			seat := uint32(pageNo)<<seatShift + index
			if seat < e.seats {
				*e.counts.of(page.status(index))++
				e.sum += seatSum(seat, page.status(index), page.last[index].owner, page.last[index].version())
			}
		}
	}

	e.holders = e.countHolders()
	e.products = e.countProducts()
	e.buyerSeats = e.countBuyerSeats()
	e.allotted = e.recountAllotted()
	e.networkSeats = e.countNetworkSeats()
	e.due = min(e.due, keys.due())
}

// finishHolds checks the newest hold's page, which may have been dropped only if it was full.
func (e *Event) finishHolds(f *frame.Reader) {
	if e.lastHold == 0 {
		return
	}
	blockNo, pageNo, slot := locateHold(e.lastHold)
	for int(blockNo) >= len(e.holdBlocks) {
		e.holdBlocks = append(e.holdBlocks, nil)
	}
	block := e.holdBlocks[blockNo]
	pageMissing := block.page(pageNo) == nil
	pageFull := slot+1 >= holdsInPage
	if pageMissing && !pageFull {
		f.Fail("event %s: its newest holds are missing", e.id)
		return
	}
	if block == nil {
		// All its pages were dropped, but newer holds may still go there.
		e.holdBlocks[blockNo] = &holdBlock{gen: e.gen, due: never}
	}
}

func (e *Event) finishLots(f *frame.Reader) {
	if err := e.lots.Check(len(e.areas), nil); err != nil {
		f.Fail("event %s: %v", e.id, err)
		return
	}
	for _, lot := range e.lots.All() {
		a := &e.areas[lot.Area]
		if lot.Free > a.free() {
			f.Fail("event %s: area %d has no room for %+v", e.id, lot.Area, lot)
			return
		}
		a.kept += lot.Free
	}
	e.scheduleEnd(e.lots.NextEnd())
}
