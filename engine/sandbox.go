package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
)

// sandboxMethod is the payment method that Config.LocalSandbox restricts.
const sandboxMethod = "sandbox"

// withholdsSandbox reports whether the caller in ctx must not pay with the sandbox.
func (e *instance) withholdsSandbox(ctx context.Context) bool {
	return e.cfg.LocalSandbox && !CallerFrom(ctx).isLocal()
}

// checkPayment rejects an unknown method, and options that its provider does not understand. The error for an unknown method
// lists only those that are offered to the caller.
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

// checkCharge returns an error if the caller may not pay this amount with the method. A free booking has to name a method too, but no
// provider is called for it, so anybody may name the sandbox.
func (e *instance) checkCharge(ctx context.Context, method string, amount int64) error {
	if amount != 0 && method == sandboxMethod && e.withholdsSandbox(ctx) {
		return errLocalSandbox
	}
	return nil
}
