package inventory

import (
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/shard/table"
)

func (e *Event) readSeats(f *frame.Reader) {
	pageNo := f.U32()
	f.InOrder(pageNo)
	packed := f.Take(seatsInPage / 4)
	owners := f.Take(4 * seatsInPage)
	versions := f.Take(8 * seatsInPage)
	if f.Err != nil || int(pageNo) >= len(e.seatPages) {
		f.Fail("seat page %d of %d", pageNo, len(e.seatPages))
		return
	}

	page := e.seatPages[pageNo]
	if f.Flag() {
		e.readChannels(f, pageNo)
	}
	copy(page.packed[:], packed)

	for index := range uint32(seatsInPage) {
		owner := binary.LittleEndian.Uint32(owners[4*index:])
		version := binary.LittleEndian.Uint64(versions[8*index:])
		seat := pageNo<<seatShift + index
		if version == 0 && owner == 0 && page.status(index) == Available {
			continue
		}
		validVersion := 0 < version && version <= e.version
		if seat >= e.seats || !validVersion || owner > e.lastHold {
			f.Fail("seat %d: owner %d, version %d", seat, owner, version)
			return
		}
		page.last[index].setVersion(version)
		page.last[index].owner = owner
	}

	// A page without any change is never written.
	if page.last == [seatsInPage]seatChange{} {
		f.Fail("seat page %d is empty", pageNo)
	}
}

func (e *Event) readChannels(f *frame.Reader, pageNo uint32) {
	list := new([seatsInPage]uint8)
	copy(list[:], f.Take(seatsInPage))
	if f.Err != nil {
		return
	}
	for i, channelNo := range list {
		seat := pageNo<<seatShift + uint32(i)
		unknownChannel := int(channelNo) > len(e.channels)
		unknownSeat := channelNo != 0 && seat >= e.seats
		if unknownChannel || unknownSeat {
			f.Fail("seat %d is of channel %d", seat, channelNo)
			return
		}
		e.sum += channelSeatSum(seat, channelNo)
	}
	if *list == [seatsInPage]uint8{} {
		f.Fail("seat page %d has a list of channels, and none in it", pageNo)
		return
	}
	e.seatPages[pageNo].channel = list
}

func (e *Event) readEnds(f *frame.Reader) {
	pageNo := f.U32()
	f.InOrder(pageNo)
	for i := uint32(0); i < seatsInPage && f.Err == nil; i++ {
		seat := pageNo<<seatShift + i
		until := f.I64()
		seatExists := int(pageNo) < len(e.seatPages) && seat < e.seats
		endsUnknownSeat := until != 0 && !seatExists
		if until < 0 || endsUnknownSeat {
			f.Fail("the block of seat %d ends at %d", seat, until)
			return
		}
		e.setUntil(seat, until)
	}
	page := e.reasons[pageNo]
	hasEnds := page != nil && page.timed != 0
	if f.Err == nil && !hasEnds {
		f.Fail("seat page %d has a frame of ends, and none in it", pageNo)
	}
}

func (e *Event) readHolds(f *frame.Reader) {
	first := f.U32()
	used := f.U32()
	f.InOrder(first)

	validStart := first%holdsInPage == 1 && first <= e.lastHold
	if f.Err != nil || !validStart || used != min(holdsInPage, e.lastHold-first+1) {
		f.Fail("%d holds from %d, the newest is %d", used, first, e.lastHold)
		return
	}

	// Earlier blocks stay nil if all their pages were dropped.
	blockNo, pageNo, _ := locateHold(first)
	for int(blockNo) >= len(e.holdBlocks) {
		e.holdBlocks = append(e.holdBlocks, nil)
	}
	if e.holdBlocks[blockNo] == nil {
		e.holdBlocks[blockNo] = &holdBlock{gen: e.gen, due: never}
	}

	// The holds can be hashed only after their marks, which come last.
	page := &holdPage{gen: e.gen, used: used, lastEnded: f.I64()}
	for slot := uint32(0); slot < used && f.Err == nil; slot++ {
		e.readHold(f, page, slot)
	}
	page.readMarks(f)
	for slot := uint32(0); slot < used && f.Err == nil; slot++ {
		e.sum += page.sum(slot, first+slot)
	}

	// Give back the spare room that appending has left.
	page.seats = slices.Clone(page.seats)
	page.text = slices.Clone(page.text)

	for slot := range page.used {
		e.noteRenewal(page, slot)
	}
	page.due = page.exactDue()
	e.holdBlocks[blockNo].addPage(pageNo, page)
	e.holdBlocks[blockNo].due = min(e.holdBlocks[blockNo].due, page.due)
	e.due = min(e.due, page.due)
}

func (e *Event) readHold(f *frame.Reader, page *holdPage, slot uint32) {
	page.state[slot] = HoldState(f.U8())
	page.heldAt[slot] = f.I64()
	page.expires[slot] = f.I64()
	seats := f.U32s(seating.MaxSeatsPerHold)
	holder := f.Str(MaxHolderLen)
	if f.Err != nil {
		return
	}
	if page.state[slot] < HoldHeld || page.state[slot] > HoldExpired {
		f.Fail("a hold in state %d", page.state[slot])
	}
	e.wantSeats(f, seats)
	if page.state[slot] == HoldHeld {
		page.active++
	}
	page.putSeats(slot, seats)
	page.putHolder(slot, holder)
	page.flags[slot] = HoldFlags(f.U8())
	page.putBundle(slot, f.U32())
	if page.flags[slot]&HoldFirstNight != 0 && page.flags[slot]&HoldLaterNight != 0 {
		f.Fail("a hold with flags %x", page.flags[slot])
	}
}

