package continuous

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/command"
)

const warnAfter = time.Minute

// Status is the state of the continuous backup, for operators.
type Status struct {
	Shipper                      string        // the ID of the node that uploads; empty while there is none
	Restorable                   bool          // the store is known to have a complete backup, and no gap is open
	Lag                          time.Duration // the age of the oldest change that a restore would lack
	Oldest, Newest, LastSnapshot time.Time     // the first and the last moment that can be restored, and the time of the latest snapshots
	Conflict                     bool          // the store belongs to another cluster
	Error                        string        // what is failing now; empty if nothing is
	Gaps                         []Gap         // the oldest first
}

// progress is what the node that ships tells the others.
type progress struct {
	Stored       []uint64  `json:"stored"` // by group, the last entry that can be restored; nil if there is no backup
	Oldest       time.Time `json:"oldest"`
	Newest       time.Time `json:"newest"`
	LastSnapshot time.Time `json:"last_snapshot"`
	Conflict     bool      `json:"conflict"`
	Error        string    `json:"error"`
	Segment      string    `json:"segment,omitempty"`
	Gaps         gaps      `json:"gaps,omitempty"`
	Broken       time.Time `json:"broken,omitzero"` // the beginning of the open gap; zero if none is open
	Shipper      string    `json:"shipper,omitempty"`
	Failing      bool      `json:"failing,omitempty"` // the shipper does not reach its backup, or is not reachable itself
	Access       access    `json:"access,omitempty"`  // only in the response to a probe
}

func (p *progress) has(v command.Vector) bool { return p.Broken.IsZero() && covers(p.Stored, v) }

// Status returns the state of the backup, as this node knows it.
func (s *Shipper) Status() Status {
	p := s.ownProgress()
	s.mu.Lock()
	defer s.mu.Unlock()
	status := Status{
		Shipper: s.shipper, Restorable: p.Stored != nil, Lag: s.lag(),
		Oldest: p.Oldest, Newest: p.Newest, LastSnapshot: p.LastSnapshot,
		Conflict: p.Conflict, Error: p.Error, Gaps: p.Gaps,
	}

	if !p.Broken.IsZero() {
		status.Restorable = false
		status.Newest = p.Broken
		status.Gaps = append(slices.Clip(p.Gaps), Gap{From: p.Broken})
		status.Lag = max(status.Lag, s.cfg.Wall().Sub(p.Broken), time.Millisecond)
	}
	return status
}

// lag returns 0 only if the store has everything that this process knows to be committed. A change since the last sample has no
// age yet, and counts as a millisecond, the resolution of the lag in JSON. The caller holds s.mu.
func (s *Shipper) lag() time.Duration {
	if s.progress.has(s.cfg.Node.Causes().Now()) {
		return 0
	}
	return max(s.samples.lag(), time.Millisecond)
}

// ownProgress returns a copy of the progress, with this node's own problems. Of several it reports the one that sorts first, so
// that the text is stable.
func (s *Shipper) ownProgress() progress {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.progress
	p.Shipper = s.shipper
	blockingProblem := cmp.Or(s.problems["Put"], s.problems["Get"], s.problems["List"], s.problems["session"], s.problems["shipper"])
	p.Failing = p.Failing || blockingProblem != ""
	if len(s.problems) > 0 {
		p.Error = s.problems[slices.Min(slices.Collect(maps.Keys(s.problems)))]
	}
	return p
}

// update changes the progress. change must replace Stored, not write to it.
func (s *Shipper) update(change func(*progress)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.progress)
	s.samples.drop(s.progress.Stored)
}

// setShipper records which node ships, and forgets the problems of this node's former role.
func (s *Shipper) setShipper(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shipper = id
	s.progress.Error = ""
	s.progress.Failing = false
	clear(s.problems)
}

