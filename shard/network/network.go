// Package network bounds what the guests of one network can take together. Anybody can become any number of guests, so a limit
// for each buyer does not stop a script, but networks are harder to come by.
//
// A guest's command carries a [Mark]. Whatever the command takes keeps that mark, and counts against the [Share] of its network:
//
//	unpaid places         shard/inventory/network_share.go
//	idempotency records   shard/inventory/key_share.go
//	queue positions       waitroom/deferred.go
//	waiting list entries  shard/boxoffice/waitlist_networks.go
//	mail                  shard/boxoffice/mail_counts.go
//
// All counts are derived from replicated state, so they hold for the whole cluster.
package network

import (
	"errors"
	"math"

	"github.com/usherhq/usher/shard/fields"
)

// Since is the cluster version that has marks and rules.
const Since = 18

// ID is a keyed hash of a network, of IDBits bits. 0 means that the network is unknown, and then no share applies.
type ID uint32

// IDBits is the size of an ID. Two networks with the same ID have one share, and nobody can bring that about without the key.
const IDBits = 30

// Mark says that a buyer is a guest, whether the guest has confirmed an e-mail address, and from which network the guest has called.
// The zero value is the mark of all other callers. Marks are in logs and snapshots, so their bits never change.
type Mark uint32

// The low bits of a Mark. The ID follows them.
const (
	anonymous Mark = 1
	confirmed Mark = 2
	kindBits       = 32 - IDBits
)

// NewMark returns the mark of a guest.
func NewMark(id ID, isConfirmed bool) Mark {
	if isConfirmed {
		return Mark(id)<<kindBits | confirmed
	}
	return Mark(id)<<kindBits | anonymous
}

// Network returns the guest's network.
func (m Mark) Network() ID { return ID(m >> kindBits) }

// IsAnonymous reports whether the mark is that of a guest who has not confirmed an e-mail address.
func (m Mark) IsAnonymous() bool { return m&anonymous != 0 }

// List writes or reads the mark as a field of variable width.
func (m *Mark) List(f *fields.Fields) { f.U32((*uint32)(m)) }

// Rules are what the log must know of an event's settings for guests. The zero value has the defaults.
type Rules struct {
	Percent uint32 // a network's share, 1…100, or 0 for DefaultPercent. With 100 there is no bound
	// NoAnonymous excludes guests who have not confirmed an e-mail address, and NoGuests excludes all guests. The engine checks
	// ordinary claims itself, but the state machine needs both settings to offer seats to waiting guests.
	NoAnonymous bool
	NoGuests    bool
}

// DefaultPercent is a network's share unless the event has another.
const DefaultPercent = 5

// Fields lists the rules in stored order.
func (r *Rules) Fields(f *fields.Fields) {
	f.U32(&r.Percent)
	f.Bool(&r.NoAnonymous)
	f.Bool(&r.NoGuests)
}

// Allow reports whether the buyer with a mark may be offered seats.
func (r Rules) Allow(m Mark) bool {
	switch {
	case m == 0:
		return true
	case r.NoGuests:
		return false
	case m.IsAnonymous():
		return !r.NoAnonymous
	}
	return true
}

// SharePercent returns Percent, or its default.
func (r Rules) SharePercent() uint32 {
	if r.Percent == 0 {
		return DefaultPercent
	}
	return r.Percent
}

// Share returns a network's share of a total, such as an event's seats. The share is never below minimum.
func (r Rules) Share(total, minimum uint32) Share {
	if r.Percent >= 100 {
		return Unbounded
	}
	return Share(max(uint64(total)*uint64(r.SharePercent())/100, uint64(minimum)))
}

// LeastEntries is the smallest share of a queue or a waiting list. It leaves room for a household or a small office.
const LeastEntries = 14

// Share is how much the guests of one network may have together.
type Share uint32

// Unbounded is the share at an event that sets no bound.
const Unbounded Share = math.MaxUint32

// For returns the most that the whole network may have once a command with this mark is done. For an anonymous guest that is half
// the share, so a script that cannot confirm e-mail addresses leaves the other half to real people.
func (s Share) For(m Mark) uint32 {
	if m.IsAnonymous() && s != Unbounded {
		return uint32(s) / 2
	}
	return uint32(s)
}

// ErrShareUsed is wrapped by the errors below, which say which share the network has used up.
var ErrShareUsed = errors.New("usher: the caller's network has used its share")

// Reasons for refusing a guest.
var (
	ErrPlaces  = error(shareUsed("usher: guests at this IP address hold as many unpaid places as one network may: retry when they have paid" + advice))
	ErrKeys    = error(shareUsed("usher: guests at this IP address have used as many idempotency keys as one network may in 24 hours: releases and payments still work" + advice))
	ErrQueue   = error(shareUsed("usher: too many guests at this IP address wait for a place in the line: retry later" + advice))
	ErrParties = error(shareUsed("usher: guests at this IP address have as many entries on the waiting list as one network may: retry later" + advice))
	ErrMail    = error(shareUsed("usher: this IP address has caused as much mail to this recipient, or in all, as one network may in 24 hours"))
)

const advice = ". A guest who has confirmed an e-mail address has a larger share"

type shareUsed string

func (e shareUsed) Error() string { return string(e) }
func (shareUsed) Unwrap() error   { return ErrShareUsed }
