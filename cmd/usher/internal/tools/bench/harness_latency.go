package bench

import (
	"fmt"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Histogram counts latencies of up to one minute, in microseconds.
type Histogram struct{ *hdrhistogram.Histogram }

// NewHistogram returns an empty histogram with a precision of three significant digits.
func NewHistogram() Histogram { return Histogram{hdrhistogram.New(1, 60_000_000, 3)} }

// Add records n equal latencies. A latency outside the histogram's range is clamped to it.
func (h Histogram) Add(took time.Duration, n int) {
	_ = h.RecordValues(max(1, min(took.Microseconds(), h.HighestTrackableValue())), int64(n))
}

// Latency returns the percentiles.
func (h Histogram) Latency() Latency {
	toMillis := func(micros int64) float64 { return float64(micros) / 1000 }
	return Latency{P50: toMillis(h.ValueAtQuantile(50)), P99: toMillis(h.ValueAtQuantile(99)), Max: toMillis(h.Max())}
}

// Latency holds the percentiles that a report shows, in milliseconds.
type Latency struct {
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
	Max float64 `json:"max_ms"`
}

// Text formats the latencies.
func (l Latency) Text() string {
	return fmt.Sprintf("p50 %.3f ms, p99 %.3f ms, max %.3f ms", l.P50, l.P99, l.Max)
}
