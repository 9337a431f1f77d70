package raftfsm

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/internal/forward"
)

// Metrics are the Prometheus metrics of all groups of a process, labelled by group.
type Metrics struct {
	commands, entries, refusals, bytes, failures *prometheus.CounterVec
	changes, earlyElections, installs, checksums *prometheus.CounterVec
	loads                                        *prometheus.CounterVec
	commit, store, size, snapshots               *prometheus.HistogramVec
	leader, snapshotBytes                        *prometheus.GaugeVec
	forwards                                     *forward.Metrics
	replicas                                     *replicaCollector
}

// NewMetrics registers the metrics with reg. With nil they are not registered anywhere.
func NewMetrics(reg prometheus.Registerer) (*Metrics, error) {
	group := []string{"group"}
	counter := func(name, help string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "usher", Name: name, Help: help}, group)
	}
	seconds := prometheus.ExponentialBuckets(0.0001, 2, 18)
	m := &Metrics{
		commands: counter("log_commands_total", "Commands proposed in log entries."),
		entries:  counter("log_entries_total", "Log entries proposed. Commands divided by entries is the average batch size."),
		refusals: counter("refused_from_memory_total", "Claims refused from committed state without a log entry."),
		bytes:    counter("log_bytes_total", "Bytes of the log entries proposed."),
		failures: counter("log_entry_failures_total", "Proposed entries that failed or whose outcome is unknown."),
		commit: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "usher", Name: "commit_seconds", Help: "Time from the proposal of a log entry to its result.", Buckets: seconds}, group),
		store: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "usher", Name: "log_store_seconds", Help: "Time to make entries durable.", Buckets: seconds}, group),
		changes:        counter("leader_changes_total", "Changes of the leader, including elections that the same node won again."),
		earlyElections: counter("early_elections_total", "Elections that this node began because a majority had lost the leader."),
		installs:       counter("snapshot_installs_total", "Snapshots received from other nodes."),
		checksums: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: "usher", Name: "checksum_comparisons_total", Help: "Comparisons of a group's replicas that this node made as its leader, by result."}, []string{"group", "result"}),
		loads: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: "usher", Name: "evicted_loads_total", Help: "Evicted events, their box office records and waiting rooms that were parsed, by whether the group's lock was free or held."}, []string{"group", "lock"}),
		size: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "usher", Name: "log_entry_bytes", Help: "Size of the log entries proposed.", Buckets: prometheus.ExponentialBuckets(64, 4, 8)}, group),
		snapshots: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "usher", Name: "snapshot_seconds", Help: "Time to write a snapshot.", Buckets: prometheus.ExponentialBuckets(0.001, 4, 10)}, group),
		snapshotBytes: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Namespace: "usher", Name: "snapshot_bytes", Help: "Size of the last snapshot written, compressed."}, group),
		leader: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Namespace: "usher", Name: "group_leader", Help: "1 while a replica of this process leads the group."}, group),
		forwards: forward.NewMetrics(),
		replicas: newReplicaCollector(),
	}
	if reg == nil {
		return m, nil
	}
	for _, c := range append(m.forwards.Collectors(), m.commands, m.entries, m.refusals, m.bytes, m.failures, m.commit, m.store, m.leader,
		m.changes, m.earlyElections, m.installs, m.checksums, m.loads, m.size, m.snapshots, m.snapshotBytes, m.replicas) {
		if err := reg.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

type groupMetrics struct {
	commands, entries, refusals, bytes, failures prometheus.Counter
	changes, earlyElections, installs            prometheus.Counter
	loadsUnlocked, loadsLocked                   prometheus.Counter
	commit, store, size, snapshots               prometheus.Observer
	leads, snapshotBytes                         prometheus.Gauge
	checksums                                    map[string]prometheus.Counter
}

func (m *Metrics) group(no int) *groupMetrics {
	label := strconv.Itoa(no)
	g := &groupMetrics{
		commands:       m.commands.WithLabelValues(label),
		entries:        m.entries.WithLabelValues(label),
		refusals:       m.refusals.WithLabelValues(label),
		bytes:          m.bytes.WithLabelValues(label),
		failures:       m.failures.WithLabelValues(label),
		commit:         m.commit.WithLabelValues(label),
		store:          m.store.WithLabelValues(label),
		leads:          m.leader.WithLabelValues(label),
		changes:        m.changes.WithLabelValues(label),
		earlyElections: m.earlyElections.WithLabelValues(label),
		installs:       m.installs.WithLabelValues(label),
		size:           m.size.WithLabelValues(label),
		snapshots:      m.snapshots.WithLabelValues(label),
		snapshotBytes:  m.snapshotBytes.WithLabelValues(label),
		loadsUnlocked:  m.loads.WithLabelValues(label, "free"),
		loadsLocked:    m.loads.WithLabelValues(label, "held"),
		checksums:      make(map[string]prometheus.Counter),
	}
	for _, result := range checksumResults {
		g.checksums[result] = m.checksums.WithLabelValues(label, result)
	}
	return g
}

func (g *groupMetrics) checksum(result string) { g.checksums[result].Inc() }

func (g *groupMetrics) snapshot(d time.Duration, bytes int64) {
	g.snapshots.Observe(d.Seconds())
	g.snapshotBytes.Set(float64(bytes))
}

func (g *groupMetrics) Refused(n int) { g.refusals.Add(float64(n)) }

func (g *groupMetrics) Entry(bytes, commands int) {
	g.entries.Inc()
	g.commands.Add(float64(commands))
	g.bytes.Add(float64(bytes))
	g.size.Observe(float64(bytes))
}

func (g *groupMetrics) Answered(d time.Duration, err error) {
	if err != nil {
		g.failures.Inc()
		return
	}
	g.commit.Observe(d.Seconds())
}

func (g *groupMetrics) stored(d time.Duration, _, _ int) { g.store.Observe(d.Seconds()) }

func (g *groupMetrics) parsed(pinned bool) {
	if pinned {
		g.loadsUnlocked.Inc()
	} else {
		g.loadsLocked.Inc()
	}
}
