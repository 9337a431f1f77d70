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

// quoteNights returns what a package or a span would cost now. It builds a claim, but does not commit it.
func (e *instance) quoteNights(ctx context.Context, holder string, r *QuoteRequest) (quote Quote, _ error) {
	wanted := r.claim()
	if err := wanted.checkNights(); err != nil {
		return Quote{}, err
	}

	// Check the caller's admission on each night, and price the nights. readNights may run the function several times, and c is
	// the claim of the last run.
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

	// If the seats are not available, say on which nights.
	if err != nil && c != nil {
		err = c.nameNightsInTheWay(ctx, &wanted, err)
	}
	if err != nil {
		return Quote{}, err
	}
	return quote, nil
}

// priceNights adds the seats and the price to a quote.
func (c *claim) priceNights(ctx context.Context, r HoldRequest, quote *Quote) (err error) {
	if err := c.checkOneCurrency(); err != nil {
		return err
	}

	// Choose the seats, and plan and check each night's part as a real claim would.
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

	// Price the parts.
	if err := c.shareSpanPrice(ctx, nil); err != nil {
		return err
	}
	quote.SeatIDs, quote.Areas = placesOf(c.parts[0].ref, c.parts[0].item.Seats)
	quote.Amount, quote.Price, err = c.priceOfParts(ctx, nil)
	return err
}

// priceOfParts returns what the planned parts cost together. old lists the nights of the hold that they replace, and is nil for a
// new hold.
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

// quotePart returns what part i would cost now. If the log has yet to search for its seats, it prices other seats of their
// category. old is nil unless the claim replaces a hold.
func (c *claim) quotePart(v txn.View, i int, old []heldNight) (billing.Sale, error) {
	part := &c.parts[i]
	seats := part.item.Seats
	if best := part.item.Best; best != nil {
		seats = slices.Concat(sampleOfBest(part.ref, best), seats)
	}

	// The channel is the one whose key the claim has, or else that of the hold being replaced.
	channel := v.Inventory().ChannelWithKey(part.item.Channel)
	var replaced uint32 // the number of the hold being replaced, or 0 for a new hold
	if old != nil {
		replaced = old[i].Number
		channel = cmp.Or(channel, v.Office.PriceTerms(v.No, replaced).Channel.Name)
	}
	return billing.Quote(v, seats, part.terms.HoldTerms, channel, replaced)
}

// sampleOfBest returns stand-ins for the seats that a search for the best seats will find: one seat of the wanted category,
// repeated for the wanted quantity. They cost the same as the real seats if canPriceBest is true. It returns nil if the category
// has no seats; the search then fails anyway.
func sampleOfBest(ref *catalog.Event, best *seating.Best) []uint32 {
	// best.Category counts from 1. The value 0 means any category, so the first will do.
	index := max(best.Category, 1) - 1
	category := ref.Chart.Chart().Categories[index].Name
	for seat := range uint32(ref.Chart.Len()) {
		if ref.Chart.Category(seat) == category {
			return slices.Repeat([]uint32{seat}, int(best.Quantity))
		}
	}
	return nil
}

// needsSpanTotal reports whether the price of one night of a span depends on what the other nights cost. That is the case with a
// voucher of a fixed amount, which is spread over all nights, and with a booking fee that depends on the total. The caller must
// have planned the parts.
func (c *claim) needsSpanTotal() bool {
	if !c.pkg.IsSpan() {
		return false
	}
	first := &c.parts[0]
	terms := &first.terms.HoldTerms
	return billing.VoucherOf(first.ref.Prices.Settings, terms).Amount != nil || first.ref.Prices.For(terms).BookingFeesVary()
}

// canPriceBest reports whether the terms of the planned parts can be completed before the seats are known.
func (c *claim) canPriceBest(best *BestRequest) bool {
	if !c.needsSpanTotal() {
		return true
	}

	// The total must be the same for any seats that the search may find: they need one category, and no special prices.
	if best.Category == "" && len(c.parts[0].ref.Chart.Chart().Categories) != 1 {
		return false
	}
	return !slices.ContainsFunc(c.parts, func(p claimPart) bool {
		hasChannelKey := p.item.Channel != [16]byte{}
		mayHaveChannelPrices := hasChannelKey && len(p.ref.Prices.ChannelPrices) > 0
		return mayHaveChannelPrices || len(p.ref.Prices.SeatPrices) > 0
	})
}

// shareSpanPrice writes into the terms of a span's nights the amounts that depend on the other nights. Each night can then be
// priced by itself, even when the others are evicted. old is nil unless the claim replaces a hold.
func (c *claim) shareSpanPrice(ctx context.Context, old []heldNight) error {
	if !c.needsSpanTotal() {
		return nil
	}

	// Add up the prices of each night's places.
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

	// Divide the voucher among the nights, and give each night its share.
	first := &c.parts[0]
	voucher := billing.VoucherOf(first.ref.Prices.Settings, &first.terms.HoldTerms).Voucher
	for i, share := range pricing.ShareSpan(sums, voucher, currency) {
		c.parts[i].terms.Package = &boxoffice.PackageShare{First: share.First, Off: share.Off, Total: share.Total}
	}
	return nil
}
