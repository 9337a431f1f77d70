//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// All events share one hall, whose seats are numbered in chart order.
const (
	seatsPerRow     = 10
	seatCount       = 80
	firstShared     = 10 // multi-event holds take only the seats of this row, B
	firstMoveTarget = 50 // tickets move to this row and the next
	firstPremium    = 60
	pitCapacity     = 6
	holderLimit     = 4
)

// Prices in cents. Each ticket also costs the fee.
const (
	seatPrice    = 6000
	premiumPrice = 9000
	childPrice   = 3000
	pitPrice     = 2500
	ticketFee    = 250
)

func seatID(no int) string { return fmt.Sprintf("%c-%d", 'A'+no/seatsPerRow, no%seatsPerRow+1) }

func seatNumber(id string) (no int) {
	var row rune
	_, err := fmt.Sscanf(id, "%c-%d", &row, &no)
	must(err)
	return int(row-'A')*seatsPerRow + no - 1
}

// event is an event on sale, with what clients have learned about it.
type event struct {
	id    string
	seats [seatCount]seatHistory

	// acknowledged lists the versions that writes have returned, ascending in both time and version.
	acknowledged []versionAt
	maps         map[uint64]string // the seats of each version that anybody has seen, packed
	lastRead     time.Duration     // when the last recorded read of the seat map ended

	inPit      int // places that are certainly taken in the pit, the small standing area
	earlyBirds int // tickets that certainly have the capped early-bird type
	vouchers   int // holds and bookings that certainly use the voucher
	checkedIn  int
	sellers    [seatCount]*buyer // who has last listed each seat for resale
}

var (
	events []*event // the nights, and then the events of the optional workloads
	nights []*event // the basic events, which have no waiting room
	series []*event // none unless the plan has exchanges or packages

	roomEvent, requestEvent, cancelledEvent *event // nil unless the plan has that workload
)

func eventByID(id string) *event {
	return events[slices.IndexFunc(events, func(e *event) bool { return e.id == id })]
}

func onSale() []*event { return slices.Concat(nights, series, inn) }

func categoryOf(no int) string {
	switch {
	case no < hotSeats:
		return "front"
	case no/seatsPerRow == firstShared/seatsPerRow:
		return "shared"
	case no < firstPremium:
		return "seated"
	}
	return "premium"
}

func seatPrices(cents int64) map[string]engine.Money {
	return map[string]engine.Money{"front": euros(cents), "shared": euros(cents), "seated": euros(cents), "premium": euros(cents)}
}

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

// createEvents creates the events of all workloads. Each group gets at least one night, since the directory spreads them.
func createEvents() {
	hall := enginetest.Chart(enginetest.Layout{
		Seats: seatCount, PerRow: seatsPerRow,
		Areas: []chart.Area{
			{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: pitCapacity},
			{AreaID: "lawn", Name: "Lawn", Category: "standing", Capacity: 10_000}, // only for probes, other short holds and late confirmations
			{AreaID: "terrace", Name: "Terrace", Category: "standing", Capacity: cancelledBuyers},
		},
		Seat: func(i int, s *chart.Seat) { s.Category = categoryOf(i) },
	})
	mustCall("put the chart", func(ctx context.Context, e *engine.Engine) (engine.ChartInfo, error) {
		info, _, err := e.PutChart(ctx, "hall", hall)
		return info, err
	})
	for range max(2, script.Groups) {
		nights = append(nights, createEvent(nil))
	}

	if script.Keys {
		createOrganizer()
	}
	if script.Spans {
		createInn()
		createLodge()
	}
	if script.Stock {
		openStock()
	}
	if script.Eviction {
		sellPastEvents()
	}
	if script.Room {
		roomEvent = createEvent(withRoom)
	}
	if script.Requests {
		requestEvent = createEvent(withPresale)
	}
	if script.Exchanges || script.Packages {
		series = createSeries("run", "2099-12-29", "2099-12-30")
	}
	if script.Packages {
		putPackage(series)
	}
	if script.Cancellation {
		cancelledEvent = createSeries("run", "2099-12-28")[0]
	}
	if script.AddedRoom {
		createRushes()
	}
	if script.Tour {
		createTour()
	}
	if script.Imports {
		createImportEvents()
	}
}

