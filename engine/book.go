package engine

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guard"
	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	// paymentWait is how long Book waits for the provider before it returns a *PaymentPendingError. The
	// checkout continues.
	paymentWait = 10 * time.Second
	// buyerWait is when Book, on a node that does not execute the checkout, first asks what the provider
	// wants the buyer to do. It asks again each time it has waited twice as long.
	buyerWait = time.Second
)

// Book pays for a hold and turns it into a booking. The checkout enters the log before the provider gets a
// request, and the group's leader executes it in this order: authorize the payment, book the seats, capture
// the money. Money is captured only for booked seats. During the checkout the hold lasts until
// Config.PaymentGrace after its own end.
//
// Errors: *PaymentDeclinedError (the hold is then released, unless the event has KeepAfterDecline); *PaymentFailedError (the hold stays held, and
// can be paid in another way or with the right amount); *PaymentPendingError if the buyer must do
// something, or the provider has not answered within 10 s (the checkout continues, see HoldByID);
// ErrPaymentOpen if another payment of the hold is under way; ErrHoldExpired, ErrHoldReleased,
// ErrStaleFencingToken, ErrTokenRequired (for a lease), ErrAlreadyBooked, ErrUnknownHold, *InvalidError,
// those of idempotency keys, and those of consensus.
func (e *Engine) Book(ctx context.Context, r BookRequest) (Booking, error) {
	if err := e.check(ctx); err != nil {
		return Booking{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Hold, r.HoldID, ErrUnknownHold)
	if err != nil {
		return Booking{}, err
	}
	if err := e.checkTokens(ctx, ref, n, &r.FencingToken, r.FencingTokens); err != nil {
		return Booking{}, err
	}
	a, err := e.newAttempt(ctx, ref, n, &r)
	if err != nil {
		return Booking{}, err
	}
	if err := a.checkHold(ctx); err != nil {
		return a.answerRefusal(ctx, err)
	}
	if a.stored.Replayed {
		return a.answer(ctx, &a.stored)
	}
	if err := a.awaitVersion(ctx); err != nil {
		return Booking{}, err
	}
	res, err := a.propose(ctx)
	switch {
	case err != nil && OutcomeOf(err) == OutcomeUnknown && ctx.Err() != nil:
		return Booking{}, pendingError(nil, ctx.Err()) // the caller left before the log had answered
	case err != nil:
		return a.answerRefusal(ctx, err)
	case res.Replayed && res.Checkout == 0:
		return a.answer(ctx, &res)
	}
	return a.awaitOutcome(ctx, res.Number)
}

// attempt is one call of Book.
type attempt struct {
	e      *Engine
	ref    *eventRef
	hold   uint32
	cmd    shard.Pay
	former *[16]byte    // see requestKey
	stored shard.Result // Replayed is set if the log has answered this request before
	order  boxoffice.Order
	keyed  bool // the caller gave an idempotency key, so the log may know the request
	bundle bool
}

func (e *Engine) newAttempt(ctx context.Context, ref *eventRef, hold uint32, r *BookRequest) (*attempt, error) {
	if err := e.checkPayment(ctx, r.PaymentMethod, r.PaymentOptions); err != nil {
		return nil, err
	}
	order, err := e.orderOfHold(ctx, ref, hold, &r.OrderDetails)
	if err != nil {
		return nil, err
	}
	key, former, err := bookKey(ctx, ref, r, &order)
	if err != nil {
		return nil, err
	}
	return &attempt{e: e, ref: ref, hold: hold, former: former, order: order, keyed: r.IdempotencyKey != "", cmd: shard.Pay{
		Event: ref.no, Hold: hold, Token: r.FencingToken, Method: []byte(r.PaymentMethod),
		Options: r.PaymentOptions, Grace: e.cfg.PaymentGrace.Milliseconds(), Key: key,
	}}, nil
}

// bookKey returns the key of a request in the log. A request without an idempotency key gets a random one, which identifies
// its checkout if the response is lost.
func bookKey(ctx context.Context, ref *eventRef, r *BookRequest, order *boxoffice.Order) (key inventory.Key, former *[16]byte, err error) {
	if r.IdempotencyKey == "" {
		_, err = rand.Read(key.Hash[:])
		return key, nil, err
	}
	fields := append(make([]string, 0, 5), r.HoldID, strconv.FormatUint(r.FencingToken, 10), r.PaymentMethod, string(r.PaymentOptions))
	if !order.IsZero() {
		fields = append(fields, orderFingerprint(order))
	}
	return requestKey(ctx, "book", ref, r.IdempotencyKey, fields...)
}

// orderFingerprint returns the text that stands for an order in a fingerprint. Fingerprints are in the log, so it never changes.
func orderFingerprint(o *boxoffice.Order) string {
	b := make([]byte, 0, 256)
	add := func(texts ...string) {
		for _, s := range texts {
			b = append(b, s...)
		}
	}
	add("{", o.Reference, " ", o.Email, " [")
	for _, n := range o.Names {
		add("{", strconv.FormatUint(uint64(n.Part), 10), " ", strconv.FormatUint(uint64(n.Seat), 10), " ", n.Name, "} ")
	}
	b = bytes.TrimSuffix(b, []byte(" "))
	add("] [")
	for _, f := range o.Free {
		add("{", f.Key, " ", strconv.Itoa(int(f.Kind)), " ", f.Value, "} ")
	}
	b = bytes.TrimSuffix(b, []byte(" "))
	add("]}")
	return string(b)
}

// checkPayment refuses a payment method that the caller cannot use, and options that its provider does not understand.
func (e *Engine) checkPayment(ctx context.Context, method string, options json.RawMessage) error {
	p, ok := e.cfg.Payments[method]
	if !ok {
		return &InvalidError{"payment.method", fmt.Sprintf("%q is not one of %s", method, strings.Join(sortedKeys(e.cfg.Payments), ", "))}
	}
	if err := checkMethod(method); err != nil {
		return err
	}
	if _, believes := p.(payment.Believer); believes && !CallerFrom(ctx).Identity.May(access.Run) {
		return fmt.Errorf("%w: only who sells may say that money was taken elsewhere, as the payment method %q does", ErrForbidden, method)
	}
	if len(options) > shard.MaxOptionsLen {
		return &InvalidError{"payment", fmt.Sprintf("%d bytes, at most %d are possible", len(options), shard.MaxOptionsLen)}
	}
	if err := p.Check(options); err != nil {
		return badPayment(err)
	}
	return nil
}

// badPayment turns a provider's refusal of the payment object into an *InvalidError, with the field if the
// provider names one. A panic of the provider stays a separate error.
func badPayment(err error) error {
	var crash *guard.Panic
	var option *payment.OptionError
	switch {
	case errors.As(err, &crash):
		return err
	case !errors.As(err, &option):
		return &InvalidError{"payment", err.Error()}
	case option.Field == "":
		return &InvalidError{"payment", option.Problem}
	}
	return &InvalidError{"payment." + option.Field, option.Problem}
}

// checkHold looks up the answer of a repeated request, refuses a hold that has ended, and sets the amount
// to pay.
func (a *attempt) checkHold(ctx context.Context) error {
	return a.e.replicas.RetryAfterCatchUp(ctx, a.ref.group, func() error { return a.checkHoldHere(ctx) })
}

func (a *attempt) checkHoldHere(ctx context.Context) error {
	g := a.e.replicas.Reader(a.ref.group)
	var err error
	var seats []uint32
	var bundle shard.BundleInfo
	viewErr := g.View(func(s *shard.State) {
		ev, now := s.Event(a.ref.no), g.Now()
		a.stored = shard.Result{}
		if a.stored.Replayed = a.keyed && a.replay(s, now, &a.stored); a.stored.Replayed {
			return
		}
		if err = s.CheckUsable(now, a.ref.no, a.hold, a.cmd.Token); err != nil {
			return
		}
		info, _ := ev.HoldInfo(a.hold)
		if info.Lease && a.cmd.Token == 0 {
			err = ErrTokenRequired
			return
		}
		seats = info.Seats
		bundle, _ = s.Bundle(info.Bundle)
	})
	switch {
	case viewErr != nil:
		return viewErr
	case err != nil || a.stored.Replayed:
		return err
	}
	var h Hold
	if a.bundle = len(bundle.Parts) > 0; a.bundle {
		h.Amount, _, a.cmd.Parts, err = a.e.bundlePrice(ctx, a.ref.group, &bundle)
	} else {
		err = a.e.priceHold(ctx, a.ref, a.hold, seats, &h)
	}
	a.cmd.Amount, a.cmd.Currency = h.Amount.Amount, [3]byte{}
	copy(a.cmd.Currency[:], h.Amount.Currency)
	return err
}

// replay writes the log's answer to this request to out, and returns false if there is none. If the request was made under its
// former key, it has that key from then on.
func (a *attempt) replay(s *shard.State, now int64, out *shard.Result) bool {
	a.cmd.Key = s.KnownKey(now, a.ref.no, a.cmd.Key, a.former)
	return s.Replay(now, a.ref.no, &a.cmd.Key, out)
}

// answerRefusal answers a request that the log refused. If this same request was paying when the hold
// expired, it keeps waiting: late money may still buy the seats.
func (a *attempt) answerRefusal(ctx context.Context, why error) (Booking, error) {
	if !errors.Is(why, ErrHoldExpired) && !errors.Is(why, ErrStaleFencingToken) { // a stale token: other holds have its seats by now
		return Booking{}, why
	}
	var c shard.CheckoutInfo
	g := a.e.replicas.Reader(a.ref.group)
	err := g.View(func(s *shard.State) {
		a.stored.Replayed = a.replay(s, g.Now(), &a.stored)
		c, _ = s.CheckoutOf(a.ref.no, a.hold)
	})
	switch {
	case err != nil:
		return Booking{}, why
	case a.stored.Replayed: // the log has answered since
		return a.answer(ctx, &a.stored)
	case c.Key != a.cmd.Key:
		return Booking{}, why
	}
	a.bundle = len(c.Parts) > 0
	return a.awaitOutcome(ctx, c.Number)
}

// awaitVersion waits until all nodes know what propose writes.
func (a *attempt) awaitVersion(ctx context.Context) error {
	if a.order.IsZero() {
		return a.e.replicas.AwaitCheckouts(ctx)
	}
	return a.e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "bookings with an order")
}

