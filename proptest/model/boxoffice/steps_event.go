package boxoffice

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// These steps of a House change the event itself: its prices, the end of its sale, its chart, and its cancellation. Each predicts the
// command's error in want, applies the command, and updates the model if it succeeds.
//
// A House is the model test of one event's sale; the event has the number 0. expect applies a command and checks its error, and its
// result done is true after a success. follow updates the model with a command's side effects, and Seen counts the cases that the run
// has reached. The variable place stands for any one standing place.

// changePrices changes the price of all seats that are held from now on.
func (h *House) changePrices() error { return h.change(int64(500+500*h.Roll(4)), h.over) }

// endOrReopenSale ends the sale one time in four, or reopens it if it has ended.
func (h *House) endOrReopenSale() error {
	if !h.over && !property.OneIn(h.Dice, 4) {
		return nil
	}
	return h.change(h.base, !h.over)
}

// change sets the base price, and whether the sale is over. Sometimes it sends a stale version of the settings, which must be rejected.
func (h *House) change(base int64, over bool) error {
	c := &boxoffice.ChangeEvent{IfVersion: h.settings, Meta: []byte{byte(base / 100)}, Priced: base != h.base, Key: h.NewKey()}
	// A change of prices also drops the entries of the voucher list that override vouchers in the settings.
	c.DropOverrides = c.Priced
	if over {
		c.OffsaleAt = h.now
	}
	if h.over && !over { // the sale reopens because the event is postponed
		c.UndoScansBefore = h.now
		c.Reschedule = &boxoffice.Reschedule{Position: h.now / 1000, Start: h.now / 1000} // the house has no span to forbid it
	}
	var want error
	switch {
	case h.cancelled:
		want = boxoffice.ErrEventCancelled
	case h.settings > 1 && property.OneIn(h.Dice, 8):
		c.IfVersion = h.settings - 1
		want = boxoffice.ErrSettingsChanged
	}
	if _, done, err := h.expect(want, c); !done {
		return err
	}
	h.base = base
	h.over = over
	h.checkins = slices.DeleteFunc(h.checkins, func(scan checkin) bool { return scan.at < c.UndoScansBefore })
	if c.DropOverrides {
		h.rewriteVouchers()
	}
	h.settings++
	return h.follow()
}

// changeChart takes the last seats and some places out of the chart, or puts them in again.
func (h *House) changeChart() error {
	count, capacity := uint32(seats-h.Roll(3)), uint32(standing-h.Roll(2))
	chart, plan, err := h.PutChart(h.now, count, seats, capacity)
	if err != nil {
		return err
	}
	var want error
	switch {
	case h.cancelled:
		want = boxoffice.ErrEventCancelled
	case h.needsMoreThan(count, capacity):
		want = inventory.ErrSeatsUnavailable
	}
	key := h.NewKey()
	if _, done, err := h.expect(want, &boxoffice.ChangeChart{From: h.event().PlanSum(), Chart: chart, Plan: plan, Epoch: key.Hash, Meta: []byte("chart"), Key: key}); !done {
		return err
	}
	if count < h.inChart {
		h.Seen["seats taken out"]++
	}
	h.inChart = count
	h.settings++
	return h.follow()
}

// needsMoreThan reports whether somebody would lose a seat or a place if the chart had only count seats and a standing area of this
// capacity.
//
// Tickets that are listed for resale must fit too. A listed place that another buyer is paying for already counts as booked. The other
// listed places are on sale, so the area's held places may be the very same ones. That is why the area needs room for the larger of the two
// numbers, held and listed, and not for their sum.
func (h *House) needsMoreThan(count, capacity uint32) bool {
	a := h.event().Area(0)
	forResale := uint32(0)
	for _, r := range h.resale {
		if r.seat == place && r.awaits == 0 {
			forResale++
		} else if r.seat != place && r.seat >= count {
			return true
		}
	}
	for seat := count; seat < seats; seat++ {
		if st := h.event().Status(seat); st == inventory.Held || st == inventory.Booked {
			return true
		}
	}
	return a.Booked+max(a.Held, forResale) > capacity
}

// cancelEvent cancels the event, seldom, because little can happen after that.
func (h *House) cancelEvent() error {
	if !h.cancelled && !property.OneIn(h.Dice, 12) {
		return nil
	}
	refund := property.OneIn(h.Dice, 2)
	if _, _, err := h.expect(nil, &boxoffice.CancelEvent{Reason: "storm", Refund: refund}); err != nil {
		return err
	}
	h.cancelled = true
	h.over = true
	if refund {
		for _, n := range slices.Collect(maps.Keys(h.bookings)) {
			h.end(n)
			h.Seen["refunded with the event"]++
		}
	}
	return h.follow()
}
