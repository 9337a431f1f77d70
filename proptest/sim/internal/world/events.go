//go:build linux

package main

import (
	"context"
	"errors"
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

// The hall, which all events share. Seats are numbered in chart order.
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
	// acknowledged has the versions that writes have returned, rising in both time and version.
	acknowledged []versionAt
	maps         map[uint64]string // the seats of each version that anybody has seen, packed
	lastRead     time.Duration     // the end of the last read of the map in the seats' histories
	inPit        int               // places that are certainly taken in the pit, the small standing area
	earlyBirds   int               // tickets that certainly have that type
}

var (
	events []*event // the nights, and then those of the optional workloads
	nights []*event // without a waiting room
	series []*event // none unless the plan has exchanges

	roomEvent, requestEvent *event // nil unless the plan has that workload
)

func eventByID(id string) *event {
	return events[slices.IndexFunc(events, func(e *event) bool { return e.id == id })]
}

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

// createEvents creates at least one night in each group, since the directory spreads them.
func createEvents() {
	hall := enginetest.Chart(enginetest.Layout{
		Seats: seatCount, PerRow: seatsPerRow,
		Areas: []chart.Area{
			{AreaID: "pit", Name: "Pit", Category: "standing", Capacity: pitCapacity},
			{AreaID: "lawn", Name: "Lawn", Category: "standing", Capacity: 10_000}, // for probe
		},
		Seat: func(i int, s *chart.Seat) {
			if i >= firstPremium {
				s.Category = "premium"
			}
		},
	})
	mustCall("put the chart", func(ctx context.Context, e *engine.Engine) (engine.ChartInfo, error) {
		info, _, err := e.PutChart(ctx, "hall", hall)
		return info, err
	})
	for range max(2, script.Groups) {
		nights = append(nights, createEvent(nil))
	}
	if script.Room {
		roomEvent = createEvent(withRoom)
	}
	if script.Requests {
		requestEvent = createEvent(withPresale)
	}
	if script.Exchanges {
		createSeries()
	}
}

func createEvent(change func(*engine.EventSpec)) *event {
	spec := engine.EventSpec{
		VenueID: fmt.Sprint("v", len(events)+1), EventDate: "2099-12-31", ChartID: "hall", IdempotencyKey: fmt.Sprint("event-", len(events)),
		Prices: map[string]engine.Money{"seated": euros(seatPrice), "premium": euros(premiumPrice), "standing": euros(pitPrice)},
		Limits: &engine.Limits{PerHolder: holderLimit},
	}
	spec.TicketTypes = map[string]map[string]engine.Money{"child": {"seated": euros(childPrice), "premium": euros(childPrice)}}
	spec.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: new(euros(ticketFee))}}
	if script.Mail {
		spec.MailTo = engine.MailToEveryone
	}
	if script.Pricing {
		withPricing(&spec)
	}
	if change != nil {
		change(&spec)
	}
	created, _ := mustCall("create "+spec.VenueID, func(ctx context.Context, e *engine.Engine) (engine.Event, error) { return e.CreateEvent(ctx, spec) })
	events = append(events, &event{id: created.EventID, maps: map[uint64]string{}})
	return events[len(events)-1]
}

var probes int

// probe tries once to sell a place at a node. Nothing else uses its area, and its hold soon expires.
func probe(n *node, ev *event) error {
	probes++
	r := engine.HoldRequest{
		EventID: ev.id, HolderID: fmt.Sprint("probe", probes), IdempotencyKey: fmt.Sprint("probe", probes), AtCounter: true, TTL: time.Second,
		Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: 1}},
	}
	_, err := attempt(n, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, r) })
	kernel.Trace("probe of %s at %s: %v", ev.id, n.Name, err)
	if errors.Is(err, engine.ErrNotOnSale) { // the room has not opened yet
		return nil
	}
	expect("a probe at "+n.Name, err, retryable...)
	return err
}

// checkRecovery checks that every node sells every event within recoveryLimit, except those that the operator is replacing or removing.
func checkRecovery() {
	start, limit := kernel.Now(), recoveryLimit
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

// measurePauses measures the longest time for which no node sells one of the events.
func measurePauses() {
	sold := slices.Repeat([]time.Duration{kernel.Now()}, len(events))
	for ; kernel.Now() < saleEnd; time.Sleep(20 * time.Millisecond) {
		for i, ev := range events {
			pause := int((kernel.Now() - sold[i]).Milliseconds())
			kernel.Counters[plan.LongestPause] = max(kernel.Counters[plan.LongestPause], pause)
			go func() {
				if probe(anyNode(), ev) == nil {
					sold[i] = kernel.Now()
				}
			}()
		}
	}
}
