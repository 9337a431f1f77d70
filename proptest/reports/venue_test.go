//go:build slow

package reports

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/proptest/chance"
)

func TestReportsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := chance.Once(
		"sell", "sell several events", "import", "cancel", "cancel a ticket", "move", "change a type", "give back", "take back", "reissue", "dispute",
		"pay out", "check in", "undo", "raise prices", "end the channel", "change the chart", "cancel an event", "erase",
		"refund move succeeded", "payment move succeeded", "refund resale succeeded", "refund cancellation pending", "refund cancellation owed",
		"refund cancellation cancelled", "payment sale cancelled", "kept cancellation succeeded", "chargeback  succeeded", "chargeback_reversal  succeeded",
		"other currency", "exact item with a refund", "large event",
	)
	chance.Seeds(t, 6, 60, reach, func(d chance.Dice) (seen chance.Tally, err error) {
		synctest.Test(t, func(t *testing.T) { // the engine's own short waits then take no time
			v := newVenue(t, d)
			seen, err = v.seen, v.play(80)
		})
		return seen, err
	})
}

// venue is an engine with some events, and what the test remembers of its own requests.
type venue struct {
	*engine.Engine
	t     *testing.T
	ctx   context.Context
	d     chance.Dice
	clock *enginetest.Clock
	bank  *bank
	seen  chance.Tally
	// plain venues have no fees per booking and no resale, so that the auditor knows the exact net of each category.
	plain bool

	events    []string
	bookings  []string
	checkins  map[string]engine.Checkin // by checkin_id
	vouchers  map[[2]string]string      // by booking and event
	channels  map[[2]string]int         // likewise: how many tickets were sold through the channel
	cancelled map[string]bool           // events
}

// bank is a provider whose refunds can be held up.
type bank struct {
	payment.Provider
	down atomic.Bool
}

func (b *bank) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	if b.down.Load() {
		return payment.Payment{}, fmt.Errorf("the bank is down")
	}
	return b.Provider.Refund(ctx, c)
}

const zone = "America/New_York"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// hall has the rows A to D of five seats. In its second version, row B has another category, and seat D-5 another id.
func hall(second bool) *chart.Chart {
	return enginetest.Chart(enginetest.Layout{
		Seats: 20, PerRow: 5, PerSection: 10,
		Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Capacity: 1000, Category: "standing"}},
		Seat: func(i int, s *chart.Seat) {
			if s.Category = []string{"gold", "silver"}[i%2]; second && i/5 == 1 {
				s.Category = "gold"
			}
			if second && i == 19 {
				s.SeatID = "D-last"
			}
		},
	})
}

func newVenue(t *testing.T, d chance.Dice) *venue {
	v := &venue{
		t: t, ctx: t.Context(), d: d, seen: chance.Tally{}, plain: chance.OneIn(d, 2),
		clock: enginetest.NewClock(time.Date(2030, 3, 8, 22, 0, 0, 0, time.UTC)), bank: &bank{Provider: payment.NewSandbox(0)},
		checkins: map[string]engine.Checkin{}, vouchers: map[[2]string]string{}, channels: map[[2]string]int{}, cancelled: map[string]bool{},
	}
	v.Engine = enginetest.Open(t, enginetest.WithConfig(engine.Config{
		Groups: 2, Payments: map[string]payment.Provider{"bank": v.bank, "cash": payment.NewCounter("cash"), "card": payment.NewCounter("card")},
	}), enginetest.WithClock(v.clock))
	for i, id := range []string{"hall", "rebuilt"} {
		if _, _, err := v.PutChart(v.ctx, id, hall(i == 1)); err != nil {
			t.Fatal(err)
		}
	}
	for i, currency := range []string{"EUR", "EUR", "EUR", chance.Pick(d, "USD", "")} {
		v.events = append(v.events, must(v.CreateEvent(v.ctx, v.newSpec(i, currency))).EventID)
	}
	if chance.OneIn(d, 4) {
		v.fill()
	}
	return v
}

func (v *venue) newSpec(i int, currency string) engine.EventSpec {
	spec := engine.EventSpec{
		VenueID: "hall", EventDate: fmt.Sprintf("2030-09-%02d", i+1), ChartID: "hall", Timezone: zone,
		Channels: map[string]engine.Channel{"fans": {Key: "open sesame", SeatIDs: []string{"D-1", "D-2", "D-3"}}},
	}
	if currency == "" {
		return spec
	}
	money := func(amount int) engine.Money { return engine.Money{Amount: int64(amount), Currency: currency} }
	spec.Prices = map[string]engine.Money{"gold": money(5000 + v.d.Roll(999)), "silver": money(2000 + v.d.Roll(999)), "standing": money(v.d.Roll(2) * 1111)}
	spec.TicketTypes = map[string]map[string]engine.Money{"child": {"gold": money(1703), "silver": money(901)}}
	spec.Vouchers = map[string]pricing.Voucher{"THIRD": {Percent: 3333}, "TEN": {Amount: new(money(1000))}}
	spec.Fees = map[string]pricing.Fee{}
	if chance.OneIn(v.d, 2) {
		spec.Fees["service"] = pricing.Fee{Per: pricing.PerTicket, Percent: 750}
	}
	if !v.plain {
		spec.Fees["order"] = pricing.Fee{Per: pricing.PerBooking, Amount: new(money(199))}
	}
	return spec
}

// fill makes the first event so large that its reports read only the bookings that have changed.
func (v *venue) fill() {
	items := make([]engine.ImportItem, 505)
	for i := range items {
		items[i] = engine.ImportItem{
			EventID: v.events[0], HolderID: fmt.Sprint("guest", i), Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}},
			Amount: &engine.Money{Amount: int64(1000 + i), Currency: "EUR"}, OrderDetails: engine.OrderDetails{OrderReference: fmt.Sprint("old", i)},
		}
	}
	for part := range slices.Chunk(items, engine.MaxImport) {
		for i, r := range must(v.ImportBookings(v.ctx, engine.ImportRequest{Items: part})) {
			if must(0, r.Err); i%100 == 0 {
				v.bookings = append(v.bookings, r.BookingID)
			}
		}
	}
	v.seen["large event"]++
}

// play takes random steps. The engine may reject any of them: the auditor only looks at what it lists afterwards.
func (v *venue) play(steps int) error {
	for i := range steps {
		s := chance.Pick(v.d, allSteps...)
		if len(v.bookings) < 3 {
			s = allSteps[0]
		}
		if s.take(v) == nil {
			v.seen[s.name]++
		}
		enginetest.Drain(v.t, v.Engine)
		if !chance.OneIn(v.d, 3) && i < steps-1 {
			continue
		}
		if err := v.audit(func(*reports) {}); err != nil {
			return fmt.Errorf("after step %d, %s: %w", i, s.name, err)
		}
	}
	return nil
}
