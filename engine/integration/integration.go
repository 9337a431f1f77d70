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

// service implements Service. outbox delivers webhooks, and gives access to this node's replicas. ready returns an error if the
// engine cannot serve a call, or if one of invalid, the results of input checks, is an error. origins caches which venues allow each
// web origin.
type service struct {
	outbox  *webhooks.Outbox
	ready   func(ctx context.Context, invalid ...error) error
	origins atomic.Pointer[originIndex]
}

// serviceOf unwraps a Service. It returns nil for a nil or zero one, so that methods panic only if they need its state.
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

// read is the first step of an operation on a venue. It returns the webhooks and origins of all venues, as recent as the context
// asks for. They are stored in the directory, the Raft group that holds the cluster's shared data. read fails if one of invalid is
// an error.
func (s *service) read(ctx context.Context, venueID string, invalid ...error) (x directory.Integrations, err error) {
	if err := s.ready(ctx, append(invalid, checkVenue("venue_id", venueID))...); err != nil {
		return x, err
	}
	if err := s.outbox.Replicas.AwaitFreshness(ctx, 0); err != nil { // group 0 is the directory
		return x, err
	}
	return s.outbox.Integrations()
}

// withLeaderRead returns a context in which read sees all that the directory's leader has.
func withLeaderRead(ctx context.Context) context.Context {
	if ctx == nil {
		return nil // read rejects it
	}
	return replicas.WithLevel(ctx, replicas.Linearizable)
}

func checkVenue(field, id string) error {
	if !chart.IsID(id) {
		return input.Invalid(field, "%q is not a valid venue_id: use 1 to 64 of A-Z a-z 0-9 . _ -", id)
	}
	return nil
}
