//go:build slow

package engine_test

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/backup"
)

// leaderOf waits until one of the running nodes leads a group, and returns its index.
func leaderOf(t *testing.T, nodes []*engine.Engine, group int) (i int) {
	t.Helper()
	eventually(t, "a leader", func() bool {
		i = slices.IndexFunc(nodes, func(e *engine.Engine) bool { return e.Err() == nil && e.Parts().Replicas.Leader(group) != nil })
		return i >= 0
	})
	return i
}

// awaitApplied waits until the running nodes have applied everything in each group. A replica that was just started takes
// the cluster's time from its first new entry. If a test's clock jumped before that entry, the replica would undo the jump.
func awaitApplied(t *testing.T, nodes []*engine.Engine) {
	t.Helper()
	for _, e := range nodes {
		for group := 1; e.Err() == nil && group < e.Parts().Replicas.Groups(); group++ {
			eventually(t, "the node has caught up", func() bool { return e.Parts().Replicas.CatchUp(t.Context(), group, replicas.Linearizable) == nil })
		}
	}
}

// reservationAt returns a reservation of one seat of all events, with e as its coordinator.
func reservationAt(t *testing.T, e *engine.Engine, refs []*catalog.Event, seat uint32) *claims.Bundle {
	t.Helper()
	var own []*catalog.Event
	for _, ref := range refs {
		own = append(own, refOf(t, e, ref.ID))
	}
	return e.Reservation("ada", 50*time.Minute, own, seat)
}

// TestLeadersDieBetweenSteps: the coordinator of a hold over three groups stops after each step, and so does the leader of
// the home group or of another one. The other nodes finish the hold: on every node the seats of all nights are held, or
// of none.
func TestLeadersDieBetweenSteps(t *testing.T) {
	t.Parallel()
	for name, victim := range map[string]int{"home": 0, "last prepared": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clock := enginetest.NewRunningClock()
			m := newMembers(t)
			cfgs := m.three(func(c *engine.Config) {
				c.Groups = 3
				c.Clock = clock
			})
			nodes := m.open(cfgs...)
			refs := nightsIn(t, nodes[0])
			for seat := range uint32(5) {
				dies := leaderOf(t, nodes, refs[victim].Group)
				other := nodes[(dies+1)%3]
				committed := takeSteps(t, other, reservationAt(t, other, refs, seat), int(seat)+1)
				noError(t, nodes[dies].Close())
				awaitApplied(t, nodes)
				clock.Advance(claims.WaitToAsk + time.Second)
				awaitSeat(t, other, refs, seat, committed)
				awaitQuiet(t, other)
				nodes[dies] = m.open(cfgs[dies])[0]
				awaitSeat(t, nodes[dies], refs, seat, committed)
			}
		})
	}
}

// TestLeadersChangeBeforeEachStep: a running coordinator finishes its hold although the leaders change before each step.
func TestLeadersChangeBeforeEachStep(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 3)
	refs := nightsIn(t, nodes[0])
	coordinator := nodes[0].Parts().Bundles
	r := reservationAt(t, nodes[0], refs, 3)
	for _, step := range reservationSteps(coordinator, r) {
		for _, ref := range refs {
			transferLead(t, nodes[0], ref.Group)
		}
		if err := step.do(t.Context()); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
	}
	coordinator.TellGroups(t.Context(), r.Home(), r.Bundle())
	for _, e := range nodes {
		awaitSeat(t, e, refs, 3, true)
	}
	awaitQuiet(t, nodes[1])
}

// TestACutThroughMomentsIsNoticed proves that partlySoldStays works: it must find problems in copies of the
// groups that are each correct but from different moments.
func TestACutThroughMomentsIsNoticed(t *testing.T) {
	t.Parallel()
	backups, clock := backupsOfABusyEngine(t, 4, func(e *engine.Engine, w io.Writer) error {
		m := e.Manifest()
		var states []io.WriterTo
		last := e.Parts().Replicas.Groups() - 1
		for group := range last + 1 {
			p, err := e.Leader(group).Pause(t.Context(), time.Minute)
			if err != nil {
				return err
			}
			z, err := p.Freeze(t.Context())
			p.Resume()
			if err != nil {
				return err
			}
			m.Groups, states = append(m.Groups, z.GroupManifest), append(states, z)
			// Let the holders make some changes before the next group is copied.
			if group < last {
				awaitEntries(t, e, last, 20)
			}
		}
		return backup.Write(w, m, states)
	})
	for _, raw := range backups {
		if len(partlySoldStays(t, raw, clock)) > 0 {
			return
		}
	}
	t.Error("none of them had half a stay: this test proves nothing")
}
