package bench

import (
	"fmt"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Histogram counts latencies of up to one minute, in microseconds.
type Histogram struct{ *hdrhistogram.Histogram }

func NewHistogram() Histogram { return Histogram{hdrhistogram.New(1, 60_000_000, 3)} }

// Add records n equal latencies, clamped to the histogram's range.
func (h Histogram) Add(took time.Duration, n int) {
	_ = h.RecordValues(max(1, min(took.Microseconds(), h.HighestTrackableValue())), int64(n))
}

func (h Histogram) Latency() Latency {
	toMillis := func(micros int64) float64 { return float64(micros) / 1000 }
	return Latency{P50: toMillis(h.ValueAtQuantile(50)), P99: toMillis(h.ValueAtQuantile(99)), Max: toMillis(h.Max())}
}

type Latency struct {
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
	Max float64 `json:"max_ms"`
}

func (l Latency) Text() string {
	return fmt.Sprintf("p50 %.3f ms, p99 %.3f ms, max %.3f ms", l.P50, l.P99, l.Max)
}
