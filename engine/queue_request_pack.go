package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/waitroom"
)

// A set of nights, such as wanted, has one bit for each of the room's events.

func (e *instance) packRequest(ctx context.Context, room *queue.Room, nights waitroom.Nights, r *SeatRequest) (p waitroom.PackedRequest, _ error) {
	err := e.replicas.RetryAfterCatchUp(ctx, room.Group, func() error {
		c, err := e.readyCodec(ctx, room)
		if err == nil {
			p, err = c.pack(nights, r)
		}
		return err
	})
	return p, err
}

// pack checks a request against the wanted nights n. The party and each category must be possible on some night, and the ticket
// types and the currency on every night.
func (c *requestCodec) pack(n waitroom.Nights, r *SeatRequest) (none waitroom.PackedRequest, _ error) {
	// Hidden nights, and those whose sale is over, count only if no other remains.
	wanted := c.existingOf(n)
	if public := wanted & c.public; public != 0 {
		wanted = public
	}
	if wanted == 0 {
		return none, ErrSaleOver
	}

	numbered := waitroom.Request{Quantity: uint8(r.Quantity), Accessible: uint8(r.Accessible), Companion: uint8(r.Companion), Apart: r.Apart}
	if err := c.checkParty(wanted, r); err != nil {
		return none, err
	}
	if err := c.packCategories(wanted, r.Categories, &numbered); err != nil {
		return none, err
	}
	if err := c.packTypes(wanted, r, &numbered); err != nil {
		return none, err
	}

	for rest := wanted; r.MaxPrice != nil && rest != 0; rest &= rest - 1 {
		if err := checkMaxPrice(c.first(rest), r.MaxPrice); err != nil {
			return none, err
		}
		numbered.HasMaxPrice = true
		numbered.MaxPrice = r.MaxPrice.Amount
	}
	return numbered.Pack(), nil
}

// existingOf returns the nights of n that are not deleted. An empty n means all.
func (c *requestCodec) existingOf(n waitroom.Nights) uint64 {
	return cmp.Or(n.Set(), c.existing) & c.existing
}

func (c *requestCodec) first(nights uint64) *catalog.Event {
	return c.nights[bits.TrailingZeros64(nights)]
}

func checkMaxPrice(ref *catalog.Event, price *Money) error {
	switch {
	case price.Amount < 0 || price.Amount > pricing.MaxAmount:
		return input.Invalid("max_price.amount", "%d is not between 0 and %d", price.Amount, int64(pricing.MaxAmount))
	case ref.Prices.Currency != "" && !strings.EqualFold(price.Currency, ref.Prices.Currency):
		return input.Invalid("max_price.currency", "is %q, but the prices of %s are in %s", price.Currency, ref.ID, ref.Prices.Currency)
	}
	return nil
}

func (c *requestCodec) checkParty(wanted uint64, r *SeatRequest) error {
	if err := input.InRange("quantity", r.Quantity, 1, waitroom.MaxQuantity); err != nil {
		return err
	}
	if r.Accessible != 0 || r.Companion != 0 {
		if err := c.checkSpecialSeats(wanted, r); err != nil {
			return err
		}
	}
	if c.sizes[r.Quantity]&wanted != 0 {
		return nil
	}

	ref := c.first(wanted)
	return cmp.Or(checkClaimSize(ref, r.Quantity), input.Invalid("quantity", "is %d, but %s allows %d for each holder", r.Quantity, ref.ID, ref.Settings.MostPerHolder()))
}

func (c *requestCodec) checkSpecialSeats(wanted uint64, r *SeatRequest) (companionErr error) {
	for ; wanted != 0; wanted &= wanted - 1 {
		companionErr = checkCompanions(c.first(wanted), r.Accessible, r.Companion)
		if companionErr == nil {
			break
		}
	}
	return cmp.Or(
		input.InRange("accessible", r.Accessible, 0, min(r.Quantity, waitroom.MaxSpecialSeats)),
		input.InRange("companion", r.Companion, 0, min(r.Quantity-r.Accessible, waitroom.MaxSpecialSeats)),
		companionErr,
	)
}

