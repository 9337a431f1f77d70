package bench

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

type onsaleReport struct {
	Bench string `json:"bench"`
	OnsaleCmd
	Seats        int           `json:"seats"`
	MaxActive    int           `json:"max_active"`
	NewPerMinute int           `json:"new_per_minute"`
	With         *onsaleColumn `json:"with,omitempty"`
	Without      *onsaleColumn `json:"without,omitempty"`
}

// onsaleColumn holds the results of one sale. Times are those of the simulated clock, except for the latencies and real_s.
type onsaleColumn struct {
	Ended        string `json:"ended"`
	People       int64  `json:"people"` // people who came before the sale ended
	PeakArrivals int    `json:"peak_arrivals_per_second"`

	// The Over fields say by how many people a limit of the room was exceeded.
	Admitted     int64   `json:"admitted"`
	AdmittedPeak int     `json:"admitted_peak_per_second"`
	AdmittedMean float64 `json:"admitted_mean_per_second"`
	MinuteMost   int     `json:"admitted_most_in_60_s"`
	InsideMost   int     `json:"inside_most"`
	OverActive   int     `json:"over_max_active"`
	OverMinute   int     `json:"over_new_per_minute"`

	P50          float64           `json:"hold_p50_ms"`
	P99          float64           `json:"hold_p99_ms"`
	Attempts     int64             `json:"attempts"`
	Refused      int64             `json:"refused"`
	RefusedNoFit int64             `json:"refused_after_no_fit"` // refused attempts of the people counted in NoFit
	Offers       int64             `json:"offers"`               // holds that admissions have made
	NoFit        int64             `json:"no_fit"`               // admissions with a request that nothing fitted
	Sold         [onsaleNights]int `json:"sold"`
	Buyers       int64             `json:"buyers"`
	Audit

	ETAs       int     `json:"etas"`
	ETAsWithin float64 `json:"etas_within_20_percent"` // share
	ETAMedian  float64 `json:"eta_median_error"`       // as a share of the real wait; positive if the estimate was too long

	// These fields count the people who left without seats.
	LeftLobby int64 `json:"left_lobby"`
	LeftLine  int64 `json:"left_line"`
	Lapsed    int64 `json:"lapsed"`          // admitted, but did not come in time
	Wasted    int64 `json:"left_shop_empty"` // entered the shop, and bought nothing
	NoSeats   int64 `json:"nothing_left"`    // the people in Wasted for whom no seats were left

	// These fields say how long the sale took, in seconds.
	NoneFree   float64 `json:"none_free_s"`       // since the opening, when no seat was free for the first time; 0: never
	NearlySold float64 `json:"sold_99_percent_s"` // varies much less than SoldOut, which depends on the last few buyers
	SoldOut    float64 `json:"sold_out_s"`        // since the opening, when the last seat was booked; 0: never
	Real       float64 `json:"real_s"`
}

func (s *onsale) sumUp() *onsaleColumn {
	latency := s.latency.Latency()
	c := s.onsaleColumn
	c.P50, c.P99 = latency.P50, latency.P99
	for _, n := range s.perSec {
		c.PeakArrivals = max(c.PeakArrivals, n)
	}
	c.ETAs = len(s.etaErrors)
	if c.ETAs > 0 {
		slices.Sort(s.etaErrors)
		c.ETAsWithin = float64(s.etasWithin) / float64(c.ETAs)
		c.ETAMedian = s.etaErrors[c.ETAs/2]
	}
	slices.Sort(s.admissions)
	c.AdmittedPeak, c.MinuteMost = mostWithin(s.admissions, second), mostWithin(s.admissions, minute)
	if n := len(s.admissions); n > 1 {
		c.OverMinute = max(c.MinuteMost-s.room.NewPerMinute, 0)
		firstToLastMS := max(s.admissions[n-1]-s.admissions[0], 1)
		c.AdmittedMean = float64(n) / (float64(firstToLastMS) / 1000)
	}
	return &c
}

// mostWithin returns the largest number of the sorted times that fit into any window of this length, excluding its end.
func mostWithin(times []int64, span int64) (most int) {
	from := 0
	for i, t := range times {
		for times[from] <= t-span {
			from++
		}
		most = max(most, i-from+1)
	}
	return most
}

