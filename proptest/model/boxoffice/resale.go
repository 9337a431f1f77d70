package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// noBuyer stands in for a booking's number when no payment has to be awaited.
const noBuyer = 0

// sell ends the listings that the booking buyer has bought. Standing places go by count: if the area has one unsold place and
// three are listed, the two oldest listings are sold.
func (h *House) sell(buyer uint32, codes []uint32, unsold uint32) {
	for _, code := range codes {
		seat := code
		stay := 0
		if code >= seats {
			seat = place
			stay = int(unsold)
		}
		listed := h.onSale(seat)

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

// sellListing removes listing i. If the buyer's money is only reserved, the listing awaits the capture instead, except in older
// versions of the group.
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

// followCaptures removes the listings whose buyers have paid, and relists those whose capture has failed.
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
