package chart

import "context"

// longestRow bounds Arrange, whose work is quadratic in a row's length. Above 100,000 seats the limit falls, so that the worst
// chart takes only seconds.
const longestRow = 1000

// Arrange sorts the seats of each row into their physical order, since imported lists often have another, such as odd numbers first.
//
// An order that already leads along the row stays, whatever the row's shape and direction. It changes only if that brings more
// neighbours together or, in a straight row, shortens the path. A row drawn as several strips, one behind another, is ordered
// strip by strip. Rows with a seat without coordinates, or with more than 1,000 seats, keep their order.
//
// The result depends on the chart alone, and a second call changes nothing.
func (c *Chart) Arrange() { _ = c.ArrangeContext(context.Background()) }

// ArrangeContext is like Arrange, but stops when ctx ends, and returns its error.
func (c *Chart) ArrangeContext(ctx context.Context) error {
	var w walk
	longest := min(longestRow, 100_000*longestRow/max(1, c.Seats()))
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
	order []int
	seats []Seat
}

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

// gaps counts consecutive seats that are not neighbours. A nil order is the current one.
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
