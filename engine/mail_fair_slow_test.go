//go:build slow

package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard"
)

// TestPaidTicketsOutlastAFullList: more tickets fail than the dead letters have room for.
func TestPaidTicketsOutlastAFullList(t *testing.T) {
	const orders = shard.MaxAside + 100
	for name, rejection := range map[string]mail.RejectedError{"deferred": {Code: 450}, "account": accountRejected} {
		t.Run(name, func(t *testing.T) {
			r := newSharedMailroom(t)
			own, other := r.arena("hall"), r.arena("club")
			r.box.Fail(rejectFrom(rejection, "fan", "grey"))
			r.sellPlaces(own, "fan", orders)
			r.sellPlaces(other, "grey", 1)
			r.want()
			r.sellPlaces(other, "bob", 1)
			r.want("bob0 tickets 1")

			r.box.Fail(rejectFrom(rejection, "fan"))
			r.wantAhead(r.sentAfter(6*time.Minute), "grey", 1, 1)
			r.box.Fail(nil)
			r.wantAhead(slices.Concat(r.sentAfter(2*time.Hour), r.sentAfter(2*time.Hour)), "fan", orders, orders)
			r.wantFailed(0)
		})
	}
}
