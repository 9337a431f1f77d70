//go:build linux

package main

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/raftfsm/machine"
)

// An event is evicted only when its idempotency keys have expired, a day after its last change. So the cluster first sells past
// events, and is then shut down while the nodes' clocks advance by some days. During the sale, each node evicts these events at
// its own time, and late refunds and erasures load them again.

const (
	day = 24 * time.Hour
	// holiday is how long the cluster is shut down. The sales of its past events end one and two days before kernel.Start.
	holiday    = 3 * day
	pastBuyers = 10
)

// archiveAfter gives each node another Config.ArchiveAfter, so that they evict at different times.
var archiveAfter = [maxNodes]time.Duration{
	time.Second,            // all past events at once
	-1,                     // never
	day + 20*time.Second,   // the later events in the middle of the sale
	day * 3 / 2,            // only the earlier event
	2*day + 15*time.Second, // the earlier event in the middle of the sale
	time.Hour,
}

var (
	beforeHoliday bool
	lastSeason    []*event
	pastCustomers []*buyer
	subscribers   []*buyer // the past customers with a package

	// evicted lists the ids of each replica's evicted events, as of its last entry.
	evicted = map[replica][]string{}
)

type replica struct {
	node  string
	group int
}

// holidayClock is the clock of a node's process. It skips the holiday, which the simulator's own time does not have.
type holidayClock struct{ *kernel.Process }

func (c holidayClock) Wall() time.Time {
	if beforeHoliday {
		return c.Process.Wall().Add(-holiday)
	}
	return c.Process.Wall()
}

func (c holidayClock) Boot() (string, time.Duration) {
	id, uptime := c.Process.Boot()
	if beforeHoliday {
		return id, uptime
	}
	return id, uptime + holiday
}

func sellPastEvents() {
	lastSeason = createSeries("last", "2026-12-29", "2026-12-30")
	putPackage(lastSeason)
	gala := createEvent(func(s *engine.EventSpec) { s.EventDate = "2026-12-30" })
	var wg sync.WaitGroup
	for i := range pastBuyers {
		wg.Go(func() { newBuyer().buyPastEvent(gala, i) })
	}
	for i := range pastStays * len(innPast) {
		wg.Go(func() { newBuyer().buyPastStay(seatCount - 1 - i) })
	}
	wg.Go(sellOldStock)
	wg.Wait()
	skipHoliday()
}

func (b *buyer) buyPastEvent(gala *event, i int) {
	switch {
	case i < 2:
		seat := []string{seatID(firstShared + i)}
		order := []*event{gala, oneOf(nights)}
		b.claim(engine.HoldRequest{Items: []engine.ItemRequest{{EventID: order[i].id, SeatIDs: seat}, {EventID: order[1-i].id, SeatIDs: seat}}})
	case i < 5:
		b.claim(engine.HoldRequest{Items: []engine.ItemRequest{{EventID: gala.id, SeatIDs: pair(i * seatsPerRow)}}})
	default:
		b.claimPackage(lastSeason, i-2) // buyer 5 gets seat 3, one of the seats that most buyers want, which endangers its renewal
	}
	b.payBeforeHoliday()
}

func (b *buyer) payBeforeHoliday() {
	if b.pay() {
		pastCustomers = append(pastCustomers, b)
		if b.hold.Package != "" {
			subscribers = append(subscribers, b)
		}
	}
	b.request = engine.HoldRequest{} // its idempotency key expires, so it must not be retried
}

func skipHoliday() {
	awaitReady()
	upsets = append(upsets, kernel.Now()) // like a fault, the restart excuses a repeated mail
	var stopping sync.WaitGroup
	for _, n := range nodes {
		n.keptDown++
		stopping.Go(func() { n.restart(0) })
	}
	stopping.Wait()
	note("%v pass", holiday)
	beforeHoliday = false
	for _, n := range nodes {
		n.keptDown--
	}
	awaitReady()
}

func awaitReady() {
	for _, n := range nodes {
		eventually("start", func() error {
			return inspect(n, func(ctx context.Context, e *engine.Engine) error { return e.WaitReady(ctx) })
		})
	}
}

func changePastBookings() {
	var wg sync.WaitGroup
	for _, b := range pastCustomers {
		if b.isStay() || kernel.OneIn(2) {
			wg.Go(b.changeLate)
		}
	}
	wg.Wait()
}

func (b *buyer) changeLate() {
	time.Sleep(kernel.Between(script.Length/6, script.Length))
	b.retryConfirmations()
	b.changedLate = true
	wasEvicted := isEvicted(b.booking.EventID)
	counter := "refund after eviction"
	switch {
	case b.isStay():
		b.changeStays()
		counter = "stay changed after eviction"
	case script.Erasure && kernel.OneIn(2):
		b.erase()
		counter = "erasure after eviction"
	case b.hold.Package != "" && kernel.OneIn(2):
		b.cancelNight()
	case len(b.parts) == 1 && kernel.OneIn(2):
		b.cancelSeat()
	default:
		b.cancelAll()
	}
	if wasEvicted {
		count(counter)
	}
}

func (n *node) noteEvicted(group int, m machine.Machine) {
	seats, ok := m.(*machine.Seats)
	if !ok {
		return
	}
	var ids []string
	for _, no := range seats.State.ArchivedEvents() {
		ids = append(ids, seats.State.Facts(no).ID)
	}
	for _, stock := range []string{oldStock, stockID} { // a stock is evicted page by page
		if no, ok := seats.State.Find(stock); ok && seats.State.Event(no).IsEvicted(1) {
			ids = append(ids, stock)
		}
	}
	evicted[replica{n.Name, group}] = ids
}

func isEvicted(eventID string) bool {
	for _, ids := range evicted {
		if slices.Contains(ids, eventID) {
			return true
		}
	}
	return false
}
