package catalog

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard/boxoffice"
)

const (
	// warmAhead is how long before a sale or a presale opens its chart is built.
	warmAhead = 10 * time.Minute
	// warmSeats bounds the seats of all warm charts, and so their memory and the time that they add to a start. The largest chart fits.
	warmSeats = 1_000_000

	// These bound the backoff after a failed build, as when this replica of the directory lacks the chart.
	minWarmBackoff, maxWarmBackoff = 50 * time.Millisecond, 5 * time.Minute
)

// Warmer builds the large charts of events that are on sale or about to be, so that the first claim does not wait for that. It
// loads no event: with its chart built, an event loads in a few milliseconds.
type Warmer struct {
	catalog *Catalog
	wall    func() time.Time
	runner  *jobs.Runner
	waiter  *jobs.Waiter
	ready   atomic.Bool // see Ready

	mu      sync.Mutex
	changed map[Key]struct{} // events to read again
	reset   map[int]bool     // groups whose events must all be read again
	busy    bool             // a round is running, or the last one has failed

	sales map[Key]sale // of events with large charts; only the job uses it
}

// sale says when an event needs which charts.
type sale struct {
	openings []int64 // when the sale and each presale open, in unix ms, ascending; never empty
	ends     int64   // unix ms
	seats    int
	charts   []numberedBy // the event's chart, and the earlier charts that its holds still refer to; loading needs them all
}

func NewWarmer(c *Catalog, runner *jobs.Runner, wall func() time.Time) *Warmer {
	return &Warmer{
		catalog: c, wall: wall, runner: runner, waiter: runner.NewWaiter(), busy: true,
		changed: make(map[Key]struct{}), reset: make(map[int]bool), sales: make(map[Key]sale),
	}
}

// Start needs open replicas.
func (w *Warmer) Start() {
	for group := 1; group < w.catalog.Replicas.Groups(); group++ {
		w.Changed(group, nil)
	}
	w.runner.Go(func() { w.run(w.runner.Context()) })
}

// Changed notes that events of a group were created, changed or deleted. nil means all. It does not block.
func (w *Warmer) Changed(group int, events []uint32) {
	if group == directoryGroup {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if events == nil {
		w.reset[group] = true
	}
	for _, no := range events {
		w.changed[Key{group, no}] = struct{}{}
	}
	w.waiter.Wake()
}

// Forgotten notes that the catalog has dropped its charts. It does not block.
func (w *Warmer) Forgotten() { w.waiter.Wake() }

// Ready reports whether the charts that were needed at the start are built, or have failed to build. The replicas must have
// caught up. Once true, it stays so.
func (w *Warmer) Ready() bool {
	if w.ready.Load() {
		return true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.busy || len(w.changed) > 0 || len(w.reset) > 0 {
		w.waiter.Wake() // a round that begins now is the last one to wait for
		return false
	}
	w.ready.Store(true)
	return true
}

func (w *Warmer) run(ctx context.Context) {
	for backoff := minWarmBackoff; ctx.Err() == nil; {
		// A round that begins after the replicas have caught up sees all events, so the Warmer is ready when that round ends.
		caughtUp := w.ready.Load() || w.catalog.Ready() == nil
		w.readChanges()
		wanted, due := w.choose(w.wall().UnixMilli())
		err := w.catalog.Charts.warm(ctx, wanted)

		w.mu.Lock()
		w.busy = err != nil
		w.mu.Unlock()
		if caughtUp {
			w.ready.Store(true) // even after an error, which the events' own calls report
		}

		// The wait is monotonic, so it is limited in case the wall clock is set forward.
		until := jobs.Never
		if due != math.MaxInt64 {
			now := w.runner.Now()
			sleepMS := min(due-w.wall().UnixMilli(), warmAhead.Milliseconds()/2)
			until = now + time.Duration(sleepMS)*time.Millisecond
		}
		if err != nil {
			w.catalog.Logger.Debug("usher: a chart could not be prepared for its sale; retrying", "err", err)
			until = min(until, w.runner.Now()+backoff)
			backoff = min(2*backoff, maxWarmBackoff)
		} else {
			backoff = minWarmBackoff
		}
		w.waiter.Wait(ctx, nil, until)
	}
}

// readChanges updates sales. It skips a halted group, which reports all its events when it resumes.
func (w *Warmer) readChanges() {
	w.mu.Lock()
	changed, reset := w.changed, w.reset
	w.changed = make(map[Key]struct{})
	w.reset = make(map[int]bool)
	w.busy = true
	w.mu.Unlock()

	for group := range reset {
		maps.DeleteFunc(w.sales, func(k Key, _ sale) bool { return k.Group == group })
		_ = w.catalog.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
			for no := range uint32(o.Seats().Events()) {
				if hasLargeChart(o, no) {
					changed[Key{group, no}] = struct{}{}
				}
			}
		})
	}

	for event := range changed {
		if s, ok := w.readSale(event); ok {
			w.sales[event] = s
		} else {
			delete(w.sales, event)
		}
	}
}

