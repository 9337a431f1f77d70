package seating

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

// A plan's document has these fields; numbers are varints:
//
//   - version (1 byte)
//   - categories, sections, focal x, focal y, number of areas, number of seats
//   - for each area: capacity, category
//   - for each seat: 1 byte with its traits and flags for what follows; its category and its section, if they
//     differ from the previous seat's; its distance in x and y (zigzag) from the expected position, if not 0
//
// The expected coordinates continue the straight path through the previous two seats, so a seat of a straight row takes one byte.
// Before the first seat all values are 0. Equal plans have equal documents: varints are as short as possible, and fields that can be
// omitted are. The decoder rejects any other encoding.
//
// A plan with Numbers, or with rows that are sold whole, has extendedVersion, and these fields come directly after the version:
//
//   - how many numbers there are; 0: the seats are numbered in the chart's order, and the next line is left out
//   - the number of runs, for each run its first number and how many seats it has; the length of the memo, and the memo
//   - the number of rows that are sold whole, and for each the position of its first seat
//
// A plan whose Numbers count no seat, because its event has only ever had areas, has seatlessVersion. Only the length of the memo and
// the memo come after the version. Old logs have such plans with extendedVersion, where they read as having no Numbers. These were
// rejected, and must stay so.
//
// A plan with units begins with unitsVersion, their number, and for each its area, the length of its name, and the name. A document of
// one of the other versions follows.
const (
	planVersion     = 1
	extendedVersion = 2
	seatlessVersion = 3
	unitsVersion    = 4
)

// These flags are in a seat's first byte, above its traits. Each says that a field follows.
const (
	wireCategory trait = 1 << (iota + 5)
	wireSection
	wirePosition
	wireTraits = wireCategory - 1
)

// ErrBadPlan is wrapped by the errors of DecodePlan, which say what is wrong and where.
var ErrBadPlan = errors.New("usher: corrupt seating plan")

type lastSeat struct {
	category, section uint16
	x, y              int64
	dx, dy            int64 // distance from the seat before it
}

func (p *lastSeat) next() (x, y int64) { return p.x + p.dx, p.y + p.dy }

func (p *lastSeat) move(x, y int64) {
	p.dx = x - p.x
	p.x = x
	p.dy = y - p.y
	p.y = y
}

// Encode writes the plan's document. It does not check the numbers; DecodePlan does.
func (s *PlanSpec) Encode() []byte {
	b := make([]byte, 1, 64+len(s.Areas)*6+len(s.Seats)*4)

	b[0] = planVersion
	whole := s.whole()
	switch {
	case s.Numbers != nil && s.Numbers.Count == 0:
		b[0] = seatlessVersion
		b = s.Numbers.appendMemo(b)
	case s.Numbers != nil || len(whole) > 0:
		b[0] = extendedVersion
		b = s.Numbers.append(b)
		b = binary.AppendUvarint(b, uint64(len(whole)))
		for _, first := range whole {
			b = binary.AppendUvarint(b, uint64(first))
		}
	}

	for _, v := range []uint64{uint64(s.Categories), uint64(s.Sections), uint64(s.FocalX), uint64(s.FocalY), uint64(len(s.Areas)), uint64(len(s.Seats))} {
		b = binary.AppendUvarint(b, v)
	}
	for _, a := range s.Areas {
		b = binary.AppendUvarint(b, uint64(a.Capacity))
		b = binary.AppendUvarint(b, uint64(a.Category))
	}
	var last lastSeat
	for i := range s.Seats {
		b = last.append(b, &s.Seats[i], i == 0)
	}
	return withUnits(b, s.Units)
}

func (s *PlanSpec) whole() (first []uint32) {
	for i := range s.Seats {
		beginsRow := s.Seats[i].Row || i == 0
		if beginsRow && s.Seats[i].Whole {
			first = append(first, uint32(i))
		}
	}
	return first
}

func (n *Numbers) append(b []byte) []byte {
	if n == nil {
		return append(b, 0)
	}
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(n.Count)), uint64(len(n.Runs)))
	for _, r := range n.Runs {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(r.First)), uint64(r.Seats))
	}
	return n.appendMemo(b)
}

func (n *Numbers) appendMemo(b []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(n.Memo))), n.Memo...)
}

