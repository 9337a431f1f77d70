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

// This file validates and compares an event's price settings, and carries them over to another chart. Package pricing computes what
// places cost.

// onlyByCategory reports whether only Prices decide what places cost.
func (s *Settings) onlyByCategory() bool {
	p := &s.PriceSettings
	return len(p.TicketTypes)+len(p.ChannelPrices)+len(p.SeatPrices)+len(p.Fees)+len(p.Vouchers)+len(p.TicketRules)+len(p.Taxes)+len(s.typeTaxes())+len(s.Packages) == 0
}

// clonePrices returns a copy whose maps the caller may change, but not what is in them.
func clonePrices(p *eventspec.PriceSettings) eventspec.PriceSettings {
	return eventspec.PriceSettings{
		TicketTypes: maps.Clone(p.TicketTypes), ChannelPrices: maps.Clone(p.ChannelPrices), SeatPrices: maps.Clone(p.SeatPrices),
		Fees: maps.Clone(p.Fees), Vouchers: maps.Clone(p.Vouchers), TicketRules: maps.Clone(p.TicketRules), ReservedTypes: maps.Clone(p.ReservedTypes),
		TicketTypeInfo: maps.Clone(p.TicketTypeInfo), Taxes: maps.Clone(p.Taxes),
	}
}

// Pricing returns the settings that decide what places cost.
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

// CheckPrices rejects prices that do not fit the chart, and prices in different currencies. It gives vouchers their stored form.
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

// PriceWarnings returns warnings about probable errors: an unknown currency, and categories without a
// price. An explicit price of 0 gives no warning.
func (s *Settings) PriceWarnings(c *chart.Chart) (warnings []chart.Problem) {
	for _, category := range input.SortedKeys(s.Prices) {
		if code := s.Prices[category].Currency; !payment.IsCurrency(code) {
			warnings = append(warnings, chart.Problem{Where: "prices." + category + ".currency", Problem: fmt.Sprintf("%s is not a current ISO 4217 currency", code)})
			break // all prices of an event have the same currency
		}
	}
	for _, cat := range c.Contents().Categories {
		if _, priced := s.Prices[cat.Name]; priced || cat.Seats+cat.Standing == 0 {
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

// RoundingWarning returns a warning if the amount of a fee or a voucher is rounded. The amount may be nil.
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

// CheckRenamedCategories rejects a map that is not from categories of one chart to different categories of the next.
func CheckRenamedCategories(renamed map[string]string, from, to *chart.Chart) error {
	if len(renamed) == 0 {
		return nil
	}
	old := categoryNames(from)
	next := categoryNames(to)
	renamedFrom := make(map[string]string)
	for _, oldName := range input.SortedKeys(renamed) {
		newName := renamed[oldName]
		switch other, twice := renamedFrom[newName]; {
		case !old[oldName]:
			return input.Invalid("renamed_categories", "the event's chart has no category %q", oldName)
		case !next[newName]:
			return input.Invalid("renamed_categories", "the new chart has no category %q", newName)
		case twice:
			return input.Invalid("renamed_categories", "both %q and %q are renamed to %q", other, oldName, newName)
		}
		renamedFrom[newName] = oldName
	}
	return nil
}

func categoryNames(c *chart.Chart) map[string]bool {
	names := make(map[string]bool, len(c.Categories))
	for _, category := range c.Categories {
		names[category.Name] = true
	}
	return names
}

// OnChart returns the settings for an event that moves to the chart x. Prices of what the chart lacks are left out. renamed maps
// old seat ids to new ones, and categories maps old names of categories to new ones. newPrices overrides the prices of some
// categories.
func (s *Settings) OnChart(chartID string, x *chart.Index, renamed, categories map[string]string, newPrices map[string]payment.Money) *Settings {
	next := *s
	next.ChartID = chartID
	next.PriceSettings = clonePrices(&s.PriceSettings)

	// fit converts a map of prices by category to the new chart, and fitTypes does that for each ticket type.
	inChart := categoryNames(x.Shown().Chart())
	fit := func(old map[string]payment.Money) map[string]payment.Money {
		prices := maps.Clone(old)
		maps.DeleteFunc(prices, func(category string, _ payment.Money) bool { return !inChart[category] || categories[category] != "" })
		for oldName, newName := range categories { // reads from old, because categories may swap names
			delete(prices, newName)
			if price, ok := old[oldName]; ok {
				prices[newName] = price
			}
		}
		return prices
	}
	fitTypes := func(types map[string]map[string]payment.Money) map[string]map[string]payment.Money {
		types = maps.Clone(types)
		for name, prices := range types {
			types[name] = fit(prices)
		}
		return types
	}

	// Convert every setting that names categories or seats.
	next.TicketTypes = fitTypes(s.TicketTypes)
	for channel, c := range next.ChannelPrices {
		next.ChannelPrices[channel] = pricing.ChannelPrices{Prices: fit(c.Prices), TicketTypes: fitTypes(c.TicketTypes)}
	}
	next.Packages = maps.Clone(s.Packages)
	for name, p := range next.Packages {
		p.Prices = fit(p.Prices)
		p.TicketTypes = fitTypes(p.TicketTypes)
		next.Packages[name] = p
	}
	next.renameSeatPrices(renamed, x)
	next.Prices = fit(s.Prices)
	if next.Prices == nil && len(newPrices) > 0 {
		next.Prices = make(map[string]payment.Money)
	}
	maps.Copy(next.Prices, newPrices)
	return &next
}

// renameSeatPrices moves the prices of single seats to the ids that these seats have in the chart x, and drops those of removed
// seats.
func (s *Settings) renameSeatPrices(renamed map[string]string, x *chart.Index) {
	old := s.SeatPrices
	if old == nil {
		return
	}
	s.SeatPrices = make(map[string]pricing.SeatPrice, len(old))
	for id, price := range old {
		if _, stays := x.Find(id); stays && renamed[id] == "" {
			s.SeatPrices[id] = price
		}
	}
	for oldID, newID := range renamed { // last, because a seat may get the id of one that was taken out
		delete(s.SeatPrices, newID)
		if price, ok := old[oldID]; ok {
			s.SeatPrices[newID] = price
		}
	}
}
