package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard/inventory"
)

// This file enforces EventSpec.PairCompanions: a companion seat is sold only together with an accessible seat, which is a
// wheelchair space. The rule can be checked from the request, before any seat is granted, because a search gives such seats only
// to claims that ask for them, and a substitute is of the same kind as the seat that it replaces.

// pairCompanions rejects an item, the seats that a claim asks of one event, if it has companion seats but no accessible seat.
// If a hold is being changed, replaced lists its old seats, and the item may keep as many lone companion seats as the hold had.
func (c *claim) pairCompanions(ctx context.Context, ref *catalog.Event, it *inventory.Item, replaced []uint32, atCounter bool) error {
	switch {
	case !ref.Settings.PairCompanions:
		return nil
	case atCounter && c.isBatched():
		return errMustWait // The claim is run again outside its batch, where the permissions of staff are checked.
	case atCounter && identityFrom(ctx).May(access.Run): // Staff at the counter are exempt.
		return nil
	case it.Best != nil:
		return checkCompanions(ref, int(it.Best.Accessible), int(it.Best.Companion))
	}

	// The seats are named. Reject the item if it has more companion seats without a wheelchair space than the old hold had.
	const noAccessibleSeats = 0 // loneCompanions has already taken them into account.
	added := loneCompanions(ref, it.Seats) - loneCompanions(ref, replaced)
	return checkCompanions(ref, noAccessibleSeats, added)
}

// ErrCompanionAlone means that an event with PairCompanions was asked for a companion seat without an accessible one.
var ErrCompanionAlone = errors.New("usher: a companion seat is sold only together with a wheelchair space")

// checkCompanions returns ErrCompanionAlone if the event does not allow a claim with these numbers of accessible and companion seats.
func checkCompanions(ref *catalog.Event, accessible, companion int) error {
	if ref.Settings.PairCompanions && companion > 0 && accessible == 0 {
		return fmt.Errorf("%w: %s", ErrCompanionAlone, ref.ID)
	}
	return nil
}

// loneCompanions counts the companion seats in a list, but returns 0 if the list has an accessible seat. The seats of a table that
// is sold whole do not count, since nobody could leave them out.
func loneCompanions(ref *catalog.Event, seats []uint32) (n int) {
	for _, code := range seats {
		if code >= uint32(ref.Chart.Len()) { // Higher codes stand for places in standing areas, and come last in the list.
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
