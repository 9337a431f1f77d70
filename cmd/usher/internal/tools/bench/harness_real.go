package bench

import (
	"fmt"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

const stadiumSection = 50 // rows in a section

func RealSpec(c *chart.Chart) engine.EventSpec {
	full := map[string]engine.Money{}
	reduced := map[string]engine.Money{}
	for _, category := range c.Categories {
		full[category.Name], reduced[category.Name] = inEuros(8000), inEuros(4000)
	}
	spec := engine.EventSpec{
		Prices: full, Limits: &engine.Limits{PerHolder: buyer.PerHolder}, Orphans: engine.OrphansAvoid, HoldSeconds: int(buyer.HoldTTL.Seconds()),
		WaitingRoom: &engine.WaitingRoom{
			Scope: "event", MaxActive: 10_000_000, NewPerMinute: 10_000_000, FirstUseSeconds: int(buyer.AdmissionTime.Seconds()), SessionSeconds: int(buyer.HoldTTL.Seconds()),
		},
	}
	spec.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: new(inEuros(250))}}
	spec.TicketTypes = map[string]map[string]engine.Money{buyer.ChildTicket: reduced}
	return spec
}

// addTaxAndCap adds taxes, and a cap that every claim is counted against, but that none reaches.
func addTaxAndCap(spec *engine.EventSpec, seats int) {
	spec.Taxes = tax.Rates{"VAT": {Percent: 7_0000, Included: true}} // 7 %
	for name, fee := range spec.Fees {
		fee.Taxes = &tax.Rates{"VAT": {Percent: 19_0000, Included: true}}
		spec.Fees[name] = fee
	}
	spec.TicketTypeInfo = map[string]engine.TicketTypeInfo{buyer.ChildTicket: {Until: "2999-12-31", Tickets: seats}}
}

func Stadium(seats int) *chart.Chart {
	c := &chart.Chart{Name: "Stadium", Categories: []chart.Category{{Name: "seat"}}}
	for i := range seats {
		s := i / (buyer.RowSeats * stadiumSection)
		r := i / buyer.RowSeats % stadiumSection
		n := i % buyer.RowSeats
		if r == 0 && n == 0 {
			c.Sections = append(c.Sections, chart.Section{Name: fmt.Sprint("s", s)})
		}
		section := &c.Sections[s]
		if n == 0 {
			section.Rows = append(section.Rows, chart.Row{Name: fmt.Sprint(r + 1)})
		}
		section.Rows[r].Seats = append(section.Rows[r].Seats, chart.Seat{
			SeatID: fmt.Sprintf("s%d-%d-%d", s, r+1, n+1), Number: fmt.Sprint(n + 1), Category: "seat",
			X: new(float64(s%10*(buyer.RowSeats+4) + n)), Y: new(float64(s/10*(stadiumSection+4) + r)),
		})
	}
	return c
}

func inEuros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }
