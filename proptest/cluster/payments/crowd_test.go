//go:build slow

package payments

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// TestTenThousandCheckouts lets a crowd pay at a cluster of three nodes, with a provider that has many
// faults. At the end provider, bookings, seats and feed agree to the cent. At full size:
//
//	USHER_PROPTEST_CHECKOUTS=10000 go test -tags slow ./proptest/cluster/payments -run TenThousandCheckouts -v -timeout 20m
func TestTenThousandCheckouts(t *testing.T) {
	t.Parallel()
	n := property.Rounds(t, "USHER_PROPTEST_CHECKOUTS", 150, 500)
	seed := uint64(property.FirstSeed(t))
	b := newFakeProvider(t)
	day := newFaultyProvider(seed, 1+n/100)
	b.faults, b.repeat = day.fault, day.sendings
	b.sendsNotices.Store(true)
	c := b.startNodes(t, process.Config{})
	x := &crowd{t: t, c: c, provider: b, prices: newPriceList(len(hallPrices), 1+n/(len(hallPrices)*crowdSlots), 3*crowdSlots), told: map[string]bool{}, tally: map[string]int{}}
	x.prices.build(t, c)

	began := time.Now()
	x.pay(n, seed)
	took := time.Since(began)
	b.Drain()
	told := time.Since(began) - took
	x.awaitNoOpen()
	t.Logf("%d checkouts by %d buyers at a time in %v; the bank had sent its last event %v later, and all money had settled %v after that",
		n, crowdBuyers, took.Round(time.Millisecond), told.Round(time.Millisecond), (time.Since(began) - took - told).Round(time.Millisecond))
	t.Logf("the bank: %s", day.tally())
	x.checkFinalStates()
	t.Logf("the buyers and their holds: %v", x.tally)
	if x.tally[noAnswer] > 2+n/100 {
		t.Errorf("%d requests got no response, though no node was killed", x.tally[noAnswer])
	}
	if err := day.enough(n); err != nil {
		t.Error(err)
	}
	if lost := b.LostEvents(); lost > 0 {
		t.Errorf("%d of the provider's notices were refused every time", lost)
	}
	x.verify(n)
}

const (
	crowdBuyers = 64 // at a time
	crowdSlots  = 20 // groups of three seats in a row
)

// crowd is many buyers. Each pays once, for seats that no other buyer wants.
type crowd struct {
	t        *testing.T
	c        *process.Cluster
	provider *fakeProvider
	prices   *priceList

	mu    sync.Mutex
	holds []string        // of all buyers
	told  map[string]bool // bookings that buyers know of
	tally map[string]int  // how often each result occurred
}

func (x *crowd) count(what string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.tally[what]++
}

func (x *crowd) pay(n int, seed uint64) {
	var buyers errgroup.Group
	buyers.SetLimit(crowdBuyers)
	for i := range n {
		buyers.Go(func() error {
			b := &crowdBuyer{x: x, i: i, rng: rand.New(rand.NewPCG(seed, uint64(i)))}
			if err := b.buy(); err != nil {
				x.t.Errorf("buyer %d: %v", i, err)
			}
			return nil
		})
	}
	_ = buyers.Wait() // the buyers report errors to t
}

// awaitNoOpen waits until no group has an open checkout any more.
func (x *crowd) awaitNoOpen() {
	x.t.Helper()
	x.c.Eventually(func() error {
		groups := 0
		open := 0
		for _, n := range x.c.Nodes {
			told, err := openCheckouts(n)
			if err != nil {
				return err
			}
			for _, k := range told {
				groups++
				open += k
			}
		}
		if groups != x.c.Shards || open > 0 {
			return fmt.Errorf("%d checkouts are open in %d of %d groups", open, groups, x.c.Shards)
		}
		return nil
	})
}

// openCheckouts returns the number of open checkouts in each group that a node leads.
func openCheckouts(n *process.Node) (open []int, err error) {
	a, err := n.Admin().Do(process.Get("/metrics"))
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(a.Body) {
		if value, ok := strings.CutPrefix(line, "usher_checkouts_open{"); ok {
			_, value, _ = strings.Cut(value, "} ")
			k, err := strconv.Atoi(strings.TrimSpace(value))
			if err != nil {
				return nil, err
			}
			open = append(open, k)
		}
	}
	return open, nil
}

// checkFinalStates checks that every hold has reached a final state, and counts these states.
func (x *crowd) checkFinalStates() {
	x.t.Helper()
	ends := map[string]bool{
		"booked succeeded": true, "booked returned": true, "released declined": true, "released failed": true, "released returned": true,
		"expired succeeded": true, "expired returned": true, "expired declined": true, "expired failed": true,
	}
	var reads errgroup.Group
	reads.SetLimit(crowdBuyers)
	for i, id := range x.holds {
		reads.Go(func() error {
			var h heldPayment
			if err := x.c.Nodes[i%len(x.c.Nodes)].Public().Read("/v1/reservations/"+id, &h); err != nil {
				return err
			}
			end := h.Status + " " + h.Payment.Status
			tooLate := end == "expired " && len(x.provider.ofHold(id)) == 0 // too late for any payment
			if !ends[end] && !tooLate {
				x.t.Errorf("hold %s may not stay open, but ended as %q", id, end)
			}
			if h.Payment.Late {
				end += ", late payment"
			}
			x.count("in the end " + end)
			return nil
		})
	}
	if err := reads.Wait(); err != nil {
		x.t.Error(err)
	}
}

func (x *crowd) verify(n int) {
	x.t.Helper()
	x.c.AwaitApplied(x.c.Nodes)
	all := newSums()
	feed := newFeedShop()
	for i, event := range x.prices.events {
		x.c.Eventually(func() error { return all.read(x.c.Nodes[i%len(x.c.Nodes)], event) })
	}
	x.c.Eventually(func() error { return feed.follow(x.c.Nodes[0]) })
	byEvent := all.compare(x.t, x.provider.Payments(), x.prices)
	feed.compare(x.t, all)
	for id := range x.told {
		if _, ok := all.bookings[id]; !ok {
			x.t.Errorf("a buyer was told of booking %s, but it does not exist", id)
		}
	}
	for _, event := range slices.Sorted(maps.Keys(byEvent)) {
		l := byEvent[event]
		x.t.Logf("%s: the bank took %d and gave back %d of %s's minor units; the bookings have %d", event, l.Captured, l.Refunded, x.prices.prices[event]["stalls"].Currency, l.Captured-l.Refunded)
	}
	if len(all.bookings) < n/2 {
		x.t.Errorf("only %d bookings of %d checkouts: too few to test anything", len(all.bookings), n)
	}
	for _, node := range x.c.Nodes {
		node.Stop(x.t)
	}
	x.c.Inspect(x.c.Nodes)
}
