package catalog

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/singleflight"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
)

const chunkBytes = 64 << 10

// ChartSum is the SHA-256 of a chart's canonical JSON, or of a floor plan's document.
type ChartSum = [32]byte

// ChartStore keeps charts in the log, and caches what is computed from them.
//
// The log stores "documents", of type shard.Chart: a chart's JSON, a draft or a floor plan. A document is identified by its
// SHA-256, so a node that finishes another node's creation of an event uses exactly the same plan. Documents are sent in chunks
// to the directory. Charts and plans are copied from there to each group that has an event on them.
type ChartStore struct {
	replicas *replicas.Set

	charts   syncmap.Map // ChartSum → *chart.Index
	plans    syncmap.Map // *chart.Index → *shard.Chart: the plan as it is sent
	scales   syncmap.Map // *chart.Index → *Scale
	aisles   syncmap.Map // *chart.Index → []bool
	shapes   syncmap.Map // *chart.Index → *heat.Shape
	numbered syncmap.Map // numberedBy → *grown

	wanted atomic.Pointer[[]warmChart] // the charts to keep in memory for coming sales
	warmed syncmap.Map                 // the ChartSum of each chart that warm has built

	names     syncmap.Map // ChartSum → string
	summaries syncmap.Map // ChartSum → ChartSummary

	building singleflight.Group
	encoders sync.Pool // of *zstd.Encoder. Each takes 1.6 MB, and an editor saves a draft every few seconds
}

func NewChartStore(set *replicas.Set) *ChartStore { return &ChartStore{replicas: set} }

func (s *ChartStore) Forget() {
	for _, m := range []*syncmap.Map{&s.charts, &s.plans, &s.scales, &s.aisles, &s.shapes, &s.numbered, &s.warmed, &s.names, &s.summaries} {
		m.Clear()
	}
}

// Prune drops the charts that the directory no longer has, and the numberings that are neither in use nor kept warm. inUse holds
// the charts of the cached events.
func (s *ChartStore) Prune(inUse map[*chart.Index]bool) {
	s.pruneWarm(inUse)

	kept := make(map[any]bool) // by *chart.Index
	for sum, x := range s.charts.Range {
		kept[x] = s.hasDocument(directoryGroup, sum.(ChartSum))
		if !kept[x] {
			s.charts.Delete(sum)
		}
	}
	for _, m := range []*syncmap.Map{&s.plans, &s.scales, &s.aisles, &s.shapes} {
		for x := range m.Range {
			if !kept[x] && !inUse[x.(*chart.Index)] {
				m.Delete(x)
			}
		}
	}
	for sum := range s.names.Range { // every chart with a cached summary has a cached name too
		if !s.hasDocument(directoryGroup, sum.(ChartSum)) {
			s.names.Delete(sum)
			s.summaries.Delete(sum)
		}
	}

	for key, g := range s.numbered.Range {
		if !inUse[g.(*grown).index] {
			s.numbered.Delete(key)
		}
	}
}

// Put uploads a chart's canonical JSON and commits cmd. It uploads nothing if the directory would reject cmd.
func (s *ChartStore) Put(ctx context.Context, cmd *directory.NameChart, seats uint32, canonical []byte) (changed bool, err error) {
	if err := s.precheck(ctx, func(d *directory.Directory) error {
		_, err := d.RefuseChart(cmd, int64(len(canonical)))
		return err
	}); err != nil {
		return false, err
	}
	res, err := s.commitWith(ctx, cmd, s.Pack(cmd.Sum, seats, canonical))
	return res.Changed() > 0, err
}

// precheck returns the error with which the directory would reject a command, so that a doomed command's documents are not sent.
func (s *ChartStore) precheck(ctx context.Context, refuse func(*directory.Directory) error) error {
	if s.view(refuse) == nil {
		return nil
	}
	if err := s.replicas.CatchUpToReject(ctx, directoryGroup); err != nil { // this replica may be behind
		return err
	}
	return ExplainQuota(shard.Result{}, s.view(refuse))
}

