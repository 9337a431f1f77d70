package catalog

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// PriceList holds the prices of an event with one version of its settings.
type PriceList struct {
	*pricing.List
	ForBuyers *pricing.Settings // the ticket types and rules that a buyer without a channel sees
	Chart     *chart.Index      // indexed by the log's seat numbers
	Currency  string            // empty: nothing costs anything
	// NeedsTerms means that every claim must carry terms: a price depends on more than the seat.
	NeedsTerms bool
	TypeLimits inventory.TypeLimits
	// Unpriced lists the categories that lack a price although the event has prices. Only earlier releases accepted such settings.
	Unpriced []string

	// These functions cache their results.
	firstNight, laterNight func() *pricing.List
	ByCategory             func() *settings.CategoryPrices
	OfferRules             func() *inventory.OfferRules
	// Seats returns the prices by seat, in minor units, of claims without terms. It is nil if the event has no prices, or if a price
	// depends on more than the seat.
	Seats func() []int64
}

func newPriceList(s *settings.Settings, c *chart.Index) *PriceList {
	p := &PriceList{List: s.Pricing().List(), ForBuyers: s.TypesFor(nil), Chart: c, TypeLimits: s.TypeLimits(), Unpriced: s.Unpriced(c)}
	p.ByCategory = sync.OnceValue(func() *settings.CategoryPrices { return s.CategoryPrices(c) })
	p.OfferRules = sync.OnceValue(func() *inventory.OfferRules { return s.OfferRules(c) })
	p.firstNight = sync.OnceValue(func() *pricing.List { return p.InSpan(pricing.SpanShare{First: true}) })
	p.laterNight = sync.OnceValue(func() *pricing.List { return p.InSpan(pricing.SpanShare{}) })
	p.Currency = p.List.Currency()
	onlyByPlace := p.OnlyByPlace()
	p.NeedsTerms = !onlyByPlace

	// With a price for each seat, a claim only adds numbers.
	if p.Currency != "" && onlyByPlace {
		p.Seats = sync.OnceValue(func() []int64 { return pricesBySeat(s, c) })
	}
	return p
}

func pricesBySeat(s *settings.Settings, c *chart.Index) []int64 {
	prices := make([]int64, c.Len())
	for from, to := range c.CategoryRuns() {
		amount := s.Prices[c.Category(from)].Amount
		for seat := from; seat < to; seat++ {
			prices[seat] = amount
		}
	}
	for id, price := range s.SeatPrices {
		if n, ok := c.Find(id); ok {
			prices[n] = price.Amount
		}
	}
	return prices
}

// RefuseUnpriced returns an *invalid.FieldError if one of the seats or areas has no price.
func (p *PriceList) RefuseUnpriced(codes ...uint32) error {
	if len(p.Unpriced) == 0 {
		return nil
	}
	for _, code := range codes {
		var category string
		if area, _, isArea := inventory.SplitCode(code); isArea {
			category = p.Chart.Areas()[area].Category
		} else if _, hasOwnPrice := p.SeatPrices[p.Chart.ID(code)]; !hasOwnPrice {
			category = p.Chart.Category(code)
		}
		if slices.Contains(p.Unpriced, category) {
			return NotOnSale(category)
		}
	}
	return nil
}

func NotOnSale(category string) error {
	return input.Invalid("prices."+category, "is missing from the event, so this category is not on sale")
}

// For returns the list with the fees that apply to a hold, which differ at the box office's counter.
func (p *PriceList) For(t *boxoffice.HoldTerms) *pricing.List {
	if t.Counter == nil {
		return p.List
	}
	return p.AtCounter(t.Counter.Waived)
}

// ForSpan returns the list for a hold that is a night of a span. In the usual case, an online sale whose share has no amounts, a
// cached list fits.
func (p *PriceList) ForSpan(t *boxoffice.HoldTerms) *pricing.List {
	share := t.Package
	switch {
	case t.Counter != nil || !share.IsPlainSpan():
		return p.For(t).InSpan(pricing.SpanShare{First: share.First, Off: share.Off, Total: share.Total})
	case share.First:
		return p.firstNight()
	}
	return p.laterNight()
}

type pastPrices []atomic.Value // of *PriceList, for the reason that KnownRoom gives

// PricesAt returns the price list that a hold was made with, which it keeps when the settings change.
func (ref *Event) PricesAt(hold uint32) (*PriceList, error) {
	i, _ := slices.BinarySearchFunc(ref.past, hold, func(p boxoffice.PastSettings, hold uint32) int {
		return int(int64(p.LastHold) - int64(hold))
	})
	if i == len(ref.past) {
		return ref.Prices, nil
	}
	if p, ok := ref.pastLists[i].Load().(*PriceList); ok {
		return p, nil
	}
	past, err := settings.Read(ref.ID, ref.past[i].Meta)
	if err != nil {
		return nil, err
	}
	p := newPriceList(&past, ref.pastCharts[i])
	ref.pastLists[i].Store(p)
	return p, nil
}

// CurrencyInUse returns the currency of the event's bookings and active holds. It is empty if there are none, or if they cost
// nothing.
func (ref *Event) CurrencyInUse() (currency string, err error) {
	held := false
	err = ref.Replicas.Reader(ref.Group).View(func(s *shard.State) {
		ev := s.Event(ref.No)
		held = ev.Counts().Held > 0
		for i := range ev.Areas() {
			held = held || ev.Area(i).Held > 0
		}
		for n := ev.Bookings(); n > 0 && currency == ""; n-- {
			if b := ev.Booking(n); b.State == inventory.BookingBooked && b.Amount > 0 {
				currency = string(b.Currency[:])
			}
		}
	})
	if err != nil || currency != "" || !held {
		return currency, err
	}

	// The holds may be from before all prices were removed, so use the latest list with a currency.
	list := ref.Prices
	for i := len(ref.past) - 1; i >= 0 && list.Currency == ""; i-- {
		list, err = ref.PricesAt(ref.past[i].LastHold)
		if err != nil {
			return "", err
		}
	}
	return list.Currency, nil
}

// Sum returns the price of seats and places in a claim without terms. ok is false if that needs a bill, or if a place may lack a price.
func (p *PriceList) Sum(codes []uint32) (total pricing.Money, ok bool) {
	if p.NeedsTerms || len(p.Unpriced) > 0 {
		return total, false
	}
	if p.Currency == "" {
		return total, true
	}
	total.Currency = p.Currency
	bySeat := p.Seats()
	for _, code := range codes {
		if area, quantity, isArea := inventory.SplitCode(code); isArea {
			total.Amount += int64(quantity) * p.Prices[p.Chart.Areas()[area].Category].Amount
		} else {
			total.Amount += bySeat[code]
		}
	}
	return total, true
}
