package settings

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
)

// HasPrices reports whether a place or a package has a price, even 0. Fees and vouchers do not count: a free event can have them.
func (s *Settings) HasPrices() bool {
	for range s.Pricing().ForPlaces() {
		return true
	}
	return len(s.Packages) > 0
}

// NeedsPrices is false for an event without any prices that only a shop or staff sell, since they may charge for it themselves.
// Nobody stands between a guest and the booking.
func (s *Settings) NeedsPrices() bool { return s.GuestCheckout || s.HasPrices() }

// Unpriced returns the categories that must not be sold for want of a price.
func (s *Settings) Unpriced(x *chart.Index) []string {
	if !s.NeedsPrices() {
		return nil
	}
	return s.WithoutPrice(x)
}

// WithoutPrice returns the categories in which some place has neither a price of its own nor one in Prices. The prices of ticket types
// and channels do not cover a place, since a claim need not name a type, and a channel's seats can go on general sale.
func (s *Settings) WithoutPrice(x *chart.Index) (categories []string) {
	for _, c := range x.Shown().Chart().Categories {
		if _, priced := s.Prices[c.Name]; !priced {
			categories = append(categories, c.Name)
		}
	}
	if len(categories) == 0 {
		return nil // the usual case needs no scan of the seats
	}
	plain := s.CategoryPrices(x).plain
	return slices.DeleteFunc(categories, func(name string) bool { return !plain[name] })
}

func RequirePrices(categories []string) error {
	if len(categories) == 0 {
		return nil
	}
	others := ""
	if rest := categories[1:]; len(rest) > 0 {
		others = ", and so are those of " + strings.Join(rest[:min(len(rest), maxNamedCategories)], ", ")
	}
	return input.Invalid("prices."+categories[0], "is missing%s: an event with prices or guest checkout needs a price for each category, which can be 0", others)
}

const maxNamedCategories = 20
