package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Confirm books a hold at its price, after the caller has taken the money itself. It needs no payment method, and calls no provider,
// then or at a cancellation: the booking's PaymentStatus is PaymentElsewhere. Never let a buyer call it.
//
// Confirm needs no idempotency key. The same hold and reference return the same booking forever, with its current status and places. A
// hold that has expired within the last 24 hours is booked if its places are still free and its holder's limits allow it. The booking
// then has another HoldID.
//
// The result has no tickets, ledger, tax or order details. BookingByID has them.
//
// An error that matches [ErrRemembered] is final: no call with this request has booked the hold, or ever will, so refund the buyer. It
// is also one of *AlreadyBookedError (with another reference), ErrHoldExpired, ErrHoldReleased, ErrUnknownHold, ErrPaymentOpen,
// ErrNotAccepted, ErrTokenRequired and ErrStaleFencingToken, or says that a span has gained an event. After an *InvalidError nothing has
// changed. After any other error, retry.
func (eng *Engine) Confirm(ctx context.Context, r ConfirmRequest) (Booking, error) {
	return instanceOf(eng).beginConfirmation(ctx, nil, &r).finish(ctx)
}

// ConfirmRequest books a hold that the caller has been paid for.
type ConfirmRequest struct {
	HoldID string
	// Reference is the caller's id of the payment or the order, and becomes Booking.PaymentID: 1–64 printable ASCII characters, without
	// leading or trailing spaces. It tells a retry from a second payment for the hold.
	Reference    string
	FencingToken uint64 // 0: not checked, unless the hold is a lease
	Seller       string // as in BookRequest
	OrderDetails        // stored with the booking
}

func (b *bookingsTogether) BeginConfirm(ctx context.Context, r ConfirmRequest) (<-chan struct{}, func() (Booking, error)) {
	c := b.e.beginConfirmation(ctx, &b.Together, &r)
	return c.proposal.Decided(), func() (Booking, error) { return c.finish(ctx) }
}

type confirmation struct {
	e         *instance
	ref       *catalog.Event
	reference string
	cmd       boxoffice.Confirm

	// A hold of one event at plain prices has these, so that the response needs no second read.
	holder string
	seats  []uint32

	err      error
	proposal replicas.Proposal
}

// beginConfirmation hands the request's command to with, which may be nil.
func (e *instance) beginConfirmation(ctx context.Context, with *replicas.Together, r *ConfirmRequest) *confirmation {
	c := &confirmation{e: e, reference: r.Reference}
	if ctx != nil && replicas.LevelOf(ctx) == replicas.Local { // a lagging replica must not call a hold unknown
		ctx = replicas.WithLevel(ctx, replicas.Linearizable)
	}
	c.ref, c.cmd.Hold, c.err = e.find(ctx, catalog.HoldID(r.HoldID), checkReference(r.Reference))
	if c.err == nil {
		c.cmd.Seller, c.err = checkout.Seller(identityFrom(ctx), "seller", r.Seller)
	}
	if c.err != nil {
		return c
	}
	c.cmd.Event = c.ref.No
	c.cmd.Token = r.FencingToken
	c.cmd.Reference = []byte(r.Reference)

	c.err = e.replicas.RetryAfterCatchUp(ctx, c.ref.Group, func() error { return c.prepare(ctx, (*billing.OrderDetails)(&r.OrderDetails)) })
	if c.err == nil {
		c.proposal = (&txn.Request{Event: c.ref}).Begin(ctx, with, &c.cmd)
	}
	return c
}

const maxReference = 64

func checkReference(reference string) error {
	isPrintable := !strings.ContainsFunc(reference, func(r rune) bool { return r < ' ' || r > '~' })
	switch {
	case reference == "":
		return input.Invalid("reference", "is required")
	case len(reference) > maxReference || !isPrintable || strings.TrimSpace(reference) != reference:
		return input.Invalid("reference", "must be 1 to %d printable ASCII characters, without leading or trailing spaces", maxReference)
	}
	return nil
}

// prepare completes the command with the hold's price and order. It rejects only for reasons that last, and leaves all others to the
// log, which stores them.
func (c *confirmation) prepare(ctx context.Context, details *billing.OrderDetails) error {
	hold := c.cmd.Hold
	var layout records.Layout
	var spanEvents []uint32
	var amount Money
	var subscriber string
	var isPlain bool
	err := txn.Local(ctx, c.ref, func(v txn.View) error {
		if v.Office.BookingOfHold(v.No, hold) != 0 {
			return ErrAlreadyBooked
		}
		info, found, shown := records.OfHold(v, hold)
		if !shown {
			return ErrUnknownHold
		}
		layout = found
		if info.Renewal {
			subscriber = info.Holder
		}
		if layout.HasOnePart() {
			amount, isPlain = billing.PlainAmount(v, hold, info.Seats)
		}
		if record, _ := v.Inventory().Hold(hold); isPlain && !record.Pending() {
			c.holder = info.Holder
			c.seats = info.Seats
		} else {
			spanEvents = eventsOfSpan(v, hold)
		}
		return nil
	})
	if err != nil {
		return err
	}

	if !isPlain {
		parts, err := records.Parts(ctx, &layout, nil)
		if err == nil {
			amount, c.cmd.Parts, err = amountToPay(ctx, parts)
		}
		if err == nil {
			err = c.e.catalog.CheckUnbroken(ctx, c.ref.Group, spanEvents)
		}
		c.cmd.Refuse = errors.Is(err, catalog.ErrSpanBroken) || errors.Is(err, ErrUnknownHold) // the latter if a part is forgotten
		if err != nil && !c.cmd.Refuse {
			return err
		}
	}
	c.cmd.Amount = amount.Amount
	copy(c.cmd.Currency[:], amount.Currency)

	if !details.IsZero() {
		c.cmd.Order, err = orderOfHold(ctx, c.ref, hold, *details)
		if err = cmp.Or(err, input.CheckRecipient("email", c.cmd.Order.Email)); err != nil {
			return err
		}
	}
	if subscriber != "" {
		c.cmd.CopiedFrom, err = addSubscriber(ctx, c.ref, hold, subscriber, &c.cmd.Order)
	}
	return err
}

