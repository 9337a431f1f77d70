package chart

// A plan is a layout in progress: seats with their positions. writePositions writes the positions to the chart.
type plan struct {
	seats []*Seat
	at    []Point // the position of each seat
	box   box     // the bounding box of the drawing
	focus Point   // what the rows face
	inner box     // a stadium's pitch; empty if there is none
}

func newPlan() *plan { return &plan{box: emptyBox(), inner: emptyBox()} }

// put adds a seat at a position, and extends the bounding box.
func (p *plan) put(s *Seat, x, y float64) {
	p.seats = append(p.seats, s)
	p.at = append(p.at, Point{x, y})
	p.box.point(x, y)
}

// move shifts the whole drawing.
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

// add adds the seats of another drawing at their positions there.
func (p *plan) add(other *plan) {
	for i, s := range other.seats {
		p.put(s, other.at[i].X, other.at[i].Y)
	}
}

// writePositions writes the rounded positions to the seats. All coordinates share one allocation, because two small ones per seat would cost more than the layout.
func (p *plan) writePositions() {
	xy := make([]float64, 2*len(p.seats))
	for i, s := range p.seats {
		xy[2*i], xy[2*i+1] = Round(p.at[i].X), Round(p.at[i].Y)
		s.X = &xy[2*i]
		s.Y = &xy[2*i+1]
	}
}
