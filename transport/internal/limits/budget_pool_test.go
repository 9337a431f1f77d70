package limits

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
)

func poolOf(size int) *Pool { return newPool("test", "units", size, slog.New(slog.DiscardHandler)) }

func organizer(name string) Party {
	return PartyOf(engine.Caller{Identity: &access.Identity{Role: access.Shop, Organizer: name}})
}

func buyerOf(name, holder string) Party {
	return PartyOf(engine.Caller{Identity: &access.Identity{Role: access.Buyer, Organizer: name, Holder: holder}})
}

func from(address string) Party { return VisitorParty(netip.MustParseAddr(address)) }

// fill takes units one by one until the party is rejected, and returns how many it got.
func fill(p *Pool, party Party) (n int) {
	for ; ; n++ {
		if _, err := p.Take(party, 1); err != nil {
			return n
		}
	}
}

func TestSharesOfAnIdlePool(t *testing.T) {
	for party, want := range map[Party]int{
		{}: 900, organizer("a"): 450, buyerOf("a", "ann"): 100, buyerOf("", "ann"): 100, from("203.0.113.1"): 100, from("127.0.0.1"): 300, ProviderParty(): 300,
	} {
		if got := fill(poolOf(900), party); got != want {
			t.Errorf("%v get %d of 900, want %d", party, got, want)
		}
	}
	for size, want := range map[int]int{1: 1, 2: 1, 8: 4} {
		if got := fill(poolOf(size), organizer("a")); got != want {
			t.Errorf("an organizer gets %d of %d slots, want %d", got, size, want)
		}
	}
}

func TestVisitorsLeaveSomeWebsockets(t *testing.T) {
	p := poolOf(1000)
	p.sharing = wide
	if visitors, other := fill(p, from("::1")), fill(p, organizer("a")); visitors != 950 || other < 45 {
		t.Errorf("visitors get %d of 1000, and then an organizer %d", visitors, other)
	}
}

func TestReserveIsForTickets(t *testing.T) {
	for _, first := range []Party{{}, from("::1"), organizer("a")} {
		p := poolOf(1000)
		p.sharing = wide
		p.reserve = 40
		if n := fill(p, first) + fill(p, from("203.0.113.1")) + fill(p, Party{}); n != 960 {
			t.Errorf("%v and others get %d of 1000", first, n)
		}
		all := fill(p, TicketParty("e", 0))
		if all != perTicket {
			t.Errorf("one ticket gets %d", all)
		}
		for n := range uint32(100) {
			all += fill(p, TicketParty("e", n))
		}
		if all != 38 {
			t.Errorf("after %v, all tickets get %d of a reserve of 40", first, all)
		}
	}
}

func TestOthersAlwaysHaveRoom(t *testing.T) {
	p := poolOf(9000)
	for i := range 100 {
		fill(p, VisitorParty(netip.AddrFrom4([4]byte{203, 0, 113, byte(i)})))
		fill(p, buyerOf("a", strings.Repeat("x", i)))
	}
	if fill(p, organizer("a")) == 0 {
		t.Error("its buyers have left nothing for the organizer")
	}
	if got := fill(p, organizer("b")); got < 9000/10 {
		t.Errorf("another organizer gets %d", got)
	}
	_, err := p.Take(from("2001:db8::1"), 1000)
	if doc := problem.Of(err); doc.Code != "overloaded" || !strings.HasPrefix(doc.Detail, "test: ") {
		t.Errorf("the error is %+v", doc)
	}
}

func TestOneSubscriberHasOneShare(t *testing.T) {
	p := poolOf(900)
	fill(p, from("2001:db8:0:1::1"))
	if fill(p, from("2001:db8:0:ff02::1")) > 0 || fill(p, from("2001:db8:1::1")) == 0 {
		t.Error("the addresses of a /48 must share, and no others")
	}
}

func TestASharedBodyCountsOnce(t *testing.T) {
	p := poolOf(1000)
	body := make([]byte, 100)
	var grants []*Grant
	for _, party := range []Party{organizer("a"), organizer("a"), from("203.0.113.1"), from("203.0.113.2")} {
		grants = append(grants, p.Unread(party, func() { t.Error("a response was dropped") }, body))
	}
	for _, g := range grants {
		if used, _ := p.Stats(); used != 100 {
			t.Errorf("%d bytes are in use", used)
		}
		g.Release()
	}
}

func TestOldestUnreadResponsesOfTheSameShareAreDropped(t *testing.T) {
	p := poolOf(1000)
	var dropped []int
	p.Unread(organizer("b"), func() { t.Error("another organizer's response was dropped") }, make([]byte, 200))
	for i := range 6 {
		p.Unread(organizer("a"), func() { dropped = append(dropped, i) }, make([]byte, 100))
	}
	if used, rejected := p.Stats(); used != 600 || rejected != 2 || !slices.Equal(dropped, []int{0, 1}) {
		t.Errorf("%d bytes are in use, and %v were dropped", used, dropped)
	}
}

func TestPartiesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := poolOf(1)
		p.sharing = soft
		first, _ := p.Take(from("203.0.113.1"), 1)
		served := make(chan string, 4)
		for _, address := range []string{"203.0.113.1", "203.0.113.1", "203.0.113.1", "203.0.113.2"} {
			go func() {
				g, _ := p.Wait(t.Context(), from(address), 1, time.Hour)
				served <- address
				g.Release()
			}()
			synctest.Wait()
		}
		if _, err := p.Take(organizer("b"), 1); err != nil || len(served) > 0 {
			t.Errorf("an organizer that holds nothing gets %v, and %d visitors ran at once", err, 1+len(served))
		}
		first.Release()
		if next := []string{<-served, <-served}; !slices.Contains(next, "203.0.113.2") {
			t.Errorf("%s were served before the other visitor", next)
		}
	})
}

