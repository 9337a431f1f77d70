package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
)

// Receipt describes a payment that the caller has taken itself, for a method such as [payment.NewExternal] or [payment.NewCounter]. It
// takes the place of PaymentOptions. For an idempotency key it equals these options, without spaces and without the fields that are zero:
//
//	{"method":"external","reference":"order-1","amount":{"amount":4500,"currency":"GBP"}}
type Receipt struct {
	// Reference is the caller's id of the payment, and becomes Booking.PaymentID: 1–64 printable ASCII characters, without leading or
	// trailing spaces. It identifies a retry even without an idempotency key. Only the methods of a counter may omit it.
	Reference string `json:"reference,omitempty"`
	// Amount is what was taken. If another amount is due, the error is a *PaymentFailedError. The zero value is not checked.
	Amount Money `json:"amount,omitzero"`
}

// paymentOptions returns options, or else the receipt as JSON. Idempotency keys hash these bytes, so they must never change.
func (e *instance) paymentOptions(ctx context.Context, method string, options json.RawMessage, receipt Receipt) (json.RawMessage, error) {
	if receipt == (Receipt{}) {
		return options, nil
	}
	if err := e.check(ctx); err != nil {
		return nil, err
	}

	// A provider that ignored the receipt would charge the buyer again. An unknown method is rejected later, unless the request is a retry.
	provider, known := e.cfg.Payments[method]
	_, prepaid := provider.(payment.Believer)
	switch {
	case len(options) > 0:
		return nil, input.Invalid("payment", "has both a Receipt and PaymentOptions")
	case method == "" || known && !prepaid:
		return nil, input.Invalid("payment.method", "%q does not record money that was collected elsewhere, so it takes no Receipt", method)
	}

	var object bytes.Buffer
	encoder := json.NewEncoder(&object)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(struct {
		Method string `json:"method"`
		Receipt
	}{method, receipt})
	return bytes.TrimSpace(object.Bytes()), err
}

func (e *instance) withholdsSandbox(ctx context.Context) bool {
	return e.cfg.LocalSandbox && !CallerFrom(ctx).isLocal()
}

func (e *instance) checkPayment(ctx context.Context, method string, options json.RawMessage) error {
	if _, known := e.cfg.Payments[method]; known || !e.withholdsSandbox(ctx) {
		return e.payments.Check(method, options)
	}
	offered := slices.DeleteFunc(input.SortedKeys(e.cfg.Payments), func(m string) bool { return m == sandboxMethod })
	return input.Invalid("payment.method", "%q is not one of this server's methods, [%s]: %s", method, strings.Join(offered, ", "), namePayments)
}

const namePayments = "list the methods that buyers pay with in --payments (in Go, engine.Config.Payments)"

var errLocalSandbox = fmt.Errorf("%w: the default payment method %q charges nothing, so it serves only direct callers on the server's machine: %s",
	ErrForbidden, sandboxMethod, namePayments)

// checkCharge fails if the caller may not pay with the method. Anybody may name the sandbox for a free booking, which must name a
// method but calls no provider.
func (e *instance) checkCharge(ctx context.Context, method string, amount int64) error {
	if amount != 0 && method == sandboxMethod && e.withholdsSandbox(ctx) {
		return errLocalSandbox
	}
	return nil
}
