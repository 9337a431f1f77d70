package progress

import "slices"

// Night returns the event that a ticket would buy: the first wanted one with something left, or else the first wanted one.
// NothingLeft and SaleOver are set if they are true of all wanted events. ok is false if the document lists none of them.
func (d *Document) Night(t Ticket) (n Night, ok bool) {
	for _, id := range t.Events {
		i := slices.IndexFunc(d.Nights, func(n Night) bool { return n.EventID == id })
		if i < 0 {
			continue
		}
		wanted := d.Nights[i]
		if !wanted.NothingLeft {
			return wanted, true
		}

		if !ok {
			n = wanted
			ok = true
		}
		n.SaleOver = n.SaleOver && wanted.SaleOver
	}
	return n, ok
}

// Passed reports whether the front of the line has moved past a ticket, whose holder must then fetch their position at once. It
// is true whenever the holder has an unused admission. It is false for a ticket that still waits, even a skipped one, except at
// or before Lane.CheckUpTo, where the document cannot tell.
func (d *Document) Passed(t Ticket) bool {
	lane, ok := d.laneOf(t)
	if !ok {
		return false
	}

	frontIsPast := func(_ Night, front int) bool { return t.Drawn < front }
	return t.Drawn <= d.Lanes[lane].CheckUpTo || d.anyFront(lane, t, frontIsPast)
}

// IsNear reports whether the holder should connect to the waiting room: the front has passed the ticket, or is fewer than Near
// positions away for a wanted night with something left.
func (d *Document) IsNear(t Ticket) bool {
	lane, ok := d.laneOf(t)
	if !ok {
		return false
	}
	return d.Passed(t) || d.anyFront(lane, t, func(n Night, front int) bool {
		return !n.NothingLeft && d.position(lane, t.Drawn)-d.position(lane, front) < d.Near
	})
}

func (d *Document) anyFront(lane int, t Ticket, matches func(n Night, front int) bool) bool {
	for i, front := range d.Lanes[lane].Fronts {
		if i < len(d.Nights) && slices.Contains(t.Events, d.Nights[i].EventID) && matches(d.Nights[i], front) {
			return true
		}
	}
	return false
}
