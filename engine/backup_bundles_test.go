package engine

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/internal/bundles"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// TestBackupCutsNoReservation makes backups while holds over three groups are made, extended, booked,
// released, cancelled, and abandoned by coordinators that crash. It restores each backup and lets Usher
// finish what was left open. Then every seat must have the same state on all three nights, and all groups
// must agree with the bundle's home group.
func TestBackupCutsNoReservation(t *testing.T) {
	t.Parallel()
	backups, clock := backupsOfABusyEngine(t, 5, func(e *Engine, w io.Writer) error { return e.Backup(t.Context(), w) })
	for i, raw := range backups {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			for _, p := range partlySoldStays(t, raw, clock) {
				t.Error(p)
			}
		})
	}
}

// TestACutThroughMomentsIsNoticed proves that partlySoldStays works: it must find problems in copies of the
// groups that are each correct but from different moments.
func TestACutThroughMomentsIsNoticed(t *testing.T) {
	t.Parallel()
	backups, clock := backupsOfABusyEngine(t, 4, func(e *Engine, w io.Writer) error {
		m := e.manifest()
		var states []io.WriterTo
		last := e.replicas.Groups() - 1
		for group := range last + 1 {
			p, err := e.replicas.Leader(group).Pause(t.Context(), time.Minute)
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
			for from := e.replicas.Leader(last).Applied(); group < last && e.replicas.Leader(last).Applied() < from+20; {
				time.Sleep(5 * time.Millisecond)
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

// backupsOfABusyEngine makes n backups while holders are active.
func backupsOfABusyEngine(t *testing.T, n int, backup func(*Engine, io.Writer) error) (all [][]byte, clock aheadClock) {
	clock = newAheadClock()
	e, refs := openNightsOf(t, Config{Dir: t.TempDir(), Groups: 3, Clock: clock}, holders*seatsEach)
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	for no := range uint32(holders) {
		wg.Go(func() {
			s := &stay{e: e, refs: refs, no: no, rng: rand.New(rand.NewPCG(uint64(no), 9))}
			for ctx.Err() == nil {
				s.step(ctx)
			}
		})
	}
	for range n {
		time.Sleep(time.Duration(30+rand.IntN(40)) * time.Millisecond) // so that the backup comes at a random point of their work
		clock.pass(bundles.WaitToAsk / 2)
		var b bytes.Buffer
		if err := backup(e, &b); err != nil {
			t.Error(err)
			break
		}
		all = append(all, b.Bytes())
	}
	cancel()
	wg.Wait()
	closeEngine(t, e)
	clock.pass(bundles.WaitToAsk + time.Second)
	return all, clock
}

const (
	holders   = 6
	seatsEach = 10
)

// stay is a holder who wants one of some seats, the same on all nights.
type stay struct {
	e    *Engine
	refs []*catalog.Event
	no   uint32
	rng  *rand.Rand
	held *Hold
}

func (s *stay) seat() uint32 { return s.no*seatsEach + s.rng.Uint32N(seatsEach) }

// step takes a random next step. It ignores refusals and unknown outcomes: the test checks only the final
// state.
func (s *stay) step(ctx context.Context) {
	if s.held == nil {
		if s.rng.IntN(20) == 0 {
			s.crash(ctx)
			return
		}
		r, seat := HoldRequest{HolderID: "ada"}, s.seat()
		for _, ref := range s.refs {
			r.Items = append(r.Items, ItemRequest{EventID: ref.ID, SeatIDs: []string{ref.Chart.ID(seat)}})
		}
		if h, err := s.e.Hold(ctx, r); err == nil {
			s.held = &h
		}
		return
	}
	h := s.held
	switch s.rng.IntN(4) {
	case 0:
		_, _ = s.e.Extend(ctx, ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: 5 * time.Minute})
	case 1:
		s.held = nil
		_ = s.e.Release(ctx, ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
	default:
		s.held = nil
		b, err := s.e.Book(ctx, BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"})
		if err == nil && s.rng.IntN(8) > 0 {
			_, _ = s.e.CancelBooking(ctx, CancelRequest{BookingID: b.BookingID})
		}
	}
}

// crash plays a coordinator that crashes after a random step.
func (s *stay) crash(ctx context.Context) {
	seat := s.seat()
	c := s.e.claimOfSeats("bob", time.Minute, s.refs, seat)
	steps := reservationSteps(s.e.bundles, c.reservation())
	for _, step := range steps[:s.rng.IntN(len(steps)+1)] {
		if step.do(ctx) != nil {
			return
		}
	}
}

// partlySoldStays restores a backup, lets Usher finish open bundles, and reports seats that are not the same on
// all nights.
func partlySoldStays(t *testing.T, raw []byte, clock aheadClock) (problems []string) {
	cfg := Config{Dir: filepath.Join(t.TempDir(), "restored"), Clock: clock}
	if _, err := Restore(t.Context(), bytes.NewReader(raw), cfg.Dir, RestoreOptions{}); err != nil {
		t.Fatal(err)
	}
	e, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	awaitQuiet(t, e)
	var maps [3]*SeatMap
	for i, day := range []string{"2099-01-01", "2099-01-02", "2099-01-03"} {
		if maps[i], err = e.SeatMap(t.Context(), "hall:"+day, 0); err != nil {
			t.Fatal(err)
		}
	}
	for seat := range maps[0].Seats {
		a, b, c := maps[0].Status(seat), maps[1].Status(seat), maps[2].Status(seat)
		if a != b || b != c {
			problems = append(problems, fmt.Sprintf("seat %d is %v, %v and %v on the three nights", seat, a, b, c))
		}
	}
	closeEngine(t, e)
	rep, err := inspect.Folders(t.Context(), cfg.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return append(problems, rep.Problems...)
}
