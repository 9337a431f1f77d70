package enginetest

import (
	"testing"
	"time"
)

// Eventually polls ok until it returns true. It fails the test after two minutes, which is long enough for a busy machine.
func Eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for interval := time.Millisecond; !ok(); interval = min(2*interval, 20*time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for: %s", what)
		}
		time.Sleep(interval)
	}
}
