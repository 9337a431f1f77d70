package settings

import (
	"cmp"
	"errors"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

const (
	MaxPackages      = 16 // per event
	MaxPackageNights = 60 // below shard.MaxItems, since fees per booking and exchanged nights also count among a booking's items
)

// Package is one night's copy of a package. Each night stores the whole definition in its settings, so that a booking can be priced
// from the settings that the night had at the time of the sale.
type Package struct {
	eventspec.Package
	Night int `json:"night"` // this event's index in EventIDs
	// Revision rises with each redefinition. Nights are written one after another, so they may briefly differ, and the package is
	// sold only while they agree.
	Revision uint64 `json:"revision,string"`
}

func (p Package) Pricing() pricing.Package {
	return pricing.Package{EventIDs: p.EventIDs, Prices: p.Prices, TicketTypes: p.TicketTypes, Night: p.Night, Nights: len(p.EventIDs)}
}

func (s *Settings) packagePrices() map[string]pricing.Package {
	if len(s.Packages) == 0 {
		return nil
	}
	all := make(map[string]pricing.Package, len(s.Packages))
	for name, p := range s.Packages {
		all[name] = p.Pricing()
	}
	return all
}

// HasBegun reports whether it is too late at now, in Unix milliseconds, to sell the event in a package.
func (s *Settings) HasBegun(now int64) bool { return now >= s.missedAt().UnixMilli() }

// CheckPackage makes the checks of a package that do not depend on the settings of its nights.
func CheckPackage(p *eventspec.Package, categories []string) error {
	prices := pricing.Settings{Prices: p.Prices, TicketTypes: p.TicketTypes}
	if bad, ok := errors.AsType[*pricing.Problem](prices.Check(&pricing.Venue{Categories: categories})); ok {
		return input.Invalid(bad.Field, "%s", bad.What)
	}

	// A price is divided into a share for each night, and cards take only multiples of the currency's step.
	for m, field := range prices.ForPlaces() {
		if step := payment.Step(m.Currency); m.Amount%step != 0 {
			return input.Invalid(field+".amount", "%d is not a multiple of %d, so its shares could not be refunded to a card", m.Amount, step)
		}
	}
	for _, name := range input.SortedKeys(p.TicketTypes) {
		for _, category := range input.SortedKeys(p.TicketTypes[name]) {
			if _, sold := p.Prices[category]; !sold {
				return input.Invalid("ticket_types."+name+"."+category, "needs a price of this category in prices")
			}
		}
	}
	return cmp.Or(input.Required("prices", len(p.Prices) > 0), input.CheckPrintable("display_name", p.DisplayName, MaxName))
}