// readMarks reads the marks, which follow a page's holds only if a guest got one of them.
func (p *holdPage) readMarks(f *frame.Reader) {
	if f.Err != nil || !f.More() {
		return
	}
	for slot := range p.used {
		if mark := network.Mark(f.U32()); mark != 0 {
			p.putMark(slot, mark)
		}
	}
	if p.marks == nil {
		f.Fail("a page of holds has a list of marks, and none in it")
	}
}

// wantSeats fails f if a list of seats is invalid. It may be empty: a booking can put all its seats up for resale, and a hold can
// exist only for a payment.
func (e *Event) wantSeats(f *frame.Reader, seats []uint32) {
	if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); f.Err == nil && err != nil && len(seats) > 0 {
		f.Fail("%d seats: %v", len(seats), err)
	}
}

func (e *Event) readBookings(f *frame.Reader) {
	pageNo := f.U32()
	used := f.U32()
	f.InOrder(pageNo)

	// Bookings are never dropped, so this must be the next page.
	earlier := pageNo * bookingsInPage
	isNextPage := int(pageNo) == len(e.bookingPages) && earlier < e.lastBooking
	if f.Err != nil || !isNextPage || used != min(bookingsInPage, e.lastBooking-earlier) {
		f.Fail("%d bookings in page %d, the newest is %d", used, pageNo, e.lastBooking)
		return
	}

	page := readBookingPage(f, pageNo == 0, used)
	page.gen = e.gen
	e.bookingPages = append(e.bookingPages, page)
	for slot := uint32(0); slot < used && f.Err == nil; slot++ {
		e.wantSeats(f, page.seatsOf(slot))
		e.sum += page.sum(slot, earlier+slot+1)
	}
	if f.Archive != nil && e.isOld(page, f.OldBefore) {
		f.EvictNow(page.eviction(pageNo, func() *Event { return e }))
	}
}

func readBookingPage(f *frame.Reader, isFirst bool, used uint32) *bookingPage {
	page := &bookingPage{used: used, records: make([]Booking, table.PageSize(isFirst, used))}
	for slot := uint32(0); slot < used && f.Err == nil; slot++ {
		record := &page.records[slot]
		record.State = BookingState(f.U8())
		record.Hold = f.U32()
		record.BookedAt = f.I64()
		record.CancelledAt = f.I64()
		record.Amount = f.I64()
		copy(record.Currency[:], f.Take(3))
		seats := f.U32s(seating.MaxSeatsPerHold)
		holder := f.Str(MaxHolderLen)
		payment := f.Str(MaxPaymentLen)

		record.seatsAt = uint32(len(page.seats))
		record.textAt = uint32(len(page.text))
		record.count = uint16(len(seats))
		record.holderLen = uint16(len(holder))
		record.paymentLen = uint8(len(payment))
		page.seats = append(page.seats, seats...)
		page.text = append(append(page.text, holder...), payment...)

		record.Bundle = f.U32()
		if VersionHasFeed(f.Version) {
			record.readMoney(f)
		}
	}
	return page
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
	badChange := r.Kind < ChangeBooked || r.Kind > lastChange || r.ChangedAt < 0
	badMoney := r.Money > MoneySettled || r.Refunded < 0 || r.Refunded > r.Amount
	if badChange || badMoney {
		f.Fail("a booking whose money is in state %d, with %d of %d refunded, changed by %d at %d", r.Money, r.Refunded, r.Amount, r.Kind, r.ChangedAt)
	}
}

func (e *Event) readKeys(f *frame.Reader) {
	seq := f.U64()
	count := f.U32()
	keys := &e.keys
	f.InOrder(uint32(len(keys.pages)))

	expected := keys.head
	if len(keys.pages) > 0 {
		expected = (keys.base + uint64(len(keys.pages))) * keysInPage
	}
	stop := seq + uint64(count)
	inOnePage := count > 0 && seq%keysInPage+uint64(count) <= keysInPage
	endsPage := stop%keysInPage == 0 && stop < keys.next
	endsTable := stop == keys.next
	validEnd := endsPage || endsTable
	validRange := seq == expected && inOnePage && validEnd
	if f.Err != nil || !validRange {
		f.Fail("%d idempotency keys from %d", count, seq)
		return
	}

	page := keyPage{e.gen, make([]keyRecord, keyPageSize(stop-1))}
	keys.pages = append(keys.pages, page)
	for ; seq < stop && f.Err == nil; seq++ {
		record := &page.records[seq%keysInPage]
		copy(record.key.Hash[:], f.Take(16))
		copy(record.key.Print[:], f.Take(32))
		record.at = f.I64()
		record.token = f.U64()
		record.version = f.U64()
		record.expires = f.I64()
		record.number = f.U32()
		record.count = f.U32()
		e.sum += record.sum(seq)
		keys.reindex(&record.key.Hash, seq)
		keys.countShare(record, countUp)
	}
}
