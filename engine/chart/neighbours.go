package chart

import (
	"cmp"
	"math"
	"slices"
)

// maxGap is the largest distance between neighbours, in usual gaps. A missing seat doubles the distance.
const maxGap = 1.5

// neighbourhood finds which seats of one row are neighbours, from their coordinates alone. Its memory is reused for the next row.
type neighbourhood struct {
	at        []Point
	medianGap float64 // the median distance from a seat to its closest one; 0 if all are at one point
	closest   []float64
	pairs     []pair // all pairs of neighbours, the closest first
	around    []pair
	isPair    map[[2]int]bool
}

// pair is two seats that sit beside each other, a < b.
type pair struct {
	a, b     int
	distance int // in tenths of medianGap
	slant    int // 0 for a pair drawn side by side, 1 for one above the other
}

// locate loads a row into h.at. It returns false if a seat has no coordinates.
func (h *neighbourhood) locate(seats []Seat) bool {
	h.at = h.at[:0]
	for i := range seats {
		if seats[i].X == nil || seats[i].Y == nil {
			return false
		}
		h.at = append(h.at, Point{Round(*seats[i].X), Round(*seats[i].Y)})
	}
	return true
}

func (h *neighbourhood) findPairs() {
	h.measure()
	h.pairs = h.pairs[:0]
	if h.medianGap > 0 {
		for i := range h.at {
			h.addPairsOf(i)
		}
	}
	slices.SortFunc(h.pairs, pair.compare)
	h.pairs = slices.Compact(h.pairs)
	if h.isPair == nil {
		h.isPair = map[[2]int]bool{}
	}
	clear(h.isPair)
	for _, p := range h.pairs {
		h.isPair[[2]int{p.a, p.b}] = true
	}
}

func (h *neighbourhood) measure() {
	h.closest = h.closest[:0]
	for range h.at {
		h.closest = append(h.closest, math.Inf(1))
	}
	for i := range h.at {
		for j := range i {
			if d := h.at[i].square(h.at[j]); d > 0 {
				h.closest[i], h.closest[j] = min(h.closest[i], d), min(h.closest[j], d)
			}
		}
	}
	slices.Sort(h.closest)
	h.medianGap = math.Sqrt(h.closest[len(h.closest)/2])
	if math.IsInf(h.medianGap, 1) {
		h.medianGap = 0
	}
}

// addPairsOf allows for rows that are drawn as several strips: of two seats at about a right angle from i, only the clearly
// closer one is beside i. At the corner of a horseshoe the farther one is a neighbour too, and its own call adds the pair.
func (h *neighbourhood) addPairsOf(i int) {
	h.collectAround(i)

	for _, p := range h.around {
		rulesOut := func(q pair) bool { return 10*q.distance < 9*p.distance && h.across(i, p.other(i), q.other(i)) }
		if !slices.ContainsFunc(h.around, rulesOut) {
			h.pairs = append(h.pairs, p)
		}
	}
}

func (h *neighbourhood) collectAround(i int) {
	h.around = h.around[:0]
	reach := maxGap * h.medianGap
	for j := range h.at {
		if square := h.at[i].square(h.at[j]); square <= reach*reach && j != i {
			p := pair{a: min(i, j), b: max(i, j), distance: int(math.Round(10 * math.Sqrt(square) / h.medianGap))}
			if to := h.at[i].to(h.at[j]); math.Abs(to.Y) > math.Abs(to.X) {
				p.slant = 1
			}
			h.insertAround(p)
		}
	}
}

// insertAround keeps only the closest pairs, because sorting all would be slow if many seats share a position.
func (h *neighbourhood) insertAround(p pair) {
	const maxAround = 8 // a seat in a grid has eight others around it
	if len(h.around) == maxAround {
		if p.compare(h.around[maxAround-1]) >= 0 {
			return
		}
		h.around = h.around[:maxAround-1]
	}
	at, _ := slices.BinarySearchFunc(h.around, p, pair.compare)
	h.around = slices.Insert(h.around, at, p)
}

func (p pair) other(i int) int { return p.a + p.b - i }

func (p pair) compare(q pair) int {
	return cmp.Or(cmp.Compare(p.distance, q.distance), cmp.Compare(p.slant, q.slant), cmp.Compare(p.b-p.a, q.b-q.a), cmp.Compare(p.a, q.a))
}

func (h *neighbourhood) across(i, j, k int) bool {
	p, q := h.at[i].to(h.at[j]), h.at[i].to(h.at[k])
	return math.Abs(p.dot(q)) < 0.5*math.Sqrt(p.dot(p)*q.dot(q))
}

func (h *neighbourhood) touch(i, j int) bool { return h.isPair[[2]int{min(i, j), max(i, j)}] }

// straight reports whether every step advances within 45° of the direction from the path's first point to its last.
func straight(path []Point) bool {
	ahead := path[0].to(path[len(path)-1])
	for i := 1; i < len(path); i++ {
		step := path[i-1].to(path[i])
		if forward := ahead.dot(step); forward <= 0 || math.Abs(ahead.cross(step)) > forward {
			return false
		}
	}
	return true
}

// Arithmetic on points gives the same results on every machine: the conversion to float64 rounds each product, so that
// no CPU fuses it with the addition.

func (p Point) to(q Point) Point         { return Point{q.X - p.X, q.Y - p.Y} }
func (p Point) dot(q Point) float64      { return float64(p.X*q.X) + float64(p.Y*q.Y) }
func (p Point) cross(q Point) float64    { return float64(p.X*q.Y) - float64(p.Y*q.X) }
func (p Point) distance(q Point) float64 { return math.Sqrt(p.square(q)) }

func (p Point) square(q Point) float64 {
	dx := q.X - p.X
	dy := q.Y - p.Y
	return float64(dx*dx) + float64(dy*dy)
}
