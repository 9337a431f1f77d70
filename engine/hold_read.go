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
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// Only the first part of a bundle has a public id. A bundle is open until its home has committed it. Holds, bookings and bundles
// are numbered from 1.

// HoldByID returns a hold. An ended hold can be read for 24 hours of log time. If a waiting room has offered the hold to
// the calling buyer, reading it accepts the offer: see AcceptHold. Errors: ErrUnknownHold, read errors.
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

func readHold(ctx context.Context, ref *catalog.Event, n uint32) (Hold, []uint32, error) {
	return readHoldAfter(ctx, ref, n, nil)
}

// readHoldAfter returns hold n, and its seat codes, as they were just after the command whose result is res, so that a retry gets
// the same response, apart from its status. With a nil res, it returns the current state.
func readHoldAfter(ctx context.Context, ref *catalog.Event, n uint32, res *shard.Result) (h Hold, seats []uint32, err error) {
	var layout records.Layout
	var replacement shard.Part
	isSpan := false
	buyer := limitsCaller(ctx)
	err = txn.Read(ctx, ref, func(v txn.View) error {
		state := v.Seats()
		event := v.Inventory()

		info, found, shown := records.OfHold(v, n)
		layout = found
		if !shown || records.HidesHold(identityFrom(ctx), v, n) {
			return ErrUnknownHold
		}

		if late := v.Office.ConfirmedLate(v.No, n); late != 0 {
			info.State = inventory.HoldBooked
			info.Booking = late
		}
		paid, hasCheckout := checkoutOfHold(v, n, &info)
		// If the hold has paid for moving a booking to other seats, report that booking.
		if moved := state.PaidFor(v.No, paid.Booking); moved != 0 {
			info.Booking = moved
			paid.Booking = moved
		}

		record, _ := event.Hold(n)
		h = Hold{HoldID: v.HoldID(n), Renewal: info.Renewal, offer: record.Offer()}
		seats = info.Seats
		if share := v.Office.PriceTerms(v.No, n).Package; share != nil {
			h.Package = share.Name
			isSpan = share.IsSpan()
		}
		setHold(&h, v.Event, &info, event.Token(n), event.Version(), v.Now)
		if hasCheckout {
			addHoldPayment(&h, v.Event, &paid)
		}

		if res != nil {
			h.rewindTo(res)
		} else if info.State == inventory.HoldReleased {
			replacement.Event, replacement.Hold = v.Office.ReplacementOf(v.No, n)
		}
		if h.Status == HoldHeld {
			h.setExtendable(state.ExtendableUntil(v.No, n, buyer), h.ExpiresAt.UnixMilli())
			addHoldWarnings(&h, v.Event, h.ServerTime.UnixMilli(), h.ExpiresAt.UnixMilli())
		}
		return nil
	})
	if err != nil {
		return Hold{}, nil, err
	}

	// The replacement and the price may involve other events, so they are read outside the lock.
	h.ReplacedBy, err = replacementHoldID(ctx, ref, replacement)
	if err != nil {
		return Hold{}, nil, err
	}
	if err := addHoldParts(ctx, &h, &layout); err != nil {
		return Hold{}, nil, err
	}
	if isSpan {
		h.Through = lastEventOf(h.EventID, h.Items)
	}
	billing.HideVouchers(h.price.known, identityFrom(ctx))
	return h, seats, nil
}

func checkoutOfHold(v txn.View, n uint32, info *inventory.HoldInfo) (_ shard.CheckoutInfo, found bool) {
	paid, found := v.Seats().CheckoutOf(v.No, n)
	if !found && info.State == inventory.HoldBooked {
		return v.Seats().CheckoutOfBooking(v.No, info.Booking), true
	}
	return paid, found
}

func replacementHoldID(ctx context.Context, ref *catalog.Event, replacement shard.Part) (string, error) {
	if replacement.Hold == 0 {
		return "", nil
	}
	event, err := ref.Catalog.ByNumber(ctx, ref.Group, replacement.Event)
	if err != nil {
		return "", err
	}
	return event.HoldID(replacement.Hold), nil
}

// rewindTo keeps the present status, so that a shop does not charge for seats that it has lost.
func (h *Hold) rewindTo(res *shard.Result) {
	h.Payment = nil
	h.ExpiresAt = unixMilli(res.Expires)
	h.ServerTime = unixMilli(res.Now)
	h.Version = res.Version
}

// lastEventOf returns the last night of a span that has not been cancelled or exchanged, or else first.
func lastEventOf(first string, items []HoldItem) string {
	for _, it := range slices.Backward(items) {
		if it.Status == "" {
			return it.EventID
		}
	}
	return first
}

// addHoldParts sets a hold's price and, if it has several events, its items and their warnings.
func addHoldParts(ctx context.Context, h *Hold, layout *records.Layout) error {
	var buf [1]records.Part
	parts, err := records.Parts(ctx, layout, buf[:0])
	if err != nil {
		return err
	}
	if len(parts) > 1 {
		h.Items = convert(parts, holdItem)
		h.Counts = totalCounts(h.Items)
	}
	if h.Status == HoldHeld {
		for _, p := range parts[1:] {
			addHoldWarnings(h, p.Event, h.ServerTime.UnixMilli(), h.ExpiresAt.UnixMilli())
		}
	}
	h.Amount, h.price.known, _, err = billing.OfParts(ctx, parts)
	if errors.Is(err, ErrUnknownHold) {
		return nil // a part that ended long ago has no seats any more
	}
	return err
}

