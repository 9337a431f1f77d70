package progress

import "sort"

// Position returns the position of a ticket that still waits, from 1. As of the document's version it is exact up to 1,000, and
// within 1 % behind that. It is 0 in the lobby, and for an unknown tier.
func (d *Document) Position(t Ticket) int {
	lane, ok := d.laneOf(t)
	if !ok {
		return 0
	}
	return d.position(lane, t.Drawn)
}

func (d *Document) laneOf(t Ticket) (int, bool) {
	for i := range d.Lanes {
		if d.Lanes[i].Tier == t.Tier {
			return i, t.Drawn > 0
		}
	}
	return 0, false
}

// position adds to a ticket's rank the tickets of other lanes that are due before it. Lane 0 is the general one. Package waitroom
// defines the order.
func (d *Document) position(lane, drawn int) int {
	rank := d.rank(lane, drawn)
	due := d.Clock + rank
	n := rank
	if lane > 0 {
		due = d.Lanes[lane].dueAt(rank)

		ticks := max(due-d.Clock, 0)
		n += min(ticks, int64(d.Lanes[0].Waiting))
	}

	for i := 1; i < len(d.Lanes); i++ {
		switch {
		case i < lane: // of tickets that are due together, the lower lane goes first
			n += d.Lanes[i].dueBy(due)
		case i > lane:
			n += d.Lanes[i].dueBy(due - 1)
		}
	}
	return int(n)
}

// dueAt returns the Clock at which a tier's ticket of this rank is admitted.
func (l *Lane) dueAt(rank int64) int64 {
	admissions := l.Served + rank
	ticks := (admissions*l.Every + l.Share - 1) / max(l.Share, 1)
	return l.Base + ticks
}

func (l *Lane) dueBy(at int64) int64 {
	earned := (at - l.Base) * l.Share / max(l.Every, 1)
	return min(max(earned-l.Served, 0), int64(l.Waiting))
}

type mark struct{ tickets, waiting int64 }

// rank returns the rank of a drawn position among the tickets that still wait in its lane, from 1.
func (d *Document) rank(lane, drawn int) int64 {
	d.indexed.Do(d.index)
	marks := d.marks[lane]
	ahead := int64(max(drawn-1, 0))

	// Assume that the waiting tickets of a stretch are spread evenly.
	i := sort.Search(len(marks)-1, func(i int) bool { return marks[i+1].tickets > ahead })
	from := marks[i]
	if i == len(marks)-1 { // the position is newer than the document
		return from.waiting + ahead - from.tickets + 1
	}
	to := marks[i+1]
	return from.waiting + (ahead-from.tickets)*(to.waiting-from.waiting)/(to.tickets-from.tickets) + 1
}

func (d *Document) index() {
	for _, l := range d.Lanes {
		marks := make([]mark, 1+len(l.Runs)/2)
		for i := range len(l.Runs) / 2 {
			marks[i+1] = mark{marks[i].tickets + int64(l.Runs[2*i]), marks[i].waiting + int64(l.Runs[2*i+1])}
		}
		d.marks = append(d.marks, marks)
	}
}
