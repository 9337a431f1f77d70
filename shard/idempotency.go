package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// An idempotency key has a hash that identifies the request, and a fingerprint (Print) of its contents. Each event remembers the
// results of recent keys in a table of limited size. A payment in progress and an open bundle have no result yet, so their own
// records hold the key.

// Keyed is a command with an idempotency key.
type Keyed interface {
	RequestKey() (event uint32, key *inventory.Key)
}

// keyField encodes or decodes an optional key. A zero key takes one byte.
func keyField(f *fields.Fields, k *inventory.Key) {
	present := !k.IsZero()
	f.Flags(&present)
	if present {
		f.Array(k.Hash[:])
		f.Array(k.Print[:])
		f.Require(!k.IsZero(), "the idempotency key is all zeros")
	}
}

// startCommand finds the event, replays a known key, and checks that there is room for a new one. It returns false if out is complete.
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

// refusePaymentKey fails if the event has no room for the key of a sale. From network.Since on such keys have extra room, so that
// other buyers cannot prevent a payment by filling the table.
func (s *State) refusePaymentKey(e *inventory.Event, key *inventory.Key) error {
	if s.version < network.Since {
		return e.RefuseKey(key)
	}
	return e.RefusePaymentKey(key)
}

// startOrReplay is startCommand without the check for room, which the caller must make.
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
		return s.Live(event) != nil && s.office.RecallKey(event, k, out)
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

// FinalRejectionsVersion stores a short rejection in one record, lets a rejection stop a check-in, leaves a rejected request's key
// to a corrected request, and makes the directory record the attempts of requests.
const FinalRejectionsVersion = 20

// MaxRejection is the maximum size in bytes of Reject.Reason.
const MaxRejection = 4 << 10

// Reject makes a rejection the result for an idempotency key, unless the key has one. Every later command of the same request then
// gets inventory.ErrRemembered, so an attempt that was delayed on its way cannot take effect.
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
	if _, ok := s.startCommand(now, c.Event, &key, out); !ok {
		return
	}

	// A rejection without a reason closes a try of a claim, whose key must serve no other request.
	if s.version < FinalRejectionsVersion || len(c.Reason) == 0 {
		out.Err = s.own(c.Event).RememberRejection(now, &key, c.Reason)
		return
	}
	out.Err = s.own(c.Event).RejectRequest(now, &key, c.Reason)
}

// A key's hash includes the caller's identity, so it changes if the caller begins to authenticate between a request and its
// retry. The authenticated attempt therefore also carries its "former" hash, and the request takes effect once, whichever attempt
// arrives first.

// ApplyRetried calls apply for a command that may have been applied before under the hash former. If the state knows the request
// under another key, that key replaces the command's own, *k, so that apply replays the result.
//
// If the command takes effect now, the unauthenticated attempt may still be on its way, so former becomes an alias of the key
// (see FollowLink).
func (s *State) ApplyRetried(now int64, event uint32, k *inventory.Key, former [16]byte, out *Result, apply func()) {
	sent := *k
	*k = s.KnownKey(now, event, sent, &former)
	apply()
	tookEffect := out.Err == nil && !out.Replayed
	usedSentKey := *k == sent && !sent.IsZero()
	if tookEffect && usedSentKey {
		s.own(event).LinkKey(now, former, &sent)
	}
}

// KnownKey returns the idempotency key under which an earlier attempt of a command was stored. It tries k, or the key that k is
// an alias of, and then former, which may be nil and counts only with the same fingerprint. If neither matches, it returns the
// key that it tried first. Read-only.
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
