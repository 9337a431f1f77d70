// Package backend resolves what an application has passed as Config.Engine: Usher's engine, a wrapper around it, or an
// implementation of its own. No other package examines an engine's type.
package backend

import (
	"context"
	"errors"
	"reflect"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/integration"
)

// Backend is a resolved engine. Its methods are safe for concurrent use.
type Backend struct {
	Engine
	Streams
	// Core is the engine behind all wrappers. It is nil if there is none, more than one, or one that must not be
	// called directly: see [Resolve].
	Core *engine.Engine
	// Keys has the API keys and the audit log. It is nil for an engine without them.
	Keys *access.Access
	// Integrations has the webhooks and origins of venues. It is nil for an engine without them.
	Integrations *integration.Service
	// WaitlistEntry is nil for an engine without waiting lists.
	WaitlistEntry func(ctx context.Context, entryID string) (engine.WaitlistEntry, error)
	// Published is [engine.Engine.Published].
	Published func(ctx context.Context, eventID string) (bool, error)
	// Settings returns an event's settings as this server has them: only their revision, unless they are newer than known.
	Settings func(ctx context.Context, eventID string, known engine.EventRevision) (Settings, error)
	// WatchHolders is nil for an engine without it.
	WatchHolders func(eventID string) *engine.HolderWatcher

	// The next three are faster or stricter forms of Hold, Chart and Ready. They are not taken from Core, because that would
	// bypass a wrapper's own Hold, Chart or Ready.

	// HoldAsync is nil if the engine decides claims only one by one.
	HoldAsync func(ctx context.Context, rs []engine.HoldRequest, done func(i int, r engine.HoldResult))
	FindChart func(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error)
	Voting    func() error

	several []*engine.Engine // if it is not known whose keys count
}

// These methods are on hot paths, and a call through [Method] allocates.
type (
	batcher interface {
		HoldAsync(ctx context.Context, rs []engine.HoldRequest, done func(i int, r engine.HoldResult))
	}
	publisher interface {
		Published(ctx context.Context, eventID string) (bool, error)
	}
	chartFinder interface {
		FindChart(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error)
	}
)

// Resolve examines e. streams has its remaining methods.
//
// ownAuth means that the application authenticates callers itself. Its wrapper may then be what restricts them, so the
// engine behind it is used only if the wrapper hands it over, with a method Unwrap.
func Resolve(e Engine, streams Streams, ownAuth bool) *Backend {
	b := &Backend{Engine: e, Streams: streams}
	declared := ownOr[func() *engine.Engine](e, "Unwrap", nil)
	if declared != nil {
		b.Core = declared()
	}
	var cores []*engine.Engine
	if b.Core == nil && !ownAuth {
		if cores = unwrap(e); len(cores) == 1 && declared == nil {
			b.Core = cores[0]
		}
	}
	if keys := Method(b, "Access", b.Core.Access); keys != nil {
		b.Keys = keys()
	} else {
		b.several = cores
	}
	if integrations := Method(b, "Integrations", b.Core.Integrations); integrations != nil {
		b.Integrations = integrations()
	}
	b.WaitlistEntry = Method(b, "WaitlistEntry", b.Core.WaitlistEntry)
	b.Settings = b.settingsReader(Method(b, "EventRevision", b.Core.EventRevision))
	b.WatchHolders = Method(b, "WatchHolders", b.Core.WatchHolders)
	if own, ok := e.(batcher); ok {
		b.HoldAsync = own.HoldAsync
	}
	b.FindChart = b.findByReading
	if own, ok := e.(chartFinder); ok {
		b.FindChart = own.FindChart
	}
	b.Published = b.publishedByReading
	if own, ok := e.(publisher); ok {
		b.Published = own.Published
	} else if b.Core != nil {
		b.Published = b.Core.Published
	}
	b.Voting = ownOr(e, "Voting", b.readyAndVoting)
	return b
}

// Method returns an engine method that transport.Engine does not list: that of the application's engine or outermost wrapper
// if it has one, or else core, which must be b.Core's method of that name. It returns nil if there is neither.
func Method[F any](b *Backend, name string, core F) F {
	if m := reflect.ValueOf(b.Core).MethodByName(name); !m.IsValid() || m.Type() != reflect.TypeFor[F]() {
		panic("backend: engine.Engine has no such method " + name)
	}
	if b.Core == nil {
		core = *new(F)
	}
	return ownOr(b.Engine, name, core)
}

// Owns reports whether the application's engine or outermost wrapper has a method of this name.
func (b *Backend) Owns(name string) bool {
	return reflect.ValueOf(b.Engine).MethodByName(name).IsValid()
}

// ownOr returns e's method of this name and type, or else fallback.
func ownOr[F any](e Engine, name string, fallback F) F {
	if m := reflect.ValueOf(e).MethodByName(name); m.IsValid() && m.Type() == reflect.TypeFor[F]() {
		return m.Interface().(F)
	}
	return fallback
}

func (b *Backend) findByReading(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error) {
	_, info, err := b.Chart(ctx, chartID, sha256)
	return info, err
}

func (b *Backend) publishedByReading(ctx context.Context, eventID string) (bool, error) {
	e, err := b.Event(engine.WithConsistency(ctx, engine.Local), eventID)
	return err == nil && !e.Unpublished, err
}

func (b *Backend) readyAndVoting() error {
	if err := b.Ready(); err != nil || b.Core == nil {
		return err
	}
	return b.Core.Voting()
}

// ErrAmbiguousKeys is the error of [Backend.CheckKeys].
var ErrAmbiguousKeys = errors.New("Config.Engine wraps engines that have API keys, and does not say which keys to check: " +
	"give it a method Access() *access.Access, or set Config.Callers")

// CheckKeys returns an error if there are API keys that Keys does not have. Callers must then be refused.
func (b *Backend) CheckKeys() error {
	for _, e := range b.several {
		if keys := e.Access(); keys != nil {
			if has, err := keys.HasKeys(); has || err != nil {
				return ErrAmbiguousKeys
			}
		}
	}
	return nil
}
