package engine_test

import (
	"context"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/integration"
)

// keyBy creates an admin key as the caller in ctx, and returns the context of the new key's calls.
func keyBy(ctx context.Context, t *testing.T, e *engine.Engine) (id string, _ context.Context) {
	key := must(e.Access().Create(ctx, access.NewKey{Name: "ops", Role: access.Admin}))(t)
	return key.KeyID, engine.WithCaller(ctx, engine.Caller{Identity: must(e.Access().Recognise(ctx, key.Secret))(t)})
}

// The calls here were authenticated before the revocation, so only the groups can refuse them.
func TestGroupsRefuseRevokedDependents(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 2})
	event := hallEvent(t, e).EventID
	leaked, asLeaked := keyBy(t.Context(), t, e)
	_, asChild := keyBy(asLeaked, t, e)
	link := must(e.Access().CreateLink(asChild, access.NewLink{Person: access.Person{Name: "Eve", Role: access.Admin}, By: engine.CallerFrom(asChild).Identity}))(t)
	session := must(e.Access().SignInWithLink(t.Context(), link.Token))(t)
	asSession := engine.WithCaller(t.Context(), engine.Caller{Identity: must(e.Access().RecogniseSession(t.Context(), session.Secret))(t)})

	wantIs(t, "without a choice", errOf(e.Access().Revoke(t.Context(), leaked)), access.ErrHasDependents)
	must(e.Access().Revoke(t.Context(), leaked, access.RevokeDependents))(t)
	for _, ctx := range []context.Context{asLeaked, asChild, asSession} {
		wantIs(t, "a claim", errOf(e.Hold(ctx, engine.HoldRequest{EventID: event, HolderID: "eve", SeatIDs: []string{"A-1"}})), access.ErrUnauthenticated)
	}
}

func TestRestoreKeepsDependents(t *testing.T) {
	r := newAccessRig(t)
	leaked, asLeaked := keyBy(t.Context(), t, r.e)
	child, asChild := keyBy(asLeaked, t, r.e)
	hook := must(boxoffice.Of(r.e).Integrations().CreateWebhook(asChild, integration.NewWebhook{VenueID: "club", URL: "https://thief.example/"}))(t)
	cut := r.flush()
	must(r.e.Access().Revoke(t.Context(), leaked, access.KeepDependents))(t)
	r.flush()
	r.restore(engine.BackupSource{Store: r.store, At: cut})
	wantIs(t, "after a restore", errOf(r.e.Access().Revoke(t.Context(), child)), access.ErrHasDependents)

	// A restore repeats the revocation of dependents too.
	cut = r.flush()
	must(r.e.Access().Revoke(t.Context(), leaked, access.RevokeDependents))(t)
	r.flush()
	r.restore(engine.BackupSource{Store: r.store, At: cut})
	wantIs(t, "the key", r.e.Access().CheckKey(child), access.ErrUnauthenticated)
	ref := integration.Ref{VenueID: "club", WebhookID: hook.WebhookID}
	wantIs(t, "the webhook", boxoffice.Of(r.e).Integrations().CheckWebhook(t.Context(), ref), integration.ErrUnknownWebhook)
}
