package router

import "time"

// State holds an event's signals. The zero value is the State of a new, quiet event.
type State struct {
	Flood         Latch // many attempts a second (queue.rate in the Table)
	PriorityFlood Latch // the same, for priority tiers
	Crush         Latch // most attempts lose (queue.crush)
	CrushRate     Latch // enough attempts a second for Crush to count (queue.crush_rate)
	Slow          Latch // claims take long (queue.latency_ms)
	Series        Latch // contested, for a request for several shows (lease.series)
	Scarce        Latch // few seats are left (lease.series_left)
	Stay          Latch // contested, for a request for several hotel nights (lease.stay)
	Contested     Latch // contested, for a request for one event (skip_locked.contention)
	Run           Latch // contested, for one show of a series with many a week (skip_locked.run)
}

// Sense returns the event's state at now, unix milliseconds. It uses only the signals of in.
func Sense(in *Inputs, prev State, now int64, t *Table) State {
	dwell := t.dwell()
	next := func(l *Latch, b Band, x float64) { *l = l.next(b, x, now, dwell) }
	s := prev
	next(&s.Flood, t.Queue.Rate, in.AttemptRate)
	next(&s.PriorityFlood, t.Queue.priorityRate(), in.AttemptRate)
	next(&s.Crush, t.Queue.Crush, in.Contention)
	next(&s.CrushRate, t.Queue.CrushRate, in.AttemptRate)
	next(&s.Slow, t.Queue.Latency, milliseconds(in.LatencyP99))
	next(&s.Series, t.Lease.Series, in.Contention)
	next(&s.Scarce, t.Lease.SeriesLeft, in.Left)
	next(&s.Stay, t.Lease.Stay, in.Contention)
	next(&s.Contested, t.SkipLocked.Contention, in.Contention)
	next(&s.Run, t.SkipLocked.Run, in.Contention)
	return s
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
