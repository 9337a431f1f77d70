package settings

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

func (s *Settings) Pricing() *pricing.Settings {
	return &pricing.Settings{
		Prices: s.Prices, TicketTypes: s.TicketTypes, ChannelPrices: s.ChannelPrices, SeatPrices: s.SeatPrices, Fees: s.Fees,
		Vouchers: s.Vouchers, TicketRules: s.TicketRules, Taxes: s.Taxes, TypeTaxes: s.typeTaxes(), AnyAmount: !s.Rounded,
		Packages: s.packagePrices(),
	}
}

// SamePrices reports whether the same seats cost the same with both settings, without a voucher.
func (s *Settings) SamePrices(t *Settings) bool {
	if s.onlyByCategory() && t.onlyByCategory() {
		return maps.Equal(s.Prices, t.Prices) && s.Rounded == t.Rounded
	}

	a := s.Pricing()
	b := t.Pricing()
	sameCurrency := a.Currency() == b.Currency()
	a.Vouchers = nil
	b.Vouchers = nil
	a.Fees, b.Fees = withoutDisplayNames(a.Fees), withoutDisplayNames(b.Fees)
	return sameCurrency && sameJSON(a, b)
}

func (s *Settings) onlyByCategory() bool {
	p := &s.PriceSettings
	otherPrices := len(p.TicketTypes) + len(p.ChannelPrices) + len(p.SeatPrices) + len(s.Packages)
	adjustments := len(p.Fees) + len(p.Vouchers) + len(p.Taxes) + len(s.typeTaxes())
	return otherPrices+adjustments+len(p.TicketRules) == 0
}

// CheckPrices validates the prices against the chart, and gives vouchers their stored form.
func (s *Settings) CheckPrices(c *chart.Index) error {
	if err := s.normalizeVouchers(); err != nil {
		return err
	}
	venue := pricing.Venue{HasSeat: func(id string) bool { _, ok := c.Find(id); return ok }}
	for _, cat := range c.Chart().Categories {
		venue.Categories = append(venue.Categories, cat.Name)
	}
	err := cmp.Or(s.Pricing().Check(&venue), s.checkReserved(), s.checkDisplayNames())
	if bad, ok := errors.AsType[*pricing.Problem](err); ok {
		return input.Invalid(bad.Field, "%s", bad.What)
	}
	return err
}

func (s *Settings) PriceWarnings(c *chart.Chart) (warnings []chart.Problem) {
	for _, category := range input.SortedKeys(s.Prices) {
		if code := s.Prices[category].Currency; !payment.IsCurrency(code) {
			warnings = append(warnings, chart.Problem{Where: "prices." + category + ".currency", Problem: fmt.Sprintf("%s is not a current ISO 4217 currency", code)})
			break // all prices of an event have the same currency
		}
	}
	if s.HasPrices() {
		return warnings
	}
	for _, cat := range c.Contents().Categories {
		if cat.Seats+cat.Standing == 0 {
			continue
		}
		var free []string
		if cat.Seats > 0 {
			free = append(free, countText(cat.Seats, "seat"))
		}
		if cat.Standing > 0 {
			free = append(free, countText(cat.Standing, "standing place"))
		}
		warnings = append(warnings, chart.Problem{Where: "prices." + cat.Name, Problem: "has no price, so all of it is free: " + strings.Join(free, ", ")})
	}
	return warnings
}

// RoundingWarning warns if a fee's or a voucher's amount, which may be nil, is rounded.
func RoundingWarning(field string, m *payment.Money) []chart.Problem {
	if m == nil || m.Amount%payment.Step(m.Currency) == 0 {
		return nil
	}
	step := payment.Money{Amount: payment.Step(m.Currency), Currency: m.Currency}
	return []chart.Problem{{Where: field, Problem: fmt.Sprintf("%v is rounded to a multiple of %v, so that the total can be charged to a card", *m, step)}}
}

func countText(n int, what string) string {
	if n != 1 {
		what += "s"
	}
	return fmt.Sprintf("%d %s", n, what)
}

// clonePrices returns a copy whose maps the caller may change, but not what is in them.
func clonePrices(p *eventspec.PriceSettings) eventspec.PriceSettings {
	return eventspec.PriceSettings{
		TicketTypes: maps.Clone(p.TicketTypes), ChannelPrices: maps.Clone(p.ChannelPrices), SeatPrices: maps.Clone(p.SeatPrices),
		Fees: maps.Clone(p.Fees), Vouchers: maps.Clone(p.Vouchers), TicketRules: maps.Clone(p.TicketRules), ReservedTypes: maps.Clone(p.ReservedTypes),
		TicketTypeInfo: maps.Clone(p.TicketTypeInfo), Taxes: maps.Clone(p.Taxes),
	}
}
