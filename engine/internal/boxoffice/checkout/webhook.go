package checkout

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A provider webhook is only a hint: its payment is looked up at the provider, and that result is written to the log.

// WebhookResult says whether a webhook was about a known payment, and whether it had been handled before.
type WebhookResult struct{ Known, Repeated bool }

func (s *Service) HandleWebhook(ctx context.Context, method string, header http.Header, body []byte) (WebhookResult, error) {
	provider, ok := s.Providers[method].(payment.Notifier)
	if !ok {
		return WebhookResult{}, input.Invalid("provider", "%q is not a payment provider that sends webhooks", method)
	}
	notice, err := provider.ReadNotice(header, body, s.Wall())
	if err != nil {
		return WebhookResult{}, err
	}

	if notice.Payment.Disputed && notice.Payment.Status == "" {
		known, err := s.syncDisputes(ctx, method, notice.Payment.ID, notice.Charge)
		return WebhookResult{Known: known}, err
	}
	if notice.RefundFailed != nil {
		return s.handleRefundFailure(ctx, method, provider, &notice)
	}
	if notice.Payment.Refunded > 0 {
		if err := s.Refunds.syncIfOwed(ctx, method, notice.Payment.ID); err != nil {
			return WebhookResult{Known: true}, err
		}
	}

	return s.handlePaymentChange(ctx, method, provider, notice)
}

type paymentChange struct {
	s      *Service
	method string
	notice *payment.Notice
	key    inventory.Key

	ref      *catalog.Event
	checkout *shard.CheckoutInfo
	result   WebhookResult // what to return if the handling ends before anything is recorded
}

// handlePaymentChange looks the payment up and records the result, unless the webhook reports nothing new, or the checkout's
// driver does the lookup.
func (s *Service) handlePaymentChange(ctx context.Context, method string, provider payment.Provider, notice payment.Notice) (WebhookResult, error) {
	c := &paymentChange{s: s, method: method, notice: &notice, key: webhookKey(method, &notice)}
	if done, err := c.findCheckout(ctx); done {
		return c.result, err
	}
	s.alarmIfSumsDiffer(c.ref, c.checkout, &notice.Payment)
	if s.isExpected(ctx, c.ref, c.checkout, &notice.Payment) {
		return c.result, nil
	}

	delegated, err := s.leaveToDriver(ctx, c.ref, c.checkout, &notice.Payment)
	if err != nil {
		return c.result, err
	}
	if delegated { // the driver may have seen an older state of the payment
		if done, err := c.checkAgain(ctx); done {
			return c.result, err
		}
	}

	priority := turns.Background
	if c.checkout.State == shard.CheckoutPaying {
		priority = turns.Paid
	}
	turn, err := s.awaitTurn(ctx, method, saga.Lookup.String(), priority)
	defer turn.End()
	if err != nil {
		return c.result, err
	}
	if turn.Waited { // the checkout may have changed during the wait
		if done, err := c.checkAgain(ctx); done {
			return c.result, err
		}
	}

	report, err := s.lookUpPayment(ctx, provider, c.ref, c.checkout, &notice.Payment)
	turn.End() // writing to the log needs no turn, and ending a turn twice is harmless
	if err != nil || report == nil {
		return c.result, err
	}
	return c.record(ctx, report)
}

// findCheckout reads the checkout. done is true after an error, if this shop does not have the payment, or if the webhook has
// been handled before.
func (c *paymentChange) findCheckout(ctx context.Context) (done bool, err error) {
	c.result = WebhookResult{}
	c.ref, c.checkout, err = c.s.checkoutOf(ctx, c.method, c.notice.Charge)
	if err != nil {
		return true, err
	}
	if c.ref == nil {
		c.s.Logger.Debug("usher: ignored a webhook about a payment that this shop does not have", "method", c.method, "notice", c.notice.ID, "charge", c.notice.Charge)
		return true, nil
	}
	seen, err := c.s.isHandled(c.ref, c.key)
	c.result = WebhookResult{Known: true, Repeated: seen}
	return err != nil || seen, err
}

// checkAgain rereads the checkout. done is true after an error, or if the webhook no longer needs a lookup here.
func (c *paymentChange) checkAgain(ctx context.Context) (done bool, err error) {
	if done, err := c.findCheckout(ctx); done {
		return true, err
	}
	return c.s.isExpected(ctx, c.ref, c.checkout, &c.notice.Payment), nil
}

func (c *paymentChange) record(ctx context.Context, report *shard.Settle) (WebhookResult, error) {
	// A payment with the wrong amount must not buy the seats, so it is first recorded as failed.
	if refused := saga.RefusedFirst(c.checkout, report); refused != nil {
		if _, err := c.s.Record(ctx, c.ref.Group, refused); err != nil {
			return c.result, err
		}
	}
	report.Key = c.key
	res, err := c.s.Record(ctx, c.ref.Group, report)
	if err == nil && errors.Is(res.Err, shard.ErrUnknownCheckout) { // the checkout was completed in the meantime
		if _, completed, err := c.s.findCharge(ctx, c.notice.Charge); err == nil {
			c.checkout = completed
		}
	}
	return c.s.webhookResult(c.ref, c.checkout, report, &res, err)
}

