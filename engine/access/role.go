package access

import (
	"slices"
	"strings"
)

// Role determines a key's permissions.
type Role string

// The roles, from the weakest to the strongest. Nobody is the role of a caller without a key.
const (
	Nobody    Role = ""
	Buyer     Role = "buyer"
	Door      Role = "door" // for scanners: checks tickets in, and sees the door list
	Viewer    Role = "viewer"
	BoxOffice Role = "box-office"
	Shop      Role = "shop"
	Admin     Role = "admin"
)

// Gateway is the role of a gateway's own key. It reads what is public, and passes on calls with their callers' credentials.
const Gateway Role = "gateway"

// Roles lists the roles that a key can have. Buyers have no keys: a shop signs tokens for them.
var Roles = []Role{Door, Viewer, BoxOffice, Shop, Admin, Gateway}

// Right is a permission that a call needs.
type Right string

// The permissions. Run stands for running sales, Make for creating charts and events, and Govern for administration.
const (
	See      Right = "see"       // published events, seat maps, charts and draws; even with an expired key or token
	Ask      Right = "ask"       // open to callers without a key, but not with an invalid one
	Buy      Right = "buy"       // hold, extend and release seats, join a queue, pay through a provider
	ReadOwn  Right = "read-own"  // a holder's bookings and holds
	Read     Right = "read"      // everybody's bookings, the feed, metrics
	ReadDoor Right = "read-door" // an event's valid tickets, and its check-ins
	CheckIn  Right = "check-in"  // check tickets in
	Run      Right = "run"       // block seats, cancel and refund, record external payments, run waiting rooms, verify admissions
	Make     Right = "make"      // charts and events
	Govern   Right = "govern"    // keys, the cluster, backups, the audit log, manually resolved payments
	// Relay lets a gateway report its callers' IP addresses. Admins lack it, so that nobody puts an admin's key on a gateway.
	Relay Right = "relay"
)

// Buyers have their permissions only for themselves: see [Identity.ActsFor].
var rolesByPermission = map[Right][]Role{
	See:      {Nobody, Gateway, Buyer, Door, Viewer, BoxOffice, Shop, Admin},
	Ask:      {Nobody, Gateway, Buyer, Door, Viewer, BoxOffice, Shop, Admin},
	Buy:      {Buyer, BoxOffice, Shop, Admin},
	ReadOwn:  {Buyer, Viewer, BoxOffice, Shop, Admin},
	Read:     {Viewer, BoxOffice, Shop, Admin},
	ReadDoor: {Door, Viewer, BoxOffice, Shop, Admin},
	CheckIn:  {Door, BoxOffice, Shop, Admin},
	Run:      {BoxOffice, Shop, Admin},
	Make:     {Shop, Admin},
	Govern:   {Admin},
	Relay:    {Gateway},
}

// May reports whether the role has the permission.
func (r Role) May(right Right) bool { return slices.Contains(rolesByPermission[right], r) }

// RolesWith returns the roles that have the permission, from the weakest to the strongest.
func RolesWith(right Right) []Role { return slices.Clone(rolesByPermission[right]) }

func roleNamed(text string) (Role, bool) {
	role := Role(strings.NewReplacer(" ", "-", "_", "-").Replace(strings.ToLower(strings.TrimSpace(text))))
	return role, slices.Contains(Roles, role)
}
