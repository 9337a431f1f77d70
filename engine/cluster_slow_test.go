//go:build slow

package engine_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/store"
)

// TestThreeEnginesAreOneCluster: a seat claimed at one node is taken at every node. That stays true after
// the leader is lost and a fourth node has replaced it.
func TestThreeEnginesAreOneCluster(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "b", "c")
	all := m.open(m.config("a", 3, "a", "b", "c"), m.config("b", 3, "c", "b", "a"), m.config("c", 3, "a", "b", "c"))
	ctx := t.Context()
	putHall(t, all[0])
	ev := must(all[1].CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2094-01-01", ChartID: "hall"}))(t)
	hold := func(e *engine.Engine, seat, key string) (engine.Hold, error) {
		return e.Hold(ctx, keyed(engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{seat}, HolderID: "ada", IdempotencyKey: key}))
	}
	for i, e := range all {
		h, err := hold(e, fmt.Sprintf("A-%d", i+1), fmt.Sprint("key", i))
		if err != nil {
			t.Fatalf("engine %d: %v", i, err)
		}
		for k, other := range all {
			if again, err := hold(other, fmt.Sprintf("A-%d", i+1), fmt.Sprint("key", i)); err != nil || again.HoldID != h.HoldID {
				t.Errorf("the same request at engine %d: %v, %v", k, again.HoldID, err)
			}
			if _, err := hold(other, fmt.Sprintf("A-%d", i+1), ""); !errors.Is(err, engine.ErrSeatsUnavailable) {
				t.Errorf("a taken seat at engine %d: %v", k, err)
			}
			if _, err := other.HoldByID(ctx, h.HoldID); err != nil {
				t.Errorf("the hold at engine %d: %v", k, err)
			}
		}
	}
	if v := clusterOf(t, all[2]); len(v.Nodes) != 3 || v.Cluster.IsZero() {
		t.Errorf("%+v", v)
	}

	// A backup made at any node has the sales of all nodes, and can start another cluster.
	restored := filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(ctx, bytes.NewReader(backupOf(t, all[1])), restored, engine.RestoreOptions{}))(t)
	again := m.open(engine.Config{Dir: restored, Cluster: &engine.Cluster{Listen: m.port("again"), Insecure: true}})[0]
	if got, err := again.Event(ctx, ev.EventID); err != nil || got.Seats.Held != 3 {
		t.Errorf("restored: %+v, %v", got.Seats, err)
	}
	if v := clusterOf(t, again); len(v.Nodes) != 1 || v.Cluster == clusterOf(t, all[0]).Cluster {
		t.Errorf("restored: %+v", v)
	}

	// One node stops; writes continue.
	noError(t, all[0].Close())
	must(hold(all[1], "A-4", "after"))(t)
	// A fourth node joins. The lost node is removed with Force, because a sale is in flight.
	four := m.open(m.config("d", 0, "b", "c"))[0]
	wantIs(t, "HoldByID", errOf(four.HoldByID(ctx, must(hold(all[2], "A-5", ""))(t).HoldID)), nil)
	noError(t, four.Admin().RemoveNode(ctx, engine.NodeChange{NodeID: "a", DuringSales: true, Force: true}))
	noError(t, four.Admin().AddNode(ctx, engine.NodeChange{NodeID: "d", DuringSales: true}))
	eventually(t, "d votes everywhere in a's place", func() bool {
		for _, g := range clusterOf(t, four).Groups {
			if !slices.Contains(g.Voters, "d") || slices.Contains(g.Voters, "a") || !g.Quorum {
				return false
			}
		}
		return true
	})
	must(hold(four, "A-6", "at the fourth"))(t)
	// The removed node is refused with its old directory, and with a new one under the same id.
	cfg := m.config("a", 3, "a", "b", "c")
	opening, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	wantIs(t, "a node that was removed while it was down", errOf(engine.Open(opening, cfg)), engine.ErrNodeRemoved)
	wantIs(t, "its next start, which asks no other node", errOf(engine.Start(opening, cfg)), engine.ErrNodeRemoved)
	noError(t, os.RemoveAll(cfg.Dir))
	wantIs(t, "a removed node under its id with a new folder", errOf(engine.Open(opening, cfg)), engine.ErrNodeRemoved)
}

