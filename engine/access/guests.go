package access

import (
	"cmp"
	"errors"
	"math"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/directory"
)

// IsGuestToken reports whether a token looks like the cluster's own, for a guest or a mailed link. It verifies nothing.
func IsGuestToken(token string) bool { return guests.IsToken(token) }

// IsGuest reports whether the caller is a buyer without an account at a shop.
func (i *Identity) IsGuest() bool { return i != nil && i.Role == Buyer && guests.IsHolder(i.Holder) }

// IsRenewalLink reports whether the caller has the token of a renewal's link, which reaches only that hold and its booking.
func (i *Identity) IsRenewalLink() bool { return i != nil && strings.HasPrefix(i.Booking, "hold_") }

// IsReservedHolder reports whether a holder id is one that the engine uses itself. No buyer's token may have it as its sub claim.
func IsReservedHolder(id string) bool { return input.IsReservedHolder(id) }

var errReservedSubject = errors.New("the token's sub is reserved for Usher's own use")

var errGuestSubject = errors.New("the token's sub begins with " + guests.HolderPrefix + ", which is reserved for guests")

// applyIssuer applies the rules that depend on who signed a token. No API key signs the cluster's own tokens, so their organizer
// is found through the venue's shops.
func (r *ring) applyIssuer(i *Identity, booking, email string) error {
	signedByShop := !strings.HasPrefix(i.KeyID, guests.KeyPrefix)
	if signedByShop {
		if guests.IsHolder(i.Holder) {
			return errGuestSubject
		}
		if IsReservedHolder(i.Holder) {
			return errReservedSubject
		}
		return nil
	}
	if len(i.Venues) > 0 {
		i.Organizer = cmp.Or(r.shops[i.Venues[0]].organizer, i.Venues[0])
	}
	i.Email = email
	i.Booking = booking
	if booking != "" {
		// The name gives the link its own rate limits and idempotency keys. The holder would not, because counter sales may share one.
		i.Name = "link to " + booking
	}
	return nil
}

type venueShops struct {
	organizer string
	until     int64 // when the last key expires, in unix ms
}

// shopsOf summarizes the signing keys by venue, with those for all venues under "".
func shopsOf(keys []*directory.Key) map[string]venueShops {
	shops := map[string]venueShops{}
	for _, k := range keys {
		if k.Signing == "" || k.Revoked > 0 {
			continue
		}
		organizer := organizerOf(k.Venues)
		expires := cmp.Or(k.Expires, math.MaxInt64) // 0 means never
		for venue := range strings.SplitSeq(organizer, ",") {
			shops[venue] = venueShops{organizer: organizer, until: max(shops[venue].until, expires)}
		}
	}
	return shops
}

// LacksShop reports whether there are keys, but no valid one that can sign buyers' tokens for the venue.
func (acc *Access) LacksShop(venueID string) (bool, error) {
	a := serviceOf(acc)
	r, err := a.currentKeys()
	validUntil := max(r.shops[""].until, r.shops[venueID].until)
	return len(r.keys) > 0 && validUntil <= a.now().UnixMilli(), err
}
