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
	if what := e.eraProblem(); what != "" {
		return errors.New(what)
	}
	c := checker{e: e, holdOf: make([]uint32, e.seats), areas: make([]area, len(e.areas)), places: make(map[[2]uint32]uint32)}
	for _, step := range []func() error{c.holds, c.bookings, c.seats, c.keys, c.reasons, c.ends, c.lots, c.rules} {
		if err := step(); err != nil {
			return err
		}
	}
	if c.sum != e.sum {
		return fmt.Errorf("digest sum is %x, recomputed %x", e.sum, c.sum)
	}
	return nil
}

// checker recomputes an event's seat owners, area counts and digest from its holds and bookings, to compare them with the event's.
type checker struct {
	e      *Event
	holdOf []uint32             // by seat: the hold under which it is held or booked; 0: none
	areas  []area               // places held and booked, as holds and bookings list them
	places map[[2]uint32]uint32 // by hold and area; only if the event has lots
	sum    uint64               // the recomputed Event.sum
}

func (c *checker) claimSeat(seat, hold uint32, st Status) error {
	if no, n, ok := SplitCode(seat); ok {
		if st == Held {
			c.areas[no].held += n
		} else {
			c.areas[no].booked += n
		}
		if c.e.lots.Any() {
			c.places[[2]uint32{hold, no}] = n
		}
		return nil
	}
	switch {
	case seat >= c.e.seats:
		return fmt.Errorf("hold %d has seat %d of %d", hold, seat, c.e.seats)
	case c.holdOf[seat] != 0:
		return fmt.Errorf("seat %d is allocated twice: to hold %d and to hold %d", seat, c.holdOf[seat], hold)
	case c.e.Status(seat) != st || c.e.Owner(seat) != hold:
		return fmt.Errorf("seat %d has status %d of hold %d, hold %d says status %d", seat, c.e.Status(seat), c.e.Owner(seat), hold, st)
	}
	c.holdOf[seat] = hold
	return nil
}

