package progress

import "slices"

// This file tells a waiting buyer, from the progress document that all buyers share, whether their turn is near or has come. A waiting
// room may serve several events ("nights"), and has a lane for each priority tier. The "front" of a lane is its first position that
// still waits for a given night.
//
// Ticket.Drawn is the ticket's fixed position in its lane. A ticket is skipped while its nights have nothing left.

// Night returns the event that a ticket would buy: the first wanted one with something left, or else the first wanted one.
// NothingLeft and SaleOver are set if they are true of all wanted events. ok is false if the document lists none of them.
func (d *Document) Night(t Ticket) (n Night, ok bool) {
	for _, id := range t.Events {
		i := slices.IndexFunc(d.Nights, func(n Night) bool { return n.EventID == id })
		if i < 0 {
			continue // the document does not list this event
		}
		wanted := d.Nights[i]
		if !wanted.NothingLeft {
			return wanted, true
		}

		// The first wanted event is the fallback. Its sale counts as over only if those of the others are over too.
		if !ok {
			n = wanted
			ok = true
		}
		n.SaleOver = n.SaleOver && wanted.SaleOver
	}
	return n, ok
}

// Passed reports whether the front of the line has moved past a ticket, whose holder must then fetch their position at once. It is true
// whenever the holder was admitted and has not used the admission yet. It is false for a ticket that still waits, even one that was
// skipped. The exception is a ticket at or before Lane.CheckUpTo, for which the document cannot tell, so Passed is true.
func (d *Document) Passed(t Ticket) bool {
	lane, ok := d.laneOf(t)
	if !ok {
		return false
	}

	// The fronts do not show admissions for unpublished nights. CheckUpTo is the last position that has such an admission.
	frontIsPast := func(_ Night, front int) bool { return t.Drawn < front }
	return t.Drawn <= d.Lanes[lane].CheckUpTo || d.anyFront(lane, t, frontIsPast)
}

// IsNear reports whether the holder's turn is so near that they should connect to the waiting room. That is the case if the front has
// passed the ticket, or is fewer than Near positions away for a wanted night with something left.
func (d *Document) IsNear(t Ticket) bool {
	lane, ok := d.laneOf(t)
	if !ok {
		return false
	}
	return d.Passed(t) || d.anyFront(lane, t, func(n Night, front int) bool {
		return !n.NothingLeft && d.position(lane, t.Drawn)-d.position(lane, front) < d.Near
	})
}

// anyFront reports whether matches is true for one of the ticket's events. front is the first position that waits for that event.
func (d *Document) anyFront(lane int, t Ticket, matches func(n Night, front int) bool) bool {
	for i, front := range d.Lanes[lane].Fronts {
		if i < len(d.Nights) && slices.Contains(t.Events, d.Nights[i].EventID) && matches(d.Nights[i], front) {
			return true
		}
	}
	return false
}
