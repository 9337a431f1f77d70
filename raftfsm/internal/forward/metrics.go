package forward

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// Metrics counts forwarded commands, and all writes whose outcome is unknown.
type Metrics struct {
	commands, batches, bytes, unknown prometheus.Counter
	failures                          *prometheus.CounterVec
	took                              prometheus.Histogram
}

func NewMetrics() *Metrics {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: "usher", Name: name, Help: help})
	}
	return &Metrics{
		commands: counter("forwarded_commands_total", "Commands forwarded to the leaders of their groups."),
		batches:  counter("forwarded_batches_total", "Batches of forwarded commands."),
		bytes:    counter("forwarded_bytes_total", "Bytes of the batches of forwarded commands."),
		unknown:  counter("outcomes_unknown_total", "Writes that may or may not have been applied."),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: "usher", Name: "forward_failures_total", Help: "Forwarded commands that failed without a result, by kind of error."}, []string{"kind"}),
		took: prometheus.NewHistogram(prometheus.HistogramOpts{
			Namespace: "usher", Name: "forward_seconds", Help: "Time from sending a batch of commands to its response.", Buckets: prometheus.ExponentialBuckets(0.0001, 2, 18)}),
	}
}

func (m *Metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.commands, m.batches, m.bytes, m.unknown, m.failures, m.took}
}

func (m *Metrics) sent(commands, bytes int, took time.Duration) {
	m.commands.Add(float64(commands))
	m.batches.Inc()
	m.bytes.Add(float64(bytes))
	m.took.Observe(took.Seconds())
}

func (m *Metrics) answered(err error) {
	if err == nil {
		return
	}
	if outcome.Of(err) == outcome.Unknown {
		m.unknown.Inc()
	}
	m.failures.WithLabelValues(failureKind(err)).Inc()
}

func failureKind(err error) string {
	switch {
	case errors.Is(err, outcome.ErrNotLeader):
		return "not_leader"
	case errors.Is(err, outcome.ErrOverload):
		return "overload"
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return "caller"
	case outcome.Of(err) == outcome.Unknown:
		return "lost"
	case errors.Is(err, outcome.ErrNoQuorum):
		return "unreachable"
	}
	return "other"
}

// CountUnknown is for writes that were proposed on this node.
func (m *Metrics) CountUnknown(err error) {
	if outcome.Of(err) == outcome.Unknown {
		m.unknown.Inc()
	}
}
