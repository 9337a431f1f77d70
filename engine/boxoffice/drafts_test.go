package boxoffice_test

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/quota"
)

var planPictures = map[string]string{"plan": "data:image/png;base64,AAAA"}

// editor calls an engine as one caller.
type editor struct {
	*testing.T
	e   *engine.Engine
	ctx context.Context
}

func newEditor(t *testing.T, options ...enginetest.Option) editor {
	t.Parallel()
	return editor{t, enginetest.Open(t, options...), t.Context()}
}

// as returns the editor with a key for these venues.
func (x editor) as(venues ...string) editor {
	return x.with(access.Identity{Name: "Ada", Venues: venues, Organizer: strings.Join(venues, ",")})
}

func (x editor) with(i access.Identity) editor {
	i.Role = access.Shop
	x.ctx = engine.WithCaller(x.ctx, engine.Caller{Name: i.Scope(), Identity: &i})
	return x
}

// design returns a save whose design has a number.
func design(chartID, ifRevision string, n int) draft.Save {
	return draft.Save{ChartID: chartID, IfRevision: ifRevision, Design: fmt.Appendf(nil, `{"n":%d}`, n)}
}

func (x editor) want(what string, err, want error) {
	x.Helper()
	if !errors.Is(err, want) {
		x.Fatalf("%s: %v, want %v", what, err, want)
	}
}

func (x editor) trySave(r draft.Save) error {
	_, err := boxoffice.Of(x.e).Drafts().Save(x.ctx, r)
	return err
}

func (x editor) save(r draft.Save) draft.Draft {
	x.Helper()
	d, err := boxoffice.Of(x.e).Drafts().Save(x.ctx, r)
	x.want("saving", err, nil)
	return d
}

func (x editor) tryGet(chartID string) error {
	_, err := boxoffice.Of(x.e).Drafts().Get(x.ctx, chartID)
	return err
}

func (x editor) get(chartID string) draft.WithDesign {
	x.Helper()
	d, err := boxoffice.Of(x.e).Drafts().Get(x.ctx, chartID)
	x.want("reading", err, nil)
	return d
}

func (x editor) delete(r draft.Deletion) error { return boxoffice.Of(x.e).Drafts().Delete(x.ctx, r) }

func (x editor) wantList(f draft.Filter, want string) {
	x.Helper()
	page, err := boxoffice.Of(x.e).Drafts().List(x.ctx, f)
	var ids []string
	for _, d := range page.Items {
		ids = append(ids, d.ChartID)
	}
	if got := strings.Join(ids, " ") + ">" + page.Next; err != nil || got != want {
		x.Errorf("%+v lists %q, want %q: %v", f, got, want, err)
	}
}

func (x editor) used(name quota.Name) int64 {
	u, err := x.e.Admin().Quotas().Usage(x.ctx, "hall")
	x.want("usage", err, nil)
	return u.Quotas[name].Used
}

func TestSavesReplaceEachOther(t *testing.T) {
	x := newEditor(t).as("hall")
	x.want("no draft yet", x.tryGet("hall"), draft.ErrUnknown)
	r := design("hall", "", 1)
	r.Name = "Hall"
	r.Seats = 7
	r.Edited = true
	r.BaseSHA256 = strings.Repeat("ab", 32)
	r.Pictures = planPictures
	first := x.save(r)
	want := draft.Draft{ChartID: "hall", Revision: first.Revision, BaseSHA256: r.BaseSHA256, Name: "Hall", Seats: 7, Edited: true, SavedAt: first.SavedAt, SavedBy: "Ada"}
	if got := x.get("hall"); first != want || got.Draft != want || string(got.Design) != `{"n":1}` || time.Since(first.SavedAt) > time.Hour {
		t.Errorf("saved %+v, and read %+v", first, got)
	}
	if again := x.save(r); again != first {
		t.Errorf("a retry returns %+v", again)
	}
	x.want("a second first save", x.trySave(design("hall", "", 2)), draft.ErrChanged)

	second := x.save(design("hall", first.Revision, 2))
	if got := x.get("hall"); second.Revision == first.Revision || string(got.Design) != `{"n":2}` || !maps.Equal(got.Pictures, planPictures) {
		t.Errorf("after a save without pictures: %+v", got)
	}
	x.want("another editor's save", x.trySave(design("hall", first.Revision, 3)), draft.ErrChanged)
	x.want("a late retry", x.trySave(r), draft.ErrChanged)

	r = design("hall", second.Revision, 1)
	r.Pictures = map[string]string{}
	x.save(r)
	if got := x.get("hall"); string(got.Design) != `{"n":1}` || got.Pictures == nil || len(got.Pictures) > 0 {
		t.Errorf("after a return to the first design, without pictures: %+v", got)
	}
}

