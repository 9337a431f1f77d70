package boxoffice

import "github.com/usherhq/usher/shard/inventory"

// This file tells whether the organizer's own places are sold out. A listing is a place that a buyer has given back for resale; the
// inventory counts it as unsold. Open listings are indexed by a seat's number or, for a standing area, by the area's code with the
// quantity 1.

// HasOwnUnsold reports whether the organizer still has a seat or a place that is on general sale or held. The seats and places
// that buyers have listed for resale are not the organizer's. Read-only.
func (o *Office) HasOwnUnsold(event uint32) bool {
	e := o.seats.Event(event)
	listings := &o.read(event).resale

	// In each standing area, compare the unsold places with the listings.
	for index := range e.Areas() {
		area := e.Area(index)
		unsold := int(area.Free() + area.Held)
		if unsold > 0 && unsold > o.countListed(event, inventory.AreaCode(uint32(index), 1)) {
			return true
		}
	}

	// Do the same for the seats. Each key of listings.open accounts for at most one unsold seat. A listed seat that is blocked is
	// not among the unsold seats, and so is not subtracted.
	counts := e.Counts()
	unsold := int(counts.Available + counts.Held)
	if unsold > len(listings.open) {
		return true // the usual case needs no scan
	}
	for seat := range listings.open {
		if _, _, inArea := inventory.SplitCode(seat); !inArea && e.Status(seat) != inventory.Blocked {
			unsold -= o.countListed(event, seat)
		}
	}
	return unsold > 0
}

// countListed returns how many listings of a seat or an area can be bought. The places of a cancelled booking are the organizer's
// again, although their listings stay open until the next sale.
func (o *Office) countListed(event, place uint32) (count int) {
	listings := &o.read(event).resale
	for _, n := range listings.open[place] {
		if o.isBooked(event, listings.get(n).Booking) {
			count++
		}
	}
	return count
}
