package router

import (
	"errors"
	"fmt"
	"math"
	"slices"
)

// Validate returns all errors in the table, using the JSON field names.
func (t *Table) Validate() error {
	share := 1.0
	limit := 1e9
	return errors.Join(
		within("dwell_seconds", t.DwellSeconds, 0, 3600),
		atLeast("nights", t.Nights, 2),
		t.Queue.Rate.high("queue.rate", limit),
		t.Queue.Crush.high("queue.crush", share),
		t.Queue.CrushRate.high("queue.crush_rate", limit),
		t.Queue.Latency.high("queue.latency_ms", limit),
		checkTiers(t.Queue.PriorityTiers),
		within("queue.priority_factor", t.Queue.PriorityFactor, 1, 1000),
		t.Lease.Series.high("lease.series", share),
		t.Lease.SeriesLeft.low("lease.series_left", share),
		t.Lease.Stay.high("lease.stay", share),
		t.SkipLocked.Contention.high("skip_locked.contention", share),
		t.SkipLocked.Run.high("skip_locked.run", share),
		atLeast("skip_locked.run_shows", t.SkipLocked.RunShows, 2),
		atLeast("skip_locked.max_party", t.SkipLocked.MaxParty, 1),
	)
}

func (b Band) high(name string, limit float64) error {
	if !(0 < b.Leave && b.Leave < b.Enter && b.Enter <= limit) {
		return fmt.Errorf("router: %s has enter %v and leave %v; it must be 0 < leave < enter ≤ %v", name, b.Enter, b.Leave, limit)
	}
	return nil
}

func (b Band) low(name string, limit float64) error {
	if !(0 < b.Enter && b.Enter < b.Leave && b.Leave <= limit) {
		return fmt.Errorf("router: %s has enter %v and leave %v; it must be 0 < enter < leave ≤ %v", name, b.Enter, b.Leave, limit)
	}
	return nil
}

func within(name string, x, minimum, limit float64) error {
	if math.IsNaN(x) || x < minimum || x > limit {
		return fmt.Errorf("router: %s is %v; it must be between %v and %v", name, x, minimum, limit)
	}
	return nil
}

func atLeast(name string, x, minimum int) error {
	if x < minimum {
		return fmt.Errorf("router: %s is %d; it must be at least %d", name, x, minimum)
	}
	return nil
}

func checkTiers(tiers []string) error {
	if i := slices.Index(tiers, ""); i >= 0 {
		return fmt.Errorf("router: queue.priority_tiers[%d] is empty; an empty name would match all holders without a tier", i)
	}
	return nil
}