func TestAShopAlternatesWithAllItsBuyers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := poolOf(2)
		p.sharing = soft
		first, _ := p.Take(organizer("a"), 1)
		var order []byte
		wait := func(party Party, mark byte) {
			go func() {
				g, _ := p.Wait(t.Context(), party, 1, time.Hour)
				order = append(order, mark) // one runs at a time
				g.Release()
			}()
			synctest.Wait()
		}
		for i := range 100 {
			wait(buyerOf("a", fmt.Sprint(i)), 'b')
		}
		for range 3 {
			wait(organizer("a"), 's')
		}
		first.Release()
		synctest.Wait()
		if string(order) != "bsbsbs"+strings.Repeat("b", 97) {
			t.Errorf("the order is %s", order)
		}
	})
}

func TestOnlySlotsAreGrantedBeyondAShare(t *testing.T) {
	b, _ := NewBudget(BudgetSizes{RequestBytes: 900, Uploads: 2}, slog.New(slog.DiscardHandler), nil)
	for _, party := range []Party{buyerOf("a", "ann"), from("203.0.113.1")} {
		if _, err := b.Requests.Take(party, 200); err == nil {
			t.Errorf("%v got more than a ninth of the memory", party)
		}
	}
	if _, err := b.Uploads.Take(buyerOf("a", "ann"), 1); err != nil {
		t.Error(err)
	}
}

// The innocent responses are older, and the shared body is larger than all that any other visitor holds.
func TestTheLargestBurdenIsDropped(t *testing.T) {
	p := poolOf(9000)
	shared := make([]byte, 600)
	visitor := func(i int) Party { return VisitorParty(netip.AddrFrom4([4]byte{203, 0, 113, byte(i)})) }
	innocent := func() { t.Error("an innocent reader was cut off") }
	p.Unread(visitor(0), innocent, make([]byte, 100))
	for i := range 20 {
		p.Unread(visitor(1+i), innocent, shared)
	}
	for i := range 20 {
		p.Unread(visitor(100+i), func() {}, make([]byte, 400))
	}
	if used, rejected := p.Stats(); used > 3000 || rejected == 0 {
		t.Errorf("%d bytes are in use after %d were dropped", used, rejected)
	}

	p = poolOf(9000) // behind a proxy, all are one party
	p.Unread(from("::1"), innocent, shared)
	p.Unread(from("::1"), innocent, shared)
	for range 20 {
		p.Unread(from("::1"), func() {}, make([]byte, 400))
	}
}

func TestWaitingEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := poolOf(1)
		g, _ := p.Take(Party{}, 1)
		if _, err := p.Wait(t.Context(), Party{}, 1, time.Second); problem.Of(err).Code != "overloaded" {
			t.Errorf("after the timeout: %v", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := p.Wait(ctx, Party{}, 1, time.Hour); err != context.DeadlineExceeded {
			t.Errorf("after the caller has gone: %v", err)
		}
		g.Release()
		if len(p.accounts)+p.root.all.members.Len()+p.root.used != 0 {
			t.Errorf("the pool is not empty: %+v", p)
		}
	})
}

// TestPoolKeepsItsBooks does everything in any order. Only the newest response of a group may exceed the pool.
func TestPoolKeepsItsBooks(t *testing.T) {
	const size, longest = 1000, 300
	parties := []Party{{}, organizer("a"), buyerOf("a", "ann"), buyerOf("a", "bob"), buyerOf("", "ann"), from("203.0.113.1"), from("::1")}
	rapid.Check(t, func(t *rapid.T) {
		p := poolOf(size)
		shared := [][]byte{make([]byte, 50), make([]byte, longest)}
		var grants []*Grant
		party, body := rapid.SampledFrom(parties), rapid.SampledFrom(append(shared, nil))
		anyGrant := func() *Grant { return rapid.SampledFrom(append(grants, nil)).Draw(t, "grant") }
		t.Repeat(map[string]func(*rapid.T){
			"take": func(t *rapid.T) {
				g, _ := p.Take(party.Draw(t, "party"), rapid.IntRange(1, longest).Draw(t, "n"))
				grants = append(grants, g)
			},
			"keep": func(t *rapid.T) { _ = anyGrant().Keep(body.Draw(t, "body")) },
			"unread": func(t *rapid.T) {
				grants = append(grants, p.Unread(party.Draw(t, "party"), func() {}, body.Draw(t, "body")))
			},
			"release": func(*rapid.T) { anyGrant().Release() },
			"": func(t *rapid.T) {
				want := 0
				counted := map[*byte]bool{}
				for _, g := range slices.DeleteFunc(slices.Clone(grants), func(g *Grant) bool { return g == nil }) {
					want += g.n
					for _, first := range g.bodies {
						counted[first] = true
					}
				}
				for _, b := range shared {
					if counted[&b[0]] {
						want += len(b)
					}
				}
				if p.root.used != want || want > size+50+longest {
					t.Fatalf("%d are in use, want %d", p.root.used, want)
				}
			},
		})
		for _, g := range grants {
			g.Release()
		}
		if len(p.accounts)+len(p.bodies)+p.unread.Len()+p.root.used != 0 {
			t.Fatalf("the pool is not empty: %+v", p)
		}
	})
}

func TestWaitFirstPassesThePartysOwnWaiters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool("p", "slots", 1, slog.New(slog.DiscardHandler))
		held := p.TryTake(Party{}, 1)
		go p.Wait(t.Context(), Party{}, 1, time.Second) // would keep the slot
		synctest.Wait()
		time.AfterFunc(time.Millisecond, held.Release)
		if err := p.Open(Party{}).WaitFirst(t.Context(), 1, time.Second); err != nil {
			t.Error(err)
		}
	})
}
