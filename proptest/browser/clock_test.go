//go:build slow

package browser

import (
	"sync/atomic"
	"time"
)

// pageClock is the machine's clock for the engine behind a page, plus the time that the test adds. So a test can
// end a period once the page has shown its beginning, however slow the browser is.
type pageClock struct {
	start time.Time
	ahead atomic.Int64 // nanoseconds
}

func newPageClock() *pageClock { return &pageClock{start: time.Now()} }

func (c *pageClock) pass(d time.Duration) { c.ahead.Add(int64(d)) }
func (c *pageClock) Monotonic() time.Duration {
	return time.Since(c.start) + time.Duration(c.ahead.Load())
}
func (c *pageClock) Wall() time.Time { return c.start.Add(c.Monotonic()).Round(0) }
func (c *pageClock) Boot() (string, time.Duration) {
	return "boot", time.Hour + c.Monotonic()
}
