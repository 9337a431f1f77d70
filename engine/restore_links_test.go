package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/guest"
)

func TestCopySignsNothingForItsOriginal(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	original, _ := open(t, engine.Config{Groups: 1})
	event := guestEvent(t, original, engine.EventSpec{})
	ann := must(boxoffice.Of(original).GuestToken(ctx, guest.Request{EventID: event}))(t)
	back := func(e *engine.Engine, with guest.Token) (guest.Token, error) {
		return boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: event, RefreshToken: with.RefreshToken})
	}

	// restoreFrom returns a restore that still knows Ann, and whose tokens for her source must accept only if it is replaced.
	restoreFrom := func(source *engine.Engine, o engine.RestoreOptions) *engine.Engine {
		t.Helper()
		restored, _ := restore(t, backupOf(t, source), o)
		must(restored.Access().Recognise(ctx, ann.Token))(t)
		signed := must(back(restored, ann))(t)
		if o.Replace {
			must(source.Access().Recognise(ctx, signed.Token))(t)
			return restored
		}
		for _, other := range []*engine.Engine{original, source} {
			wantIs(t, "the copy's token", errOf(other.Access().Recognise(ctx, signed.Token)), access.ErrUnauthenticated)
			if errOf(back(other, signed)) == nil {
				t.Errorf("a refresh token of the copy %+v is accepted", o)
			}
		}
		return restored
	}
	restoreFrom(original, engine.RestoreOptions{Live: true})
	restoreFrom(original, engine.RestoreOptions{Isolated: true})
	restoreFrom(restoreFrom(original, engine.RestoreOptions{}), engine.RestoreOptions{Live: true})
	restoreFrom(original, engine.RestoreOptions{Replace: true})
}
