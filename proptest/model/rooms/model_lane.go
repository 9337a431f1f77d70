package rooms

import "github.com/usherhq/usher/waitroom"

// This is the model of lanes. A room has a general lane and one lane for each priority tier, and a tier gets a fixed ratio of admissions
// to those of the general lane. Model.Clock counts general admissions. Each lane's first ticket is due at some value of that clock, and
// the earliest is admitted next.
//
// A tier's lane gets l.Lane admissions for every l.General general ones. It counts from the clock value l.Base, has had l.Served
// admissions since, and the last of them was due at l.Last. The draw, the lottery at the opening, reveals its order over several steps. A
// ticket is "possible" if seats that it wants are left.

// waitingIn returns the tickets of a lane that wait, now or after the draw, in order. Lane 0 is the general lane.
func (m *Model) waitingIn(lane int) (list []*Ticket) {
	for _, n := range m.Lanes[lane].Line {
		if t := m.ticket(n); t.State == waitroom.Waiting || t.State == waitroom.InLobby {
			list = append(list, t)
		}
	}
	return list
}

// enqueue gives a ticket the next position in its lane.
func (m *Model) enqueue(t *Ticket) {
	m.beginWaiting(int(t.Lane))
	l := m.Lanes[t.Lane]
	l.Line = append(l.Line, t.No)
	t.State = waitroom.Waiting
	t.Position = uint32(len(l.Line))
}

// beginWaiting restarts the share of an empty lane, so that it cannot save up admissions while nobody waits in it.
func (m *Model) beginWaiting(lane int) {
	if l := m.Lanes[lane]; len(m.waitingIn(lane)) == 0 {
		l.Base = max(m.Clock, l.Last)
		l.Served = 0
	}
}

// due returns the value of Model.Clock at which a tier's lane gets its next admission.
func (l *Lane) due() uint64 {
	general := (l.Served + 1) * l.General
	whole := general / l.Lane
	if whole*l.Lane < general {
		whole++ // round up
	}
	return l.Base + whole
}

// advanceClock moves the clock for one admission from a lane.
func (m *Model) advanceClock(lane int) {
	if lane == 0 {
		m.Clock++
		return
	}
	l := m.Lanes[lane]
	l.Last = l.due()
	l.Served++
	m.Clock = max(m.Clock, l.Last)
}

// earliest returns the eligible lane whose first ticket is due first, or -1 if there is none.
func (m *Model) earliest(eligible func(lane int) bool) int {
	best := -1
	at := uint64(0)
	for i, l := range m.Lanes {
		if !eligible(i) {
			continue
		}
		due := m.Clock + 1
		if i > 0 {
			due = l.due()
		}
		if best < 0 || due < at {
			best = i
			at = due
		}
	}
	return best
}

// next returns the next ticket to admit; nil if there is none, or if the draw has not revealed it yet.
func (m *Model) next() *Ticket {
	fronts := make([]*Ticket, len(m.Lanes))
	frontUnknown := make([]bool, len(m.Lanes))
	for i := range m.Lanes {
		fronts[i], frontUnknown[i] = m.frontOf(i)
	}

	// A lane whose first ticket is not revealed yet still takes its turn, and then nobody is admitted.
	lane := m.earliest(func(i int) bool { return fronts[i] != nil || frontUnknown[i] })
	if lane < 0 {
		return nil
	}
	return fronts[lane]
}

// frontOf returns a lane's front, which is its first waiting ticket for which seats are left, or nil. If the draw still hides some of the
// lane's positions and no revealed ticket qualifies, the front is unknown.
func (m *Model) frontOf(lane int) (front *Ticket, unknown bool) {
	waiting := m.waitingIn(lane)
	partlyHidden := m.isUndrawn(lane)
	for _, t := range waiting {
		revealed := t.State != waitroom.InLobby && m.drawn(t.No)
		if partlyHidden && !revealed {
			return nil, true
		}
		if m.isPossible(t) {
			return t, false
		}
	}
	return nil, partlyHidden && len(waiting) > 0
}

// positions returns the position of each waiting ticket. It admits all of them, one after the other, in a
// copy of the model.
func (m *Model) positions() map[uint32]uint32 {
	scratch := *m
	scratch.Lanes = nil
	lines := make([][]*Ticket, len(m.Lanes))
	for i, l := range m.Lanes {
		k := *l
		scratch.Lanes = append(scratch.Lanes, &k)
		lines[i] = m.waitingIn(i)
	}
	positionOf := make(map[uint32]uint32)
	for pos := uint32(1); ; pos++ {
		lane := scratch.earliest(func(i int) bool { return len(lines[i]) > 0 })
		if lane < 0 {
			return positionOf
		}
		positionOf[lines[lane][0].No] = pos
		lines[lane] = lines[lane][1:]
		scratch.advanceClock(lane)
	}
}
