// Package integration connects a venue with its shop: the webhooks that receive the venue's changes, and the web origins whose
// pages may act there. Both are stored in the log, and take effect on all nodes without a restart.
//
// Get the [Service] from boxoffice.Office.Integrations. Like the engine it trusts its callers: package transport checks that the
// venue is in a key's scope.
package integration

import (
	"context"
	"sync/atomic"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Service has the integrations of all venues. Its methods are safe for concurrent use. Besides the errors that they list,
// they return an *engine.InvalidError for invalid input, and the engine's read or consensus errors.
type Service struct {
	impl any // *service, hidden to keep builds fast: see engine/instance.go
}

type service struct {
	outbox  *webhooks.Outbox
	ready   func(ctx context.Context, invalid ...error) error
	origins atomic.Pointer[originIndex]
}

// serviceOf returns nil for a nil or zero Service, so that methods panic only if they need its state.
func serviceOf(svc *Service) (s *service) {
	if svc != nil {
		s, _ = svc.impl.(*service)
	}
	return s
}

// engineOutbox keeps an internal type out of the package's documentation.
type engineOutbox = *webhooks.Outbox

// New returns the Service of an engine. Only package engine calls it.
func New(o engineOutbox, ready func(ctx context.Context, invalid ...error) error) *Service {
	return &Service{&service{outbox: o, ready: ready}}
}

// read returns the webhooks and origins of all venues, as recent as ctx asks for.
func (s *service) read(ctx context.Context, venueID string, invalid ...error) (x directory.Integrations, err error) {
	if err := s.ready(ctx, append(invalid, checkVenue("venue_id", venueID))...); err != nil {
		return x, err
	}
	if err := s.outbox.Replicas.AwaitFreshness(ctx, 0); err != nil {
		return x, err
	}
	return s.outbox.Integrations()
}

func withLeaderRead(ctx context.Context) context.Context {
	if ctx == nil {
		return nil
	}
	return replicas.WithLevel(ctx, replicas.Linearizable)
}

func checkVenue(field, id string) error {
	if !chart.IsID(id) {
		return input.Invalid(field, "%q is not a valid venue_id: use 1 to 64 of A-Z a-z 0-9 . _ -", id)
	}
	return nil
}
