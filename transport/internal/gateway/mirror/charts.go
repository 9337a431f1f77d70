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

type encodedChart struct {
	once sync.Once
	sum  string
	zstd []byte
}

// encodedCharts maps a weak.Pointer[chart.Index] to its *encodedChart, until the chart is freed. All links share it, because
// gateways start in dozens.
var encodedCharts sync.Map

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
	shape  *heat.Shape
	starts []uint32 // the first seat of each section
}

// layouts caches charts by their hashes. Its pointers are weak, so that a chart is freed with its last event.
type layouts struct {
	mu       sync.Mutex
	known    map[string]weak.Pointer[layout]
	fetching map[string]chan struct{} // closed when the fetch has ended
}

// get returns the chart with this sum. The upstream serves a chart only through an event that uses it, so concurrent callers
// share a fetch, but not its error, which may concern only that event.
func (ls *layouts) get(ctx context.Context, src SeatSource, eventID, sum string) (*layout, error) {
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

	if l := ls.known[sum].Value(); l != nil {
		ls.mu.Unlock()
		return l, nil
	}
	ls.fetching[sum] = make(chan struct{})
	ls.mu.Unlock()

	l, err := fetchLayout(ctx, src, eventID, sum)

	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.known[sum] = weak.Make(l)
	maps.DeleteFunc(ls.known, func(_ string, p weak.Pointer[layout]) bool { return p.Value() == nil })
	close(ls.fetching[sum])
	delete(ls.fetching, sum)
	return l, err
}

// fetchLayout fetches an event's chart. It returns engine.ErrEpochChanged if the event has another chart by now.
func fetchLayout(ctx context.Context, src SeatSource, eventID, sum string) (*layout, error) {
	res, err := src.Chart(ctx, ChartRequest{EventID: eventID})
	if err != nil {
		return nil, err
	}

	decompressor, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxBytes)) // the options are valid
	defer decompressor.Close()
	canonical, err := decompressor.DecodeAll(res.Zstd, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errMalformed, err)
	}
	if sumOf(canonical) != sum {
		return nil, engine.ErrEpochChanged
	}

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