// TestAllAddressesChange: a cluster whose nodes all restart with new addresses forms again from the new
// Join list, before there is a majority to ask.
func TestAllAddressesChange(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "b", "c")
	all := m.open(m.three()...)
	putHall(t, all[0])
	for _, e := range all {
		noError(t, e.Close())
	}
	m.ports = map[string]string{}
	for _, id := range []string{"x", "y", "z"} {
		m.port(id) // so that no node gets its old address
	}
	all = m.open(m.three()...)
	must(all[1].CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2094-01-01", ChartID: "hall"}))(t)
	eventually(t, "the directory has the new addresses", func() bool {
		for _, n := range clusterOf(t, all[2]).Nodes {
			if n.Addr != m.port(n.NodeID) {
				return false
			}
		}
		return true
	})
}

// waitVoting waits until a node reports that it votes, and checks that this is true.
func waitVoting(t *testing.T, e *engine.Engine, id string) {
	t.Helper()
	eventually(t, id+" says that it votes", func() bool { return e.Admin().Voting() == nil })
	eventually(t, "every group has a leader that answers", func() bool {
		groups := clusterOf(t, e).Groups
		for _, g := range groups {
			if len(g.Voters) > 0 && !slices.Contains(g.Voters, id) {
				t.Fatalf("%s says that it votes, and group %d has %v", id, g.Group, g.Voters)
			}
		}
		return !slices.ContainsFunc(groups, func(g engine.ClusterGroup) bool { return len(g.Voters) == 0 })
	})
}

// TestVotingWaitsForVotes: a new node catches up before it votes, and reports its vote only then. Once it
// votes, it stays ready whatever happens to the other nodes.
func TestVotingWaitsForVotes(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "b")
	a := m.open(m.config("a", 1, "a"))[0]
	eventually(t, "the first votes", func() bool { return a.Admin().Voting() == nil })
	b := m.open(m.config("b", 0, "a"))[0]
	waitVoting(t, b, "b")
	noError(t, a.Close())
	wantIs(t, "alone", b.Admin().Voting(), nil)
}

// TestDeadVoterIsReplaced: a follower replaces a voter that is silent for too long, even during a sale. The
// old voter stays a member, and follows when it is back.
func TestDeadVoterIsReplaced(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "b", "c", "d")
	var cfgs []engine.Config
	for _, id := range []string{"a", "b", "c", "d"} {
		cfg := m.config(id, 3, "a", "b", "c", "d") // which three of the four bootstrap the cluster depends on their ports
		cfg.Cluster.ReplaceAfter = 5 * time.Second // so that a short pause does not count as a dead node
		cfgs = append(cfgs, cfg)
	}
	all := m.open(cfgs...)
	putHall(t, all[0])
	nextYear := time.Now().AddDate(1, 0, 0).Format(time.DateOnly) // a sale ends when the event begins
	ev := must(all[0].CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: nextYear, ChartID: "hall"}))(t)
	var selling *raftGroup
	eventually(t, "every group has three voters", func() bool {
		for _, g := range clusterOf(t, all[0]).Groups {
			if len(g.Voters) != 3 || g.Leader == "" {
				return false
			}
			if g.Selling {
				selling = &raftGroup{g.Group, g.Voters}
			}
		}
		return selling != nil
	})
	victim := slices.Index([]string{"a", "b", "c", "d"}, selling.voters[0])
	id := selling.voters[0]
	witness := all[(victim+1)%4]
	noError(t, all[victim].Close())
	eventually(t, id+" votes nowhere", func() bool {
		for _, g := range clusterOf(t, witness).Groups {
			if !g.Quorum || slices.Contains(g.Voters, id) { // only the leader knows the voters
				return false
			}
		}
		return true
	})
	hold(t, witness, ev.EventID, "A-1")
	back := m.open(cfgs[victim])[0]
	if got, err := back.Event(t.Context(), ev.EventID); err != nil || got.Seats.Held != 1 {
		t.Errorf("%+v, %v", got.Seats, err)
	}
	if slices.Contains(clusterOf(t, back).Groups[selling.no].Voters, id) {
		t.Errorf("it votes in the group that sells again: nobody was missing there")
	}
}

