package dispatch

import (
	"context"

	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/response"
)

// result charges a costly read (see Route.Costly) for the memory of its result and its JSON, before either is built.
type result struct {
	budget  *limits.Budget // nil for a write, which counts nothing
	bytes   int            // the size that the read has announced so far
	counted int            // bytes that have been granted in memory
	memory  *limits.Grant  // nil while the result is small
	slot    *limits.Grant  // of Budget.Oversized; nil unless the memory budget had no room
}

// grow counts n more bytes. It never waits for memory, since half-built results would wait for each other. Those that do not fit
// are finished one at a time instead, so none is too large to be read. They keep their memory until then, so results may take only
// half of a share: the rest is for what cannot wait, such as the finished responses of a batch.
func (t *turn) grow(ctx context.Context, n int) (err error) {
	m := &t.result
	m.bytes += n
	if m.budget == nil || m.slot != nil || m.bytes <= max(freeCost, m.counted) {
		return nil
	}
	if m.memory == nil {
		m.memory = m.budget.Requests.Open(t.party)
	}
	more := m.bytes + freeCost - m.counted // with room for the next items of a list
	if m.memory.GrowWithinHalf(more) {
		m.counted += more
	} else if m.slot = m.budget.Oversized.TryTake(t.party, 1); m.slot == nil {
		t.release() // the slot's holder needs a turn to finish
		defer timing.Begin(ctx, timing.Queue).End()
		m.slot, err = m.budget.Oversized.Wait(ctx, t.party, 1, turnTimeout)
	}
	return err
}

// encodingFactor is the memory for each byte of JSON: the encoder's buffer may be twice as large, and is then copied.
const encodingFactor = 3

// countEncoding waits until a costly read may encode its response.
func (r *Request) countEncoding() error {
	if t := r.held.turn; t != nil && !t.write && r.Response.Value != nil {
		return t.Use(r.Context(), encodingFactor*response.Size(r.Response.Value))
	}
	return nil
}
