package engine_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/shard"
)

// interruption is a Pauser that calls a function at one of a call's waits.
type interruption struct {
	waitsLeft int
	happens   func()
}

func (*interruption) Resume(context.Context) error { return nil }

func (i *interruption) Pause() {
	i.waitsLeft--
	if i.waitsLeft == 0 {
		i.happens()
	}
}

// TestAnyOfRetryOvertakesItsFirstAttempt: the first item becomes free after the first attempt was refused it.
func TestAnyOfRetryOvertakesItsFirstAttempt(t *testing.T) {
	t.Parallel()
	for wait := 1; wait <= 4; wait++ { // two reads of later items, and two closed tries
		e, refs := openNights(t, engine.Config{})
		ids := eventIDs(refs)
		rival := hold(t, e, ids[0], "A-1")
		hold(t, e, ids[1], "A-1")
		r := engine.HoldRequest{HolderID: "bo", AnyOf: true, Items: items(ids, "A-1"), IdempotencyKey: "any"}
		var retry engine.Hold
		overtake := func() {
			noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: rival.HoldID}))
			retry = claim(t, e, r)
		}
		first := must(e.Hold(serving.WithPauser(t.Context(), &interruption{wait, overtake}), r))(t)
		if held, _ := status(t, e, ids); first.HoldID != retry.HoldID || held != 2 {
			t.Errorf("wait %d: the attempts hold %q and %q, and %d seats are held", wait, first.EventID, retry.EventID, held)
		}
	}
}

func TestRefusedAnyOfCanSucceedLater(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	ids := eventIDs(refs[:2])
	rival := hold(t, e, ids[0], "A-1")
	r := engine.HoldRequest{HolderID: "bo", AnyOf: true, Items: items(ids, "A-1"), IdempotencyKey: "any"}
	losesSecondItem := &interruption{2, func() { hold(t, e, ids[1], "A-1") }}
	wantRefusal(t, "the first attempt", errOf(e.Hold(serving.WithPauser(t.Context(), losesSecondItem), r)), engine.ErrSeatsUnavailable)

	keys := func() (n int) {
		view(t, e, refs[0].Group, func(s *shard.State) { n = s.Event(refs[0].No).Keys() })
		return n
	}
	before := keys()
	for range 20 {
		refused(t, e, r, engine.ErrSeatsUnavailable)
	}
	if after := keys(); after != before {
		t.Errorf("hopeless retries have stored %d keys", after-before)
	}

	noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: rival.HoldID}))
	if h, again := claim(t, e, r), claim(t, e, r); h.EventID != ids[0] || again.HoldID != h.HoldID {
		t.Errorf("the claim gets %+v, and its retry %+v", h, again)
	}
}

// TestSameSeatsRetryOvertakesItsFirstAttempt: the retry finds other seats, because the first attempt holds its own in some groups.
func TestSameSeatsRetryOvertakesItsFirstAttempt(t *testing.T) {
	t.Parallel()
	for wait := 1; wait <= 5; wait++ { // the steps of a reservation over three groups
		e, refs := openNights(t, engine.Config{})
		r := engine.HoldRequest{HolderID: "bo", SameSeats: true, IdempotencyKey: "same"}
		for _, ref := range refs {
			r.Items = append(r.Items, engine.ItemRequest{EventID: ref.ID, Best: &engine.BestRequest{Quantity: 2}})
		}
		var retry engine.Hold
		first, err := e.Hold(serving.WithPauser(t.Context(), &interruption{wait, func() { retry = claim(t, e, r) }}), r)
		if errors.Is(err, engine.ErrNoQuorum) { // the retry has aborted their reservation
			first, err = e.Hold(t.Context(), r)
		}
		differs := func(it engine.HoldItem) bool { return !slices.Equal(it.SeatIDs, retry.SeatIDs) }
		if err != nil || first.HoldID != retry.HoldID || slices.ContainsFunc(retry.Items, differs) {
			t.Errorf("wait %d: the first attempt gets %+v, %v, and the retry %+v", wait, first.Items, err, retry.Items)
		}
		wantHeld(t, e, eventIDs(refs), 6, 0)
	}
}
