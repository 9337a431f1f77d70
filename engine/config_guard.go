package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/isolation"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/guard"
)

// This file protects the engine from panics in the embedder's code, which is what the application supplies in Config: its logger,
// clock, payment providers and callbacks. The guard recovers such a panic and logs it.

// guarded wraps the embedder's code, except the Registerer (see metrics.Registry), so that its panics do not end
// the process. It replaces fields of c, but does not modify the embedder's own maps and structs.
func (c *Config) guarded(alarm func(), barrier *isolation.Barrier) *guard.Guard {
	c.Logger = guard.Logger(c.Logger)
	g := guard.New(c.Logger, alarm)

	// Each provider also gets a gate, which stops its calls if the engine runs on an isolated copy of the data, as for a
	// rehearsal.
	providers := make(map[string]payment.Provider, len(c.Payments))
	for method, p := range c.Payments {
		providers[method] = g.Provider(method, p, barrier.GateFor(p))
	}
	c.Payments = providers
	if c.Clock != nil {
		c.Clock = g.Clock(c.Clock)
	}
	if c.Admission != nil {
		c.Admission = &guardedAdmission{g, c.Admission}
	}
	if report := c.Assembling; report != nil {
		c.Assembling = func(why string) {
			_ = g.Run("Config", "Assembling", func() error { report(why); return nil }) // Run has logged the panic
		}
	}
	if c.Cluster != nil && c.Cluster.Listener != nil {
		cluster := *c.Cluster
		cluster.Listener = g.Listener("Config.Cluster.Listener", cluster.Listener)
		c.Cluster = &cluster
	}
	return g
}

// guardedAdmission rejects a token if the embedder's Admission panics.
type guardedAdmission struct {
	guard *guard.Guard
	given Admission
}

func (a *guardedAdmission) Admitted(ctx context.Context, eventID, holderID, token string) error {
	return a.guard.Run("Config.Admission", "Admitted", func() error { return a.given.Admitted(ctx, eventID, holderID, token) })
}
