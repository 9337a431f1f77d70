//go:build slow && !race

package neighbors

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

const (
	memory      = 2 << 30   // of the node's machine, in bytes
	memoryLimit = "1536MiB" // GOMEMLIMIT: three quarters of that, as in deploy/kubernetes

	purchases = 500 // of one measurement
)

func TestNoisyNeighbors(t *testing.T) {
	w := newWorld(t)
	noise := w.startNoise(abuses)
	calls := 0
	for more := true; more && !t.Failed(); more = !noise.allDone() {
		calls += len(w.sell(purchases))
	}
	noise.stop()
	for i, a := range abuses {
		t.Logf("%-60s %v", a.name, noise.results[i])
	}
	w.sell(10) // nothing is left in a bad state
	peak := w.node.PeakMemory(t)
	t.Logf("the sale made %d calls; the node's memory peaked at %d MiB", calls, peak>>20)
	if peak > memory {
		t.Errorf("the node took %d MiB", peak>>20)
	}
}

func BenchmarkNoisyNeighbors(b *testing.B) {
	for _, caller := range []string{"visitor", "buyer", "organizer"} {
		own := slices.DeleteFunc(slices.Clone(abuses), func(a abuse) bool { return !strings.HasPrefix(a.name, caller+":") })
		b.Run(caller, func(b *testing.B) { sellBeside(b, own) })
	}
	b.Run("all", func(b *testing.B) { sellBeside(b, abuses) })
}

func sellBeside(b *testing.B, abuses []abuse) {
	w := newWorld(b)
	w.sell(purchases / 5) // warms the caches
	var alone, beside []time.Duration
	for b.Loop() { // in turns, since the machine's speed varies
		alone = append(alone, w.sell(purchases)...)
		noise := w.startNoise(abuses)
		beside = append(beside, w.sell(purchases)...)
		noise.stop()
		w.awaitQuiet()
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(percentile(alone, 50), "p50-alone-ms")
	b.ReportMetric(percentile(beside, 50), "p50-noisy-ms")
	b.ReportMetric(percentile(alone, 99), "p99-alone-ms")
	b.ReportMetric(percentile(beside, 99), "p99-noisy-ms")
	b.ReportMetric(percentile(beside, 99)/percentile(alone, 99), "p99-ratio")
}

// percentile returns a percentile in ms.
func percentile(all []time.Duration, p int) float64 {
	slices.Sort(all)
	return all[(len(all)-1)*p/100].Seconds() * 1000
}

// noise is some abuses, each repeated until it is stopped.
type noise struct {
	abuses  []abuse
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex
	rounds  []int            // by abuse
	results []map[string]int // by abuse: how often each result came
}

// pause is the time between two rounds of an abuse. It leaves the test's own process, which shares the CPUs with the node, time
// for the sale.
const pause = 250 * time.Millisecond

func (w *world) startNoise(abuses []abuse) *noise {
	ctx, cancel := context.WithCancel(w.Context())
	n := &noise{abuses: abuses, cancel: cancel, rounds: make([]int, len(abuses))}
	for range abuses {
		n.results = append(n.results, map[string]int{})
	}
	for i, a := range abuses {
		round := a.prepare(w)
		n.running.Go(func() {
			for ctx.Err() == nil {
				results := round(ctx)
				n.mu.Lock()
				n.rounds[i]++
				for _, result := range results {
					n.results[i][result]++
				}
				n.mu.Unlock()
				if slices.Contains(results, "500") {
					w.Errorf("%s: the node responded 500", a.name)
				}
				wait(ctx, pause)
			}
		})
	}
	return n
}

// allDone reports whether each abuse has had its full effect, and has been repeated.
func (n *noise) allDone() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i, a := range n.abuses {
		if n.rounds[i] < max(a.rounds, 2) {
			return false
		}
	}
	return true
}

func (n *noise) stop() {
	n.cancel()
	n.running.Wait()
}

func wait(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
