package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// Book pays for a hold and turns it into a booking. The checkout enters the log first, and the group's leader then authorizes the
// payment, books the seats, and captures the payment. A payment is captured only for booked seats. During the checkout, the hold
// is extended by up to Config.PaymentGrace, but not beyond Hold.ExtendableUntil unless it is an offer or a long hold.
//
// A caller with a buyer's token must give the order details that the Checkout of each of the hold's events requires. The booking
// of a renewal gets the subscriber's name, address and language, unless the request has others.
//
// A payment that the caller has taken itself is identified by its method and its [Receipt]'s reference. If it has already bought
// the hold, Book returns that booking, however old it is, and whatever the request's idempotency key and order details are.
//
// Errors: *PaymentDeclinedError (the hold is then released, unless the event has KeepAfterDecline); *PaymentFailedError (the hold
// stays held, and can be paid by another method or with the correct amount); *PaymentPendingError if the buyer must do something,
// ctx has ended, or the provider has not responded within 10 s (the checkout continues, see HoldByID); ErrPaymentOpen if another
// payment of the hold is in flight; ErrHoldExpired, ErrHoldReleased, ErrStaleFencingToken, ErrTokenRequired (for a lease),
// *AlreadyBookedError, ErrUnknownHold, *InvalidError, idempotency errors, and consensus errors. See ErrRemembered for payments
// that the caller has taken itself.
func (eng *Engine) Book(ctx context.Context, r BookRequest) (Booking, error) {
	return instanceOf(eng).beginBooking(ctx, nil, r).finish(ctx)
}

// bookingsTogether implements serving.Bookings.
type bookingsTogether struct {
	e *instance
	replicas.Together
}

func (b *bookingsTogether) Begin(ctx context.Context, r BookRequest) (<-chan struct{}, func() (Booking, error)) {
	a := b.e.beginBooking(ctx, &b.Together, r)
	return a.proposal.Decided(), func() (Booking, error) { return a.finish(ctx) }
}

// BookRequest pays for a hold and turns it into a booking.
type BookRequest struct {
	HoldID         string
	FencingToken   uint64            // 0: not checked, unless the hold is a lease
	FencingTokens  map[string]uint64 // for a multi-event hold, by event id, in place of FencingToken
	PaymentMethod  string            // a key of Config.Payments, e.g. "sandbox"
	PaymentOptions json.RawMessage   // the whole payment object of the API, with the provider's own fields
	Receipt        Receipt           // for a payment that the caller has taken itself, in place of PaymentOptions
	Seller         string            // who sells, such as a till. Empty: the name of the caller's key
	IdempotencyKey string
	OrderDetails   // stored with the booking
}

// beginBooking hands the request's command to with, which may be nil.
func (e *instance) beginBooking(ctx context.Context, with *replicas.Together, r BookRequest) *attempt {
	a := &attempt{e: e, r: r}
	a.r.PaymentOptions, a.failure = e.paymentOptions(ctx, r.PaymentMethod, r.PaymentOptions, r.Receipt)
	if a.failure == nil {
		a.failure = a.buildCommand(ctx)
	}
	if a.failure != nil {
		return a
	}

	a.rejection = a.checkHold(ctx)
	if a.rejection == nil && !a.stored.Replayed {
		a.proposal = a.request.Begin(ctx, with, a.command(ctx))
	}
	return a
}

func (a *attempt) finish(ctx context.Context) (Booking, error) {
	b, err := a.outcome(ctx)

	// A rejected request may be the retry of one that has booked the hold. A closed engine or a nil context cannot check that.
	if replicas.IsRejection(err) && a.e.check(ctx) == nil {
		return a.e.bookedBefore(ctx, &a.r, err)
	}
	return b, err
}

func (a *attempt) outcome(ctx context.Context) (Booking, error) {
	switch {
	case a.failure != nil:
		return Booking{}, a.failure
	case a.rejection != nil:
		return a.rejected(ctx, a.rejection)
	case a.stored.Replayed:
		return a.respond(ctx, &a.stored)
	}

	res, err := a.proposal.Result(ctx)
	err = cmp.Or(err, res.Err)
	switch {
	case err != nil && OutcomeOf(err) == OutcomeUnknown && ctx.Err() != nil:
		return Booking{}, pendingError(&checkout.Pending{Cause: ctx.Err()})
	case err != nil:
		return a.rejected(ctx, err)
	case res.Replayed && res.Checkout == 0:
		// The checkout of an earlier attempt has ended already.
		return a.respond(ctx, &res)
	case res.Checkout == shard.CheckoutCaptured:
		a.e.payments.CountConfirmed()
		return a.respond(ctx, &res)
	}

	return a.awaitOutcome(ctx, res.Number)
}

