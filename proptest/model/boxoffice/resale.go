package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This is the model of resale. A booking lists a ticket, and its seat goes on sale again. The listing ends when another buyer has paid
// for that seat. While that buyer's money is only reserved, the listing "awaits" the buyer's checkout, and returns to sale if the capture
// fails.
//
// h.resale holds the listings, oldest first, and h.Seen counts the cases that the run has reached. A "code" below the constant seats
// is a seat's number, and a higher code stands for standing places. These are interchangeable, so all their listings have the same
// seat, the variable place.

// noBuyer stands in for the number of a booking when no payment has to be awaited.
const noBuyer = 0

// sell ends the listings that a new booking has bought. buyer is the number of that booking, and codes are its seats and places.
//
// Standing places have no numbers, so they are handled by count. unsold is how many places the area has left. If it has one left and three
// are listed, the two oldest listings are sold.
func (h *House) sell(buyer uint32, codes []uint32, unsold uint32) {
	for _, code := range codes {
		seat := code
		stay := 0
		if code >= seats {
			seat = place
			stay = int(unsold)
		}
		listed := h.onSale(seat)

		// The oldest listings are sold. Go backward, because a removal shifts the later indexes.
		sold := listed[:max(len(listed)-stay, 0)]
		for _, i := range slices.Backward(sold) {
			h.sellListing(i, buyer)
		}
	}
}

// onSale returns the indexes of a seat's or the area's listings that nobody has bought.
func (m *model) onSale(seat uint32) (listed []int) {
	for i, r := range m.resale {
		if r.seat == seat && r.awaits == 0 {
			listed = append(listed, i)
		}
	}
	return listed
}

// sellListing removes listing i, which the booking buyer has bought. If the provider has only reserved that booking's money, the
// listing awaits the capture instead; older versions of the group do not wait. With noBuyer the listing is always removed.
func (h *House) sellListing(i int, buyer uint32) {
	if buyer != noBuyer && h.First.State.Version() >= shard.CapturedResaleVersion {
		checkout := h.event().Booking(buyer).Checkout
		if slices.ContainsFunc(h.provider.payments, func(p *payment) bool { return p.checkout == checkout && p.reserved > 0 }) {
			h.resale[i].awaits = checkout
			return
		}
	}
	h.resale = slices.Delete(h.resale, i, i+1)
	h.Seen["resold"]++
}

// followCaptures removes the listings whose buyers have paid, and puts those on sale again whose buyers never will.
func (h *House) followCaptures() {
	waitIsOver := func(r forResale) bool {
		c, _ := h.First.State.Checkout(r.awaits)
		return r.awaits != 0 && c.State != shard.CheckoutBooked
	}
	for i := slices.IndexFunc(h.resale, waitIsOver); i >= 0; i = slices.IndexFunc(h.resale, waitIsOver) {
		if h.provider.captured(h.resale[i].awaits) > 0 {
			h.sellListing(i, noBuyer)
			h.Seen["resold at the capture"]++
		} else {
			h.relist(i)
		}
	}
}

// relist puts a listing on sale again, unless somebody else has bought its place meanwhile.
func (h *House) relist(i int) {
	seat := h.resale[i].seat
	others := h.onSale(seat)
	h.resale[i].awaits = 0
	switch e := h.event(); {
	case seat == place && len(others) >= int(h.unsoldPlaces()): // the other listings account for all unsold places
		h.sellListing(i, noBuyer)
	case seat != place && e.Status(seat) == inventory.Booked: // somebody else has booked the seat
		hold, _ := e.HoldInfo(e.Owner(seat))
		h.sellListing(i, hold.Booking)
	case seat != place && len(others) > 0: // somebody else has booked the seat, and listed it in turn
		h.sellListing(i, h.resale[others[0]].booking)
	default:
		h.Seen["for resale again"]++
	}
}
