package chart

// A plan is a layout that can still be moved, before writePositions copies it to the seats.
type plan struct {
	seats []*Seat
	at    []Point
	box   box
	focus Point // what the rows face
	inner box   // a stadium's pitch; empty if there is none
}

func newPlan() *plan { return &plan{box: emptyBox(), inner: emptyBox()} }

func (p *plan) put(s *Seat, x, y float64) {
	p.seats = append(p.seats, s)
	p.at = append(p.at, Point{x, y})
	p.box.point(x, y)
}

func (p *plan) move(dx, dy float64) {
	for i := range p.at {
		p.at[i].X += dx
		p.at[i].Y += dy
	}
	p.box.move(dx, dy)
	p.inner.move(dx, dy)
	p.focus.X += dx
	p.focus.Y += dy
}

func (b *box) move(dx, dy float64) {
	b.left += dx
	b.right += dx
	b.top += dy
	b.bottom += dy
}

func (p *plan) add(other *plan) {
	for i, s := range other.seats {
		p.put(s, other.at[i].X, other.at[i].Y)
	}
}

// writePositions uses one allocation, because two small ones per seat would cost more than the layout.
func (p *plan) writePositions() {
	xy := make([]float64, 2*len(p.seats))
	for i, s := range p.seats {
		xy[2*i], xy[2*i+1] = Round(p.at[i].X), Round(p.at[i].Y)
		s.X = &xy[2*i]
		s.Y = &xy[2*i+1]
	}
}