type raftGroup struct {
	no     int
	voters []string
}

// TestUnknownKeysWithoutLeader: callers whose key a node does not know wait together, not one after the other.
func TestUnknownKeysWithoutLeader(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	made := must(nodes[0].Access().Create(t.Context(), access.NewKey{Name: "web-shop", Role: access.Shop}))(t)
	must(nodes[0].Access().Recognise(t.Context(), made.Secret))(t)
	for _, e := range nodes[1:] {
		noError(t, e.Close())
	}
	// A leader that is left alone goes on leading for a moment, and its response is right: nobody can have made a key elsewhere.
	eventually(t, "the last node has no leader", func() bool { return nodes[0].Admin().Status()[0].Leader == "" })
	unknown := strings.Replace(made.Secret, made.KeyID[len("key_"):], strings.Repeat("0", len(made.KeyID)-len("key_")), 1)
	begun := time.Now()
	var callers sync.WaitGroup
	for range 5 {
		callers.Go(func() {
			wantIs(t, "an unknown key without a leader", errOf(nodes[0].Access().Recognise(t.Context(), unknown)), engine.ErrNoQuorum)
		})
	}
	callers.Wait()
	if took := time.Since(begun); took > 20*time.Second { // a call waits 8 s for a leader
		t.Errorf("the callers waited for one another, %v in all", took)
	}
	wantIs(t, "a known key without a leader", errOf(nodes[0].Access().Recognise(t.Context(), made.Secret)), nil)
}