func (s *ChartStore) view(read func(*directory.Directory) error) (err error) {
	viewErr := s.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { err = read(d) })
	return cmp.Or(viewErr, err)
}

func (s *ChartStore) commitWith(ctx context.Context, cmd directory.Command, docs ...*shard.Chart) (res shard.Result, err error) {
	err = s.RetryIfDropped(ctx, directoryGroup, func() (err error) {
		for _, doc := range docs {
			if err := s.Send(ctx, directoryGroup, doc); err != nil {
				return err
			}
		}
		res, err = s.replicas.Commit(ctx, directoryGroup, cmd)
		return err
	})
	return res, ExplainQuota(res, err)
}

// ExplainQuota turns the directory's rejection for a quota into a *quota.Error.
func ExplainQuota(res shard.Result, err error) error {
	if !errors.Is(err, directory.ErrQuotaExceeded) {
		return err
	}
	e, ok := errors.AsType[*directory.QuotaError](err)
	if !ok {
		e = directory.QuotaErrorOf(&res)
	}
	return &quota.Error{Quota: quota.Name(e.Resource.String()), Limit: e.Limit, Total: e.Total}
}

// RetryIfDropped retries send if a deletion has dropped its documents, which are unused until the command that send commits after them.
func (s *ChartStore) RetryIfDropped(ctx context.Context, group int, send func() error) error {
	const tries = 4
	for try := 1; ; try++ {
		err := send()
		dropped := errors.Is(err, shard.ErrBadChunk) || errors.Is(err, shard.ErrUnknownChart) || errors.Is(err, directory.ErrUnknownChart)
		if !dropped || try == tries {
			return err
		}
		// Catch up, or Send would skip the documents that this replica still has.
		if s.replicas.CatchUp(ctx, group, replicas.Leader) != nil {
			return err
		}
	}
}

func (s *ChartStore) Pack(sum ChartSum, seats uint32, canonical []byte) *shard.Chart {
	encoder, ok := s.encoders.Get().(*zstd.Encoder)
	if !ok {
		encoder, _ = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1)) // only invalid options are an error
	}
	defer s.encoders.Put(encoder)
	data := encoder.EncodeAll(canonical, nil)
	return &shard.Chart{Sum: sum, Blob: sha256.Sum256(data), Seats: seats, Size: uint32(len(data)), Data: data}
}

func unpack(packed *shard.Chart) ([]byte, error) {
	z, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(1<<30))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	return z.DecodeAll(packed.Data, nil)
}

// Send writes a document to a group's log, and stops as soon as the group has it.
func (s *ChartStore) Send(ctx context.Context, group int, doc *shard.Chart) error {
	for off := uint32(0); off < doc.Size; off += chunkBytes {
		if s.hasDocument(group, doc.Sum) {
			return nil
		}
		_, err := s.replicas.Commit(ctx, group, &shard.ChartChunk{
			Sum: doc.Sum, Blob: doc.Blob, Seats: doc.Seats, Size: doc.Size, Offset: off, Data: doc.Data[off:min(off+chunkBytes, doc.Size)],
		})
		if err != nil {
			return fmt.Errorf("usher: chart %x could not be sent to group %d: %w", doc.Sum[:4], group, err)
		}
	}
	return nil
}

func (s *ChartStore) hasDocument(group int, sum ChartSum) (found bool) {
	if group == directoryGroup {
		_ = s.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { found = d.Chart(sum) != nil })
		return found // if the replica has halted, the proposal that follows returns the reason
	}
	_ = s.replicas.Reader(group).View(func(st *shard.State) {
		c := st.Charts.Get(sum)
		found = c != nil && c.Complete()
	})
	return found
}

// Find returns the sum of the chart that chartID stands for now. With hexSum it accepts any chart that chartID ever stood for. It
// fails with directory.ErrUnknownChart, or a read error.
func (s *ChartStore) Find(ctx context.Context, chartID, hexSum string) (sum ChartSum, err error) {
	if err := s.replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return sum, err
	}
	err = s.replicas.RetryAfterCatchUp(ctx, directoryGroup, func() error {
		sum, err = s.findHere(chartID, hexSum)
		return err
	})
	return sum, err
}

