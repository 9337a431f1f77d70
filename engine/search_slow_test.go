//go:build slow

package engine_test

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

// realCharts returns charts of real venues, as their ticket shops drew them. USHER_CHARTS can name a
// directory with more.
func realCharts(t *testing.T) map[string]*chart.Chart {
	t.Helper()
	documents := map[string][]byte{"metalist.csv": sample.Metalist}
	files := []string{"../transport/charts/testdata/seatsio-sampleChart.json", "../transport/charts/testdata/stadium-dirty.pretix.json"}
	if more := os.Getenv("USHER_CHARTS"); more != "" {
		found, _ := filepath.Glob(filepath.Join(more, "*.*"))
		files = append(files, found...)
	}
	for _, f := range files {
		data := must(os.ReadFile(f))(t)
		documents[filepath.Base(f)] = data
	}
	// Some seats in this file share an id.
	n := 0
	documents["stadium-dirty.pretix.json"] = regexp.MustCompile(`"seat_guid": *"[^"]*"`).ReplaceAllFunc(documents["stadium-dirty.pretix.json"], func([]byte) []byte {
		n++
		return fmt.Appendf(nil, `"seat_guid":"%d"`, n)
	})
	all := map[string]*chart.Chart{}
	for name, data := range documents {
		read, err := charts.ReadWith(t.Context(), data, charts.Options{AllowDuplicateSeats: true})
		if err != nil {
			t.Fatalf("%s: %.300v", name, err)
		}
		c := read.Chart
		for every := c.Seats()/10_000 + 1; every > 1; every = 1 { // of the largest charts only some sections, which is enough
			n := 0
			c.Sections = slices.DeleteFunc(c.Sections, func(chart.Section) bool { n++; return n%every != 0 })
		}
		all[name] = c
	}
	return all
}

// TestBestOfRealChartsTouches sells out real charts in groups of two, three and four. The seats of each
// group are adjacent by their positions, and at the end no group of that size is left. The order of the
// seats in the file does not matter.
func TestBestOfRealChartsTouches(t *testing.T) {
	t.Parallel()
	for name, c := range realCharts(t) {
		t.Run(name, func(t *testing.T) {
			for _, order := range []struct {
				name    string
				compare func(a, b chart.Seat) int
			}{
				{"in their order", func(a, b chart.Seat) int { return 0 }},
				{"sorted as text", func(a, b chart.Seat) int { return strings.Compare(a.Number, b.Number) }},
				{"odd numbers first", oddFirst},
			} {
				for i := range c.Sections {
					for j := range c.Sections[i].Rows {
						slices.SortStableFunc(c.Sections[i].Rows[j].Seats, order.compare)
					}
				}
				c.Arrange()
				x := chart.NewIndex(c)
				plan := must(seating.DecodePlan(catalog.FloorPlan(x).Encode()))(t)
				house := &soldHouse{Index: x, plan: plan, touch: newAdjacency(x)}
				for n := 2; n <= 4; n++ {
					groups, left := house.sellOut(t, n)
					t.Logf("%s: %d seats, %d groups of %d, %d seats left", order.name, x.Len(), groups, n, left)
				}
			}
		})
	}
}

func oddFirst(a, b chart.Seat) int {
	m, _ := strconv.Atoi(a.Number)
	n, _ := strconv.Atoi(b.Number)
	return cmp.Or(n%2-m%2, m-n)
}

type soldHouse struct {
	*chart.Index
	plan  *seating.Plan
	touch *adjacency
}

// sellOut sells groups of n seats until none are left. It returns the number of groups and of remaining
// seats.
func (h *soldHouse) sellOut(t *testing.T, n int) (groups, left int) {
	free := make([]uint64, (h.Len()+63)/64)
	isFree := func(i uint32) bool { return free[i/64]>>(i%64)&1 == 1 }
	for i := range uint32(h.Len()) {
		if s := h.Seat(i); !s.Accessible && !s.Companion {
			free[i/64] |= 1 << (i % 64)
		}
	}
	for ; ; groups++ {
		seats, ok := h.plan.FindBest(&seating.Best{Quantity: uint16(n)}, free, seating.OrphansAllow, nil)
		if !ok {
			break
		}
		if !h.touch.formChain(seats) {
			t.Errorf("%s do not touch", h.name(seats))
		}
		for _, i := range seats {
			free[i/64] &^= 1 << (i % 64)
		}
	}
	for i := range uint32(h.Len()) {
		if !isFree(i) {
			continue
		}
		left++
		if seats := h.touch.chain([]uint32{i}, n, isFree); seats != nil {
			t.Errorf("%s touch, and are left", h.name(seats))
		}
	}
	return groups, left
}

