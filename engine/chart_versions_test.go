package engine_test

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/enginetest"
)

// storeIf stores a chart with so many rows as "small", and returns its SHA-256.
func storeIf(ctx context.Context, e *engine.Engine, rows int, ifSHA256 string) (string, error) {
	ctx = engine.WithChartCondition(ctx, ifSHA256)
	info, _, err := e.PutChart(ctx, "small", smallChart(rows))
	return info.SHA256, err
}

func versionsOf(t *testing.T, e *engine.Engine) []engine.ChartVersion {
	t.Helper()
	return must(e.ChartVersions(t.Context(), engine.ChartVersionFilter{ChartID: "small"}))(t).Items
}

func TestVersionsAndTheirEvents(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	clock := enginetest.NewClock(time.Now())
	e := enginetest.Open(t, enginetest.WithClock(clock))
	var sums []string
	for _, rows := range []int{3, 1, 2, 3} {
		clock.Advance(time.Hour)
		sums = append(sums, must(storeIf(ctx, e, rows, ""))(t))
	}
	stays, moves := newEvent(t, e, "2099-01-01"), newEvent(t, e, "2099-01-02")
	eventOn(t, e, "other", smallChart(4))
	hold(t, e, stays, "C-1")
	back := engine.ChartChange{EventID: moves, ChartID: "small", ChartSHA256: sums[2], IdempotencyKey: "k"}
	if ev := must(e.ChangeChart(ctx, back))(t); ev.ChartSHA256 != sums[2] {
		t.Errorf("the event has moved to %s", ev.ChartSHA256)
	}
	back.ChartSHA256 = sums[1]
	wantIs(t, "another version under the same key", errOf(e.ChangeChart(ctx, back)), engine.ErrIdempotencyMismatch)
	wantIs(t, "a move that fails", errOf(e.ChangeChart(ctx, engine.ChartChange{EventID: stays, ChartID: "small", ChartSHA256: sums[1]})), engine.ErrSeatsUnavailable)
	wantIs(t, "a version of another chart", errOf(e.ChangeChart(ctx, engine.ChartChange{EventID: stays, ChartID: "other", ChartSHA256: sums[0]})), engine.ErrUnknownChart)

	var got []string
	versions := versionsOf(t, e)
	for _, v := range versions {
		got = append(got, fmt.Sprint(v.Seats, v.Current, v.Events, versions[0].StoredAt.Sub(*v.StoredAt).Round(time.Hour)))
	}
	if want := []string{"30 true 1 0s", "20 false 1 1h0m0s", "10 false 0 2h0m0s"}; !slices.Equal(got, want) {
		t.Errorf("the versions are %q, want %q", got, want)
	}
	first := must(e.ChartVersions(ctx, engine.ChartVersionFilter{ChartID: "small", Limit: 2}))(t)
	rest := must(e.ChartVersions(ctx, engine.ChartVersionFilter{ChartID: "small", After: first.Next}))(t)
	if !reflect.DeepEqual(append(first.Items, rest.Items...), versions) || rest.Next != "" {
		t.Errorf("the pages are %+v and %+v", first, rest)
	}
	wantInvalid(t, "a cursor", errOf(e.ChartVersions(ctx, engine.ChartVersionFilter{ChartID: "small", After: "x"})), "after")
	wantIs(t, "another organizer", errOf(e.ChartVersions(organizer(t, "hall"), engine.ChartVersionFilter{ChartID: "small"})), engine.ErrForbidden)
	if owners := must(e.ChartVersions(organizer(t, "small"), engine.ChartVersionFilter{ChartID: "small"}))(t); owners.Items[0].Events != 0 {
		t.Errorf("the owner learns of the events of others: %+v", owners)
	}

	for filter, want := range map[engine.EventFilter][]string{
		{ChartID: "small"}: {stays, moves}, {ChartSHA256: sums[0]}: {stays}, {ChartID: "small", ChartSHA256: sums[2]}: {moves}, {ChartSHA256: sums[1]}: nil,
	} {
		var ids []string
		for _, ev := range must(e.Events(ctx, filter))(t).Items {
			ids = append(ids, ev.EventID)
		}
		if !slices.Equal(ids, want) {
			t.Errorf("%+v lists %q, want %q", filter, ids, want)
		}
	}
}

