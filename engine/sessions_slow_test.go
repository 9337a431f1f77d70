//go:build slow

package engine_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// TestEndedSessionDoesNotWriteThroughALaggingNode: the node still accepts the session, but the event's group does not.
func TestEndedSessionDoesNotWriteThroughALaggingNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	id := newEvent(t, nodes[0], "2094-05-01")
	at := findFollower(nodes, 0)
	other := nodes[(at+1)%len(nodes)].Access()
	lagging := nodes[at]
	key := must(other.Create(t.Context(), access.NewKey{Name: "till", Role: access.BoxOffice}))(t)
	var sessions []access.Started
	var callers []*access.Identity
	for i := range 4 {
		s := must(other.SignIn(t.Context(), adaAtTheCounter, 0))(t)
		if i == 2 {
			s = must(other.SignInWithKey(t.Context(), key.Secret, 0))(t)
		}
		sessions, callers = append(sessions, s), append(callers, must(lagging.Access().RecogniseSession(t.Context(), s.Secret))(t))
	}

	// A caller's first claim caches the event and the cluster version. Reading either from a stalled replica would block.
	first := engine.WithCaller(t.Context(), engine.Caller{Identity: callers[3]})
	must(lagging.Hold(first, engine.HoldRequest{EventID: id, HolderID: "bob", SeatIDs: []string{"A-2"}}))(t)
	defer stallFollower(t, lagging, 0)()
	wantIs(t, "revoking", other.RevokeSession(t.Context(), sessions[0].SessionID), nil)
	wantIs(t, "signing out", other.SignOut(t.Context(), sessions[1].Secret), nil)
	must(other.Revoke(t.Context(), key.KeyID))(t)
	for i, who := range callers {
		ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: who})
		_, err := lagging.Hold(ctx, engine.HoldRequest{EventID: id, HolderID: "ann", SeatIDs: []string{"A-1"}})
		if i == 3 {
			wantIs(t, "the session that goes on", err, nil)
		} else {
			wantRefusal(t, "a claim", err, access.ErrUnauthenticated)
		}
	}
}

func TestLinkWorksOnceInACluster(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	link := must(nodes[0].Access().CreateLink(t.Context(), access.NewLink{Person: adaAtTheCounter}))(t)
	var all sync.WaitGroup
	var started atomic.Int32
	for i := range 9 {
		all.Go(func() {
			s, err := nodes[i%3].Access().SignInWithLink(t.Context(), link.Token)
			if err == nil {
				started.Add(1)
				_, err = nodes[(i+1)%3].Access().RecogniseSession(t.Context(), s.Secret)
				wantIs(t, "the session on another node", err, nil)
			} else if !errors.Is(err, access.ErrUnauthenticated) {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if started.Load() != 1 {
		t.Errorf("the link has started %d sessions", started.Load())
	}
}
