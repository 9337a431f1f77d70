//go:build unix

package group_test

import (
	"maps"
	"slices"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/usherhq/usher/shard/seating"
)

// cpuTime returns the CPU time of the calling thread in nanoseconds, which other processes hardly change. Windows counts
// it in steps of 16 ms, which is longer than a command.
func cpuTime(*run) int64 {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // it fails only for an unknown clock
	return t.Nano()
}

// BenchmarkLongestCommand reports for each job the CPU time of its longest command, and that of all its commands.
func BenchmarkLongestCommand(b *testing.B) {
	for _, name := range slices.Sorted(maps.Keys(jobs)) {
		b.Run(name, func(b *testing.B) {
			var r *run
			for b.Loop() {
				r = measure(b, jobs[name], seating.MaxSeats, cpuTime)
			}
			b.ReportMetric(float64(r.most)/1e6, "ms/longest")
			b.ReportMetric(float64(r.total)/1e6, "ms/job")
			b.ReportMetric(0, "ns/op") // most of it is preparation
		})
	}
}
