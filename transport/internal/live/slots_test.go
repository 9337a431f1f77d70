package live

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/limits"
)

// fullServer has 1,000 slots, and visitors have all that they may. A ticket is its position.
type fullServer struct {
	*slots
	watchers []*limits.Grant
	lookedUp int
}

func newFullServer(t *testing.T) *fullServer {
	b, err := limits.NewBudget(limits.BudgetSizes{Sockets: 1000}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	s := &fullServer{}
	s.slots = newSlots(b.Sockets, func(_ context.Context, ticket string) (engine.Place, uint32, error) {
		s.lookedUp++
		n, err := strconv.Atoi(ticket)
		return engine.Place{State: engine.QueueWaiting, Position: &n}, uint32(n), err
	})
	for range 950 {
		s.watchers = append(s.watchers, s.connect("::1", "1"))
	}
	if s.lookedUp > 0 {
		t.Fatalf("%d tickets were looked up while there was room", s.lookedUp)
	}
	return s
}

func (s *fullServer) connect(address, ticket string) *limits.Grant {
	visitor := engine.Caller{Identity: &access.Identity{Role: access.Nobody}, Address: netip.MustParseAddr(address)}
	slot, _ := s.Take(engine.WithCaller(context.Background(), visitor), []string{"usher.v1.bin", TicketPrefix + ticket})
	return slot
}

func TestLookupsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFullServer(t)
		for range 2000 {
			s.connect("203.0.113.1", "invalid")
		}
		if s.lookedUp != failuresAtOnce || s.connect("::1", "1") == nil {
			t.Errorf("one address caused %d lookups, or locked others out", s.lookedUp)
		}
		for i := range 2000 {
			s.connect(fmt.Sprintf("2001:db8:%x::", i), "invalid")
		}
		if s.lookedUp != lookupsPerSecond {
			t.Errorf("many addresses caused %d lookups", s.lookedUp)
		}
		time.Sleep(time.Minute)
		for n := range 2 * failuresAtOnce {
			if s.connect("203.0.113.1", fmt.Sprint(n)) == nil {
				t.Fatalf("holder %d behind one address has no slot", n)
			}
		}
	})
}

func TestBuyersReplaceWatchers(t *testing.T) {
	s := newFullServer(t)
	buyers := 0
	for s.connect("::1", fmt.Sprint(buyers)) != nil {
		buyers++
	}
	if _, rejected := s.pool.Stats(); buyers < 40 || s.lookedUp != buyers || rejected != 1 {
		t.Fatalf("%d buyers, %d lookups, %d rejections", buyers, s.lookedUp, rejected)
	}
	for i, slot := range s.watchers[:200] {
		slot.Release()
		if s.connect("::1", "") != nil {
			t.Fatalf("a watcher got the slot of watcher %d", i)
		}
		if s.connect("::1", fmt.Sprint(buyers)) != nil {
			buyers++
		}
	}
	if buyers < 230 {
		t.Errorf("%d buyers after 200 watchers have left", buyers)
	}
}

func TestAnOutageLocksNobodyOut(t *testing.T) {
	s := newFullServer(t)
	working := s.lookup
	s.lookup = func(context.Context, string) (engine.Place, uint32, error) {
		return engine.Place{}, 0, engine.ErrNoQuorum
	}
	for range 2 * failuresAtOnce {
		s.connect("203.0.113.1", "1")
	}
	s.lookup = working
	if s.connect("203.0.113.1", "1") == nil {
		t.Error("the first in line has no slot")
	}
}
