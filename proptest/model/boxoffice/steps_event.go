package boxoffice

import (
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func (h *House) changePrices() error { return h.change(int64(500+500*h.Roll(4)), h.over) }

func (h *House) endOrReopenSale() error {
	if !h.over && !property.OneIn(h.Dice, 4) {
		return nil
	}
	return h.change(h.base, !h.over)
}

func (h *House) change(base int64, over bool) error {
	c := &boxoffice.ChangeEvent{IfVersion: h.settings, Meta: []byte{byte(base / 100)}, Priced: base != h.base, Key: h.NewKey()}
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

// needsMoreThan reports whether a chart of count seats and this capacity would lose a held, booked or listed ticket.
//
// A listed place that a buyer is paying for already counts as booked. The other listed places are on sale, and may be the very
// ones that are held, so the area needs the larger of held and listed, not their sum.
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

// cancelEvent seldom acts, because little can happen afterwards.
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
