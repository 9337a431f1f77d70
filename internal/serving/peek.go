package serving

import "context"

// Peek suspends the rule that a buyer accepts a waiting room's offer by reading its hold. A server peeks while it checks a request that
// may still be refused. One goroutine must make the reads and call End.
type Peek struct {
	offer string // the id of the hold that a read would have accepted
	ended bool
}

type peekKey struct{}

// WithPeek returns a context whose reads accept no offer until the Peek ends.
func WithPeek(ctx context.Context) (context.Context, *Peek) {
	p := new(Peek)
	return context.WithValue(ctx, peekKey{}, p), p
}

// End returns the id of the hold that a read has left pending, or "". Reading it again accepts it.
func (p *Peek) End() (holdID string) {
	p.ended = true
	return p.offer
}

// PutOffAccepting reports whether ctx peeks, and if so notes the offer for End.
func PutOffAccepting(ctx context.Context, holdID string) bool {
	p, _ := ctx.Value(peekKey{}).(*Peek)
	if p == nil || p.ended {
		return false
	}
	p.offer = holdID
	return true
}
