package serving

import "context"

// Pauser lets a server stop counting a call as running while it waits for replication. It must be safe for concurrent use.
type Pauser interface {
	// Pause is called before a call waits for the leader, for this node's replica or for the feed, and before a write to a chart or
	// a new event waits for its commit. Other waits may call it too. It may be called again without Resume.
	Pause()
	// Resume is called when a call goes on after a Pause, except after a commit. It may wait, and its error ends the call.
	Resume(context.Context) error
}

// Meter is a Pauser that also limits the memory and the time that a read uses between its waits.
type Meter interface {
	Pauser
	// Use is called before a read keeps more memory for a large result, with an estimate of the bytes, and with 0 between the
	// steps of a long scan. It may wait, and its error ends the read.
	Use(ctx context.Context, bytes int) error
}

type pauserKey struct{}

// WithPauser returns a context whose calls tell p, which may be a [Meter], of their waits.
func WithPauser(ctx context.Context, p Pauser) context.Context {
	return context.WithValue(ctx, pauserKey{}, p)
}

func PauserFrom(ctx context.Context) Pauser {
	p, _ := ctx.Value(pauserKey{}).(Pauser)
	return p
}
