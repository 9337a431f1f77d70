package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A part's terms name the version of the event's settings against which this node has checked them, so that the log can reject
// them if the settings have changed. A part without terms pays the list prices; a package or a span always has terms.
//
// A granted hold is priced without reading the log's state where possible, because this node's replica may not have the hold yet.

// makeTerms checks part i against its event's settings, and makes its terms if it needs any. oldBill is that of the hold being
// changed, or nil.
func (c *claim) makeTerms(ctx context.Context, i int, in *ItemRequest, r *HoldRequest, oldBill *pricing.Bill) error {
	part := &c.parts[i]
	if err := checkClaimSize(part.ref, int(part.people)); err != nil {
		return err
	}
	if len(part.ref.Prices.Unpriced) > 0 {
		if err := c.refuseUnpriced(part, in.Best); err != nil {
			return err
		}
	}
	asksForTerms := len(in.Tickets) > 0 || in.Voucher != "" || len(r.WaiveFees) > 0
	part.ownPrices = part.ref.Prices.NeedsTerms || asksForTerms || c.pkg != nil
	// Once settings have been narrowed, the log needs the version with which each claim was checked.
	if !part.ownPrices && !part.ref.Settings.Narrowed {
		return nil
	}

	part.terms = c.termsMemory(i)
	*part.terms = boxoffice.EventTerms{Event: part.ref.No, Settings: part.ref.Version}
	if !part.ownPrices {
		return nil
	}
	if i == 0 {
		part.terms.Types = c.extra.fewTypes[:0]
	}

	if r.AtCounter || len(r.WaiveFees) > 0 {
		if err := c.setCounterFees(ctx, part, r); err != nil {
			return err
		}
	}

	// Add the ticket types and the voucher. Some ticket types are reserved for staff or for certain channels.
	builder := termsBuilder{
		ref: part.ref, in: *in, path: r.pathOf(i), terms: part.terms, offered: part.ref.Prices.Settings, oldBill: oldBill, anyPlace: c.renewal,
	}
	if len(in.Tickets) > 0 && len(part.ref.Settings.ReservedTypes) > 0 {
		if err := builder.hideReserved(identityFrom(ctx), r.Channels, part.item.Channel); err != nil {
			return err
		}
	}
	return builder.build(int(part.people))
}

// termsMemory returns reusable memory, which may hold old data.
func (c *claim) termsMemory(i int) *boxoffice.EventTerms {
	extra := c.memory()
	if i == 0 {
		return &extra.terms
	}
	later := len(c.parts) - 1
	extra.laterTerms = slices.Grow(extra.laterTerms[:0], later)[:later]
	return &extra.laterTerms[i-1]
}

// refuseUnpriced rejects a part that could get a place without a price. A search for the best seats cannot leave categories out, so it
// must name one that has a price. Holds that the log makes itself, such as offers, are stopped when they are booked.
func (c *claim) refuseUnpriced(part *claimPart, best *BestRequest) error {
	if c.pkg != nil && !c.pkg.IsSpan() {
		return nil // a package has prices of its own
	}
	prices := part.ref.Prices
	switch {
	case best != nil && best.Category == "":
		return input.Invalid("best.category", "is required while the event lacks prices.%s", prices.Unpriced[0])
	case best != nil && slices.Contains(prices.Unpriced, best.Category):
		return catalog.NotOnSale(best.Category)
	}
	return prices.RefuseUnpriced(part.item.Seats...)
}

// countOtherNights tells each part whose voucher has limits for a whole series how many tickets the other parts buy with it.
func (c *claim) countOtherNights() {
	for _, part := range c.parts {
		terms := part.terms
		if terms == nil || terms.Limits.Series == 0 {
			continue
		}
		for _, other := range c.parts {
			if other.terms == nil || other.terms == terms {
				continue
			}
			if other.terms.Voucher == terms.Voucher && other.terms.Limits.Series == terms.Limits.Series {
				terms.OtherNights += other.terms.Tickets
			}
		}
	}
}

// termsIn returns the terms of the parts in a group, or nil. The next call overwrites the result.
func (c *claim) termsIn(group int) *boxoffice.Terms {
	var all *boxoffice.Terms
	for i := range c.parts {
		part := &c.parts[i]
		if part.terms == nil || part.ref.Group != group {
			continue
		}

		if all == nil {
			all = &c.memory().allTerms
			if all.Events == nil {
				all.Events = c.extra.fewTerms[:]
			}
			all.Events = all.Events[:0]
		}
		all.Events = append(all.Events, *part.terms)
	}
	return all
}

func (c *claim) setCounterFees(ctx context.Context, part *claimPart, r *HoldRequest) error {
	if c.isBatched() {
		return errMustWait
	}
	if !r.AtCounter {
		if len(r.WaiveFees) > 0 {
			return input.Invalid("waive_fees", "is only for sales at the counter")
		}
		return nil
	}

	// Each waived fee must exist in at least one event of the claim.
	for _, name := range r.WaiveFees {
		if slices.ContainsFunc(c.parts, func(p claimPart) bool { return hasFee(p.ref, name) }) {
			continue
		}
		if problem, ok := errors.AsType[*pricing.Problem](part.ref.Prices.CheckFee(name)); ok { // CheckFee words the error.
			return input.Invalid("waive_fees", "%s", problem.What)
		}
	}

	// Collect this event's waived fees, and find out whether the sale has other fees than an online sale.
	sale := new(boxoffice.CounterSale)
	differs := false
	for _, name := range input.SortedKeys(part.ref.Prices.Fees) {
		differs = differs || part.ref.Prices.Fees[name].Only != "" // The fee applies only online, or only at the counter.
		if slices.Contains(r.WaiveFees, name) {
			sale.Waived = append(sale.Waived, name)
			differs = true
		}
	}

	// The terms mention the counter only if its fees differ. A span's terms always mention it, because the stay may be extended
	// by a night whose fees differ.
	isSpan := c.pkg != nil && c.pkg.IsSpan()
	if differs || isSpan {
		part.terms.Counter = sale
	}
	return nil
}

