package dispatch

import (
	"context"

	"github.com/usherhq/usher/internal/jsonsize"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/limits"
)

// resultMemory charges the result of a costly read, and its JSON, to the caller's share. The engine announces the bytes that it
// is about to allocate. Up to freeCost bytes are not counted. The turn's mutex guards it.
type resultMemory struct {
	budget    *limits.Budget // nil for a write, whose result is not counted
	announced int
	granted   int
	memory    *limits.Grant // nil while the result is small
	oversized *limits.Grant // a slot of Budget.Oversized; nil unless the memory budget had no room
}

// growResult counts more bytes of the read's result. The caller holds t.mu.
func (t *turn) growResult(ctx context.Context, bytes int) (err error) {
	result := &t.result
	result.announced += bytes
	isCounted := result.budget != nil && result.oversized == nil
	if !isCounted || result.announced <= max(freeCost, result.granted) {
		return nil
	}

	// Leave room for the next items of a list. Results may take only half of a share: the rest is for what cannot wait, such as
	// the finished responses of a batch.
	if result.memory == nil {
		result.memory = result.budget.Requests.Open(t.party)
	}
	more := result.announced + freeCost - result.granted
	if result.memory.GrowWithinHalf(more) {
		result.granted += more
		return nil
	}

	// Waiting for memory could deadlock, since half-built results would wait for each other. Instead, a slot of the Oversized
	// pool lets such reads finish uncounted, one after another, even if a result exceeds the caller's share.
	result.oversized = result.budget.Oversized.TryTake(t.party, 1)
	if result.oversized != nil {
		return nil
	}
	t.release() // the read that has the slot needs a turn to finish
	defer timing.Begin(ctx, timing.Queue).End()
	result.oversized, err = result.budget.Oversized.Wait(ctx, t.party, 1, turnTimeout)
	return err
}

// encodingFactor is the bytes of memory for each byte of JSON: the encoder's buffer may be twice as large, and is then copied.
const encodingFactor = 3

func (r *Request) reserveForEncoding() error {
	t := r.held.turn
	isCostlyRead := t != nil && !t.write
	if !isCostlyRead || r.Response.Value == nil {
		return nil
	}
	return t.Use(r.Context(), encodingFactor*jsonsize.Of(r.Response.Value))
}
