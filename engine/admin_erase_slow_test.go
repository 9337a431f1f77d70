//go:build slow

package engine_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Cluster version 16 derived an erasure's id without the organizer.
func TestErasureWithAnUnscopedIDIsRetried(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	arena := organizer(t, "arena")
	event := must(e.CreateEvent(arena, eventAt("arena", 1)))(t).EventID
	must(e.Admin().Erase(arena, engine.EraseRequest{HolderID: "42"}))(t) // creates the erasure key

	// Store an erasure of the event as that version did.
	var key [32]byte
	old := &directory.PutErasure{Kind: directory.OfEvent, EventID: event, Venues: []string{"arena"}}
	noError(t, e.Parts().Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) {
		key = d.ErasureKey()
		first := d.Erasures()[0]
		old.KeyID = first.KeyID
		old.Until = first.Until
	}))
	id := hmac.New(sha256.New, key[:])
	id.Write([]byte("erasure\x00" + engine.CallerFrom(arena).Name + "\x00request-1"))
	old.ID = [16]byte(id.Sum(nil))
	must(e.Parts().Replicas.Commit(t.Context(), 0, old))(t)

	retry := must(e.Admin().Erase(arena, engine.EraseRequest{EventID: event, IdempotencyKey: "request-1"}))(t)
	if want := erasures.PublicID(old.ID); retry.ErasureID != want {
		t.Errorf("the retry is %s, want %s", retry.ErasureID, want)
	}
	other := engine.EraseRequest{HolderID: "43", IdempotencyKey: "request-1"}
	wantIs(t, "another request", errOf(e.Admin().Erase(arena, other)), engine.ErrIdempotencyMismatch)
	wantIs(t, "another organizer", errOf(e.Admin().Erase(organizer(t, "club"), other)), nil)
}
