package claims

import (
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/pricing"
)

// The hall is small, so that buyers compete. Seats are numbered row by row, from 0. Its width of 8 is a power of two, so that the
// engine scales it without rounding, and equal distances stay equal.
const (
	rows, perRow = 4, 9
	seats        = rows * perRow
	pit          = "pit"
	pitPlaces    = 6
)

// Durations, in seconds.
const (
	holdSeconds     = 900
	sessionSeconds  = 600
	firstUseSeconds = 300
)

// The vouchers. Only the first has a limited number of uses.
const (
	scarce, scarceOff = "FRIEND-OF-ADA", 700
	tenth             = "TENTH"
)

func seatID(n int) string { return fmt.Sprintf("%c-%d", 'A'+n/perRow, n%perRow+1) }

// seatNumber returns -1 for a seat that the hall does not have.
func seatNumber(id string) int {
	for n := range seats {
		if seatID(n) == id {
			return n
		}
	}
	return -1
}

func category(seat int) string {
	if seat < perRow {
		return "front"
	}
	return "rear"
}

func hall() *chart.Chart {
	return enginetest.Chart(enginetest.Layout{
		Seats: seats, PerRow: perRow,
		Seat: func(n int, s *chart.Seat) {
			s.Category = category(n)
			s.X = new(float64(n % perRow))
			s.Y = new(float64(n / perRow))
		},
		Areas: []chart.Area{{AreaID: pit, Name: "Pit", Category: pit, Capacity: pitPlaces, X: new(4.0), Y: new(6.0)}},
	})
}

// settings are what can change about an event. A zero value turns a feature off.
type settings struct {
	surcharge   int64 // on every price
	fee         int64 // per ticket; it comes with a booking fee of 10 %
	children    bool  // there is the ticket type child, which is sold only with an adult's ticket
	voucherUses int   // of scarce; it comes with tenth
	perHolder   int
	maxPerClaim int
	orphans     engine.Orphans
}

// everything has all features that a real on-sale uses.
var everything = settings{fee: 250, children: true, voucherUses: 2, perHolder: 6, maxPerClaim: 5, orphans: engine.OrphansAvoid}

func eur(amount int64) engine.Money { return engine.Money{Amount: amount, Currency: "EUR"} }

// price returns what a place of a category costs. All prices are multiples of 100, so that no percentage needs rounding.
func (s settings) price(category string, child bool) int64 {
	adult := map[string]int64{"front": 8000, "rear": 5000, pit: 3000}[category] + s.surcharge
	if child {
		return adult - 2000
	}
	return adult
}

func (s settings) writeTo(spec *engine.EventSpec) {
	prices := func(child bool) map[string]engine.Money {
		return map[string]engine.Money{"front": eur(s.price("front", child)), "rear": eur(s.price("rear", child)), pit: eur(s.price(pit, child))}
	}
	spec.Prices = prices(false)
	spec.PriceSettings = engine.PriceSettings{}
	spec.Orphans = s.orphans
	spec.Limits = nil
	if s.fee > 0 {
		spec.Fees = map[string]pricing.Fee{"booking": {Per: pricing.PerBooking, Percent: 1000}, "service": {Per: pricing.PerTicket, Amount: new(eur(s.fee))}}
	}
	if s.children {
		spec.TicketTypes = map[string]map[string]engine.Money{"child": prices(true)}
		spec.TicketRules = map[string]pricing.TicketRule{"child": {}}
	}
	if s.voucherUses > 0 {
		spec.Vouchers = map[string]pricing.Voucher{scarce: {Amount: new(eur(scarceOff)), Uses: s.voucherUses}, tenth: {Percent: 1000}}
	}
	if s.perHolder+s.maxPerClaim > 0 {
		spec.Limits = &engine.Limits{PerHolder: s.perHolder, MaxPerClaim: s.maxPerClaim}
	}
}