// setProblem records an operation's result, and logs when the operation begins or ceases to fail. what names a method of Store or
// a job.
func (s *Shipper) setProblem(what string, err error) {
	s.mu.Lock()
	_, had := s.problems[what]
	delete(s.problems, what)
	if err != nil {
		s.problems[what] = err.Error()
	}
	s.mu.Unlock()
	switch {
	case what == "shipper": // the node's health checks report other nodes
	case err != nil && !had:
		s.cfg.Logger.Warn("usher: the continuous backup is held up, and keeps retrying; sales are not affected", "err", err)
	case err == nil && had:
		s.cfg.Logger.Info("usher: the continuous backup works again")
	}
}

// attempt guards one call of the store or the encryption, which an application may supply, and records a failure as a problem.
func (s *Shipper) attempt(ctx context.Context, method string, call func() error) error {
	err := s.cfg.Guard(method, call)
	if ctx.Err() != nil {
		return err
	}
	s.setProblem(method, err)
	if err != nil {
		s.metrics.errors.Inc()
	}
	return err
}

// quietLocation returns a view of the store that does not record failures as problems, for calls that uploads do not depend on.
func (s *Shipper) quietLocation(attempts int) location {
	loc := s.location
	loc.attempts = attempts
	loc.attempt = func(_ context.Context, method string, call func() error) error { return s.cfg.Guard(method, call) }
	return loc
}

func (s *Shipper) warn() {
	st := s.Status()
	text := ""
	switch {
	case st.Conflict && s.refuseCopy() != nil:
		text = "There is no continuous backup until this copy is made live."
	case st.Conflict:
		text = "There is no continuous backup, because its location belongs to another cluster. Give this cluster an empty location."
	case st.Lag > warnAfter && !st.Restorable && len(st.Gaps) > 0:
		text = fmt.Sprintf("The continuous backup has a gap. Until new snapshots are uploaded, sales since %s are lost if the disks are.", stamp(st.Newest))
	case st.Lag > warnAfter:
		text = fmt.Sprintf("The continuous backup is more than a minute behind: %s. Sales since then are lost if the disks are.", cmp.Or(st.Error, "the store is slow"))
	}
	s.cfg.Node.SetWarning("continuous backup", text)
}

type metrics struct{ bytes, errors, gaps, repairs prometheus.Counter }

func (m *metrics) init() {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	m.bytes = counter("usher_backup_uploaded_bytes_total", "Bytes that this node has uploaded to the continuous backup.")
	m.errors = counter("usher_backup_errors_total", "Failed calls of this node to the backup store.")
	m.gaps = counter("usher_backup_gaps_total", "Gaps that this node has found in the continuous backup: after a long outage of the store, or because objects were corrupt or missing.")
	m.repairs = counter("usher_backup_repairs_total", "Times that this node has replaced corrupt or missing objects of the continuous backup.")
}

// Collectors returns the metrics.
func (s *Shipper) Collectors() []prometheus.Collector {
	gauge := func(name, help string, value func(Status) float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 { return value(s.Status()) })
	}
	oneIf := func(b bool) float64 {
		if b {
			return 1
		}
		return 0
	}
	return []prometheus.Collector{
		s.metrics.bytes, s.metrics.errors, s.metrics.gaps, s.metrics.repairs,
		gauge("usher_backup_gap_seconds", "Total length of the gaps in the continuous backup.", func(st Status) (sum float64) {
			for _, g := range st.Gaps {
				sum += max(cmp.Or(g.To, s.cfg.Wall()).Sub(g.From), time.Millisecond).Seconds()
			}
			return sum
		}),
		gauge("usher_backup_lag_seconds", "Age of the oldest change that the continuous backup lacks.", func(st Status) float64 { return st.Lag.Seconds() }),
		gauge("usher_backup_shipping", "1 on the node that ships the continuous backup.", func(st Status) float64 { return oneIf(st.Shipper == s.cfg.Node.ID()) }),
		gauge("usher_backup_conflict", "1 if the backup location belongs to another cluster.", func(st Status) float64 { return oneIf(st.Conflict) }),
		gauge("usher_backup_snapshot_timestamp_seconds", "Unix time of the latest snapshots in the continuous backup; 0 if there are none.", func(st Status) float64 {
			return float64(max(st.LastSnapshot.Unix(), 0))
		}),
	}
}
