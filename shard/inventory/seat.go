package inventory

// Status is a seat's state. It takes two bits.
type Status uint8

// The states of a seat.
const (
	Available Status = 0
	Held      Status = 1
	Booked    Status = 2
	Blocked   Status = 3
)

// seatPage stores 256 seats, at 12.25 bytes each.
type seatPage struct {
	gen     uint64
	channel *[seatsInPage]uint8   // the channel that each seat is kept for, or 0; nil if no seat here has one
	packed  [seatsInPage / 4]byte // the statuses, four to a byte, beginning with the low bits
	last    [seatsInPage]seatChange

	ownsChannel bool // no older copy of the page shares the array channel
}

const (
	seatShift   = 8
	seatsInPage = 1 << seatShift
)

// seatChange is a seat's last change. Its fields are side by side, because a claim for a seat of a large event waits for
// every cache line that it reads. The version is split in two so that the struct takes 12 bytes, not 16.
type seatChange struct {
	half  [2]uint32 // the event's version at the change, with the low half first; 0 means the seat never changed
	owner uint32    // number of the last hold that got the seat; 0 means none did
}

func (c *seatChange) version() uint64 { return uint64(c.half[0]) | uint64(c.half[1])<<32 }

func (c *seatChange) setVersion(v uint64) { c.half = [2]uint32{uint32(v), uint32(v >> 32)} }

// setSeat makes every change of a seat's status. Each call raises the event's version by one.
func (e *Event) setSeat(seat uint32, status Status, owner uint32) {
	page, slot := e.ownSeat(seat)
	old := page.status(slot)
	change := &page.last[slot]

	e.sum -= seatSum(seat, old, change.owner, change.version())
	e.version++
	shift := 2 * (slot % 4)
	page.packed[slot/4] = page.packed[slot/4]&^(statusMask<<shift) | byte(status)<<shift
	change.setVersion(e.version)
	change.owner = owner
	e.sum += seatSum(seat, status, owner, e.version)

	*e.counts.of(old)--
	*e.counts.of(status)++
	if page.channel != nil {
		e.countAllotted(page.channel[slot], old, countDown)
		e.countAllotted(page.channel[slot], status, countUp)
	}
	e.recordChange(seat)
}

const statusMask = 0b11

func (p *seatPage) status(i uint32) Status {
	return Status(p.packed[i/4]>>(2*(i%4))) & statusMask
}

// Status returns a seat's status, 0 ≤ seat < Seats().
func (e *Event) Status(seat uint32) Status {
	return e.seatPages[seat>>seatShift].status(seat & (seatsInPage - 1))
}

// SeatVersion returns the event's version at the seat's last change, or 0 if the seat never changed.
func (e *Event) SeatVersion(seat uint32) uint64 {
	return e.seatPages[seat>>seatShift].last[seat&(seatsInPage-1)].version()
}

// Owner returns the number of the last hold that got the seat, or 0 if no hold ever did.
func (e *Event) Owner(seat uint32) uint32 {
	return e.seatPages[seat>>seatShift].last[seat&(seatsInPage-1)].owner
}

// Packed appends the statuses of all N seats to buf, in ⌈N/4⌉ bytes. Seat i takes two bits of byte i/4, from bit 2·(i mod 4) on.
func (e *Event) Packed(buf []byte) []byte {
	start := len(buf)
	for _, page := range e.seatPages {
		buf = append(buf, page.packed[:]...)
	}
	return buf[:start+int(e.seats+3)/4]
}

func (e *Event) ownSeat(seat uint32) (*seatPage, uint32) {
	page := e.seatPages[seat>>seatShift]
	if page.gen != e.gen {
		copied := *page
		copied.gen = e.gen
		copied.ownsChannel = false
		page = &copied
		e.seatPages[seat>>seatShift] = page
	}
	return page, seat & (seatsInPage - 1)
}

func newSeatPages(gen uint64, seats uint32) []*seatPage {
	pages := make([]*seatPage, (seats+seatsInPage-1)/seatsInPage)
	for i := range pages {
		pages[i] = &seatPage{gen: gen}
	}
	return pages
}

func (c *Counts) of(status Status) *uint32 {
	switch status {
	case Held:
		return &c.Held
	case Booked:
		return &c.Booked
	case Blocked:
		return &c.Blocked
	}
	return &c.Available
}
