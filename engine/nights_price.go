package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/seating"
)

// A package has a price of its own, and a span costs what its nights do. c.parts[i] is the part for c.pkg.Nights[i].

// quoteNights prices a package or a span with a claim that it does not commit.
func (e *instance) quoteNights(ctx context.Context, holder string, r *QuoteRequest) (quote Quote, _ error) {
	wanted := r.claim()
	if err := wanted.checkNights(); err != nil {
		return Quote{}, err
	}

	var c *claim
	find := func() (*catalog.Package, error) { return e.nightsToSell(ctx, r.EventID, r.Package, r.Through) }
	err := e.readNights(ctx, find, func(pkg *catalog.Package) error {
		c = &claim{e: e, holder: holder}
		c.setNights(pkg)
		quote = Quote{EventID: pkg.Nights[0].ID, SeatIDs: []string{}, Package: pkg.Name, Through: pkg.Through()}
		for _, night := range pkg.Nights {
			quote.EventIDs = append(quote.EventIDs, night.ID)
			if err := c.admitQuote(ctx, night, r); err != nil {
				return err
			}
			if r.onlyChecksVoucher() {
				if err := checkVoucher(ctx, night, r.Voucher); err != nil {
					return err
				}
			}
		}
		if r.onlyChecksVoucher() {
			return nil
		}
		return c.priceNights(ctx, wanted, &quote)
	})

	if err != nil && c != nil {
		err = c.nameNightsInTheWay(ctx, &wanted, err)
	}
	if err != nil {
		return Quote{}, err
	}
	return quote, nil
}

func (c *claim) priceNights(ctx context.Context, r HoldRequest, quote *Quote) (err error) {
	if err := c.checkOneCurrency(); err != nil {
		return err
	}

	if r.Best != nil {
		if err := c.addBestOfNights(ctx, &r, nil); err != nil {
			return err
		}
	}
	if err := c.planNights(ctx, &r, nil); err != nil {
		return err
	}
	if err := c.openChannels(ctx, r.Channels); err != nil {
		return err
	}
	for i := range c.parts {
		part := &c.parts[i]
		if err := checkTerms(ctx, part.ref, part.terms, part.item.Channel); err != nil {
			return err
		}
	}

	if err := c.shareSpanPrice(ctx, nil); err != nil {
		return err
	}
	quote.SeatIDs, quote.Areas = placesOf(c.parts[0].ref, c.parts[0].item.Seats)
	quote.Amount, quote.Price, err = c.priceOfParts(ctx, nil)
	return err
}

// priceOfParts sums the planned parts. old is nil unless they replace a hold.
func (c *claim) priceOfParts(ctx context.Context, old []heldNight) (amount Money, price *pricing.Price, _ error) {
	err := eachPackageNight(ctx, c.pkg, func(i int, v txn.View) error {
		sale, err := c.quotePart(v, i, old)
		if sale.Bill != nil {
			amount, price = billing.Add(amount, price, v.ID, sale)
		}
		return err
	})
	return amount, price, err
}

// quotePart prices part i, with stand-ins for the seats that the log has yet to search for.
func (c *claim) quotePart(v txn.View, i int, old []heldNight) (billing.Sale, error) {
	part := &c.parts[i]
	seats := part.item.Seats
	if best := part.item.Best; best != nil {
		seats = slices.Concat(sampleOfBest(part.ref, best), seats)
	}

	channel := v.Inventory().ChannelWithKey(part.item.Channel)
	var replaced uint32
	if old != nil {
		replaced = old[i].Number
		channel = cmp.Or(channel, v.Office.PriceTerms(v.No, replaced).Channel.Name)
	}
	return billing.Quote(v, seats, part.terms.HoldTerms, channel, replaced)
}

// sampleOfBest returns stand-ins for the best seats, which cost the same if canPriceBest is true. It returns nil for a category
// without seats, where the search fails anyway.
func sampleOfBest(ref *catalog.Event, best *seating.Best) []uint32 {
	// Category counts from 1. 0 means any, so the first will do.
	index := max(best.Category, 1) - 1
	category := ref.Chart.Chart().Categories[index].Name
	for seat := range uint32(ref.Chart.Len()) {
		if ref.Chart.Category(seat) == category {
			return slices.Repeat([]uint32{seat}, int(best.Quantity))
		}
	}
	return nil
}

// needsSpanTotal reports whether a night's price depends on the other nights', as with a fixed voucher or a booking fee that
// varies with the total. The parts must have been planned.
func (c *claim) needsSpanTotal() bool {
	if !c.pkg.IsSpan() {
		return false
	}
	first := &c.parts[0]
	terms := &first.terms.HoldTerms
	return billing.VoucherOf(first.ref.Prices.Settings, terms).Amount != nil || first.ref.Prices.For(terms).BookingFeesVary()
}

// canPriceBest reports whether the terms can be completed before the seats are known.
func (c *claim) canPriceBest(best *BestRequest) bool {
	if !c.needsSpanTotal() {
		return true
	}

	// The total must be the same for any seats that the search may find.
	if best.Category == "" && len(c.parts[0].ref.Chart.Chart().Categories) != 1 {
		return false
	}
	return !slices.ContainsFunc(c.parts, func(p claimPart) bool {
		hasChannelKey := p.item.Channel != [16]byte{}
		mayHaveChannelPrices := hasChannelKey && len(p.ref.Prices.ChannelPrices) > 0
		return mayHaveChannelPrices || len(p.ref.Prices.SeatPrices) > 0
	})
}

// shareSpanPrice writes the amounts that depend on other nights into each night's terms, so that a night can be priced even when
// the others are evicted.
func (c *claim) shareSpanPrice(ctx context.Context, old []heldNight) error {
	if !c.needsSpanTotal() {
		return nil
	}

	sums := make([]int64, len(c.parts))
	currency := ""
	if err := eachPackageNight(ctx, c.pkg, func(i int, v txn.View) error {
		sale, err := c.quotePart(v, i, old)
		if sale.Bill == nil {
			return err
		}
		currency = cmp.Or(currency, v.Prices.Currency)
		for _, place := range sale.Places {
			sums[i] += place.Price.Amount
		}
		return nil
	}); err != nil {
		return err
	}

	first := &c.parts[0]
	voucher := billing.VoucherOf(first.ref.Prices.Settings, &first.terms.HoldTerms).Voucher
	for i, share := range pricing.ShareSpan(sums, voucher, currency) {
		c.parts[i].terms.Package = &boxoffice.PackageShare{First: share.First, Off: share.Off, Total: share.Total}
	}
	return nil
}
