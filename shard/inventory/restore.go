package inventory

import (
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/shard/table"
)

// PlanFinder returns the plan with that hash, for so many seats. For the zero hash it returns nil without an error.
type PlanFinder func(sum [32]byte, seats uint32) (*seating.Plan, error)

// Read reads event number no from a snapshot, for writing in generation gen. The caller has already read the event's first frame.
// Read returns the kind of the frame after the event. After an error, which is in f.Err, it returns no event.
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

func (e *Event) readHeader(f *frame.Reader, plans PlanFinder) {
	e.id = string(f.Str(MaxEventIDLen))
	copy(e.chart[:], f.Take(32))
	copy(e.epoch[:], f.Take(16))
	copy(e.secret[:], f.Take(32))
	e.seats = f.U32()
	e.era.Base = f.U64()
	e.created, e.onsale = f.I64(), f.I64()
	e.maxKeys = f.U32()
	e.meta = f.Str(MaxMetaLen)
	e.version = f.U64()
	e.lastHold, e.lastBooking = f.U32(), f.U32()
	e.keys.head, e.keys.next = f.U64(), f.U64()
	if e.seats > seating.MaxSeats || e.era.Base > MaxToken || e.keys.head > e.keys.next || e.keys.next-e.keys.head > e.maxKeyRecords() {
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
	if f.Version > 2 {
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

// readRules reads the plan's hash, rules, areas and channels.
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
	e.areas = newAreas(e.plan)
	if n := f.U32(); int(n) != len(e.areas) {
		f.Fail("event %q has %d areas, its plan %d", e.id, n, len(e.areas))
		return
	}
	for i := range e.areas {
		a := &e.areas[i]
		a.held = f.U32()
		a.booked = f.U32()
		a.version = f.U64()
		if uint64(a.held)+uint64(a.booked) > uint64(a.capacity) || a.version > e.version {
			f.Fail("event %q: area %d: %+v", e.id, i, *a)
			return
		}
		e.sum += a.sum(uint32(i))
	}
	n := f.U32()
	if n > MaxChannels {
		f.Fail("event %q has %d channels", e.id, n)
		return
	}
	for i := range n {
		var c channel
		copy(c.hash[:], f.Take(16))
		c.name = string(f.Str(MaxChannelName))
		if f.Err == nil && (c.name == "" || !c.ended() && (e.channelOf(c.hash) != 0 || e.channelNamed(c.name) != 0)) {
			f.Fail("event %q: channel %q", e.id, c.name)
			return
		}
		e.channels = append(e.channels, c)
		e.sum += c.sum(uint8(i + 1))
	}
}

// readEras reads all eras but the first, which readHeader has read.
func (e *Event) readEras(f *frame.Reader) {
	n := f.U32()
	dated := n&datedEras != 0
	n &^= datedEras
	if n >= MaxEras {
		f.Fail("event %q has had %d eras", e.id, n)
		return
	}
	for range n {
		a := Era{Hold: f.U64(), Booking: f.U64(), Base: f.U64()}
		copy(a.Salt[:], f.Take(16))
		if dated {
			a.At = int64(f.U64())
		}
		e.pastEras = append(e.pastEras, e.era)
		e.era = a
	}
	if what := e.eraProblem(); f.Err == nil && what != "" {
		f.Fail("event %q: %s", e.id, what)
	}
}

func (e *Event) readSeats(f *frame.Reader) {
	no := f.U32()
	f.InOrder(no)
	packed := f.Take(seatsInPage / 4)
	owners := f.Take(4 * seatsInPage)
	versions := f.Take(8 * seatsInPage)
	if f.Err != nil || int(no) >= len(e.seatPages) {
		f.Fail("seat page %d of %d", no, len(e.seatPages))
		return
	}
	p := e.seatPages[no]
	if f.Flag() {
		e.readChannels(f, no)
	}
	copy(p.packed[:], packed)
	for i := range uint32(seatsInPage) {
		owner := binary.LittleEndian.Uint32(owners[4*i:])
		version := binary.LittleEndian.Uint64(versions[8*i:])
		seat := no<<seatShift + i
		if version == 0 && owner == 0 && p.status(i) == Available {
			continue
		}
		if seat >= e.seats || version == 0 || version > e.version || owner > e.lastHold {
			f.Fail("seat %d: owner %d, version %d", seat, owner, version)
			return
		}
		p.last[i].setVersion(version)
		p.last[i].owner = owner
	}
	if p.last == [seatsInPage]seatChange{} {
		f.Fail("seat page %d is empty", no)
	}
}

// readChannels reads the channel of each seat in a page.
func (e *Event) readChannels(f *frame.Reader, no uint32) {
	list := new([seatsInPage]uint8)
	copy(list[:], f.Take(seatsInPage))
	if f.Err != nil {
		return
	}
	for i, ch := range list {
		seat := no<<seatShift + uint32(i)
		if int(ch) > len(e.channels) || ch != 0 && seat >= e.seats {
			f.Fail("seat %d is of channel %d", seat, ch)
			return
		}
		e.sum += channelSeatSum(seat, ch)
	}
	if *list == [seatsInPage]uint8{} {
		f.Fail("seat page %d has a list of channels, and none in it", no)
		return
	}
	e.seatPages[no].channel = list
}

func (e *Event) readHolds(f *frame.Reader) {
	first, used := f.U32(), f.U32()
	f.InOrder(first)
	if f.Err != nil || first%holdsInPage != 1 || first > e.lastHold || used != min(holdsInPage, e.lastHold-first+1) {
		f.Fail("%d holds from %d, the newest is %d", used, first, e.lastHold)
		return
	}
	b, pg, _ := locateHold(first)
	for int(b) >= len(e.holdBlocks) {
		e.holdBlocks = append(e.holdBlocks, nil)
	}
	if e.holdBlocks[b] == nil {
		e.holdBlocks[b] = &holdBlock{gen: e.gen, due: never}
	}
	p := &holdPage{gen: e.gen, used: used, lastEnded: f.I64()}
	for i := uint32(0); i < used && f.Err == nil; i++ {
		e.readHold(f, p, i)
	}
	p.readMarks(f)
	for i := uint32(0); i < used && f.Err == nil; i++ {
		e.sum += p.sum(i, first+i)
	}
	p.seats, p.text = slices.Clone(p.seats), slices.Clone(p.text) // without the room that appending left
	for i := range p.used {
		e.noteRenewal(p, i)
	}
	p.due = p.exactDue()
	e.holdBlocks[b].pages[pg] = p
	e.holdBlocks[b].due = min(e.holdBlocks[b].due, p.due)
	e.due = min(e.due, p.due)
}

func (e *Event) readHold(f *frame.Reader, p *holdPage, i uint32) {
	p.state[i] = HoldState(f.U8())
	p.heldAt[i], p.expires[i] = f.I64(), f.I64()
	seats := f.U32s(seating.MaxSeatsPerHold)
	holder := f.Str(MaxHolderLen)
	if f.Err != nil {
		return
	}
	if p.state[i] < HoldHeld || p.state[i] > HoldExpired {
		f.Fail("a hold in state %d", p.state[i])
	}
	e.wantSeats(f, seats)
	if p.state[i] == HoldHeld {
		p.active++
	}
	p.putSeats(i, seats)
	p.putHolder(i, holder)
	p.flags[i] = HoldFlags(f.U8())
	p.putBundle(i, f.U32())
	if p.flags[i]&^holdFlags != 0 {
		f.Fail("a hold with flags %x", p.flags[i])
	}
}

// readMarks reads the marks of a page's holds, which follow the holds if a guest got one of them.
func (p *holdPage) readMarks(f *frame.Reader) {
	if f.Err != nil || !f.More() {
		return
	}
	for i := range p.used {
		if mark := network.Mark(f.U32()); mark != 0 {
			p.putMark(i, mark)
		}
	}
	if p.marks == nil {
		f.Fail("a page of holds has a list of marks, and none in it")
	}
}

// wantSeats fails f if seats is invalid. It may be empty: a booking can put all up for resale, and a hold can be only for a payment.
func (e *Event) wantSeats(f *frame.Reader, seats []uint32) {
	if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); f.Err == nil && err != nil && len(seats) > 0 {
		f.Fail("%d seats: %v", len(seats), err)
	}
}

func (e *Event) readBookings(f *frame.Reader) {
	no, used := f.U32(), f.U32()
	f.InOrder(no)
	if f.Err != nil || int(no) != len(e.bookingPages) || no*bookingsInPage >= e.lastBooking || used != min(bookingsInPage, e.lastBooking-no*bookingsInPage) {
		f.Fail("%d bookings in page %d, the newest is %d", used, no, e.lastBooking)
		return
	}
	p := &bookingPage{gen: e.gen, used: used, recs: make([]Booking, table.PageSize(no == 0, used))}
	e.bookingPages = append(e.bookingPages, p)
	for i := uint32(0); i < used && f.Err == nil; i++ {
		r := &p.recs[i]
		r.State = BookingState(f.U8())
		r.Hold = f.U32()
		r.BookedAt = f.I64()
		r.CancelledAt = f.I64()
		r.Amount = f.I64()
		copy(r.Currency[:], f.Take(3))
		seats := f.U32s(seating.MaxSeatsPerHold)
		holder := f.Str(MaxHolderLen)
		payment := f.Str(MaxPaymentLen)
		e.wantSeats(f, seats)
		if f.Err != nil {
			return
		}
		r.seatsAt = uint32(len(p.seats))
		r.textAt = uint32(len(p.text))
		r.count = uint16(len(seats))
		r.holderLen = uint16(len(holder))
		r.paymentLen = uint8(len(payment))
		p.seats = append(p.seats, seats...)
		p.text = append(append(p.text, holder...), payment...)
		r.Bundle = f.U32()
		if VersionHasFeed(f.Version) {
			r.readMoney(f)
		}
		e.sum += p.sum(i, no*bookingsInPage+i+1)
	}
}

func (r *Booking) readMoney(f *frame.Reader) {
	r.Seq = f.U64()
	r.Kind = ChangeKind(f.U8())
	r.ChangedAt = f.I64()
	r.Money = MoneyState(f.U8())
	r.Refunded = f.I64()
	r.Checkout = f.U32()
	if f.Err != nil {
		return
	}
	if r.Kind < ChangeBooked || r.Kind > lastChange || r.Money > MoneyElsewhere || r.ChangedAt < 0 || r.Refunded < 0 || r.Refunded > r.Amount {
		f.Fail("a booking whose money is in state %d, with %d of %d refunded, changed by %d at %d", r.Money, r.Refunded, r.Amount, r.Kind, r.ChangedAt)
	}
}

func (e *Event) readKeys(f *frame.Reader) {
	seq := f.U64()
	n := f.U32()
	t := &e.keys
	f.InOrder(uint32(len(t.pages)))
	at := t.head
	if len(t.pages) > 0 {
		at = (t.base + uint64(len(t.pages))) * keysInPage
	}
	// A frame must continue the previous one, and end with its page or with the table.
	if f.Err != nil || seq != at || n == 0 || seq%keysInPage+uint64(n) > keysInPage || seq+uint64(n) > t.next ||
		(seq+uint64(n))%keysInPage != 0 && seq+uint64(n) != t.next {
		f.Fail("%d idempotency keys from %d", n, seq)
		return
	}
	p := keyPage{e.gen, make([]keyRecord, keyPageSize(seq+uint64(n)-1))}
	t.pages = append(t.pages, p)
	for stop := seq + uint64(n); seq < stop && f.Err == nil; seq++ {
		a := &p.recs[seq%keysInPage]
		copy(a.key.Hash[:], f.Take(16))
		copy(a.key.Print[:], f.Take(32))
		a.at = f.I64()
		a.token = f.U64()
		a.version = f.U64()
		a.expires = f.I64()
		a.number, a.count = f.U32(), f.U32()
		e.sum += a.sum(seq)
		t.reindex(&a.key.Hash, seq)
		t.countShare(a, 1)
	}
}

func (e *Event) readLimits(f *frame.Reader) {
	f.InOrder(0)
	e.limits = (HoldLimits{Life: f.U32(), BuyerSeats: f.U32()})
	if f.More() {
		if err := fields.Read(f.Str(MaxMetaLen), (*newerLimits)(&e.limits)); err != nil || !e.limits.NeedVersion17() {
			f.Fail("the limits of ticket types, presales and offers are empty or corrupt: %v", err)
		}
	}
	if e.limits == (HoldLimits{}) {
		f.Fail("event %q has a frame of limits, and none in it", e.id)
	}
}

func (e *Event) readEnds(f *frame.Reader) {
	no := f.U32()
	f.InOrder(no)
	for i := uint32(0); i < seatsInPage && f.Err == nil; i++ {
		seat := no<<seatShift + i
		until := f.I64()
		if until != 0 && (until < 0 || int(no) >= len(e.seatPages) || seat >= e.seats) {
			f.Fail("the block of seat %d ends at %d", seat, until)
			return
		}
		e.setUntil(seat, until)
	}
	if p := e.reasons[no]; f.Err == nil && (p == nil || p.timed == 0) {
		f.Fail("seat page %d has a frame of ends, and none in it", no)
	}
}

// finishLots checks the lots (places that are off general sale), and recomputes area.kept from them.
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

// finishRestore checks that all frames were there, and computes what is derived.
func (e *Event) finishRestore(f *frame.Reader) {
	if uint64(len(e.bookingPages)) != (uint64(e.lastBooking)+bookingsInPage-1)/bookingsInPage {
		f.Fail("event %s: bookings are missing", e.id)
		return
	}
	t := &e.keys
	if t.next > t.head && t.next > (t.base+uint64(len(t.pages)))*keysInPage {
		f.Fail("event %s: idempotency keys are missing", e.id)
		return
	}
	e.finishHolds(f)
	e.finishLots(f)
	for i, p := range e.seatPages {
		for j := range uint32(seatsInPage) {
			seat := uint32(i)<<seatShift + j
			if seat < e.seats {
				*e.counts.of(p.status(j))++
				e.sum += seatSum(seat, p.status(j), p.last[j].owner, p.last[j].version())
			}
		}
	}
	e.holders, e.buyerSeats, e.allotted = e.countHolders(), e.countBuyerSeats(), e.recountAllotted()
	e.networkSeats = e.countNetworkSeats()
	e.due = min(e.due, t.due())
}

// finishHolds makes sure that the newest hold has a block, and fails if its page is missing
// without being full: only full pages are ever dropped.
func (e *Event) finishHolds(f *frame.Reader) {
	if e.lastHold == 0 {
		return
	}
	b, pg, i := locateHold(e.lastHold)
	for int(b) >= len(e.holdBlocks) {
		e.holdBlocks = append(e.holdBlocks, nil)
	}
	k := e.holdBlocks[b]
	if i+1 < holdsInPage && (k == nil || k.pages[pg] == nil) {
		f.Fail("event %s: its newest holds are missing", e.id)
		return
	}
	if k == nil {
		// All its pages were dropped, but newer holds may still go there.
		e.holdBlocks[b] = &holdBlock{gen: e.gen, due: never}
	}
}
