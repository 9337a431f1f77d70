package engine

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/bundles"
	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// NoticeResult says what Usher did with a provider's notice.
type NoticeResult struct {
	Known    bool `json:"known"`    // the notice is about a payment of this shop
	Repeated bool `json:"repeated"` // the same notice was handled before
}

// PaymentNotice handles a provider's notice. body must be the request's body, byte for byte. It returns
// once the news is in the log. Errors: *InvalidError for a method without notices; one that wraps
// payment.ErrBadNotice if the notice is not authentic; after any other error, the provider should send the
// notice again.
//
// A notice is only a hint: Usher asks the provider for the payment's present state. So notices may be
// repeated, reordered or lost without harm.
func (e *Engine) PaymentNotice(ctx context.Context, method string, h http.Header, body []byte) (NoticeResult, error) {
	if err := e.check(ctx); err != nil {
		return NoticeResult{}, err
	}
	p, ok := e.cfg.Payments[method].(payment.Notifier)
	if !ok {
		return NoticeResult{}, &InvalidError{"provider", fmt.Sprintf("%q is not a payment provider that sends notices", method)}
	}
	n, err := p.ReadNotice(h, body, e.cfg.Clock.Wall())
	if err != nil {
		return NoticeResult{}, err
	}
	if n.RefundFailed != nil {
		return e.refundNotice(ctx, method, p, &n)
	}
	key := noticeKey(method, &n)
	for turn := false; ; turn = true {
		ref, c, err := e.checkoutOfNotice(ctx, method, n.Charge)
		switch {
		case err != nil:
			return NoticeResult{}, err
		case ref == nil:
			e.cfg.Logger.Debug("usher: ignored a notice about a payment that this shop does not have", "method", method, "notice", n.ID, "charge", n.Charge)
			return NoticeResult{}, nil
		}
		if seen, err := e.hasNotice(ctx, ref, key); err != nil || seen {
			return NoticeResult{Known: true, Repeated: seen}, err
		}
		if !turn {
			e.alarmIfSumsDiffer(ref, c, &n.Payment)
		}
		if e.isExpected(ctx, ref, c, &n.Payment) {
			return NoticeResult{Known: true}, nil
		}
		if !turn {
			waited, err := e.awaitNoticeTurn(ctx, c.Method, c.State == shard.CheckoutPaying)
			if err != nil {
				return NoticeResult{Known: true}, err
			}
			if waited {
				continue // the checkout may have changed during the wait
			}
		}
		word, err := e.lookUpPayment(ctx, p, ref, c, &n.Payment)
		if err != nil || word == nil {
			return NoticeResult{Known: true}, err
		}
		if refused := saga.RefusedFirst(c, word); refused != nil {
			if _, err := e.checkouts.Record(ctx, ref.group, refused); err != nil {
				return NoticeResult{Known: true}, err
			}
		}
		word.Key = key
		res, err := e.checkouts.Record(ctx, ref.group, word)
		if err == nil && errors.Is(res.Err, shard.ErrUnknownCheckout) { // the checkout was completed in the meantime
			if _, now, err := e.catalogue.findCheckout(ctx, n.Charge); err == nil {
				c = now
			}
		}
		return e.answerNotice(ref, c, word, &res, err)
	}
}

// refundNotice handles a notice that a refund has failed.
func (e *Engine) refundNotice(ctx context.Context, method string, p payment.Provider, n *payment.Notice) (NoticeResult, error) {
	charge := n.Charge
	if charge == "" { // an operator made this refund at the provider, perhaps to replace a failed one
		var err error
		if charge, err = e.chargeOf(ctx, method, p, n.Payment.ID); err != nil {
			return NoticeResult{}, err
		}
	}
	failed := payment.FailedRefund{RefundFailedError: *n.RefundFailed, PaymentID: n.Payment.ID, Charge: charge, At: e.cfg.Clock.Wall()}
	f, late, err := e.refunds.convert(ctx, method, &failed)
	switch {
	case err != nil:
		return NoticeResult{}, err
	case late:
		e.refunds.alarm(&f)
		e.refunds.askAgain()
		return NoticeResult{Known: true}, nil
	}
	ref, c, err := e.checkoutOfNotice(ctx, method, charge)
	if err != nil || ref == nil {
		return NoticeResult{}, err
	}
	// Without this question, the leader would look the payment up only in two hours.
	told, err := e.checkouts.AskDriver(ctx, ref.group, checkout.Question{Checkout: c.Number, Look: true})
	if (err != nil || !told.Driven) && e.refunds.isFirstAlarm(n.RefundFailed.Refund) {
		e.raiseAlarm(ref, c, saga.RefundFailed, n.RefundFailed)
	}
	return NoticeResult{Known: true}, nil
}