func (p *lastSeat) append(b []byte, seat *PlanSeat, first bool) []byte {
	flags := seat.traits()
	if first {
		flags |= isRow
	}
	if flags&isRow != 0 {
		flags &^= isAisle // the seat has no predecessor in its row
	}

	x, y := p.next()
	dx := int64(seat.X) - x
	dy := int64(seat.Y) - y
	flags |= wireCategory.when(seat.Category != p.category) | wireSection.when(seat.Section != p.section) | wirePosition.when(dx != 0 || dy != 0)
	b = append(b, byte(flags))

	if flags&wireCategory != 0 {
		b = binary.AppendUvarint(b, uint64(seat.Category))
	}
	if flags&wireSection != 0 {
		b = binary.AppendUvarint(b, uint64(seat.Section))
	}
	if flags&wirePosition != 0 {
		b = binary.AppendVarint(b, dx)
		b = binary.AppendVarint(b, dy)
	}
	p.category, p.section = seat.Category, seat.Section
	p.move(int64(seat.X), int64(seat.Y))
	return b
}

// DecodePlan reads a document and derives what searches need. Its errors wrap ErrBadPlan. It allocates in proportion to len(data),
// whatever counts a corrupt document claims.
func DecodePlan(data []byte) (*Plan, error) {
	r := &planReader{all: len(data), rest: data}
	p := r.plan()
	if r.err == nil && len(r.rest) != 0 {
		r.fail("%d bytes too many", len(r.rest))
	}
	if r.err != nil {
		return nil, r.err
	}
	return p.build(), nil
}

// planReader keeps the first error, after which every field reads as zero.
type planReader struct {
	all  int
	rest []byte
	err  error
}

func (r *planReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: at byte %d: %s", ErrBadPlan, r.all-len(r.rest), fmt.Sprintf(format, args...))
		r.rest = nil
	}
}

func (r *planReader) plan() *Plan {
	units := r.units()

	var numbers *numbering
	var whole []Run
	switch v := r.byte(); v {
	case planVersion:
	case extendedVersion:
		numbers = r.numbers()
		whole = r.whole()
		if numbers == nil && whole == nil {
			r.fail("nothing in it needs this version")
		}
	case seatlessVersion:
		numbers, _ = newNumbering(&Numbers{Memo: r.memo()}) // only runs can be invalid
	default:
		r.fail("version %d, where %d to %d are known", v, planVersion, seatlessVersion)
	}

	p := &Plan{
		numbers: numbers, whole: whole, units: units,
		categories: uint16(r.number("categories", MaxPlanGroups)), sections: uint16(r.number("sections", MaxPlanGroups)),
		focal: point{int32(r.number("focal x", MaxCoordinate)), int32(r.number("focal y", MaxCoordinate))},
	}
	const minAreaBytes, minSeatBytes = 2, 1
	areas := r.length("areas", MaxPlanAreas, minAreaBytes)
	seats := r.length("seats", MaxSeats, minSeatBytes)
	if areas > 0 {
		p.areas = make([]PlanArea, areas)
	}
	for i := range p.areas {
		p.areas[i].Capacity = uint32(r.number("a capacity", 1<<32-1))
		p.areas[i].Category = r.below("an area's category", p.categories)
	}
	if r.err == nil {
		r.seats(p, seats)
	}
	if r.err != nil {
		return p
	}

	r.checkUnits(p)
	for _, row := range whole {
		if row.First >= uint32(seats) || p.traits[row.First]&isRow == 0 {
			r.fail("no row begins with seat %d", row.First)
		}
	}
	if numbers != nil && numbers.seats() != uint64(seats) {
		r.fail("%d numbers for %d seats", numbers.seats(), seats)
	}
	return p
}

// whole reads the first seats of the rows that are sold whole. Plan.build fills in their sizes.
func (r *planReader) whole() (rows []Run) {
	for range r.length("rows that are sold whole", MaxSeats, 1) {
		first := uint32(r.number("the first seat of a row", MaxSeats))
		if n := len(rows); n > 0 && first <= rows[n-1].First {
			r.fail("the row of seat %d is out of order", first)
		}
		rows = append(rows, Run{First: first})
	}
	return rows
}