func (c *requestCodec) packCategories(wanted uint64, names []string, numbered *waitroom.Request) error {
	if len(names) > waitroom.MaxRanked {
		return input.Invalid("categories", "%d categories, at most %d are allowed", len(names), waitroom.MaxRanked)
	}
	for i, name := range names {
		switch category := c.categories.find(name); {
		case category.nights&wanted == 0 && !c.first(wanted).Prices.ByCategory().Has(name):
			return input.Invalid(fmt.Sprintf("categories[%d]", i), "the chart has no category %q", name)
		case category.nights&wanted == 0 || category.number == 0:
			return input.Invalid(fmt.Sprintf("categories[%d]", i), "only the first %d categories of a waiting room can be requested", waitroom.MaxCategoryNames)
		case slices.Contains(numbered.Categories[:i], category.number):
			return input.Invalid(fmt.Sprintf("categories[%d]", i), "%q is listed twice", name)
		default:
			numbered.Categories[i] = category.number
		}
	}
	return nil
}

func (c *requestCodec) packTypes(wanted uint64, r *SeatRequest, numbered *waitroom.Request) error {
	if len(r.Types) == 0 {
		return nil
	}

	types := numbered.Types[:0]
	untyped := r.Quantity
	for i := 0; i < len(c.types) && len(types) < len(r.Types); i++ { // a few lookups cost less than ranging over the map
		t := &c.types[i]
		switch count := r.Types[t.name]; {
		case count <= 0 || count > r.Quantity || !t.isAt(wanted): // not requested, or invalid: checkTypes tells which
		case len(types) == waitroom.MaxTypes:
			return input.Invalid("ticket_types", "has more than %d types", waitroom.MaxTypes)
		default:
			types = append(types, waitroom.TypeCount{Type: t.number, Count: uint8(count)})
			untyped -= count
		}
	}

	if len(types) < len(r.Types) {
		if err := c.checkTypes(wanted, r); err != nil {
			return err
		}
	}
	if untyped < 0 {
		return input.Invalid("ticket_types", "has %d tickets, but quantity is %d", r.Quantity-untyped, r.Quantity)
	}

	// Some types are sold only together with others.
	for ; wanted != 0; wanted &= wanted - 1 {
		if ref := c.first(wanted); len(ref.Prices.TicketRules) > 0 {
			count := maps.Clone(r.Types)
			count[""] = untyped
			if missing := ref.Prices.Company(count); missing != nil {
				return &TicketsMissingError{ref.ID, missing.Type, ref.Settings.TypesFor([]string{c.channel}).TicketRules[missing.Type]}
			}
		}
	}
	return nil
}

// checkTypes returns why packTypes has left out a type, or nil if that was only for a count of 0.
func (c *requestCodec) checkTypes(wanted uint64, r *SeatRequest) error {
	for name, count := range r.Types {
		if count < 0 || count > r.Quantity {
			return input.InRange("ticket_types."+name, count, 0, r.Quantity)
		}
		if t := c.types.find(name); count > 0 && !t.isAt(wanted) {
			lacking := wanted &^ t.nights // empty if all nights have the type, but the room's table does not
			return c.unknownType(c.first(cmp.Or(lacking, wanted)), name)
		}
	}
	return nil
}

func (c *requestCodec) unknownType(ref *catalog.Event, name string) error {
	if _, has := ref.Settings.TypesFor([]string{c.channel}).TicketTypes[name]; has {
		return input.Invalid("ticket_types."+name, "only the first %d ticket types of a waiting room can be requested", waitroom.MaxTypeNames)
	}
	return input.Invalid("ticket_types."+name, "is not a ticket type of %s", ref.ID)
}

// unpack reverses pack. It leaves out the names that no event has any more.
func (c *requestCodec) unpack(n waitroom.Nights, p *waitroom.PackedRequest) *SeatRequest {
	numbered := p.Unpack()
	r := &SeatRequest{Quantity: int(numbered.Quantity), Accessible: int(numbered.Accessible), Companion: int(numbered.Companion), Apart: numbered.Apart}
	for _, number := range numbered.Categories {
		if name := c.categoryNames[number]; name != "" && !slices.Contains(r.Categories, name) {
			r.Categories = append(r.Categories, name)
		}
	}
	for _, t := range numbered.Types {
		if name := c.typeNames[t.Type]; name != "" && t.Count > 0 {
			if r.Types == nil {
				r.Types = make(map[string]int)
			}
			r.Types[name] = int(t.Count)
		}
	}

	if !numbered.HasMaxPrice {
		return r
	}

	// The log stores no currency, so take that of the first wanted night that has one.
	for wanted := c.existingOf(n); wanted != 0; wanted &= wanted - 1 {
		if currency := c.first(wanted).Prices.Currency; currency != "" {
			r.MaxPrice = &Money{Amount: numbered.MaxPrice, Currency: currency}
			break
		}
	}
	return r
}
