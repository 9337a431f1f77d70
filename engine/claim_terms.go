package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// makeTerms makes the terms (ticket types, voucher, fees) of part i, if it needs any. It rejects what the event's current settings do
// not allow. oldBill is the bill of the hold that is being changed, or nil.
func (c *claim) makeTerms(ctx context.Context, i int, in *ItemRequest, r *HoldRequest, oldBill *pricing.Bill) error {
	p := &c.parts[i]
	if err := checkClaimSize(p.ref, int(p.people)); err != nil || !p.ref.Prices.NeedsTerms && len(in.Tickets) == 0 && in.Voucher == "" && len(r.WaiveFees) == 0 && c.pkg == nil {
		return err
	}
	if m := c.memory(); i == 0 {
		m.terms = boxoffice.EventTerms{HoldTerms: boxoffice.HoldTerms{Types: m.fewTypes[:0]}}
		p.terms = &m.terms
	} else {
		m.others = slices.Grow(m.others[:0], len(c.parts)-1)[:len(c.parts)-1]
		m.others[i-1] = boxoffice.EventTerms{}
		p.terms = &m.others[i-1]
	}
	p.terms.Event, p.terms.Settings = p.ref.No, p.ref.Version
	if r.AtCounter || len(r.WaiveFees) > 0 {
		if err := c.setCounterFees(ctx, p, r); err != nil {
			return err
		}
	}
	b := termsBuilder{ref: p.ref, in: *in, path: r.pathOf(i), terms: p.terms, offered: p.ref.Prices.Settings, oldBill: oldBill, anyPlace: c.renewal}
	if len(in.Tickets) > 0 && len(p.ref.Settings.ReservedTypes) > 0 {
		if err := b.hideReserved(identityFrom(ctx), r.Channels, p.item.Channel); err != nil {
			return err
		}
	}
	return b.build(int(p.people))
}

// countOtherNights tells each part with a voucher of its series how many tickets the other parts have with it.
func (c *claim) countOtherNights() {
	for _, p := range c.parts {
		if p.terms == nil || p.terms.Limits.Series == 0 {
			continue
		}
		for _, q := range c.parts {
			if q.terms != nil && q.terms != p.terms && q.terms.Voucher == p.terms.Voucher && q.terms.Limits.Series == p.terms.Limits.Series {
				p.terms.OtherNights += q.terms.Tickets
			}
		}
	}
}

// termsIn returns the terms for a group; nil: there are none. They are valid until the next call.
func (c *claim) termsIn(group int) (t *boxoffice.Terms) {
	for i := range c.parts {
		if p := &c.parts[i]; p.terms != nil && p.ref.Group == group {
			if t == nil {
				t = &c.memory().allTerms
				if t.Events == nil {
					t.Events = c.more.fewTerms[:]
				}
				t.Events = t.Events[:0]
			}
			t.Events = append(t.Events, *p.terms)
		}
	}
	return t
}

// setCounterFees gives a part the fees of a sale at the counter. If they are those of an online sale, the terms stay as nodes before
// shard.TaxVersion know them. A span always notes the counter, since a night that it gains later may have such fees.
func (c *claim) setCounterFees(ctx context.Context, p *claimPart, r *HoldRequest) error {
	if c.slab != nil {
		return errMustWait // ctx is not the caller's
	}
	if !r.AtCounter || !identityFrom(ctx).May(access.Run) {
		if len(r.WaiveFees) > 0 {
			return input.Invalid("waive_fees", "is only for sales at the counter")
		}
		return nil
	}
	for _, name := range r.WaiveFees {
		known := slices.ContainsFunc(c.parts, func(q claimPart) bool { return hasFee(q.ref, name) })
		if problem, ok := errors.AsType[*pricing.Problem](p.ref.Prices.CheckFee("", name)); ok && !known {
			return input.Invalid("waive_fees", "%s", problem.What)
		}
	}
	sale := new(boxoffice.CounterSale)
	differs := false
	for _, name := range input.SortedKeys(p.ref.Prices.Fees) {
		differs = differs || p.ref.Prices.Fees[name].Only != ""
		if slices.Contains(r.WaiveFees, name) {
			sale.Waived = append(sale.Waived, name)
			differs = true
		}
	}
	isSpan := c.pkg != nil && c.pkg.IsSpan()
	if !differs && !isSpan {
		return nil
	}
	p.terms.Counter = sale
	return c.e.replicas.AwaitVersion(ctx, shard.TaxVersion, "waived fees")
}

func hasFee(ref *catalog.Event, name string) bool {
	_, has := ref.Prices.Fees[name]
	return has
}

// waivedFees returns the fees that a hold's terms waive, and that its event still has, ascending.
func waivedFees(ref *catalog.Event, t *boxoffice.HoldTerms) []string {
	if t.Counter == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(t.Counter.Waived), func(name string) bool { return !hasFee(ref, name) })
}
