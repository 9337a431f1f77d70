package settings

import (
	"maps"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

// OnChart returns the settings for an event that moves to the chart x, without the prices of categories and seats that x lacks.
// The renamings map old names to new ones, and newPrices overrides the prices of categories.
func (s *Settings) OnChart(chartID string, x *chart.Index, renamedSeats, renamedCategories map[string]string, newPrices map[string]payment.Money) *Settings {
	next := *s
	next.ChartID = chartID
	next.PriceSettings = clonePrices(&s.PriceSettings)

	inChart := categoryNames(x.Shown().Chart())
	fit := func(old map[string]payment.Money) map[string]payment.Money {
		return renameCategoryPrices(old, renamedCategories, inChart)
	}
	fitTypes := func(types map[string]map[string]payment.Money) map[string]map[string]payment.Money {
		types = maps.Clone(types)
		for name, prices := range types {
			types[name] = fit(prices)
		}
		return types
	}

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
	next.renameSeatPrices(renamedSeats, x)
	next.Prices = fit(s.Prices)
	if next.Prices == nil && len(newPrices) > 0 {
		next.Prices = make(map[string]payment.Money)
	}
	maps.Copy(next.Prices, newPrices)
	return &next
}

func renameCategoryPrices(old map[string]payment.Money, renamed map[string]string, inChart map[string]bool) map[string]payment.Money {
	prices := maps.Clone(old)
	maps.DeleteFunc(prices, func(category string, _ payment.Money) bool { return !inChart[category] || renamed[category] != "" })

	// This reads from old, because categories may swap names.
	for oldName, newName := range renamed {
		delete(prices, newName)
		if price, ok := old[oldName]; ok {
			prices[newName] = price
		}
	}
	return prices
}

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