func (c *checker) holds() error {
	e := c.e
	if uint64(e.lastHold) > uint64(len(e.holdBlocks))<<(pageShift+blockShift) {
		return fmt.Errorf("hold %d is beyond the %d blocks", e.lastHold, len(e.holdBlocks))
	}
	for b, k := range e.holdBlocks {
		if k == nil {
			continue
		}
		if k.due < e.due {
			return fmt.Errorf("block %d is due at %d, before its event at %d", b, k.due, e.due)
		}
		for pg, p := range k.pages {
			if p == nil {
				continue
			}
			if err := c.holdPage(p, uint32(b)<<(pageShift+blockShift)+uint32(pg)<<pageShift+1, k.due); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *checker) holdPage(p *holdPage, first uint32, blockDue int64) error {
	if first > c.e.lastHold || p.used != min(holdsInPage, c.e.lastHold-first+1) {
		return fmt.Errorf("page of hold %d has %d, the newest hold is %d", first, p.used, c.e.lastHold)
	}
	active := uint32(0)
	ended := int64(0)
	for i := uint32(0); i < p.used; i++ {
		end, err := c.hold(p, i, first+i)
		if err != nil {
			return err
		}
		if p.state[i] == HoldHeld {
			active++
		}
		ended = max(ended, end)
	}
	if active != p.active {
		return fmt.Errorf("page of hold %d counts %d active, has %d", first, p.active, active)
	}
	if ended != p.lastEnded {
		return fmt.Errorf("page of hold %d says its last one ended at %d, it was at %d", first, p.lastEnded, ended)
	}
	if p.exactDue() < p.due || p.due < blockDue {
		return fmt.Errorf("page of hold %d is due at %d, its bound is %d, its block's %d", first, p.exactDue(), p.due, blockDue)
	}
	return nil
}

// hold checks hold n, and returns when it ended; 0: it is held.
func (c *checker) hold(p *holdPage, i, n uint32) (ended int64, err error) {
	c.sum += p.sum(i, n)
	seats := p.seatsOf(i)
	if err := c.e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil && len(seats) > 0 { // the hold that pays a change of ticket types has none
		return 0, fmt.Errorf("hold %d: %w", n, err)
	}
	switch p.state[i] {
	case HoldHeld:
		for _, seat := range seats {
			if err := c.claimSeat(seat, n, Held); err != nil {
				return 0, err
			}
		}
		return 0, nil
	case HoldReleased, HoldExpired:
		return p.expires[i], nil // for an ended hold, expires is when it ended
	case HoldBooked:
		return c.checkBooked(n, p.expires[i], p.heldAt[i], seats) // for a booked hold, expires is the booking's number
	}
	return 0, fmt.Errorf("hold %d has state %d", n, p.state[i])
}

// checkBooked checks that a booked hold and its booking refer to each other, and returns when it was booked. A booking that
// was moved refers to a later hold.
func (c *checker) checkBooked(hold uint32, booking, heldAt int64, seats []uint32) (int64, error) {
	if booking <= 0 || booking > int64(c.e.lastBooking) {
		return 0, fmt.Errorf("hold %d became booking %d, the newest is %d", hold, booking, c.e.lastBooking)
	}
	p, i := c.e.booking(uint32(booking))
	bookingHold := p.recs[i].Hold
	if _, isSubset := Without(seats, p.seatsOf(i)); bookingHold < hold || bookingHold == hold && !isSubset {
		return 0, fmt.Errorf("hold %d became booking %d, which is of hold %d", hold, booking, bookingHold)
	}
	return max(p.recs[i].BookedAt, heldAt), nil // a hold that was made by moving a booking is newer than the booking
}

func (c *checker) bookings() error {
	for n := uint32(1); n <= c.e.lastBooking; n++ {
		p, i := c.e.booking(n)
		r := &p.recs[i]
		c.sum += p.sum(i, n)
		if r.Hold == 0 || r.Hold > c.e.lastHold {
			return fmt.Errorf("booking %d is of hold %d, the newest is %d", n, r.Hold, c.e.lastHold)
		}
		// The hold may be forgotten. Otherwise it must be booked, with the booking's number in expires.
		if h, hi := c.e.hold(r.Hold); h != nil && (h.state[hi] != HoldBooked || h.expires[hi] != int64(n)) {
			return fmt.Errorf("booking %d is of hold %d, which does not name the booking", n, r.Hold)
		}
		if r.State == BookingCancelled {
			continue
		}
		if r.State != BookingBooked {
			return fmt.Errorf("booking %d has state %d", n, r.State)
		}
		for _, seat := range p.seatsOf(i) {
			if err := c.claimSeat(seat, r.Hold, Booked); err != nil {
				return fmt.Errorf("booking %d: %w", n, err)
			}
		}
	}
	return nil
}

func (c *checker) seats() error {
	e := c.e
	var counts Counts
	var versions []uint64
	for seat := uint32(0); seat < e.seats; seat++ {
		st := e.Status(seat)
		v := e.SeatVersion(seat)
		*counts.of(st)++
		c.sum += seatSum(seat, st, e.Owner(seat), v)
		if (st == Held || st == Booked) != (c.holdOf[seat] != 0) {
			return fmt.Errorf("seat %d has status %d, but belongs to hold %d", seat, st, c.holdOf[seat])
		}
		if v > e.version {
			return fmt.Errorf("seat %d changed at version %d, the event is at %d", seat, v, e.version)
		}
		if v != 0 {
			versions = append(versions, v)
		}
		ch := e.seatChannel(seat)
		c.sum += channelSeatSum(seat, ch)
		if int(ch) > len(e.channels) || ch != 0 && (st == Available || st == Blocked && e.channels[ch-1].ended()) {
			return fmt.Errorf("seat %d is of channel %d, but has status %d", seat, ch, st)
		}
	}
	for i := range e.areas {
		a := &e.areas[i]
		c.sum += a.sum(uint32(i))
		if a.held != c.areas[i].held || a.booked != c.areas[i].booked || uint64(a.held)+uint64(a.booked) > uint64(a.capacity) {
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

// versions checks that no two changes have the same version, and that the event is at the newest.
func (c *checker) versions(v []uint64) error {
	slices.Sort(v)
	for i := 1; i < len(v); i++ {
		if v[i] == v[i-1] {
			return fmt.Errorf("two seats both changed at version %d", v[i])
		}
	}
	newest := uint64(0)
	if len(v) > 0 {
		newest = v[len(v)-1]
	}
	if newest != c.e.version {
		return fmt.Errorf("the event is at version %d, its newest change was %d", c.e.version, newest)
	}
	return nil
}

func (c *checker) keys() error {
	t := &c.e.keys
	if t.head > t.next || t.base != t.head/keysInPage || t.next-t.head > c.e.maxKeyRecords() {
		return fmt.Errorf("idempotency table: head %d, next %d, base %d", t.head, t.next, t.base)
	}
	kept := make(map[[16]byte]uint64, t.index.len())
	var recounted keyTable
	for seq := t.head; seq < t.next; seq++ {
		a := t.at(seq)
		c.sum += a.sum(seq)
		kept[a.key.Hash] = seq
		recounted.countShare(a, 1)
		if seq > t.head && a.at < t.at(seq-1).at {
			return fmt.Errorf("idempotency record %d is older than the one before it", seq)
		}
	}
	if t.ofBuyers != recounted.ofBuyers || !maps.Equal(t.shares, recounted.shares) {
		return fmt.Errorf("buyers are counted with %d idempotency records, and have %d, or their shares differ", t.ofBuyers, recounted.ofBuyers)
	}
	if t.ofGuests != recounted.ofGuests || !maps.Equal(t.ofNetworks, recounted.ofNetworks) {
		return fmt.Errorf("guests are counted with %d idempotency records, and have %d, or their networks' counts differ", t.ofGuests, recounted.ofGuests)
	}
	if len(kept) != t.index.len() {
		return fmt.Errorf("idempotency index has %d keys for %d", t.index.len(), len(kept))
	}
	for h, seq := range kept {
		if at, ok := t.newest(&h); !ok || at != seq {
			return fmt.Errorf("idempotency key %x is record %d, but indexed as %d", h, seq, at)
		}
	}
	if c.e.due > t.due() {
		return fmt.Errorf("event is due at %d, its idempotency table at %d", c.e.due, t.due())
	}
	return nil
}

// reasons checks that only blocked or allotted seats have a reason for a block. It also accepts a seat that was ever held, because
// a booking can take a seat back from resale that was blocked meanwhile.
func (c *checker) reasons() error {
	for seat, reason := range c.e.allReasons() {
		c.sum += reasonSum(seat, reason)
		if seat >= c.e.seats || c.e.Status(seat) != Blocked && c.e.seatChannel(seat) == 0 && c.e.Owner(seat) == 0 {
			return fmt.Errorf("seat %d is not blocked and was never held, but there is a reason: %s", seat, reason)
		}
	}
	return nil
}

// ends checks the end times of blocks: only a seat that is blocked or was ever held has one, and a sweep is due by the earliest.
func (c *checker) ends() error {
	e := c.e
	next := e.lots.NextEnd()
	for seat, until := range e.allEnds() {
		c.sum += untilSum(seat, until)
		next = min(next, until)
		if !e.offers(seat) || e.Status(seat) != Blocked && e.Owner(seat) == 0 {
			return fmt.Errorf("seat %d is not blocked and was never held, but its block ends at %d", seat, until)
		}
	}
	if e.nextEnd > next || e.due > next {
		return fmt.Errorf("a block ends at %d, but the event expects that at %d, and is due at %d", next, e.nextEnd, e.due)
	}
	return nil
}

func (c *checker) lots() error {
	e := c.e
	if err := e.lots.Check(len(e.areas), func(hold, area uint32) uint32 { return c.places[[2]uint32{hold, area}] }); err != nil {
		return err
	}
	for _, lot := range e.lots.All() {
		if lot.Channel != "" && !lot.Ended && e.channelNamed(lot.Channel) == 0 {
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

// rules checks the counts of holders, and adds the channels to the digest.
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
	if want == nil {
		return nil
	}
	if len(stored.list) != len(want.list) || stored.index.len() != len(want.list) {
		return fmt.Errorf("%d holders are counted, %d are indexed, %d have something", len(stored.list), stored.index.len(), len(want.list))
	}
	for _, w := range want.list {
		if n := stored.of(want.holder(w)); n != w.seats {
			return fmt.Errorf("holder %q is counted with %d, has %d", want.holder(w), n, w.seats)
		}
	}
	return nil
}
