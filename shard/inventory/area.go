package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// Places in a standing area have no numbers. A list of seats (of a claim, hold or booking) names them by one code for
// each area, after all seat numbers: see AreaCode.

const (
	areaBit   = 1 << 31
	areaShift = 20
)

// This fails to compile if a code has too few bits for the areas of a plan.
var _ [1<<(31-areaShift) - seating.MaxPlanAreas]struct{}

// AreaCode returns the element of a list of seats that stands for quantity places
// (1…MaxSeatsPerHold, or for a block below 2²⁰) in an area. Codes are above all seat numbers, and ascend with the areas.
func AreaCode(area, quantity uint32) uint32 { return areaBit | area<<areaShift | quantity }

// SplitCode returns the area and the quantity that a code stands for; ok is false if the
// element is a seat number.
func SplitCode(code uint32) (area, quantity uint32, ok bool) {
	return code &^ areaBit >> areaShift, code & (1<<areaShift - 1), code >= areaBit
}

// area is the state of one standing area. Invariant: held + booked + kept ≤ capacity.
type area struct {
	capacity uint32
	held     uint32
	booked   uint32
	kept     uint32 // derived: free places that are blocked or kept for a channel; see lots.go
	version  uint64 // the event's version at the area's last change; 0: it never changed
}

func (a *area) free() uint32 { return a.capacity - a.held - a.booked - a.kept }

func newAreas(p *seating.Plan) []area {
	if p == nil || len(p.Areas()) == 0 {
		return nil
	}
	areas := make([]area, len(p.Areas()))
	for i, a := range p.Areas() {
		areas[i].capacity = a.Capacity
	}
	return areas
}

// AreaInfo is a copy of an area's state.
type AreaInfo struct {
	Capacity, Held, Booked uint32
	Blocked                uint32 // off general sale, and neither held nor booked: also the free places of channels
	Version                uint64 // the event's version at the area's last change; 0: it never changed
}

// Free returns the number of places that anybody can have.
func (a AreaInfo) Free() uint32 { return a.Capacity - a.Held - a.Booked - a.Blocked }

// Areas returns the number of areas.
func (e *Event) Areas() int { return len(e.areas) }

// Area returns the state of area i, 0 ≤ i < Areas().
func (e *Event) Area(i int) AreaInfo {
	a := &e.areas[i]
	return AreaInfo{Capacity: a.capacity, Held: a.held, Booked: a.booked, Blocked: a.kept, Version: a.version}
}

// HasSeatsLeft reports whether any seat is available or any area has a free place.
func (e *Event) HasSeatsLeft() bool {
	if e.counts.Available > 0 {
		return true
	}
	for i := range e.areas {
		if e.areas[i].free() > 0 {
			return true
		}
	}
	return false
}

// movePlaces moves the places of an area code from one status to another. Each call raises
// the event's version by one.
func (e *Event) movePlaces(code uint32, from, to Status) {
	no, n, _ := SplitCode(code)
	a := &e.areas[no]
	e.sum -= a.sum(no)
	for _, m := range [...]struct {
		st Status
		n  uint32
	}{{from, -n}, {to, n}} {
		switch m.st {
		case Held:
			a.held += m.n
		case Booked:
			a.booked += m.n
		}
	}
	e.version++
	a.version = e.version
	e.sum += a.sum(no)
	e.recordChange(areaBit | no<<areaShift)
}

// countPeople returns the number of seats and places in a list of seats.
func countPeople(seats []uint32) uint32 {
	n := uint32(0)
	for _, s := range seats {
		if _, q, ok := SplitCode(s); ok {
			n += q
		} else {
			n++
		}
	}
	return n
}

// seatsOnly returns the seat numbers of a list, without the area codes after them.
func seatsOnly(seats []uint32) []uint32 {
	n := len(seats)
	for n > 0 && seats[n-1] >= areaBit {
		n--
	}
	return seats[:n]
}

// Without returns an ascending list of seats without those in cut. Places in an area are
// subtracted by number. ok is false if seats lacks any of cut.
func Without(seats, cut []uint32) (left []uint32, ok bool) {
	for _, seat := range seats {
		no, n, places := SplitCode(seat)
		switch {
		case len(cut) == 0 || cut[0] != seat && !places:
			left = append(left, seat)
		case !places:
			cut = cut[1:]
		default:
			area, q, isArea := SplitCode(cut[0])
			if !isArea || area != no {
				left = append(left, seat)
				continue
			}
			if q > n {
				return nil, false
			}
			if q < n {
				left = append(left, AreaCode(no, n-q))
			}
			cut = cut[1:]
		}
	}
	return left, len(cut) == 0
}

// checkAreas returns an error unless codes are places in areas of the event, each area once.
func (e *Event) checkAreas(codes []uint32) error {
	last := -1
	for _, c := range codes {
		no, n, ok := SplitCode(c)
		switch {
		case !ok:
			return ErrUnknownSeat
		case int(no) >= len(e.areas):
			return ErrUnknownArea
		case int(no) == last:
			return ErrDuplicateSeat
		case n == 0:
			return ErrBadRequest
		}
		last = int(no)
	}
	return nil
}

// Lots returns the places that are off general sale. The caller must not write to them.
func (e *Event) Lots() []Lot { return e.lots.All() }

