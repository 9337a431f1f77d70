//go:build slow

package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm/directory"
)

// TestFormerStaffDoNotWriteThroughALaggingNode: the node still accepts their sessions, but the event's group does not.
func TestFormerStaffDoNotWriteThroughALaggingNode(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes := openCluster(t, 1)
	event := newEvent(t, nodes[0], "2094-05-01")
	at := findFollower(nodes, 0)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	acc := other.Access()
	ids := map[string]string{}
	callers := map[string]engine.Caller{}
	for _, name := range []string{"removed", "retried", "demoted", "renamed"} {
		ids[name] = must(lagging.Access().AddStaff(ctx, access.NewStaff{Email: name + "@example.org", Name: name, Role: access.BoxOffice}))(t).StaffID
		link := must(acc.CreateLink(ctx, access.NewLink{Name: name, Role: access.BoxOffice, Subject: ids[name]}))(t)
		callers[name] = engine.Caller{Identity: must(lagging.Access().RecogniseSession(ctx, must(acc.SignInWithLink(ctx, link.Token))(t).Secret))(t)}
	}
	claimAs := func(name, seat string) error {
		return errOf(lagging.Hold(engine.WithCaller(ctx, callers[name]), engine.HoldRequest{EventID: event, HolderID: name, SeatIDs: []string{seat}}))
	}
	noError(t, claimAs("removed", "A-2")) // caches the event, which a stalled replica cannot read
	defer stallFollower(t, lagging, 0)()

	must(other.Parts().Replicas.Commit(ctx, 0, &directory.RemoveStaff{ID: ids["retried"]}))(t) // a removal that has failed halfway
	noError(t, claimAs("retried", "A-3"))
	noError(t, acc.RemoveStaff(ctx, ids["retried"]))
	noError(t, acc.RemoveStaff(ctx, ids["removed"]))
	must(acc.ChangeStaff(ctx, access.StaffChange{StaffID: ids["demoted"], Role: new(access.Door)}))(t)
	must(acc.ChangeStaff(ctx, access.StaffChange{StaffID: ids["renamed"], Name: new("Ada")}))(t)
	for _, name := range []string{"removed", "retried", "demoted"} {
		wantRefusal(t, name, claimAs(name, "A-1"), access.ErrUnauthenticated)
	}
	noError(t, claimAs("renamed", "A-1"))
}
