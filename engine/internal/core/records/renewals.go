package records

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// HidesHold reports whether the caller has a renewal's link, which opens only that renewal, and hold n is not part of it.
// Comparing holders is not enough, since sales at the counter may share a holder.
func HidesHold(caller *access.Identity, v txn.View, n uint32) bool {
	return caller.IsRenewalLink() && !opens(caller, v, v.Office.RenewalOfHold(v.No, n))
}

func HidesBooking(caller *access.Identity, v txn.View, n uint32) bool {
	return caller.IsRenewalLink() && !opens(caller, v, v.Office.RenewalOfBooking(v.No, n))
}

// opens reports whether a link's token is for the renewal r, which may be nil. Despite its name, the token's field Booking holds
// the id of the renewal's first hold.
func opens(link *access.Identity, v txn.View, r *boxoffice.Renewal) bool {
	id, _ := publicid.Parse(publicid.Hold, link.Booking)
	return r != nil && id.Group == v.Group && id.Event == r.FirstEvent && id.Number == r.FirstHold
}