// TestWithoutQuorum: the last node of a cluster still serves reads, marked as stale, and refuses writes
// with the right outcome. With a second node everything works again.
func TestWithoutQuorum(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "b", "c")
	all := m.open(m.three()...)
	ctx := t.Context()
	putHall(t, all[0])
	ev := must(all[0].CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2094-01-01", ChartID: "hall"}))(t)
	last := all[0]
	hold(t, last, ev.EventID, "A-1")
	stale := func() bool {
		d := must(serving.Of(last).Stale(ctx, ev.EventID))(t)
		return d > 0
	}
	eventually(t, "it is fresh, with a quorum", func() bool { return !stale() })
	eventually(t, "the event says so", func() bool {
		got := must(last.Event(ctx, ev.EventID))(t)
		return !got.Stale
	})
	for _, e := range all[1:] {
		noError(t, e.Close())
	}
	eventually(t, "it is stale", stale)
	if got, err := last.Event(ctx, ev.EventID); err != nil || !got.Stale || got.Seats.Held != 1 {
		t.Errorf("the event without a quorum: %+v, %v", got, err)
	}
	if got, err := last.SeatMap(ctx, ev.EventID, 0); err != nil || got.Stale < time.Second || got.Status(0) != engine.SeatHeld {
		t.Errorf("the map without a quorum: %+v, %v", got, err)
	}
	_, err := last.Hold(ctx, engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-2"}, HolderID: "ada"})
	wantRefusal(t, "a hold without a quorum", err, engine.ErrNoQuorum)

	m.open(m.config("b", 3, "a", "b", "c"))
	eventually(t, "it is fresh again", func() bool { return !stale() })
	eventually(t, "seats are sold again", func() bool {
		_, err := last.Hold(ctx, engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-2"}, HolderID: "ada", IdempotencyKey: "again"})
		return err == nil
	})
}

// TestLoneFolderTakesANameWhereverItIsStopped: a single node gets the name that it will have in a cluster.
// After a crash at any step of the renaming, its data directory still opens, alone or in the cluster.
func TestLoneFolderTakesANameWhereverItIsStopped(t *testing.T) {
	t.Parallel()
	const groups = 2
	dir := t.TempDir()
	for _, logs := range []engine.LogStore{engine.LogStoreWAL, engine.LogStoreBolt} {
		cfg := engine.Config{Dir: filepath.Join(dir, string(logs)), Groups: groups, LogStore: logs}
		e, err := engine.Open(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		putHall(t, e)
		for step := range groups + 3 {
			spec := engine.EventSpec{VenueID: "hall", EventDate: fmt.Sprintf("2094-01-%02d", step+1), ChartID: "hall"}
			if _, err := e.CreateEvent(t.Context(), spec); err != nil {
				t.Fatalf("after %d steps: %v", step, err)
			}
			noError(t, e.Close())
			name := fmt.Sprintf("usher-%d", step)
			beginRename(t, cfg.Dir, name)
			if err := backup.RenameVoter(cfg.Dir, step-1, store.Kind(logs), name); err != nil { // rename only the first step-1 groups
				t.Fatal(err)
			}
			e, err = engine.Open(t.Context(), cfg)
			if err != nil {
				t.Fatalf("stopped after %d steps: %v", step, err)
			}
			if v := clusterOf(t, e); v.SeenBy != name {
				t.Errorf("the node's name is %s, not %s", v.SeenBy, name)
			}
		}
		noError(t, e.Close())
		rep, err := inspect.Folders(t.Context(), cfg.Dir)
		if err != nil || len(rep.Problems) > 0 {
			t.Errorf("%v, %+v", err, rep)
		}
	}
}

// beginRename records in the data directory that the node is being renamed.
func beginRename(t *testing.T, dir, name string) {
	t.Helper()
	path := filepath.Join(dir, "engine.json")
	raw := must(os.ReadFile(path))(t)
	id := map[string]any{}
	noError(t, json.Unmarshal(raw, &id))
	id["rename_to"] = name
	delete(id, "checksum")
	raw = must(json.Marshal(id))(t)
	noError(t, os.WriteFile(path, raw, 0o600))
}

// TestKeysInACluster: a key that was made on one node works on the others at once, and revoking it ends it on all.
func TestKeysInACluster(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	for i, from := range nodes {
		made := must(from.Access().Create(t.Context(), access.NewKey{Name: "web-shop", Role: access.Shop}))(t)
		for _, node := range nodes {
			if who, err := node.Access().Recognise(t.Context(), made.Secret); err != nil || who.KeyID != made.KeyID {
				t.Errorf("a new key: %+v %v", who, err)
			}
		}
		must(nodes[(i+1)%len(nodes)].Access().Revoke(t.Context(), made.KeyID))(t)
		for _, node := range nodes {
			eventually(t, "the revocation reaches the node", func() bool { // with the next heartbeat
				return errors.Is(errOf(node.Access().Recognise(t.Context(), made.Secret)), access.ErrUnauthenticated)
			})
		}
	}
}

// TestAnyNodeAnswers takes holds through all their steps, each step at the next node. No node contradicts
// an earlier answer of another.
func TestAnyNodeAnswers(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 4)
	ctx := t.Context()
	step := 0
	next := func() *engine.Engine { step++; return nodes[step%3] }
	for i := range 12 {
		step = i // so that each node gets each kind of step
		id := newEvent(t, next(), fmt.Sprintf("2094-05-%02d", i+1))
		h, err := next().Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1", "B-2"}, HolderID: "ada", IdempotencyKey: "k"})
		if err != nil {
			t.Fatalf("hold %d: %v", i, err)
		}
		if got, err := next().HoldByID(ctx, h.HoldID); err != nil || got.Status != engine.HoldHeld {
			t.Fatalf("hold %d at another node: %+v, %v", i, got, err)
		}
		again, err := next().Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1", "B-2"}, HolderID: "ada", IdempotencyKey: "k"})
		if err != nil || again.HoldID != h.HoldID || again.FencingToken != h.FencingToken {
			t.Fatalf("hold %d asked for again: %+v, %v", i, again, err)
		}
		longer, err := next().Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: time.Hour})
		if err != nil || !longer.ExpiresAt.After(h.ExpiresAt) {
			t.Fatalf("extend %d: %+v, %v", i, longer, err)
		}
		if _, err := next().Fence(ctx, h.HoldID, h.FencingToken); err != nil {
			t.Fatalf("fence %d: %v", i, err)
		}
		b, err := next().Book(ctx, bookRequest(h, ""))
		if err != nil || b.Status != engine.BookingBooked || len(b.SeatIDs) != 2 {
			t.Fatalf("book %d: %+v, %v", i, b, err)
		}
		if got, err := next().BookingByID(ctx, b.BookingID); err != nil || got.BookingID != b.BookingID {
			t.Fatalf("booking %d at another node: %+v, %v", i, got, err)
		}
		c, err := next().CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID})
		if err != nil || c.Status != engine.BookingCancelled {
			t.Fatalf("cancel %d: %+v, %v", i, c, err)
		}
		if err := next().Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken}); err != nil && !errors.Is(err, engine.ErrAlreadyBooked) {
			t.Fatalf("release %d: %v", i, err)
		}
	}
	for _, e := range nodes {
		page, err := e.Events(engine.WithConsistency(ctx, engine.Leader), engine.EventFilter{})
		if err != nil || len(page.Items) != 12 {
			t.Errorf("%d events, %v", len(page.Items), err)
		}
		wantIs(t, "an event that does not exist", errOf(e.Event(ctx, "hall:1999-01-01")), engine.ErrUnknownEvent)
	}
}

