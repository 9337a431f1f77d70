// Package testutil has test helpers for transport.
//
// [AllocatedBytes] and [AllocatesAtMost] count all bytes, including garbage, so the result does not depend on when the collector
// runs. The count is that of the whole process: do not use them in parallel tests.
package testutil

import (
	"runtime"
	"testing"
)

func AllocatedBytes(fn func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	fn()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

// slack covers buffers, lazy initialization and the runtime's own goroutines.
const slack = 1 << 20

// AllocatesAtMost fails the test if fn allocates more than limit bytes plus 1 MiB.
func AllocatesAtMost(t testing.TB, limit int, fn func()) {
	t.Helper()
	if got := AllocatedBytes(fn); got > limit+slack {
		t.Fatalf("allocated %d bytes, want at most %d", got, limit+slack)
	}
}