// propose writes the checkout to the log. The key makes repeated proposals one checkout.
func (a *attempt) propose(ctx context.Context) (shard.Result, error) {
	r := propose.NewRequest()
	if a.order.IsZero() {
		cmd := a.cmd
		r.Cmd, r.FormerKey = &cmd, a.former
	} else { // without a former key: callers had keys before orders
		r.Cmd = &boxoffice.PayOrder{Pay: a.cmd, Order: a.order}
	}
	res, err := a.e.replicas.Propose(ctx, a.ref.group, r, true)
	if err == nil {
		err = res.Err
	}
	return res, err
}

// awaitOutcome waits until this node's replica has the outcome of a checkout.
func (a *attempt) awaitOutcome(ctx context.Context, number uint32) (Booking, error) {
	w := a.e.checkouts.Wait(a.ref.group, number)
	defer w.Leave()
	began, ask := time.Now(), w.After(buyerWait)
	for {
		select {
		case u := <-w.Updates():
			return a.answerFor(ctx, &u)
		case <-ask:
			if time.Since(began) >= paymentWait {
				return Booking{}, pendingError(nil, nil)
			}
			if next := a.askBuyer(ctx, number); next != nil {
				return Booking{}, pendingError(next, nil)
			}
			waited := time.Since(began)
			ask = w.After(min(waited, paymentWait-waited))
		case <-ctx.Done():
			return Booking{}, pendingError(nil, ctx.Err())
		case <-a.e.done:
			return Booking{}, pendingError(nil, a.e.Err())
		}
	}
}

