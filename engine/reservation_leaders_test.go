package engine

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/internal/bundles"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm/peer/peertest"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// trio is a cluster of three engines in this process. Tests stop one of them.
type trio struct {
	t    *testing.T
	cfgs []Config
	all  []*Engine
}

func newTrio(t *testing.T, clock aheadClock) *trio {
	t.Helper()
	tr := &trio{t: t, all: make([]*Engine, 3)}
	dir, join := t.TempDir(), []string{peertest.Reserve(t), peertest.Reserve(t), peertest.Reserve(t)}
	for i := range join {
		id := fmt.Sprint("n", i)
		tr.cfgs = append(tr.cfgs, Config{Dir: filepath.Join(dir, id), Groups: 3, Clock: clock, Cluster: &Cluster{
			NodeID: id, Listen: join[i], Join: join, BootstrapExpect: 3, Insecure: true,
		}})
	}
	tr.open(0, 1, 2)
	t.Cleanup(func() {
		for _, e := range tr.all {
			if e != nil {
				closeEngine(t, e)
			}
		}
	})
	return tr
}

func (tr *trio) open(which ...int) {
	tr.t.Helper()
	errs := make([]error, len(tr.all))
	var wg sync.WaitGroup
	for _, i := range which {
		wg.Go(func() { tr.all[i], errs[i] = Open(tr.t.Context(), tr.cfgs[i]) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		tr.t.Fatal(err)
	}
}

func (tr *trio) close(i int) {
	tr.t.Helper()
	closeEngine(tr.t, tr.all[i])
	tr.all[i] = nil
}

// waitAllApplied waits until the running engines have applied everything in each group. A replica that was just
// started takes the cluster's time from its first new entry. If a test's clock jumped before that entry,
// the replica would undo the jump.
func (tr *trio) waitAllApplied() {
	tr.t.Helper()
	for _, e := range tr.all {
		if e == nil {
			continue
		}
		for group := 1; group < e.replicas.Groups(); group++ {
			err := e.replicas.CatchUp(tr.t.Context(), group, replicas.Linearizable)
			for deadline := time.Now().Add(time.Minute); errors.Is(err, ErrNoQuorum) && time.Now().Before(deadline); {
				err = e.replicas.CatchUp(tr.t.Context(), group, replicas.Linearizable) // an election takes long on a busy machine
			}
			if err != nil {
				tr.t.Fatal(err)
			}
		}
	}
}

// leads returns the index of the engine that leads a group.
func (tr *trio) leads(group int) int {
	tr.t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		for i, e := range tr.all {
			if e != nil && e.replicas.Leader(group) != nil {
				return i
			}
		}
	}
	tr.t.Fatalf("nobody leads group %d", group)
	return 0
}

// moveLead makes another node the leader of a group. It retries, because the cluster can move leads back at
// any time, and Raft refuses a second transfer during the first.
func (tr *trio) moveLead(group int) {
	tr.t.Helper()
	var err error
	from := tr.leads(group)
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		if tr.leads(group) != from {
			return
		}
		if err = tr.all[from].replicas.Node().Transfer(tr.t.Context(), group, ""); err == nil {
			return
		}
	}
	tr.t.Fatalf("the lead of group %d stays where it is: %v", group, err)
}

// other returns the index of a running engine that is not i.
func (tr *trio) other(i int) int {
	for k := range tr.all {
		if k != i && tr.all[k] != nil {
			return k
		}
	}
	return -1
}

// TestLeadersDieBetweenSteps: the coordinator of a hold over three groups stops after each step, and so
// does the leader of the home group or of another one. The other nodes finish the hold: on every node the
// seats of all nights are held, or of none.
func TestLeadersDieBetweenSteps(t *testing.T) {
	t.Parallel()
	for name, victim := range map[string]int{"home": 0, "last prepared": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clock := newAheadClock()
			tr := newTrio(t, clock)
			_, refs := nightsIn(t, tr.all[0], 64)
			seat := uint32(0)
			for stop := 1; stop <= 5; stop++ {
				dies := tr.leads(refs[victim].Group)
				coordinator := tr.all[tr.other(dies)]
				x := stayOf(t, coordinator, refs, seat)
				seat++
				steps := reservationSteps(coordinator.bundles, x)
				for i := 0; i < stop && i < len(steps); i++ {
					if err := steps[i].do(t.Context()); err != nil {
						t.Fatalf("%s: %v", steps[i].name, err)
					}
				}
				tr.close(dies)
				tr.waitAllApplied()
				clock.pass(bundles.WaitToAsk + time.Second)
				want := stop >= len(steps)
				witness := tr.all[tr.other(dies)]
				for _, ref := range refs {
					awaitSeat(t, witness, ref, seat-1, want)
				}
				awaitQuiet(t, witness)
				tr.open(dies)
				for _, ref := range refs {
					awaitSeat(t, tr.all[dies], ref, seat-1, want)
				}
			}
		})
	}
}

// TestLeadersChangeBeforeEachStep: a running coordinator finishes its hold although the leaders change
// before each step.
func TestLeadersChangeBeforeEachStep(t *testing.T) {
	t.Parallel()
	tr := newTrio(t, newAheadClock())
	_, refs := nightsIn(t, tr.all[0], 8)
	x := stayOf(t, tr.all[0], refs, 3)
	for _, step := range reservationSteps(tr.all[0].bundles, x) {
		for _, ref := range refs {
			tr.moveLead(ref.Group)
		}
		if err := step.do(t.Context()); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
	}
	tr.all[0].bundles.TellGroups(t.Context(), x.Home(), x.Bundle())
	for _, ref := range refs {
		for _, e := range tr.all {
			awaitSeat(t, e, ref, 3, true)
		}
	}
	awaitQuiet(t, tr.all[1])
}

func stayOf(t *testing.T, e *Engine, refs []*catalog.Event, seat uint32) *bundles.Reservation {
	t.Helper()
	var nights []*catalog.Event
	for _, ref := range refs {
		own, err := e.catalog.Event(t.Context(), ref.ID)
		if err != nil {
			t.Fatal(err)
		}
		nights = append(nights, own)
	}
	return e.claimOfSeats("ada", 50*time.Minute, nights, seat).reservation()
}

func awaitSeat(t *testing.T, e *Engine, ref *catalog.Event, seat uint32, held bool) {
	t.Helper()
	var is inventory.Status
	for deadline := time.Now().Add(time.Minute); (is == inventory.Held) != held || is == 255; time.Sleep(5 * time.Millisecond) {
		if err := e.replicas.Reader(ref.Group).View(func(s *shard.State) {
			is = 255
			if ev := s.Event(ref.No); ev != nil {
				is = ev.Status(seat)
			}
		}); err != nil {
			t.Fatal(err)
		}
		if time.Now().After(deadline) {
			t.Fatalf("seat %d of %s is %d at %s, held is to be %v", seat, ref.ID, is, e.replicas.Node().ID(), held)
		}
	}
}
