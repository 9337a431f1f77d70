//go:build slow

package bench

import (
	"testing"
	"time"
)

// Wall, monotonic and boot clock advance at the same rate, and never go back.
func TestBenchClock(t *testing.T) {
	start := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	c := newFastClock(start)
	c.AdvanceTo(time.Hour)
	if at := c.Monotonic(); at < time.Hour {
		t.Errorf("stepped to %v", at)
	}
	c.AdvanceTo(time.Minute)
	before := c.Monotonic()
	if _, boot := c.Boot(); boot < before || before < time.Hour {
		t.Errorf("%v after %v", boot, before)
	}
	if wall := c.Wall(); wall.Before(start.Add(before)) {
		t.Errorf("the wall clock shows %v", wall)
	}
	c.Run(0.5)
	if c.rate != 1 {
		t.Errorf("it runs at %v: what an engine concludes from time would be wrong", c.rate)
	}
}