func (p *claimPart) termsOrUsual() boxoffice.EventTerms {
	if p.terms == nil {
		return boxoffice.EventTerms{Event: p.ref.No, Settings: p.ref.Version}
	}
	t := *p.terms
	t.Types = slices.Clone(t.Types)
	return t
}

func hasFee(ref *catalog.Event, name string) bool {
	_, has := ref.Prices.Fees[name]
	return has
}

func waivedFees(ref *catalog.Event, t *boxoffice.HoldTerms) []string {
	if t.Counter == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(t.Counter.Waived), func(name string) bool { return !hasFee(ref, name) })
}

// setPrice sets the price of a new hold on one event. The holder has the hold, even if this returns an error.
func (c *claim) setPrice(ctx context.Context, part *claimPart, res *shard.Result, granted *inventory.Granted, h *Hold) error {
	// The list prices apply only if the log had the same version of the settings as this node. The log reports its version only in
	// the result of a claim for a single event.
	atListPrices := !part.ownPrices && len(c.parts) == 1 && res.PricedAtSettings() == part.ref.Version
	list := part.ref.Prices

	// Most holds cost the sum of their seats' prices. Hold.Price computes the breakdown if somebody asks for it.
	if atListPrices && list.Seats != nil && len(h.Areas) == 0 {
		for _, seat := range granted.Seats {
			h.Amount.Amount += list.Seats()[seat]
		}
		h.Amount.Currency = list.Currency
		h.price.usual = part.ref
		return nil
	}
	if atListPrices && list.Currency == "" {
		return nil
	}

	// A stock's hold has no price for each unit, so it needs a bill only for fees and taxes.
	if atListPrices && h.Counts != nil {
		if sum, ok := list.Sum(granted.Seats); ok {
			h.Amount = sum
			return nil
		}
	}

	// All other holds need a full bill.
	sale, err := c.bill(ctx, part, atListPrices, granted)
	if sale.Bill != nil {
		h.Amount = sale.Amount
		h.price.known = &sale.Price
	}
	return err
}

// spanHasListPrices reports whether the claim is for a span whose seats cost what each night's list says, with nothing added.
func (c *claim) spanHasListPrices() bool {
	for i := range c.parts {
		part := &c.parts[i]
		if !part.repeats && (part.ref.Prices.Seats == nil || !part.isPlainNight()) {
			return false
		}
	}
	return true
}

// setListPriceOfSpan prices a hold for which spanHasListPrices is true. Hold.Price computes the breakdown.
func (c *claim) setListPriceOfSpan(granted []inventory.Granted, h *Hold) {
	var prices []int64
	for i := range granted {
		if part := &c.parts[i]; !part.repeats {
			prices = part.ref.Prices.Seats()
		}
		for _, seat := range granted[i].Seats {
			h.Amount.Amount += prices[seat]
		}
	}
	h.Amount.Currency = c.parts[0].ref.Prices.Currency
	h.price.usual = c.pkg
}

// setPriceOfItems sets the price of a new hold on several events. A run of nights that cost the same is priced once.
func (c *claim) setPriceOfItems(ctx context.Context, granted []inventory.Granted, h *Hold) error {
	for first := 0; first < len(granted); {
		nights := c.equalNights(granted, first)
		const atListPrices = false // Only the result for a single event can confirm the list prices.
		sale, err := c.bill(ctx, &c.parts[first], atListPrices, &granted[first])
		if err != nil {
			return err
		}
		if sale.Bill != nil {
			sale.Repeat(nights)
			h.Amount, h.price.known = billing.Add(h.Amount, h.price.known, c.parts[first].ref.ID, sale)
		}
		first += nights
	}
	return nil
}

// equalNights returns how many consecutive parts, from first on, have the same bill for what they were granted.
func (c *claim) equalNights(granted []inventory.Granted, first int) int {
	run := &c.parts[first]
	end := first + 1
	for ; end < len(granted) && c.parts[end].repeats; end++ {
		// Without a voucher, a night's share matters only for the fees per booking.
		sameShare := len(run.ref.Prices.Fees) == 0 || *c.parts[end].terms.Package == *run.terms.Package
		if !sameShare || !slices.Equal(granted[end].Seats, granted[first].Seats) {
			break
		}
	}
	return end - first
}

// bill prices what a part was granted. atListPrices means that the part has no prices of its own, and was granted with its
// event's current settings. Errors are marked as applied, since the hold exists.
func (c *claim) bill(ctx context.Context, p *claimPart, atListPrices bool, g *inventory.Granted) (sale billing.Sale, err error) {
	// The log has granted the hold at exactly the settings that the terms name, so this node can compute the price, unless a
	// channel may have prices of its own.
	termsGivePrice := p.terms != nil && p.terms.Settings != 0 && p.item.Channel == [16]byte{}
	switch {
	case atListPrices:
		sale, err = billing.Compute(p.ref, g.Seats, &boxoffice.PriceTerms{Hold: g.Hold})
	case termsGivePrice:
		sale, err = billing.Compute(p.ref, g.Seats, &boxoffice.PriceTerms{Hold: g.Hold, HoldTerms: p.terms.HoldTerms})
	default:
		// Only the log knows the price, so wait until this replica has the hold.
		err = c.e.replicas.AwaitWrites(ctx, p.ref.Group)
		if err == nil {
			sale, err = billing.OfHold(ctx, p.ref, g.Hold, g.Seats)
		}
	}
	return sale, replicas.Applied(err)
}
