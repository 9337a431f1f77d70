package access

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Identity is an authenticated caller. A nil Identity is trusted with everything.
type Identity struct {
	Role  Role
	KeyID string // or the id of the caller's session: see [Identity.SessionID]
	Name  string // the key's, or the person's
	// Venues and Events restrict the caller, except for public data; empty means unrestricted.
	Venues, Events []string
	// Organizer is the tenant whose shares and quotas the caller uses: the venues of its key, sorted and joined by commas. A
	// buyer has that of the key that signed their token. A guest has that of the newest shop key that names the guest's venue, or
	// else the venue itself. It is empty for a key that covers all venues, and for a caller without a key.
	Organizer string

	// Page is set if the call comes from a web page whose origin only some venues allow. Venues is then narrowed to those.
	Page string

	// The remaining fields apply only to buyers.

	Holder   string   // the only holder that the buyer may act for
	Tier     string   // the waiting room's tier that the buyer may join
	Channels []string // names of the channels whose seats the buyer may claim
	Origin   string   // the only web origin allowed to send the token; "" allows all
	// Booking is set for the token of an order link in a mail. The token has only a visitor's permissions, and package transport
	// lets it read and resell this booking. For a renewal's link, Booking is the id of the renewal's first hold.
	Booking string
	// Email is the address that a guest has confirmed, if their token has it.
	Email string

	// Expires is when the caller's credential expires; zero: never.
	Expires time.Time
}

// May reports whether the caller has the permission, at least for some objects. A limited caller never has Govern, which affects
// all venues.
func (i *Identity) May(right Right) bool {
	if i == nil {
		return true
	}
	scopeAllows := right != Govern || !i.Limited()
	linkAllows := i.Booking == "" || Nobody.May(right)
	return i.Role.May(right) && scopeAllows && linkAllows
}

// Permissions lists what the caller may do, at least for some objects, in alphabetical order.
func (i *Identity) Permissions() []Right {
	return slices.DeleteFunc(slices.Clone(allPermissions), func(right Right) bool { return !i.May(right) })
}

var allPermissions = slices.Sorted(maps.Keys(rolesByPermission))

// ActsFor reports whether the caller may act for the holder.
func (i *Identity) ActsFor(holderID string) bool {
	return i == nil || i.Role != Buyer || holderID == i.Holder
}

// Reaches reports whether the event is in the caller's scope. Outside it, the caller sees only what is public.
func (i *Identity) Reaches(eventID string) bool {
	if !i.Limited() {
		return true
	}
	if len(i.Events) > 0 && !slices.Contains(i.Events, eventID) {
		return false
	}
	return len(i.Venues) == 0 || slices.Contains(i.Venues, VenueOf(eventID))
}

// IsStaffOf reports whether the caller has a key for the event, other than a gateway's. Only such callers see an unpublished
// event, and all its ticket types and channels.
func (i *Identity) IsStaffOf(eventID string) bool {
	if i == nil {
		return true
	}
	hasStaffRole := i.Role != Nobody && i.Role != Buyer && i.Role != Gateway
	return hasStaffRole && i.Reaches(eventID)
}

// Limited reports whether the caller is limited to some venues or events.
func (i *Identity) Limited() bool { return i != nil && len(i.Venues)+len(i.Events) > 0 }

// OwnsChart reports whether the caller may use a chart id. A caller limited to the venue "metalist" may use "metalist" or
// "metalist.seated". The engine still rejects the latter if it is somebody else's venue.
func (i *Identity) OwnsChart(chartID string) bool {
	return i == nil || len(i.Venues) == 0 || slices.ContainsFunc(i.Venues, func(venue string) bool {
		return chartID == venue || strings.HasPrefix(chartID, venue+".")
	})
}

// Scope returns the namespace of the caller's idempotency keys, which stays the same when an API key is replaced by one of the
// same name. It is unrelated to the scope of Reaches.
func (i *Identity) Scope() string {
	switch {
	case i == nil:
		return ""
	case i.Role == Buyer:
		return i.Name + "\x00" + i.Holder
	}
	return i.Name
}

// VenueOf returns the venue of an event_id, which is the text before its first colon.
func VenueOf(eventID string) string {
	venue, _, _ := strings.Cut(eventID, ":")
	return venue
}

func organizerOf(venues []string) string {
	if len(venues) > 1 && !slices.IsSorted(venues) {
		venues = slices.Sorted(slices.Values(venues))
	}
	return strings.Join(venues, ",")
}
