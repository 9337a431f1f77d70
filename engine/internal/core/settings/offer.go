package settings

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/inventory"
)

func (s *Settings) hides(channels []string) func(ticketType string) bool {
	return func(ticketType string) bool {
		r, reserved := s.ReservedTypes[ticketType]
		return reserved && !slices.ContainsFunc(r.Channels, func(name string) bool { return slices.Contains(channels, name) })
	}
}

// TypesFor returns the ticket types and rules that a buyer of these channels may see. Hidden types are removed from the rules
// too, so the result is only for display, and must not be used to check an order.
func (s *Settings) TypesFor(channels []string) *pricing.Settings {
	hidden := s.hides(channels)
	p := &pricing.Settings{TicketTypes: without(s.TicketTypes, hidden), TicketRules: without(s.TicketRules, hidden)}
	for name, rule := range p.TicketRules {
		rule.Needs = slices.DeleteFunc(slices.Clone(rule.Needs), hidden)
		p.TicketRules[name] = rule
	}
	return p
}

func (s *Settings) HasPrivatePrices() bool { return len(s.ReservedTypes)+len(s.ChannelPrices) > 0 }

// StaffPrices returns the price settings without the vouchers. The caller may change its maps, but not what is in them.
func (s *Settings) StaffPrices() eventspec.PriceSettings {
	p := s.PriceSettings
	p.Vouchers = nil
	return clonePrices(&p)
}

// BuyerPrices is StaffPrices for a buyer of these channels. It names no other channel, and no ticket type that is reserved for others.
func (s *Settings) BuyerPrices(channels []string) eventspec.PriceSettings {
	p := s.StaffPrices()
	maps.DeleteFunc(p.ChannelPrices, func(name string, _ pricing.ChannelPrices) bool { return !slices.Contains(channels, name) })
	p.ReservedTypes = nil
	if len(s.ReservedTypes) == 0 {
		return p
	}

	hidden := s.hides(channels)
	types := s.TypesFor(channels)
	p.TicketTypeInfo = without(p.TicketTypeInfo, hidden)
	p.TicketTypes = types.TicketTypes
	p.TicketRules = types.TicketRules
	for name, c := range p.ChannelPrices {
		c.TicketTypes = without(c.TicketTypes, hidden)
		p.ChannelPrices[name] = c
	}
	for id, seat := range p.SeatPrices {
		seat.TicketTypes = without(seat.TicketTypes, hidden)
		p.SeatPrices[id] = seat
	}
	return p
}

func without[V any](m map[string]V, hidden func(name string) bool) map[string]V {
	m = maps.Clone(m)
	maps.DeleteFunc(m, func(name string, _ V) bool { return hidden(name) })
	return m
}

// checkReserved validates ReservedTypes. Their channels may be created later.
func (s *Settings) checkReserved() error {
	for _, name := range input.SortedKeys(s.ReservedTypes) {
		field := "reserved_types." + name
		channels := s.ReservedTypes[name].Channels
		if err := s.Pricing().CheckType(field, name); err != nil {
			return err
		}
		if len(channels) > inventory.MaxChannels {
			return input.Invalid(field+".channels", "%d channels, at most %d are allowed", len(channels), inventory.MaxChannels)
		}
		if i := slices.IndexFunc(channels, func(c string) bool { return !chart.IsID(c) }); i >= 0 {
			return input.Invalid(field+".channels", "the name %q is not 1–64 of A-Z a-z 0-9 . _ -", channels[i])
		}
	}
	return nil
}
