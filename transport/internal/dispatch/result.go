package dispatch

import (
	"context"

	"github.com/usherhq/usher/internal/jsonsize"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/limits"
)

// A costly read, such as a report, can build a large result. The engine announces the bytes that it is about to allocate, and this
// file takes them from the caller's share of the server's memory budget. The result's JSON is counted in the same way.
//
// A share is the amount of a pool that the caller's party (the caller, or its group) may hold. A result of up to freeCost bytes is
// not counted.

// resultMemory is the memory account of one costly read. It belongs to the read's turn (its permission to use a CPU), whose mutex
// guards it.
type resultMemory struct {
	budget    *limits.Budget // nil for a write, whose result is not counted
	announced int            // bytes that the read has announced so far
	granted   int            // bytes that the grant in memory covers
	memory    *limits.Grant  // nil while the result is small
	oversized *limits.Grant  // a slot of Budget.Oversized; nil unless the memory budget had no room
}

// growResult counts more bytes of the read's result. The caller holds t.mu.
func (t *turn) growResult(ctx context.Context, bytes int) (err error) {
	result := &t.result
	result.announced += bytes
	isCounted := result.budget != nil && result.oversized == nil
	if !isCounted || result.announced <= max(freeCost, result.granted) {
		return nil
	}

	// Ask for the missing memory, with room for the next items of a list. Results may take only half of a share: the other half is
	// for what cannot wait, such as the finished responses of a batch.
	if result.memory == nil {
		result.memory = result.budget.Requests.Open(t.party)
	}
	more := result.announced + freeCost - result.granted
	if result.memory.GrowWithinHalf(more) {
		result.granted += more
		return nil
	}

	// The memory is not available. Waiting for it could deadlock, since half-built results keep their memory and would wait for each other.
	// Instead the read takes a slot of the Oversized pool, which lets it finish without being counted further. The slots make these reads
	// run one after another, and even a result that is larger than the caller's share can be read.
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

// reserveForEncoding waits until a costly read has the memory and the turn to encode its response. Other requests do not wait.
func (r *Request) reserveForEncoding() error {
	t := r.held.turn
	isCostlyRead := t != nil && !t.write
	if !isCostlyRead || r.Response.Value == nil {
		return nil
	}
	return t.Use(r.Context(), encodingFactor*jsonsize.Of(r.Response.Value))
}
