package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// This file has the steps that are special to a move that changes the nights of a stay. A stay is a booking of consecutive events
// of a series, such as nights in a hotel, and MoveRequest.Through names its new last night.
//
// A place is a seat, or room for one person in a standing area. A span is a range of consecutive nights.

// checkStayRequest rejects a request with Through that no booking could accept.
func checkStayRequest(r *MoveRequest) error {
	switch {
	case len(r.EventIDs) > 0:
		return input.Invalid("event_ids", "cannot be combined with through, which is about all nights")
	case r.Best != nil || len(r.BestFor) > 0:
		return input.Invalid("best", "cannot be combined with through. Get a quote for the new nights, and name its seats")
	}
	return nil
}

// nameAddedNightsInTheWay turns the refusal of a stay's new places into a *SpanUnavailableError, which lists all the added nights
// on which they are taken. It returns any other error unchanged.
func (e *instance) nameAddedNightsInTheWay(ctx context.Context, event *catalog.Event, change *bookings.Change, err error) error {
	taken, isRefusal := errors.AsType[*SeatsUnavailableError](err)
	if !isRefusal || change.Stay == nil {
		return err
	}

	// Plan the change again on this node's replica, only to see which nights are in the way. The plan is never committed, so it
	// needs no idempotency key. The refusal stands whatever the replica shows, so an error here only leaves the list shorter.
	refusal := &SpanUnavailableError{EventIDs: []string{taken.EventID}, Cause: taken}
	_ = e.replicas.AwaitWrites(ctx, event.Group)
	_ = change.WithNights(ctx, event, func(v txn.View) error {
		plan, err := bookings.PlanChange(v, change, inventory.Key{})
		if err != nil {
			return err
		}
		if ids := plan.NightsInTheWay(v); slices.Contains(ids, taken.EventID) {
			refusal.EventIDs = ids
		}
		return nil
	})
	return refusal
}
