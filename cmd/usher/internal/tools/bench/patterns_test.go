//go:build slow

package bench

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

func testHouse(t *testing.T) *rankedStadium {
	t.Helper()
	c, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		t.Fatal(err)
	}
	x := chart.NewIndex(c)
	return &rankedStadium{&stage{Index: x}, buyer.NewRowTaste(x)}
}

// emptyView returns the map before the sale begins.
func emptyView(h *rankedStadium) *boardView {
	m := &engine.SeatMap{Seats: h.Index.Len(), Packed: make([]byte, (h.Index.Len()+3)/4), Chart: h.Index}
	v := &boardView{seats: m}
	for _, r := range h.Rows {
		v.room = append(v.room, buyer.Map(m.Packed).LongestRun(r))
	}
	return v
}

func take(v *boardView, h *rankedStadium, seats ...int) {
	for _, i := range seats {
		v.seats.Packed[i/4] |= 2 << (2 * (i % 4))
		v.room[h.RankOf[i]] = buyer.Map(v.seats.Packed).LongestRun(h.Rows[h.RankOf[i]])
	}
}

func near(t *testing.T, what string, got, want, within float64) {
	t.Helper()
	if math.Abs(got-want) > within {
		t.Errorf("%s: %.4f, want %.4f ± %v", what, got, want, within)
	}
}

func partyOf(rng *rand.Rand) int {
	return int((&buyer.Habits{Parties: buyer.UsualParties}).New(rng).Party)
}

// Parties have the sizes that --help states.
func TestPatternParties(t *testing.T) {
	const n = 200_000
	rng := rand.New(rand.NewPCG(1, 2))
	var count [5]float64
	for range n {
		count[partyOf(rng)]++
	}
	for size, want := range []float64{0, 0.2, 0.5, 0.1, 0.2} {
		near(t, "share", count[size]/n, want, 0.005)
	}
}

// Every seat is in one row. The best rows are premium ones. Rows are drawn by Zipf's law,
// flattened for the best rows.
func TestPatternRows(t *testing.T) {
	h := testHouse(t)
	seen := 0
	for rank, r := range h.Rows {
		for i := r.From; i < r.To; i++ {
			if int(h.RankOf[i]) != rank {
				t.Fatalf("seat %d of row %d is said to be in row %d", i, rank, h.RankOf[i])
			}
			seen++
		}
	}
	if seen != 39_616 || len(h.Rows) != 1_453 {
		t.Fatalf("%d seats in %d rows", seen, len(h.Rows))
	}
	for _, r := range h.Rows[:20] {
		if c := h.Index.Category(uint32(r.From)); c != "premium" {
			t.Errorf("one of the best rows is %s", c)
		}
	}
	const n = 400_000
	drawn := make([]float64, len(h.Rows))
	rng := rand.New(rand.NewPCG(3, 4))
	for range n {
		drawn[h.DrawRank(rng)]++
	}
	sum := 0.0
	first := 0.0
	for rank := range drawn {
		sum += 1 / float64(rank+buyer.ZipfShift)
	}
	for rank := range 100 {
		first += drawn[rank] / n
	}
	near(t, "the first hundred", first, math.Log(120.0/20)/math.Log(1473.0/20), 0.005)
	near(t, "the first row", drawn[0]/n, 1/float64(buyer.ZipfShift)/sum, 0.002)
	if slices.Min(drawn) == 0 {
		t.Error("a row is never drawn")
	}
}

// A flashBuyer's seats are free on the map and side by side in one row, and are found as long as a row has room for the party.
func TestPatternChoice(t *testing.T) {
	h := testHouse(t)
	v := emptyView(h)
	rng := rand.New(rand.NewPCG(5, 6))
	for seats, i := 0, 0; ; i++ {
		party := partyOf(rng)
		at := h.Choose(rng, v.seats.Packed, v.room, party, anyRow)
		if at == nil {
			if longest := slices.Max(v.room); int(longest) >= party {
				t.Fatalf("no seats for %d, though a row has %d", party, longest)
			}
			if party == 1 {
				t.Logf("%d buyers took %d seats, and nothing was left", i, seats)
				break
			}
			continue
		}
		if len(at) != party || at[len(at)-1]-at[0] != party-1 || h.RankOf[at[0]] != h.RankOf[at[party-1]] || !buyer.Map(v.seats.Packed).Free(at[0], party) {
			t.Fatalf("%v for %d", at, party)
		}
		take(v, h, at...)
		seats += party
	}
}

// Unwanted rows are chosen only if the draws find no others.
func TestPatternChoiceWants(t *testing.T) {
	h := testHouse(t)
	v := emptyView(h)
	rng := rand.New(rand.NewPCG(7, 8))
	dear := func(r buyer.Row) bool { return h.Index.Category(uint32(r.From)) == "premium" }
	not := 0
	for range 1000 {
		if at := h.Choose(rng, v.seats.Packed, v.room, 2, dear); h.Index.Category(uint32(at[0])) != "premium" {
			not++
		}
	}
	if not > 100 {
		t.Errorf("%d of 1000 are where they would not go", not)
	}
	if h.Choose(rng, v.seats.Packed, v.room, 2, func(buyer.Row) bool { return false }) == nil {
		t.Error("whoever likes nothing stays without")
	}
}

