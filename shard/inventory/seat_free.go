package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/seating"
)

func (e *Event) isFreeFor(seat uint32, reach Reach) bool {
	switch e.Status(seat) {
	case Available:
		return !reach.Only
	case Blocked:
		return reach.Channel != 0 && e.seatChannel(seat) == reach.Channel
	}
	return false
}

// FreeIn returns the set of seats that a claim with this reach may have. It reuses buf if that is large enough. Read-only.
func (e *Event) FreeIn(buf seating.SeatSet, reach Reach) seating.SeatSet {
	buf = e.available(buf)
	if reach.Only {
		clear(buf)
	}
	if reach.Channel == 0 {
		return buf
	}
	for i, page := range e.seatPages {
		if page.channel != nil {
			page.addFreeOfChannel(buf[i*wordsInPage:], reach.Channel)
		}
	}
	return buf
}

// FreeFor returns the set of free seats on general sale and, unless channel is 0, in that channel. It reuses buf if that is large
// enough. Read-only.
func (e *Event) FreeFor(buf seating.SeatSet, channel uint8) seating.SeatSet {
	return e.FreeIn(buf, Reach{Channel: channel})
}

// FreeForKey returns the set of free seats on general sale and in the channel whose key has this hash, if there is one. Seat s is
// bit s%64 of word s/64. The caller owns the result. Read-only.
func (e *Event) FreeForKey(channel [16]byte) []uint64 {
	return e.FreeFor(nil, e.channelOf(channel))
}

// SeatsIn returns how many seats a claim with this reach may have. Read-only.
func (e *Event) SeatsIn(reach Reach) uint32 {
	if reach.Only {
		return e.allottedTo(reach.Channel).free
	}
	return e.allottedTo(reach.Channel).free + e.counts.Available
}

// LeftByCategory returns how many seats and places a claim with this reach may have, indexed by category from 0. The event must
// have a plan. Read-only.
func (e *Event) LeftByCategory(reach Reach) []uint32 {
	left := e.plan.CountByCategory(e.FreeIn(nil, reach))
	for i, places := range e.PlacesByArea(reach) {
		left[e.plan.Areas()[i].Category] += places
	}
	return left
}

// HasFree reports whether a claim with this reach may have all the listed seats and places. Read-only.
func (e *Event) HasFree(now int64, seats []uint32, reach Reach) bool {
	return e.conflicts(now, seats, reach, new(Outcome)) == nil
}

// Unavailable appends to out.Conflicts the listed seats and places that are not on general sale at the time now. If there are any,
// it returns ErrSeatsUnavailable. Read-only.
func (e *Event) Unavailable(now int64, seats []uint32, out *Outcome) error {
	return e.conflicts(now, seats, Reach{}, out)
}

// UnavailableIn appends to out.Conflicts the listed seats and places that are free neither on general sale nor in the named
// channel. If there are any, it returns ErrSeatsUnavailable. Read-only.
func (e *Event) UnavailableIn(channel string, now int64, seats []uint32, out *Outcome) error {
	return e.conflicts(now, seats, Reach{Channel: e.ChannelNamed(channel)}, out)
}

// HeldOf appends to conflicts the listed seats that are held or booked, and the areas that have fewer free places than the list
// asks for.
func (e *Event) HeldOf(seats []uint32, conflicts []Conflict) []Conflict {
	for _, seat := range seats {
		if areaNo, quantity, isArea := SplitCode(seat); isArea {
			if left := e.areas[areaNo].free(); left < quantity {
				conflicts = append(conflicts, Conflict{Seat: AreaCode(areaNo, left), Status: Held})
			}
		} else if status := e.Status(seat); status == Held || status == Booked {
			conflicts = append(conflicts, Conflict{Seat: seat, Status: status})
		}
	}
	return conflicts
}

const wordsInPage = seatsInPage / 64

func (e *Event) available(buf seating.SeatSet) seating.SeatSet {
	set := buf.Sized(len(e.seatPages) * wordsInPage)
	for i, page := range e.seatPages {
		page.free(set[i*wordsInPage:])
	}

	set = set[:(e.seats+63)/64]
	if tail := e.seats & 63; tail != 0 {
		set[len(set)-1] &= 1<<tail - 1
	}
	return set
}

func (p *seatPage) free(set seating.SeatSet) {
	for word := range wordsInPage {
		lo := binary.LittleEndian.Uint64(p.packed[16*word:])
		hi := binary.LittleEndian.Uint64(p.packed[16*word+8:])
		set[word] = zeroPairs(lo) | zeroPairs(hi)<<32
	}
}

func (p *seatPage) addFreeOfChannel(set seating.SeatSet, channel uint8) {
	for word := range min(wordsInPage, len(set)) {
		// Compare the channels of eight seats at once.
		var allotted uint64
		for i := range 8 {
			allotted |= equalBytes(binary.LittleEndian.Uint64(p.channel[64*word+8*i:]), channel) << (8 * i)
		}
		lo := binary.LittleEndian.Uint64(p.packed[16*word:])
		hi := binary.LittleEndian.Uint64(p.packed[16*word+8:])
		blocked := zeroPairs(^lo) | zeroPairs(^hi)<<32 // both bits of Blocked are set
		set[word] |= allotted & blocked
	}
}

// equalBytes returns a word whose bit i is set if byte i of v is b; i < 8.
func equalBytes(v uint64, b uint8) uint64 {
	const ones, lowBits = 0x0101010101010101, 0x7f7f7f7f7f7f7f7f
	v ^= ones * uint64(b) // the bytes that equal b become 0

	// Adding 0x7f to the low seven bits of a byte carries into its high bit, unless they are all 0.
	highBitIfZero := ^(((v & lowBits) + lowBits) | v | lowBits)
	return ((highBitIfZero >> 7) * 0x0102040810204080) >> 56 // the product gathers the lowest bit of each byte
}

// zeroPairs returns a word whose bit i is set if bits 2i and 2i+1 of v are 0, which is [Available]; i < 32.
func zeroPairs(v uint64) uint64 {
	// Set the low bit of each pair that is 0. Each further step halves the gaps between these bits, until they are adjacent.
	v = ^(v | v>>1) & 0x5555555555555555
	v = (v | v>>1) & 0x3333333333333333
	v = (v | v>>2) & 0x0f0f0f0f0f0f0f0f
	v = (v | v>>4) & 0x00ff00ff00ff00ff
	v = (v | v>>8) & 0x0000ffff0000ffff
	return (v | v>>16) & 0xffffffff
}
