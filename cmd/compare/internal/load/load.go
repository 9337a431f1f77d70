//go:build linux

// Package load measures one system under one load: Usher, Redis, Valkey, PostgreSQL, etcd, nginx or centrifuge. Every measurement
// starts its server with empty data on a free port of the loopback interface, and ends it, so that nothing else runs while it is
// measured.
package load

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

type Load struct {
	// Name identifies the load.
	Name     string
	Programs []string

	measure func(ctx context.Context, lab *process.Lab, d time.Duration) (Figures, error)
}

// Measure runs the load for about d, and stops its servers. It fails if a server or a client does, or if a seat was sold twice.
func (l *Load) Measure(ctx context.Context, lab *process.Lab, d time.Duration) (f Figures, err error) {
	err = lab.Run(ctx, func(ctx context.Context, lab *process.Lab) (err error) {
		f, err = l.measure(ctx, lab, d)
		return err
	})
	return f, err
}

// Figures holds the results of one measurement. Fields that the load does not measure are zero.
type Figures struct {
	PerSecond float64 `json:"per_second"`
	P50       float64 `json:"p50_ms"`
	P99       float64 `json:"p99_ms"`
	// Limit is the latency that the disk and the network alone would cause.
	Limit float64 `json:"limit_ms,omitempty"`
	// RateLimit is the rate per second of a server that does no work.
	RateLimit float64 `json:"limit_per_second,omitempty"`
	// Bytes is the memory that each queue ticket or websocket takes.
	Bytes float64 `json:"bytes,omitempty"`
	// Costs holds further numbers, for which lower is better.
	Costs map[string]float64 `json:"costs,omitempty"`
}

func (f *Figures) latencies(all []time.Duration) {
	slices.Sort(all)
	f.P50, f.P99 = quantile(all, 0.50), quantile(all, 0.99)
}

// quantile returns, in milliseconds, the smallest duration that is at least as long as the fraction q of them.
func quantile(sorted []time.Duration, q float64) float64 {
	if len(sorted) == 0 {
		return 0
	}
	i := int(math.Ceil(q*float64(len(sorted)))) - 1
	return milliseconds(sorted[max(i, 0)])
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
