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

// Mark returns the mark for a buyer's commands, or 0 if the buyer is not a guest.
func Mark(set *replicas.Set, holder string, from netip.Addr) network.Mark {
	if !IsHolder(holder) {
		return 0
	}
	secret, _ := localSecret(set) // a halted replica fails the command
	return network.NewMark(NetworkID(secret, from), IsConfirmed(holder))
}

func VisitorMark(set *replicas.Set, from netip.Addr) network.Mark {
	return Mark(set, anonymousPrefix, from)
}

// NetworkID returns the keyed hash of an address's network, or 0 if the network is unknown or s is nil. Ids are stored, so the
// hash's input must never change. Plain SHA-256 takes one block, where HMAC would take four.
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
	unknown atomic.Int32 // unknown addresses minus known ones, clamped to about ±gaugeRange
}

// gaugeRange is small, so that a few guests are enough to change the result.
const gaugeRange = 8

func (g *AddressGauge) Note(a netip.Addr) {
	switch known, balance := guest.NetworkOf(a).IsValid(), g.unknown.Load(); {
	case known && balance > -gaugeRange:
		g.unknown.Add(-1)
	case !known && balance < gaugeRange:
		g.unknown.Add(1)
	}
}

// MostlyUnknown reports whether most recent addresses were unknown. In a tie it returns suspected, the caller's own guess.
func (g *AddressGauge) MostlyUnknown(suspected bool) bool {
	balance := g.unknown.Load()
	if balance == 0 {
		return suspected
	}
	return balance > 0
}