// chargeOf asks the provider for the charge of a payment. It is empty if the provider does not know it.
func (e *Engine) chargeOf(ctx context.Context, method string, p payment.Provider, paymentID string) (string, error) {
	if _, err := e.awaitNoticeTurn(ctx, method, false); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, checkout.CallTimeout)
	defer cancel()
	got, err := e.checkouts.Ask(ctx, p, saga.Step{Ask: saga.Lookup, Charge: payment.Charge{PaymentID: paymentID}})
	if err != nil && !errors.Is(err, payment.ErrUnknownPayment) {
		return "", fmt.Errorf("usher: payment provider %s: %w", method, err)
	}
	return got.Charge, nil
}

// alarmIfSumsDiffer raises an alarm if a notice has another amount than was booked: the seats are sold, but
// the provider took another sum. Old sales are not compared, because their checkouts are forgotten.
func (e *Engine) alarmIfSumsDiffer(ref *eventRef, c *shard.CheckoutInfo, said *payment.Payment) {
	due := moneyOf(c.Amount, c.Currency)
	if c.Number == 0 || c.Booking == 0 || due == nil || said.ID != c.Payment || said.Amount == (payment.Money{}) || said.Amount.Matches(*due) {
		return
	}
	e.raiseAlarm(ref, c, "the provider's notice is over another sum than was booked", &payment.AmountError{Paid: said.Amount, Due: *due})
}

// awaitNoticeTurn waits until the limit on requests allows to ask the provider about a notice. buyer says
// that a buyer waits for the answer.
func (e *Engine) awaitNoticeTurn(ctx context.Context, method string, buyer bool) (waited bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, checkout.CallTimeout)
	defer cancel()
	waited, err = e.checkouts.AwaitTurn(ctx, method, saga.Lookup, buyer)
	if err != nil {
		err = fmt.Errorf("usher: payment provider %s: too many calls are waiting: %w", method, err)
	}
	return waited, err
}

// isExpected reports whether a notice has no news: providers send several for each sale and refund. If the
// log does not have its content yet, the leader that executes the checkout looks the payment up.
func (e *Engine) isExpected(ctx context.Context, ref *eventRef, c *shard.CheckoutInfo, said *payment.Payment) bool {
	if said.ID != c.Payment {
		return false
	}
	switch {
	case c.Number == 0:
		return true // the money was captured, and nothing is left to do
	case c.State == shard.CheckoutBooked && said.Status == payment.Authorized, c.State == shard.CheckoutRefunded && said.Status == payment.Refunded:
		return true
	case c.State == shard.CheckoutBooked && said.Status == payment.Captured, c.State == shard.CheckoutRefunding:
		told, err := e.checkouts.AskDriver(ctx, ref.group, checkout.Question{Checkout: c.Number, Look: true})
		return err == nil && told.Driven
	}
	return false
}

// noticeKey returns the key under which the log remembers a notice.
func noticeKey(method string, n *payment.Notice) (k inventory.Key) {
	k.Print = sumFields("payment notice", method, n.ID)
	copy(k.Hash[:], k.Print[:])
	return k
}

// checkoutOfNotice returns the checkout of a charge. ref is nil if the charge does not belong to this shop.
func (e *Engine) checkoutOfNotice(ctx context.Context, method, charge string) (*eventRef, *shard.CheckoutInfo, error) {
	ref, c, err := e.catalogue.findCheckout(ctx, charge)
	switch {
	case errors.Is(err, ErrUnknownHold), err == nil && c.Method != method:
		return nil, nil, nil
	case err != nil:
		return nil, nil, err
	}
	return ref, c, nil
}

// hasNotice reports whether the log already has a notice.
func (e *Engine) hasNotice(ctx context.Context, ref *eventRef, key inventory.Key) (seen bool, err error) {
	g := e.replicas.Reader(ref.group)
	err = g.View(func(s *shard.State) {
		var res shard.Result
		seen = s.Replay(g.Now(), ref.no, &key, &res)
	})
	return seen, err
}

