package enginetest_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/testhook"
	"github.com/usherhq/usher/engine/payment"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var start = time.Date(2027, 5, 1, 18, 0, 0, 0, time.UTC)

func hold(t *testing.T, e *engine.Engine, event string, seats ...string) engine.Hold {
	t.Helper()
	h, err := e.Hold(t.Context(), engine.HoldRequest{EventID: event, SeatIDs: seats, HolderID: "ada"})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func wantStatus(t *testing.T, e *engine.Engine, h engine.Hold, want engine.HoldStatus) {
	t.Helper()
	now, err := e.HoldByID(t.Context(), h.HoldID)
	if err != nil || now.Status != want {
		t.Errorf("the hold is %s, want %s (%v)", now.Status, want, err)
	}
}

// The clock is exact to the millisecond, and all engines with it go by it.
func TestHoldsLapse(t *testing.T) {
	clock := enginetest.NewClock(start)
	one, two := enginetest.Open(t, enginetest.WithClock(clock)), enginetest.Open(t, enginetest.WithConfig(engine.Config{Clock: clock, Groups: 3}))
	h1 := hold(t, one, enginetest.Hall(t, one), "A-1", "A-2")
	clock.Advance(time.Minute)
	h2 := hold(t, two, enginetest.Hall(t, two), "A-1")
	if !h1.ExpiresAt.Equal(start.Add(8*time.Minute)) || !h2.ExpiresAt.Equal(start.Add(9*time.Minute)) {
		t.Errorf("they expire at %v and %v", h1.ExpiresAt, h2.ExpiresAt)
	}
	clock.Advance(7*time.Minute - time.Millisecond)
	wantStatus(t, one, h1, engine.HoldHeld)
	clock.Advance(time.Millisecond)
	wantStatus(t, one, h1, engine.HoldExpired)
	wantStatus(t, two, h2, engine.HoldHeld)
	if ev, err := one.Event(t.Context(), h1.EventID); err != nil || ev.Seats.Available != 30 {
		t.Errorf("%+v, %v", ev.Seats, err)
	}
	clock.Advance(365 * 24 * time.Hour)
	wantStatus(t, two, h2, engine.HoldExpired)
}

// calls counts the look-ups of a provider.
type calls struct {
	*payment.Sandbox
	lookups atomic.Int32
}

func (c *calls) Lookup(ctx context.Context, charge payment.Charge) (payment.Payment, error) {
	c.lookups.Add(1)
	return c.Sandbox.Lookup(ctx, charge)
}

// The provider is asked for the money at once: no earlier process can have done that. The clock stands still, so the
// checkout begins in the same millisecond as everything else.
func TestNewPaymentIsNotLookedUp(t *testing.T) {
	provider := &calls{Sandbox: payment.NewSandbox(0)}
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{
		Clock: enginetest.NewClock(start), Payments: map[string]payment.Provider{"sandbox": provider},
	}))
	h := hold(t, e, enginetest.Hall(t, e), "A-1")
	if _, err := e.Book(t.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"}); err != nil {
		t.Fatal(err)
	}
	if n := provider.lookups.Load(); n != 0 {
		t.Errorf("%d look-ups", n)
	}
}

// flaky is a provider whose captures fail while it is down.
type flaky struct {
	*payment.Sandbox
	down atomic.Bool
}

func (f *flaky) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	if f.down.Load() {
		return payment.Payment{}, errors.New("down")
	}
	return f.Sandbox.Capture(ctx, c)
}

// A failed call is retried when its backoff has passed, on the test's clock or in real time.
func TestRetriesFollowBothClocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock := enginetest.NewClock(start)
		provider := &flaky{Sandbox: payment.NewSandbox(0)}
		e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Clock: clock, Payments: map[string]payment.Provider{"sandbox": provider}}))
		hall := enginetest.Hall(t, e)
		for seat, advance := range map[string]func(time.Duration){"A-1": clock.Advance, "A-2": time.Sleep} {
			provider.down.Store(true)
			b, err := e.Book(t.Context(), engine.BookRequest{HoldID: hold(t, e, hall, seat).HoldID, PaymentMethod: "sandbox"})
			if err != nil {
				t.Fatal(err)
			}
			isCaptured := func() bool {
				enginetest.Drain(t, e)
				now, err := e.BookingByID(t.Context(), b.BookingID)
				return err == nil && now.PaymentStatus == engine.PaymentCaptured
			}
			enginetest.Drain(t, e)
			provider.down.Store(false)
			if isCaptured() {
				t.Errorf("%s: captured before the backoff ended", seat)
			}
			advance(time.Second)
			if !isCaptured() {
				t.Errorf("%s: not captured after the backoff", seat)
			}
		}
	})
}

func TestSaleBegins(t *testing.T) {
	clock := enginetest.NewClock(start)
	e := enginetest.Open(t, enginetest.WithClock(clock))
	begins := start.Add(time.Hour)
	hall := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.OnsaleAt = &begins })
	clock.Advance(time.Hour - time.Second)
	_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: hall, SeatIDs: []string{"A-1"}, HolderID: "ada"})
	if !errors.Is(err, engine.ErrNotOnSale) {
		t.Errorf("a second before the sale: %v", err)
	}
	clock.Advance(time.Second)
	hold(t, e, hall, "A-1")
}

