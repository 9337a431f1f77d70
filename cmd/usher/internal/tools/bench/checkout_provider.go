package bench

import (
	"context"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine/payment"
)

// provider is the sandbox with a delay for each call. It records the captured money independently of the engine, for the audit.
type provider struct {
	*payment.Sandbox
	delay time.Duration

	mu    sync.Mutex
	taken map[string]payment.Payment // the captured payments, by the id of their charge
	again int64                      // captures of charges that had been captured before
}

var _ payment.Provider = (*provider)(nil)

func newProvider(payments int, delay time.Duration) *provider {
	return &provider{Sandbox: payment.NewSandbox(payments), delay: delay, taken: make(map[string]payment.Payment)}
}

func (t *provider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	if err := t.wait(ctx); err != nil {
		return payment.Payment{}, err
	}
	return t.Sandbox.Authorize(ctx, c)
}

func (t *provider) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	if err := t.wait(ctx); err != nil {
		return payment.Payment{}, err
	}
	p, err := t.Sandbox.Capture(ctx, c)
	if err != nil || p.Status != payment.Captured {
		return p, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, again := t.taken[c.Charge]; again {
		t.again++
	}
	t.taken[c.Charge] = p
	return p, nil
}

func (t *provider) wait(ctx context.Context) error {
	if t.delay > 0 && !cli.Sleep(ctx, t.delay) {
		return ctx.Err()
	}
	return nil
}