// lookUpPayment asks the provider for a payment's state, and returns what to record, or nil. The notice may
// be the first to name the payment, or may name another one than the log has. In these cases the notice's
// amount counts.
func (e *Engine) lookUpPayment(ctx context.Context, p payment.Provider, ref *eventRef, c *shard.CheckoutInfo, said *payment.Payment) (*shard.Settle, error) {
	ctx, cancel := context.WithTimeout(ctx, checkout.CallTimeout)
	defer cancel()
	look := saga.Look(ref.holdID(c.Hold), c)
	another := c.Payment != "" && said.ID != "" && said.ID != c.Payment
	if another || c.Payment == "" {
		look.Charge.PaymentID = said.ID
	}
	got, err := e.checkouts.Ask(ctx, p, look)
	switch {
	case errors.Is(err, payment.ErrUnknownPayment):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("usher: payment provider %s: %w", c.Method, err)
	case another && got.Status != payment.Authorized && got.Status != payment.Captured:
		return nil, nil // no money was taken, so there is nothing to return
	case (another || c.Payment == "") && said.Amount != payment.Money{}:
		got.Amount = said.Amount // it is checked when it is recorded
	}
	v := saga.JudgePayment(c, got)
	if v.Alarm != "" {
		e.raiseAlarm(ref, c, v.Alarm, v.Why)
	}
	if !v.Settled {
		return nil, nil
	}
	if ref.settings.KeepAfterDecline {
		saga.KeepHold(&v.Settle)
	}
	return &v.Settle, nil
}

// answerNotice returns the result of a notice after its payment was recorded.
func (e *Engine) answerNotice(ref *eventRef, c *shard.CheckoutInfo, word *shard.Settle, res *shard.Result, err error) (NoticeResult, error) {
	switch {
	case err != nil:
		return NoticeResult{Known: true}, err
	case errors.Is(res.Err, shard.ErrUnknownCheckout) && string(word.Payment) == c.Payment:
		return NoticeResult{Known: true}, nil // the checkout was completed long ago
	case errors.Is(res.Err, shard.ErrOtherPayment), errors.Is(res.Err, shard.ErrUnknownCheckout):
		e.raiseAlarm(ref, c, checkout.OtherPayment, fmt.Errorf("it says %q", word.Payment))
		return NoticeResult{Known: true}, nil
	case res.Err != nil:
		return NoticeResult{Known: true}, replicas.NotApplied(res.Err)
	case !res.Replayed && res.Checkout != c.State:
		e.checkouts.CountStep(res.Checkout)
	}
	return NoticeResult{Known: true, Repeated: res.Replayed}, nil
}

// raiseAlarm tells operators that money and seats may not match.
func (e *Engine) raiseAlarm(ref *eventRef, c *shard.CheckoutInfo, what string, err error) {
	e.checkouts.Alarm(ref.group, checkout.Names{Event: ref.id, Hold: ref.holdID(c.Hold)}, c, what, err)
}

// lateTTL is how long seats that late money has reserved again wait to be booked.
const lateTTL = time.Minute

// checkoutShop implements checkout.Shop for package checkout.
type checkoutShop struct{ e *Engine }

// CheckoutNames implements checkout.Shop.
func (s checkoutShop) CheckoutNames(ctx context.Context, group int, event, hold uint32) (checkout.Names, error) {
	ref, err := s.e.catalogue.eventByNumber(ctx, group, event)
	if err != nil {
		return checkout.Names{}, err
	}
	return checkout.Names{Event: ref.id, Hold: ref.holdID(hold), KeepsHold: ref.settings.KeepAfterDecline}, nil
}

// ReserveAgain implements checkout.Shop.
func (s checkoutShop) ReserveAgain(ctx context.Context, group int, c *shard.CheckoutInfo, word *shard.Settle) error {
	ref, err := s.e.catalogue.eventByNumber(ctx, group, c.Event)
	if err != nil {
		return err
	}
	return s.e.reserveAgain(ctx, ref, c, word)
}

