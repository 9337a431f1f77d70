package guests

import (
	"crypto/sha256"
	"encoding/binary"
	"net/netip"
	"sync/atomic"

	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/network"
)

// This file identifies the network that a guest calls from: an IPv4 address or an IPv6 prefix. Guests have no accounts, so limits
// apply to all guests of a network together. A guest's commands carry a mark, which holds a keyed hash of the network and says
// whether the guest has confirmed an e-mail address.

// Mark returns the mark for the commands of a buyer who calls from an address. It returns 0, which means no mark, if the buyer is not
// a guest.
func Mark(set *replicas.Set, holder string, from netip.Addr) network.Mark {
	if !IsHolder(holder) {
		return 0
	}
	secret, _ := localSecret(set) // a halted replica fails the command
	return network.NewMark(NetworkID(secret, from), IsConfirmed(holder))
}

// VisitorMark returns the mark of an anonymous guest at an address.
func VisitorMark(set *replicas.Set, from netip.Addr) network.Mark {
	return Mark(set, anonymousPrefix, from)
}

// NetworkID returns the keyed hash of an address's network, or 0 if the network is unknown or s is nil. Ids are stored, so the hash's
// input must never change. It uses plain SHA-256 over the key and the address, which takes one block, where HMAC would take four.
func NetworkID(s *directory.GuestSecret, a netip.Addr) network.ID {
	prefix := guest.NetworkOf(a)
	if s == nil || !prefix.IsValid() {
		return 0
	}
	const purpose = "network"
	var input [len(s.Identity) + len(purpose) + 16]byte
	first := prefix.Addr().As16()
	n := copy(input[:], s.Identity[:])
	n += copy(input[n:], purpose)
	copy(input[n:], first[:])
	sum := sha256.Sum256(input[:])
	id := network.ID(binary.LittleEndian.Uint32(sum[:]) >> (32 - network.IDBits))
	return max(id, 1) // 0 means unknown
}

// AddressGauge tracks whether this node knows the IP addresses of its recent guests. Without them it cannot tell networks apart. The
// zero value has seen no guests.
type AddressGauge struct {
	unknown atomic.Int32 // the number of unknown addresses minus that of known addresses, clamped to about ±gaugeRange
}

// gaugeRange is small, so that a few guests are enough to change the result.
const gaugeRange = 8

// Note records the address of a guest.
func (g *AddressGauge) Note(a netip.Addr) {
	switch known, balance := guest.NetworkOf(a).IsValid(), g.unknown.Load(); {
	case known && balance > -gaugeRange:
		g.unknown.Add(-1)
	case !known && balance < gaugeRange:
		g.unknown.Add(1)
	}
}

// MostlyUnknown reports whether most recent addresses were unknown. If there were none, or equally many of each kind, it returns
// suspected, the caller's own guess.
func (g *AddressGauge) MostlyUnknown(suspected bool) bool {
	balance := g.unknown.Load()
	if balance == 0 {
		return suspected
	}
	return balance > 0
}