// TestRejectionDoesNotWaitForALaggingReplica: the leader's rejection is final, so the caller gets it, and not ErrNoQuorum.
func TestRejectionDoesNotWaitForALaggingReplica(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	id := newEvent(t, nodes[0], "2094-05-01")
	follower := nodes[findFollower(nodes, 1)]
	h := hold(t, follower, id, "A-1")
	must(follower.HoldByID(t.Context(), h.HoldID))(t)
	defer stallFollower(t, follower, 1)()
	_, err := follower.Extend(t.Context(), engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken + 1, TTL: time.Minute})
	wantRefusal(t, "a stale token", err, engine.ErrStaleFencingToken)
}

// TestFollowerFindsANewCheckin: a follower learns of a commit later than the leader, so it must catch up before it says "unknown".
func TestFollowerFindsANewCheckin(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	id := newEvent(t, nodes[0], "2094-05-01")
	ticket := must(nodes[0].SignedTickets(t.Context(), book(t, nodes[0], hold(t, nodes[0], id, "A-1")).BookingID))(t)[0]
	for i := range 3 * len(nodes) { // each node checks in, so the leader does too
		in := must(nodes[i%3].CheckIn(t.Context(), engine.CheckinRequest{Ticket: ticket.Signed, EventID: ticket.EventID}))(t)
		must(nodes[(i+1)%3].UndoCheckin(t.Context(), in.CheckinID))(t)
	}
}

// TestReadReplica: a read replica serves reads, forwards claims to the leader, and never votes.
func TestReadReplica(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "r")
	a := m.open(m.config("a", 1, "a"))[0]
	ev := hallEvent(t, a)
	cfg := m.config("r", 0, "a")
	cfg.Cluster.ReadReplica = true
	r := m.open(cfg)[0]
	h := hold(t, r, ev.EventID, "A-1")
	if got, err := r.HoldByID(t.Context(), h.HoldID); err != nil || got.HoldID != h.HoldID {
		t.Errorf("what it was told itself: %+v, %v", got, err)
	}
	sm, err := r.SeatMap(t.Context(), ev.EventID, h.Version)
	if err != nil || sm.Version < h.Version {
		t.Errorf("min_version: %v", err)
	}
	for _, g := range clusterOf(t, r).Groups {
		if slices.Contains(g.Voters, "r") || !slices.Contains(g.Others, "r") {
			t.Errorf("group %d: voters %v, read replicas %v", g.Group, g.Voters, g.Others)
		}
	}
	noError(t, r.Admin().AddNode(t.Context(), engine.NodeChange{NodeID: "r", DuringSales: true}))
	if err := a.Admin().RemoveNode(t.Context(), engine.NodeChange{NodeID: "a", Force: true}); err == nil || !strings.Contains(err.Error(), `"a"`) {
		t.Errorf("the only voter was removed: %v", err)
	}

	// Its data directory agrees.
	noError(t, r.Close())
	rep, err := inspect.Folders(t.Context(), cfg.Dir)
	if err != nil || len(rep.Problems) > 0 {
		t.Fatal(err, rep)
	}
	for _, g := range rep.Replicas[0].Groups {
		if !slices.Equal(g.Voters, []string{"a"}) {
			t.Errorf("group %d's voters are %v", g.Group, g.Voters)
		}
	}
}