// numbers returns nil if the seats are numbered by their positions.
func (r *planReader) numbers() *numbering {
	n := &Numbers{Count: uint32(r.number("numbers", MaxSeats))}
	if n.Count == 0 {
		return nil
	}
	const minRunBytes = 2
	runs := r.length("runs", MaxSeats, minRunBytes)
	if runs > 0 {
		n.Runs = make([]Run, runs)
	}
	for i := range n.Runs {
		n.Runs[i] = Run{uint32(r.number("the first number of a run", MaxSeats)), uint32(r.number("the seats of a run", MaxSeats))}
		continuesPrevious := i > 0 && n.Runs[i-1].First+n.Runs[i-1].Seats == n.Runs[i].First
		if n.Runs[i].Seats == 0 || continuesPrevious {
			r.fail("run %d is empty, or continues the one before it", i)
		}
	}
	n.Memo = r.memo()
	m, ok := newNumbering(n)
	if !ok {
		r.fail("two seats have one number, or one that is too high")
	}
	return m
}

func (r *planReader) memo() []byte {
	size := r.length("bytes of a memo", math.MaxInt32, 1)
	memo := append([]byte(nil), r.rest[:size]...)
	r.rest = r.rest[size:]
	return memo
}

func (r *planReader) seats(p *Plan, n int) {
	p.positions = make([]point, n)
	p.traits = make([]trait, n)
	p.category = make([]uint16, n)
	p.section = make([]uint16, n)
	var last lastSeat
	for i := 0; i < n && r.err == nil; i++ {
		flags := trait(r.byte())
		firstBeginsNoRow := i == 0 && flags&isRow == 0
		aisleBeforeRow := flags&isRow != 0 && flags&isAisle != 0
		if firstBeginsNoRow || aisleBeforeRow {
			r.fail("seat %d: row and aisle are not as they must be", i)
		}
		r.class(&last.category, flags&wireCategory != 0, p.categories, "category")
		r.class(&last.section, flags&wireSection != 0, p.sections, "section")
		r.position(&last, flags&wirePosition != 0)
		p.category[i], p.section[i] = last.category, last.section
		p.positions[i] = point{int32(last.x), int32(last.y)}
		p.traits[i] = flags & wireTraits
	}
}

func (r *planReader) class(last *uint16, differs bool, n uint16, what string) {
	v := *last
	if differs {
		v = r.below(what, n)
	}
	if differs && v == *last {
		r.fail("%s %d again", what, v)
	}
	if v >= n {
		r.fail("%s %d, where there are %d", what, v, n)
	}
	*last = v
}

func (r *planReader) position(at *lastSeat, differs bool) {
	x, y := at.next()
	if differs {
		dx, dy := r.distance(), r.distance()
		if dx == 0 && dy == 0 {
			r.fail("a distance of zero")
		}
		x += dx
		y += dy
	}
	if min(x, y) < 0 || max(x, y) > MaxCoordinate {
		r.fail("a seat at %d, %d", x, y)
	}
	at.move(x, y)
}

func (r *planReader) byte() byte {
	if len(r.rest) == 0 {
		r.fail("it is truncated")
		return 0
	}
	b := r.rest[0]
	r.rest = r.rest[1:]
	return b
}

// varint accepts only the shortest form. The last byte of a longer form would be 0.
func (r *planReader) varint() uint64 {
	v, n := binary.Uvarint(r.rest)
	isPadded := n > 1 && r.rest[n-1] == 0
	if n <= 0 || isPadded {
		r.fail("a number is missing")
		return 0
	}
	r.rest = r.rest[n:]
	return v
}

func (r *planReader) number(what string, limit uint64) uint64 {
	v := r.varint()
	if v > limit {
		r.fail("%s: %d, where %d are allowed", what, v, limit)
		return 0
	}
	return v
}

func (r *planReader) below(what string, n uint16) uint16 {
	v := r.varint()
	if v >= uint64(n) {
		r.fail("%s %d, where there are %d", what, v, n)
		return 0
	}
	return uint16(v)
}

// length reads a count of elements, and verifies that the data has room for them at minBytes each.
func (r *planReader) length(what string, limit uint64, minBytes int) int {
	n := int(r.number(what, limit))
	if n > len(r.rest)/minBytes {
		r.fail("%d %s announced, and %d bytes left", n, what, len(r.rest))
		return 0
	}
	return n
}

// distance reads a zigzag varint. Its range is limited, so that sums cannot overflow.
func (r *planReader) distance() int64 {
	v := r.varint()
	if v > 16*MaxCoordinate {
		r.fail("a distance of %d", v)
		return 0
	}
	return int64(v>>1) ^ -int64(v&1)
}
