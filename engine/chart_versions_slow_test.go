//go:build slow

package engine_test

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
)

func TestConditionalUploadsInACluster(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	ctx := t.Context()
	base := must(findChart(ctx, nodes[0], "small", ""))(t)
	wantIs(t, "a chart that is to be new", errOf(storeIf(ctx, nodes[1], 4, engine.NoChart)), engine.ErrChartReplaced)
	wantInvalid(t, "no SHA-256", errOf(storeIf(ctx, nodes[1], 4, "abc")), "if_sha256")
	var all sync.WaitGroup
	var winners, rows atomic.Int32
	for i := range 6 {
		all.Go(func() {
			if _, err := storeIf(ctx, nodes[i%3], 4+i, base); err == nil {
				winners.Add(1)
				rows.Store(int32(4 + i))
			} else if !errors.Is(err, engine.ErrChartReplaced) {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if winners.Load() != 1 {
		t.Fatalf("%d uploads have replaced one version", winners.Load())
	}
	wantIs(t, "a retry", errOf(storeIf(ctx, nodes[2], int(rows.Load()), base)), nil)
	noError(t, nodes[0].DeleteChart(ctx, engine.ChartDeletion{ChartID: "small"}))
	wantIs(t, "a deleted chart", errOf(storeIf(ctx, nodes[0], 3, base)), engine.ErrChartReplaced)
	wantIs(t, "a new chart", errOf(storeIf(ctx, nodes[1], 3, engine.NoChart)), nil)
}

// TestDraftFollowsItsEditorBetweenNodes: each save and each read goes to another node than the last one.
func TestDraftFollowsItsEditorBetweenNodes(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	ctx := t.Context()
	save := draft.Save{ChartID: "small"}
	for i := range 30 {
		save.Design = fmt.Appendf(nil, `{"n":%d}`, i%2) // a node that is behind still has the document that the last save has dropped
		saved := must(boxoffice.Of(nodes[i%3]).Drafts().Save(ctx, save))(t)
		if got := must(boxoffice.Of(nodes[(i+2)%3]).Drafts().Get(engine.WithConsistency(ctx, engine.Local), "small"))(t); got.Draft != saved || string(got.Design) != string(save.Design) {
			t.Fatalf("saved %+v, and read %+v", saved, got)
		}
		save.IfRevision = saved.Revision
	}
}
