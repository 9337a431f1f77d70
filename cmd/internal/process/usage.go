package process

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"
)

// CPU returns the user and system time that the processes have used, including those that were stopped.
func (t Tier) CPU() (sum time.Duration) {
	for _, p := range t {
		if used, err := cpuTime(p.cmd.Process.Pid); err == nil && !p.stopped.Load() {
			sum += used
			continue
		}

		// The process has ended or is ending. Its exit status holds the total.
		<-p.exited
		sum += p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()
	}
	return sum
}

// PeakMemory returns the most resident memory that any of the living processes has had, in bytes.
func (t Tier) PeakMemory() (int64, error) { return t.mostMemory("VmHWM:") }

// Memory returns the resident memory that the largest living process has now, in bytes.
func (t Tier) Memory() (int64, error) { return t.mostMemory("VmRSS:") }

func (t Tier) mostMemory(field string) (peak int64, err error) {
	for _, p := range t.Alive() {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
		if err != nil {
			return 0, err
		}
		kib, err := valueOf(status, field)
		if err != nil {
			return 0, err
		}
		peak = max(peak, kib<<10)
	}
	return peak, nil
}

// LiveMemory collects the servers' garbage, and returns the bytes of their heap objects and stacks.
func (t Tier) LiveMemory(ctx context.Context) (int64, error) {
	for _, p := range t.Alive() {
		for range 2 { // what a sync.Pool holds survives one collection
			if _, err := p.get(ctx, "/debug/pprof/heap?gc=1"); err != nil {
				return 0, err
			}
		}
	}
	return t.Metrics(ctx, "go_memstats_heap_alloc_bytes", "go_memstats_stack_inuse_bytes")
}

// Metrics returns the sum of the named Prometheus metrics over all living servers.
func (t Tier) Metrics(ctx context.Context, names ...string) (sum int64, err error) {
	for _, p := range t.Alive() {
		text, err := p.get(ctx, "/metrics")
		if err != nil {
			return 0, err
		}
		for _, name := range names {
			value, err := valueOf(text, name+" ")
			if err != nil {
				return 0, err
			}
			sum += value
		}
	}
	return sum, nil
}

func valueOf(text []byte, prefix string) (int64, error) {
	_, rest, _ := bytes.Cut(text, []byte("\n"+prefix))
	var value float64
	if _, err := fmt.Fscan(bytes.NewReader(rest), &value); err != nil {
		return 0, fmt.Errorf("no value for %q: %w", prefix, err)
	}
	return int64(value), nil
}
