package inventory

import "slices"

// RefusePlaces returns why places cannot be taken off general sale or, with unblock, put back on it, or nil. It adds the areas
// with too few free places to out.Conflicts. The caller has ended expired holds. Read-only.
func (e *Event) RefusePlaces(codes []uint32, unblock bool, out *Outcome) error {
	if !slices.IsSorted(codes) {
		return ErrBadRequest
	}
	if err := e.checkAreas(codes); err != nil {
		return err
	}
	if unblock {
		return nil
	}
	if !e.lots.HasRoomFor(len(codes)) {
		return ErrLimitExceeded
	}
	const anyTime = 0 // the time matters only for numbered seats
	return e.conflicts(anyTime, codes, Reach{}, out)
}

// KeepPlaces takes places off general sale, and returns how many. RefusePlaces must have allowed that, and the label's channel
// must exist.
func (e *Event) KeepPlaces(codes []uint32, label Label) uint32 {
	for _, code := range codes {
		areaNo, quantity, _ := SplitCode(code)
		e.lots.Add(areaNo, quantity, label)
		e.noteLotChange(areaNo)
		e.scheduleEnd(label.Until)
	}
	return countPeople(codes)
}

// ReleasePlaces puts free places of the label's channel on general sale, up to the quantities of the codes, and returns how many.
// It takes them from the lot with exactly this label first, and then from the channel's newest lots.
func (e *Event) ReleasePlaces(codes []uint32, label Label) (released uint32) {
	for _, code := range codes {
		areaNo, quantity, _ := SplitCode(code)
		quantity = e.lots.Release(areaNo, quantity, label)
		if quantity > 0 {
			released += quantity
			e.noteLotChange(areaNo)
			e.NoteFreed()
		}
	}
	return released
}

// endLots puts the free places of the matching lots on general sale. Held and booked places follow when they are freed.
func (e *Event) endLots(match func(*Lot) bool) {
	for _, areaNo := range e.lots.End(match) {
		e.noteLotChange(areaNo)
		e.NoteFreed()
	}
}

// noteLotChange recounts an area's kept places, and raises the event's version by one, so that live seat maps are updated.
func (e *Event) noteLotChange(areaNo uint32) {
	e.areas[areaNo].kept = e.lots.Kept(areaNo)
	e.movePlaces(AreaCode(areaNo, 0), Available, Available)
}

// TakePlaces deducts the places that a hold was just granted from the named channel's free places, as far as those suffice.
func (e *Event) TakePlaces(channel string, hold uint32, seats []uint32) {
	e.takeOfChannel(hold, seats, e.ChannelNamed(channel))
}

func (e *Event) takeOfChannel(hold uint32, seats []uint32, channel uint8) {
	if channel == 0 || e.channels[channel-1].ended() {
		return
	}
	for _, code := range placesOnly(seats) {
		areaNo, quantity, _ := SplitCode(code)
		e.lots.Take(hold, areaNo, quantity, e.channels[channel-1].name)
		e.areas[areaNo].kept = e.lots.Kept(areaNo)
	}
}

// returnToChannel must be called when the seats of a hold or its booking change from had to left, so that places return to the
// lots that they came from.
func (e *Event) returnToChannel(hold uint32, had, left []uint32) {
	for _, code := range placesOnly(had) {
		areaNo, _, _ := SplitCode(code)
		e.lots.Keep(hold, areaNo, PlacesIn(left, areaNo))
		e.areas[areaNo].kept = e.lots.Kept(areaNo)
	}
}

// TransferPlaces hands the places that one booking has taken from channels over to another booking. It must be called before the
// places themselves move between the two bookings.
func (e *Event) TransferPlaces(from, to uint32) {
	e.lots.Move(e.Booking(from).Hold, e.Booking(to).Hold)
}

// Lots returns the batches of places that are off general sale. The caller must not write to them.
func (e *Event) Lots() []Lot { return e.lots.All() }

// LotCount returns the number of lots in all areas.
func (e *Event) LotCount() int { return len(e.lots.list) }

// ChannelPlaces returns the free places that an area keeps for the channel with this name. Read-only.
func (e *Event) ChannelPlaces(area uint32, channel string) uint32 {
	if no := e.ChannelNamed(channel); no != 0 {
		return e.channelPlaces(area, no)
	}
	return 0
}

func (e *Event) channelPlaces(areaNo uint32, channel uint8) uint32 {
	if c := &e.channels[channel-1]; !c.ended() {
		return e.lots.FreeFor(areaNo, c.name)
	}
	return 0
}

func (e *Event) hasPlacesFor(seats []uint32, channel uint8) bool {
	return slices.ContainsFunc(placesOnly(seats), func(code uint32) bool {
		areaNo, _, _ := SplitCode(code)
		return e.channelPlaces(areaNo, channel) > 0
	})
}

// PlacesOfChannel returns how many places of an area a hold or its booking has from a channel, and that channel's name. Read-only.
func (e *Event) PlacesOfChannel(hold, area uint32) (uint32, string) { return e.lots.Of(hold, area) }
