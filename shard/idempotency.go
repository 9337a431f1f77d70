package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// This file makes retries safe. A command may carry an idempotency key, which consists of a hash that identifies the request and a
// fingerprint (Print) of its contents. Each event remembers the results of recent keys in a table of limited size, and "replays" the
// stored result to a retry.

// Keyed is a command with an idempotency key.
type Keyed interface {
	// RequestKey returns the idempotency key, and the event that remembers the result.
	RequestKey() (event uint32, key *inventory.Key)
}

// keyField encodes or decodes an optional idempotency key. A zero key takes one byte.
func keyField(f *fields.Fields, k *inventory.Key) {
	present := !k.IsZero()
	f.Flags(&present)
	if present {
		f.Array(k.Hash[:])
		f.Array(k.Print[:])
		f.Require(!k.IsZero(), "the idempotency key is all zeros")
	}
}

// startCommand finds the event, replays the result of a known key, and checks that there is room for a new key. It returns false if
// the command must stop, in which case out holds the replayed result or the error.
func (s *State) startCommand(now int64, no uint32, key *inventory.Key, out *Result) (*inventory.Event, bool) {
	e, ok := s.startOrReplay(now, no, key, out)
	if !ok {
		return nil, false
	}
	out.Err = e.RefuseKey(key)
	if out.Err != nil {
		return nil, false
	}
	return e, true
}

// refusePaymentKey returns an error if the event has no room for the key of a command that sells a hold.
func (s *State) refusePaymentKey(e *inventory.Event, key *inventory.Key) error {
	if s.version < network.Since {
		return e.RefuseKey(key)
	}
	return e.RefusePaymentKey(key)
}

// startOrReplay finds the event, and replays the result of a known key. It returns false if out is complete. The caller must check
// that there is room for a new key.
func (s *State) startOrReplay(now int64, no uint32, key *inventory.Key, out *Result) (*inventory.Event, bool) {
	out.Reset(now)
	e := s.Live(no)
	if e == nil {
		out.Err = ErrUnknownEvent
		return nil, false
	}
	out.Event = no
	out.Version = e.Version()
	if e.Replay(now, key, &out.Outcome) {
		return nil, false
	}
	return e, true
}

// Replay copies the event's result for a known key into out. It returns false if the key is unknown at the time now. Read-only.
func (s *State) Replay(now int64, event uint32, k *inventory.Key, out *Result) bool {
	out.Reset(now)
	e := s.Event(event)
	return e != nil && e.Replay(now, k, &out.Outcome)
}

// Recall writes what is known about a key to out, and returns false if nothing is. Besides the stored results, it finds requests
// whose payment has no result yet: out.Number is then the checkout, and out.Checkout its state. Read-only.
func (s *State) Recall(now int64, event uint32, k *inventory.Key, out *Result) bool {
	if s.Replay(now, event, k, out) {
		return true
	}
	n := s.checkouts.keys[k.Hash]
	if n == 0 {
		return false
	}
	if r := s.checkouts.Get(n); r.pending.key.SameRequest(k) {
		out.Event = event
		out.Number = n
		out.Checkout = r.state
		out.Replayed = true
	} else {
		out.Err = inventory.ErrIdempotencyMismatch
	}
	return true
}

// MaxRejection is the maximum size in bytes of Reject.Reason.
const MaxRejection = 4 << 10

// Reject makes a rejection the result for an idempotency key, unless the key has one. Every later command with the key then
// gets inventory.ErrRemembered, so an attempt of the same request that was delayed on its way cannot take effect.
type Reject struct {
	Event  uint32
	Key    inventory.Key
	Reason []byte // opaque; see inventory.Event.Rejection
}

var opReject = opcode.Define[Reject](opcode.Op{Number: 155, Since: TicketsVersion})

func (*Reject) Op() *opcode.Op                         { return opReject }
func (c *Reject) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Reject) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	keyField(f, &c.Key)
	fields.Blob(f, fields.Len16, &c.Reason, MaxRejection)
	f.Require(!c.Key.IsZero() && len(c.Reason) <= MaxRejection, "the rejection has no idempotency key, or its reason is too long")
}

// apply stores the rejection. If another attempt of the request came first, out is as for State.Recall.
func (c *Reject) apply(s *State, now int64, out *Result) {
	key := s.KnownKey(now, c.Event, c.Key, nil)
	if s.Recall(now, c.Event, &key, out) {
		return
	}
	if _, ok := s.startCommand(now, c.Event, &key, out); ok {
		out.Err = s.own(c.Event).RememberRejection(now, &key, c.Reason)
	}
}

// A caller that begins to authenticate gets a scope of its own for idempotency keys. A request that it retries across
// this change has another hash than before, its former one. These functions ensure that the retry still gets the first
// result, in whichever order the two arrive.

// ApplyRetried runs a command that may have been applied before under the hash former. It may replace the command's key *k by the
// known key, and then calls apply.
func (s *State) ApplyRetried(now int64, event uint32, k *inventory.Key, former [16]byte, out *Result, apply func()) {
	own := *k
	*k = s.KnownKey(now, event, own, &former)
	apply()
	if out.Err == nil && !out.Replayed && *k == own && !own.IsZero() {
		s.own(event).LinkKey(now, former, &own)
	}
}

// KnownKey returns the idempotency key under which the state knows a command: k or, if the same command came before
// with the hash former, the key with that hash. If the state knows neither, it returns k. Another command with the hash
// former does not count. A nil former means that there is none. Read-only.
func (s *State) KnownKey(now int64, event uint32, k inventory.Key, former *[16]byte) inventory.Key {
	e := s.Event(event)
	if e == nil {
		return k
	}
	k = e.FollowLink(now, k)
	if former == nil {
		return k
	}
	if known, _ := s.findKey(now, e, &k); known {
		return k
	}
	before := inventory.Key{Hash: *former, Print: k.Print}
	if _, same := s.findKey(now, e, &before); same {
		return before
	}
	return k
}

// findKey reports whether there is a result, a payment or a bundle with this key, and whether it is of the same
// command.
func (s *State) findKey(now int64, e *inventory.Event, k *inventory.Key) (known, same bool) {
	known, same = e.Answered(now, k)
	if known {
		return known, same
	}
	if n := s.checkouts.keys[k.Hash]; n != 0 {
		return true, s.checkouts.Get(n).pending.key.SameRequest(k)
	}
	if n := s.bundles.keys[k.Hash]; n != 0 {
		return true, s.bundles.Get(n).key.SameRequest(k)
	}
	return false, false
}
