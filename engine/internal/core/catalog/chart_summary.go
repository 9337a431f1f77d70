package catalog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/reuse"
	"github.com/usherhq/usher/shard"
)

// This file reads a chart's name and counts for lists. A chart is stored as a compressed JSON document, which is identified by its
// SHA-256, a ChartSum. The file builds no chart.Index, the form for look-ups of seats, which takes far more memory than the document.

// ChartSummary is what a list shows of a chart, besides its name.
type ChartSummary struct {
	Seats, Sections, Categories, Areas, Standing int
}

// Summary returns a chart's summary, cached.
func (s *ChartStore) Summary(sum ChartSum) (ChartSummary, error) {
	return cached(s, &s.summaries, sum, "summary %x", func() (ChartSummary, error) {
		stored, err := s.stored(sum)
		if err != nil {
			return ChartSummary{}, err
		}
		canonical, err := s.Document(sum)
		if err != nil {
			return ChartSummary{}, err
		}
		var c struct {
			Sections, Categories []struct{}
			Areas                []struct{ Capacity int }
		}
		if err := json.Unmarshal(canonical, &c); err != nil {
			return ChartSummary{}, fmt.Errorf("%w: chart %x: %w", disk.ErrDamaged, sum[:4], err)
		}
		summary := ChartSummary{Seats: int(stored.Seats), Sections: len(c.Sections), Categories: len(c.Categories), Areas: len(c.Areas)}
		for _, a := range c.Areas {
			summary.Standing += a.Capacity
		}
		return summary, nil
	})
}

// nameReaders is a pool of zstd decoders. Creating one takes longer than reading a name.
var nameReaders = reuse.Pool{Pool: sync.Pool{New: func() any {
	z, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	if err != nil {
		panic(err) // unreachable: only invalid options are an error
	}
	return z
}}}

// Name returns a chart's name, cached. A search needs the names of all charts, so Name reads only the beginning of the canonical
// JSON.
func (s *ChartStore) Name(sum ChartSum) (string, error) {
	return cached(s, &s.names, sum, "name %x", func() (name string, err error) {
		stored, err := s.stored(sum)
		if err != nil {
			return "", err
		}
		z := nameReaders.Get().(*zstd.Decoder)
		defer nameReaders.Put(z)
		err = z.Reset(bytes.NewReader(stored.Data))
		tokens := json.NewDecoder(z)
		for i := 0; i < 2 && err == nil; i++ { // skip the opening brace and the key "name", which comes first
			_, err = tokens.Token()
		}
		if err == nil {
			err = tokens.Decode(&name)
		}
		if err != nil {
			return "", fmt.Errorf("%w: chart %x: %w", disk.ErrDamaged, sum[:4], err)
		}
		return name, nil
	})
}

// stored returns a compressed document from the directory, the Raft group that holds the cluster's shared data. The document is complete,
// and never changes.
func (s *ChartStore) stored(sum ChartSum) (doc *shard.Chart, err error) {
	if err = s.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { doc = d.Chart(sum) }); err == nil && doc == nil {
		err = directory.ErrUnknownChart
	}
	return doc, err
}
