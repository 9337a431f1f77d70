package settings

import (
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// OfferRules returns what the log, which cannot read the settings, needs to hold seats for the requests of waiting buyers.
func (s *Settings) OfferRules(x *chart.Index) *inventory.OfferRules {
	rules := &inventory.OfferRules{HoldSeconds: uint32(s.HoldSeconds), Hidden: s.Unpublished, Paired: s.PairCompanions}
	if s.Limits != nil {
		rules.Min, rules.Max = uint32(s.Limits.MinPerClaim), uint32(s.Limits.MaxPerClaim)
	}

	// The log knows a category by the hash of its name, and by its position in the chart, counted from 1.
	prices := s.CategoryPrices(x)
	categories := x.Chart().Categories
	categories = categories[:min(len(categories), inventory.MaxOfferCategories)]
	for i, c := range categories {
		if prices.Has(c.Name) {
			rules.Categories = append(rules.Categories, inventory.NamedCategory{Name: inventory.NameHash(c.Name), Number: uint32(i + 1)})
		}
	}

	channels := s.channelsWithOwnOffers()
	isHiddenFromAll := s.hides(channels)
	rules.Types = input.SortedKeys(without(s.TicketTypes, isHiddenFromAll))
	rules.Types = rules.Types[:min(len(rules.Types), inventory.MaxOfferTypes)]
	types := append([]string{""}, rules.Types...)

	if len(s.TicketRules) > 0 {
		for _, name := range rules.Types {
			rules.Company = append(rules.Company, s.companyOf(name, types))
		}
	}

	// Add a list for the general sale and for each channel. The number of prices is limited, so the last lists may get none.
	pricesLeft := inventory.MaxOfferPrices
	for _, channel := range append([]string{""}, channels...) {
		list := inventory.OfferList{Channel: inventory.NameHash(channel)}
		isHidden := s.hides([]string{channel})
		for i, name := range rules.Types {
			if isHidden(name) {
				list.Hidden |= 1 << i
			}
		}
		pricesLeft -= len(categories) * len(types)
		if pricesLeft >= 0 {
			list.Prices = prices.highest(categories, channel, types)
		}
		rules.Lists = append(rules.Lists, list)
	}
	return rules
}

// companyOf converts a type's ticket rule. Bit i of Needs is set if a ticket of types[i] satisfies the rule.
func (s *Settings) companyOf(name string, types []string) inventory.TypeCompany {
	rule, ruled := s.TicketRules[name]
	c := inventory.TypeCompany{Ruled: ruled, PerNeeded: uint32(min(rule.PerNeeded, waitroom.MaxQuantity))}
	for i, other := range types {
		_, hasRule := s.TicketRules[other]
		anyWillDo := len(rule.Needs) == 0 && !hasRule // a rule that names no types accepts all that have no rule themselves
		if slices.Contains(rule.Needs, other) || anyWillDo {
			c.Needs |= 1 << i
		}
	}
	return c
}

// highest returns the highest price of each category and type, as in inventory.OfferList.Prices.
func (c *CategoryPrices) highest(categories []chart.Category, channel string, types []string) (prices []int64) {
	const unaffordable = 4 * pricing.MaxAmount
	for _, category := range categories {
		for _, name := range types {
			if c.Has(category.Name) {
				prices = append(prices, c.Range(category.Name, channel, name).High)
			} else {
				prices = append(prices, unaffordable)
			}
		}
	}
	return prices
}

// channelsWithOwnOffers returns at most inventory.MaxChannels channels with prices or ticket types of their own. Those with a
// presale come first and are always included.
func (s *Settings) channelsWithOwnOffers() []string {
	var presales, others []string
	all := input.SortedKeys(s.ChannelPrices)
	for _, reserved := range s.ReservedTypes {
		all = append(all, reserved.Channels...)
	}
	slices.Sort(all)
	for _, name := range slices.Compact(all) {
		if _, has := s.Presales[name]; has {
			presales = append(presales, name)
		} else if len(others) < inventory.MaxChannels-inventory.MaxPresales {
			others = append(others, name)
		}
	}
	return append(presales, others...)
}