func (s *ChartStore) findHere(chartID, hexSum string) (sum ChartSum, err error) {
	found := false
	if err := s.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		if hexSum == "" {
			sum, found = d.ChartNamed(chartID)
		} else if b, _ := hex.DecodeString(hexSum); len(b) == len(sum) && hex.EncodeToString(b) == hexSum {
			sum = ChartSum(b)
			found = d.HasChartVersion(chartID, ChartSum(b))
		}
	}); err != nil || found {
		return sum, err
	}
	return ChartSum{}, unknownChart(chartID, hexSum)
}

func unknownChart(chartID, hexSum string) error {
	if hexSum != "" {
		return fmt.Errorf("%w: no version of %s has sha256 %s", directory.ErrUnknownChart, chartID, hexSum)
	}
	return fmt.Errorf("%w: %s", directory.ErrUnknownChart, chartID)
}

// Document returns a chart's canonical JSON. The caller may change the bytes.
func (s *ChartStore) Document(sum ChartSum) ([]byte, error) {
	packed, err := s.stored(sum)
	if err != nil {
		return nil, err
	}
	canonical, err := unpack(packed)
	if err == nil && chart.Sum(canonical) != sum {
		err = fmt.Errorf("%w: chart %x does not match its checksum", disk.ErrDamaged, sum[:4])
	}
	return canonical, err
}

func (s *ChartStore) Index(sum ChartSum) (*chart.Index, error) {
	return cached(s, &s.charts, sum, "chart %x", func() (*chart.Index, error) {
		canonical, err := s.Document(sum)
		if err != nil {
			return nil, err
		}
		c, err := chart.Decode(canonical)
		if err != nil {
			return nil, fmt.Errorf("%w: chart %x: %w", disk.ErrDamaged, sum[:4], err)
		}
		return chart.NewIndex(c), nil
	})
}

// cached lets concurrent calls share one build, because building a large chart takes hundreds of megabytes. format turns the key
// into the name of the build, and must differ between caches.
func cached[K comparable, V any](s *ChartStore, cache *syncmap.Map, key K, format string, build func() (V, error)) (V, error) {
	if v, ok := cache.Load(key); ok {
		return v.(V), nil
	}
	v, err, _ := s.building.Do(fmt.Sprintf(format, key), func() (any, error) {
		if v, ok := cache.Load(key); ok {
			return v, nil
		}
		v, err := build()
		if err == nil {
			cache.Store(key, v)
		}
		return v, err
	})
	return v.(V), err
}

// PutPlan writes the chart's floor plan to the directory. The sum is zero if the chart is too large to have a plan.
func (s *ChartStore) PutPlan(ctx context.Context, x *chart.Index) (sum ChartSum, err error) {
	doc, _ := cached(s, &s.plans, x, "plan %p", func() (*shard.Chart, error) {
		if spec := FloorPlan(x); spec != nil {
			return planDocument(x, spec.Encode()), nil
		}
		return nil, nil
	})
	if doc == nil {
		return sum, nil
	}
	return doc.Sum, s.Send(ctx, directoryGroup, doc)
}

func planDocument(x *chart.Index, data []byte) *shard.Chart {
	sum := sha256.Sum256(data)
	return &shard.Chart{Sum: sum, Blob: sum, Seats: uint32(x.Len()), Size: uint32(len(data)), Data: data}
}

// SetPlan lets tests give new events a plan that another version made.
func (s *ChartStore) SetPlan(x *chart.Index, data []byte) { s.plans.Store(x, planDocument(x, data)) }

// Copy copies a document from the directory to a group. A zero sum means that there is no plan.
func (s *ChartStore) Copy(ctx context.Context, group int, sum ChartSum) error {
	if sum == (ChartSum{}) || s.hasDocument(group, sum) {
		return nil
	}
	doc, err := s.stored(sum)
	if err != nil {
		return err
	}
	return s.Send(ctx, group, doc)
}
