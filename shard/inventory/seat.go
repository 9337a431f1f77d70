package inventory

import (
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// The states of a seat.
const (
	Available Status = 0
	Held      Status = 1
	Booked    Status = 2
	Blocked   Status = 3
)

// Status is a seat's state, in two bits as in the packed map.
type Status uint8

const (
	seatShift   = 8
	seatsInPage = 1 << seatShift
)

// seatPage has 256 seats, at 12.25 bytes each.
type seatPage struct {
	gen     uint64
	channel *[seatsInPage]uint8 // number of each seat's channel, 0: none; nil: no seat here has one
	packed  [seatsInPage / 4]byte
	last    [seatsInPage]seatChange

	ownsChannel bool // no older page shares channel
}

// seatChange is a seat's last change. Its fields are side by side, because a claim for a seat of a large event waits for
// every cache line that it reads. The version is split in two so that the struct takes 12 bytes, not 16.
type seatChange struct {
	half  [2]uint32 // halves of the event's version then, the lower one first; 0: the seat never changed
	owner uint32    // number of the last hold that got the seat; 0: none did
}

func (c *seatChange) version() uint64 { return uint64(c.half[0]) | uint64(c.half[1])<<32 }

func (c *seatChange) setVersion(v uint64) { c.half = [2]uint32{uint32(v), uint32(v >> 32)} }

func newSeatPages(gen uint64, seats uint32) []*seatPage {
	pages := make([]*seatPage, (seats+seatsInPage-1)/seatsInPage)
	for i := range pages {
		pages[i] = &seatPage{gen: gen}
	}
	return pages
}

func (p *seatPage) status(i uint32) Status {
	return Status(p.packed[i>>2]>>(2*(i&3))) & 3
}

// Status returns a seat's status, 0 ≤ seat < Seats().
func (e *Event) Status(seat uint32) Status {
	return e.seatPages[seat>>seatShift].status(seat & (seatsInPage - 1))
}

// SeatVersion returns the event's version at the seat's last change; 0: it never changed.
func (e *Event) SeatVersion(seat uint32) uint64 {
	return e.seatPages[seat>>seatShift].last[seat&(seatsInPage-1)].version()
}

// Owner returns the number of the last hold that got the seat; 0: none did.
func (e *Event) Owner(seat uint32) uint32 {
	return e.seatPages[seat>>seatShift].last[seat&(seatsInPage-1)].owner
}

// Packed appends the packed map: ⌈N/4⌉ bytes, with seat i in two bits of byte i/4, from bit 2·(i mod 4) on.
func (e *Event) Packed(buf []byte) []byte {
	start := len(buf)
	for _, p := range e.seatPages {
		buf = append(buf, p.packed[:]...)
	}
	return buf[:start+int(e.seats+3)/4]
}

// setSeat sets a seat's status and last hold. Each call raises the event's version by one.
func (e *Event) setSeat(seat uint32, st Status, owner uint32) {
	p, i := e.ownSeat(seat)
	old := p.status(i)
	c := &p.last[i]
	e.sum -= seatSum(seat, old, c.owner, c.version())
	e.version++
	shift := 2 * (i & 3)
	p.packed[i>>2] = p.packed[i>>2]&^(3<<shift) | byte(st)<<shift
	c.setVersion(e.version)
	c.owner = owner
	e.sum += seatSum(seat, st, owner, e.version)
	*e.counts.of(old)--
	*e.counts.of(st)++
	if p.channel != nil {
		e.countAllotted(p.channel[i], old, -1)
		e.countAllotted(p.channel[i], st, 1)
	}
	e.recordChange(seat)
}

// ownSeat returns a seat's page for writing, and the seat's index in it.
func (e *Event) ownSeat(seat uint32) (*seatPage, uint32) {
	p := e.seatPages[seat>>seatShift]
	if p.gen != e.gen {
		c := *p
		c.gen = e.gen
		c.ownsChannel = false
		p = &c
		e.seatPages[seat>>seatShift] = p
	}
	return p, seat & (seatsInPage - 1)
}

func (c *Counts) of(s Status) *uint32 {
	switch s {
	case Held:
		return &c.Held
	case Booked:
		return &c.Booked
	case Blocked:
		return &c.Blocked
	}
	return &c.Available
}

// available returns the set of available seats, in buf if buf is large enough. Read-only.
func (e *Event) available(buf seating.SeatSet) seating.SeatSet {
	m := buf.Sized(len(e.seatPages) * seatsInPage / 64)
	for i, p := range e.seatPages {
		p.free(m[i*seatsInPage/64:])
	}
	m = m[:(e.seats+63)/64]
	if tail := e.seats & 63; tail != 0 {
		m[len(m)-1] &= 1<<tail - 1
	}
	return m
}

// free writes the set of the page's available seats to m.
func (p *seatPage) free(m seating.SeatSet) {
	for w := range seatsInPage / 64 {
		lo := binary.LittleEndian.Uint64(p.packed[16*w:])
		hi := binary.LittleEndian.Uint64(p.packed[16*w+8:])
		m[w] = zeroPairs(lo) | zeroPairs(hi)<<32
	}
}

// addFreeOfChannel adds the page's free seats of a channel to m, which may end before the page does.
func (p *seatPage) addFreeOfChannel(m seating.SeatSet, channel uint8) {
	for w := range min(seatsInPage/64, len(m)) {
		var allotted uint64
		for i := range 8 {
			allotted |= equalBytes(binary.LittleEndian.Uint64(p.channel[64*w+8*i:]), channel) << (8 * i)
		}
		lo := binary.LittleEndian.Uint64(p.packed[16*w:])
		hi := binary.LittleEndian.Uint64(p.packed[16*w+8:])
		blocked := zeroPairs(^lo) | zeroPairs(^hi)<<32 // both bits of Blocked are set
		m[w] |= allotted & blocked
	}
}

// equalBytes returns a word whose bit i is set if byte i of v is b; i < 8.
func equalBytes(v uint64, b uint8) uint64 {
	const ones, lowBits = 0x0101010101010101, 0x7f7f7f7f7f7f7f7f
	v ^= ones * uint64(b)
	highBitIfZero := ^(v&lowBits + lowBits | v | lowBits)
	return highBitIfZero >> 7 * 0x0102040810204080 >> 56 // the product gathers the lowest bit of each byte
}

// zeroPairs returns a word whose bit i is set if bits 2i and 2i+1 of v are 0, which is [Available]; i < 32.
func zeroPairs(v uint64) uint64 {
	v = ^(v | v>>1) & 0x5555555555555555
	v = (v | v>>1) & 0x3333333333333333
	v = (v | v>>2) & 0x0f0f0f0f0f0f0f0f
	v = (v | v>>4) & 0x00ff00ff00ff00ff
	v = (v | v>>8) & 0x0000ffff0000ffff
	return (v | v>>16) & 0xffffffff
}

// ringSize is the number of newest changes that ChangedSince can list without looking at every seat.
const ringSize = 4096

// Change is a seat and its present status.
type Change struct {
	Seat   uint32
	Status Status
}

// recordChange notes which seat the newest version changed, or which area, as a code with quantity 0.
// The ring is made at the first change and doubles up to ringSize, because most events of a large catalogue are quiet.
func (e *Event) recordChange(seat uint32) {
	if len(e.ring) < ringSize {
		e.growRing()
	}
	*e.changeAt(e.version) = seat
}

// growRing makes room for the newest change, so that a short ring has all changes after ringFrom.
func (e *Event) growRing() {
	const smallest = 8
	switch {
	case e.ring == nil:
		e.ring = make([]uint32, smallest)
		e.ringFrom = e.version - 1
	case e.version-e.ringFrom > uint64(len(e.ring)):
		e.ring = slices.Concat(e.ring, e.ring) // each version is then at its place in one of the halves
	}
}

// changeAt returns the place of a version in the ring, whose length is a power of two.
func (e *Event) changeAt(version uint64) *uint32 { return &e.ring[version&uint64(len(e.ring)-1)] }

// ringHas reports whether the ring has all changes after a version.
func (e *Event) ringHas(version uint64) bool {
	return e.ring != nil && version >= e.ringFrom && e.version-version <= uint64(len(e.ring))
}

// ChangedSince appends the seats that changed after a version, each once, ascending, with their present status.
// Read-only. The list is exact for any version, because each seat has the version of its last change. For recent
// versions the cost is the number of changes, for others a scan of all seats.
func (e *Event) ChangedSince(version uint64, buf []Change) []Change {
	if version >= e.version {
		return buf
	}
	if !e.ringHas(version) {
		return e.scanSince(version, buf)
	}
	start := len(buf)
	for v := version + 1; v <= e.version; v++ {
		seat := *e.changeAt(v)
		if seat < areaBit && e.SeatVersion(seat) == v {
			buf = append(buf, Change{seat, e.Status(seat)})
		}
	}
	slices.SortFunc(buf[start:], func(a, b Change) int { return int(a.Seat) - int(b.Seat) })
	return buf
}

func (e *Event) scanSince(version uint64, buf []Change) []Change {
	for pi, p := range e.seatPages {
		for i := range p.last {
			if p.last[i].version() > version {
				buf = append(buf, Change{uint32(pi)<<seatShift + uint32(i), p.status(uint32(i))})
			}
		}
	}
	return buf
}

// AreasChangedSince appends the numbers of the areas that changed after a version, ascending. Read-only.
func (e *Event) AreasChangedSince(version uint64, buf []uint32) []uint32 {
	for i := range e.areas {
		if e.areas[i].version > version {
			buf = append(buf, uint32(i))
		}
	}
	return buf
}
