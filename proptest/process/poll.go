package process

import (
	"fmt"
	"testing"
	"time"
)

// Timeout ends a wait that would never finish. It does not measure speed: it is long enough for a busy machine.
const Timeout = 3 * time.Minute

// Poll calls check until it returns nil. After [Timeout] it returns the last error.
func Poll(check func() error) error {
	deadline := time.Now().Add(Timeout)
	for interval := 2 * time.Millisecond; ; interval = min(2*interval, 50*time.Millisecond) {
		err := check()
		if err == nil {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("timed out after %v: %w", Timeout, err)
		}
		time.Sleep(interval)
	}
}

// Eventually is [Poll] that fails the test. Only the test's own goroutine may call it.
func Eventually(t testing.TB, check func() error) {
	t.Helper()
	if err := Poll(check); err != nil {
		t.Fatal(err)
	}
}

func (c *Cluster) Eventually(check func() error) {
	c.T.Helper()
	Eventually(c.T, check)
}

// Unless turns a condition into a check for [Poll].
func Unless(ok bool, format string, args ...any) error {
	if ok {
		return nil
	}
	return fmt.Errorf(format, args...)
}