// reserveAgain handles money that arrived after its hold over several events had expired. It reserves the seats
// again, in one or more groups, and writes the result to s. After an error the result is not known yet, and
// the provider's answer must be recorded later.
//
// The process may crash before s is in the log. The next call then finds the same hold by its key, or makes
// a new one if that has expired.
func (e *Engine) reserveAgain(ctx context.Context, ref *eventRef, c *shard.CheckoutInfo, s *shard.Settle) error {
	money := s.Word == shard.ReportAuthorized || s.Word == shard.ReportCaptured
	if c.State != shard.CheckoutLapsed || !money {
		return nil
	}
	again, err := e.claimAgain(ctx, ref, c.Hold)
	if errors.Is(err, ErrUnknownHold) {
		s.Gone = true
		return nil
	}
	if err != nil || again == nil {
		return err
	}
	nobody := WithCaller(ctx, Caller{}) // whoever brings the provider's answer, the key is the same
	for n := 0; ; n++ {
		if again.key, _, err = requestKey(nobody, "late money", ref, strconv.Itoa(int(c.Number))+"."+strconv.Itoa(n), ""); err != nil {
			return err
		}
		var h Hold
		err := again.count(again.run(ctx, &h))
		switch {
		case bundles.IsRefusal(err) && !undecided(err), errors.Is(err, ErrIdempotencyFull): // a full store of idempotency keys may stay full for a day
			s.Gone = true
			return nil
		case err != nil:
			return err
		}
		_, number, err := e.catalogue.find(ctx, publicid.Hold, h.HoldID, ErrUnknownHold)
		if err != nil {
			return err
		}
		if h, _, err = e.readBack(ctx, ref, number); err != nil {
			return err
		}
		switch {
		case h.Status == HoldHeld && !h.ExpiresAt.After(h.ServerTime): // after a restart, for example
			return errors.New("usher: the new hold for a late payment has expired, and its seats are not free yet")
		case h.Status != HoldReleased && h.Status != HoldExpired:
			s.Anew = number
			return nil
		}
		if _, _, err := e.readEndedHold(ctx, ref, number); err != nil {
			return err
		}
	}
}

// undecided reports whether taken seats may become free again in a moment.
func undecided(err error) bool {
	var gone *SeatsUnavailableError
	return errors.As(err, &gone) && gone.Undecided
}

// claimAgain returns a claim for the seats of an ended hold over several events, or nil if the hold was for
// one event. The error is ErrUnknownHold if the hold's record is gone.
func (e *Engine) claimAgain(ctx context.Context, ref *eventRef, hold uint32) (*claim, error) {
	info, b, err := e.readEndedHold(ctx, ref, hold)
	if err != nil || info.Number != 0 && info.Bundle == 0 {
		return nil, err
	}
	if len(b.Parts) == 0 {
		return nil, ErrUnknownHold
	}
	parts, err := e.readParts(ctx, ref.group, &b)
	if err != nil {
		return nil, err
	}
	c := &claim{e: e, holder: info.Holder, mode: ModeDirect, ttl: lateTTL, admission: claimAdmission{ok: true}}
	if info.Lease {
		c.mode = ModeLease
	}
	for i, p := range parts {
		if len(p.seats) == 0 {
			return nil, ErrUnknownHold
		}
		terms, err := e.termsAgain(p.ref, b.Parts[i].Hold)
		if err != nil {
			return nil, err
		}
		c.parts = append(c.parts, claimPart{ref: p.ref, item: inventory.Item{Event: p.ref.no, Seats: p.seats}, terms: terms})
	}
	return c, nil
}

// readEndedHold reads an ended hold and its bundle. It returns an error while some group does not know of
// the end yet, since the seats are still held there.
func (e *Engine) readEndedHold(ctx context.Context, ref *eventRef, hold uint32) (info inventory.HoldInfo, b shard.BundleInfo, err error) {
	look := func(s *shard.State) {
		info, _ = s.Event(ref.no).HoldInfo(hold)
		b, _ = s.Bundle(info.Bundle)
	}
	if err := e.replicas.Reader(ref.group).View(look); err != nil || len(b.Pending) == 0 {
		return info, b, err
	}
	e.bundles.TellGroups(ctx, ref.group, b.Number)
	if err := errors.Join(e.replicas.AwaitWrites(ctx, ref.group), e.replicas.Reader(ref.group).View(look)); err != nil {
		return info, b, err
	}
	if len(b.Pending) > 0 {
		return info, b, errors.New("usher: not all groups know yet that the hold has ended")
	}
	return info, b, nil
}
