//go:build slow

package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/shard"
)

// Beside old nodes, the first organizer gets the id that those derive, and the second one an id of its own.
func TestErasuresAreRetriedAcrossAnUpgrade(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e, _ := open(t, m.old(shard.LineageVersion-1))
	erase := func(venue, holder string) (engine.Erasure, error) {
		return e.Erase(organizer(t, venue), engine.EraseRequest{HolderID: holder, IdempotencyKey: "request-1"})
	}
	ids := map[string]string{}
	for _, venue := range []string{"arena", "club"} {
		ids[venue] = must(erase(venue, "42"))(t).ErasureID
	}
	noError(t, e.Close())

	e = start(t, m.old(0))
	for venue, id := range ids {
		if got := must(erase(venue, "42"))(t).ErasureID; got != id {
			t.Errorf("the retry of %s is %s, want %s", venue, got, id)
		}
		wantIs(t, "another holder", errOf(erase(venue, "43")), engine.ErrIdempotencyMismatch)
	}
	must(erase("opera", "43"))(t)
}