func TestOneOfConcurrentSavesWins(t *testing.T) {
	x := newEditor(t)
	from := x.save(design("hall", "", 0)).Revision
	var all sync.WaitGroup
	var winners, winner atomic.Int32
	for n := range 8 {
		all.Go(func() {
			if err := x.trySave(design("hall", from, n+1)); err == nil {
				winners.Add(1)
				winner.Store(int32(n + 1))
			} else if !errors.Is(err, draft.ErrChanged) {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if got := x.get("hall").Design; winners.Load() != 1 || string(got) != fmt.Sprintf(`{"n":%d}`, winner.Load()) {
		t.Errorf("%d saves have succeeded, and the design is %s", winners.Load(), got)
	}
}

func TestDeletionsAndLateRetries(t *testing.T) {
	x := newEditor(t)
	create := design("hall", "", 1)
	create.IdempotencyKey = "create"
	first := x.save(create)
	second := x.save(design("hall", first.Revision, 2))
	x.want("deleting an old revision", x.delete(draft.Deletion{ChartID: "hall", IfRevision: first.Revision}), draft.ErrChanged)
	keyed := draft.Deletion{ChartID: "hall", IdempotencyKey: "delete"}
	x.want("deleting", x.delete(keyed), nil)
	x.want("deleting nothing", x.delete(draft.Deletion{ChartID: "hall"}), draft.ErrUnknown)
	x.want("deleting a revision that is gone", x.delete(draft.Deletion{ChartID: "hall", IfRevision: second.Revision}), nil)
	x.want("a late first save", x.trySave(create), draft.ErrChanged)
	x.want("a late later save", x.trySave(design("hall", second.Revision, 3)), draft.ErrChanged)

	next := x.save(design("hall", "", 1))
	x.want("a late deletion", x.delete(keyed), nil)
	if got := x.get("hall").Revision; got != next.Revision || got == first.Revision {
		t.Errorf("the new draft has revision %s, and the deleted one had %s", got, first.Revision)
	}
}

func TestDraftIsDeletedWithItsChart(t *testing.T) {
	x := newEditor(t)
	_, _, err := x.e.PutChart(x.ctx, "hall", enginetest.Chart(enginetest.Layout{Seats: 3}))
	x.want("storing", err, nil)
	for _, id := range []string{"hall", "hall.new"} {
		x.save(design(id, "", 1))
	}
	x.want("deleting old versions", x.e.DeleteChart(x.ctx, engine.ChartDeletion{ChartID: "hall", OldVersions: true}), nil)
	x.wantList(draft.Filter{}, "hall hall.new>")
	for _, id := range []string{"hall", "hall.new"} {
		x.want("deleting "+id, x.e.DeleteChart(x.ctx, engine.ChartDeletion{ChartID: id}), nil)
	}
	x.wantList(draft.Filter{}, ">")
}

func TestOrganizersHaveTheirOwnDrafts(t *testing.T) {
	x := newEditor(t)
	arena, berlin := x.as("arena", "club"), x.as("arena.berlin")
	named := design("arena.berlin.seated", "", 1)
	named.Name = "Große Bühne"
	theirs := berlin.save(named)
	arena.save(design("arena", "", 1))
	arena.save(design("club", "", 1))
	page := x.with(access.Identity{Venues: []string{"club"}, Organizer: "arena,club", Page: "https://club.example"})
	ofEvents := x.with(access.Identity{Events: []string{"arena:2099-01-01"}})
	for who, c := range map[string]struct {
		editor
		chartID string
	}{
		"a shorter venue": {arena, "arena.berlin.seated"}, "another venue": {berlin, "arena"}, "another venue, without a draft": {berlin, "club.x"},
		"a page of another venue": {page, "arena"}, "a key for events": {ofEvents, "arena"},
	} {
		x.want(who+" reads", c.tryGet(c.chartID), engine.ErrForbidden)
		x.want(who+" saves", c.trySave(design(c.chartID, theirs.Revision, 2)), engine.ErrForbidden)
		x.want(who+" deletes", c.delete(draft.Deletion{ChartID: c.chartID}), engine.ErrForbidden)
		x.want(who+" deletes the chart", x.e.DeleteChart(c.ctx, engine.ChartDeletion{ChartID: c.chartID}), engine.ErrForbidden)
	}
	arena.wantList(draft.Filter{}, "arena club>")
	berlin.wantList(draft.Filter{}, "arena.berlin.seated>")
	page.wantList(draft.Filter{}, "club>")
	x.wantList(draft.Filter{Limit: 2}, "arena arena.berlin.seated>arena.berlin.seated")
	x.wantList(draft.Filter{Limit: 1, After: "arena.berlin.seated"}, "club>")
	x.wantList(draft.Filter{Query: "buhne"}, "arena.berlin.seated>")
	x.want("a page deletes a chart of its venue", x.e.DeleteChart(page.ctx, engine.ChartDeletion{ChartID: "club"}), nil)
	arena.wantList(draft.Filter{}, "arena>")
}

func TestDraftsCountAgainstQuotas(t *testing.T) {
	x := newEditor(t)
	_, err := x.e.Admin().Quotas().Set(x.ctx, quota.Change{VenueID: "hall", Limits: map[quota.Name]int64{quota.Charts: 1, quota.ChartBytes: 9}})
	x.want("setting quotas", err, nil)
	revision := ""
	for n := range 3 {
		revision = x.save(design("hall", revision, n)).Revision
	}
	if charts, bytes := x.used(quota.Charts), x.used(quota.ChartBytes); charts != 1 || bytes != int64(len(`{"n":2}`)) {
		t.Errorf("a draft counts as %d charts of %d bytes", charts, bytes)
	}
	pictured := design("hall", revision, 3)
	pictured.Pictures = planPictures
	for name, r := range map[quota.Name]draft.Save{quota.Charts: design("hall.x", "", 1), quota.ChartBytes: pictured} {
		if exceeded, ok := errors.AsType[*quota.Error](x.trySave(r)); !ok || exceeded.Quota != name {
			t.Errorf("%s: %v", name, exceeded)
		}
	}
	x.want("deleting", x.delete(draft.Deletion{ChartID: "hall"}), nil)
	if x.used(quota.Charts) != 0 || x.used(quota.ChartBytes) != 0 || x.used(quota.Deletions) != 1 {
		t.Error("the deletion has not freed the quotas, or is not counted")
	}
}

// TestDraftIsNoChart: the two stay apart even with equal bytes, and the sweep of unused documents leaves a draft's.
func TestDraftIsNoChart(t *testing.T) {
	clock := enginetest.NewClock(time.Now())
	x := newEditor(t, enginetest.WithClock(clock))
	c := enginetest.Chart(enginetest.Layout{Seats: 3})
	_, err := engine.CheckChart("hall", c)
	x.want("laying out", err, nil)
	canonical := c.Encode()
	sum := sha256.Sum256(canonical)
	x.save(draft.Save{ChartID: "hall", Design: canonical, Pictures: planPictures})
	for _, version := range []string{"", hex.EncodeToString(sum[:])} {
		_, _, err = x.e.Chart(x.ctx, "hall", version)
		x.want("reading a draft as a chart", err, engine.ErrUnknownChart)
	}
	_, _, err = x.e.PutChart(x.ctx, "club", c)
	x.want("storing the same bytes", err, nil)
	x.want("reading a chart as a draft", x.tryGet("club"), draft.ErrUnknown)
	x.want("deleting that chart", x.e.DeleteChart(x.ctx, engine.ChartDeletion{ChartID: "club"}), nil)
	for range 3 {
		clock.Advance(time.Minute)
		enginetest.Drain(t, x.e)
	}
	if got := x.get("hall"); string(got.Design) != string(canonical) || !maps.Equal(got.Pictures, planPictures) {
		t.Errorf("the draft is %+v", got)
	}
}

func TestInvalidSaves(t *testing.T) {
	x := newEditor(t)
	many := make(map[string]string)
	for n := range draft.MaxPictures + 1 {
		many[fmt.Sprint(n)] = planPictures["plan"]
	}
	picture := func(name, url string) func(*draft.Save) {
		return func(r *draft.Save) { r.Pictures = map[string]string{name: url} }
	}
	for i, c := range []struct {
		field string
		spoil func(*draft.Save)
	}{
		{"chart_id", func(r *draft.Save) { r.ChartID = "a b" }},
		{"if_revision", func(r *draft.Save) { r.IfRevision = "7" }},
		{"if_revision", func(r *draft.Save) { r.IfRevision = strings.Repeat("0", 16) }},
		{"base_sha256", func(r *draft.Save) { r.BaseSHA256 = strings.Repeat("a", 66) }},
		{"name", func(r *draft.Save) { r.Name = strings.Repeat("a", draft.MaxName+1) }},
		{"seats", func(r *draft.Save) { r.Seats = -1 }},
		{"design", func(r *draft.Save) { r.Design = nil }},
		{"design", func(r *draft.Save) { r.Design = []byte(`[]`) }},
		{"design", func(r *draft.Save) { r.Design = []byte(`{"a":`) }},
		{"design", func(r *draft.Save) { r.Design = []byte("{" + strings.Repeat(" ", draft.MaxDesignBytes) + "}") }},
		{"pictures", func(r *draft.Save) { r.Pictures = many }},
		{"pictures", picture("", planPictures["plan"])},
		{"pictures", picture("a", planPictures["plan"]+strings.Repeat("A", draft.MaxPicturesBytes))},
		{"pictures.a", picture("a", "https://example.com/plan.png")},
		{"pictures.a", picture("a", "data:image/svg+xml;base64,AAAA")},
		{"pictures.a", picture("a", "data:image/png;base64,<>")},
	} {
		r := design("hall", "", 1)
		c.spoil(&r)
		if bad, ok := errors.AsType[*engine.InvalidError](x.trySave(r)); !ok || bad.Field != c.field {
			t.Errorf("case %d: %v, want an invalid %s", i, bad, c.field)
		}
	}
	x.wantList(draft.Filter{}, ">")
	x.ctx = nil
	for _, err := range []error{x.trySave(design("hall", "", 1)), x.tryGet("hall"), x.delete(draft.Deletion{ChartID: "hall"})} {
		if bad, ok := errors.AsType[*engine.InvalidError](err); !ok || bad.Field != "ctx" {
			t.Errorf("without a context: %v", err)
		}
	}
}
