package seating

import (
	"cmp"
	"slices"
	"sort"
)

// Numbers are the numbers that seats have in an event whose chart has changed. Holds and bookings store them, so a seat keeps its
// number forever: new seats get numbers after the old ones, and the numbers of removed seats stay unused.
type Numbers struct {
	Count uint32 // how many numbers there are, with unused ones
	Runs  []Run  // the seats' numbers in the order of the chart, run-length encoded
	Memo  []byte // opaque data of the plan's creator. Callers must not write to it
}

// Run is a series of seats whose numbers are consecutive.
type Run struct{ First, Seats uint32 }

// NumbersOf returns the Numbers for seats with these numbers, without a memo.
func NumbersOf(count uint32, seats []uint32) *Numbers {
	n := &Numbers{Count: count}
	for _, seat := range seats {
		if last := len(n.Runs) - 1; last >= 0 && n.Runs[last].First+n.Runs[last].Seats == seat {
			n.Runs[last].Seats++
		} else {
			n.Runs = append(n.Runs, Run{seat, 1})
		}
	}
	return n
}

// Seats returns the number of each seat, in the order of the chart.
func (n *Numbers) Seats() (seats []uint32) {
	for _, r := range n.Runs {
		for i := range r.Seats {
			seats = append(seats, r.First+i)
		}
	}
	return seats
}

type numbering struct {
	*Numbers
	byNumber   []positionedRun // sorted by First
	byPosition []positionedRun // sorted by position
	used       SeatSet         // the numbers that have a seat
}

type positionedRun struct {
	Run
	position uint32 // of the first seat
}

// newNumbering returns false if two seats have the same number, or if a number is out of range.
func newNumbering(n *Numbers) (*numbering, bool) {
	m := &numbering{Numbers: n, used: NewSeatSet(n.Count)}

	position := uint32(0)
	m.byPosition = make([]positionedRun, 0, len(n.Runs))
	for _, run := range n.Runs {
		m.byPosition = append(m.byPosition, positionedRun{run, position})
		position += run.Seats
	}

	m.byNumber = slices.Clone(m.byPosition)
	slices.SortFunc(m.byNumber, func(a, b positionedRun) int { return cmp.Compare(a.First, b.First) })
	previousEnd := uint32(0)
	for _, run := range m.byNumber {
		if run.First < previousEnd || run.Seats > n.Count || run.First > n.Count-run.Seats {
			return nil, false
		}
		previousEnd = run.First + run.Seats
		for number := run.First; number < previousEnd; number++ {
			m.used.Add(number)
		}
	}
	return m, true
}

func (m *numbering) seats() (n uint64) {
	for _, r := range m.Runs {
		n += uint64(r.Seats)
	}
	return n
}

func (m *numbering) positionOf(number uint32) (uint32, bool) {
	i := sort.Search(len(m.byNumber), func(i int) bool { return m.byNumber[i].First > number }) - 1
	if i < 0 || number >= m.byNumber[i].First+m.byNumber[i].Seats {
		return 0, false
	}
	return m.byNumber[i].position + number - m.byNumber[i].First, true
}

// positions returns the positions of seats, ascending. It returns false if one of the numbers is unused.
func (m *numbering) positions(numbers []uint32) ([]uint32, bool) {
	positions := make([]uint32, len(numbers))
	for i, n := range numbers {
		var ok bool
		positions[i], ok = m.positionOf(n)
		if !ok {
			return nil, false
		}
	}
	slices.Sort(positions)
	return positions, true
}

func (m *numbering) numberOf(position uint32) uint32 {
	nextRun := sort.Search(len(m.byPosition), func(i int) bool { return m.byPosition[i].position > position })
	run := m.byPosition[nextRun-1]
	return run.First + position - run.position
}

func (m *numbering) toNumbers(positions []uint32) {
	for i, position := range positions {
		positions[i] = m.numberOf(position)
	}
	slices.Sort(positions)
}

func (m *numbering) positionSet(numbers SeatSet, seats uint32) SeatSet {
	set := NewSeatSet(seats)
	position := uint32(0)
	for _, r := range m.Runs {
		set.copyBits(position, numbers, r.First, r.Seats)
		position += r.Seats
	}
	return set
}

// copyBits ORs the n bits that begin at from in other into m, beginning at to.
func (m SeatSet) copyBits(to uint32, other SeatSet, from, n uint32) {
	for n > 0 {
		step := min(n, 64-(to&63))
		bits := other.ahead(int(from>>6), from&63)
		if step < 64 {
			bits &= 1<<step - 1
		}
		m[to>>6] |= bits << (to & 63)
		to += step
		from += step
		n -= step
	}
}

// Numbers returns the numbers of the plan's seats in an event whose chart has changed, or nil if the seats are numbered by their
// positions. Callers must not change the result.
func (p *Plan) Numbers() *Numbers {
	if p.numbers == nil {
		return nil
	}
	return p.numbers.Numbers
}

// Count returns how many seat numbers an event with this plan has, including the numbers of seats that were taken out of its chart.
func (p *Plan) Count() uint32 {
	if p.numbers == nil {
		return p.Seats()
	}
	return p.numbers.Count
}

// Has reports whether the plan has a seat with this number.
func (p *Plan) Has(number uint32) bool {
	if p.numbers == nil {
		return number < p.Seats()
	}
	return number < p.numbers.Count && p.numbers.used.Has(number)
}

func (p *Plan) positionOf(number uint32) (uint32, bool) {
	if p.numbers == nil {
		return number, true
	}
	return p.numbers.positionOf(number)
}

// positionSet converts a set of numbers to positions. The result may alias the argument.
func (p *Plan) positionSet(numbers SeatSet) SeatSet {
	if p.numbers == nil {
		return numbers
	}
	return p.numbers.positionSet(numbers, p.Seats())
}

func (p *Plan) toNumbers(positions []uint32) {
	if p.numbers != nil {
		p.numbers.toNumbers(positions)
	}
}

// nearPosition returns a copy of the request whose NearSeat refers to a position instead of a number.
func (p *Plan) nearPosition(q *Best) Best {
	request := *q
	if q.NearSeat > 0 {
		near, ok := p.positionOf(q.NearSeat - 1)
		request.NearSeat = near + 1
		if !ok {
			request.NearSeat = 0 // the seat has been removed from the chart since the request was made
		}
	}
	return request
}

// findBestByPosition takes a set of free positions, and returns numbers.
func (p *Plan) findBestByPosition(q *Best, free SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	request := p.nearPosition(q)
	seats, ok := p.findBest(&request, free, orphans, buffers)
	p.toNumbers(seats)
	return seats, ok
}

// substituteByPosition takes a set of free positions. wanted and the result are numbers.
func (p *Plan) substituteByPosition(wanted []uint32, free SeatSet, orphans Orphans, buffers *Buffers) (seats []uint32, ok bool) {
	if p.numbers != nil {
		wanted, ok = p.numbers.positions(wanted)
		if !ok {
			return nil, false
		}
	}
	seats, ok = p.substitute(wanted, free, orphans, buffers)
	p.toNumbers(seats)
	return seats, ok
}

// newOrphansByNumber takes and returns numbers. p.numbers must not be nil.
func (p *Plan) newOrphansByNumber(free func(seat uint32) bool, taken []uint32, orphans Orphans, buf []uint32) []uint32 {
	positions, ok := p.numbers.positions(taken)
	if !ok {
		return buf[:0]
	}
	buf = p.newOrphans(func(position uint32) bool { return free(p.numbers.numberOf(position)) }, positions, orphans, buf)
	p.numbers.toNumbers(buf)
	return buf
}
