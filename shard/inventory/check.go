package inventory

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// Check verifies every invariant and returns an error about the first one that is broken. It reads all of the event.
func (e *Event) Check() error {
	if problem := e.eraProblem(); problem != "" {
		return errors.New(problem)
	}

	// The first two steps collect what the later ones compare with.
	c := checker{e: e, holdOf: make([]uint32, e.seats), areas: make([]area, len(e.areas)), places: make(map[holdArea]uint32)}
	for _, step := range []func() error{c.holds, c.bookings, c.beneficiaries, c.seats, c.keys, c.reasons, c.ends, c.lots, c.rules} {
		if err := step(); err != nil {
			return err
		}
	}

	if c.sum != e.sum {
		return fmt.Errorf("digest sum is %x, recomputed %x", e.sum, c.sum)
	}
	return nil
}

// checker recomputes from the holds and bookings what an event maintains step by step.
type checker struct {
	e      *Event
	holdOf []uint32 // by seat, the hold under which the seat is held or booked, or 0
	areas  []area
	places map[holdArea]uint32 // the standing places of each hold; filled only if some places are off general sale
	sum    uint64
}

type holdArea struct{ hold, area uint32 }

func (c *checker) holds() error {
	e := c.e
	if uint64(e.lastHold) > uint64(len(e.holdBlocks))*holdsInBlock {
		return fmt.Errorf("hold %d is beyond the %d blocks", e.lastHold, len(e.holdBlocks))
	}
	for blockNo, block := range e.holdBlocks {
		if block == nil {
			continue
		}
		if block.due < e.due {
			return fmt.Errorf("block %d is due at %d, before its event at %d", blockNo, block.due, e.due)
		}
		for pageNo, page := range block.pages {
			if page == nil {
				continue
			}
			if err := c.holdPage(page, firstHoldOf(uint32(blockNo), uint32(pageNo)), block.due); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *checker) holdPage(page *holdPage, first uint32, blockDue int64) error {
	if first > c.e.lastHold || page.used != min(holdsInPage, c.e.lastHold-first+1) {
		return fmt.Errorf("page of hold %d has %d, the newest hold is %d", first, page.used, c.e.lastHold)
	}

	active := uint32(0)
	lastEnded := int64(0)
	for slot := uint32(0); slot < page.used; slot++ {
		end, err := c.hold(page, slot, first+slot)
		if err != nil {
			return err
		}
		if page.state[slot] == HoldHeld {
			active++
		}
		lastEnded = max(lastEnded, end)
	}

	if active != page.active {
		return fmt.Errorf("page of hold %d counts %d active, has %d", first, page.active, active)
	}
	if lastEnded != page.lastEnded {
		return fmt.Errorf("page of hold %d says its last one ended at %d, it was at %d", first, page.lastEnded, lastEnded)
	}
	if page.exactDue() < page.due || page.due < blockDue {
		return fmt.Errorf("page of hold %d is due at %d, its bound is %d, its block's %d", first, page.exactDue(), page.due, blockDue)
	}
	return nil
}

// hold returns when hold n ended, or 0 if it is still held.
func (c *checker) hold(page *holdPage, slot, n uint32) (ended int64, err error) {
	c.sum += page.sum(slot, n)
	seats := page.seatsOf(slot)

	// The hold that pays for a change of ticket types has no seats.
	if err := c.e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil && len(seats) > 0 {
		return 0, fmt.Errorf("hold %d: %w", n, err)
	}
	switch page.state[slot] {
	case HoldHeld:
		for _, seat := range seats {
			if err := c.claimSeat(seat, n, Held); err != nil {
				return 0, err
			}
		}
		return 0, nil
	case HoldReleased, HoldExpired:
		return page.expires[slot], nil // for an ended hold, expires is when it ended
	case HoldBooked:
		return c.checkBooked(n, page.expires[slot], page.heldAt[slot], seats) // for a booked hold, expires is the booking's number
	}
	return 0, fmt.Errorf("hold %d has state %d", n, page.state[slot])
}

// checkBooked verifies that a booked hold and its booking refer to each other, and returns when it was booked. A booking that was
// moved refers to a later hold.
func (c *checker) checkBooked(hold uint32, booking, heldAt int64, seats []uint32) (int64, error) {
	if booking <= 0 || booking > int64(c.e.lastBooking) {
		return 0, fmt.Errorf("hold %d became booking %d, the newest is %d", hold, booking, c.e.lastBooking)
	}
	page, slot := c.e.booking(uint32(booking))
	bookingHold := page.records[slot].Hold

	// A booking can lose seats by cancellation, but gains seats only under a new hold.
	_, isSubset := Without(seats, page.seatsOf(slot))
	gainedSeats := bookingHold == hold && !isSubset
	if bookingHold < hold || gainedSeats {
		return 0, fmt.Errorf("hold %d became booking %d, which is of hold %d", hold, booking, bookingHold)
	}
	return max(page.records[slot].BookedAt, heldAt), nil // a hold that was made by moving a booking is newer than the booking
}

func (c *checker) bookings() error {
	for n := uint32(1); n <= c.e.lastBooking; n++ {
		page, slot := c.e.booking(n)
		record := &page.records[slot]
		c.sum += page.sum(slot, n)
		if record.Hold == 0 || record.Hold > c.e.lastHold {
			return fmt.Errorf("booking %d is of hold %d, the newest is %d", n, record.Hold, c.e.lastHold)
		}

		// The hold may be forgotten.
		heldPage, heldSlot := c.e.hold(record.Hold)
		if heldPage != nil {
			namesBooking := heldPage.state[heldSlot] == HoldBooked && heldPage.expires[heldSlot] == int64(n)
			if !namesBooking {
				return fmt.Errorf("booking %d is of hold %d, which does not name the booking", n, record.Hold)
			}
		}

		if record.State == BookingCancelled {
			continue
		}
		if record.State != BookingBooked {
			return fmt.Errorf("booking %d has state %d", n, record.State)
		}
		for _, seat := range page.seatsOf(slot) {
			if err := c.claimSeat(seat, record.Hold, Booked); err != nil {
				return fmt.Errorf("booking %d: %w", n, err)
			}
		}
	}
	return nil
}

func (c *checker) claimSeat(seat, hold uint32, status Status) error {
	if areaNo, quantity, isArea := SplitCode(seat); isArea {
		if status == Held {
			c.areas[areaNo].held += quantity
		} else {
			c.areas[areaNo].booked += quantity
		}
		if c.e.lots.Any() {
			c.places[holdArea{hold, areaNo}] = quantity
		}
		return nil
	}
	switch {
	case seat >= c.e.seats:
		return fmt.Errorf("hold %d has seat %d of %d", hold, seat, c.e.seats)
	case c.holdOf[seat] != 0:
		return fmt.Errorf("seat %d is allocated twice: to hold %d and to hold %d", seat, c.holdOf[seat], hold)
	case c.e.Status(seat) != status || c.e.Owner(seat) != hold:
		return fmt.Errorf("seat %d has status %d of hold %d, hold %d says status %d", seat, c.e.Status(seat), c.e.Owner(seat), hold, status)
	}
	c.holdOf[seat] = hold
	return nil
}

func (c *checker) seats() error {
	e := c.e
	var counts Counts
	var versions []uint64
	for seat := uint32(0); seat < e.seats; seat++ {
		status := e.Status(seat)
		version := e.SeatVersion(seat)
		*counts.of(status)++
		c.sum += seatSum(seat, status, e.Owner(seat), version)
		if (status == Held || status == Booked) != (c.holdOf[seat] != 0) {
			return fmt.Errorf("seat %d has status %d, but belongs to hold %d", seat, status, c.holdOf[seat])
		}
		if version > e.version {
			return fmt.Errorf("seat %d changed at version %d, the event is at %d", seat, version, e.version)
		}
		if version != 0 {
			versions = append(versions, version)
		}

		channelNo := e.seatChannel(seat)
		c.sum += channelSeatSum(seat, channelNo)
		if !e.channelFitsStatus(channelNo, status) {
			return fmt.Errorf("seat %d is of channel %d, but has status %d", seat, channelNo, status)
		}
	}

	for i := range e.areas {
		a := &e.areas[i]
		c.sum += a.sum(uint32(i))
		miscounted := a.held != c.areas[i].held || a.booked != c.areas[i].booked
		overfull := uint64(a.held)+uint64(a.booked) > uint64(a.capacity)
		if miscounted || overfull {
			return fmt.Errorf("area %d is %+v, holds and bookings have %+v", i, *a, c.areas[i])
		}
		if a.version != 0 {
			versions = append(versions, a.version)
		}
	}

	if counts != e.counts {
		return fmt.Errorf("counts are %+v, recounted %+v", e.counts, counts)
	}
	return c.versions(versions)
}

func (e *Event) channelFitsStatus(channelNo uint8, status Status) bool {
	switch {
	case channelNo == 0:
		return true
	case int(channelNo) > len(e.channels) || status == Available:
		return false
	}
	return status != Blocked || !e.channels[channelNo-1].ended()
}

func (c *checker) versions(all []uint64) error {
	slices.Sort(all)
	for i := 1; i < len(all); i++ {
		if all[i] == all[i-1] {
			return fmt.Errorf("two seats both changed at version %d", all[i])
		}
	}
	newest := uint64(0)
	if len(all) > 0 {
		newest = all[len(all)-1]
	}
	if newest != c.e.version {
		return fmt.Errorf("the event is at version %d, its newest change was %d", c.e.version, newest)
	}
	return nil
}

func (c *checker) keys() error {
	keys := &c.e.keys
	if keys.head > keys.next || keys.base != keys.head/keysInPage || keys.next-keys.head > c.e.maxKeyRecords() {
		return fmt.Errorf("idempotency table: head %d, next %d, base %d", keys.head, keys.next, keys.base)
	}

	newest := make(map[[16]byte]uint64, keys.index.len())
	var recounted keyTable
	for seq := keys.head; seq < keys.next; seq++ {
		record := keys.at(seq)
		c.sum += record.sum(seq)
		newest[record.key.Hash] = seq
		recounted.countShare(record, countUp)
		if seq > keys.head && record.at < keys.at(seq-1).at {
			return fmt.Errorf("idempotency record %d is older than the one before it", seq)
		}
	}

	if keys.ofBuyers != recounted.ofBuyers || !maps.Equal(keys.shares, recounted.shares) {
		return fmt.Errorf("buyers are counted with %d idempotency records, and have %d, or their shares differ", keys.ofBuyers, recounted.ofBuyers)
	}
	if keys.ofGuests != recounted.ofGuests || !maps.Equal(keys.ofNetworks, recounted.ofNetworks) {
		return fmt.Errorf("guests are counted with %d idempotency records, and have %d, or their networks' counts differ", keys.ofGuests, recounted.ofGuests)
	}

	if len(newest) != keys.index.len() {
		return fmt.Errorf("idempotency index has %d keys for %d", keys.index.len(), len(newest))
	}
	for hash, seq := range newest {
		if indexed, ok := keys.newest(&hash); !ok || indexed != seq {
			return fmt.Errorf("idempotency key %x is record %d, but indexed as %d", hash, seq, indexed)
		}
	}

	if c.e.due > keys.due() {
		return fmt.Errorf("event is due at %d, its idempotency table at %d", c.e.due, keys.due())
	}
	return nil
}

func (c *checker) reasons() error {
	for seat, reason := range c.e.allReasons() {
		c.sum += reasonSum(seat, reason)
		if seat >= c.e.seats || !c.mayHaveReason(seat) {
			return fmt.Errorf("seat %d is not blocked and was never held, but there is a reason: %s", seat, reason)
		}
	}
	return nil
}

// mayHaveReason allows any seat that was ever held, because of resale: a buyer gives a seat back, staff block it, and the buyer
// takes it back.
func (c *checker) mayHaveReason(seat uint32) bool {
	return c.e.Status(seat) == Blocked || c.e.seatChannel(seat) != 0 || c.e.Owner(seat) != 0
}

func (c *checker) ends() error {
	e := c.e
	next := e.lots.NextEnd()
	for seat, until := range e.allEnds() {
		c.sum += untilSum(seat, until)
		next = min(next, until)
		if !c.mayHaveEnd(seat) {
			return fmt.Errorf("seat %d is not blocked and was never held, but its block ends at %d", seat, until)
		}
	}
	if e.nextEnd > next || e.due > next {
		return fmt.Errorf("a block ends at %d, but the event expects that at %d, and is due at %d", next, e.nextEnd, e.due)
	}
	return nil
}

func (c *checker) mayHaveEnd(seat uint32) bool {
	if inChart := c.e.offers(seat); !inChart {
		return false
	}
	return c.e.Status(seat) == Blocked || c.e.Owner(seat) != 0
}

func (c *checker) lots() error {
	e := c.e
	placesOf := func(hold, area uint32) uint32 { return c.places[holdArea{hold, area}] }
	if err := e.lots.Check(len(e.areas), placesOf); err != nil {
		return err
	}
	for _, lot := range e.lots.All() {
		if lot.Channel != "" && !lot.Ended && e.ChannelNamed(lot.Channel) == 0 {
			return fmt.Errorf("area %d keeps places for the channel %q, which has ended", lot.Area, lot.Channel)
		}
	}
	for i, a := range e.areas {
		if kept := e.lots.Kept(uint32(i)); a.kept != kept || uint64(a.held)+uint64(a.booked)+uint64(kept) > uint64(a.capacity) {
			return fmt.Errorf("area %d is %+v, and its lots have %d free places", i, a, kept)
		}
	}
	return nil
}

func (c *checker) rules() error {
	allotted := c.e.recountAllotted()
	for i := range c.e.channels {
		c.sum += c.e.channels[i].sum(uint8(i + 1))
		if got := c.e.allottedTo(uint8(i + 1)); got != allotted[i+1] {
			return fmt.Errorf("channel %d has %+v seats, recounted %+v", i+1, got, allotted[i+1])
		}
	}

	if !maps.Equal(c.e.buyerSeats, c.e.countBuyerSeats()) {
		return errors.New("the seats of buyers are not counted as they hold them")
	}
	if !maps.Equal(c.e.networkSeats, c.e.countNetworkSeats()) {
		return errors.New("the seats of networks are not counted as they hold them")
	}

	want := c.e.countHolders()
	stored := c.e.holders
	if (stored == nil) != (want == nil) {
		return errors.New("holders must be counted if, and only if, there is a limit")
	}
	products := c.e.countProducts()
	for product := range uint32(len(c.e.areas)) {
		if err := c.e.products[product].check(products[product]); err != nil {
			return fmt.Errorf("the product of area %d: %w", product, err)
		}
	}
	return stored.check(want)
}
