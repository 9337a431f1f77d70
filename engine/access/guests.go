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

// A buyer's token is normally signed by a shop. This file covers the tokens that the cluster signs itself: for a guest, who is a
// buyer without an account, and for a link in a mail.
//
// Quotas belong to organizers. An organizer is a tenant of the cluster, named by the venues of its API key, joined by commas. No API
// key signs a guest's token, so the guest's organizer is found through the keys of the venue's shops.

// IsGuestToken reports whether a bearer token looks like one that the cluster has issued, to a guest or for a mailed link. It
// verifies nothing.
func IsGuestToken(token string) bool { return guests.IsToken(token) }

// IsGuest reports whether the caller is a buyer without an account at a shop.
func (i *Identity) IsGuest() bool { return i != nil && i.Role == Buyer && guests.IsHolder(i.Holder) }

// IsRenewalLink reports whether the caller has the token of a renewal's link. A renewal is a hold of a subscriber's seats for the
// next season, and the token reaches only that hold and its booking.
func (i *Identity) IsRenewalLink() bool { return i != nil && strings.HasPrefix(i.Booking, "hold_") }

// IsReservedHolder reports whether a holder id is one that the engine uses itself. No buyer may have it. A holder id names a buyer,
// and is the sub claim of their token.
func IsReservedHolder(id string) bool { return input.IsReservedHolder(id) }

var errReservedSubject = errors.New("the token's sub is reserved for Usher's own use")

var errGuestSubject = errors.New("the token's sub begins with " + guests.HolderPrefix + ", which is reserved for guests")

// applyIssuer applies the rules that depend on who signed a token. A shop's token must not use a holder id that is reserved for
// guests or for the engine. A token that the cluster has signed gets its organizer, and its booking and email claims are accepted. r
// is this node's copy of all API keys.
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
		// A name of its own gives the link its own rate limits and idempotency keys. The holder is not enough for that, because
		// sales at the counter may share a holder.
		i.Name = "link to " + booking
	}
	return nil
}

// venueShops describes the unrevoked keys that sign tokens for a venue.
type venueShops struct {
	organizer string // that of the newest key
	until     int64  // when the last key expires, in unix ms
}

// shopsOf summarizes the signing keys by venue. Keys that are valid for all venues are listed under "".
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
