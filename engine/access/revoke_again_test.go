package access_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/testhook"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/propose"
)

func TestRevocationIsLoggedOnce(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Now())
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 2}), enginetest.WithClock(clock))
	ctx := t.Context()
	a := e.Access()
	groups := testhook.Groups(e)
	writes := func(what string, do func() error, want ...int) {
		t.Helper()
		enginetest.Drain(t, e)
		var before []uint64
		for _, g := range groups {
			before = append(before, g.(*raftfsm.Group).Applied())
		}
		err := do()
		var got []int
		for no, g := range groups {
			if g.(*raftfsm.Group).Applied() != before[no] {
				got = append(got, no)
			}
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s writes to the groups %v, want %v: %v", what, got, want, err)
		}
	}
	ada := access.Person{Name: "Ada", Role: access.Door}
	key, err0 := a.Create(ctx, access.NewKey{Name: "phone", Role: access.Door})
	ofKey, err1 := a.SignInWithKey(ctx, key.Secret, 0)
	interrupted, err2 := a.SignIn(ctx, ada, 0)
	expired, err3 := a.SignIn(ctx, ada, time.Second)
	if err := errors.Join(err0, err1, err2, err3); err != nil {
		t.Fatal(err)
	}
	signOut := func(s access.Started) func() error { return func() error { return a.SignOut(ctx, s.Secret) } }
	revoke := func() error { _, err := a.Revoke(ctx, key.KeyID); return err }

	writes("revoking a key", revoke, 0, 1, 2)
	writes("revoking it again", revoke, 0)
	writes("signing out of its session", signOut(ofKey))

	r := propose.NewRequest()
	r.Cmd = &directory.RevokeSession{ID: interrupted.SessionID}
	writes("the first step of a sign-out", func() error { return groups[0].(*raftfsm.Group).Propose(ctx, r) }, 0)
	writes("its retry", signOut(interrupted), 1, 2)
	writes("another retry", signOut(interrupted))

	clock.Advance(48 * time.Hour)
	writes("signing out long after the end", signOut(expired), 0)
	writes("that again", signOut(expired))
}