// hasLargeChart reports whether an event is in memory and worth warming. It never reads the archive.
func hasLargeChart(o *boxoffice.Office, no uint32) bool {
	s := o.Seats()
	inMemory := int(no) < s.Events() && !s.Archived(no) && !s.Deleted(no)
	return inMemory && s.Event(no).Seats() > smallChart
}

func (w *Warmer) readSale(event Key) (s sale, ok bool) {
	var id string
	var meta []byte
	_ = w.catalog.Replicas.Reader(event.Group).ViewOffice(func(o *boxoffice.Office) {
		ok = hasLargeChart(o, event.No) && !o.IsCancelled(event.No)
		if !ok {
			return
		}
		ev := o.Seats().Event(event.No)
		id = ev.ID()
		meta = ev.Meta()
		s = sale{openings: []int64{max(ev.OnsaleAt(), ev.CreatedAt())}, ends: ev.OffsaleAt(), seats: int(ev.Seats()), charts: []numberedBy{{ev.Chart(), ev.PlanSum()}}}
		for _, presale := range ev.Presales() {
			s.openings = append(s.openings, max(presale.From, ev.CreatedAt()))
		}
		slices.Sort(s.openings)
		for _, past := range o.PastSettings(event.No) {
			s.charts = append(s.charts, numberedBy{past.Chart, past.Plan})
		}
	})
	if !ok || s.ends != 0 {
		return s, ok
	}
	// A sale without an end counts as over when the event begins.
	set, err := settings.Read(id, meta)
	s.ends = set.StartsAt.UnixMilli()
	return s, err == nil
}

// choose returns the charts to keep warm, and when that choice changes next, in unix ms, or math.MaxInt64. If not all charts fit
// into warmSeats, the sales that open last win, because the crowd comes at the opening. That order changes only when an opening
// draws near, so no chart is dropped and rebuilt over and over.
func (w *Warmer) choose(now int64) (wanted []warmChart, due int64) {
	due = math.MaxInt64
	needed := make(map[numberedBy]warmChart)
	for event, s := range w.sales {
		if s.ends <= now {
			delete(w.sales, event)
			continue
		}

		// near counts the openings that are past, or at most warmAhead away.
		near, _ := slices.BinarySearch(s.openings, now+warmAhead.Milliseconds()+1)
		if near < len(s.openings) {
			due = min(due, s.openings[near]-warmAhead.Milliseconds())
		}
		if near == 0 {
			continue
		}
		due = min(due, s.ends)
		opens := s.openings[near-1]
		for _, c := range s.charts {
			if other, found := needed[c]; !found || other.opens < opens {
				needed[c] = warmChart{numberedBy: c, group: event.Group, seats: s.seats, opens: opens}
			}
		}
	}

	left := warmSeats
	for _, c := range slices.SortedFunc(maps.Values(needed), warmChart.compare) {
		if c.seats <= left {
			wanted = append(wanted, c)
			left -= c.seats
		}
	}
	return wanted, due
}

type warmChart struct {
	numberedBy
	group int // a group that has the plan
	seats int
	opens int64 // the latest opening of its events
}

func (c warmChart) compare(d warmChart) int {
	return cmp.Or(cmp.Compare(d.opens, c.opens), slices.Compare(c.chart[:], d.chart[:]), slices.Compare(c.plan[:], d.plan[:]))
}
