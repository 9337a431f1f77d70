package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
)

// noCharge returns the prices of a free event on the chart "small".
func noCharge() categoryPrices { return categoryPrices{"stalls": euros(0), "circle": euros(0)} }

// guestEvent creates an event with guest checkout on the chart "small".
func guestEvent(t *testing.T, e *engine.Engine, spec engine.EventSpec) string {
	spec.VenueID = "club"
	spec.EventDate = "2099-06-01"
	spec.ChartID = "small"
	spec.GuestCheckout = true
	if spec.Prices == nil {
		spec.Prices = noCharge()
	}
	return must(e.CreateEvent(t.Context(), spec))(t).EventID
}

// mailedCode returns a request that confirms Ann's address.
func mailedCode(t *testing.T, e *engine.Engine, box *enginetest.Mailbox, event string) guest.Request {
	r := guest.Request{EventID: event, Email: "ann@example.org"}
	r.Challenge = must(boxoffice.Of(e).SendGuestCode(t.Context(), guest.CodeRequest{EventID: event, Email: r.Email}))(t).Challenge
	r.Code = await(t, "the code", "", func(context.Context, string) (code string, _ error) {
		for _, m := range box.Take() {
			code += m.Code
		}
		return code, nil
	}, func(code string) bool { return code != "" })
	return r
}

func TestGuestTokensAreNotLogged(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	box := new(enginetest.Mailbox)
	e, _ := open(t, engine.Config{Groups: 1, Mail: box, Clock: enginetest.NewClock(time.Now())})
	event := guestEvent(t, e, engine.EventSpec{})
	entries := func() (n uint64) {
		enginetest.Drain(t, e)
		for _, g := range e.Admin().Status() {
			n += g.Last
		}
		return n
	}
	before := entries()
	first := must(boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: event}))(t)
	must(boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: event, RefreshToken: first.RefreshToken}))(t)
	must(e.Access().Recognise(ctx, must(boxoffice.Of(e).GuestToken(ctx, mailedCode(t, e, box, event)))(t).Token))(t)
	if after := entries(); after != before || before == 0 {
		t.Errorf("the logs had %d entries, and now have %d", before, after)
	}
}

func TestGuestSecretSurvivesSnapshotAndRestore(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	box := new(enginetest.Mailbox)
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Mail: box}
	e, _ := open(t, cfg)
	event := guestEvent(t, e, engine.EventSpec{})
	ann := must(boxoffice.Of(e).GuestToken(ctx, mailedCode(t, e, box, event)))(t)
	rotation := guest.Rotation{Overlap: time.Hour, IdempotencyKey: "k"}
	must(boxoffice.Of(e).RotateGuestSecret(ctx, rotation))(t)
	code := mailedCode(t, e, box, event)
	restored, _ := restore(t, backupOf(t, e), engine.RestoreOptions{Replace: true})
	noError(t, e.Snapshot(0))
	for _, e := range []*engine.Engine{restored, reopen(t, e, cfg)} {
		must(boxoffice.Of(e).RotateGuestSecret(ctx, rotation))(t) // a second rotation would end Ann's token
		must(e.Access().Recognise(ctx, ann.Token))(t)
		for _, r := range []guest.Request{code, {EventID: event, RefreshToken: ann.RefreshToken}} {
			if got := must(boxoffice.Of(e).GuestToken(ctx, r))(t).HolderID; got != ann.HolderID {
				t.Errorf("Ann was %s, and is now %s", ann.HolderID, got)
			}
		}
	}
}

func TestGuestsJoinInBatches(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	box := new(enginetest.Mailbox)
	e, _ := open(t, engine.Config{Groups: 1, Mail: box})
	spec := engine.EventSpec{Series: "run", ShowTime: "15:00", WaitingRoom: &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 1}}
	matinee := guestEvent(t, e, spec)
	var callers []context.Context
	var joins []engine.JoinRequest
	for _, r := range []guest.Request{mailedCode(t, e, box, matinee), {EventID: matinee}} {
		i := must(e.Access().Recognise(ctx, must(boxoffice.Of(e).GuestToken(ctx, r))(t).Token))(t)
		callers, joins = append(callers, engine.WithCaller(ctx, engine.Caller{Identity: i})), append(joins, engine.JoinRequest{EventID: matinee, HolderID: i.Holder})
	}
	spec.ShowTime = "20:00"
	spec.ConfirmEmail = true
	evening := []string{guestEvent(t, e, spec)}
	joins[0].Nights = evening
	joins[1].Nights = evening
	e.JoinEach(ctx, callers, joins, func(i int, _ engine.Place, err error) {
		wantIs(t, joins[i].HolderID, err, []error{nil, guest.ErrConfirmationRequired}[i])
	})
}