func holdItem(p records.Part) HoldItem {
	it := HoldItem{EventID: p.Event.ID, FencingToken: p.Token, Version: p.Version}
	it.SeatIDs, it.Areas = placesOf(p.Event, p.Seats)
	it.Counts = countsOf(it.EventID, it.Areas)
	return it
}

// setHold sets the fields that follow from the record, but not HoldID, the payment, the price, or SeatIDs if it is set. now is
// log time, in unix ms.
func setHold(h *Hold, ref *catalog.Event, info *inventory.HoldInfo, token, version uint64, now int64) {
	if h.SeatIDs == nil {
		h.SeatIDs, h.Areas = placesOf(ref, info.Seats)
	}
	h.EventID = ref.ID
	h.Counts = countsOf(ref.ID, h.Areas)
	h.HolderID = info.Holder
	h.Status = holdStatus[info.State]
	h.FencingToken = token
	h.Version = version
	h.HeldAt = unixMilli(info.HeldAt)
	h.ServerTime = unixMilli(now)
	if info.State == inventory.HoldBooked {
		h.BookingID = ref.BookingID(info.Booking)
	} else {
		h.ExpiresAt = unixMilli(info.Expires)
	}
	if info.Lease {
		h.Mode = ModeLease
	}
}

// setExtendable takes times in unix ms. math.MaxInt64 means no limit.
func (h *Hold) setExtendable(limit, expires int64) {
	if limit != math.MaxInt64 {
		h.ExtendableUntil = unixMilli(max(limit, expires))
	}
}

// addHoldWarnings warns if a long hold outlasts the event. Times are in unix ms.
func addHoldWarnings(h *Hold, ref *catalog.Event, now, expires int64) {
	if inventory.IsLong(expires - now) {
		h.Warnings = append(h.Warnings, ref.Settings.HoldWarnings(ref.ID, now, expires)...)
	}
}

var holdStatus = [...]HoldStatus{
	inventory.HoldHeld: HoldHeld, inventory.HoldBooked: HoldBooked, inventory.HoldReleased: HoldReleased, inventory.HoldExpired: HoldExpired,
}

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

// holdPaymentStatus reports success once there is a booking: later refunds show only in the booking. A decline that keeps the
// hold is stored as a failed checkout.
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

func addRenewalHold(ctx context.Context, item *renewal.Item, ref *catalog.Event, stored *boxoffice.Renewal) (err error) {
	seats, areas := placesOf(ref, stored.Seats)
	item.EventID = ref.ID
	item.SeatIDs = append(item.SeatIDs, seats...)
	for _, a := range areas {
		item.Areas = append(item.Areas, renewal.Area{AreaID: a.AreaID, Quantity: a.Quantity})
	}
	if stored.Booking != 0 {
		item.BookingID = ref.BookingID(stored.Booking)
	} else if item.Status == renewal.Held {
		var hold Hold
		hold, _, err = readHold(ctx, ref, stored.Hold)
		item.HoldID, item.ExpiresAt = hold.HoldID, hold.ExpiresAt
		if hold.Amount.Currency != "" {
			item.Amount = &hold.Amount
		}
	}
	return err
}

// Holds lists a holder's active holds, including those being paid for. A multi-event hold is in the list of each event,
// and once in the list of all events. Errors: ErrUnknownEvent, *InvalidError, read errors.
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
	// Incomplete means that items may be missing: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// findHold returns a hold's event and number. If the hold is a pending offer to the calling buyer, findHold accepts it, unless it
// has ended. invalid are the request's validation errors, of which the first non-nil one is returned.
func (e *instance) findHold(ctx context.Context, holdID string, invalid ...error) (ref *catalog.Event, n uint32, offered bool, err error) {
	ref, n, err = e.find(ctx, catalog.HoldID(holdID), invalid...)
	if err != nil {
		return ref, n, false, err
	}

	caller := identityFrom(ctx)
	if caller == nil || caller.Holder == "" || !caller.Reaches(ref.ID) { // another organizer may have a holder of the same name
		return ref, n, false, nil
	}

	ref, pending, err := pendingOffer(ctx, ref, n)
	if err != nil || pending.Number == 0 {
		return ref, n, false, err
	}

	room, err := e.events.Room(ctx, ref)
	if err != nil || pending.Holder != string(group.PendingHolder(room.EntrantID(caller.Holder))) {
		return ref, n, false, err
	}

	if pending.State == inventory.HoldHeld && !serving.PutOffAccepting(ctx, holdID) {
		err = acceptHold(ctx, ref, n, caller.Holder)
	}
	if errors.Is(err, ErrHoldExpired) || errors.Is(err, ErrHoldReleased) { // it has ended since it was read
		err = nil
	}
	return ref, n, true, err
}