// TestRevokedKeyDoesNotWriteThroughALaggingNode: the node still accepts the key, but the event's group does not.
func TestRevokedKeyDoesNotWriteThroughALaggingNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	id := newEvent(t, nodes[0], "2094-05-01")
	at := findFollower(nodes, 0)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	key := must(other.Access().Create(t.Context(), access.NewKey{Name: "web-shop", Role: access.Shop}))(t)
	ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: must(lagging.Access().Recognise(t.Context(), key.Secret))(t)})
	claim := engine.HoldRequest{EventID: id, HolderID: "ann", SeatIDs: []string{"A-1"}}
	h := must(lagging.Hold(ctx, claim))(t)

	defer stallFollower(t, lagging, 0)()
	must(other.Access().Revoke(t.Context(), key.KeyID))(t)
	claim.SeatIDs = []string{"A-2"}
	wantRefusal(t, "a claim", errOf(lagging.Hold(ctx, claim)), access.ErrUnauthenticated)
	wantRefusal(t, "a batch", lagging.HoldMany(ctx, []engine.HoldRequest{claim})[0].Err, access.ErrUnauthenticated)
	wantRefusal(t, "a release", lagging.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID}), access.ErrUnauthenticated)
	if held := must(other.Event(engine.WithConsistency(t.Context(), engine.Leader), id))(t).Seats.Held; held != 1 {
		t.Errorf("%d seats are held", held)
	}
	for i, e := range nodes { // the leader packs claims, and the others forward them
		var rs []engine.HoldRequest
		for _, seat := range seatIDs(3, 10)[10+3*i:][:3] {
			rs = append(rs, engine.HoldRequest{EventID: id, HolderID: "bob", SeatIDs: []string{seat}})
		}
		must(e.Event(t.Context(), id))(t) // claims for an event that is not cached are not batched
		got := holdFor(ctx, e, []context.Context{t.Context(), ctx, t.Context()}, rs)
		wantRefusal(t, "a claim among those of others", got[1].Err, access.ErrUnauthenticated)
		wantIs(t, "the others' claims", errors.Join(got[0].Err, got[2].Err), nil)
	}
}

// TestCrowdAtAllNodes: a seat is granted once, whichever node gets the claim. At that node the caller sees
// at once that the seat is held.
func TestCrowdAtAllNodes(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	ctx := t.Context()
	id := newEvent(t, nodes[0], "2094-05-01")
	seats := seatIDs(3, 3)
	var owners [9]atomic.Int32
	var wg sync.WaitGroup
	for caller := range 60 {
		wg.Go(func() {
			e := nodes[caller%3]
			for i := range seats {
				at := (i + caller) % len(seats)
				h, err := e.Hold(ctx, keyed(engine.HoldRequest{EventID: id, SeatIDs: seats[at : at+1], HolderID: fmt.Sprint("h", caller)}))
				if errors.Is(err, engine.ErrSeatsUnavailable) {
					continue
				}
				if err != nil {
					t.Error(err)
					return
				}
				owners[at].Add(1)
				m, err := e.SeatMap(ctx, id, 0)
				if err == nil && m.Version < h.Version && e.StoppedWaiting(ctx, id) {
					m, err = e.SeatMap(ctx, id, h.Version) // this replica was stalled for longer than reads wait
				}
				if err != nil {
					t.Error(err)
					return
				}
				if seat, ok := m.Chart.Find(seats[at]); !ok || m.Packed[seat/4]>>(seat%4*2)&3 != byte(engine.SeatHeld) {
					t.Errorf("caller %d was granted %s, and does not see it", caller, seats[at])
				}
			}
		})
	}
	wg.Wait()
	for i := range owners {
		if n := owners[i].Load(); n != 1 {
			t.Errorf("%s was granted %d times", seats[i], n)
		}
	}
}
