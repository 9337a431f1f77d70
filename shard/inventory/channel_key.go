package inventory

import "slices"

// KeyFor returns the hash of the key with which an item should be claimed, for a caller that may use the named channels without
// knowing their keys. It returns zero if none of them helps. Read-only.
func (e *Event) KeyFor(item *Item, names []string) [16]byte {
	for _, seat := range seatsOnly(item.Seats) {
		if seat < e.seats && e.KeptFor(seat) != "" && slices.Contains(names, e.KeptFor(seat)) {
			return e.channels[e.seatChannel(seat)-1].hash
		}
	}

	for _, name := range names {
		if no := e.ChannelNamed(name); no != 0 && e.hasPlacesFor(item.Seats, no) {
			return e.channels[no-1].hash
		}
	}

	// Any other channel can help only an item that searches for seats.
	if !item.searches() {
		return [16]byte{}
	}
	return e.keyForSearch(item, names)
}

// keyForSearch picks the first named channel in which the item's search finds seats, or else the first that exists.
func (e *Event) keyForSearch(item *Item, names []string) [16]byte {
	var candidates []uint8
	for _, name := range names {
		if no := e.ChannelNamed(name); no != 0 {
			candidates = append(candidates, no)
		}
	}
	if len(candidates) == 0 {
		return [16]byte{}
	}

	if len(candidates) > 1 && e.canFindBest(item) {
		orphans := max(e.rules.Orphans, item.Orphans)
		for _, no := range candidates {
			if _, found := e.plan.FindBest(item.Best, e.FreeFor(nil, no), orphans, nil); found {
				return e.channels[no-1].hash
			}
		}
	}
	return e.channels[candidates[0]-1].hash
}

func (e *Event) canFindBest(item *Item) bool {
	return item.Best != nil && e.plan != nil && item.Best.Fits(e.plan)
}

// KeyAt chooses a key as KeyFor does, but only among the channels whose sale has begun at the time now. A channel with a presale
// has a start of its own. Read-only.
func (e *Event) KeyAt(now int64, item *Item, names []string) [16]byte {
	if e.limits.Presales == nil {
		return e.KeyFor(item, names)
	}

	// Before the event's sale, a presale that opens all seats comes first.
	const byLine = false
	beforeSale := now < e.onsale
	var open []string
	for _, name := range names {
		reach, begun := e.reachAt(now, e.ChannelNamed(name), byLine)
		if !begun {
			continue
		}
		opensAllSeats := !reach.Only
		if beforeSale && opensAllSeats {
			open = slices.Insert(open, 0, name)
		} else {
			open = append(open, name)
		}
	}

	// Before the event's sale, even a seat outside all channels needs a presale's key.
	key := e.KeyFor(item, open)
	if key == [16]byte{} && beforeSale && len(open) > 0 {
		return e.KeyOf(open[0])
	}
	return key
}
