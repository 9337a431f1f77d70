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

type ChartSummary struct {
	Seats, Sections, Categories, Areas, Standing int
}

// Summary counts without building a chart.Index, which takes far more memory than the document.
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

// nameReaders pools zstd decoders, because creating one takes longer than reading a name.
var nameReaders = reuse.Pool{Pool: sync.Pool{New: func() any {
	z, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	if err != nil {
		panic(err) // unreachable: only invalid options are an error
	}
	return z
}}}

// Name reads only the beginning of the canonical JSON, because a search needs the names of all charts.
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

// stored returns a compressed document from the directory. The document is complete, and never changes.
func (s *ChartStore) stored(sum ChartSum) (doc *shard.Chart, err error) {
	if err = s.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { doc = d.Chart(sum) }); err == nil && doc == nil {
		err = directory.ErrUnknownChart
	}
	return doc, err
}
