package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This is the model of resale. A booking lists a ticket, and its seat goes on sale again. The listing ends when another buyer has paid
// for that seat. While that buyer's money is only reserved, the listing "awaits" the buyer's checkout, and returns to sale if the capture
// fails.

// sell marks the listings of these seats and places as sold to the booking record buyer. unsold is the number of standing places that the
// area still has, and that many of the area's listings stay on sale.
func (h *House) sell(buyer uint32, codes []uint32, unsold uint32) {
	for _, code := range codes {
		seat := code
		stay := 0
		if code >= seats {
			seat = place
			stay = int(unsold)
		}
		listed := h.onSale(seat)
		for _, i := range slices.Backward(listed[:max(len(listed)-stay, 0)]) { // the last ones stay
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

// sellListing removes a listing, or makes it wait while the provider has only reserved its buyer's money. buyer may be 0.
func (h *House) sellListing(i int, buyer uint32) {
	if buyer != 0 && h.First.State.Version() >= shard.CapturedResaleVersion {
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
			h.sellListing(i, 0)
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
	case seat == place && len(others) >= int(h.unsoldPlaces()):
		h.sellListing(i, 0)
	case seat != place && e.Status(seat) == inventory.Booked:
		hold, _ := e.HoldInfo(e.Owner(seat))
		h.sellListing(i, hold.Booking)
	case seat != place && len(others) > 0:
		h.sellListing(i, h.resale[others[0]].booking)
	default:
		h.Seen["for resale again"]++
	}
}
