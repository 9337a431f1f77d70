package chart

import (
	"cmp"
	"math"
	"slices"
)

const noSeat = -1

func (w *walk) chain() {
	w.links = w.links[:0]
	w.ends = w.ends[:0]
	for i := range w.at {
		w.links, w.ends = append(w.links, [2]int{noSeat, noSeat}), append(w.ends, i)
	}
	for _, p := range w.pairs {
		bothAreEnds := w.links[p.a][1] == noSeat && w.links[p.b][1] == noSeat
		closesLoop := w.ends[p.a] == p.b
		if bothAreEnds && !closesLoop && !w.turnsBack(p.a, p.b) {
			w.link(p.a, p.b)
		}
	}
}

func (w *walk) link(a, b int) {
	w.addNeighbour(a, b)
	w.addNeighbour(b, a)
	first, last := w.ends[a], w.ends[b]
	w.ends[first] = last
	w.ends[last] = first
}

func (w *walk) addNeighbour(seat, neighbour int) {
	if w.links[seat][0] == noSeat {
		w.links[seat][0] = neighbour
	} else {
		w.links[seat][1] = neighbour
	}
}

// turnsBack reports whether joining two chains at a and b would run back alongside the first, as with strips one behind the other.
func (w *walk) turnsBack(a, b int) bool {
	before := w.links[a][0]
	after := w.links[b][0]
	if before == noSeat || after == noSeat {
		return false
	}
	out := w.at[before].to(w.at[a])
	in := w.at[b].to(w.at[after])
	const sharp = -0.7 // the cosine of 135°
	return out.dot(in) < sharp*math.Sqrt(out.dot(out)*in.dot(in))
}

// joinChains starts at one end of the row, and continues each time with the closest remaining chain. The result keeps the row's
// direction.
func (w *walk) joinChains() {
	var ends []int
	for i := range w.at {
		if w.links[i][1] == noSeat {
			ends = append(ends, i)
		}
	}

	first, last := w.farthest(ends)
	w.order = w.follow(first, ends)
	if other := w.follow(last, ends); w.total(other) < w.total(w.order) {
		w.order = other
	}

	if runsBackwards(w.order) {
		slices.Reverse(w.order)
	}
}

// runsBackwards reports whether a path runs against the row's current order. The majority of its steps decides, and in a tie its ends do.
func runsBackwards(order []int) bool {
	rising := 0
	for k := 1; k < len(order); k++ {
		rising += cmp.Compare(order[k], order[k-1])
	}
	if rising != 0 {
		return rising < 0
	}
	return order[0] > order[len(order)-1]
}

func (w *walk) farthest(seats []int) (first, last int) {
	away := -1.0
	for n, i := range seats {
		for _, j := range seats[n:] {
			if d := w.at[i].square(w.at[j]); d > away {
				first = i
				last = j
				away = d
			}
		}
	}
	return first, last
}

func (w *walk) follow(seat int, ends []int) []int {
	order := make([]int, 0, len(w.at))
	left := slices.Clone(ends)
	for {
		end := w.ends[seat]
		order = w.appendChain(order, seat)
		left = slices.DeleteFunc(left, func(i int) bool { return i == seat || i == end })
		if len(left) == 0 {
			return order
		}
		seat = w.next(end, left)
	}
}

func (w *walk) appendChain(order []int, start int) []int {
	previous := noSeat
	for seat := start; seat != noSeat; {
		order = append(order, seat)

		next := w.links[seat][0]
		if next == previous {
			next = w.links[seat][1]
		}
		previous = seat
		seat = next
	}
	return order
}

// next returns the seat in left that is closest to end, preferring those from which the path does not turn back.
func (w *walk) next(end int, left []int) int {
	best := left[0]
	bestDistance := math.Inf(1)
	bestTurnsBack := true
	for _, i := range left {
		away := w.at[end].square(w.at[i])
		if !bestTurnsBack && away >= bestDistance {
			continue // saves the cost of turnsBack
		}
		back := w.turnsBack(end, i)
		isCloser := back == bestTurnsBack && away < bestDistance
		avoidsTurningBack := !back && bestTurnsBack
		if isCloser || avoidsTurningBack {
			best = i
			bestDistance = away
			bestTurnsBack = back
		}
	}
	return best
}

func (w *walk) total(order []int) (sum float64) {
	for k := 1; k < len(order); k++ {
		sum += w.at[order[k-1]].distance(w.at[order[k]])
	}
	return sum
}
