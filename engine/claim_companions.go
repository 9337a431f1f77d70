package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard/inventory"
)

// This file enforces EventSpec.PairCompanions. The request alone decides that, because a search gives such seats only to those who ask
// for them, and a substitute is of the same kind as the seat that it replaces.

// ErrCompanionAlone means that an event with PairCompanions was asked for a companion seat without an accessible one.
var ErrCompanionAlone = errors.New("usher: a companion seat is sold only together with a wheelchair space")

// checkCompanions returns ErrCompanionAlone if an event does not allow so many accessible and companion seats together.
func checkCompanions(ref *catalog.Event, accessible, companion int) error {
	if ref.Settings.PairCompanions && companion > 0 && accessible == 0 {
		return fmt.Errorf("%w: %s", ErrCompanionAlone, ref.ID)
	}
	return nil
}

// loneCompanions counts the companion seats among some seats, unless one is accessible. Those of a table that is sold whole do not
// count, since nobody could leave them out.
func loneCompanions(ref *catalog.Event, seats []uint32) (n int) {
	for _, code := range seats {
		if code >= uint32(ref.Chart.Len()) { // places in areas come last
			break
		}
		switch seat := ref.Chart.Seat(code); {
		case seat.Accessible:
			return 0
		case seat.Companion && !ref.Chart.SoldWhole(code):
			n++
		}
	}
	return n
}

// pairCompanions rejects an item that has more lone companion seats than the seats that it replaces, which may be none.
func (c *claim) pairCompanions(ctx context.Context, ref *catalog.Event, it *inventory.Item, replaced []uint32, atCounter bool) error {
	switch {
	case !ref.Settings.PairCompanions:
		return nil
	case atCounter && c.slab != nil:
		return errMustWait // ctx is not the caller's
	case atCounter && identityFrom(ctx).May(access.Run):
		return nil
	case it.Best != nil:
		return checkCompanions(ref, int(it.Best.Accessible), int(it.Best.Companion))
	}
	return checkCompanions(ref, 0, loneCompanions(ref, it.Seats)-loneCompanions(ref, replaced))
}
