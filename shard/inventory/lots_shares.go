package inventory

import "slices"

// share is the places that one hold has of one lot.
type share struct{ lot, places uint32 }

// Take gives a hold up to the given number of a channel's free places in an area.
func (l *Lots) Take(hold, area, places uint32, channel string) {
	for places > 0 {
		// Sell from the lot that ends first, before its places go on general sale.
		var soonest *Lot
		for i := range l.list {
			lot := &l.list[i]
			if lot.Area != area || lot.Channel != channel || lot.Free == 0 {
				continue
			}
			if soonest == nil || lot.end() < soonest.end() {
				soonest = lot
			}
		}
		if soonest == nil {
			return
		}

		taken := min(places, soonest.Free)
		soonest.Free -= taken
		soonest.Taken += taken
		places -= taken
		l.setShares(hold, append(slices.Clip(l.shares[hold]), share{lot: soonest.no, places: taken}))
	}
}

// Keep is called when a hold shrinks to the given number of places in an area. If the hold has taken more than that from lots,
// Keep returns the excess to them. So a hold gives up its places from the general sale first.
func (l *Lots) Keep(hold, area, places uint32) {
	if len(l.shares[hold]) == 0 {
		return
	}

	var kept []share
	for _, held := range l.shares[hold] {
		if lot := l.lot(held.lot); lot.Area == area {
			stays := min(held.places, places)
			returned := held.places - stays
			held.places = stays
			places -= stays
			lot.Taken -= returned
			if !lot.Ended {
				lot.Free += returned
			}
		}
		if held.places > 0 {
			kept = append(kept, held)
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

// Of returns how many places of an area a hold has from a channel, and that channel's name.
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
	l.sharesSum += sumOfShares(hold, shares) - sumOfShares(hold, l.shares[hold])
	switch {
	case len(shares) == 0:
		delete(l.shares, hold)
	case l.shares == nil:
		l.shares = map[uint32][]share{hold: shares}
	default:
		l.shares[hold] = shares
	}
}
