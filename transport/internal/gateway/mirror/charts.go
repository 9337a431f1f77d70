package mirror

import (
	"context"
	"fmt"
	"maps"
	"runtime"
	"sync"
	"weak"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
)

// This file transfers charts from an upstream to a gateway's mirror, its in-memory copy of events. The upstream compresses each
// chart once (encode). The mirror fetches each chart once, however many events use it (layouts.get). Both sides hold charts by weak
// pointers, so a chart is freed with its last event. A sum is a chart's hash, in hex.

// encodedChart is a chart as an upstream sends it.
type encodedChart struct {
	once sync.Once
	sum  string
	zstd []byte
}

// encodedCharts maps a weak.Pointer[chart.Index] to its *encodedChart. All links share it, because gateways start in dozens.
var encodedCharts sync.Map

// encode returns a chart's sum and compressed form. It computes them once, and caches them until the chart is freed.
func encode(index *chart.Index) *encodedChart {
	key := weak.Make(index)
	entry, _ := encodedCharts.LoadOrStore(key, new(encodedChart))
	encoded := entry.(*encodedChart)
	encoded.once.Do(func() {
		runtime.AddCleanup(index, encodedCharts.Delete, any(key))
		canonical := index.Chart().Encode()
		compressor, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<18)) // the options are valid
		encoded.sum = sumOf(canonical)
		encoded.zstd = compressor.EncodeAll(canonical, nil)
	})
	return encoded
}

func sumOf(canonical []byte) string { return fmt.Sprintf("%x", chart.Sum(canonical)) }

// layout is a chart in a mirror, with the tables that are derived from it. It never changes.
type layout struct {
	index  *chart.Index
	shape  *heat.Shape // the seats and sections, as needed for heat (how contested each of them is)
	starts []uint32    // the first seat of each section
}

// layouts caches the charts that a mirror's events use, by their sums.
type layouts struct {
	mu       sync.Mutex
	known    map[string]weak.Pointer[layout]
	fetching map[string]chan struct{} // closed when the fetch has ended
}

// get returns the chart with this sum, and fetches it through the event if necessary. Concurrent callers share a fetch, but not its
// error, which may concern only the event that it was made for. The upstream serves a chart only by the ID of an event that uses it,
// which is why get needs eventID.
func (ls *layouts) get(ctx context.Context, src SeatSource, eventID, sum string) (*layout, error) {
	// Wait for any fetch of this chart that is in flight.
	ls.mu.Lock()
	for ls.fetching[sum] != nil {
		done := ls.fetching[sum]
		ls.mu.Unlock()
		select {
		case <-done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		ls.mu.Lock()
	}

	// Return the chart if it is in memory. Otherwise become the caller who fetches it.
	if l := ls.known[sum].Value(); l != nil {
		ls.mu.Unlock()
		return l, nil
	}
	ls.fetching[sum] = make(chan struct{})
	ls.mu.Unlock()

	l, err := fetchLayout(ctx, src, eventID, sum)

	// Publish the result, forget the charts that have been freed, and wake the waiting callers.
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.known[sum] = weak.Make(l)
	maps.DeleteFunc(ls.known, func(_ string, p weak.Pointer[layout]) bool { return p.Value() == nil })
	close(ls.fetching[sum])
	delete(ls.fetching, sum)
	return l, err
}

// fetchLayout fetches an event's chart from the upstream. It returns engine.ErrEpochChanged if the chart does not have the expected
// sum, which means that the event has another chart by now.
func fetchLayout(ctx context.Context, src SeatSource, eventID, sum string) (*layout, error) {
	res, err := src.Chart(ctx, ChartRequest{EventID: eventID})
	if err != nil {
		return nil, err
	}

	// Decompress the chart, and check that it is the expected one.
	decompressor, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxBytes)) // the options are valid
	defer decompressor.Close()
	canonical, err := decompressor.DecodeAll(res.Zstd, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errMalformed, err)
	}
	if sumOf(canonical) != sum {
		return nil, engine.ErrEpochChanged
	}

	// Parse the chart, and derive its tables.
	decoded, err := chart.Decode(canonical)
	if err != nil {
		return nil, fmt.Errorf("%w: %s", errMalformed, err.Error()) // a wrapped *chart.BadChart would blame the caller
	}
	index := chart.NewIndex(decoded)
	starts := index.SectionStarts()
	shape, err := heat.NewShape(index.Len(), starts)
	if err != nil {
		return nil, err
	}
	return &layout{index, shape, starts}, nil
}
