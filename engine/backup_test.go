package engine_test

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

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// backupsOfABusyEngine makes n backups while holders are active.
func backupsOfABusyEngine(t *testing.T, n int, backup func(*engine.Engine, io.Writer) error) (all [][]byte, clock *enginetest.Clock) {
	clock = enginetest.NewRunningClock()
	e, refs := openNights(t, engine.Config{Dir: t.TempDir(), Clock: jumping{clock}})
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	for no := range uint32(busyHolders) {
		wg.Go(func() {
			s := &stay{e: e, refs: refs, no: no, rng: rand.New(rand.NewPCG(uint64(no), 9))}
			for ctx.Err() == nil {
				s.step(ctx)
			}
		})
	}
	for range n {
		awaitEntries(t, e, 1, 30+rand.Uint64N(40)) // so that the backup comes at a random point of their work
		clock.Advance(claims.WaitToAsk / 2)
		var b bytes.Buffer
		if err := backup(e, &b); err != nil {
			t.Error(err)
			break
		}
		all = append(all, b.Bytes())
	}
	cancel()
	wg.Wait()
	noError(t, e.Close())
	clock.Advance(claims.WaitToAsk + time.Second)
	return all, clock
}

const (
	busyHolders = 6
	seatsEach   = 10
)

// stay is a holder who wants one of some seats, the same on all nights.
type stay struct {
	e    *engine.Engine
	refs []*catalog.Event
	no   uint32
	rng  *rand.Rand
	held *engine.Hold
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
		r := engine.HoldRequest{HolderID: "ada"}
		seat := s.seat()
		for _, ref := range s.refs {
			r.Items = append(r.Items, engine.ItemRequest{EventID: ref.ID, SeatIDs: []string{ref.Chart.ID(seat)}})
		}
		if h, err := s.e.Hold(ctx, r); err == nil {
			s.held = &h
		}
		return
	}
	h := s.held
	switch s.rng.IntN(4) {
	case 0:
		_, _ = s.e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: 5 * time.Minute})
	case 1:
		s.held = nil
		_ = s.e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
	default:
		s.held = nil
		b, err := s.e.Book(ctx, engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"})
		if err == nil && s.rng.IntN(8) > 0 {
			_, _ = s.e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID})
		}
	}
}

// crash plays a coordinator that crashes after a random step.
func (s *stay) crash(ctx context.Context) {
	seat := s.seat()
	steps := reservationSteps(s.e.Parts().Bundles, s.e.Reservation("bob", time.Minute, s.refs, seat))
	for _, step := range steps[:s.rng.IntN(len(steps)+1)] {
		if step.do(ctx) != nil {
			return
		}
	}
}

// partlySoldStays restores a backup, lets Usher finish open bundles, and reports seats that are not the same on
// all nights.
func partlySoldStays(t *testing.T, raw []byte, clock *enginetest.Clock) (problems []string) {
	cfg := engine.Config{Dir: filepath.Join(t.TempDir(), "restored"), Clock: jumping{clock}}
	must(engine.Restore(t.Context(), bytes.NewReader(raw), cfg.Dir, engine.RestoreOptions{}))(t)
	e := start(t, cfg)
	awaitQuiet(t, e)
	var maps [3]*engine.SeatMap
	for i, day := range []string{"2099-01-01", "2099-01-02", "2099-01-03"} {
		maps[i] = must(e.SeatMap(t.Context(), "hall:"+day, 0))(t)
	}
	for seat := range maps[0].Seats {
		a := maps[0].Status(seat)
		b := maps[1].Status(seat)
		c := maps[2].Status(seat)
		if a != b || b != c {
			problems = append(problems, fmt.Sprintf("seat %d is %v, %v and %v on the three nights", seat, a, b, c))
		}
	}
	noError(t, e.Close())
	rep := must(inspect.Folders(t.Context(), cfg.Dir))(t)
	return append(problems, rep.Problems...)
}

// awaitEntries waits until a group has applied n more entries.
func awaitEntries(t *testing.T, e *engine.Engine, group int, n uint64) {
	t.Helper()
	g := e.Parts().Replicas.Reader(group)
	n += g.Applied()
	eventually(t, "more entries", func() bool { return g.Applied() >= n })
}
