package demo

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/venue"
)

type demoHall struct {
	what     string        // its description in messages, such as "A stadium"
	venue    string        // id of the venue and of the chart
	profile  venue.Profile // without its id
	zone     string
	chart    *chart.Chart
	prices   map[string]engine.Money
	fee      int64            // per ticket, in cents
	students bool             // it has a reduced ticket type for students
	voucher  string           // a discount code; empty if there is none
	checkout *engine.Checkout // what buyers must enter; nil if nothing
	shows    []showSpec
}

// minDemoSeats is the size of the smallest hall in which several parties fit.
const minDemoSeats = 20

// halls returns the demo's venues. The page opens with the first show of the first one.
func (c *Cmd) halls(t *cli.Term) ([]*demoHall, error) {
	if c.Chart == "" {
		stadium, err := sampleStadium()
		return []*demoHall{stadium, sampleTheatre()}, err
	}
	own, err := c.Chart.Chart(t, c.CharsetFlag)
	if err != nil {
		return nil, err
	}
	if n := own.Seats(); n < minDemoSeats {
		return nil, fmt.Errorf("%s has %s: the demo's buyers need %d at least", c.Chart.Name(), cli.Counted(n, "seat"), minDemoSeats)
	}
	h := &demoHall{
		what: "Your hall", venue: c.Chart.ChartID(), zone: "UTC", chart: own, prices: map[string]engine.Money{}, fee: 250,
		profile: venue.Profile{Name: "Your hall"},
		shows: []showSpec{
			{name: "First night", tab: "First night", days: 7, time: "19:30", share: 0.8},
			{name: "Second night", tab: "Second night", days: 8, time: "19:30", share: 0.2},
			{name: "Gala, with a waiting room", tab: "Queue", days: 21, time: "20:00", gated: true},
		},
	}
	for i, category := range own.Categories {
		h.prices[category.Name] = euros(int64(max(10, 80-10*i)))
	}
	return []*demoHall{h}, nil
}

// storeProfile stores the venue's profile, unless an earlier run has left one, which a visitor may have edited.
func (h *demoHall) storeProfile(ctx context.Context, e *engine.Engine) error {
	if stored, err := boxoffice.Of(e).VenueProfile(ctx, h.venue); err != nil || stored.Name != "" {
		return err
	}
	profile := h.profile
	profile.VenueID = h.venue
	_, err := boxoffice.Of(e).SetVenueProfile(ctx, profile)
	return err
}

// storeChart makes the hall's own chart the current version, which its prices fit.
func (h *demoHall) storeChart(ctx context.Context, e *engine.Engine) error {
	_, _, err := e.PutChart(ctx, h.venue, h.chart)
	return err
}

func euros(n int64) engine.Money { return engine.Money{Amount: 100 * n, Currency: "EUR"} }

const (
	serviceFee     = "service"
	childTicket    = "child"
	studentTicket  = "student"
	voucherPercent = 20
)

func (h *demoHall) priceSettings() engine.PriceSettings {
	s := engine.PriceSettings{
		Fees:           map[string]pricing.Fee{serviceFee: {Per: pricing.PerTicket, Amount: &engine.Money{Amount: h.fee, Currency: "EUR"}, DisplayName: "Service fee"}},
		TicketTypes:    map[string]map[string]engine.Money{childTicket: h.pricesAt(50)},
		TicketTypeInfo: map[string]engine.TicketTypeInfo{childTicket: {DisplayName: "Child"}},
	}
	if h.students {
		s.TicketTypes[studentTicket] = h.pricesAt(75)
		s.TicketTypeInfo[studentTicket] = engine.TicketTypeInfo{DisplayName: "Student"}
	}
	if h.voucher != "" {
		s.Vouchers = map[string]pricing.Voucher{h.voucher: {Percent: 100 * voucherPercent}}
	}
	return s
}

func (h *demoHall) pricesAt(percent int64) map[string]engine.Money {
	reduced := map[string]engine.Money{}
	for category, price := range h.prices {
		reduced[category] = engine.Money{Amount: price.Amount * percent / 100, Currency: price.Currency}
	}
	return reduced
}

func sampleStadium() (*demoHall, error) {
	c, err := stadiumChart()
	return &demoHall{
		what: "A stadium", venue: "metalist", zone: "Europe/Kyiv", chart: c, fee: 200,
		profile: venue.Profile{Name: "Metalist Stadium", Address: "Kharkiv", ContactEmail: "tickets@metalist.example"},
		prices:  map[string]engine.Money{categoryClub: euros(118), categoryLongSide: euros(63), categoryCorner: euros(42), categoryEnd: euros(26)},
		shows: []showSpec{
			{name: "Metalist – Dynamo, league match", tab: "Stadium", days: 7, time: "19:30", share: 0.99},
			{name: "Cup final, with a waiting room", tab: "Queue", days: 35, time: "21:00", gated: true},
		},
	}, err
}

func sampleTheatre() *demoHall {
	return &demoHall{
		what: "a theatre", venue: "riverside", zone: "Europe/Dublin", chart: theatreChart(), fee: 200, students: true, voucher: "WELCOME",
		profile:  venue.Profile{Name: "Riverside Theatre", Address: "12 Mill Quay\nDublin 2", ContactEmail: "boxoffice@riverside.example"},
		prices:   map[string]engine.Money{categoryBox: euros(76), categoryFrontStalls: euros(56), categoryRearStalls: euros(40), categoryBalcony: euros(24)},
		checkout: &engine.Checkout{Email: engine.Required, Name: engine.Required},
		shows: []showSpec{
			{name: "The Cherry Orchard", tab: "Theatre", days: 10, time: "19:30", share: 0.01, presold: 0.3, run: &chekhovSeason},
			{name: "Swan Lake, opening night", tab: "Sold out", days: 14, time: "19:00", presold: 1},
		},
	}
}
