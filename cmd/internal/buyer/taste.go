package buyer

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
)

// A taste is a random preference that a whole crowd shares, so that its buyers compete for the same seats, as real buyers do.

// SectionTaste describes where buyers like to sit: some sections more than others, near the front,
// near the middle of a row, and all of a party side by side.
type SectionTaste struct {
	sections []likedSection
	sum      float64 // of all sections' weights
}

type likedSection struct {
	weight float64
	rows   []Row // front first
}

// fashionFor is how long a section stays in fashion, during which it attracts a share of all buyers on top of its weight.
const fashionFor = 45 * time.Second

var categoryPull = map[string]float64{"premium": 3, "side": 1.6, "corner": 1.2, "end": 1}

func NewSectionTaste(x *chart.Index) *SectionTaste {
	t := &SectionTaste{}
	for first := uint32(0); int(first) < x.Len(); {
		_, end, ok := x.SectionRange(x.Section(first))
		if !ok {
			break
		}
		pull := max(categoryPull[x.Category(first)], 0.5) // an unknown category has a pull of 0.5
		t.sections = append(t.sections, likedSection{weight: float64(end-first) * pull, rows: rowsBetween(x, first, end)})
		first = end
	}

	// Some sections are simply better known. Their factors are the same in every run.
	for i := range t.sections {
		seeded := rand.New(rand.NewPCG(uint64(i), 7))
		t.sections[i].weight *= 0.5 + 1.5*seeded.Float64()
		t.sum += t.sections[i].weight
	}
	return t
}

func rowsBetween(x *chart.Index, first, end uint32) (rows []Row) {
	for first < end {
		_, rowEnd := x.RowRange(first)
		rows = append(rows, Row{int(first), int(rowEnd)})
		first = rowEnd
	}
	return rows
}

func (t *SectionTaste) section(rng *rand.Rand, now time.Time) *likedSection {
	const followsFashion = 0.15
	if rng.Float64() < followsFashion {
		// A multiplicative hash of the current period picks the section in fashion.
		turn := uint64(now.UnixNano() / int64(fashionFor))
		return &t.sections[turn*2654435761%uint64(len(t.sections))]
	}

	at := rng.Float64() * t.sum
	for i := range t.sections {
		at -= t.sections[i].weight
		if at < 0 {
			return &t.sections[i]
		}
	}
	return &t.sections[0]
}

// Choose finds free seats side by side, or returns nil if no seats that the buyers like are free.
func (t *SectionTaste) Choose(rng *rand.Rand, now time.Time, m Map, party int) []int {
	const sectionsTried, rowsTried = 6, 5
	for range sectionsTried {
		s := t.section(rng, now)
		for range rowsTried {
			front := min(rng.Float64(), rng.Float64()) // the lower of two draws favours the front rows
			if seats := m.sideBySide(rng, s.rows[int(front*float64(len(s.rows)))], party); seats != nil {
				return seats
			}
		}
	}
	return nil
}

// RowTaste describes buyers who agree on which rows are best: those near the chart's focal point, and in expensive categories.
type RowTaste struct {
	Rows   []Row    // by rank, the most wanted first
	RankOf []uint16 // maps a seat's number to the rank of its row
}

// ZipfShift flattens Zipf's law: rank r is drawn with a probability proportional to 1/(r + ZipfShift), so that not everybody wants the
// first row.
const ZipfShift = 20

func NewRowTaste(x *chart.Index) RowTaste {
	t := RowTaste{Rows: rowsBetween(x, 0, uint32(x.Len())), RankOf: make([]uint16, x.Len())}

	// Rank the rows by the distance of their middle seat from the focal point. An attractive category shortens the distance.
	var focus chart.Point
	if points := x.Chart().FocalPoints; len(points) > 0 {
		focus = points[0]
	}
	distance := func(r Row) float64 {
		s := x.Seat(uint32((r.From + r.To) / 2))
		if s.X == nil || s.Y == nil {
			return float64(r.From) // without coordinates, the chart's order decides
		}
		return math.Hypot(*s.X-focus.X, *s.Y-focus.Y) / max(categoryPull[s.Category], 1)
	}
	slices.SortStableFunc(t.Rows, func(a, b Row) int { return cmp.Compare(distance(a), distance(b)) })
	for rank, r := range t.Rows {
		for i := r.From; i < r.To; i++ {
			t.RankOf[i] = uint16(rank)
		}
	}
	return t
}

func (t *RowTaste) DrawRank(rng *rand.Rand) int {
	n := float64(len(t.Rows))

	// Invert the cumulative distribution of 1/(r + ZipfShift).
	r := ZipfShift*math.Pow((n+ZipfShift)/ZipfShift, rng.Float64()) - ZipfShift
	return min(int(r), len(t.Rows)-1)
}

// Room returns the longest run of free seats in each row, by rank.
func (t *RowTaste) Room(m Map) []uint8 {
	room := make([]uint8, len(t.Rows))
	for rank, r := range t.Rows {
		room[rank] = m.LongestRun(r)
	}
	return room
}

// Choose finds free seats side by side, preferably in a row that want accepts. room is the result of Room.
// Choose returns nil if no row has room for the party.
func (t *RowTaste) Choose(rng *rand.Rand, m Map, room []uint8, party int, want func(Row) bool) []int {
	const draws = 8
	rank := 0
	for range draws {
		rank = t.DrawRank(rng)
		if int(room[rank]) >= party && want(t.Rows[rank]) {
			return m.sideBySide(rng, t.Rows[rank], party)
		}
	}

	// Take the next row that has room, whether or not want accepts it.
	for d := range t.Rows {
		if at := (rank + d) % len(t.Rows); int(room[at]) >= party {
			return m.sideBySide(rng, t.Rows[at], party)
		}
	}
	return nil
}

// ChooseAnywhere finds free seats side by side for buyers who like all seats alike. It returns nil if a few random rows have none.
func ChooseAnywhere(rng *rand.Rand, x *chart.Index, m Map, party int) (seats []int) {
	const draws = 16
	for i := 0; i < draws && seats == nil; i++ {
		from, to := x.RowRange(uint32(rng.IntN(x.Len())))
		start := int(from) + rng.IntN(int(to-from)) // the search begins at a random seat of the row
		seats = m.firstFree(Row{start, int(to)}, party)
	}
	return seats
}

// ChoosePair returns the first seat of a free pair, or -1. seats is the size of m. A buyer chooses among the earliest few pairs,
// so that buyers compete, and widens the choice with each refusal.
func (b *Buyer) ChoosePair(m Map, seats int) int {
	skip := rand.IntN(64 << min(b.Refusals, 10))
	found := -1
	for seat := 0; seat+1 < seats && skip >= 0; seat += 2 {
		if m.Free(seat, 2) {
			found = seat
			skip--
		}
	}
	return found
}