func (s *Service) handleRefundFailure(ctx context.Context, method string, p payment.Provider, notice *payment.Notice) (WebhookResult, error) {
	charge := notice.Charge
	if charge == "" { // an operator made this refund at the provider, perhaps to replace a failed one
		var err error
		charge, err = s.chargeOf(ctx, method, p, notice.Payment.ID)
		if err != nil {
			return WebhookResult{}, err
		}
	}
	if charge == "" {
		return WebhookResult{}, nil
	}

	failed := payment.FailedRefund{RefundFailedError: *notice.RefundFailed, PaymentID: notice.Payment.ID, Charge: charge, At: notice.FailedAt}
	found, err := s.Refunds.sync(ctx, method, failed.PaymentID, []payment.FailedRefund{failed})
	switch {
	case err != nil:
		return WebhookResult{}, err
	case found.late && !found.inFlight:
		return WebhookResult{Known: true}, nil
	}
	ref, checkout, err := s.checkoutOf(ctx, method, charge)
	if err != nil || ref == nil {
		return WebhookResult{}, err
	}
	// The checkout may still be open, and its driver would otherwise look the payment up only in two hours.
	reply, err := s.askLeader(ctx, ref.Group, leaderRequest{Checkout: checkout.Number, Look: true})
	reachedDriver := err == nil && reply.Driven
	if !reachedDriver && s.Refunds.isFirstAlarm(notice.RefundFailed.Refund) {
		s.raiseAlarm(ref, checkout, saga.RefundFailed, notice.RefundFailed)
	}
	return WebhookResult{Known: true}, nil
}

// chargeOf returns "" if the provider does not know the payment.
func (s *Service) chargeOf(ctx context.Context, method string, p payment.Provider, paymentID string) (string, error) {
	turn, err := s.awaitTurn(ctx, method, saga.Lookup.String(), turns.Background)
	if err != nil {
		return "", err
	}
	defer turn.End()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	got, err := s.callProvider(ctx, method, p, saga.Step{Ask: saga.Lookup, Charge: payment.Charge{PaymentID: paymentID}})
	if err != nil && !errors.Is(err, payment.ErrUnknownPayment) {
		return "", fmt.Errorf("usher: payment provider %s: %w", method, err)
	}
	return got.Charge, nil
}

// alarmIfSumsDiffer compares a webhook's amount with the booking's. It skips old sales, whose checkouts are forgotten.
func (s *Service) alarmIfSumsDiffer(ref *catalog.Event, c *shard.CheckoutInfo, reported *payment.Payment) {
	due := billing.Money(c.Amount, c.Currency)
	isPaidBooking := c.Number != 0 && c.Booking != 0 && due != nil
	reportsItsAmount := reported.ID == c.Payment && reported.Amount != (payment.Money{})
	if !isPaidBooking || !reportsItsAmount || reported.Amount.Matches(*due) {
		return
	}
	s.raiseAlarm(ref, c, "the provider's webhook has a different amount than the booking", &payment.AmountError{Paid: reported.Amount, Due: *due})
}

// leaveToDriver passes a webhook about a payment in progress to its driver, and waits until the log has the outcome. It does so
// only for providers with rate limits: the driver's node has the largest share of the limit, and polls the payment anyway.
func (s *Service) leaveToDriver(ctx context.Context, ref *catalog.Event, c *shard.CheckoutInfo, reported *payment.Payment) (delegated bool, err error) {
	if c.State != shard.CheckoutPaying || !s.hasLimits(c.Method) || reported.Amount.Amount != c.Amount {
		return false, nil
	}
	if reply, err := s.askLeader(ctx, ref.Group, leaderRequest{Checkout: c.Number, Look: true, PaymentID: reported.ID}); err != nil || !reply.Driven {
		return false, nil
	}
	w := s.workers[ref.Group].wait(c.Number)
	defer w.leave()
	for timeout := w.after(callTimeout); ; {
		select {
		case u := <-w.updates:
			if u.Info.State != shard.CheckoutPaying {
				return true, nil
			}
		case <-timeout:
			return true, nil
		case <-ctx.Done():
			return true, ctx.Err()
		case <-s.Engine.Done():
			return true, s.Engine.Err()
		}
	}
}