// The board updates its map by changes. The map must stay equal to one that is read as a whole.
func TestPatternBoard(t *testing.T) {
	ctx := context.Background()
	e, err := engine.Open(ctx, engine.Config{Dir: t.TempDir(), Groups: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	}()
	h, err := newStadium(ctx, e)
	if err != nil {
		t.Fatal(err)
	}
	cmd := &PatternsCmd{Inside: 1, Clients: 1}
	s, err := h.open(ctx, cmd, cmd.saleKinds()[0], newAdmissions())
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(9, 10))
	for round := range 20 {
		var version uint64
		for range 30 {
			v := s.board.view.Load()
			at := h.Choose(rng, v.seats.Packed, v.room, 1+rng.IntN(4), anyRow)
			held, err := e.Hold(ctx, engine.HoldRequest{EventID: s.event.ID, SeatIDs: buyer.SeatIDs(h.Index, at), HolderID: "x"})
			if err == nil {
				version = held.Version
			} else if !errors.Is(err, engine.ErrSeatsUnavailable) {
				t.Fatal(err)
			}
		}
		v, err := s.board.look(ctx, version)
		if err != nil {
			t.Fatal(err)
		}
		whole, err := s.board.first(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if v.seats.Version != whole.seats.Version || !slices.Equal(v.seats.Packed, whole.seats.Packed) || !slices.Equal(v.room, whole.room) {
			t.Fatalf("round %d: the board's map is not the engine's", round)
		}
	}
}

func TestAdmissions(t *testing.T) {
	g := newAdmissions()
	token := g.enter("e", "ada")
	ask := func(event, holder, token string) error { return g.Admitted(context.Background(), event, holder, token) }
	if err := ask("e", "ada", token); err != nil {
		t.Error(err)
	}
	for what, err := range map[string]error{
		"another holder": ask("e", "bob", token), "another event": ask("f", "ada", token),
		"a forged token": ask("e", "ada", strings.Repeat("0", 64)), "another key": ask("e", "ada", newAdmissions().enter("e", "ada")),
	} {
		if !errors.Is(err, engine.ErrAdmissionInvalid) {
			t.Errorf("%s: %v", what, err)
		}
	}
	g.leave("e", "ada")
	if err := ask("e", "ada", token); !errors.Is(err, engine.ErrAdmissionInvalid) {
		t.Errorf("after leaving: %v", err)
	}
}

// The report has the medians of the measured results, and the sums of the faults. One fault
// makes the command fail.
func TestPatternsReport(t *testing.T) {
	cmd := &PatternsCmd{Over: time.Second, Rounds: 3}
	sale := func(attempts, seated, first int64) patternRow {
		return rowOf(totals{Attempts: attempts, AttemptsPerSecond: float64(attempts)}, visits{buyers: 100, seated: seated, firstTry: first})
	}
	kinds := cmd.saleKinds()
	held := make([][]patternRow, len(kinds))
	for i := range held {
		held[i] = []patternRow{sale(300, 60, 50), sale(200, 90, 50), sale(250, 80, 50)}
	}
	held[1] = []patternRow{sale(100, 95, 90), sale(100, 95, 90), sale(100, 95, 90)}
	held[6] = []patternRow{sale(175, 90, 80), sale(175, 90, 80), sale(175, 90, 80)}
	r := cmd.sumUp(testHouse(t), kinds, held)
	if d := r.Patterns[0]; d.AttemptsPerBuyer != 2.5 || d.Conversion != 0.8 || d.AttemptsPerSecond != 250 || d.GaveUp != 20 {
		t.Errorf("%+v", d)
	}
	if r.FanOut != 0.15 || r.FanOutFirst != 0.4 || r.HeatRetries != 0.5 || r.HeatAdds != 0.1 {
		t.Errorf("fan-out %v %v, heat %v %v", r.FanOut, r.FanOutFirst, r.HeatRetries, r.HeatAdds)
	}
	if err := r.Verdict(); err != nil {
		t.Error(err)
	}
	held[4][2].DoubleAllocations = 1
	if err := cmd.sumUp(testHouse(t), kinds, held).Verdict(); err == nil || !strings.Contains(err.Error(), "queue: 1 seat") {
		t.Errorf("a seat sold twice: %v", err)
	}
	held[4][2].DoubleAllocations = 0
	held[5][0].LostGrants = 2
	if err := cmd.sumUp(testHouse(t), kinds, held).Verdict(); err == nil {
		t.Error("two seats that the map knows nothing of are no error")
	}
}
