package chart

import "context"

// longestRow is the longest row that Arrange reorders, because the work is quadratic in the row's length. The limit is
// lower in charts of more than 100,000 seats, so that even the worst chart takes only a few seconds.
const longestRow = 1000

// Arrange sorts the seats of each row into their physical order, from one end to the other. Imported lists often have
// another order: odd numbers before even ones, or numbers sorted as text.
//
// A row keeps its order if that order already leads along the row, whatever its shape and direction. This includes curves, horseshoes and round
// tables. The order changes only if that brings more neighbours together or, in a straight row, shortens the path. Seats in several strips follow each
// other strip by strip. Rows with a seat that has no coordinates, and rows of more than 1,000 seats, keep their order.
//
// The result depends on the chart alone, and a second call changes nothing.
func (c *Chart) Arrange() { _ = c.ArrangeContext(context.Background()) }

// ArrangeContext is like Arrange, but stops when ctx ends, and returns its error.
func (c *Chart) ArrangeContext(ctx context.Context) error {
	var w walk
	longest := min(longestRow, 100_000*longestRow/max(1, c.Seats())) // lower in a huge chart: see longestRow
	for i := range c.Sections {
		for j := range c.Sections[i].Rows {
			if seats := c.Sections[i].Rows[j].Seats; len(seats) > 2 && len(seats) <= longest {
				// Repeat until the order is stable, so that a second call changes nothing.
				for ctx.Err() == nil && w.load(seats) && w.improve() {
					w.apply(seats)
				}
			}
		}
	}
	return ctx.Err()
}

// A walk finds the best order of one row's seats. It links neighbouring seats into chains, and joins the chains into one path. A
// seat is its index in the row's current order.
type walk struct {
	neighbourhood
	links [][2]int // each seat's neighbours in its chain, or noSeat
	ends  []int    // for a seat at one end of a chain: the seat at the other end
	order []int    // the best order found
	seats []Seat
}

// load reports whether another order could be better than the row's current one.
func (w *walk) load(seats []Seat) bool {
	if !w.locate(seats) || straight(w.at) {
		return false
	}
	w.findPairs()
	return w.medianGap > 0 && w.gaps(nil) > 0
}

// improve reports whether it found an order with fewer gaps or, in a straight row, with as many and a shorter path.
func (w *walk) improve() bool {
	w.chain()
	w.joinChains()
	before, after := w.gaps(nil), w.gaps(w.order)
	if after != before {
		return after < before
	}
	found := make([]Point, len(w.order))
	for k, i := range w.order {
		found[k] = w.at[i]
	}
	return straight(found) && length(found) < length(w.at)
}

func (w *walk) apply(seats []Seat) {
	w.seats = append(w.seats[:0], seats...)
	for k, i := range w.order {
		seats[k] = w.seats[i]
	}
}

// gaps counts the seats that do not sit beside the seat before them. A nil order is the row's current one.
func (w *walk) gaps(order []int) (n int) {
	for k := 1; k < len(w.at); k++ {
		i := k - 1
		j := k
		if order != nil {
			i, j = order[k-1], order[k]
		}
		if !w.touch(i, j) {
			n++
		}
	}
	return n
}

func length(path []Point) (sum float64) {
	for i := 1; i < len(path); i++ {
		sum += path[i-1].distance(path[i])
	}
	return sum
}
