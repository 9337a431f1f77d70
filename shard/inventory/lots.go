package inventory

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

// A hold that takes places of a channel has a share of their lot, which its booking inherits under the hold's number. Freed
// places return to the lot.

// Lots are the lots of one event. The zero value has none. A lot without places is removed.
type Lots struct {
	list      []Lot              // ascending by number, and so oldest first
	shares    map[uint32][]share // by hold number; the slices are replaced, and never modified
	sharesSum uint64             // the sum of the hashes of each hold's shares, for the event's digest
}

// Lot is a batch of places of one area.
type Lot struct {
	Label
	Area  uint32
	Free  uint32 // neither held nor booked
	Taken uint32 // held or booked; the sum of its shares
	// Ended means that the places go on general sale when they come back. Until then they keep the channel's name, since their price
	// may depend on it.
	Ended bool

	no uint32
}

// Label is what the places of a lot have in common.
type Label struct {
	Channel string // the channel that the places are kept for, or "" if they are blocked
	Reason  string
	Until   int64 // when the places go on general sale, in unix ms; 0 means never
}

// MaxLots is the largest number of lots of one event.
const MaxLots = 1024

// Add takes places off general sale, into the area's lot with this label, which it creates if needed. The places must be on
// general sale.
func (l *Lots) Add(area, places uint32, label Label) {
	no := uint32(1)
	for i := range l.list {
		lot := &l.list[i]
		if lot.Area == area && lot.Label == label && !lot.Ended {
			lot.Free += places
			return
		}
		no = lot.no + 1
	}
	l.list = append(l.list, Lot{Label: label, Area: area, Free: places, no: no})
}

// HasRoomFor reports whether Add can create a lot in each of this many areas.
func (l *Lots) HasRoomFor(areas int) bool { return len(l.list)+areas <= MaxLots }

// Release puts up to the given number of free places of the label's channel on general sale, and returns how many. It begins with
// the lot that has exactly this label, and goes on with the newest.
func (l *Lots) Release(area, places uint32, label Label) uint32 {
	released := l.cut(area, places, func(lot *Lot) bool { return lot.Label == label })
	return released + l.cut(area, places-released, func(lot *Lot) bool { return lot.Channel == label.Channel })
}

// Shrink removes free places from an area's lots, the newest first, until they have at most maxFree.
func (l *Lots) Shrink(area, maxFree uint32) {
	if kept := l.Kept(area); kept > maxFree {
		l.cut(area, kept-maxFree, func(*Lot) bool { return true })
	}
}

func (l *Lots) cut(area, places uint32, match func(*Lot) bool) (removed uint32) {
	for i := range slices.Backward(l.list) {
		if lot := &l.list[i]; lot.Area == area && match(lot) {
			n := min(lot.Free, places-removed)
			lot.Free -= n
			removed += n
		}
	}
	l.dropEmpty()
	return removed
}

// End ends the lots that match, and returns the areas in which places have gone on general sale, ascending.
func (l *Lots) End(match func(*Lot) bool) (areas []uint32) {
	for i := range l.list {
		if lot := &l.list[i]; !lot.Ended && match(lot) {
			if lot.Free > 0 {
				areas = append(areas, lot.Area)
			}
			lot.Free = 0
			lot.Ended = true
			lot.Label = Label{Channel: lot.Channel}
		}
	}
	l.dropEmpty()
	slices.Sort(areas)
	return slices.Compact(areas)
}

// NextEnd returns the earliest time at which a lot ends, or math.MaxInt64 if none does.
func (l *Lots) NextEnd() int64 {
	next := int64(math.MaxInt64)
	for i := range l.list {
		next = min(next, l.list[i].end())
	}
	return next
}

func (lot *Lot) end() int64 { return cmp.Or(lot.Until, math.MaxInt64) }

// Kept returns the free places of an area's lots, which are not on general sale.
func (l *Lots) Kept(area uint32) (places uint32) {
	for i := range l.list {
		if l.list[i].Area == area {
			places += l.list[i].Free
		}
	}
	return places
}

// FreeFor returns the free places that an area keeps for a channel. With the channel "", it returns the blocked places.
func (l *Lots) FreeFor(area uint32, channel string) (places uint32) {
	for i := range l.list {
		if lot := &l.list[i]; lot.Area == area && lot.Channel == channel {
			places += lot.Free
		}
	}
	return places
}

// Any reports whether there is a lot.
func (l *Lots) Any() bool { return len(l.list) > 0 }

// All returns the lots, oldest first. The caller must not write to them.
func (l *Lots) All() []Lot { return l.list }

// Clone returns a copy that can change while l is read.
func (l *Lots) Clone() Lots {
	return Lots{slices.Clone(l.list), maps.Clone(l.shares), l.sharesSum}
}

func (l *Lots) lot(no uint32) *Lot {
	if i, found := slices.BinarySearchFunc(l.list, no, func(lot Lot, no uint32) int { return cmp.Compare(lot.no, no) }); found {
		return &l.list[i]
	}
	return nil
}

func (l *Lots) dropEmpty() {
	l.list = slices.DeleteFunc(l.list, func(lot Lot) bool { return lot.Free == 0 && lot.Taken == 0 })
}
