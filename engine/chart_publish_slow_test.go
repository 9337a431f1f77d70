//go:build slow

package engine_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
)

// TestPublishingThroughALaggingNode: the node's directory has neither the latest draft nor the latest version when the calls arrive.
func TestPublishingThroughALaggingNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	ctx := t.Context()
	id := newEvent(t, nodes[0], "2099-05-01")
	at := findFollower(nodes, 0)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	save := func(e *engine.Engine, chartID, ifRevision string, n int) (draft.Draft, error) {
		return boxoffice.Of(e).Drafts().Save(ctx, draft.Save{ChartID: chartID, IfRevision: ifRevision, Design: fmt.Appendf(nil, `{"n":%d}`, n)})
	}
	stale := must(save(lagging, "small", "", 1))(t)
	base := must(findChart(ctx, lagging, "small", ""))(t)
	must(boxoffice.Of(lagging).Drafts().Get(ctx, "small"))(t)
	hold(t, lagging, id, "A-1")

	resume := stallFollower(t, lagging, 0)
	defer resume()
	latest := must(save(other, "small", stale.Revision, 2))(t)
	unseen := must(save(other, "annex", "", 1))(t)
	next, categories := redesigned()
	conditional := engine.WithChartCondition(ctx, base)
	version, _, err := other.PutChart(conditional, "small", next)
	noError(t, err)

	calls := []func(){
		func() {
			if got, err := boxoffice.Of(lagging).Drafts().Get(ctx, "small"); err != nil || got.Draft != latest || string(got.Design) != `{"n":2}` {
				t.Errorf("the draft is %+v: %v", got, err)
			}
		},
		func() {
			wantIs(t, "a save over a stale revision", errOf(save(lagging, "small", stale.Revision, 3)), draft.ErrChanged)
		},
		func() {
			wantIs(t, "a deletion of it", boxoffice.Of(lagging).Drafts().Delete(ctx, draft.Deletion{ChartID: "small", IfRevision: stale.Revision}), draft.ErrChanged)
		},
		func() {
			wantIs(t, "a save over a revision that the node lacks", errOf(save(lagging, "annex", unseen.Revision, 2)), nil)
		},
		func() {
			wantIs(t, "an upload over a stale version", errOf(storeIf(ctx, lagging, 5, base)), engine.ErrChartReplaced)
		},
		func() { wantIs(t, "reading the version", errOf(findChart(ctx, lagging, "small", version.SHA256)), nil) },
		func() {
			move := engine.ChartChange{EventID: id, ChartID: "small", ChartSHA256: version.SHA256, RenamedCategories: categories}
			if p, err := lagging.PreviewChartChange(ctx, move); err != nil || p.AddedSeats != 10 || !slices.Equal(p.Relabeled, []string{"A-1"}) {
				t.Errorf("the preview is %+v: %v", p, err)
			}
		},
	}
	second := newEvent(t, other, "2099-05-02")
	calls = append(calls, func() {
		move := engine.ChartChange{EventID: second, ChartID: "small", ChartSHA256: base, RenamedCategories: map[string]string{"orchestra": "stalls"}}
		if ev, err := lagging.ChangeChart(ctx, move); err != nil || ev.ChartSHA256 != base {
			t.Errorf("an event on the version has moved back to %s: %v", ev.ChartSHA256, err)
		}
	})
	var started, done sync.WaitGroup
	for _, call := range calls {
		started.Add(1)
		done.Go(func() {
			started.Done()
			call()
		})
	}
	started.Wait()
	must(save(other, "foyer", "", 1))(t) // the calls get as far as they can meanwhile
	resume()
	done.Wait()
	if got := must(boxoffice.Of(other).Drafts().Get(ctx, "small"))(t); got.Draft != latest || versionsOf(t, other)[0].SHA256 != version.SHA256 {
		t.Errorf("the draft is %+v, and the versions are %+v", got, versionsOf(t, other))
	}
}
