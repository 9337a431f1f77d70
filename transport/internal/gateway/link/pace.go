package link

import "time"

// The interval from one batch to the next grows with the size of the earlier batch, up to maxInterval.
const (
	minInterval = time.Millisecond
	perRequest  = 5 * time.Millisecond // added for each request after the first
	maxInterval = 20 * time.Millisecond
)

// Pace decides how long a gateway's request may wait for others to share its message to a node. Waking a node costs much more than
// verifying a token or reading a queue position.
//
// It spaces batches by their size. Requests that come one by one hardly wait, and those of a crowd go in fifty batches a
// second. The zero value is ready. It must not be used concurrently.
type Pace struct {
	due  time.Time
	size int
}

// Add returns how long it is until the request's batch is due.
func (p *Pace) Add() time.Duration {
	now := time.Now()

	if !now.Before(p.due) {
		interval := min(minInterval+time.Duration(p.size-1)*perRequest, maxInterval)
		p.due = p.due.Add(interval)
		p.size = 0
		if p.due.Before(now) {
			p.due = now
		}
	}
	p.size++
	return p.due.Sub(now)
}
