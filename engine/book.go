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

// Book does not talk to the payment provider itself. It writes a checkout to the log, and then waits while the group's leader takes the
// checkout through its steps. Only a payment that the caller has taken itself needs no steps: its one command also books the hold.

// Book pays for a hold and turns it into a booking. The checkout enters the log before the provider gets a request, and
// the group's leader executes it in this order: authorize the payment, book the seats, capture the payment. A payment
// is captured only for booked seats. During the checkout, the hold is extended by up to Config.PaymentGrace, but
// not beyond Hold.ExtendableUntil unless it is an offer or a long hold.
//
// A caller with a buyer's token must give the order details that the Checkout of each of the hold's events requires.
// The booking of a renewal gets the subscriber's name, address and language, unless the request has others.
//
// A payment that the caller has taken itself is identified by its method and its [Receipt]'s reference. If it has already bought the hold,
// Book returns that booking, however old it is, and whatever the request's idempotency key and order details are.
//
// Errors: *PaymentDeclinedError (the hold is then released, unless the event has KeepAfterDecline); *PaymentFailedError
// (the hold stays held, and can be paid by another method or with the correct amount); *PaymentPendingError if the
// buyer must do something, ctx has ended, or the provider has not responded within 10 s (the checkout continues, see HoldByID);
// ErrPaymentOpen if another payment of the hold is in flight; ErrHoldExpired, ErrHoldReleased, ErrStaleFencingToken,
// ErrTokenRequired (for a lease), *AlreadyBookedError, ErrUnknownHold, *InvalidError, idempotency errors, and consensus
// errors. See ErrRemembered for payments that the caller has taken itself.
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

// beginBooking checks a request, and hands its command to with, which may be nil.
func (e *instance) beginBooking(ctx context.Context, with *replicas.Together, r BookRequest) *attempt {
	a := &attempt{e: e, r: r}
	a.r.PaymentOptions, a.failure = e.paymentOptions(ctx, r.PaymentMethod, r.PaymentOptions, r.Receipt)
	if a.failure == nil {
		a.failure = a.buildCommand(ctx)
	}
	if a.failure != nil {
		return a
	}

	// Check the hold on this node's replica, where a retry may also find its first result.
	a.rejection = a.checkHold(ctx)
	if a.rejection == nil && !a.stored.Replayed {
		a.proposal = a.request.Begin(ctx, with, a.command(ctx))
	}
	return a
}

// finish waits for the attempt's outcome, and returns the result of Book.
func (a *attempt) finish(ctx context.Context) (Booking, error) {
	b, err := a.outcome(ctx)

	// A rejected request may be the retry of a request that has booked the hold. A closed engine or a nil context cannot check that.
	if replicas.IsRejection(err) && a.e.check(ctx) == nil {
		return a.e.bookedBefore(ctx, &a.r, err)
	}
	return b, err
}

// outcome returns the result of a request that is new, or is a retry with its idempotency key.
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
		// The caller left before the log had a result.
		return Booking{}, pendingError(&checkout.Pending{Cause: ctx.Err()})
	case err != nil:
		return a.rejected(ctx, err)
	case res.Replayed && res.Checkout == 0:
		// The result names no open checkout, so the checkout of an earlier attempt has ended already.
		return a.respond(ctx, &res)
	case res.Checkout == shard.CheckoutCaptured:
		a.e.payments.CountConfirmed()
		return a.respond(ctx, &res)
	}

	// The checkout is in progress, and the result's Number identifies it.
	return a.awaitOutcome(ctx, res.Number)
}

// attempt is one call of Book. Unlike other writes it does not use commit, because its result comes from the payment provider, and
// not from its command.
type attempt struct {
	e   *instance
	r   BookRequest    // with the Receipt converted to PaymentOptions
	ref *catalog.Event // the hold's event, or its first event

	// These fields are built from the request.
	cmd     shard.Pay       // the command that starts the checkout
	order   boxoffice.Order // the buyer's details, which are stored with the booking
	request txn.Request     // the idempotency key
	keyed   bool            // the caller gave an idempotency key, so the log may know the request
	invalid error           // why the request is rejected, unless it turns out to be a retry

	// These fields hold what the attempt has learned from the log.
	stored     shard.Result // the log's earlier result for this request, if its Replayed is set
	multiEvent bool         // the hold spans several events
	subscriber string       // for the renewal of a season ticket, the holder whose earlier details have completed the order

	// beginBooking leaves one of these to finish, unless it has found a stored result.
	failure   error // the request cannot be turned into a command
	rejection error // why checkHold has failed
	proposal  replicas.Proposal
}

// checkHold looks up the result of a retry. For a new request, it rejects a hold that has ended, completes and checks the order, and
// sets the amount to pay. It catches up with the leader before it returns a rejection that may be due to an outdated replica.
func (a *attempt) checkHold(ctx context.Context) error {
	return a.e.replicas.RetryAfterCatchUp(ctx, a.ref.Group, func() error {
		// Read the stored result, or else the hold.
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
			if info.Lease && a.cmd.Token == 0 { // A lease is a hold that can be used only with its fencing token.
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

		// The renewal of a season ticket takes the buyer's details from last season's booking.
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

// replay writes the log's stored result for this request to out, and returns false if there is none. The hash of an idempotency key
// includes the caller's name. If an earlier attempt was sent without an API key, its result is therefore stored under another hash,
// request.Former. KnownKey picks the hash that the log has, and the command then uses that hash.
func (a *attempt) replay(s *shard.State, now int64, out *shard.Result) bool {
	a.cmd.Key = s.KnownKey(now, a.ref.No, a.cmd.Key, a.request.Former)
	return s.Replay(now, a.ref.No, &a.cmd.Key, out)
}

// command returns the command that begins the checkout. Its idempotency key makes all retries one checkout.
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

// addSubscriber completes the order of a renewal with the subscriber's details from last season's booking, and returns holder if it has
// done so. It reads that booking from a current replica, because a lagging replica may still have personal data that was erased.
//
// The data may still be erased between that read and the payment. The log detects that, since the command names the subscriber.
func addSubscriber(ctx context.Context, ref *catalog.Event, hold uint32, holder string, order *boxoffice.Order) (copiedFrom string, _ error) {
	if group.IsPseudonym(holder) {
		return "", nil
	}

	// Find last season's booking. from stays nil if the hold is no renewal.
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

	// Complete fills in the name, address and language that the order lacks. It returns false if the person was erased, or if the
	// order has another address.
	if person.Complete(order) {
		return holder, nil
	}
	return "", nil
}
