// Package backend resolves what an application has passed as Config.Engine: Usher's engine, a wrapper around it, or an
// implementation of its own.
package backend

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// Engine is the part of transport.Engine that this package calls.
type Engine interface {
	Stale(ctx context.Context, eventID string) (time.Duration, error)
}

// Backend is a resolved engine.
type Backend struct {
	// Core is the engine behind all wrappers. It is nil if there is none, or more than one.
	Core *engine.Engine
	// Keys has the API keys and the audit log. It is nil for an engine without them.
	Keys *access.Access

	several []*engine.Engine // if it is not known whose keys count
}

// Resolve examines e.
func Resolve(e Engine) *Backend {
	b, cores := &Backend{}, unwrap(e)
	if len(cores) == 1 {
		b.Core = cores[0]
	}
	if own, ok := e.(interface{ Access() *access.Access }); ok {
		b.Keys = own.Access()
	} else if b.Keys = b.Core.Access(); b.Core == nil {
		b.several = cores
	}
	return b
}

// ErrAmbiguousKeys is the error of [Backend.CheckKeys].
var ErrAmbiguousKeys = errors.New("Config.Engine wraps several engines, and at least one has API keys: " +
	"give it a method Access() *access.Access that returns the keys to check, or set Config.Callers")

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

// As returns e as a T, or else the engine that it wraps.
func As[T any](e any, core *engine.Engine) (T, bool) {
	own, ok := e.(T)
	if !ok && core != nil {
		own, ok = any(core).(T)
	}
	return own, ok
}
