package webhooks

import (
	"math/rand/v2"
	"time"
)

type Backoff struct{ Min, Max time.Duration }

// Next returns the delay after a failed try, counted from 0. The jitter keeps waiting messages from all arriving at once.
func (b Backoff) Next(try int) time.Duration {
	d := b.Min
	for ; try > 0 && d < b.Max; try-- {
		d *= 2
	}
	d = min(d, b.Max)
	return d - rand.N(d/2+1)
}