// pendingError is the error of a call that returns while the checkout continues.
func pendingError(next json.RawMessage, why error) error {
	err := error(&PaymentPendingError{Next: next})
	if why != nil {
		err = fmt.Errorf("%w: %w", err, why)
	}
	return replicas.MaybeApplied(err)
}

// answerFor returns the answer for a checkout in the state u.
func (a *attempt) answerFor(ctx context.Context, u *checkout.Update) (Booking, error) {
	c := &u.Info
	switch {
	case u.Gone:
		return a.answerEnded(ctx, 0)
	case len(u.Buyer) > 0:
		return Booking{}, pendingError(u.Buyer, nil)
	case c.State == shard.CheckoutDeclined, c.State == shard.CheckoutUncollected:
		a.tellOtherGroups(ctx)
		return Booking{}, &PaymentDeclinedError{Reason: declineReason(c)}
	case c.State == shard.CheckoutFailed:
		return Booking{}, paymentFailed(c)
	}
	return a.answerEnded(ctx, c.Booking)
}

func declineReason(c *shard.CheckoutInfo) string {
	if c.Reason != "" {
		return c.Reason
	}
	return "the payment was declined"
}

// answerEnded returns the booking or, without one, the error for the hold's state.
func (a *attempt) answerEnded(ctx context.Context, booking uint32) (Booking, error) {
	var res shard.Result
	var known bool
	var hold inventory.HoldInfo
	var paid shard.CheckoutInfo
	g := a.e.replicas.Reader(a.ref.group)
	if err := g.View(func(s *shard.State) {
		ev := s.Event(a.ref.no)
		known = a.replay(s, g.Now(), &res)
		if !known {
			hold, _ = ev.HoldInfo(a.hold)
			paid, _ = s.CheckoutOf(a.ref.no, a.hold)
			res = shard.Result{Outcome: inventory.Outcome{Version: ev.Version()}}
		}
	}); err != nil {
		return Booking{}, err
	}
	switch {
	case known:
	case booking != 0:
		res.Number = booking
	case hold.State == inventory.HoldBooked:
		res.Number = hold.Booking
	case hold.State == inventory.HoldReleased:
		return Booking{}, ErrHoldReleased
	case hold.State == inventory.HoldHeld: // the payment failed; money that arrived all the same is returned
		return Booking{}, paymentFailed(&paid)
	default:
		return Booking{}, ErrHoldExpired
	}
	return a.answer(ctx, &res)
}

