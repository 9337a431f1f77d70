package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

var adaAtTheCounter = access.Person{Name: "Ada", Role: access.BoxOffice}

func TestSessionSurvivesARestartButNoRestore(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1}
	e := start(t, cfg)
	kept, ended := must(e.Access().SignIn(t.Context(), adaAtTheCounter, 0))(t), must(e.Access().SignIn(t.Context(), adaAtTheCounter, 0))(t)
	link := must(e.Access().CreateLink(t.Context(), access.NewLink{Person: adaAtTheCounter}))(t)
	wantIs(t, "signing out", e.Access().SignOut(t.Context(), ended.Secret), nil)
	backup := backupOf(t, e)
	wantIs(t, "closing", e.Close(), nil)

	e = start(t, cfg)
	wantIs(t, "after a restart", errOf(e.Access().RecogniseSession(t.Context(), kept.Secret)), nil)
	wantIs(t, "the ended one", errOf(e.Access().RecogniseSession(t.Context(), ended.Secret)), access.ErrSessionEnded)

	restored, _ := restore(t, backup, engine.RestoreOptions{})
	wantIs(t, "after a restore", errOf(restored.Access().RecogniseSession(t.Context(), kept.Secret)), access.ErrSessionEnded)
	wantIs(t, "a link after a restore", errOf(restored.Access().SignInWithLink(t.Context(), link.Token)), access.ErrUnauthenticated)
}
