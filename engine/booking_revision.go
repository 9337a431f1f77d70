package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/inventory"
)

// This file lets a caller change a booking only if nobody else has changed it since the caller read it. The caller sends the
// booking's revision, a hash that works like an HTTP ETag. The log identifies a booking by its event, ref, and its number there.

// Revision returns a hash, like an ETag, of the booking's status, tickets, check-ins, order details and sums. The progress of a
// capture or a refund does not change it. It is for a booking that BookingByID has returned: see CancelRequest.IfRevision.
func (b *Booking) Revision() string {
	decisive := []any{b.BookingID, b.Status, b.OrderDetails}
	for _, t := range b.Tickets {
		decisive = append(decisive, t.TicketID, t.Price, t.CheckedInAt != nil)
	}
	if l := b.Ledger; l != nil {
		decisive = append(decisive, l.Paid, l.Refunded, l.Kept, l.ChargedBack, l.ForResale)
	}
	text, _ := json.Marshal(decisive) // it cannot fail for values that the engine has returned
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// ifRevision returns op with the added condition that the booking has the given revision. An empty revision adds no condition. A
// retry still gets its first response.
//
// op.Command builds the command from the booking's current state, and ifRevision checks the revision after that. If somebody changes
// the tickets before the check, the check fails. If they change them afterwards, the log rejects the outdated command. op.Optimistic
// then makes the engine build the command again, which repeats the check.
func ifRevision[T any](ctx context.Context, op txn.Op[T], booking uint32, revision string) txn.Op[T] {
	if revision != "" {
		build := op.Command
		op.Optimistic = true
		op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd, err := build(ref, key)
			return cmd, cmp.Or(checkRevision(ctx, ref, booking, revision), err)
		}
	}
	return op
}

// checkRevision returns ErrBookingChanged if revision is neither empty nor the booking's current revision.
func checkRevision(ctx context.Context, ref *catalog.Event, booking uint32, revision string) error {
	if revision == "" {
		return nil
	}
	b, err := readBooking(ctx, ref, booking, txn.AsIs, currentState)
	if err == nil && b.Revision() != revision {
		return fmt.Errorf("%w since it was read", ErrBookingChanged)
	}
	return err
}
