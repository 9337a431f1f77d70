package chart

import "math"

// Distances of an automatic layout.
const (
	SeatPitch = 10.0 // from a seat to its neighbour in the row
	RowPitch  = 16.0 // from a row to the next
	Aisle     = 20.0 // between neighbouring sections and between tiers, in addition to a seat's own width
)

// Layout fills in missing coordinates, deterministically and with two decimals.
//
//   - A chart without any is drawn as a stadium if the names or the number of its sections suggest one, and otherwise as a
//     hall with the stage at the top. A missing number within a row leaves a gap.
//   - If other sections have coordinates, those without are drawn as a hall below the rest of their floor. A section in which
//     only some seats have them is invalid, and stays as it is.
//   - Areas are placed on the pitch, or below everything else on their floor.
//   - In a hall, each floor is behind the previous one, so that distance from the stage still ranks the seats.
//   - A section's x and y become the middle of its seats. A missing focal point becomes the middle of the pitch, the stage or,
//     if the seats had coordinates, the middle of everything.
//   - Drawings do not move, but get the floor of what they refer to.
//
// Sections of a floor never overlap, and no two seats that Layout arranges there share a position.
func (c *Chart) Layout() {
	var unplaced []*Section
	drawn := emptyBox()
	for i := range c.Sections {
		s := &c.Sections[i]
		if s.seats() > 0 && !s.hasPositions() {
			unplaced = append(unplaced, s)
		}
		drawn.section(s)
	}
	drawn.areas(c.Areas)
	switch {
	case len(unplaced) > 0 && drawn.empty():
		c.layoutFromScratch(unplaced)
	case len(unplaced) > 0:
		boundsOf := c.floorBounds()
		for _, floor := range byFloor(unplaced) {
			p := drawHall(floor)
			p.move(0, boundsOf(floor[0].Floor).bottom+2*Aisle)
			p.writePositions()
		}
	}
	c.arrangeAreas()
	c.arrangeLabels()
	c.arrangeDrawings()
}

func (c *Chart) layoutFromScratch(unplaced []*Section) {
	p := draw(unplaced)
	if len(c.FocalPoints) > 0 {
		p.move(c.FocalPoints[0].X-p.focus.X, c.FocalPoints[0].Y-p.focus.Y)
	} else {
		p.move(-p.box.left, -p.box.top)
		c.FocalPoints = []Point{{Round(p.focus.X), Round(p.focus.Y)}}
	}
	p.writePositions()
	if !p.inner.empty() {
		c.arrangeOnPitch(p.inner)
	}
}

func draw(sections []*Section) *plan {
	if around, beside := sides(sections); around != nil {
		p := drawBowl(around)
		if len(beside) > 0 {
			below := drawHall(beside)
			toCentre := (p.box.left + p.box.right - below.box.left - below.box.right) / 2
			below.move(toCentre, p.box.bottom+2*Aisle)
			p.add(below)
		}
		return p
	}
	return drawHall(sections)
}

func (c *Chart) arrangeOnPitch(pitch box) {
	var unplaced []*Area
	for i := range c.Areas {
		if c.Areas[i].X == nil && c.Areas[i].Y == nil {
			unplaced = append(unplaced, &c.Areas[i])
		}
	}
	for i, a := range unplaced {
		step := (pitch.right - pitch.left) / float64(len(unplaced))
		a.X, a.Y = coordinates(pitch.left+float64(step*(float64(i)+0.5)), (pitch.top+pitch.bottom)/2)
	}
}

func (c *Chart) arrangeAreas() {
	const step = 200.0
	boundsOf := c.floorBounds()
	next := map[string]float64{}
	for i := range c.Areas {
		if a := &c.Areas[i]; a.X == nil && a.Y == nil {
			all := boundsOf(a.Floor)
			if all.empty() {
				all = box{}
			}
			x, begun := next[a.Floor]
			if !begun {
				x = all.left
			}
			a.X, a.Y = coordinates(x+step/2, all.bottom+step/2)
			next[a.Floor] = x + step
		}
	}
}

func (c *Chart) arrangeLabels() {
	for i := range c.Sections {
		if s := &c.Sections[i]; s.X == nil && s.Y == nil {
			s.X, s.Y = s.middle()
		}
	}
	if all := c.bounds(); len(c.FocalPoints) == 0 && !all.empty() {
		c.FocalPoints = []Point{{Round((all.left + all.right) / 2), Round((all.top + all.bottom) / 2)}}
	}
}

func (s *Section) middle() (x, y *float64) {
	var sumX, sumY, n float64
	for j := range s.Rows {
		for k := range s.Rows[j].Seats {
			if seat := &s.Rows[j].Seats[k]; seat.X != nil && seat.Y != nil {
				sumX += *seat.X
				sumY += *seat.Y
				n++
			}
		}
	}
	if n == 0 {
		return nil, nil
	}
	return coordinates(sumX/n, sumY/n)
}

func (c *Chart) bounds() box {
	b := emptyBox()
	for i := range c.Sections {
		b.section(&c.Sections[i])
	}
	b.areas(c.Areas)
	return b
}

func coordinates(x, y float64) (*float64, *float64) {
	x, y = Round(x), Round(y)
	return &x, &y
}

type box struct{ left, top, right, bottom float64 }

func emptyBox() box {
	return box{math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)}
}

func (b *box) empty() bool { return b.left > b.right }

func (b *box) point(x, y float64) {
	b.left = min(b.left, x)
	b.right = max(b.right, x)
	b.top = min(b.top, y)
	b.bottom = max(b.bottom, y)
}

func (b *box) section(s *Section) {
	for j := range s.Rows {
		for k := range s.Rows[j].Seats {
			if seat := &s.Rows[j].Seats[k]; seat.X != nil && seat.Y != nil {
				b.point(*seat.X, *seat.Y)
			}
		}
	}
}

func (b *box) areas(areas []Area) {
	for i := range areas {
		if a := &areas[i]; a.X != nil && a.Y != nil {
			b.point(*a.X, *a.Y)
		}
	}
}
