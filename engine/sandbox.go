package engine

import (
	"cmp"
	"log/slog"

	"github.com/usherhq/usher/engine/guard"
)

// This file warns about an engine that serves buyers with the default payment provider, the sandbox, which charges nothing.

const sandboxWarning = "buyers get seats for free, because engine.Config.Payments is nil and the default sandbox charges nothing: " +
	"set a payment provider, or list payment.NewSandbox there if this is intended"

// WarnOfDefaultSandbox tells the engine that buyers can choose their payment method. Package transport calls it. If Config.Payments
// was nil, buyers pay with the sandbox, so the first call adds a warning to Warnings and logs it. The logger is the first that is not
// nil of log, Config.Logger and [slog.Default].
func (eng *Engine) WarnOfDefaultSandbox(log *slog.Logger) {
	e := instanceOf(eng)
	if !e.wasOpened() {
		return
	}

	// sandboxLog is not nil only while the warning is due. Taking it makes sure that the warning is given once.
	fallback := e.sandboxLog.Swap(nil)
	if fallback != nil {
		e.SetWarning("default sandbox", sandboxWarning)
		guard.Logger(cmp.Or(log, fallback)).Warn(sandboxWarning)
	}
}

// sandboxLogger returns the logger for the warning, nil if there is no reason for one. Call it before Config.fill.
func (c *Config) sandboxLogger() *slog.Logger {
	switch {
	case c.Payments != nil:
		return nil
	case c.inMemory: // a test's output stays clean
		return cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	}
	return cmp.Or(c.Logger, slog.Default())
}
