package boxoffice

import "github.com/usherhq/usher/shard/inventory"

// HasOwnUnsold reports whether a place is still on general sale or held, other than those listed for resale. Read-only.
func (o *Office) HasOwnUnsold(event uint32) bool {
	e := o.seats.Event(event)
	listings := &o.read(event).resale

	for index := range e.Areas() {
		area := e.Area(index)
		unsold := int(area.Free() + area.Held)
		if unsold > 0 && unsold > o.countListed(event, inventory.AreaCode(uint32(index), 1)) {
			return true
		}
	}

	// Each key of listings.open accounts for at most one unsold seat. A blocked seat is not among the unsold seats.
	counts := e.Counts()
	unsold := int(counts.Available + counts.Held)
	if unsold > len(listings.open) {
		return true
	}
	for seat := range listings.open {
		if _, _, inArea := inventory.SplitCode(seat); !inArea && e.Status(seat) != inventory.Blocked {
			unsold -= o.countListed(event, seat)
		}
	}
	return unsold > 0
}

// countListed leaves out the places of cancelled bookings, which are the organizer's again although their listings stay open
// until the next sale.
func (o *Office) countListed(event, place uint32) (count int) {
	listings := &o.read(event).resale
	for _, n := range listings.open[place] {
		if o.isBooked(event, listings.get(n).Booking) {
			count++
		}
	}
	return count
}
