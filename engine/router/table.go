package router

// Table holds the thresholds by which the router chooses an allocation pattern. The package documentation explains how they are used.
type Table struct {
	// DwellSeconds is how long a signal keeps its state after a change; 0…3600.
	DwellSeconds float64 `json:"dwell_seconds"`
	// Nights is the minimum number of events that makes a request multi-night; at least 2.
	Nights     int             `json:"nights"`
	Queue      QueueTable      `json:"queue"`
	Lease      LeaseTable      `json:"lease"`
	SkipLocked SkipLockedTable `json:"skip_locked"`
}

// QueueTable determines when there is a flood, which needs a waiting room: a high rate of attempts, slow booking, or a crush,
// which is a lower rate of attempts of which most lose.
type QueueTable struct {
	Rate      Band `json:"rate"`       // attempts a second
	Crush     Band `json:"crush"`      // share of attempts lost; needs CrushRate as well
	CrushRate Band `json:"crush_rate"` // attempts a second
	Latency   Band `json:"latency_ms"` // p99 of booking, milliseconds
	// PriorityTiers get the pattern queue only at PriorityFactor (at least 1) times Rate, or when booking is slow. They still
	// need an admission.
	PriorityTiers  []string `json:"priority_tiers"`
	PriorityFactor float64  `json:"priority_factor"`
}

// LeaseTable determines when a request for several events counts as contested, and so gets the pattern lease.
type LeaseTable struct {
	Series     Band `json:"series"`      // share of attempts lost, for shows of a series
	SeriesLeft Band `json:"series_left"` // share of the seats left, for shows of a series; few left means contested
	Stay       Band `json:"stay"`        // share of attempts lost, for other nights
}

// SkipLockedTable determines when a request for one event counts as contested, and so gets the pattern skip_locked.
type SkipLockedTable struct {
	Contention Band `json:"contention"` // share of attempts lost
	Run        Band `json:"run"`        // the same, for a series with at least RunShows shows a week
	RunShows   int  `json:"run_shows"`  // at least 2
	MaxParty   int  `json:"max_party"`  // seats of the largest party; at least 1
}

// DefaultTable returns a new table with the default values. The caller may change it.
func DefaultTable() *Table {
	return &Table{
		DwellSeconds: 15,
		Nights:       2,
		Queue: QueueTable{
			Rate:           Band{1000, 400},
			Crush:          Band{0.80, 0.60},
			CrushRate:      Band{50, 20},
			Latency:        Band{500, 250},
			PriorityTiers:  []string{"platinum", "gold"},
			PriorityFactor: 2,
		},
		Lease: LeaseTable{
			Series:     Band{0.25, 0.15},
			SeriesLeft: Band{0.10, 0.15},
			Stay:       Band{0.50, 0.35},
		},
		SkipLocked: SkipLockedTable{
			Contention: Band{0.15, 0.08},
			Run:        Band{0.05, 0.02},
			RunShows:   6,
			MaxParty:   8,
		},
	}
}

func (t *Table) dwell() int64 { return int64(t.DwellSeconds * 1000) }

func (q *QueueTable) priorityRate() Band {
	return Band{q.Rate.Enter * q.PriorityFactor, q.Rate.Leave * q.PriorityFactor}
}
