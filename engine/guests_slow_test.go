//go:build slow

package engine_test

import (
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
)

// TestGuestsOnALaggingNode: another node has issued a code and tokens, with a secret that this one lacks when they arrive.
func TestGuestsOnALaggingNode(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	box := new(enginetest.Mailbox)
	nodes := openCluster(t, 1, func(c *engine.Config) { c.Mail = box })
	event := guestEvent(t, nodes[0], engine.EventSpec{})
	at := findFollower(nodes, 0)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	old := must(boxoffice.Of(lagging).GuestToken(ctx, guest.Request{EventID: event}))(t)
	must(lagging.Access().Recognise(ctx, old.Token))(t)

	resume := stallFollower(t, lagging, 0)
	defer resume()
	must(boxoffice.Of(other).RotateGuestSecret(ctx, guest.Rotation{}))(t)
	code := mailedCode(t, other, box, event)
	ann := must(boxoffice.Of(other).GuestToken(ctx, code))(t)
	var calls sync.WaitGroup
	for _, r := range []guest.Request{code, {EventID: event, RefreshToken: ann.RefreshToken}} {
		calls.Go(func() {
			if got, err := boxoffice.Of(lagging).GuestToken(ctx, r); got.HolderID != ann.HolderID {
				t.Errorf("got %q, %v, want %s", got.HolderID, err, ann.HolderID)
			}
		})
	}
	calls.Go(func() { wantIs(t, "the new token", errOf(lagging.Access().Recognise(ctx, ann.Token)), nil) })
	newEvent(t, other, "2099-05-02") // the calls get as far as they can meanwhile
	resume()
	calls.Wait()
	wantIs(t, "the old token", errOf(lagging.Access().Recognise(ctx, old.Token)), access.ErrUnauthenticated)
}
