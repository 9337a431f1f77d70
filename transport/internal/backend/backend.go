// Package backend resolves what an application has passed as Config.Engine: Usher's engine, a wrapper around it, or an
// implementation of its own. No other package examines an engine's type. Start at [Resolve].
package backend

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/integration"
)

// Backend is what a server serves from: a node's resolved engine, or a gateway's mirrors. It is safe for concurrent use.
type Backend struct {
	Reader
	// Optional holds, as function fields, the newer methods that the interface Engine lacks. Each is taken from Config.Engine if that has
	// the method, and otherwise from Core. If neither has it, the field is nil, except for Published, which has a fallback.
	Optional
	// Engine is Config.Engine. It is nil on a gateway, which passes upstream whatever Reader cannot serve.
	Engine Engine
	// Core is the engine behind all wrappers. It is nil if there is none, more than one, or one that must not be
	// called directly: see [Resolve].
	Core *engine.Engine
	// Keys holds the API keys and the audit log. It is nil for an engine without them.
	Keys *access.Access
	// Integrations holds the webhooks and origins of venues. It is nil for an engine without them.
	Integrations *integration.Service
	// Settings returns an event's settings as this server sees them. known is the revision that the caller already has. If the settings
	// have not changed since then, the result has only the fields Revision and Limited.
	Settings func(ctx context.Context, eventID string, known engine.EventRevision) (Settings, error)

	// HoldAsync decides several claims together. It is nil unless Config.Engine itself has the method, because Core's would bypass a
	// wrapper's Hold.
	HoldAsync func(ctx context.Context, rs []engine.HoldRequest, done func(i int, r engine.HoldResult))
	// FindChart describes a chart. It is Config.Engine's method of that name, or else calls its Chart, which is slower.
	FindChart func(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error)
	// Voting is a stricter form of Ready. It is Config.Engine's method of that name, or else readyAndVoting.
	Voting func() error

	candidateCores []*engine.Engine // the engines found behind a wrapper that does not say whose API keys to check
}

// The methods that Resolve looks for besides those of Optional.
type (
	batcher interface {
		HoldAsync(ctx context.Context, rs []engine.HoldRequest, done func(i int, r engine.HoldResult))
	}
	chartFinder interface {
		FindChart(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error)
	}
	unwrapper  interface{ Unwrap() *engine.Engine }
	integrator interface{ Integrations() *integration.Service }
	voter      interface{ Voting() error }
)

// Resolve finds the engine behind e, and all methods that routes may call. e may be a wrapper: an application's type that forwards to
// Usher's engine and overrides some of its methods. The wrapper may lack the engine's newer methods, which are then called on the engine
// directly.
//
// ownAuth means that the application authenticates callers itself. Its wrapper may then be what restricts them, so the engine behind it
// is used only if the wrapper hands it over, with a method Unwrap.
func Resolve(e Engine, ownAuth bool) *Backend {
	b := &Backend{Reader: e, Engine: e}

	// Find Usher's own engine: ask the wrapper for it, or else search the wrapper's fields.
	wrapper, hasUnwrap := e.(unwrapper)
	if hasUnwrap {
		b.Core = wrapper.Unwrap()
	}
	var cores []*engine.Engine
	if b.Core == nil && !ownAuth {
		cores = unwrap(e)
		if len(cores) == 1 && !hasUnwrap { // a wrapper whose Unwrap returns nil withholds its engine
			b.Core = cores[0]
		}
	}

	// Collect the methods, the API keys and the integrations. Where the wrapper has its own, they take precedence.
	//
	// b.Access is the method that returns the API keys. Without it the server cannot check keys, although the engines behind the wrapper
	// may have some. Remember these engines, so that CheckKeys can detect that.
	b.bindMethods(e)
	if b.Access != nil {
		b.Keys = b.Access()
	} else {
		b.candidateCores = cores
	}
	if own, ok := e.(integrator); ok {
		b.Integrations = own.Integrations()
	} else if b.Core != nil {
		b.Integrations = b.Core.Integrations()
	}
	return b
}

// bindMethods sets the function fields of b. It begins with fallbacks, overwrites them with the methods of Core, and overwrites
// those with the methods of e. bind sets each field of Optional for which its argument has a method.
func (b *Backend) bindMethods(e Engine) {
	b.Published = b.publishedByReading
	b.Settings = b.readSettings
	b.FindChart = b.findByReading
	b.Voting = b.readyAndVoting
	if b.Core != nil {
		b.bind(b.Core)
	}
	b.bind(e)
	if own, ok := e.(batcher); ok {
		b.HoldAsync = own.HoldAsync
	}
	if own, ok := e.(chartFinder); ok {
		b.FindChart = own.FindChart
	}
	if own, ok := e.(voter); ok {
		b.Voting = own.Voting
	}
}

// findByReading is the fallback for FindChart. It reads the whole chart.
func (b *Backend) findByReading(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error) {
	_, info, err := b.Engine.Chart(ctx, chartID, sha256)
	return info, err
}

// publishedByReading is the fallback for Published. It reads the whole event from this replica.
func (b *Backend) publishedByReading(ctx context.Context, eventID string) (bool, error) {
	e, err := b.Event(engine.WithConsistency(ctx, engine.Local), eventID)
	return err == nil && !e.Unpublished, err
}

// readyAndVoting is the fallback for Voting. It returns nil if the engine is ready and, if there is a Core, its own Voting
// succeeds.
func (b *Backend) readyAndVoting() error {
	if err := b.Ready(); err != nil || b.Core == nil {
		return err
	}
	return b.Core.Voting()
}

// ErrAmbiguousKeys is the error of [Backend.CheckKeys].
var ErrAmbiguousKeys = errors.New("Config.Engine wraps engines that have API keys, and does not say which keys to check: " +
	"give it a method Access() *access.Access, or set Config.Callers")

// CheckKeys returns an error if an engine behind the wrapper has, or may have, API keys that the server cannot check. All callers
// must then be refused.
func (b *Backend) CheckKeys() error {
	for _, e := range b.candidateCores {
		if keys := e.Access(); keys != nil {
			if has, err := keys.HasKeys(); has || err != nil {
				return ErrAmbiguousKeys
			}
		}
	}
	return nil
}
