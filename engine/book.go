package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// BookRequest pays for a hold and turns it into a booking.
type BookRequest struct {
	HoldID         string
	FencingToken   uint64            // 0: not checked, unless the hold is a lease
	FencingTokens  map[string]uint64 // for a multi-event hold, by event id, in place of FencingToken
	PaymentMethod  string            // a key of Config.Payments, e.g. "sandbox"
	PaymentOptions json.RawMessage   // the whole payment object of the API, with the provider's own fields
	Seller         string            // who sells, such as a till; only staff may state it. Empty: the name of the caller's key
	IdempotencyKey string
	OrderDetails   // stored with the booking
}

// Book pays for a hold and turns it into a booking. The checkout enters the log before the provider gets a request, and
// the group's leader executes it in this order: authorize the payment, book the seats, capture the payment. A payment
// is captured only for booked seats. During the checkout, the hold is extended by up to Config.PaymentGrace, but
// not beyond Hold.ExtendableUntil unless it is an offer or a long hold.
//
// A caller with a buyer's token must give the order details that the Checkout of each of the hold's events requires.
// The booking of a renewal gets the subscriber's name, address and language, unless the request has others.
//
// A payment that the caller has taken itself is identified by its method and its reference. If it has already bought the hold, Book
// returns that booking, however old it is, and whatever the request's idempotency key and order details are.
//
// Errors: *PaymentDeclinedError (the hold is then released, unless the event has KeepAfterDecline); *PaymentFailedError
// (the hold stays held, and can be paid by another method or with the correct amount); *PaymentPendingError if the
// buyer must do something, or the provider has not responded within 10 s (the checkout continues, see HoldByID);
// ErrPaymentOpen if another payment of the hold is in flight; ErrHoldExpired, ErrHoldReleased, ErrStaleFencingToken,
// ErrTokenRequired (for a lease), *AlreadyBookedError, ErrUnknownHold, *InvalidError, idempotency errors, and consensus
// errors. See ErrRemembered for payments that the caller has taken itself.
func (eng *Engine) Book(ctx context.Context, r BookRequest) (Booking, error) {
	e := instanceOf(eng)
	b, err := e.book(ctx, &r)
	if replicas.IsRejection(err) && e.check(ctx) == nil { // a closed engine or a nil context cannot read
		return e.bookedBefore(ctx, &r, err)
	}
	return b, err
}