func createEvent(change func(*engine.EventSpec)) *event {
	spec := engine.EventSpec{
		VenueID: fmt.Sprint("v", len(events)+1), EventDate: "2099-12-31", ChartID: "hall", IdempotencyKey: fmt.Sprint("event-", len(events)),
		Prices: seatPrices(seatPrice), Limits: &engine.Limits{PerHolder: holderLimit}, HoldSeconds: 3600, GuestCheckout: script.Guests,
	}
	spec.Prices["premium"] = euros(premiumPrice)
	spec.Prices["standing"] = euros(pitPrice)
	spec.TicketTypes = map[string]map[string]engine.Money{"child": seatPrices(childPrice)}
	spec.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: new(euros(ticketFee))}}
	if script.Mail {
		spec.MailTo = engine.MailToEveryone
	}
	if script.Pricing {
		withPricing(&spec)
	}
	if script.Vouchers {
		spec.Vouchers = map[string]pricing.Voucher{halfPrice: {Percent: 50_00, Uses: voucherUses}}
	}
	if change != nil {
		change(&spec)
	}
	created, _ := mustCall("create "+spec.VenueID, func(ctx context.Context, e *engine.Engine) (engine.Event, error) { return e.CreateEvent(ctx, spec) })
	events = append(events, &event{id: created.EventID, maps: map[uint64]string{}})
	return events[len(events)-1]
}

// createUnaudited creates an event that its workload checks itself. Its bookings must all end cancelled, unless shop.store skips them.
func createUnaudited(spec engine.EventSpec) (id string) {
	created, _ := mustCall("create "+spec.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Event, error) {
		return e.CreateEvent(ctx, spec)
	})
	return created.EventID
}

var probes int

// probe tries once to sell a place at a node, with a short hold in an area that never sells out.
func probe(n *node, ev *event) error {
	probes++
	r := engine.HoldRequest{
		EventID: ev.id, HolderID: fmt.Sprint("probe", probes), IdempotencyKey: fmt.Sprint("probe", probes), AtCounter: true, TTL: time.Second,
		Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: 1}},
	}
	_, err := attempt(n, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, r) })
	kernel.Trace("probe of %s at %s: %v", ev.id, n.Name, err)
	if isAny(err, engine.ErrNotOnSale, engine.ErrEventCancelled) && !slices.Contains(onSale(), ev) { // its sale has not begun, or is over
		return nil
	}
	expect("a probe at "+n.Name, err, retryable...)
	return err
}

// checkRecovery checks that every node sells every event in time, except nodes that are joining or leaving.
func checkRecovery() {
	start := kernel.Now()
	limit := recoveryLimit
	if script.Erasure {
		limit += purgeTime
	}
	var wg sync.WaitGroup
	for _, n := range members() {
		for _, ev := range events {
			wg.Go(func() {
				var sold bool
				var last error
				for !sold && !n.leaving && !n.joining {
					if kernel.Now() > start+limit {
						fail("recovery", "%v after the last fault, %s does not sell %s: %v", limit, n.Name, ev.id, last)
					}
					go func() { // a slow attempt must not hold up the next one
						last = probe(n, ev)
						sold = sold || last == nil
					}()
					time.Sleep(250 * time.Millisecond)
				}
			})
		}
	}
	wg.Wait()
	kernel.Counters[plan.Recovery] = int((kernel.Now() - start).Milliseconds())
}

func measurePauses() {
	lastSoldAt := slices.Repeat([]time.Duration{kernel.Now()}, len(events))
	for ; kernel.Now() < saleEnd; time.Sleep(20 * time.Millisecond) {
		for i, ev := range events {
			pause := int((kernel.Now() - lastSoldAt[i]).Milliseconds())
			kernel.Counters[plan.LongestPause] = max(kernel.Counters[plan.LongestPause], pause)
			go func() {
				if probe(anyNode(), ev) == nil {
					lastSoldAt[i] = kernel.Now()
				}
			}()
		}
	}
}
