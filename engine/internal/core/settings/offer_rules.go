package settings

import (
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This file condenses an event's settings for the log's offers. A buyer in a waiting room can request seats, and the log then holds
// seats for the request by itself, as an offer. The log cannot read the settings, so it gets the limits, names and highest prices
// that it needs as inventory.OfferRules.

// OfferRules returns what the log needs to serve requests. The chart is indexed by the log's numbers.
func (s *Settings) OfferRules(x *chart.Index) *inventory.OfferRules {
	r := &inventory.OfferRules{HoldSeconds: uint32(s.HoldSeconds), Hidden: s.Unpublished, Paired: s.PairCompanions}
	if s.Limits != nil {
		r.Min, r.Max = uint32(s.Limits.MinPerClaim), uint32(s.Limits.MaxPerClaim)
	}

	// List the first categories, by the hashes of their names and their numbers from 1.
	prices := s.CategoryPrices(x)
	categories := x.Chart().Categories
	categories = categories[:min(len(categories), inventory.MaxOfferCategories)]
	for i, c := range categories {
		if prices.Has(c.Name) {
			r.Categories = append(r.Categories, inventory.NamedCategory{Name: inventory.NameHash(c.Name), Number: uint32(i + 1)})
		}
	}

	// List the ticket types that some buyer may have, with the rules on which types need the company of others.
	channels := s.channelsWithOwnOffers()
	r.Types = input.SortedKeys(without(s.TicketTypes, s.hides(channels)))
	r.Types = r.Types[:min(len(r.Types), inventory.MaxOfferTypes)]
	types := append([]string{""}, r.Types...) // with the base type first
	for i := 0; i < len(r.Types) && len(s.TicketRules) > 0; i++ {
		r.Company = append(r.Company, s.companyOf(r.Types[i], types))
	}

	// Add a price list for the general sale and for each channel, as far as there is room for prices.
	room := inventory.MaxOfferPrices
	for _, channel := range append([]string{""}, channels...) {
		l := inventory.OfferList{Channel: inventory.NameHash(channel)}
		for i, name := range r.Types {
			if s.hides([]string{channel})(name) {
				l.Hidden |= 1 << i
			}
		}
		room -= len(categories) * len(types)
		if room >= 0 {
			l.Prices = prices.highest(categories, channel, types)
		}
		r.Lists = append(r.Lists, l)
	}
	return r
}

// companyOf converts the ticket rule of the type name. The result has one bit for each of types whose tickets count as its company.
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

// highest returns the highest price of each category with each type, as in inventory.OfferList.Prices. A category without seats
// gets a price that nobody can afford.
func (c *CategoryPrices) highest(categories []chart.Category, channel string, types []string) (prices []int64) {
	for _, category := range categories {
		for _, name := range types {
			if c.Has(category.Name) {
				prices = append(prices, c.Range(category.Name, channel, name).High)
			} else {
				prices = append(prices, 4*pricing.MaxAmount)
			}
		}
	}
	return prices
}

// channelsWithOwnOffers returns the channels that have prices or ticket types of their own, those with a presale first.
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