// UnsoldPlaces returns the places of an area that are still to be sold, to anybody or through a channel. Read-only.
func (e *Event) UnsoldPlaces(area uint32) uint32 {
	return e.areas[area].capacity - e.areas[area].booked - e.lots.FreeFor(area, "")
}

// RefusePlaces returns why places, given as area codes, cannot be taken off general sale, or with unblock put back, or nil. It adds the
// areas with too few free places to out as conflicts. The caller has ended expired holds. Read-only.
func (e *Event) RefusePlaces(codes []uint32, unblock bool, out *Outcome) error {
	if !slices.IsSorted(codes) {
		return ErrBadRequest
	}
	switch err := e.checkAreas(codes); {
	case err != nil || unblock:
		return err
	case !e.lots.HasRoomFor(len(codes)):
		return ErrLimitExceeded
	}
	return e.conflicts(0, codes, Reach{}, out)
}

// KeepPlaces takes places off general sale, and returns how many. RefusePlaces has allowed it. The label's channel exists.
func (e *Event) KeepPlaces(codes []uint32, label Label) uint32 {
	for _, code := range codes {
		no, n, _ := SplitCode(code)
		e.lots.Add(no, n, label)
		e.noteLotChange(no)
		e.scheduleEnd(label.Until)
	}
	return countPeople(codes)
}

// ReleasePlaces puts places on general sale as [Lots.Release] does, and returns how many.
func (e *Event) ReleasePlaces(codes []uint32, label Label) (released uint32) {
	for _, code := range codes {
		no, n, _ := SplitCode(code)
		n = e.lots.Release(no, n, label)
		if n > 0 {
			released += n
			e.noteLotChange(no)
			e.NoteFreed()
		}
	}
	return released
}

// endLots puts the free places of the lots that match on general sale. Their held and booked places follow when they are freed.
func (e *Event) endLots(match func(*Lot) bool) {
	for _, no := range e.lots.End(match) {
		e.noteLotChange(no)
		e.NoteFreed()
	}
}

// noteLotChange recounts the kept places of an area, and raises the event's version by one, so that live seat maps are updated.
func (e *Event) noteLotChange(no uint32) {
	e.areas[no].kept = e.lots.Kept(no)
	e.movePlaces(AreaCode(no, 0), Available, Available)
}

// PlacesIn returns the free places of an area that are within a reach. Read-only.
func (e *Event) PlacesIn(no uint32, r Reach) (places uint32) {
	if !r.Only {
		places = e.areas[no].free()
	}
	if r.Channel != 0 {
		places += e.channelPlaces(no, r.Channel)
	}
	return places
}

// PlacesByArea is PlacesIn for all areas, with one pass over the lots. Read-only.
func (e *Event) PlacesByArea(r Reach) []uint32 {
	places := make([]uint32, len(e.areas))
	for i := 0; !r.Only && i < len(places); i++ {
		places[i] = e.areas[i].free()
	}
	for i := 0; r.Channel != 0 && i < len(e.lots.list); i++ {
		if lot := &e.lots.list[i]; lot.Channel == e.channels[r.Channel-1].name {
			places[lot.Area] += lot.Free
		}
	}
	return places
}

// LotCount returns the number of lots in all areas.
func (e *Event) LotCount() int { return len(e.lots.list) }

// channelPlaces returns the free places that an area keeps for a channel.
func (e *Event) channelPlaces(no uint32, channel uint8) uint32 {
	if c := &e.channels[channel-1]; !c.ended() {
		return e.lots.FreeFor(no, c.name)
	}
	return 0
}

// ChannelPlaces returns the free places that an area keeps for the channel with this name. Read-only.
func (e *Event) ChannelPlaces(area uint32, channel string) uint32 {
	if no := e.channelNamed(channel); no != 0 {
		return e.channelPlaces(area, no)
	}
	return 0
}

// PlacesOfChannel returns how many places of an area a hold or its booking has from a channel, and that channel's name. Read-only.
func (e *Event) PlacesOfChannel(hold, area uint32) (uint32, string) { return e.lots.Of(hold, area) }

// takeOfChannel deducts the places that a hold was just granted from the lots of a channel (0: none), as far as those suffice.
func (e *Event) takeOfChannel(hold uint32, seats []uint32, channel uint8) {
	if channel == 0 || e.channels[channel-1].ended() {
		return
	}
	for _, code := range placesOnly(seats) {
		no, n, _ := SplitCode(code)
		e.lots.Take(hold, no, n, e.channels[channel-1].name)
		e.areas[no].kept = e.lots.Kept(no)
	}
}

// returnToChannel is called when the seats of a hold or its booking change from had to left. The places that it gives up return to
// the channel's lots, if they came from there.
func (e *Event) returnToChannel(hold uint32, had, left []uint32) {
	for _, code := range placesOnly(had) {
		no, _, _ := SplitCode(code)
		e.lots.Keep(hold, no, placesIn(left, no))
		e.areas[no].kept = e.lots.Kept(no)
	}
}

// placesOnly returns the area codes of a list.
func placesOnly(seats []uint32) []uint32 { return seats[len(seatsOnly(seats)):] }

// placesIn returns how many places of an area a list has.
func placesIn(seats []uint32, area uint32) uint32 {
	for _, code := range placesOnly(seats) {
		if no, n, _ := SplitCode(code); no == area {
			return n
		}
	}
	return 0
}
