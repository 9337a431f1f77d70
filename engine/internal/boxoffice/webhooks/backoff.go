package webhooks

import (
	"math/rand/v2"
	"time"
)

// Backoff holds the shortest and the longest delay between attempts.
type Backoff struct{ Min, Max time.Duration }

// Next returns how long to wait after try number try (from 0) has failed: Min, doubled each
// time up to Max, less a random part of up to half. The random part spreads the messages that
// wait for a receiver, so that they do not all arrive at once.
func (b Backoff) Next(try int) time.Duration {
	d := b.Min
	for ; try > 0 && d < b.Max; try-- {
		d *= 2
	}
	d = min(d, b.Max)
	return d - rand.N(d/2+1)
}
