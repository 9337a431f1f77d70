package boxoffice

import (
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// spot is a seat, or one place of an area. Usher only counts an area's places, but the model tracks each.
type spot struct {
	code  uint32          // the seat's number, or the area's code for one place
	off   bool            // blocked or kept for a channel; stays set while the spot is held or booked
	label inventory.Label // while it is off: the channel, the reason and the end
	age   int             // orders blocks, higher is newer; places blocked under the same label share it
	owner *blockOrder     // nil while nobody holds or has booked it
}

// blockOrder is a hold, or the booking that it has become.
type blockOrder struct {
	hold, booking uint32 // booking is 0 until the hold is booked
	expires       int64
	spots         []*spot // the channel's spots come first, in the order in which they were taken
	channel       string  // the channel whose key it was claimed with
	ofChannel     int     // how many of the spots were taken from the channel
}

type blockModel struct {
	spots    []*spot
	orders   []*blockOrder
	channels map[string]bool
	ages     int
}

func isPlace(code uint32) bool {
	_, _, inArea := inventory.SplitCode(code)
	return inArea
}

// singleCodes returns a code for each seat and place of a list.
func singleCodes(list []uint32) (codes []uint32) {
	for _, code := range list {
		if area, n, inArea := inventory.SplitCode(code); inArea {
			codes = append(codes, slices.Repeat([]uint32{inventory.AreaCode(area, 1)}, int(n))...)
		} else {
			codes = append(codes, code)
		}
	}
	return codes
}

// listOf returns the codes of spots as a hold lists them, with one code for all places of an area.
func listOf(spots []*spot) (list []uint32) {
	for _, s := range spots {
		list = inventory.Union(list, []uint32{s.code})
	}
	return list
}

func (s *spot) open() {
	s.off = false
	s.label = inventory.Label{}
}

// isFreeFor reports whether a buyer with the channel's key can take the spot. channel is empty for a buyer without a key.
func (s *spot) isFreeFor(channel string) bool {
	if s.owner != nil {
		return false
	}
	isKeptForBuyer := channel != "" && s.label.Channel == channel
	return !s.off || isKeptForBuyer
}

// end returns when the spot's block ends. Blocks without an end sort after all others, and spots on general sale last.
func (s *spot) end() int64 {
	if !s.off {
		return math.MaxInt64
	}
	return cmp.Or(s.label.Until, math.MaxInt64-1)
}

func (m *blockModel) where(match func(*spot) bool) []*spot {
	return slices.DeleteFunc(slices.Clone(m.spots), func(s *spot) bool { return !match(s) })
}

// find returns the spots that a claim for list would get: the channel's first, the earliest to end first, and then those on
// general sale.
func (m *blockModel) find(list []uint32, channel string) (found []*spot, ok bool) {
	for _, code := range singleCodes(list) {
		free := m.where(func(s *spot) bool {
			return s.code == code && s.isFreeFor(channel) && !slices.Contains(found, s)
		})
		if len(free) == 0 {
			return nil, false
		}
		found = append(found, slices.MinFunc(free, func(a, b *spot) int { return cmp.Or(cmp.Compare(a.end(), b.end()), a.age-b.age) }))
	}
	return found, true
}

func (o *blockOrder) take(spots []*spot) {
	for _, s := range spots {
		s.owner = o
		if s.off {
			o.spots = slices.Insert(o.spots, o.ofChannel, s)
			o.ofChannel++
		} else {
			o.spots = append(o.spots, s)
		}
	}
}

// give frees the listed seats and places. In an area, the places from the general sale are freed before the channel's, and within each
// kind the newest first.
func (o *blockOrder) give(list []uint32) {
	for _, code := range singleCodes(list) {
		for i, s := range slices.Backward(o.spots) {
			if s.code != code {
				continue
			}
			s.owner = nil
			o.spots = slices.Delete(o.spots, i, i+1)
			if i < o.ofChannel {
				o.ofChannel--
			}
			break
		}
	}
}

func (m *blockModel) remove(o *blockOrder) {
	o.give(listOf(o.spots))
	m.orders = slices.DeleteFunc(m.orders, func(other *blockOrder) bool { return other == o })
}

// takeOffSale labels spots. A place that joins others of its area under the same label gets their age.
func (m *blockModel) takeOffSale(spots []*spot, label inventory.Label) {
	for _, s := range spots {
		if same := m.where(func(other *spot) bool { return other.code == s.code && other.off && other.label == label }); len(same) > 0 {
			s.age = same[0].age
		} else {
			m.ages++
			s.age = m.ages
		}
		s.off = true
		s.label = label
	}
}

// release puts the most recently blocked of the matching free spots back on general sale, and reports whether there was one.
func (m *blockModel) release(code uint32, match func(inventory.Label) bool) bool {
	kept := m.where(func(s *spot) bool {
		isOffAndFree := s.off && s.owner == nil
		return s.code == code && isOffAndFree && match(s.label)
	})
	if len(kept) > 0 {
		slices.MaxFunc(kept, func(a, b *spot) int { return a.age - b.age }).open()
	}
	return len(kept) > 0
}

func (m *blockModel) expireDue(now int64, seen map[string]int) {
	for _, o := range slices.Clone(m.orders) {
		if o.booking == 0 && o.expires <= now {
			m.remove(o)
		}
	}
	for _, s := range m.where(func(s *spot) bool { return s.end() <= now }) {
		what := "a seat"
		if isPlace(s.code) {
			what = "a place"
		}
		how := " ended free"
		if s.owner != nil {
			how = " ended taken"
		}
		seen[what+how]++
		s.open()
	}
}
