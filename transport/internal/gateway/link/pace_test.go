package link

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyACrowdWaits(t *testing.T) {
	for _, c := range []struct {
		perSecond, batches int
		longest            time.Duration
	}{{500, 500, 0}, {5000, 55, maxInterval}} {
		synctest.Test(t, func(t *testing.T) {
			var p Pace
			batches := map[int64]bool{}
			longest := time.Duration(0)
			for range c.perSecond {
				wait := p.Add()
				batches[time.Now().Add(wait).UnixNano()] = true
				longest = max(longest, wait)
				time.Sleep(time.Second / time.Duration(c.perSecond))
			}
			if len(batches) > c.batches || longest > c.longest {
				t.Errorf("%d a second: %d batches, and a wait of %v", c.perSecond, len(batches), longest)
			}
		})
	}
}
