package engine

import (
	"context"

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

// setPrice sets the price of a new hold on one event. The holder has the hold, even if this returns an error.
func (c *claim) setPrice(ctx context.Context, p *claimPart, res *shard.Result, g *inventory.Granted, h *Hold) error {
	// Without terms, only the result of a claim on one event tells which settings the log had: see Office.NoteSettings.
	usual := p.terms == nil && len(c.parts) == 1 && res.PricedAtSettings() == p.ref.version
	if list := p.ref.list; usual && list.seats != nil && len(h.Areas) == 0 {
		for _, seat := range g.Seats {
			h.Amount.Amount += list.seats[seat]
		}
		h.Amount.Currency, h.parts.usual = list.currency, p.ref
		return nil
	} else if usual && list.currency == "" {
		return nil
	}
	s, err := c.bill(ctx, p, usual, g)
	if s.Bill != nil {
		h.Amount, h.parts.known = s.Amount, &s.Price
	}
	return err
}

// bill returns the price of what a part was granted. It reads the log's state only if the claim does not tell the price. usual
// means that the part has no terms, and was granted with its event's present settings.
func (c *claim) bill(ctx context.Context, p *claimPart, usual bool, g *inventory.Granted) (s sold, err error) {
	switch {
	case usual:
		s, err = p.ref.bill(g.Seats, &boxoffice.PriceTerms{Hold: g.Hold})
	case p.terms != nil && p.terms.Settings != 0 && p.item.Channel == [16]byte{}: // the log has checked the settings
		s, err = p.ref.bill(g.Seats, &boxoffice.PriceTerms{Hold: g.Hold, HoldTerms: p.terms.HoldTerms})
	default:
		if err = c.e.replicas.AwaitWrites(ctx, p.ref.group); err == nil {
			s, err = c.e.holdPrice(ctx, p.ref, g.Hold, g.Seats)
		}
	}
	return s, replicas.Applied(err)
}
