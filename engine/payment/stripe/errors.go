package stripe

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	stripego "github.com/stripe/stripe-go/v84"

	"github.com/usherhq/usher/engine/payment"
)

// This file translates Stripe's errors into those of package payment, which tell checkout whether a call was rejected, had no effect,
// or has an unknown outcome. An "intent" is Stripe's record of one payment.
//
// Stripe stores each response under the request's idempotency key, and replays it for a day, even if it is a failure. A step that has
// failed for a temporary reason can therefore only be retried under a new key, and it has maxKeys of them.

// errState means that the intent's status does not allow the request. Retrieving the intent tells its status.
var errState = fmt.Errorf("stripe: unexpected state (%w)", payment.ErrWrongState)

// asError turns an error of Stripe into one of package payment. It does not use the error's own
// text, which contains the whole intent with its client_secret. what names the request, for the message.
func asError(what string, err error) error {
	var e *stripego.Error
	if !errors.As(err, &e) {
		// There is no usable response. censored hides secrets, since stripe-go quotes a response that it cannot parse.
		err = fmt.Errorf("stripe: %s: %w", what, censored{err})
		if dial := (*net.OpError)(nil); errors.As(err, &dial) && dial.Op == "dial" {
			return &payment.NotDoneError{Err: err} // no connection was made, and a retry has the same idempotency key
		}
		return err
	}

	// Stripe has responded. The error is final, or the request had no effect, or its outcome is unknown.
	kind := classify(e)
	text := withoutSecrets(fmt.Sprintf("stripe: %s: %s %d %s %s (request %s)", what, e.Type, e.HTTPStatusCode, e.Code, e.Msg, e.RequestID))
	switch {
	case kind != nil:
		err := fmt.Errorf("%s: %w", text, kind)
		if words := buyerText(e); words != "" {
			err = &refusal{err, words} // adds an explanation that the buyer can act on
		}
		return err
	case hadNoEffect(e):
		return &payment.NotDoneError{After: retryAfter(e), Err: errors.New(text)}
	case retryAfter(e) > 0:
		return &payment.BusyError{After: retryAfter(e), Err: errors.New(text)}
	}
	return errors.New(text)
}

// hadNoEffect reports whether Stripe did not start on a request and may accept it later. After a
// 409 (another request uses the same key) the outcome is unknown.
func hadNoEffect(e *stripego.Error) bool {
	switch e.HTTPStatusCode {
	case http.StatusTooManyRequests, http.StatusUnauthorized, http.StatusForbidden:
		return true
	}
	return e.Code == stripego.ErrorCodeLockTimeout || e.Code == stripego.ErrorCodeBalanceInsufficient
}

// balanceBackoff is how long a refund waits when the balance is too low. Stripe replays that refusal
// for a day under the same key, so each attempt uses up one of the refund's maxKeys keys.
const balanceBackoff = time.Hour

// retryAfter returns how long to wait before the next request; 0: Stripe does not say.
func retryAfter(e *stripego.Error) time.Duration {
	if e.Code == stripego.ErrorCodeBalanceInsufficient {
		return balanceBackoff
	}
	if e.LastResponse == nil {
		return 0
	}
	seconds, err := strconv.Atoi(e.LastResponse.Header.Get("Retry-After"))
	if err != nil || seconds < 0 {
		return 0
	}
	return min(time.Duration(seconds)*time.Second, maxRetryAfter)
}

// maxRetryAfter is the longest Retry-After that is respected.
const maxRetryAfter = time.Hour

// classify returns the error of package payment for a final refusal. It returns nil if the outcome
// is unknown or a later attempt may succeed.
func classify(e *stripego.Error) error {
	asksForRetry := e.LastResponse != nil && e.LastResponse.Header.Get("Stripe-Should-Retry") == "true"
	isAboutIntent := e.Param == "intent" || e.Param == "payment_intent"
	switch {
	case serverError(e), asksForRetry:
		return nil
	case e.HTTPStatusCode == http.StatusUnauthorized, e.HTTPStatusCode == http.StatusForbidden,
		e.HTTPStatusCode == http.StatusConflict, e.HTTPStatusCode == http.StatusTooManyRequests:
		return nil
	case e.Code == stripego.ErrorCodeIdempotencyKeyInUse, e.Code == stripego.ErrorCodeLockTimeout,
		e.Code == stripego.ErrorCodeRateLimit, e.Code == stripego.ErrorCodeBalanceInsufficient:
		return nil
	case isDisputed(e):
		return payment.ErrDisputed
	case e.Type == stripego.ErrorTypeIdempotency:
		return payment.ErrKeyReused
	case e.Code == stripego.ErrorCodePaymentIntentUnexpectedState:
		return errState
	case e.Code == stripego.ErrorCodeResourceMissing && isAboutIntent:
		return payment.ErrUnknownPayment
	case e.Type == stripego.ErrorTypeCard, e.Type == stripego.ErrorTypeInvalidRequest:
		return payment.ErrRejected
	}
	return nil
}

func serverError(e *stripego.Error) bool {
	return e.HTTPStatusCode >= http.StatusInternalServerError || e.Type == stripego.ErrorTypeAPI
}

// replayed reports whether a response is a copy that Stripe stored under the idempotency key. The
// intent may have changed since.
func replayed(r *stripego.APIResponse) bool {
	return r != nil && r.Header.Get("Idempotent-Replayed") == "true"
}

// replayedError returns Stripe's error in err if its response was replayed, and otherwise nil.
func replayedError(err error) *stripego.Error {
	var e *stripego.Error
	if errors.As(err, &e) && replayed(e.LastResponse) {
		return e
	}
	return nil
}

// isStoredFailure reports whether Stripe has replayed an old failure, so that the same request may succeed under another idempotency key.
// Three kinds of failures qualify: a server error, a request that Stripe did not process, and a refusal because of the intent's status,
// which may have changed since.
func isStoredFailure(err error) bool {
	e := replayedError(err)
	if e == nil {
		return false
	}
	return serverError(e) || hadNoEffect(e) || e.Code == stripego.ErrorCodePaymentIntentUnexpectedState
}

// isStoredRefusal reports whether a capture or refund should be retried under another key: Stripe has replayed a stored failure, a
// temporary decline or a dispute. It is not used for a confirmation, because whether to try the card again is up to the buyer.
func isStoredRefusal(err error) bool {
	e := replayedError(err)
	if e == nil {
		return false
	}
	return isStoredFailure(err) || isTemporary(e) || isDisputed(e)
}

// temporaryBackoff is how long a capture or refund waits after a temporary decline under its nth key. Each attempt uses up a key
// for a day, so the attempts are spread over hours.
var temporaryBackoff = [maxKeys]time.Duration{5 * time.Second, 2 * time.Minute, time.Hour, 6 * time.Hour}

// laterIfTemporary turns a temporary decline under a step's nth key into a *payment.NotDoneError, and returns nil for any other
// error.
func laterIfTemporary(what string, n int, err error) error {
	var e *stripego.Error
	if !errors.As(err, &e) || !isTemporary(e) || serverError(e) {
		return nil
	}

	// Keep only the text of the error. The error itself may wrap ErrRejected, which would make checkout give up.
	return &payment.NotDoneError{After: temporaryBackoff[n-1], Err: errors.New(asError(what, err).Error())}
}
