package router

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func drawInputs(t *rapid.T) Inputs {
	return Inputs{
		Contention:  rapid.Float64Range(0, 1).Draw(t, "contention"),
		Window:      30 * time.Second,
		AttemptRate: rapid.Float64Range(0, 5000).Draw(t, "rate"),
		Left:        rapid.Float64Range(0, 1).Draw(t, "left"),
		LatencyP99:  time.Duration(rapid.IntRange(0, 1000).Draw(t, "ms")) * time.Millisecond,
		Free:        rapid.IntRange(0, 20).Draw(t, "free"),
		ShowTime:    rapid.Bool().Draw(t, "show"),
		Series:      rapid.Bool().Draw(t, "series"),
		SeriesShows: rapid.IntRange(0, 12).Draw(t, "shows"),
		WaitingRoom: rapid.Bool().Draw(t, "room"),
		Tier:        rapid.SampledFrom([]string{"", "gold", "silver"}).Draw(t, "tier"),
		Nights:      rapid.IntRange(0, 14).Draw(t, "nights"),
		Party:       rapid.IntRange(0, 12).Draw(t, "party"),
		NamedSeats:  rapid.Bool().Draw(t, "named"),
		Accept:      rapid.SampledFrom([]string{"", Exact, Suggest, Substitute, "anything"}).Draw(t, "accept"),
	}
}

// Whatever the measurements and the state, the decision respects the request.
func TestPromises(t *testing.T) {
	table := DefaultTable()
	rapid.Check(t, func(t *rapid.T) {
		var s State
		var now int64
		for range rapid.IntRange(1, 30).Draw(t, "requests") {
			in := drawInputs(t)
			now += rapid.Int64Range(-1000, 30_000).Draw(t, "ms later")
			d, next := Decide(in, s, now, table)
			again, same := Decide(in, s, now, table)
			switch {
			case again != d || same != next:
				t.Fatalf("%+v and %+v of the same", d, again)
			case Choose(&in, next, table) != d:
				t.Fatalf("Choose differs from %+v", d)
			case d.Pattern == SkipLocked && (in.Accept != Substitute && in.Accept != Suggest || !in.NamedSeats):
				t.Fatalf("%+v of %+v", d, in)
			case d.Pattern == Queue && !in.WaitingRoom:
				t.Fatalf("%+v without a waiting room", d)
			case (d.Pattern == Lease || d.Pattern == Optimistic) && in.Nights < 2:
				t.Fatalf("%+v of %d nights", d, in.Nights)
			case d.Because == "" || strings.Contains(d.Because, "%!"):
				t.Fatalf("because %q", d.Because)
			}
			s = next
		}
	})
}

func TestDefaultTable(t *testing.T) {
	table := DefaultTable()
	if err := table.Validate(); err != nil {
		t.Error(err)
	}
	data, err := json.Marshal(table)
	if err != nil {
		t.Fatal(err)
	}
	var back Table
	if err := json.Unmarshal(data, &back); err != nil || !reflect.DeepEqual(*table, back) {
		t.Errorf("%s comes back as %+v, %v", data, back, err)
	}
}

func TestValidateQuotes(t *testing.T) {
	for want, spoil := range map[string]func(*Table){
		"dwell_seconds is -1; it must be between 0 and 3600":                                     func(t *Table) { t.DwellSeconds = -1 },
		"dwell_seconds is NaN; it must be between 0 and 3600":                                    func(t *Table) { t.DwellSeconds = math.NaN() },
		"nights is 1; it must be at least 2":                                                     func(t *Table) { t.Nights = 1 },
		"queue.rate has enter 400 and leave 1000; it must be 0 < leave < enter ≤ 1e+09":          func(t *Table) { t.Queue.Rate = Band{400, 1000} },
		"queue.crush has enter 1.5 and leave 0.6; it must be 0 < leave < enter ≤ 1":              func(t *Table) { t.Queue.Crush.Enter = 1.5 },
		"queue.crush_rate has enter 50 and leave 50; it must be 0 < leave < enter ≤ 1e+09":       func(t *Table) { t.Queue.CrushRate.Leave = 50 },
		"queue.latency_ms has enter NaN and leave 250; it must be 0 < leave < enter ≤ 1e+09":     func(t *Table) { t.Queue.Latency.Enter = math.NaN() },
		"queue.priority_tiers[1] is empty; an empty name would match all holders without a tier": func(t *Table) { t.Queue.PriorityTiers[1] = "" },
		"queue.priority_factor is 0.5; it must be between 1 and 1000":                            func(t *Table) { t.Queue.PriorityFactor = 0.5 },
		"lease.series has enter 0 and leave 0; it must be 0 < leave < enter ≤ 1":                 func(t *Table) { t.Lease.Series = Band{} },
		"lease.series_left has enter 0.2 and leave 0.1; it must be 0 < enter < leave ≤ 1":        func(t *Table) { t.Lease.SeriesLeft = Band{0.2, 0.1} },
		"lease.stay has enter 0.5 and leave 0.7; it must be 0 < leave < enter ≤ 1":               func(t *Table) { t.Lease.Stay.Leave = 0.7 },
		"skip_locked.contention has enter 15 and leave 8; it must be 0 < leave < enter ≤ 1":      func(t *Table) { t.SkipLocked.Contention = Band{15, 8} },
		"skip_locked.run has enter 0.05 and leave -1; it must be 0 < leave < enter ≤ 1":          func(t *Table) { t.SkipLocked.Run.Leave = -1 },
		"skip_locked.run_shows is 0; it must be at least 2":                                      func(t *Table) { t.SkipLocked.RunShows = 0 },
		"skip_locked.max_party is 0; it must be at least 1":                                      func(t *Table) { t.SkipLocked.MaxParty = 0 },
	} {
		table := DefaultTable()
		spoil(table)
		if err := table.Validate(); err == nil || err.Error() != "router: "+want {
			t.Errorf("got  %v\nwant router: %s", err, want)
		}
	}
}

func BenchmarkDecide(b *testing.B) {
	in := flashSale()
	table := DefaultTable()
	var s State
	b.Run("sense", func(b *testing.B) {
		for b.Loop() {
			s = Sense(&in, s, 1000, table)
		}
	})
	b.Run("choose", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			Choose(&in, s, table)
		}
	})
	direct := quiet()
	b.Run("choose direct", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			Choose(&direct, State{}, table)
		}
	})
}
