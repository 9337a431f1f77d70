package raftfsm

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// thawed restores the frozen state, and checks it against its manifest.
func thawed(t *testing.T, z *machine.Frozen) *shard.State {
	t.Helper()
	var b bytes.Buffer
	if n, err := z.WriteTo(&b); err != nil || n != int64(b.Len()) {
		t.Fatalf("%d of %d bytes, %v", n, b.Len(), err)
	}
	r := must(zstd.NewReader(&b))(t)
	defer r.Close()
	s := must(shard.Restore(r, nil, 0))(t)
	if machine.HexDigest(s.Digest()) != z.Digest || s.Now() != z.Time {
		t.Errorf("the state is not what its manifest says: %+v", z.GroupManifest)
	}
	return s
}

// TestPauseStandsStill: during a pause nothing is applied. Afterwards all waiting claims are.
func TestPauseStandsStill(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	ev := c.event(1, "a:2026-01-01", 100)
	c.do(1, seatOf(ev, 0))
	g := c.leader(1)
	p := must(g.Pause(t.Context(), time.Minute))(t)
	wantIs(t, "paused twice", errOf(g.Pause(t.Context(), time.Minute)), outcome.ErrPaused)
	index, digest := g.Digest()
	var wg sync.WaitGroup
	var told atomic.Int64
	for seat := range uint32(20) {
		wg.Go(func() {
			res := c.do(1, seatOf(ev, seat+1))
			told.Add(1)
			if res.Err != nil {
				t.Error(res.Err)
			}
		})
	}
	eventually(t, "20 claims to wait", func() bool { return g.proposer.Progress().Callers >= 20 })
	if i, d := g.Digest(); i != index || d != digest || told.Load() != 0 {
		t.Errorf("while it was paused entry %d became %d, and %d were answered", index, i, told.Load())
	}
	for range 2 { // Freeze may be called repeatedly
		z := must(p.Freeze(t.Context()))(t)
		s := thawed(t, z)
		if s.Event(ev).ActiveHolds() != 1 || z.Group != 1 || z.Index <= index || z.Term == 0 {
			t.Errorf("frozen: %+v", z.GroupManifest)
		}
	}
	p.Resume()
	p.Resume()
	wg.Wait()
	wantIs(t, "frozen after it went on", errOf(p.Freeze(t.Context())), outcome.ErrPauseEnded)
}

// TestPauseEndsBeforeItBegan: if the lease ends while earlier entries are still being applied, Pause returns
// ErrPauseEnded and does not wait for them.
func TestPauseEndsBeforeItBegan(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	g := c.leader(1)
	resume := stall(t, g)
	claimed := make(chan struct{})
	go func() {
		defer close(claimed)
		c.do(1, seatOf(ev, 1))
	}()
	eventually(t, "a claim in flight", func() bool { return g.proposer.Progress().InFlight > 0 })
	wantIs(t, "told", errOf(g.Pause(t.Context(), time.Millisecond)), outcome.ErrPauseEnded)
	resume()
	<-claimed
}

// TestPauseOfALostLeader: a deposed leader cannot freeze the group's state, even if it does not know yet that it
// was deposed. A follower cannot pause the group.
func TestPauseOfALostLeader(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	g := c.leader(1)
	for _, n := range c.nodes {
		if f := n.Group(1); f != g {
			wantIs(t, "a follower was paused", errOf(f.Pause(t.Context(), time.Minute)), outcome.ErrNotLeader)
		}
	}
	p := must(g.Pause(t.Context(), time.Minute))(t)
	noError(t, g.raft.LeadershipTransfer().Error())
	eventually(t, "another leader", func() bool { return c.leader(1) != g })
	c.apply(seatOf(ev, 1))
	if _, err := p.Freeze(t.Context()); !errors.Is(err, outcome.ErrNotLeader) && !errors.Is(err, outcome.ErrPauseEnded) {
		t.Errorf("a deposed leader froze its state: %v", err)
	}
	p.Resume()
}

// TestPauseOfALeaderThatComesBack: a leader that was deposed and elected again cannot freeze the state under its
// old pause. Its state has entries that were committed after the other groups had paused.
func TestPauseOfALeaderThatComesBack(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	g := c.leader(1)
	p := must(g.Pause(t.Context(), time.Minute))(t)
	noError(t, g.raft.LeadershipTransfer().Error())
	eventually(t, "another leader", func() bool { return c.leader(1) != g })
	c.apply(seatOf(ev, 1))
	eventually(t, "it leads again", func() bool {
		_ = c.leader(1).raft.LeadershipTransferToServer(raft.ServerID(g.node.cfg.NodeID), raft.ServerAddress(g.node.cfg.NodeID)).Error()
		return g.IsLeader()
	})
	wantIs(t, "frozen in a later term", errOf(p.Freeze(t.Context())), outcome.ErrPauseEnded)
	p.Resume()
}

// TestPauseOfAClosedNode: a claim that waits for the end of a pause fails when the node closes.
func TestPauseOfAClosedNode(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	g := c.leader(1)
	p := must(g.Pause(t.Context(), time.Minute))(t)
	told := make(chan error, 1)
	go func() {
		r := request(seatOf(ev, 1))
		told <- g.Propose(context.Background(), r)
	}()
	eventually(t, "a claim that waits", func() bool { return g.proposer.Progress().Callers > 0 })
	c.close(0)
	if err := <-told; outcome.Of(err) != outcome.NotApplied || !errors.Is(err, outcome.ErrClosed) {
		t.Errorf("who waited was told %v", err)
	}
	if _, err := p.Freeze(t.Context()); err == nil {
		t.Error("a closed node froze its state")
	}
	if _, err := g.Pause(t.Context(), time.Minute); err == nil {
		t.Error("a closed node was paused")
	}
	p.Resume()
}

// TestFrozenHasAllThatWasAcknowledged pauses a group repeatedly under load. Each frozen state has every hold
// acknowledged until then.
func TestFrozenHasAllThatWasAcknowledged(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	ev := c.event(1, "a:2026-01-01", 4000)
	g := c.leader(1)
	var acked atomic.Int64
	var wg sync.WaitGroup
	stop := make(chan struct{})
	for w := range uint32(8) {
		wg.Go(func() {
			for seat := w; seat < 4000; seat += 8 {
				select {
				case <-stop:
					return
				default:
				}
				if c.do(1, seatOf(ev, seat)).Err == nil {
					acked.Add(1)
				}
			}
		})
	}
	for range 15 {
		p := must(g.Pause(t.Context(), time.Minute))(t)
		before := acked.Load()
		z := must(p.Freeze(t.Context()))(t)
		during := acked.Load()
		p.Resume()
		if got := int64(thawed(t, z).Event(ev).ActiveHolds()); got < during || before > during {
			t.Errorf("%d holds are frozen, %d had been acknowledged", got, during)
		}
	}
	close(stop)
	wg.Wait()
}
