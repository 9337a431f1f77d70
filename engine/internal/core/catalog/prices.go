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

// This file prepares an event's prices for claims. A hold keeps the prices that it was made with, so an event also has a price list
// for each earlier version of its settings that holds have used.
//
// A claim's "terms" are what determines its price besides the seats: ticket types, voucher and channel. A "span" is a run of
// consecutive events ("nights") that are sold together, such as a hotel stay. The hold of each night records its "share": whether it
// is the first night, and any amounts that are computed over the whole span.

// PriceList holds the prices of an event with one version of its settings.
type PriceList struct {
	*pricing.List
	ForBuyers *pricing.Settings // the ticket types and rules that a buyer without a channel sees
	Chart     *chart.Index      // indexed by the log's seat numbers
	Currency  string            // empty: nothing costs anything
	// NeedsTerms means that a price depends on more than the seat, so every claim must carry its ticket types and voucher.
	NeedsTerms bool
	Seats      []int64              // prices by seat, in minor units, of claims without terms; nil if nothing costs anything, or with NeedsTerms
	TypeLimits inventory.TypeLimits // the limits on ticket types, in the form that the log checks
	// Unpriced lists the categories that lack a price although the event has prices. Only earlier releases accepted such settings.
	Unpriced []string

	// These functions compute their results on first use, and cache them.
	firstNight, laterNight func() *pricing.List // the price lists for the first and the later nights of a span; see ForSpan
	ByCategory             func() *settings.CategoryPrices
	OfferRules             func() *inventory.OfferRules
}

func newPriceList(s *settings.Settings, c *chart.Index) *PriceList {
	p := &PriceList{List: s.Pricing().List(), ForBuyers: s.TypesFor(nil), Chart: c, TypeLimits: s.TypeLimits(), Unpriced: s.Unpriced(c)}
	p.ByCategory = sync.OnceValue(func() *settings.CategoryPrices { return s.CategoryPrices(c) })
	p.OfferRules = sync.OnceValue(func() *inventory.OfferRules { return s.OfferRules(c) })
	p.firstNight = sync.OnceValue(func() *pricing.List { return p.InSpan(pricing.SpanShare{First: true}) })
	p.laterNight = sync.OnceValue(func() *pricing.List { return p.InSpan(pricing.SpanShare{}) })
	p.Currency = p.List.Currency()
	p.NeedsTerms = !p.OnlyByPlace()

	// If a price depends only on the seat, list it for each seat, so that a claim only adds numbers.
	if p.Currency == "" || p.NeedsTerms {
		return p
	}
	p.Seats = make([]int64, c.Len())
	for from, to := range c.CategoryRuns() {
		amount := s.Prices[c.Category(from)].Amount
		for seat := from; seat < to; seat++ {
			p.Seats[seat] = amount
		}
	}
	for id, price := range s.SeatPrices {
		if n, ok := c.Find(id); ok {
			p.Seats[n] = price.Amount
		}
	}
	return p
}

// RefuseUnpriced returns an *invalid.FieldError if one of the seats or areas with these codes has no price, and so is not on sale.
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

// NotOnSale returns the error for a sale in a category of PriceList.Unpriced.
func NotOnSale(category string) error {
	return input.Invalid("prices."+category, "is missing from the event, so this category is not on sale")
}

// For returns the list with the fees that apply to a hold. A sale at the box office's counter has its own fees, of which staff may
// have waived some.
func (p *PriceList) For(t *boxoffice.HoldTerms) *pricing.List {
	if t.Counter == nil {
		return p.List
	}
	return p.AtCounter(t.Counter.Waived)
}

// ForSpan returns the list for a hold that is a night of a span. Usually the span is sold online and the hold's share has no amounts, so
// one of two cached lists fits. Otherwise a list is made for the hold.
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

// pastPrices caches the price lists of an event's earlier settings. Each is built on first use.
type pastPrices []atomic.Pointer[PriceList]

// PricesAt returns the price list that a hold was made with.
func (ref *Event) PricesAt(hold uint32) (*PriceList, error) {
	// ref.past lists the earlier settings, oldest first, each with the number of the last hold that was made with them. Find the first
	// whose LastHold is not below this hold. If there is none, the hold has the current prices.
	i, _ := slices.BinarySearchFunc(ref.past, hold, func(p boxoffice.PastSettings, hold uint32) int {
		return int(int64(p.LastHold) - int64(hold))
	})
	if i == len(ref.past) {
		return ref.Prices, nil
	}
	if p := ref.pastLists[i].Load(); p != nil {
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

	// Only holds are left to go by. They may be from before all prices were removed, so use the latest list with a currency.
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
	for _, code := range codes {
		if area, quantity, isArea := inventory.SplitCode(code); isArea {
			total.Amount += int64(quantity) * p.Prices[p.Chart.Areas()[area].Category].Amount
		} else {
			total.Amount += p.Seats[code]
		}
	}
	return total, true
}
