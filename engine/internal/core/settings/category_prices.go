package settings

import (
	"math"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/seating"
)

// This file works out the price range of each category, as buyers in a waiting room see it. Within a category, prices vary with the
// ticket type, with the channel (a set of reserved seats, whose buyers wait in a line of their own), and for seats with a price of
// their own.

// CategoryPrices computes what the tickets of an event's categories cost the buyers in one line of its waiting room.
type CategoryPrices struct {
	settings *Settings
	list     *pricing.List
	ownPrice map[string][]numberedSeat // by category: its seats that have a price of their own
	plain    map[string]bool           // the categories with a seat or a standing area at the category's price
}

type numberedSeat struct {
	id     string
	number uint32 // in the log
}

// CategoryPrices scans the chart x and returns the prices of its categories. The log knows a seat by a number, which may differ from the
// seat's position in the displayed chart after the event has moved to another chart.
func (s *Settings) CategoryPrices(x *chart.Index) *CategoryPrices {
	c := &CategoryPrices{settings: s, list: s.Pricing().List(), ownPrice: map[string][]numberedSeat{}, plain: map[string]bool{}}
	shown := x.Shown() // the current chart, indexed by position; x.Number converts a position to the seat's number

	// A seat is plain if it has the price of its category. Neighbouring seats mostly share a category. last is the category of the
	// previous plain seat, so that the loop writes to the map only when the category changes.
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

// Has reports whether a category has seats or places.
func (c *CategoryPrices) Has(category string) bool {
	return c.plain[category] || len(c.ownPrice[category]) > 0
}

// FreePlaces are the free seats and places of a category, either on general sale or kept for one channel.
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

// Range returns the prices of a ticket type in a category that has seats or places, for the line of a channel. An empty channel
// means the general line.
//
// free lists the free places that the line's buyers can get. Low is the price of the cheapest free place, or of the cheapest place if
// none is free. High is always the price of the most expensive place, free or not, because a waiting buyer can request seats up to a
// maximum price, and the log compares that maximum with High.
func (c *CategoryPrices) Range(category, channel, ticketType string, free ...FreePlaces) PriceRange {
	r := PriceRange{Low: math.MaxInt64}
	lowestFree := int64(math.MaxInt64)

	// add includes one place's price in the range, and returns it. An empty seatID means the price of the category.
	add := func(seatID, channel string) int64 {
		price, plusTax := c.list.FirstPrice(pricing.Place{SeatID: seatID, Category: category, Channel: channel, Type: ticketType})
		r = PriceRange{Low: min(r.Low, price), High: max(r.High, price), PlusTax: r.PlusTax || plusTax}
		return price
	}

	// Add the seats with a price of their own, and count how many of them each element of free contains.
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

	// Any further free places have the price of the category.
	for i := range free {
		if free[i].Count > withOwnPrice[i] {
			lowestFree = min(lowestFree, add("", free[i].Channel))
		}
	}

	// Include the category's own price even if none of these places is free.
	if c.plain[category] {
		add("", channel)
		if c.settings.Presales[channel].AllSeats { // the channel's buyers can also get the seats of the general sale
			add("", "")
		}
	}
	if lowestFree != math.MaxInt64 {
		r.Low = lowestFree
	}
	return r
}
