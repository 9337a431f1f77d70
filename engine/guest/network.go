package guest

import (
	"net/netip"

	"github.com/usherhq/usher/shard/network"
)

// Guests need no account, so one script could pose as many. The guests of one network therefore get only a share of an event.

// ErrNetworkLimit means that the guests of the caller's network have used up their share of what the error's text names: unpaid
// places, entries in a queue or waiting list, idempotency keys, or mail. A confirmed guest has a larger share of all but mail.
var ErrNetworkLimit = network.ErrShareUsed

// NetworkOf returns the addresses that count as one client: an IPv4 address, or an IPv6 /48, which is the most that one
// subscriber usually gets (RFC 6177). Subscribers with smaller prefixes share theirs, as those behind a carrier-grade NAT share
// an address.
//
// The result is invalid for a loopback, private or link-local address, which belongs to a proxy that hides many clients.
func NetworkOf(a netip.Addr) netip.Prefix {
	a = a.Unmap()
	if a.IsLoopback() || a.IsPrivate() || a.IsLinkLocalUnicast() {
		return netip.Prefix{}
	}
	prefix, _ := a.Prefix(min(a.BitLen(), 48)) // cannot fail
	return prefix
}

// MailLimits bound the messages that one network's visitors can trigger without paying, in any 24 hours and in the whole cluster:
// confirmation codes, links, offers, admissions, and messages about free bookings. 0 means the default.
type MailLimits struct {
	PerRecipient int // to one mailbox; DefaultMailPerRecipient
	PerNetwork   int // to anybody; DefaultMailPerNetwork
}

// The defaults of MailLimits, and the highest value of both.
const (
	DefaultMailPerRecipient = 20
	DefaultMailPerNetwork   = 10_000
	MaxMailLimit            = 100_000
)

// MaxNetworksListed is how many items a NetworkList has at most.
const MaxNetworksListed = 20

// NetworkList lists the networks whose guests hold the largest shares of an event.
type NetworkList struct {
	// Percent is the event's Limits.NetworkPercent, or its default.
	Percent int `json:"network_percent"`
	// PlacesShare is how many unpaid seats and places one network may hold, and QueueShare how many queue tickets it may have in the general
	// line now. Anonymous guests stop at half of each. 0 means that there is no bound, or no waiting room.
	PlacesShare int `json:"places_share,omitempty"`
	QueueShare  int `json:"queue_share,omitempty"`
	// Items begin with the network that has the most in all.
	Items []Network `json:"items"`
}

// Network counts what the guests of one network have of an event.
type Network struct {
	// NetworkID is a keyed hash, from which the IP address cannot be told.
	NetworkID  string `json:"network_id"`
	HeldPlaces int    `json:"held_places"` // seats and places that are not paid yet
	Queued     int    `json:"queued"`      // in the lobby or in line, in all lines of the event's waiting room
	Inside     int    `json:"inside"`      // admitted, and not finished
	Deferred   int    `json:"deferred"`    // waiting until the network is below its share of a line, or of the places
	Waitlisted int    `json:"waitlisted"`  // parties that wait on the waiting list
}

// NetworkRemoval names the network to remove from an event.
type NetworkRemoval struct{ EventID, NetworkID string }

// RemovedNetwork counts what a NetworkRemoval has ended.
type RemovedNetwork struct {
	// Holds counts the released holds, except a waiting room's holds that ended with their admission.
	Holds      int `json:"holds"`
	Queued     int `json:"queued"`     // queue tickets, deferred ones included
	Waitlisted int `json:"waitlisted"` // parties
	// HoldsKept counts the holds that stay, because they are being paid for or are incomplete.
	HoldsKept int `json:"holds_kept"`
}
