package engine

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// The places that a waiting room's guarantee keeps for admitted buyers are called promised.

// ReasonGuarantee is the Place.Reason of those in line while WaitingRoom.Guarantee keeps the free places for the buyers inside.
const ReasonGuarantee = "guarantee"

// ErrPlacesPromised means that WaitingRoom.Guarantee keeps the places for admitted buyers. *PromisedError says how many are left.
var ErrPlacesPromised = inventory.ErrPromised

// PromisedError reports that a request would leave too few places for admitted buyers. Nothing has changed. Staff can retry with the
// request's Override.
type PromisedError struct {
	EventID   string
	Available int // how many places the request could have taken from the general sale
}

func (e *PromisedError) Error() string {
	return fmt.Sprintf("usher: %d of the free places of %s can be taken, and the others are promised to admitted buyers: only staff can take those, with override",
		e.Available, e.EventID)
}

// Is makes errors.Is(err, ErrPlacesPromised) true.
func (e *PromisedError) Is(target error) bool { return target == ErrPlacesPromised }

// overrideWarnings warns if a successful write has left too few places for admitted buyers. A failed read must not hide that
// success, so it becomes the warning.
func (e *instance) overrideWarnings(ctx context.Context, eventID string, override bool) (warnings []chart.Problem) {
	if !override {
		return nil
	}
	ref, err := e.catalog.Event(ctx, eventID)
	if err == nil && ref.Settings.Guarantees() {
		warnings, err = e.brokenPromises(ctx, ref)
	}
	if err != nil {
		return []chart.Problem{{Where: "waiting_room.guarantee", Problem: "overridden: it is unknown whether enough places are left for admitted buyers"}}
	}
	return warnings
}

func (e *instance) brokenPromises(ctx context.Context, ref *catalog.Event) ([]chart.Problem, error) {
	if err := e.replicas.AwaitWrites(ctx, ref.Group); err != nil {
		return nil, err
	}
	return txn.Get(ctx, ref, func(v txn.View) ([]chart.Problem, error) { return v.BrokenPromises(), nil })
}

func (e *instance) warnOfOverride(ctx context.Context, h *Hold) {
	const overridden = true
	if len(h.Items) == 0 {
		h.Warnings = append(h.Warnings, e.overrideWarnings(ctx, h.EventID, overridden)...)
	}
	for _, item := range h.Items {
		h.Warnings = append(h.Warnings, e.overrideWarnings(ctx, item.EventID, overridden)...)
	}
}
