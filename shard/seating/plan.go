package seating

import "slices"

// Limits of a plan, and of a search in it.
const (
	MaxSeats        = 1_000_000
	MaxSeatsPerHold = 1_000
	MaxPlanAreas    = 2_048
	MaxPlanGroups   = 1<<16 - 1 // limit of categories, and of sections
	// MaxCoordinate limits coordinates, so that squared distances of doubled coordinates cannot overflow.
	MaxCoordinate = 1 << 20
)

// Plan is the geometry of a chart, as far as the state machine needs it. It never changes, so all events of
// the chart share it. It takes about 18 bytes a seat.
type Plan struct {
	categories, sections uint16
	focal                point
	areas                []PlanArea
	units                units
	numbers              *numbering // nil if each seat's number is its position
	whole                []Run      // rows that are sold whole, such as tables, by position, ascending
	inWhole              SeatSet    // the seats of these rows; nil if there are none
	largestWhole         uint32

	// These four slices are indexed by position.
	positions []point // the seats' coordinates
	category  []uint16
	section   []uint16
	traits    []trait

	rows      spans
	stretches spans // runs of a row between aisles; equal to rows if there are no aisles

	plain      SeatSet // neither accessible nor companion
	accessible countedSet
	companion  countedSet // companion seats that are not accessible
	special    []uint32   // the numbers of the seats in both sets, ascending
	inCategory classSets
	inSection  classSets
}

// PlanSeat describes one seat of a PlanSpec. Seats are in the chart's order, row by row.
type PlanSeat struct {
	Category, Section uint16 // from 0
	Row               bool   // the first seat of a row; ignored for the plan's first seat, which always is one
	Aisle             bool   // an aisle separates this seat from the one before it in its row
	Accessible        bool
	Companion         bool
	Restricted        bool
	Whole             bool  // the row that begins here is sold whole; ignored for other seats
	X, Y              int32 // 0…MaxCoordinate
}

// PlanArea is a standing area.
type PlanArea struct {
	Capacity uint32
	Category uint16 // from 0
}

// PlanSpec describes a plan. [PlanSpec.Encode] writes its document for the log, [DecodePlan] makes a Plan
// from that.
type PlanSpec struct {
	Categories, Sections uint16 // how many there are
	Seats                []PlanSeat
	Areas                []PlanArea
	Units                []Unit
	FocalX, FocalY       int32 // the best seats are near this point, unless a request names another
	// Numbers gives the Seats their numbers in an event whose chart has changed. Areas, Categories and Sections are then in the
	// order of their numbers too, and include any that were taken out of the chart.
	Numbers *Numbers // nil if the seats are numbered by their positions
}

type point struct{ x, y int32 }

type trait uint8

const (
	isRow trait = 1 << iota
	isAisle
	isAccessible
	isCompanion
	isRestricted
)

func (s *PlanSeat) traits() trait {
	return isRow.when(s.Row) | isAisle.when(s.Aisle) | isAccessible.when(s.Accessible) |
		isCompanion.when(s.Companion) | isRestricted.when(s.Restricted)
}

func (t trait) when(set bool) trait {
	if set {
		return t
	}
	return 0
}

// Seats returns the number of seats.
func (p *Plan) Seats() uint32 { return uint32(len(p.positions)) }

// Categories returns the number of categories.
func (p *Plan) Categories() uint16 { return p.categories }

// Sections returns the number of sections.
func (p *Plan) Sections() uint16 { return p.sections }

// Areas returns the standing areas in the chart's order. Callers must not write to the slice.
func (p *Plan) Areas() []PlanArea { return p.areas }

// Focal returns the point that the best seats are near to.
func (p *Plan) Focal() (x, y int32) { return p.focal.x, p.focal.y }

// Seat returns the seat's description, as in the PlanSpec. Like all methods that take a single seat, it takes the seat's position in
// the chart, and panics unless seat < Seats().
func (p *Plan) Seat(seat uint32) PlanSeat {
	t := p.traits[seat]
	row, whole := p.wholeWith(seat)
	return PlanSeat{
		Whole:    whole && row.First == seat,
		Category: p.category[seat], Section: p.section[seat],
		Row: t&isRow != 0, Aisle: t&isAisle != 0,
		Accessible: t&isAccessible != 0, Companion: t&isCompanion != 0, Restricted: t&isRestricted != 0,
		X: p.positions[seat].x, Y: p.positions[seat].y,
	}
}

