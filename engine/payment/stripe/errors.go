package stripe

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// errState means that the intent's status does not allow the request.
var errState = fmt.Errorf("stripe: unexpected state (%w)", payment.ErrWrongState)

// asError turns an error of Stripe into one of package payment. It avoids the error's own text, which contains the intent's
// client_secret.
func asError(what string, err error) error {
	var e *stripego.Error
	if !errors.As(err, &e) {
		// stripe-go quotes a response that it cannot parse, which may contain secrets.
		err = fmt.Errorf("stripe: %s: %w", what, censored{err})
		if dial := (*net.OpError)(nil); errors.As(err, &dial) && dial.Op == "dial" {
			return &payment.NotDoneError{Err: err} // no connection was made, and a retry has the same idempotency key
		}
		return err
	}

	kind := classify(e)
	text := withoutSecrets(fmt.Sprintf("stripe: %s: %s %d %s %s (request %s)", what, e.Type, e.HTTPStatusCode, e.Code, e.Msg, e.RequestID))
	switch {
	case kind != nil:
		err := fmt.Errorf("%s: %w", text, kind)
		if words := buyerText(e); words != "" {
			err = &refusal{err, words}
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

// retryAfter returns 0 if Stripe does not say.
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

const maxRetryAfter = time.Hour

// classify returns nil unless the refusal is final.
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

func replayedError(err error) *stripego.Error {
	var e *stripego.Error
	if errors.As(err, &e) && replayed(e.LastResponse) {
		return e
	}
	return nil
}

// isStoredFailure reports whether Stripe has replayed a failure that may not recur under another key. That includes a refusal
// because of the intent's status, which may have changed since.
func isStoredFailure(err error) bool {
	e := replayedError(err)
	if e == nil {
		return false
	}
	return serverError(e) || hadNoEffect(e) || e.Code == stripego.ErrorCodePaymentIntentUnexpectedState
}

// isStoredRefusal extends isStoredFailure for captures and refunds. It is not for a confirmation, because whether to try the card
// again is up to the buyer.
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

// laterIfTemporary turns a temporary decline under a step's nth key into a *payment.NotDoneError, and otherwise returns nil.
func laterIfTemporary(what string, n int, err error) error {
	var e *stripego.Error
	if !errors.As(err, &e) || !isTemporary(e) || serverError(e) {
		return nil
	}

	// Keep only the text, since a wrapped ErrRejected would make checkout give up.
	return &payment.NotDoneError{After: temporaryBackoff[n-1], Err: errors.New(asError(what, err).Error())}
}
