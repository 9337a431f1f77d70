package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// holdParts are how a hold's amount is made up. Nearly all claims cost what their seats usually do, and few callers ask for
// the parts: these are then worked out only when somebody does.
type holdParts struct {
	known *Price    // nil: usual has them
	usual *eventRef // the event, if each seat costs what its price list says; nil: nothing costs anything
}

// Price returns how the hold's Amount is made up; nil if none of its events has prices. The hold's SeatIDs must be as the
// engine returned them.
func (h *Hold) Price() *Price {
	ref := h.parts.usual
	if h.parts.known != nil || ref == nil {
		return h.parts.known
	}
	p := &Price{Places: make([]PlacePrice, 0, len(h.SeatIDs))}
	for _, id := range h.SeatIDs {
		amount := h.Amount.Amount
		if len(h.SeatIDs) > 1 {
			n, _ := ref.chart.Find(id)
			amount = ref.list.seats[n]
		}
		p.Places = append(p.Places, PlacePrice{SeatID: id, Price: Money{Amount: amount, Currency: ref.list.currency}})
	}
	return p
}

// HasUsualPrice reports whether each seat of the hold costs what the event's price list says, so that the price of a single one is
// the hold's Amount.
func (h *Hold) HasUsualPrice() bool { return h.parts.usual != nil }

// setUsualPrice sets the amount of a new hold whose seats cost what the price list says. It returns false if that is not
// certain, and the caller must ask priceHold.
func (h *Hold) setUsualPrice(ref *eventRef, res *shard.Result, seats []uint32) bool {
	if res.Replayed || res.Count+1 != ref.version {
		return false // it was made with other settings
	}
	list := ref.list
	if list.seats == nil {
		return !list.billed
	}
	for _, seat := range seats {
		if seat >= uint32(len(list.seats)) {
			return false // places in an area
		}
		h.Amount.Amount += list.seats[seat]
	}
	h.Amount.Currency, h.parts.usual = list.currency, ref
	return true
}

// priceHold sets the price of a hold from what the log has.
func (e *Engine) priceHold(ctx context.Context, ref *eventRef, hold uint32, seats []uint32, h *Hold) error {
	s, err := e.holdPrice(ctx, ref, hold, seats)
	if err == nil && s.Bill != nil {
		h.Amount, h.parts = s.Amount, holdParts{known: &s.Price}
	}
	return err
}

// bundlePrice returns the price of a hold over several events, and the amount of each of its parts.
func (e *Engine) bundlePrice(ctx context.Context, home int, b *shard.BundleInfo) (total Money, price *Price, parts []int64, err error) {
	parts = make([]int64, len(b.Parts))
	for i, p := range b.Parts {
		ref, err := e.partEvent(ctx, home, p)
		if err != nil {
			return Money{}, nil, nil, err
		}
		seats, err := e.partSeats(ctx, ref, home, b, p, func(*inventory.Event, uint32) {})
		if err != nil {
			return Money{}, nil, nil, err // without the seats there is no price
		}
		s, err := e.holdPrice(ctx, ref, p.Hold, seats)
		if err != nil {
			return Money{}, nil, nil, err
		}
		if s.Bill != nil {
			parts[i] = s.Amount.Amount
			total, price = addPrice(total, price, ref.id, s.Bill)
		}
	}
	return total, price, parts, nil
}

// addPrice adds the price of an event's places to that of others. price may be nil.
func addPrice(total Money, price *Price, eventID string, b *pricing.Bill) (Money, *Price) {
	if price == nil {
		price = new(Price)
	}
	total.Amount += b.Amount.Amount
	if b.Amount.Currency != "" {
		total.Currency = b.Amount.Currency
	}
	for _, p := range b.Places {
		p.EventID = eventID
		price.Places = append(price.Places, p)
	}
	for _, f := range b.Fees {
		f.EventID = eventID
		price.Fees = append(price.Fees, f)
	}
	for _, d := range b.Discounts {
		d.EventID = eventID
		price.Discounts = append(price.Discounts, d)
	}
	return total, price
}

// priceNew sets the price of a new hold. The holder has it, even if this returns an error.
func (e *Engine) priceNew(ctx context.Context, ref *eventRef, res *shard.Result, seats []uint32, h *Hold) error {
	if h.setUsualPrice(ref, res, seats) {
		return nil
	}
	err := e.replicas.AwaitWrites(ctx, ref.group)
	if err == nil {
		err = e.priceHold(ctx, ref, res.Number, seats, h)
	}
	if err != nil {
		return replicas.Applied(err)
	}
	return nil
}

// setPrice sets the price of the hold that the claim was granted.
func (c *claim) setPrice(ctx context.Context, h *Hold, res *shard.Result, granted []inventory.Granted) error {
	if len(granted) == 1 && len(c.refs) == 1 && c.terms[0] == nil {
		return c.e.priceNew(ctx, c.refs[0], res, granted[0].Seats, h)
	}
	for k := range granted {
		g, i := &granted[k], k
		if len(granted) != len(c.refs) {
			_, i = c.refOf(c.refs[0].group, g.Event)
		}
		s, err := c.partPrice(ctx, i, g)
		switch {
		case err != nil:
			return replicas.Applied(err)
		case s.Bill == nil:
		case len(granted) == 1:
			h.Amount, h.parts.known = s.Amount, &s.Price
		default:
			h.Amount, h.parts.known = addPrice(h.Amount, h.parts.known, c.refs[i].id, s.Bill)
		}
	}
	return nil
}

// partPrice returns the price of what was granted for an item.
func (c *claim) partPrice(ctx context.Context, i int, g *inventory.Granted) (s sold, err error) {
	ref := c.refs[i]
	if c.terms[i] == nil {
		if err := c.e.replicas.AwaitWrites(ctx, ref.group); err != nil {
			return s, err
		}
		return c.e.holdPrice(ctx, ref, g.Hold, g.Seats)
	}
	// The log has granted the seats with these very settings.
	terms := boxoffice.PriceTerms{Hold: g.Hold, HoldTerms: c.terms[i].HoldTerms}
	if c.terms[i].Instead != 0 {
		terms.Hold = c.terms[i].Instead
	}
	viewErr := c.e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) { s, err = ref.bill(o, g.Seats, &terms) })
	return s, errors.Join(viewErr, err)
}