// answer converts the log's result to the caller's answer.
func (a *attempt) answer(ctx context.Context, res *shard.Result) (Booking, error) {
	if res.Err != nil {
		return Booking{}, res.Err
	}
	if res.Declined() {
		a.tellOtherGroups(ctx)
		return Booking{}, &PaymentDeclinedError{Reason: a.declinedWith()}
	}
	if a.bundle || a.stored.Replayed {
		a.e.bundles.TellOfBooking(ctx, a.ref.group, a.ref.no, res.Number) // after late money this booking may belong to another hold than the one that was paid
	}
	if err := a.e.replicas.AwaitWrites(ctx, a.ref.group); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	b, err := a.e.readBooking(ctx, a.ref, res.Number, true)
	if err != nil {
		return Booking{}, replicas.Applied(err)
	}
	// Later changes are left out, so that a repeated request gets the same answer. Only seats that were
	// cancelled individually are missing.
	b.Status, b.CancelledAt, b.Version = BookingBooked, nil, res.Version
	b.PaymentStatus, b.Refunded = PaymentAuthorized, nil
	return b, nil
}

// tellOtherGroups tells the other groups of a bundle about its end before the caller gets the answer.
func (a *attempt) tellOtherGroups(ctx context.Context) {
	if a.bundle || a.stored.Replayed {
		a.e.bundles.TellOfHold(ctx, a.ref.group, a.ref.no, a.hold)
	}
}

// declinedWith returns the reason of the decline, or a general one if the checkout's record is gone.
func (a *attempt) declinedWith() string {
	var c shard.CheckoutInfo
	if err := a.e.replicas.Reader(a.ref.group).View(func(s *shard.State) {
		c, _ = s.CheckoutOf(a.ref.no, a.hold)
	}); err != nil || c.State != shard.CheckoutDeclined {
		return declineReason(&shard.CheckoutInfo{})
	}
	return declineReason(&c)
}

// askBuyer returns what the provider wants the buyer to do, if another node executes the checkout. It asks
// that node or, if that is unreachable, the provider.
func (a *attempt) askBuyer(ctx context.Context, number uint32) json.RawMessage {
	if a.e.replicas.Leader(a.ref.group) != nil {
		return nil
	}
	var c shard.CheckoutInfo
	if err := a.e.replicas.Reader(a.ref.group).View(func(s *shard.State) {
		c, _ = s.Checkout(number)
	}); err != nil || c.State != shard.CheckoutPaying {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, buyerWait)
	defer cancel()
	if told, err := a.e.checkouts.AskDriver(ctx, a.ref.group, checkout.Question{Checkout: number}); err == nil && told.Driven {
		return told.Buyer
	}
	if _, err := a.e.checkouts.AwaitTurn(ctx, c.Method, saga.Lookup, true); err != nil {
		return nil
	}
	p, err := a.e.checkouts.Ask(ctx, a.e.cfg.Payments[c.Method], saga.Look(a.ref.holdID(c.Hold), &c))
	if err != nil || p.Status != payment.Pending || len(p.Next) == 0 {
		return nil
	}
	return p.Next
}