// TestPreviewOfAnUploadPredictsTheMoves, and stores nothing.
func TestPreviewOfAnUploadPredictsTheMoves(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := enginetest.Open(t)
	putChart(t, e, "small", smallChart(3))
	ids := []string{newEvent(t, e, "2099-01-01"), newEvent(t, e, "2099-01-02"), newEvent(t, e, "2099-01-03"), "hall:2099-01-04"}
	book(t, e, hold(t, e, ids[0], "A-1", "B-1"))
	hold(t, e, ids[0], "B-2")
	hold(t, e, ids[1], "C-1")
	must(e.CancelEvent(ctx, engine.EventCancellation{EventID: ids[2], Reason: "rain"}))(t)
	next := smallChart(2)
	next.Sections[0].Rows[1].Name = "Rear"

	moves := must(e.PreviewUpload(ctx, "small", next, ids))(t)
	if len(versionsOf(t, e)) != 1 || !slices.Equal(moves[0].Relabeled, []string{"B-1", "B-2"}) || moves[0].RemovedSeats != 10 || moves[1].RemovedSeats != 10 {
		t.Errorf("%+v", moves)
	}
	putChart(t, e, "small", next)
	for i, want := range []error{nil, engine.ErrSeatsUnavailable, engine.ErrEventCancelled, engine.ErrUnknownEvent} {
		move := engine.ChartChange{EventID: ids[i], ChartID: "small"}
		if stored, err := e.PreviewChartChange(ctx, move); err == nil && !reflect.DeepEqual(stored, moves[i].ChartChange) {
			t.Errorf("the preview of the stored chart is %+v", stored)
		}
		wantIs(t, "the preview of "+moves[i].EventID, moves[i].Err, want)
		wantIs(t, "the move of "+ids[i], errOf(e.ChangeChart(ctx, move)), want)
	}
	wantInvalid(t, "too many events", errOf(e.PreviewUpload(ctx, "small", next, make([]string, engine.MaxPreviewedEvents+1))), "event_id")
}

func TestDraftsAndVersionsSurviveRestartsAndRestores(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e := start(t, cfg)
	putChart(t, e, "small", smallChart(1))
	save := draft.Save{ChartID: "small", Name: "Small", Design: json.RawMessage(`{"n":1}`), Pictures: map[string]string{"plan": "data:image/png;base64,AAAA"}}
	save.IfRevision = must(boxoffice.Of(e).Drafts().Save(ctx, save))(t).Revision
	noError(t, enginetest.Snapshot(e))
	putChart(t, e, "small", smallChart(2))
	save.Design = json.RawMessage(`{"n":2}`)
	save.Pictures = nil
	must(boxoffice.Of(e).Drafts().Save(ctx, save))(t)
	want := must(boxoffice.Of(e).Drafts().Get(ctx, "small"))(t)
	versions := versionsOf(t, e)
	backup := backupOf(t, e)

	restored, _ := restore(t, backup, engine.RestoreOptions{})
	for name, e := range map[string]*engine.Engine{"restart": reopen(t, e, cfg), "restore": restored} {
		if got := must(boxoffice.Of(e).Drafts().Get(ctx, "small"))(t); !reflect.DeepEqual(got, want) || len(got.Pictures) != 1 || !reflect.DeepEqual(versionsOf(t, e), versions) {
			t.Errorf("after a %s the draft is %+v, and the versions are %+v", name, got, versionsOf(t, e))
		}
		if again := must(boxoffice.Of(e).Drafts().Save(ctx, save))(t); again != want.Draft {
			t.Errorf("after a %s a retry returns %+v", name, again)
		}
	}
}
