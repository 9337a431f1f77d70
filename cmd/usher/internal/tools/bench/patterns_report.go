package bench

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

// patternsReport holds the medians of all rounds, and the sums of all faults.
type patternsReport struct {
	Bench    string       `json:"bench"`
	Patterns []patternRow `json:"patterns,omitempty"`
	// FanOut is the conversion that buyers gain by accepting substitutes: that of skip_locked minus that of direct.
	FanOut float64 `json:"fan_out_adds_conversion"`
	// FanOutFirst is the same for the first attempt of each buyer.
	FanOutFirst float64 `json:"fan_out_adds_first_try"`
	// Heat holds the sales without and with the heat map. It is empty with --over 0s.
	Heat        []patternRow `json:"heat,omitempty"`
	HeatRetries float64      `json:"heat_takes_retries,omitempty"` // share of the attempts after the first that heat avoids
	HeatAdds    float64      `json:"heat_adds_conversion,omitempty"`
	// Maps holds the sales of --map-every, which replace all others.
	Maps []patternRow `json:"maps,omitempty"`

	PatternsCmd
	Seats   int     `json:"seats"`
	StaleMS float64 `json:"stale_ms"`
	OverS   float64 `json:"over_s"`
	ThinkS  float64 `json:"think_s"`
}

type patternRow struct {
	Pattern           string  `json:"pattern"`
	AttemptsPerSecond float64 `json:"attempts_per_second"`
	P50               float64 `json:"p50_ms"` // of an attempt, won or lost
	P99               float64 `json:"p99_ms"`
	GrantedP50        float64 `json:"granted_p50_ms"` // of granted attempts: refusals often come from memory
	GrantedP99        float64 `json:"granted_p99_ms"`
	Conversion        float64 `json:"conversion"` // share of buyers who leave with seats
	FirstTry          float64 `json:"first_try"`  // share of buyers who got seats with the first attempt
	AttemptsPerBuyer  float64 `json:"attempts_per_buyer"`
	Refused           float64 `json:"refused"` // share of attempts
	SeatsSold         float64 `json:"seats_sold"`
	Substituted       float64 `json:"substituted"`   // buyers who left with other seats than they wanted
	GaveUp            float64 `json:"gave_up"`       // buyers who were refused too often
	FoundNothing      float64 `json:"found_nothing"` // buyers who saw no room for their party
	LeasesLost        float64 `json:"leases_lost"`
	Duration          float64 `json:"duration_s"`
	Audit
}

func rowOf(t totals, v visits) patternRow {
	return patternRow{
		AttemptsPerSecond: t.AttemptsPerSecond, P50: t.All.P50, P99: t.All.P99, GrantedP50: t.Won.P50, GrantedP99: t.Won.P99,
		Conversion: share(v.seated, v.buyers), FirstTry: share(v.firstTry, v.buyers),
		AttemptsPerBuyer: share(t.Attempts, v.buyers), Refused: share(t.Refused, t.Attempts),
		SeatsSold: float64(v.seats), Substituted: float64(v.substituted), FoundNothing: float64(v.foundNothing),
		GaveUp: float64(v.buyers - v.seated - v.foundNothing), LeasesLost: float64(v.leasesLost), Duration: t.Seconds,
	}
}

func share(n, total int64) float64 {
	if total == 0 {
		return 0
	}
	return float64(n) / float64(total)
}

type metric struct {
	v        *float64
	decimals int
}

func (l *patternRow) measured() []metric {
	return []metric{
		{&l.AttemptsPerSecond, 0}, {&l.P50, 3}, {&l.P99, 3}, {&l.GrantedP50, 3}, {&l.GrantedP99, 3}, {&l.Conversion, 4}, {&l.FirstTry, 4},
		{&l.AttemptsPerBuyer, 3}, {&l.Refused, 4}, {&l.SeatsSold, 0}, {&l.Substituted, 0}, {&l.GaveUp, 0}, {&l.FoundNothing, 0}, {&l.LeasesLost, 0}, {&l.Duration, 2},
	}
}

func medianRow(name string, rows []patternRow) patternRow {
	out := patternRow{Pattern: name}
	for i := range rows {
		out.DoubleAllocations += rows[i].DoubleAllocations
		out.LostGrants += rows[i].LostGrants
	}
	for field, m := range out.measured() {
		var all []float64
		for i := range rows {
			all = append(all, *rows[i].measured()[field].v)
		}
		*m.v = rounded(median(all), m.decimals)
	}
	return out
}

func rounded(x float64, decimals int) float64 {
	p := math.Pow10(decimals)
	return math.Round(x*p) / p
}

func median(x []float64) float64 {
	slices.SortFunc(x, cmp.Compare[float64])
	return (x[(len(x)-1)/2] + x[len(x)/2]) / 2
}

func (c *PatternsCmd) sumUp(stadium *rankedStadium, kinds []saleKind, rowsByKind [][]patternRow) *patternsReport {
	r := &patternsReport{Bench: "patterns", PatternsCmd: *c, Seats: stadium.Index.Len(), StaleMS: float64(c.Stale.Microseconds()) / 1000, OverS: c.Over.Seconds(), ThinkS: c.Think.Seconds()}
	for i, kind := range kinds {
		row := medianRow(kind.name, rowsByKind[i])
		switch {
		case kind.mapEvery > 0:
			r.Maps = append(r.Maps, row)
		case kind.over > 0:
			r.Heat = append(r.Heat, row)
		default:
			r.Patterns = append(r.Patterns, row)
		}
	}

	// The comparisons rely on the order of saleKinds.
	if r.Maps != nil {
		return r
	}
	direct := &r.Patterns[0]
	skip := &r.Patterns[1]
	r.FanOut, r.FanOutFirst = rounded(skip.Conversion-direct.Conversion, 4), rounded(skip.FirstTry-direct.FirstTry, 4)
	if len(r.Heat) == 2 {
		withoutHeat := &r.Heat[0]
		withHeat := &r.Heat[1]
		if retries := withoutHeat.AttemptsPerBuyer - 1; retries > 0 {
			r.HeatRetries = rounded((withoutHeat.AttemptsPerBuyer-withHeat.AttemptsPerBuyer)/retries, 4)
		}
		r.HeatAdds = rounded(withHeat.Conversion-withoutHeat.Conversion, 4)
	}
	return r
}

func (r *patternsReport) Verdict() error {
	for _, row := range slices.Concat(r.Patterns, r.Heat, r.Maps) {
		if err := row.Verdict(); err != nil {
			return fmt.Errorf("%s: %w", row.Pattern, err)
		}
	}
	return nil
}

func (r *patternsReport) Print(t *cli.Term) {
	if r.Maps != nil {
		t.Printf("%d buyers for %d seats over %v s, who think for %v s, by how often their maps are updated; %s, %s\n",
			r.Buyers, r.Seats, r.OverS, r.ThinkS, r.Setup(), cli.Counted(r.Rounds, "round"))
		r.printTimed(t, r.Maps)
		return
	}
	t.Printf("%d buyers for %d seats, %d at once (%d behind the waiting room), maps up to %v ms old, %d tries; %s, %s\n",
		r.Buyers, r.Seats, r.Clients, r.Inside, r.StaleMS, r.Tries, r.Setup(), cli.Counted(r.Rounds, "round"))
	printRows(t, r.Patterns)
	t.Printf("  accepting other seats (skip_locked instead of direct) adds %.1f percentage points to the buyers who leave with seats, and %.1f to those who get them at the first attempt\n", 100*r.FanOut, 100*r.FanOutFirst)
	if len(r.Heat) != 2 {
		return
	}
	t.Printf("the same crowd over %v s, with direct; buyers with the heat map avoid seats with a chance below %v\n", r.OverS, r.HeatChance)
	r.printTimed(t, r.Heat)
	t.Printf("  the heat map avoids %.0f %% of the attempts after the first, and adds %.1f percentage points to the buyers who leave with seats\n", 100*r.HeatRetries, 100*r.HeatAdds)
}

func (r *patternsReport) printTimed(t *cli.Term, rows []patternRow) {
	printRows(t, rows)
	for _, row := range rows {
		if row.Duration > r.OverS+float64(r.Tries)*r.ThinkS+paceSlack {
			t.Printf("  %s: the machine was too slow, so buyers came later than they should; give a longer --over\n", row.Pattern)
		}
	}
}

// paceSlack is how many seconds the sale may go on after the last buyer should have left.
const paceSlack = 2

func printRows(t *cli.Term, rows []patternRow) {
	t.Printf("  %-13s %11s %8s %8s %8s %11s %9s %15s %8s %8s %7s %8s\n", "", "attempts/s", "p50 ms", "p99 ms", "won p50", "with seats", "first try", "attempts/buyer", "refused", "seats", "took s", "doubles")
	for i := range rows {
		row := &rows[i]
		t.Printf("  %-13s %11.0f %8.2f %8.2f %8.2f %9.1f %% %7.1f %% %15.2f %6.1f %% %8.0f %7.1f %8d\n",
			row.Pattern, row.AttemptsPerSecond, row.P50, row.P99, row.GrantedP50, 100*row.Conversion, 100*row.FirstTry, row.AttemptsPerBuyer, 100*row.Refused, row.SeatsSold, row.Duration, row.DoubleAllocations)
	}
}