func (c *confirmation) finish(ctx context.Context) (Booking, error) {
	if c.err != nil {
		return c.rejected(ctx, c.err)
	}
	res, err := c.proposal.Result(ctx)
	if err == nil && res.More {
		res, err = c.confirmAnew(ctx)
	}
	if err != nil {
		return Booking{}, err
	}
	if res.Err == nil && c.seats != nil && !res.Late() {
		return c.sold(&res), nil
	}

	// All other responses need this replica to have what the log has decided.
	if err := c.e.replicas.AwaitWrites(ctx, c.ref.Group); err != nil {
		return Booking{}, replicas.MaybeApplied(err)
	}
	switch res.Err {
	case nil:
		return c.read(ctx, res.Number)
	case ErrRemembered:
		return c.rejected(ctx, catalog.ErrSpanBroken)
	}
	return c.rejected(ctx, res.Err)
}

// confirmAnew claims the places of an expired hold over several groups again, and has the log book the new hold, or refuse the old one.
func (c *confirmation) confirmAnew(ctx context.Context) (shard.Result, error) {
	var late shard.Settle
	err := c.e.replaceHold(ctx, c.ref, c.cmd.Hold, "hold "+strconv.Itoa(int(c.cmd.Hold)), &late)
	if replicas.IsRejection(err) { // such as seats that are being decided: the log has not refused the hold
		err = replicas.NotApplied(fmt.Errorf("%w: the expired hold's places cannot be claimed yet: %v", ErrOverloaded, err))
	}
	if err != nil {
		return shard.Result{}, err
	}
	again := c.cmd
	again.Anew = late.Anew
	again.Refuse = late.Anew == 0
	const retryable = true
	return (&txn.Request{Event: c.ref}).Propose(ctx, &again, retryable)
}

// rejected returns the booking of an earlier call with the same reference, or else the error for cause.
func (c *confirmation) rejected(ctx context.Context, cause error) (Booking, error) {
	if c.ref != nil && (errors.Is(cause, ErrAlreadyBooked) || errors.Is(cause, ErrUnknownHold)) {
		const search = true
		switch n, err := findBookingOfHold(ctx, c.ref, c.cmd.Hold, search); {
		case err == nil:
			return c.read(ctx, n)
		case !errors.Is(err, ErrUnknownHold):
			return Booking{}, err
		}
	}
	if c.err == nil || errors.Is(cause, ErrUnknownHold) { // the log's verdict, or one that no later entry can change
		cause = txn.Final(cause)
	}
	return Booking{}, cause
}

// sold returns the response for a hold that the log has just booked as it was read.
func (c *confirmation) sold(res *shard.Result) Booking {
	ref := c.ref
	b := Booking{
		BookingID: ref.BookingID(res.Number), Code: ref.BookingCode(res.Number), HoldID: ref.HoldID(c.cmd.Hold), EventID: ref.ID,
		HolderID: c.holder, PaymentID: c.reference, PaymentMethod: shard.SettledMethod, PaymentStatus: PaymentElsewhere,
		Amount: billing.Money(c.cmd.Amount, c.cmd.Currency), Status: BookingBooked, BookedAt: unixMilli(res.Now),
	}
	b.SeatIDs, b.Areas = placesOf(ref, c.seats)
	b.Counts = countsOf(ref.ID, b.Areas)
	return b
}

// read returns booking n with the fields that sold sets, and those of several events.
func (c *confirmation) read(ctx context.Context, n uint32) (Booking, error) {
	c.e.bundles.TellOfBooking(ctx, c.ref.Group, c.ref.No, n)
	b, err := readBooking(ctx, c.ref, n, txn.AsIs, currentState)
	switch {
	case errors.Is(err, ErrUnknownBooking): // the hold has paid for a change of another booking
		return Booking{}, txn.Final(ErrAlreadyBooked)
	case err != nil:
		return Booking{}, replicas.MaybeApplied(err)
	case b.PaymentID != c.reference:
		return Booking{}, &AlreadyBookedError{BookingID: b.BookingID, remembered: true}
	}
	return Booking{
		BookingID: b.BookingID, Code: b.Code, HoldID: b.HoldID, EventID: b.EventID, SeatIDs: b.SeatIDs, Areas: b.Areas, Counts: b.Counts,
		Items: b.Items, HolderID: b.HolderID, PaymentID: b.PaymentID, PaymentMethod: b.PaymentMethod, PaymentStatus: b.PaymentStatus,
		Amount: b.Amount, Status: b.Status, BookedAt: b.BookedAt, CancelledAt: b.CancelledAt, Package: b.Package, Through: b.Through,
	}, nil
}