// Special returns the numbers of the accessible and companion seats, ascending. Callers must not write to the slice.
func (p *Plan) Special() []uint32 { return p.special }

// besidePrevious reports whether a seat has a neighbour before it in its stretch. It accepts Seats().
func (p *Plan) besidePrevious(seat uint32) bool {
	return seat < p.Seats() && !p.stretches.starts.Has(seat)
}

func (p *Plan) build() *Plan {
	// Only the first seat of a row that is sold whole was decoded.
	p.rows = p.divide(isRow)
	for i := range p.whole {
		row, _ := slices.BinarySearch(p.rows.first, p.whole[i].First)
		p.whole[i].Seats = p.rows.first[row+1] - p.whole[i].First
	}

	p.stretches = p.rows
	if slices.ContainsFunc(p.traits, func(t trait) bool { return t&isAisle != 0 }) {
		p.stretches = p.divide(isRow | isAisle)
	}

	accessible, companion := NewSeatSet(p.Seats()), NewSeatSet(p.Seats())
	p.plain = NewSeatSet(p.Seats())
	for i, t := range p.traits {
		switch seat := uint32(i); {
		case t&isAccessible != 0:
			accessible.Add(seat)
			p.special = append(p.special, seat)
		case t&isCompanion != 0:
			companion.Add(seat)
			p.special = append(p.special, seat)
		default:
			p.plain.Add(seat)
		}
	}
	p.accessible, p.companion = counted(accessible), counted(companion)
	p.toNumbers(p.special)
	slices.Sort(p.special)
	p.inCategory = newClassSets(p.category)
	p.inSection = newClassSets(p.section)
	p.inWhole = p.wholeSeats()
	for _, row := range p.whole {
		p.largestWhole = max(p.largestWhole, row.Seats)
	}
	return p
}

const tractSpans = 32

// spans divides a plan's seats into rows or stretches. Seats with near positions are mostly near each other in the building too,
// so bounding boxes around spans, and around tracts of consecutive spans, soon rule out most seats of a search.
type spans struct {
	starts SeatSet
	first  []uint32 // the first seat of each span, followed by the number of seats
	box    []box
	tracts []box // tract t begins with span t*tractSpans
}

func (p *Plan) divide(boundary trait) spans {
	s := spans{starts: NewSeatSet(p.Seats())}
	for i, traits := range p.traits {
		if traits&boundary != 0 {
			s.begin(uint32(i), p.positions[i])
		}
		s.box[len(s.box)-1].include(p.positions[i])
		s.tracts[len(s.tracts)-1].include(p.positions[i])
	}
	s.first = slices.Clip(append(s.first, p.Seats()))
	s.box, s.tracts = slices.Clip(s.box), slices.Clip(s.tracts)
	return s
}

func (s *spans) begin(seat uint32, at point) {
	s.starts.Add(seat)
	if len(s.box)%tractSpans == 0 {
		s.tracts = append(s.tracts, box{at, at})
	}
	s.first = append(s.first, seat)
	s.box = append(s.box, box{at, at})
}

func (s *spans) tract(t int) (from, to uint32) {
	return s.first[t*tractSpans], s.first[min((t+1)*tractSpans, len(s.box))]
}

// centre is the middle of two points. Its coordinates are doubled, so that they are integers. Distances between centres are squared.
type centre struct{ x, y int64 }

func (p point) doubled() centre { return p.middle(p) }

func (p point) middle(q point) centre {
	return centre{int64(p.x) + int64(q.x), int64(p.y) + int64(q.y)}
}

func (c centre) distance(d centre) int64 {
	dx := c.x - d.x
	dy := c.y - d.y
	return dx*dx + dy*dy
}

type box struct{ min, max point }

func (b *box) include(p point) {
	b.min.x = min(b.min.x, p.x)
	b.max.x = max(b.max.x, p.x)
	b.min.y = min(b.min.y, p.y)
	b.max.y = max(b.max.y, p.y)
}

// distance returns a lower bound on the distance from c to the middle of any two seats in the box.
func (b *box) distance(c centre) int64 {
	dx := max(0, 2*int64(b.min.x)-c.x, c.x-2*int64(b.max.x))
	dy := max(0, 2*int64(b.min.y)-c.y, c.y-2*int64(b.max.y))
	return dx*dx + dy*dy
}
