package rooms

import "github.com/usherhq/usher/waitroom"

// A tier's lane gets a fixed ratio of admissions to those of the general lane, which Model.Clock counts. Each lane's first ticket
// is due at some value of that clock, and the earliest is admitted next.

// waitingIn returns a lane's waiting tickets in order, including those whose position the draw has not revealed yet.
func (m *Model) waitingIn(lane int) (list []*Ticket) {
	for _, n := range m.Lanes[lane].Line {
		if t := m.ticket(n); t.State == waitroom.Waiting || t.State == waitroom.InLobby {
			list = append(list, t)
		}
	}
	return list
}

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
		whole++
	}
	return l.Base + whole
}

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

// next returns nil if there is no ticket to admit, or if the draw has not revealed it yet.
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

// frontOf returns a lane's first waiting ticket for which seats are left, or nil. The front is unknown if the draw still hides
// some of the lane and no revealed ticket qualifies.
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

// positions ranks the waiting tickets by admitting them all in a copy of the model.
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