// A waiting room admits at its pace while the clock moves by hours at once, and sessions end in their time.
func TestWaitingRoomKeepsItsPace(t *testing.T) {
	clock := enginetest.NewClock(start)
	e := enginetest.Open(t, enginetest.WithClock(clock))
	hall := enginetest.Hall(t, e, func(s *engine.EventSpec) {
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: 1000, NewPerMinute: 90, SessionSeconds: 600, FirstUseSeconds: 300}
	})
	var tickets []string
	for i := range 700 {
		p, err := e.Join(t.Context(), engine.JoinRequest{EventID: hall, HolderID: fmt.Sprint("holder ", i)})
		if err != nil {
			t.Fatal(err)
		}
		tickets = append(tickets, p.Ticket)
	}
	count := func() (n map[engine.QueueState]int) {
		n = map[engine.QueueState]int{}
		for _, ticket := range tickets {
			p, err := e.QueuePlace(t.Context(), ticket)
			if err != nil {
				t.Fatal(err)
			}
			n[p.State]++
		}
		return n
	}
	clock.Advance(4 * time.Minute)
	if n := count(); n[engine.QueueAdmitted] < 355 || n[engine.QueueAdmitted] > 362 {
		t.Errorf("after 4 minutes at 90 a minute: %v", n)
	}
	clock.Advance(5 * time.Hour)
	if n := count(); n[engine.QueueExpired] != 700 {
		t.Errorf("after 5 hours without a first use: %v", n)
	}
}

// In a bubble, time passes by itself. There Open also shows how long it waits for timers: the rest is work.
func TestBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		e := enginetest.Open(t)
		if waited := time.Since(begin); waited > 3*time.Millisecond {
			t.Errorf("Open waited for %v", waited)
		}
		h := hold(t, e, enginetest.Hall(t, e), "A-1")
		time.Sleep(time.Until(h.ExpiresAt) - time.Second)
		synctest.Wait()
		wantStatus(t, e, h, engine.HoldHeld)
		time.Sleep(2 * time.Second)
		synctest.Wait()
		wantStatus(t, e, h, engine.HoldExpired)
	})
}

// Tests in a bubble and others share a process, and nothing that belongs to a bubble.
func TestBubbleBesideOthers(t *testing.T) {
	for i := range 3 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			e := enginetest.Open(t)
			sell(t, e)
		})
		t.Run(fmt.Sprint("bubble ", i), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { sell(t, enginetest.Open(t)) })
		})
	}
}

// Compression is the other thing that keeps channels between uses.
func TestChartsAreListedInEachBubble(t *testing.T) {
	for range 3 {
		synctest.Test(t, func(t *testing.T) {
			e := enginetest.Open(t)
			enginetest.Hall(t, e)
			if page, err := e.ChartVersions(t.Context(), engine.ChartVersionFilter{ChartID: "hall"}); err != nil || len(page.Items) != 1 {
				t.Errorf("the versions are %+v (%v)", page, err)
			}
		})
	}
}

// sell takes every way that has a waiting caller.
func sell(t *testing.T, e *engine.Engine) {
	t.Helper()
	hall := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.WaitingRoom = &engine.WaitingRoom{MaxActive: 9, NewPerMinute: 600} })
	for i := range 9 {
		p, err := e.Join(t.Context(), engine.JoinRequest{EventID: hall, HolderID: fmt.Sprint("holder ", i)})
		for err == nil && p.AdmissionToken == "" {
			time.Sleep(10 * time.Millisecond)
			p, err = e.QueuePlace(t.Context(), p.Ticket)
		}
		if err != nil {
			t.Fatal(err)
		}
		h, err := e.Hold(t.Context(), engine.HoldRequest{EventID: hall, SeatIDs: []string{fmt.Sprint("A-", i+1)}, HolderID: fmt.Sprint("holder ", i), AdmissionToken: p.AdmissionToken})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := e.Book(t.Context(), engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"}); err != nil {
			t.Fatal(err)
		}
		many := e.HoldMany(t.Context(), []engine.HoldRequest{{EventID: hall, SeatIDs: []string{"B-1"}, HolderID: "eve"}, {EventID: hall, SeatIDs: []string{"B-2"}, HolderID: "eve"}})
		if len(many) != 2 || !errors.Is(many[0].Err, engine.ErrAdmissionRequired) {
			t.Fatalf("%+v", many)
		}
	}
}

func TestLeavesNoFile(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Run("engine", func(t *testing.T) {
		e := enginetest.Open(t)
		h := hold(t, e, enginetest.Hall(t, e), "A-1")
		if _, err := e.Book(t.Context(), engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"}); err != nil {
			t.Error(err)
		}
	})
	if found, err := os.ReadDir("."); err != nil || len(found) > 0 {
		t.Errorf("%v, %v", found, err)
	}
}

// An engine is in memory only if all of it can be.
func TestNotHalfInMemory(t *testing.T) {
	for field, cfg := range map[string]engine.Config{
		"Dir": {Dir: t.TempDir()}, "Replicas": {Replicas: 3}, "Cluster": {Cluster: &engine.Cluster{}},
	} {
		testhook.InMemory(&cfg)
		_, err := engine.Open(t.Context(), cfg)
		var bad *engine.InvalidError
		if !errors.As(err, &bad) || bad.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
}

// BenchmarkOpen measures what a test pays for its engine.
func BenchmarkOpen(b *testing.B) {
	for b.Loop() {
		e := enginetest.Open(b)
		if err := e.Close(); err != nil {
			b.Fatal(err)
		}
	}
}

func TestConfigKeepsAnEarlierClock(t *testing.T) {
	clock := enginetest.NewClock(time.Date(2080, 5, 1, 18, 0, 0, 0, time.UTC))
	e := enginetest.Open(t, enginetest.WithClock(clock), enginetest.WithConfig(engine.Config{Groups: 1}))
	if ev, err := e.Event(t.Context(), enginetest.Hall(t, e)); err != nil || ev.CreatedAt.Year() != 2080 {
		t.Errorf("created at %v (%v)", ev.CreatedAt, err)
	}
}