// attempt is one call of Book. It does not use commit, because its result comes from the payment provider and not from its
// command. Only a prepaid payment's command also books the hold.
type attempt struct {
	e   *instance
	r   BookRequest
	ref *catalog.Event

	cmd     shard.Pay
	order   boxoffice.Order
	request txn.Request
	keyed   bool  // the caller gave an idempotency key
	invalid error // why the request is rejected, unless it turns out to be a retry

	stored     shard.Result // an earlier result, if its Replayed is set
	multiEvent bool
	subscriber string // the holder whose earlier details have completed a renewal's order

	// beginBooking leaves one of these to finish, unless it has found a stored result.
	failure   error // from building the command
	rejection error // from checkHold
	proposal  replicas.Proposal
}

// checkHold finds the stored result of a retry, or else checks the hold, completes the order and sets the amount. It catches up
// with the leader before it rejects, because the replica may be outdated.
func (a *attempt) checkHold(ctx context.Context) error {
	return a.e.replicas.RetryAfterCatchUp(ctx, a.ref.Group, func() error {
		var info inventory.HoldInfo
		var layout records.Layout
		var spanEvents []uint32
		err := txn.Local(ctx, a.ref, func(v txn.View) error {
			a.stored = shard.Result{}
			a.stored.Replayed = a.keyed && a.replay(v.Seats(), v.Now, &a.stored)
			if a.stored.Replayed {
				return nil
			}
			if err := cmp.Or(a.invalid, v.Seats().CheckUsable(v.Now, v.No, a.cmd.Hold, a.cmd.Token)); err != nil {
				return err
			}
			info, layout, _ = records.OfHold(v, a.cmd.Hold)
			if info.Lease && a.cmd.Token == 0 {
				return ErrTokenRequired
			}
			spanEvents = eventsOfSpan(v, a.cmd.Hold)
			return nil
		})
		if err != nil || a.stored.Replayed {
			return err
		}

		if err := a.e.catalog.CheckUnbroken(ctx, a.ref.Group, spanEvents); err != nil {
			return err
		}

		if info.Renewal {
			subscriber, err := addSubscriber(ctx, a.ref, a.cmd.Hold, info.Holder, &a.order)
			if err != nil {
				return err
			}
			a.subscriber = cmp.Or(subscriber, a.subscriber)
		}

		var buf [1]records.Part
		parts, err := records.Parts(ctx, &layout, buf[:0])
		if err != nil {
			return err
		}
		a.multiEvent = len(parts) > 1
		if err := a.checkOrder(ctx, parts); err != nil {
			return err
		}
		if err := a.setAmount(ctx, parts); err != nil {
			return err
		}
		return a.e.checkCharge(ctx, string(a.cmd.Method), a.cmd.Amount)
	})
}

// replay writes the log's stored result for this request to out, if there is one. A key's hash includes the caller's name, so an
// earlier attempt without an API key is stored under request.Former. The command adopts the hash that the log has.
func (a *attempt) replay(s *shard.State, now int64, out *shard.Result) bool {
	a.cmd.Key = s.KnownKey(now, a.ref.No, a.cmd.Key, a.request.Former)
	return s.Replay(now, a.ref.No, &a.cmd.Key, out)
}

func (a *attempt) command(ctx context.Context) command.Command {
	pay := &boxoffice.PayPrepaid{Pay: a.cmd, Order: a.order, CopiedFrom: a.subscriber}
	switch {
	case a.e.payments.ConfirmAhead(ctx, a.ref, pay):
		return pay
	case a.order.IsZero():
		return &pay.Pay
	}
	return &pay.PayOrder
}

// CancelPayment gives up a hold's payment that waits for the buyer, so that the hold can be paid in another way. It returns before
// the provider has responded: HoldByID then shows a failed payment, or a booking if the buyer has already paid. Without such a
// payment it does nothing. If the payment stays pending, as after a failover, call it again. Errors: ErrUnknownHold, and
// consensus errors.
func (eng *Engine) CancelPayment(ctx context.Context, holdID string) error {
	e := instanceOf(eng)
	ref, hold, err := e.find(ctx, catalog.HoldID(holdID))
	if err != nil {
		return err
	}
	return e.payments.Cancel(ctx, ref, hold)
}

// addSubscriber completes a renewal's order from last season's booking, and returns holder if it has done so. The read is
// linearizable, because a lagging replica may still have personal data that was erased. The log detects an erasure after the
// read, since the command names the subscriber.
func addSubscriber(ctx context.Context, ref *catalog.Event, hold uint32, holder string, order *boxoffice.Order) (copiedFrom string, _ error) {
	if group.IsPseudonym(holder) {
		return "", nil
	}

	from, err := txn.Get(ctx, ref, func(v txn.View) (*boxoffice.Subscription, error) {
		if r := v.Office.RenewalOfHold(v.No, hold); r != nil {
			return new(r.From), nil
		}
		return nil, nil
	})
	if from == nil {
		return "", err
	}
	person, err := renewals.PersonOf(replicas.WithLevel(ctx, replicas.Linearizable), ref.Catalog, *from)
	switch {
	case errors.Is(err, ErrUnknownEvent), errors.Is(err, ErrUnknownBooking): // last season's event was deleted
		return "", nil
	case err != nil:
		return "", err
	}

	if person.Complete(order) {
		return holder, nil
	}
	return "", nil
}