// isExpected reports whether a webhook needs no lookup here. Providers send several for each sale and refund, and most repeat
// what the log has. For a capture or a refund in progress, it asks the driver to do the lookup.
func (s *Service) isExpected(ctx context.Context, ref *catalog.Event, c *shard.CheckoutInfo, reported *payment.Payment) bool {
	if s.hasLimits(c.Method) && isRedundant(c, reported) {
		return true
	}
	if reported.ID != c.Payment {
		return false
	}
	isBooked := c.State == shard.CheckoutBooked
	switch {
	case c.Number == 0:
		return true // the payment was captured, and nothing is left to do
	case isBooked && reported.Status == payment.Authorized:
		return true
	case c.State == shard.CheckoutRefunded && reported.Status == payment.Refunded:
		return true
	case isBooked && reported.Status == payment.Captured, c.State == shard.CheckoutRefunding:
		reply, err := s.askLeader(ctx, ref.Group, leaderRequest{Checkout: c.Number, Look: true})
		return err == nil && reply.Driven
	}
	return false
}

// isRedundant reports whether the checkout has already seen a webhook's status, so that a lookup would waste a rate-limited
// request. Any later change of the payment has a webhook of its own.
func isRedundant(c *shard.CheckoutInfo, reported *payment.Payment) bool {
	if reported.Status == payment.Pending {
		return true
	}
	switch c.State {
	case shard.CheckoutCaptured:
		return reported.ID == c.Payment
	case shard.CheckoutDeclined, shard.CheckoutFailed, shard.CheckoutVoided:
		return reported.Status == payment.Declined || reported.Status == payment.Voided
	}
	return false
}

func webhookKey(method string, n *payment.Notice) (k inventory.Key) {
	k.Print = input.Fingerprint("payment notice", method, n.ID) // wording:keep, since it is hashed into the log
	copy(k.Hash[:], k.Print[:])
	return k
}

// checkoutOf returns a nil event if the charge does not belong to this shop.
func (s *Service) checkoutOf(ctx context.Context, method, charge string) (*catalog.Event, *shard.CheckoutInfo, error) {
	ref, c, err := s.findCharge(ctx, charge)
	isOfOtherProvider := err == nil && c.Method != method
	if isOfOtherProvider || errors.Is(err, inventory.ErrUnknownHold) {
		return nil, nil, nil
	}
	return ref, c, err
}

func (s *Service) isHandled(ref *catalog.Event, key inventory.Key) (seen bool, err error) {
	g := s.Replicas.Reader(ref.Group)
	err = g.View(func(st *shard.State) {
		var res shard.Result
		seen = st.Replay(g.Now(), ref.No, &key, &res)
	})
	return seen, err
}

// lookUpPayment returns the command that records a payment's state at the provider, or nil. If the log has no payment id for the
// checkout, or another one, the webhook's payment is looked up, and the webhook's amount is recorded.
func (s *Service) lookUpPayment(ctx context.Context, p payment.Provider, ref *catalog.Event, c *shard.CheckoutInfo, reported *payment.Payment) (*shard.Settle, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	lookup := saga.Look(ref.HoldID(c.Hold), c)
	isOtherPayment := c.Payment != "" && reported.ID != "" && reported.ID != c.Payment
	usesWebhooksPayment := isOtherPayment || c.Payment == ""
	if usesWebhooksPayment {
		lookup.Charge.PaymentID = reported.ID
	}
	got, err := s.callProvider(ctx, c.Method, p, lookup)
	switch {
	case errors.Is(err, payment.ErrUnknownPayment):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("usher: payment provider %s: %w", c.Method, err)
	case isOtherPayment && got.Status != payment.Authorized && got.Status != payment.Captured:
		return nil, nil // nothing was charged, so there is nothing to refund
	case usesWebhooksPayment && reported.Amount != payment.Money{}:
		got.Amount = reported.Amount // it is checked when it is recorded
	}
	verdict := saga.JudgePayment(c, got)
	if verdict.Alarm != "" {
		s.raiseAlarm(ref, c, verdict.Alarm, verdict.Why)
	}
	if !verdict.Settled {
		return nil, nil
	}
	if ref.Settings.KeepAfterDecline {
		saga.KeepHold(&verdict.Settle)
	}
	return &verdict.Settle, nil
}

func (s *Service) webhookResult(ref *catalog.Event, c *shard.CheckoutInfo, report *shard.Settle, res *shard.Result, err error) (WebhookResult, error) {
	switch {
	case err != nil:
		return WebhookResult{Known: true}, err
	case errors.Is(res.Err, shard.ErrUnknownCheckout) && string(report.Payment) == c.Payment:
		return WebhookResult{Known: true}, nil // the checkout was completed long ago
	case errors.Is(res.Err, shard.ErrOtherPayment), errors.Is(res.Err, shard.ErrUnknownCheckout):
		s.raiseAlarm(ref, c, otherPaymentAlarm, fmt.Errorf("it names payment %q", report.Payment))
		return WebhookResult{Known: true}, nil
	case res.Err != nil:
		return WebhookResult{Known: true}, replicas.NotApplied(res.Err)
	case !res.Replayed && res.Checkout != c.State:
		s.countStep(res.Checkout)
	}
	return WebhookResult{Known: true, Repeated: res.Replayed}, nil
}