func (h *soldHouse) name(seats []uint32) string {
	var numbers []string
	for _, i := range seats {
		numbers = append(numbers, h.Seat(i).Number)
	}
	return fmt.Sprintf("section %s, row %s: %s", h.Section(seats[0]), h.Row(seats[0]), strings.Join(numbers, ", "))
}

// adjacency knows which seats of a row are adjacent. It uses only their positions, and shares no code with the
// program.
type adjacency struct{ beside [][]uint32 }

func newAdjacency(x *chart.Index) *adjacency {
	t := &adjacency{make([][]uint32, x.Len())}
	for from := uint32(0); from < uint32(x.Len()); {
		_, to := x.RowRange(from)
		t.row(x, from, to)
		from = to
	}
	return t
}

// row finds the adjacent seats among from…to-1: two seats whose distance is close to the usual one in this
// row, with no seat between them.
func (t *adjacency) row(x *chart.Index, from, to uint32) {
	away := func(i, j uint32) float64 {
		a, b := x.Seat(i), x.Seat(j)
		return math.Hypot(*a.X-*b.X, *a.Y-*b.Y)
	}
	var closest []float64
	for i := from; i < to; i++ {
		d := math.Inf(1)
		for j := from; j < to; j++ {
			if j != i {
				d = min(d, away(i, j))
			}
		}
		closest = append(closest, d)
	}
	slices.Sort(closest)
	usual := closest[len(closest)/2]
	near := make(map[uint32][]uint32, to-from)
	for i := from; i < to; i++ {
		for j := from; j < to; j++ {
			if i != j && away(i, j) <= 1.5*usual {
				near[i] = append(near[i], j)
			}
		}
	}
	between := func(i, j uint32) bool {
		return slices.ContainsFunc(near[i], func(k uint32) bool { return k != j && max(away(i, k), away(k, j)) < 0.99*away(i, j) })
	}
	// If a row has several lines, some seats are behind others. Of two neighbours at right angles the
	// closer one is beside the seat. If both are equally close, it is the one to the left or right.
	behind := func(i, j uint32) bool {
		return slices.ContainsFunc(near[i], func(k uint32) bool {
			ax := *x.Seat(j).X - *x.Seat(i).X
			ay := *x.Seat(j).Y - *x.Seat(i).Y
			bx := *x.Seat(k).X - *x.Seat(i).X
			by := *x.Seat(k).Y - *x.Seat(i).Y
			a, b := math.Hypot(ax, ay), math.Hypot(bx, by)
			return math.Abs(ax*bx+ay*by) < 0.5*a*b && (b < 0.9*a || b < 1.1*a && math.Abs(by) < 0.9*math.Abs(ay))
		})
	}
	for i := from; i < to; i++ {
		for _, j := range near[i] {
			if !between(i, j) && !(behind(i, j) && behind(j, i)) {
				t.beside[i] = append(t.beside[i], j)
			}
		}
	}
}

// formChain reports whether the seats form a chain in which each is adjacent to the next.
func (t *adjacency) formChain(seats []uint32) bool {
	return slices.ContainsFunc(seats, func(first uint32) bool {
		return t.chain([]uint32{first}, len(seats), func(i uint32) bool { return slices.Contains(seats, i) }) != nil
	})
}

// chain extends the chain begun to n seats, or returns nil. may reports whether it can use a seat.
func (t *adjacency) chain(begun []uint32, n int, may func(uint32) bool) []uint32 {
	if len(begun) == n {
		return begun
	}
	for _, next := range t.beside[begun[len(begun)-1]] {
		if may(next) && !slices.Contains(begun, next) {
			if all := t.chain(append(slices.Clone(begun), next), n, may); all != nil {
				return all
			}
		}
	}
	return nil
}
