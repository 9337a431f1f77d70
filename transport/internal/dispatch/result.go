package dispatch

import (
	"context"

	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/budget"
)

// result counts the memory of a costly read's result and of its JSON, before either is built. The zero value counts nothing.
type result struct {
	pool    *budget.Pool
	grant   *budget.Grant // nil while the result is small
	bytes   int           // that were announced
	counted int           // that grant has
}

// grow counts n more bytes. It stops at half of the party's share, so that no result is too large to be read at all.
func (m *result) grow(ctx context.Context, party budget.Party, n int) error {
	if m.bytes += n; m.bytes <= max(freeCost, m.counted) {
		return nil
	}
	more := min(m.bytes+freeCost, m.pool.Share(party)/2) - m.counted // with room for the next items of a list
	if more <= 0 {
		return nil
	}
	if m.grant == nil {
		m.grant = m.pool.Open(party)
	}
	defer timing.Begin(ctx, timing.Queue).End()
	if err := m.grant.Wait(ctx, more, memoryTimeout); err != nil {
		return err
	}
	m.counted += more
	return nil
}

// encodingFactor is the memory for each byte of JSON: the encoder's buffer may be twice as large, and is then copied.
const encodingFactor = 3

// countEncoding waits until a costly read may encode its response.
func (r *Request) countEncoding() error {
	if t := r.held.turn; t != nil && !t.write && r.Response.Value != nil {
		return t.Use(r.Context(), encodingFactor*answer.Size(r.Response.Value))
	}
	return nil
}
