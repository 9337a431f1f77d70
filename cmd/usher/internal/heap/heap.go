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
	// gcPercent lets the heap grow to five times the live data before a collection. Live data is small compared with what claims
	// allocate and drop, so Go's default of 100 costs about an eighth of the throughput of `usher bench claims`.
	gcPercent = 400
	// memoryShare is the share of the machine's memory beyond which the collector runs as often as necessary.
	memoryShare = 0.6

	// gcInterval is how often the allowed growth is adjusted to the live data.
	gcInterval = 500 * time.Millisecond
)

// Slack limits how far the heap grows between collections. It has two allowances: a number of bytes, and a percentage of the live
// data. The larger one applies, up to gcPercent. For example, NodeSlack lets 1 GiB of live data grow by 1 GiB, and 4 GiB by 2 GiB.
type Slack struct {
	bytes, percent uint64
}

var (
	// NodeSlack is for nodes. With millions of people in a waiting room, gcPercent alone would let the heap grow by gigabytes. Getting
	// that memory from the operating system, to use it once, costs more than a collection.
	NodeSlack = Slack{bytes: 1 << 30, percent: 50}
	// GatewaySlack is for gateways, whose live data is mostly connections. It is small, because a heap that may grow fivefold needs
	// five times the memory for each connection.
	GatewaySlack = Slack{bytes: 16 << 20, percent: 50}
	// DemoSlack is for usher demo, whose three nodes share one heap on a laptop.
	DemoSlack = Slack{bytes: 128 << 20, percent: 25}
	// OfflineSlack is for checks and restores, which may run on a small machine or beside a node.
	OfflineSlack = Slack{bytes: 64 << 20, percent: 25}
)

// slack is the Slack in effect, which followHeap reads at each poll.
var slack atomic.Pointer[Slack]

// SetSlack replaces the slack that Tune was given.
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

// followHeap adjusts the allowed growth of the heap to the live data.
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

// growth returns by how many percent the heap may grow, given the bytes of live data.
func growth(live uint64, s Slack) int {
	bytesAsPercent := s.bytes * 100 / max(live, 1)
	allowed := max(bytesAsPercent, s.percent)
	return int(min(allowed, gcPercent))
}

// differsMuch reports whether the wanted percentage is more than a fifth below or a quarter above the current one.
func differsMuch(want, current int) bool { return want < current*4/5 || want > current*5/4 }
