package transport

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
)

func TestReservedHoldersCannotBeClaimed(t *testing.T) {
	w := newRightsWorld(t)
	key := must(w.e.Access().Create(t.Context(), access.NewKey{Name: "n", Role: access.Shop, Venues: []string{"hall"}}))
	for holder, reserved := range map[string]bool{
		shard.ExchangeHolder: true, string(group.PendingHolder([16]byte{1})): true, string(group.Pseudonym{1}.Holder()): true,
		"usher-exchanger": false, "erased-ann": false,
	} {
		listed := w.overHTTP(bearer(key.KeyID, key.SigningKey, holder, nil), "GET", asked{path: "/v1/reservations"})
		if reserved {
			listed.fails(401, "unauthenticated")
		} else {
			listed.is(200)
		}

		if _, err := accepted(engine.Caller{Holder: holder}); (err != nil) != reserved {
			t.Errorf("an application's buyer %s: %v", holder, err)
		}
		_, claimErr := w.e.Hold(t.Context(), engine.HoldRequest{EventID: w.event, SeatIDs: []string{w.seat()}, HolderID: holder})
		_, waitErr := w.e.JoinWaitlist(t.Context(), engine.WaitRequest{EventID: w.full, HolderID: holder, Quantity: 1})
		for _, err := range []error{claimErr, waitErr} {
			if _, invalid := errors.AsType[*engine.InvalidError](err); invalid != reserved {
				t.Errorf("seats for %s: %v", holder, err)
			}
		}
	}
}
