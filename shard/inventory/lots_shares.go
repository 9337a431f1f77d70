package inventory

import "slices"

// This file tracks shares: how many places each hold has taken from each lot, which is a batch of a channel's standing places.

// Take gives a hold up to so many of a channel's free places in an area. It begins with the lot that ends first.
func (l *Lots) Take(hold, area, places uint32, channel string) {
	for places > 0 {
		var first *Lot
		for i := range l.list {
			if lot := &l.list[i]; lot.Area == area && lot.Channel == channel && lot.Free > 0 && (first == nil || lot.end() < first.end()) {
				first = lot
			}
		}
		if first == nil {
			return
		}
		n := min(places, first.Free)
		first.Free -= n
		first.Taken += n
		places -= n
		l.setShares(hold, append(slices.Clip(l.shares[hold]), share{first.no, n}))
	}
}

// Keep reduces a hold's shares in an area to the given number of places, and returns the excess to the lots. So a hold that
// shrinks gives up its places from the general sale first, and those of a channel last.
func (l *Lots) Keep(hold, area, places uint32) {
	if len(l.shares[hold]) == 0 {
		return
	}
	var kept []share
	for _, s := range l.shares[hold] {
		if lot := l.lot(s.lot); lot.Area == area {
			back := s.places - min(s.places, places)
			s.places -= back
			places -= s.places
			lot.Taken -= back
			if !lot.Ended {
				lot.Free += back
			}
		}
		if s.places > 0 {
			kept = append(kept, s)
		}
	}
	l.setShares(hold, kept)
	l.dropEmpty()
}

// Move appends the shares of hold from to those of hold to.
func (l *Lots) Move(from, to uint32) {
	if shares := l.shares[from]; len(shares) > 0 {
		l.setShares(from, nil)
		l.setShares(to, slices.Concat(l.shares[to], shares))
	}
}

// Of returns how many places of an area a hold has from a channel, and that channel.
func (l *Lots) Of(hold, area uint32) (places uint32, channel string) {
	for _, s := range l.shares[hold] {
		if lot := l.lot(s.lot); lot.Area == area {
			places += s.places
			channel = lot.Channel
		}
	}
	return places, channel
}

func (l *Lots) setShares(hold uint32, shares []share) {
	l.sharesSum += sumOf(hold, shares) - sumOf(hold, l.shares[hold])
	switch {
	case len(shares) == 0:
		delete(l.shares, hold)
	case l.shares == nil:
		l.shares = map[uint32][]share{hold: shares}
	default:
		l.shares[hold] = shares
	}
}
