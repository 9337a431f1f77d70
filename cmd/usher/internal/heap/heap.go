// Package heap sets how far the heap may grow between two garbage collections.
package heap

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
)

const (
	// gcPercent is high because live data is small compared with what claims allocate and drop. Go's default of 100 costs about
	// an eighth of the throughput of `usher bench claims`.
	gcPercent = 400
	// memoryShare is the share of the machine's memory beyond which the collector runs as often as necessary.
	memoryShare = 0.6

	gcInterval = 500 * time.Millisecond
)

// Slack limits how far the heap grows between collections: by a number of bytes or a percentage of the live data, whichever is
// larger, up to gcPercent.
type Slack struct {
	bytes, percent uint64
}

var (
	// NodeSlack keeps the heap from growing by gigabytes with millions of people in a waiting room. Getting that memory from the
	// operating system, to use it once, costs more than a collection.
	NodeSlack = Slack{bytes: 1 << 30, percent: 50}
	// GatewaySlack is small, because a gateway's live data is mostly connections, and growth multiplies the memory that each needs.
	GatewaySlack = Slack{bytes: 16 << 20, percent: 50}
	// DemoSlack is for usher demo, whose three nodes share one heap on a laptop.
	DemoSlack = Slack{bytes: 128 << 20, percent: 25}
	// OfflineSlack is for checks and restores, which may run on a small machine or beside a node.
	OfflineSlack = Slack{bytes: 64 << 20, percent: 25}
)

var slack atomic.Pointer[Slack]

func SetSlack(s Slack) { slack.Store(&s) }

// Tune lets the heap grow for speed, within the machine's memory, until ctx ends. It leaves GOGC and GOMEMLIMIT
// alone if they are set.
func Tune(ctx context.Context, initialSlack Slack) {
	SetSlack(initialSlack)
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
		go followHeap(ctx)
	}
	if size, err := system.Memory(); err == nil && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(int64(float64(size) * memoryShare))
	}
}

func followHeap(ctx context.Context) {
	tick := time.NewTicker(gcInterval)
	defer tick.Stop()
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	percent := gcPercent
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		metrics.Read(live)
		// SetGCPercent stops all goroutines for a moment, so small changes are skipped.
		want := growth(live[0].Value.Uint64(), *slack.Load())
		if differsMuch(want, percent) {
			percent = want
			debug.SetGCPercent(percent)
		}
	}
}

func growth(live uint64, s Slack) int {
	bytesAsPercent := s.bytes * 100 / max(live, 1)
	allowed := max(bytesAsPercent, s.percent)
	return int(min(allowed, gcPercent))
}

func differsMuch(want, current int) bool { return want < current*4/5 || want > current*5/4 }
