package progress

import "sort"

// This file computes a buyer's position in a waiting room from the progress document that all buyers share.
//
// The room has lanes: lane 0 is the general one, and each priority tier has its own. A ticket stands for one waiting buyer, and has a
// fixed "drawn" position in its lane. Its "rank" counts only the tickets that still wait there. Admissions alternate between the lanes by
// a logical clock, which ticks once for each general admission: a tier gets Share admissions for every Every ticks.

// Position returns the position of a ticket that still waits, from 1. As of the document's version it is exact up to 1,000, and within 1
// % behind that. It is 0 in the lobby, where buyers wait until a draw gives them a position, and for an unknown tier.
func (d *Document) Position(t Ticket) int {
	lane, ok := d.laneOf(t)
	if !ok {
		return 0
	}
	return d.position(lane, t.Drawn)
}

// laneOf returns the index of a ticket's lane. It returns false if the tier is unknown, or if the ticket is still in the lobby.
func (d *Document) laneOf(t Ticket) (int, bool) {
	for i := range d.Lanes {
		if d.Lanes[i].Tier == t.Tier {
			return i, t.Drawn > 0
		}
	}
	return 0, false
}

// position adds to a ticket's rank all tickets of other lanes that are due before it. Package waitroom defines that order.
func (d *Document) position(lane, drawn int) int {
	rank := d.rank(lane, drawn)
	due := d.Clock + rank // due is the value of Clock at which the ticket is admitted
	n := rank             // the position so far
	if lane > 0 {
		due = d.Lanes[lane].dueAt(rank)

		// One general ticket goes first for each tick until then.
		ticks := max(due-d.Clock, 0)
		n += min(ticks, int64(d.Lanes[0].Waiting))
	}

	// Add the tickets of the other tiers that are due earlier.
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

// dueAt returns the value of the clock at which a tier's ticket of this rank is admitted. Served counts the tier's admissions since the
// clock was at Base, so the tier must earn Served+rank admissions from then on.
func (l *Lane) dueAt(rank int64) int64 {
	admissions := l.Served + rank
	ticks := (admissions*l.Every + l.Share - 1) / max(l.Share, 1) // rounded up
	return l.Base + ticks
}

// dueBy returns how many waiting tickets of a tier are due when the clock is at a time. That is the admissions that the tier has earned
// since Base, less those already served, and at most the number of its waiting tickets.
func (l *Lane) dueBy(at int64) int64 {
	earned := (at - l.Base) * l.Share / max(l.Every, 1)
	return min(max(earned-l.Served, 0), int64(l.Waiting))
}

// mark counts the positions of a lane up to some point, and the waiting ones among them.
type mark struct{ tickets, waiting int64 }

// rank returns the rank of a drawn position among those that wait in its lane, from 1.
func (d *Document) rank(lane, drawn int) int64 {
	d.indexed.Do(d.index)
	marks := d.marks[lane]
	ahead := int64(max(drawn-1, 0))

	// Find the stretch that contains the position, and assume that its waiting tickets are spread evenly.
	i := sort.Search(len(marks)-1, func(i int) bool { return marks[i+1].tickets > ahead })
	from := marks[i]
	if i == len(marks)-1 { // the position is newer than the document
		return from.waiting + ahead - from.tickets + 1
	}
	to := marks[i+1]
	return from.waiting + (ahead-from.tickets)*(to.waiting-from.waiting)/(to.tickets-from.tickets) + 1
}

// index turns each lane's Runs into running totals, which rank can search. Runs divides the lane into stretches, and lists two numbers
// for each: its length, and how many of its tickets still wait.
func (d *Document) index() {
	for _, l := range d.Lanes {
		marks := make([]mark, 1+len(l.Runs)/2)
		for i := range len(l.Runs) / 2 {
			marks[i+1] = mark{marks[i].tickets + int64(l.Runs[2*i]), marks[i].waiting + int64(l.Runs[2*i+1])}
		}
		d.marks = append(d.marks, marks)
	}
}
