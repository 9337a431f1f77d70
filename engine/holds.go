package engine

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file reads and lists holds. hold.go creates them, and hold_change.go extends, changes and releases them.

// HoldByID returns a hold. An ended hold can be read for 24 hours of log time. A buyer who reads the hold of their Place
// accepts it: see AcceptHold. Errors: ErrUnknownHold, read errors.
func (eng *Engine) HoldByID(ctx context.Context, holdID string) (Hold, error) {
	ref, n, offered, err := instanceOf(eng).findHold(ctx, holdID)
	if err != nil {
		return Hold{}, err
	}
	h, _, err := readHold(ctx, ref, n)
	if offered && err == nil {
		h.HolderID = identityFrom(ctx).Holder
	}
	return h, err
}

// readHold returns a hold's current state, and the codes of its seats. The log stores a multi-event hold as a bundle of one hold
// for each event, and only the one in the first event can be read.
func readHold(ctx context.Context, ref *catalog.Event, n uint32) (Hold, []uint32, error) {
	return readHoldAfter(ctx, ref, n, nil)
}

// readHoldAfter is readHold for the response to a command, unless res is nil. The response leaves out later changes.
func readHoldAfter(ctx context.Context, ref *catalog.Event, n uint32, res *shard.Result) (h Hold, seats []uint32, err error) {
	var bundle shard.BundleInfo
	var next shard.Part // the hold that has replaced it
	isSpan := false
	buyer := limitsCaller(ctx, ref.Replicas)
	err = txn.Read(ctx, ref, func(v txn.View) error {
		s := v.Seats()
		ev := v.Inventory()
		info, found := ev.HoldInfo(n)
		bundle, _ = s.Bundle(info.Bundle)
		if !found || info.Bundle != 0 && (bundle.Home != 0 || bundle.State == shard.BundleOpen || len(bundle.Parts) == 0) {
			return ErrUnknownHold // also if another group decides the bundle, or it is not committed
		}
		if records.HidesHold(identityFrom(ctx), v, n) {
			return ErrUnknownHold
		}
		paid, hasCheckout := s.CheckoutOf(v.No, n)
		if !hasCheckout && info.State == inventory.HoldBooked {
			paid = s.CheckoutOfBooking(v.No, info.Booking)
			hasCheckout = true
		}
		if moved := s.PaidFor(v.No, paid.Booking); moved != 0 { // the hold has paid for a move, and its provider names it
			info.Booking = moved
			paid.Booking = moved
		}
		record, _ := ev.Hold(n)
		h = Hold{HoldID: v.HoldID(n), Renewal: info.Renewal, offer: record.Offer()}
		seats = info.Seats
		if share := v.Office.PriceTerms(v.No, n).Package; share != nil {
			h.Package = share.Name
			isSpan = share.IsSpan()
		}
		setHold(&h, v.Event, &info, ev.Token(n), ev.Version(), v.Now)
		if hasCheckout {
			addHoldPayment(&h, v.Event, &paid)
		}
		if res == nil && info.State == inventory.HoldReleased {
			next.Event, next.Hold = v.Office.ReplacementOf(v.No, n)
		}
		if res != nil {
			h.Status = HoldHeld
			h.BookingID = ""
			h.Payment = nil
			h.ExpiresAt = unixMilli(res.Expires)
			h.ServerTime = unixMilli(res.Now)
			h.Version = res.Version
		}
		if h.Status == HoldHeld {
			h.setExtendable(s.ExtendableUntil(v.No, n, buyer), h.ExpiresAt.UnixMilli())
			addHoldWarnings(&h, v.Event, h.ServerTime.UnixMilli(), h.ExpiresAt.UnixMilli())
		}
		return nil
	})
	if err == nil && next.Hold != 0 {
		var home *catalog.Event
		home, err = ref.Catalog.ByNumber(ctx, ref.Group, next.Event)
		if err == nil {
			h.ReplacedBy = home.HoldID(next.Hold)
		}
	}
	if err == nil {
		err = addHoldPrice(ctx, &h, ref, n, seats, &bundle)
	}
	if err != nil {
		return Hold{}, nil, err
	}
	if isSpan {
		h.Through = lastEventOf(h.EventID, h.Items)
	}
	billing.HideVouchers(h.parts.known, identityFrom(ctx))
	return h, seats, nil
}

// lastEventOf returns the last of a span's events that has not ended. If there is none, or the span has no items, that is first.
func lastEventOf(first string, items []HoldItem) string {
	for _, it := range slices.Backward(items) {
		if it.Status == "" {
			return it.EventID
		}
	}
	return first
}

// addHoldPrice sets a hold's price from what the log has, and the items of a bundle.
func addHoldPrice(ctx context.Context, h *Hold, ref *catalog.Event, n uint32, seats []uint32, bundle *shard.BundleInfo) error {
	if bundle.Number == 0 {
		s, err := billing.OfHold(ctx, ref, n, seats)
		if s.Bill != nil {
			h.Amount = s.Amount
			h.parts.known = &s.Price
		}
		return err
	}
	parts, err := records.Parts(ctx, ref, new(bundle.AsSold()))
	if err != nil {
		return err
	}
	h.Items = convert(parts, holdItem)
	for _, p := range parts {
		if h.Status == HoldHeld && p.Event.ID != ref.ID {
			addHoldWarnings(h, p.Event, h.ServerTime.UnixMilli(), h.ExpiresAt.UnixMilli())
		}
	}
	h.Amount, h.parts.known, _, err = billing.OfParts(ctx, parts)
	if errors.Is(err, ErrUnknownHold) {
		return nil // a part that ended long ago has no seats any more
	}
	return err
}

