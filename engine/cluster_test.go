package engine_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// TestLoneNodeBecomesACluster: the sales of a single node are still there after other nodes have joined it.
func TestLoneNodeBecomesACluster(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "b")
	dir := filepath.Join(m.dir, "first")
	alone := must(engine.Open(t.Context(), engine.Config{Dir: dir, Groups: 2}))(t)
	ev := hallEvent(t, alone)
	h := must(alone.Hold(t.Context(), engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada"}))(t)
	noError(t, alone.Close())
	first := engine.Config{Dir: dir, Cluster: &engine.Cluster{Listen: m.port("first"), Insecure: true}}
	one := m.open(first)[0]
	b := m.open(m.config("b", 0, "first"))[0]
	if got, err := b.HoldByID(t.Context(), h.HoldID); err != nil || got.FencingToken != h.FencingToken {
		t.Errorf("%+v, %v", got, err)
	}
	if v := clusterOf(t, one); len(v.Nodes) != 2 || v.SeenBy == "first" || !strings.HasPrefix(v.SeenBy, "node-") {
		t.Errorf("%+v", v)
	}
	if _, err := engine.Open(t.Context(), engine.Config{Dir: filepath.Join(m.dir, "b")}); !errors.As(err, new(*engine.DirInUseError)) {
		t.Errorf("a member's folder, opened twice: %v", err)
	}
}

func TestClusterConfigIsChecked(t *testing.T) {
	t.Parallel()
	good := func() *engine.Cluster { return &engine.Cluster{NodeID: "a", Listen: "127.0.0.1:0", Insecure: true} }
	for field, change := range map[string]func(*engine.Cluster){
		"Cluster.NodeID":       func(c *engine.Cluster) { c.NodeID = "a b" },
		"Cluster.Listen":       func(c *engine.Cluster) { c.Listen = "" },
		"Cluster.Zone":         func(c *engine.Cluster) { c.Zone = "no zone" },
		"Cluster.Voters":       func(c *engine.Cluster) { c.Voters = 2 },
		"Cluster.TLS":          func(c *engine.Cluster) { c.Insecure = false },
		"Cluster.Insecure":     func(c *engine.Cluster) { c.TLS.CertFile = "x" },
		"Cluster.Advertise":    func(c *engine.Cluster) { c.Advertise = "nowhere" },
		"Cluster.Join":         func(c *engine.Cluster) { c.Join = []string{"x"} },
		"Cluster.ReplaceAfter": func(c *engine.Cluster) { c.ReplaceAfter = -1 },
	} {
		c := good()
		change(c)
		_, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Cluster: c})
		var bad *engine.InvalidError
		if !errors.As(err, &bad) || bad.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	if _, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Replicas: 3, Cluster: good()}); err == nil {
		t.Error("three replicas in one process as one member")
	}
	open := good()
	open.Listen = "0.0.0.0:0"
	if _, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Cluster: open}); err == nil || !strings.Contains(err.Error(), "loopback") {
		t.Errorf("plaintext for all the world: %v", err)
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
	noError(t, r.AddNode(t.Context(), engine.NodeChange{NodeID: "r", DuringSales: true}))
	if err := a.RemoveNode(t.Context(), engine.NodeChange{NodeID: "a", Force: true}); err == nil || !strings.Contains(err.Error(), `"a"`) {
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

// TestReplicasOfOneProcessAreSeen checks what "usher cluster" shows of several replicas in one process.
func TestReplicasOfOneProcessAreSeen(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Replicas: 3, Groups: 2})
	v := clusterOf(t, e)
	if len(v.Nodes) != 3 || !v.Cluster.IsZero() {
		t.Errorf("%+v", v)
	}
	for i, g := range v.Groups {
		eventually(t, fmt.Sprintf("all of group %d are heard of", g.Group), func() bool {
			g = clusterOf(t, e).Groups[i]
			return g.Quorum && g.Leader != "" && len(g.Voters) == 3 && len(g.Lag) == 3
		})
		to := g.Voters[0]
		if to == g.Leader {
			to = g.Voters[1]
		}
		eventually(t, fmt.Sprintf("%s leads group %d", to, g.Group), func() bool {
			moved, err := e.TransferLead(t.Context(), g.Group, "", to)
			if err == nil && len(moved) != 1 {
				t.Errorf("group %d to %s: %v were moved", g.Group, to, moved)
			}
			return err == nil // it fails if there is an election in the meantime
		})
	}
}

// TestRevokedKeyDoesNotWriteThroughALaggingNode: the node still accepts the key, but the event's group does not.
func TestRevokedKeyDoesNotWriteThroughALaggingNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 1)
	id := newEvent(t, nodes[0], "2027-05-01")
	at := slices.IndexFunc(nodes, func(e *engine.Engine) bool { return e.Status()[0].State == "Follower" })
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	key := must(other.Access().Create(t.Context(), access.NewKey{Name: "web-shop", Role: access.Shop}))(t)
	ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: must(lagging.Access().Recognise(t.Context(), key.Secret))(t)})
	claim := engine.HoldRequest{EventID: id, HolderID: "ann", SeatIDs: []string{"A-1"}}
	h := must(lagging.Hold(ctx, claim))(t)

	defer lagging.StallReplica(0)()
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
	id := newEvent(t, nodes[0], "2027-05-01")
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

func TestParseConsistency(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]engine.Consistency{"stale": engine.Stale, "leader": engine.Leader, "linearizable": engine.Linearizable} {
		if got, err := engine.ParseConsistency(name); err != nil || got != want {
			t.Errorf("%s is %v, %v", name, got, err)
		}
	}
	for _, name := range []string{"", "Leader", "strong"} {
		_, err := engine.ParseConsistency(name)
		wantInvalid(t, name, err, "consistency")
	}
}
