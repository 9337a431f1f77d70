package settings

import (
	"math"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/seating"
)

// CategoryPrices computes each category's price range for buyers in a waiting room.
type CategoryPrices struct {
	settings *Settings
	list     *pricing.List
	ownPrice map[string][]numberedSeat // by category
	plain    map[string]bool           // the categories with a place at the category's price
}

type numberedSeat struct {
	id     string
	number uint32 // in the log, which may differ from the position after a move to another chart
}

func (s *Settings) CategoryPrices(x *chart.Index) *CategoryPrices {
	c := &CategoryPrices{settings: s, list: s.Pricing().List(), ownPrice: map[string][]numberedSeat{}, plain: map[string]bool{}}
	shown := x.Shown()

	// Neighbouring seats mostly share a category, so the map is written only when it changes.
	last := ""
	for i := range uint32(shown.Len()) {
		seat := shown.Seat(i)
		if _, own := s.SeatPrices[seat.SeatID]; own {
			c.ownPrice[seat.Category] = append(c.ownPrice[seat.Category], numberedSeat{seat.SeatID, x.Number(i)})
		} else if i == 0 || seat.Category != last {
			c.plain[seat.Category] = true
			last = seat.Category
		}
	}
	for _, a := range shown.Areas() {
		c.plain[a.Category] = true
	}
	return c
}

func (c *CategoryPrices) Has(category string) bool {
	return c.plain[category] || len(c.ownPrice[category]) > 0
}

type FreePlaces struct {
	Channel string
	Count   uint32
	Seats   seating.SeatSet // the free seats of all categories, by number; may be nil if no seat has a price of its own
}

// PriceRange holds the lowest and the highest price of some places, each with all fees of an order of only that place.
type PriceRange struct {
	Low, High int64
	PlusTax   bool // tax is added to some of these prices
}

// Range returns the prices of a ticket type in a category that has places, for a channel's line, or the general line if channel
// is empty.
//
// Low is the price of the cheapest place in free, or of the cheapest place if none is free. High covers all places, free or not,
// because the log compares it with the maximum price of a waiting buyer's request.
func (c *CategoryPrices) Range(category, channel, ticketType string, free ...FreePlaces) PriceRange {
	r := PriceRange{Low: math.MaxInt64}
	lowestFree := int64(math.MaxInt64)

	// An empty seatID means the category's price.
	add := func(seatID, channel string) int64 {
		price, plusTax := c.list.FirstPrice(pricing.Place{SeatID: seatID, Category: category, Channel: channel, Type: ticketType})
		r = PriceRange{Low: min(r.Low, price), High: max(r.High, price), PlusTax: r.PlusTax || plusTax}
		return price
	}

	withOwnPrice := make([]uint32, len(free))
	for _, seat := range c.ownPrice[category] {
		price := add(seat.id, "")
		for i := range free {
			if free[i].Seats.Has(seat.number) {
				withOwnPrice[i]++
				lowestFree = min(lowestFree, price)
			}
		}
	}

	for i := range free {
		if free[i].Count > withOwnPrice[i] {
			lowestFree = min(lowestFree, add("", free[i].Channel))
		}
	}

	if c.plain[category] {
		add("", channel)
		if c.settings.Presales[channel].AllSeats {
			add("", "")
		}
	}
	if lowestFree != math.MaxInt64 {
		r.Low = lowestFree
	}
	return r
}