func holdItem(p records.Part) HoldItem {
	it := HoldItem{EventID: p.Event.ID, FencingToken: p.Token, Version: p.Version}
	it.SeatIDs, it.Areas = placesOf(p.Event, p.Seats)
	return it
}

// setHold sets the fields that follow from the hold's record. It leaves HoldID, the payment and the price to the caller, and
// SeatIDs if the caller has set them. now is the log time of the response, in unix ms.
func setHold(h *Hold, ref *catalog.Event, info *inventory.HoldInfo, token, version uint64, now int64) {
	if h.SeatIDs == nil {
		h.SeatIDs, h.Areas = placesOf(ref, info.Seats)
	}
	h.EventID = ref.ID
	h.HolderID = info.Holder
	h.Status = holdStatus[info.State]
	h.FencingToken = token
	h.Version = version
	h.HeldAt, h.ServerTime = unixMilli(info.HeldAt), unixMilli(now)
	if info.State == inventory.HoldBooked {
		h.BookingID = ref.BookingID(info.Booking)
	} else {
		h.ExpiresAt = unixMilli(info.Expires)
	}
	if info.Lease {
		h.Mode = ModeLease
	}
}

// setExtendable sets ExtendableUntil from a limit as shard.State.ExtendableUntil returns it, and the hold's expiry in unix ms.
func (h *Hold) setExtendable(limit, expires int64) {
	if limit != math.MaxInt64 {
		h.ExtendableUntil = unixMilli(max(limit, expires))
	}
}

// addHoldWarnings warns if the hold outlasts one of its events. Times are in unix ms. A usual claim pays only for the comparison.
func addHoldWarnings(h *Hold, ref *catalog.Event, now, expires int64) {
	if inventory.IsLong(expires - now) {
		h.Warnings = append(h.Warnings, ref.Settings.HoldWarnings(ref.ID, now, expires)...)
	}
}

var holdStatus = [...]HoldStatus{
	inventory.HoldHeld: HoldHeld, inventory.HoldBooked: HoldBooked, inventory.HoldReleased: HoldReleased, inventory.HoldExpired: HoldExpired,
}

// addHoldPayment adds the latest checkout to a hold.
func addHoldPayment(h *Hold, ref *catalog.Event, c *shard.CheckoutInfo) {
	if h.Status == HoldHeld && c.State == shard.CheckoutPaying {
		h.Status = HoldPaying
	}
	p := &HoldPayment{Status: holdPaymentStatus(c), Method: c.Method, Reason: saga.Reason(c), Late: c.Late, Amount: billing.Money(c.Amount, c.Currency)}
	if p.Status == HoldPaymentDeclined {
		p.DeclineCode = payment.DeclineCode(p.Reason)
	}
	if c.Booking != 0 {
		p.BookingID = ref.BookingID(c.Booking)
	}
	h.Payment = p
}

// holdPaymentStatus converts a checkout's state to the status in Hold.Payment. If a booking was made, it is
// succeeded: refunds after a cancellation show only in the booking.
func holdPaymentStatus(c *shard.CheckoutInfo) HoldPaymentStatus {
	switch c.State {
	case shard.CheckoutPaying:
		return HoldPaymentPending
	case shard.CheckoutLapsed:
		return HoldPaymentLate
	case shard.CheckoutDeclined:
		return HoldPaymentDeclined
	case shard.CheckoutFailed:
		if saga.KeptHold(c) {
			return HoldPaymentDeclined
		}
		return HoldPaymentFailed
	case shard.CheckoutUncollected:
		return HoldPaymentReturned
	}
	switch {
	case c.Booking != 0:
		return HoldPaymentSucceeded
	case c.State == shard.CheckoutUnwinding:
		return HoldPaymentReturning
	}
	return HoldPaymentReturned
}

// HoldQuery selects a holder's active holds.
type HoldQuery struct {
	HolderID string
	EventID  string // empty: of all events
	After    string // HoldPage.Next of the previous page of the same query
	Limit    int    // 1…1000; 0 means 100

	Scope *access.Identity // list only what this caller may see; see InScope
}

// HoldPage is one page of holds, by event, oldest first.
type HoldPage struct {
	Items []Hold `json:"items"`
	Next  string `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing, because a group has halted: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// Holds lists a holder's active holds, including those being paid for. A multi-event hold is in the list of each event,
// and once in the list of all events. There is no index by holder: the list of all events scans all holds, a few at a
// time. Errors: ErrUnknownEvent, *InvalidError, read errors.
func (eng *Engine) Holds(ctx context.Context, q HoldQuery) (_ HoldPage, err error) {
	e := instanceOf(eng)
	q.HolderID, err = input.Holder(q.HolderID)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit), err); err != nil {
		return HoldPage{}, err
	}
	ctx = replicas.OneRead(ctx)
	page, err := records.Holds(ctx, e.catalog, records.HoldQuery(q), func(r records.Ref) (Hold, bool, error) {
		h, _, err := readHold(ctx, r.Event, r.Number)
		if errors.Is(err, ErrUnknownHold) {
			return h, false, nil
		}
		active := h.Status == HoldHeld || h.Status == HoldPaying // it may have ended since the scan
		return h, active && InScope(q.Scope, h.HolderID, h.EventID, h.Items), err
	})
	if err != nil {
		return HoldPage{}, err
	}
	return HoldPage(page), nil
}
