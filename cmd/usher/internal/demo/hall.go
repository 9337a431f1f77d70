package demo

import (
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

// demoHall is where the demo takes place: the sample's stadium, or a chart of the user's.
type demoHall struct {
	what    string // for messages, with its article
	venue   string // id of the venue and of the chart
	zone    string
	chart   *chart.Chart
	prices  map[string]engine.Money
	billing []billed
}

// minDemoSeats: the examples that the demo prints need two seats, and the buyers need some more.
const minDemoSeats = 20

func (c *Cmd) hall(t *term.Term) (*demoHall, error) {
	if c.Chart == "" {
		return sampleStadium()
	}
	own, err := c.Chart.Chart(t)
	if err != nil {
		return nil, err
	}
	if n := own.Seats(); n < minDemoSeats {
		return nil, fmt.Errorf("%s has %s: the demo's buyers need %d at least", c.Chart.Name(), term.Counted(n, "seat"), minDemoSeats)
	}
	h := &demoHall{
		what: "Your hall", venue: c.Chart.ChartID(), zone: "UTC", chart: own, prices: map[string]engine.Money{},
		billing: []billed{
			{name: "First night", days: 7, time: "19:30", share: 0.8},
			{name: "Second night", days: 8, time: "19:30", share: 0.2},
			{name: "Gala, with a waiting room", days: 21, time: "20:00", gated: true},
		},
	}
	for i, category := range own.Categories {
		h.prices[category.Name] = engine.Money{Amount: int64(max(10, 80-10*i)) * 100, Currency: "EUR"}
	}
	return h, nil
}

const childTicket = "child"

// priceSettings returns a service fee, and a ticket type at half the price.
func (h *demoHall) priceSettings() engine.PriceSettings {
	half := map[string]engine.Money{}
	for category, price := range h.prices {
		half[category] = engine.Money{Amount: price.Amount / 2, Currency: price.Currency}
	}
	return engine.PriceSettings{
		Fees:        map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: &engine.Money{Amount: 250, Currency: "EUR"}}},
		TicketTypes: map[string]map[string]engine.Money{childTicket: half},
	}
}

func sampleStadium() (*demoHall, error) {
	c, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		return nil, fmt.Errorf("the sample stadium: %w", err)
	}
	return &demoHall{
		what: "A stadium", venue: "metalist", zone: "Europe/Kyiv", chart: c,
		prices: map[string]engine.Money{
			"premium": {Amount: 12000, Currency: "EUR"}, "side": {Amount: 6500, Currency: "EUR"}, "end": {Amount: 3000, Currency: "EUR"},
		},
		billing: []billed{
			{name: "Metalist – Dynamo, league match", days: 7, time: "19:30", share: 0.8},
			{name: "Open-air concert", days: 21, time: "20:00", share: 0.2},
			{name: "Cup final, with a waiting room", days: 35, time: "21:00", gated: true},
		},
	}, nil
}