func (r *onsaleReport) Verdict() (err error) {
	for _, c := range []*onsaleColumn{r.With, r.Without} {
		if c != nil {
			err = errors.Join(err, c.Audit.Verdict(),
				Fault(c.OverActive > 0, "max_active was exceeded by %d people", c.OverActive),
				Fault(c.OverMinute > 0, "new_per_minute was exceeded by %d people in 60 s", c.OverMinute))
		}
	}
	return err
}

func (r *onsaleReport) Print(t *cli.Term) {
	t.Printf("%s at scale %g, seed %d: %d nights, %d seats in all; %g times real time, %s\n",
		r.Scenario, r.Scale, r.Seed, onsaleNights, r.Seats, r.Speed, r.Setup())
	t.Printf("The waiting room admits %d people a minute, and %d may be inside at once. %.4g %% have a request.\n\n", r.NewPerMinute, r.MaxActive, 100*r.Requests)
	rows := [][]string{{"", "with the room", "without"}}
	for _, row := range onsaleRows {
		with := r.With.cell(row.format)
		without := "-"
		if !row.needsRoom {
			without = r.Without.cell(row.format)
		}
		rows = append(rows, []string{row.name, with, without})
	}
	for _, line := range cli.Columns(rows, text.AlignRight, text.AlignRight) {
		t.Line("  %s", line)
	}
	r.With.printEnd(t, "With")
	r.Without.printEnd(t, "Without")
}

func (c *onsaleColumn) printEnd(t *cli.Term, name string) {
	if c != nil {
		t.Printf("%s the room: %s, after %.1f s of real time.\n", name, c.Ended, c.Real)
	}
}

func (c *onsaleColumn) cell(format func(*onsaleColumn) string) string {
	if c == nil {
		return "-"
	}
	return format(c)
}

const (
	bothSales = false
	roomOnly  = true
)

var onsaleRows = []struct {
	name      string
	needsRoom bool
	format    func(*onsaleColumn) string
}{
	{"people who came", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.People) }},
	{"peak arrivals/s", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.PeakArrivals) }},
	{"admitted", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.Admitted) }},
	{"admitted/s, peak", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.AdmittedPeak) }},
	{"admitted/s, mean", roomOnly, func(c *onsaleColumn) string { return fmt.Sprintf("%.2f", c.AdmittedMean) }},
	{"admitted in 60 s, most", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.MinuteMost) }},
	{"inside, most", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.InsideMost) }},
	{"over max_active", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.OverActive) }},
	{"over new_per_minute", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.OverMinute) }},
	{"hold p50, ms", bothSales, func(c *onsaleColumn) string { return fmt.Sprintf("%.2f", c.P50) }},
	{"hold p99, ms", bothSales, func(c *onsaleColumn) string { return fmt.Sprintf("%.2f", c.P99) }},
	{"attempts", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.Attempts) }},
	{"refused", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.Refused) }},
	{"… after nothing fitted", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.RefusedNoFit) }},
	{"requests with a hold", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.Offers) }},
	{"requests without", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.NoFit) }},
	{"sold, night 1", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.Sold[0]) }},
	{"sold, night 2", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.Sold[1]) }},
	{"sold, night 3", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.Sold[2]) }},
	{"buyers", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.Buyers) }},
	{"double allocations", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.DoubleAllocations) }},
	{"lost grants", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.LostGrants) }},
	{"estimated waits", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.ETAs) }},
	{"of these within 20 %", roomOnly, func(c *onsaleColumn) string { return fmt.Sprintf("%.1f %%", 100*c.ETAsWithin) }},
	{"median error of these", roomOnly, func(c *onsaleColumn) string { return fmt.Sprintf("%+.0f %%", 100*c.ETAMedian) }},
	{"left the lobby", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.LeftLobby) }},
	{"left the line", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.LeftLine) }},
	{"did not come in time", roomOnly, func(c *onsaleColumn) string { return fmt.Sprint(c.Lapsed) }},
	{"left the shop empty", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.Wasted) }},
	{"… as nothing was left", bothSales, func(c *onsaleColumn) string { return fmt.Sprint(c.NoSeats) }},
	{"no seat free after, s", bothSales, func(c *onsaleColumn) string { return secondsOrNever(c.NoneFree) }},
	{"99 % sold after, s", bothSales, func(c *onsaleColumn) string { return secondsOrNever(c.NearlySold) }},
	{"sold out after, s", bothSales, func(c *onsaleColumn) string { return secondsOrNever(c.SoldOut) }},
}

func secondsOrNever(seconds float64) string {
	if seconds == 0 {
		return "never"
	}
	return fmt.Sprint(math.Round(seconds))
}