// book is Book for a request that is new, or that its idempotency key identifies.
func (e *instance) book(ctx context.Context, r *BookRequest) (Booking, error) {
	a, err := e.newAttempt(ctx, r)
	if err != nil {
		return Booking{}, err
	}
	if err := a.checkHold(ctx); err != nil {
		return a.rejected(ctx, err)
	}
	if a.stored.Replayed {
		return a.respond(ctx, &a.stored)
	}
	res, err := a.propose(ctx)
	switch {
	case err != nil && OutcomeOf(err) == OutcomeUnknown && ctx.Err() != nil:
		return Booking{}, pendingError(&checkout.Pending{Cause: ctx.Err()}) // the caller left before the log had a result
	case err != nil:
		return a.rejected(ctx, err)
	case res.Replayed && res.Checkout == 0:
		return a.respond(ctx, &res)
	}
	return a.awaitOutcome(ctx, res.Number)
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

// attempt is one call of Book. It does not use commit, because its result comes from the payment provider, and not from
// its command.
type attempt struct {
	e       *instance
	ref     *catalog.Event
	cmd     shard.Pay
	request txn.Request
	invalid error        // why the request is rejected, unless it is a retry
	stored  shard.Result // Replayed is set if the log already has the result of this request
	order   boxoffice.Order
	keyed   bool // the caller gave an idempotency key, so the log may know the request
	bundle  bool // the hold spans several events, which the log calls a bundle

	subscriber string // the hold's holder, if addSubscriber has completed the order
}

func (e *instance) newAttempt(ctx context.Context, r *BookRequest) (*attempt, error) {
	ref, hold, _, err := e.findHold(ctx, r.HoldID)
	if err != nil {
		return nil, err
	}
	token, err := fencingToken(ctx, ref, hold, r.FencingToken, r.FencingTokens)
	if err != nil {
		return nil, err
	}
	a := &attempt{e: e, ref: ref, keyed: r.IdempotencyKey != "", cmd: shard.Pay{
		Event: ref.No, Hold: hold, Token: token, Method: []byte(r.PaymentMethod), Options: r.PaymentOptions, Grace: e.cfg.PaymentGrace.Milliseconds(),
	}}
	a.invalid = e.payments.Check(identityFrom(ctx), r.PaymentMethod, r.PaymentOptions)
	if a.invalid != nil && !a.keyed {
		return nil, a.invalid
	}
	a.cmd.Seller, err = e.payments.Seller(identityFrom(ctx), "seller", r.Seller)
	if err != nil {
		return nil, err
	}
	key := idempotencyKey(ctx, "book", r.IdempotencyKey)
	a.request, err = key.Request(ctx, ref, a.invalid == nil && e.TrustsCaller(r.PaymentMethod))
	if err != nil {
		return nil, err
	}
	d := (*billing.OrderDetails)(&r.OrderDetails)
	orderErr := a.setOrder(ctx, d)
	if orderErr != nil { // go on without the attendees' names, so that a retry can still find its first result
		a.order, err = billing.ConvertOrder(ctx, e.catalog, d.WithoutNames(), nil)
		if err != nil {
			return nil, cmp.Or(a.invalid, err)
		}
		a.invalid = cmp.Or(a.invalid, orderErr)
	}
	a.invalid = cmp.Or(a.invalid, input.CheckRecipient("email", a.order.Email))
	if a.keyed {
		a.setFingerprint(&key, r, orderErr == nil)
	} else {
		a.request.Key = key.Random(ref)
	}
	a.cmd.Key = a.request.Key
	return a, nil
}

// setFingerprint completes the idempotency key. resolved is false if the attendees' names could not be matched to seats.
func (a *attempt) setFingerprint(key *txn.Key, r *BookRequest, resolved bool) {
	fields := append(make([]string, 0, 5), r.HoldID, strconv.FormatUint(a.cmd.Token, 10), r.PaymentMethod, string(r.PaymentOptions))
	if r.Seller != "" {
		fields = append(fields, "seller "+r.Seller)
	}
	numbered := fields
	order := a.order
	order.Language = "" // it may come from a header, which a retry over a websocket lacks
	if !order.IsZero() {
		numbered = append(fields, billing.OrderFingerprint(&order))
	}
	if len(r.Names) == 0 {
		key.SetFields(&a.request, numbered...)
		return
	}
	key.SetNumberedFields(&a.request, billing.AppendOrderAsSent(slices.Clip(fields), order, r.Names), numbered, resolved)
}

// setOrder converts the order of the booking that the hold will become.
func (a *attempt) setOrder(ctx context.Context, d *billing.OrderDetails) error {
	if d.IsZero() {
		return nil
	}
	return txn.Confirm(ctx, a.ref, func(ref *catalog.Event) (err error) {
		// A hold's seats never change, so any replica that has the hold will do.
		var info inventory.HoldInfo
		if err := txn.Group(a.e.replicas, ref.Group, func(s *shard.State) { info, _ = s.Event(ref.No).HoldInfo(a.cmd.Hold) }); err != nil {
			return err
		}
		h := Hold{EventID: ref.ID}
		if info.Number != 0 && info.Bundle == 0 {
			h.SeatIDs, h.Areas = placesOf(ref, info.Seats)
		} else if h, _, err = readHold(ctx, ref, a.cmd.Hold); err != nil {
			return err
		}
		a.order, err = billing.ConvertOrder(ctx, a.e.catalog, d, seatsToName(HoldItem{EventID: h.EventID, SeatIDs: h.SeatIDs, Areas: h.Areas}, h.Items))
		return err
	})
}

// checkHold looks up the result of a retry, rejects a hold that has ended, and sets the amount to pay.
func (a *attempt) checkHold(ctx context.Context) error {
	return a.e.replicas.RetryAfterCatchUp(ctx, a.ref.Group, func() error {
		var info inventory.HoldInfo
		var bundle shard.BundleInfo
		err := txn.Local(ctx, a.ref, func(v txn.View) error {
			a.stored = shard.Result{}
			a.stored.Replayed = a.keyed && a.replay(v.Seats(), v.Now, &a.stored)
			if a.stored.Replayed {
				return nil
			}
			if err := cmp.Or(a.invalid, v.Seats().CheckUsable(v.Now, v.No, a.cmd.Hold, a.cmd.Token)); err != nil {
				return err
			}
			info, _ = v.Inventory().HoldInfo(a.cmd.Hold)
			if info.Lease && a.cmd.Token == 0 {
				return ErrTokenRequired
			}
			bundle, _ = v.Seats().Bundle(info.Bundle)
			return nil
		})
		if err != nil || a.stored.Replayed {
			return err
		}
		if info.Renewal {
			if err := a.addSubscriber(ctx, info.Holder); err != nil {
				return err
			}
		}
		if err := a.checkOrder(ctx, info.Seats, &bundle); err != nil {
			return err
		}
		return a.setAmount(ctx, info.Seats, &bundle)
	})
}

// checkOrder rejects a buyer's order that lacks something which the checkout of one of its events requires.
func (a *attempt) checkOrder(ctx context.Context, seats []uint32, bundle *shard.BundleInfo) (err error) {
	if buyerOf(identityFrom(ctx)) == "" {
		return nil
	}
	parts := []records.Part{{Event: a.ref, Seats: seats}}
	if len(bundle.Parts) > 0 {
		parts, err = records.Parts(ctx, a.ref, bundle)
	}
	if len(parts) > 1 {
		err = txn.Local(ctx, a.ref, func(v txn.View) error {
			if v.Office.PriceTerms(v.No, a.cmd.Hold).Package != nil { // it is one purchase, with the checkout of its first night
				parts = parts[:1]
			}
			return nil
		})
	}
	for i := 0; i < len(parts) && err == nil; i++ {
		// The buyer may have accepted terms that are newer than this replica's.
		err = txn.Confirm(ctx, parts[i].Event, func(ref *catalog.Event) error { return billing.CheckAsked(&a.order, ref, i, parts[i].Seats) })
	}
	return err
}

func (a *attempt) setAmount(ctx context.Context, seats []uint32, bundle *shard.BundleInfo) (err error) {
	var amount Money
	a.bundle = len(bundle.Parts) > 0
	if a.bundle {
		var parts []records.Part
		parts, err = records.Parts(ctx, a.ref, bundle)
		if err == nil {
			amount, _, a.cmd.Parts, err = billing.OfParts(ctx, parts)
		}
	} else {
		var s billing.Sale
		s, err = billing.OfHold(ctx, a.ref, a.cmd.Hold, seats)
		if s.Bill != nil {
			amount = s.Amount
		}
	}
	a.cmd.Amount = amount.Amount
	a.cmd.Currency = [3]byte{}
	copy(a.cmd.Currency[:], amount.Currency)
	return err
}

// replay writes the log's result for this request to out, and returns false if there is none. If the request was made before
// without an API key, the command takes over that attempt's idempotency key: see txn.Key.Hash.
func (a *attempt) replay(s *shard.State, now int64, out *shard.Result) bool {
	a.cmd.Key = s.KnownKey(now, a.ref.No, a.cmd.Key, a.request.Former)
	return s.Replay(now, a.ref.No, &a.cmd.Key, out)
}

// rejected responds to an attempt that has failed. If this same request is being paid, it keeps waiting: a late payment may
// buy the seats even if the hold has expired.
func (a *attempt) rejected(ctx context.Context, cause error) (_ Booking, err error) {
	a.stored, err = a.request.Reject(ctx, cause)
	switch {
	case err != nil:
		return Booking{}, err
	case a.stored.Checkout != 0:
		return a.awaitOutcome(ctx, a.stored.Number)
	}
	return a.respond(ctx, &a.stored)
}

// propose writes the checkout to the log. The key makes retries one checkout.
func (a *attempt) propose(ctx context.Context) (shard.Result, error) {
	if !a.order.IsZero() { // needs no txn.Request.Former: orders were introduced after API keys
		return a.e.replicas.Commit(ctx, a.ref.Group, &boxoffice.PayOrder{Pay: a.cmd, Order: a.order, CopiedFrom: a.subscriber})
	}
	res, err := a.request.Propose(ctx, new(a.cmd), true)
	return res, cmp.Or(err, res.Err)
}

// awaitOutcome waits until this node's replica has the outcome of a checkout.
func (a *attempt) awaitOutcome(ctx context.Context, number uint32) (Booking, error) {
	u, pending := a.e.payments.Await(ctx, a.ref, number, nil)
	switch c := &u.Info; {
	case pending != nil:
		return Booking{}, pendingError(pending)
	case c.State == shard.CheckoutDeclined, c.State == shard.CheckoutUncollected:
		a.tellOtherGroups(ctx)
		fallthrough
	case c.State == shard.CheckoutFailed:
		return Booking{}, paymentError(c)
	}
	return a.respondToEnd(ctx, u.Info.Booking)
}

// pendingError is the error of a call that returns while the checkout continues.
func pendingError(p *checkout.Pending) error {
	err := error(&PaymentPendingError{Next: p.Next})
	if p.Cause != nil {
		err = fmt.Errorf("%w: %w", err, p.Cause)
	}
	return replicas.MaybeApplied(err)
}

// paymentError returns why a checkout has ended without a booking.
func paymentError(c *shard.CheckoutInfo) error {
	if c.State == shard.CheckoutDeclined || c.State == shard.CheckoutUncollected {
		return declined(c.Reason, false)
	}
	return paymentFailed(c)
}

// tellOtherGroups tells the other groups of a bundle about its end before the caller gets the response.
func (a *attempt) tellOtherGroups(ctx context.Context) {
	if a.bundle || a.stored.Replayed {
		a.e.bundles.TellOfHold(ctx, a.ref.Group, a.ref.No, a.cmd.Hold)
	}
}

// paymentFailed is paymentError for a checkout that has left its hold held.
func paymentFailed(c *shard.CheckoutInfo) error {
	if saga.KeptHold(c) {
		return declined(saga.Reason(c), true)
	}
	return &PaymentFailedError{Reason: saga.Reason(c), Amount: saga.WrongAmount(c)}
}

func declined(reason string, stillHeld bool) error {
	return &PaymentDeclinedError{Reason: cmp.Or(reason, "the payment was declined"), StillHeld: stillHeld}
}

// respondToEnd returns the booking of a checkout that has ended or, without one, the error for the hold's state.
func (a *attempt) respondToEnd(ctx context.Context, booking uint32) (Booking, error) {
	var res shard.Result
	now := a.e.replicas.Reader(a.ref.Group).Now()
	// Not txn.Local, which may fail while it loads new settings: the error would not say that the seats are booked.
	if err := txn.Group(a.e.replicas, a.ref.Group, func(s *shard.State) {
		if a.replay(s, now, &res) {
			return
		}
		ev := s.Event(a.ref.No)
		hold, _ := ev.HoldInfo(a.cmd.Hold)
		res = shard.Result{Outcome: inventory.Outcome{Version: ev.Version()}}
		switch {
		case booking != 0 || hold.State == inventory.HoldBooked:
			res.Number = cmp.Or(booking, hold.Booking)
		case hold.State == inventory.HoldReleased:
			res.Err = ErrHoldReleased
		case hold.State == inventory.HoldHeld: // the payment failed; money that arrived all the same is refunded
			paid, _ := s.CheckoutOf(a.ref.No, a.cmd.Hold)
			res.Err = paymentFailed(&paid)
		default:
			res.Err = ErrHoldExpired
		}
	}); err != nil {
		return Booking{}, err
	}
	return a.respond(ctx, &res)
}

// respond converts the log's result to the caller's response.
func (a *attempt) respond(ctx context.Context, res *shard.Result) (Booking, error) {
	if res.Err == ErrRemembered {
		return a.rejected(ctx, res.Err)
	} else if res.Err != nil {
		return Booking{}, res.Err
	}
	if res.Declined() {
		a.tellOtherGroups(ctx)
		return Booking{}, declined(a.declineReason(), false)
	}
	if a.bundle || a.stored.Replayed {
		a.e.bundles.TellOfBooking(ctx, a.ref.Group, a.ref.No, res.Number) // after a late payment this booking may belong to another hold than the one that was paid
	}
	if err := a.e.replicas.AwaitWrites(ctx, a.ref.Group); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	b, err := readBooking(ctx, a.ref, res.Number, txn.Fresh, true)
	if err != nil {
		return Booking{}, replicas.Applied(err)
	}
	// Later changes are left out, so that a retry gets the same response. Only seats that were
	// cancelled individually are missing.
	b.Status = BookingBooked
	b.CancelledAt = nil
	b.Version = res.Version
	b.PaymentStatus = PaymentAuthorized
	return b, nil
}

// declineReason returns the provider's reason for a decline; empty if the checkout's record is gone.
func (a *attempt) declineReason() (reason string) {
	_ = txn.Group(a.e.replicas, a.ref.Group, func(s *shard.State) { // a replica that has stopped has no reason either
		if c, _ := s.CheckoutOf(a.ref.No, a.cmd.Hold); c.State == shard.CheckoutDeclined {
			reason = c.Reason
		}
	})
	return reason
}
