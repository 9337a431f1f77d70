package shard

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// A bundle over several groups is made by a two-phase commit, which its home group coordinates:
//
//   1. The home group logs Begin.
//   2. Every group that takes part reserves its seats with a Claim that names the Txn.
//   3. The home group logs Decide, which commits only while the bundle is open.
//   4. Resolve notifies the other groups of the result, and Ack records in the home group that they know it.
//
// Until the decision, the bundle is open and its holds do not expire. If the node that runs these steps fails, another node finds
// the old bundle and sends Decide to the home group, which aborts the bundle once its Wait is over, or else reports its state.

// Txn identifies a bundle across groups, by its home group (0: this group) and its number there. The zero Txn means none.
type Txn struct {
	Home   uint16
	Bundle uint32
}

// Begin opens a bundle in its home group.
type Begin struct {
	Event  uint32   // the reservation's first event, which remembers the idempotency key
	Groups []uint16 // the other groups that take part, ascending
	Wait   int64    // milliseconds after which the bundle may be aborted, 1…MaxTTL
	Key    inventory.Key
}

var opBegin = opcode.Define[Begin](opcode.Op{Number: 13, Since: 1})

func (*Begin) Op() *opcode.Op                         { return opBegin }
func (c *Begin) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *Begin) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.FixedList(f, fields.Len8, &c.Groups, math.MaxUint8, fields.Fixed16)
	f.Limit(len(c.Groups) <= MaxGroups)
	fields.Fixed64(f, &c.Wait)
	keyField(f, &c.Key)
}

// apply opens a bundle and returns its number. A retry with its key returns the same bundle, or that bundle's result.
func (c *Begin) apply(s *State, now int64, out *Result) {
	e, ok := s.startCommand(now, c.Event, &c.Key, out)
	if !ok {
		return
	}
	key := e.FollowLink(now, c.Key)
	if !c.valid() {
		out.Err = inventory.ErrBadRequest
		return
	}

	if n := s.bundles.keys[key.Hash]; n != 0 {
		out.Number = n
		out.Bundle = BundleOpen
		out.Replayed = true
		if !s.bundles.Get(n).key.SameRequest(&key) {
			out.Err = inventory.ErrIdempotencyMismatch
			out.Number = 0
		}
		return
	}

	out.Number = s.newBundle(bundle{state: BundleOpen, since: now + c.Wait, key: key, pending: slices.Clone(c.Groups)})
	out.Bundle = BundleOpen

	// The record is kept even if its seats are refused, so it counts against the number of keys that one buyer may store.
	if key.Buyer() != 0 {
		s.own(c.Event).Charge(now, &key)
	}
}

func (c *Begin) valid() bool {
	for i, g := range c.Groups {
		isOtherGroup := g != 0 && g <= MaxGroups
		ascends := i == 0 || g > c.Groups[i-1]
		if !isOtherGroup || !ascends {
			return false
		}
	}
	return c.Wait > 0 && c.Wait <= inventory.MaxTTL
}

// Decide commits an open bundle whose home is this group, or aborts it. It never changes an earlier decision.
type Decide struct {
	Bundle uint32
	Commit bool
	Late   bool   // abort only if the bundle's Wait is over
	TTL    int64  // with Commit: how long the holds last, in milliseconds, MinTTL…MaxLongTTL
	Parts  []Part // with Commit: all parts, beginning with the home event's
	// Life, with Commit, is the shortest maximum lifetime of holds among the events of other groups. It may be zero if no event sets
	// one.
	Life inventory.Life
}

var (
	opDecide     = opcode.Define[Decide](opcode.Op{Number: 14, Since: 1})
	opDecideLife = opcode.Define[Decide](opcode.Op{Number: 101, Since: IsolationVersion})
)

func (c *Decide) Op() *opcode.Op {
	if c.Life != (inventory.Life{}) {
		return opDecideLife
	}
	return opDecide
}

func (c *Decide) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Bundle)
	f.Flags(&c.Commit)
	f.Flags(&c.Late)
	fields.Fixed64(f, &c.TTL)
	fields.FixedList(f, fields.Len8, &c.Parts, MaxItems, partFields)
	if f.Variant() == opDecideLife.Number {
		fields.Fixed32(f, &c.Life.Buyer)
		fields.Fixed32(f, &c.Life.Others)
		f.Require(c.Life != inventory.Life{}, "the bundle's life is all zeros")
	}
}

func partFields(f *fields.Fields, p *Part) {
	fields.Fixed16(f, &p.Group)
	fields.Fixed32(f, &p.Event)
	fields.Fixed32(f, &p.Hold)
	fields.Fixed32(f, &p.Booking)
	fields.Fixed64(f, &p.Amount)
}

// apply returns the bundle's state in out.Bundle; a retried commit gets the first result again. The error is
// ErrBundleEnded if it is too late to commit.
func (c *Decide) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	r := s.bundles.Get(c.Bundle)
	if r == nil || r.home != 0 {
		out.Err = ErrUnknownBundle
		return
	}
	out.Bundle = r.state
	isOpen := r.state == BundleOpen
	switch {
	case c.Commit && isOpen:
		out.Err = s.commit(now, c, *r, out)
	case c.Commit && r.state == BundleEnded:
		out.Err = ErrBundleEnded
	case c.Commit:
		s.replayCommit(r, out)
	case isOpen:
		waitIsOver := r.since <= now
		if waitIsOver || !c.Late {
			s.giveUp(now, c.Bundle, asReleased)
		}
	}
	out.Bundle = s.bundles.Get(c.Bundle).state
}

func (s *State) replayCommit(r *bundle, out *Result) {
	first := r.parts[0]
	out.Number = first.Hold
	out.Token = s.at(first.Event).Token(first.Hold)
	out.Version = s.at(first.Event).Version()
	out.Event = first.Event
	info, _ := s.at(first.Event).HoldInfo(first.Hold)
	out.Expires = info.Expires
	out.Replayed = true
}

// commit moves the open bundle r to BundleHeld, or aborts it if its Wait is over.
func (s *State) commit(now int64, c *Decide, r bundle, out *Result) error {
	switch {
	case c.TTL < inventory.MinTTL || c.TTL > inventory.MaxLongTTL:
		return inventory.ErrBadRequest
	case len(c.Parts) > MaxItems || !r.samePartsHere(c.Parts):
		return inventory.ErrBadRequest
	case r.since <= now:
		s.giveUp(now, c.Bundle, asReleased)
		return ErrBundleEnded
	}
	home := c.Parts[0]
	e := s.own(home.Event)
	if err := e.RefuseKey(&r.key); err != nil {
		return err
	}

	// The idempotency key moves from the bundle to the home event.
	key := r.key
	r.state = BundleHeld
	r.key = inventory.Key{}
	r.since = 0
	r.parts = slices.Clone(c.Parts)
	r.life = c.Life
	s.putBundle(c.Bundle, r)

	// The holds had no expiry while the bundle was open. The maximum lifetime does not apply to long holds.
	until := now + c.TTL
	if !inventory.IsLong(c.TTL) {
		until = min(until, s.ExtendableUntil(home.Event, home.Hold, notBuyer))
	}
	s.moveExpiry(e, home.Hold, until)
	out.Event = home.Event
	e.AnswerHold(home.Hold, until, &out.Outcome)
	e.Remember(now, &key, &out.Outcome)
	return nil
}

// samePartsHere reports whether the parts of this group are exactly the holds that were claimed here, and include the first part.
// Any other part must be in a group that Begin has named.
func (r *bundle) samePartsHere(parts []Part) bool {
	if len(parts) == 0 || parts[0].Group != 0 {
		return false
	}
	unlisted := r.ownParts()
	for _, p := range parts {
		if p.Booking != 0 || p.Amount != 0 {
			return false
		}
		if p.Group != 0 {
			if p.Group > MaxGroups || !slices.Contains(r.pending, p.Group) {
				return false
			}
			continue
		}
		at := slices.IndexFunc(unlisted, func(q Part) bool { return q.Event == p.Event && q.Hold == p.Hold })
		if at < 0 {
			return false
		}
		unlisted = slices.Delete(unlisted, at, at+1)
	}
	return len(unlisted) == 0
}

const asReleased = false

func (s *State) giveUp(now int64, n uint32, expired bool) {
	r := *s.bundles.Get(n)
	end := inventory.HoldReleased
	if expired {
		end = inventory.HoldExpired
	}
	r.state = BundleEnded
	r.endedAt = now
	r.key = inventory.Key{}
	r.since = 0
	s.putBundle(n, r)
	s.endParts(now, &r, end)
}

// Resolve sends the bundle's state in the home group to a participating group.
type Resolve struct {
	Txn      Txn
	State    BundleState // BundleHeld, BundleEnded, BundleBooked or BundleCancelled
	Expired  bool        // with BundleEnded: the holds expired
	Currency [3]byte     // with BundleBooked: the currency of the amounts
	Payment  []byte      // with BundleBooked: the provider's ID of the payment
	Parts    []Part      // with BundleBooked: the amount of each hold
}

var opResolve = opcode.Define[Resolve](opcode.Op{Number: 15, Since: 1})

func (*Resolve) Op() *opcode.Op { return opResolve }

func (c *Resolve) Fields(f *fields.Fields) {
	fields.Fixed16(f, &c.Txn.Home)
	fields.Fixed32(f, &c.Txn.Bundle)
	fields.Fixed8(f, &c.State)
	f.Flags(&c.Expired)
	f.Array(c.Currency[:])
	fields.Blob(f, fields.Len8, &c.Payment, inventory.MaxPaymentLen)
	fields.FixedList(f, fields.Len8, &c.Parts, MaxItems, partFields)
}

// apply sets out.Bundle to BundleEnded if this group has no record of the bundle.
func (c *Resolve) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	n := s.bundles.index[c.Txn]
	r := s.bundles.Get(n)
	if c.Txn.Home == 0 || len(c.Payment) > inventory.MaxPaymentLen {
		out.Err = inventory.ErrBadRequest
		return
	}
	if r == nil {
		out.Bundle = BundleEnded
		return
	}

	// Any combination that is not listed is a repeated or outdated message.
	isActive := r.state == BundleOpen || r.state == BundleHeld
	switch {
	case c.State == BundleHeld && r.state == BundleOpen:
		next := *r
		next.state = BundleHeld
		next.since = 0
		s.putBundle(n, next)
	case c.State == BundleEnded && isActive:
		s.giveUp(now, n, c.Expired)
	case c.State == BundleBooked && isActive:
		s.sellParts(now, n, c)
	case c.State == BundleCancelled && isActive:
		// This group missed the booking. The money has been refunded, so the seats become free.
		s.giveUp(now, n, asReleased)
	case c.State == BundleCancelled && r.state == BundleBooked:
		s.cancelParts(now, n, inventory.ChangeCancelled)
	}
	out.Bundle = s.bundles.Get(n).state
}

// Ack records in the home group that another group has received the bundle's state.
type Ack struct {
	Bundle uint32
	Group  uint16
	State  BundleState // the state that it received; if this is outdated, the group must be notified again
}

var opAck = opcode.Define[Ack](opcode.Op{Number: 16, Since: 1})

func (*Ack) Op() *opcode.Op { return opAck }

func (c *Ack) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Bundle)
	fields.Fixed16(f, &c.Group)
	fields.Fixed8(f, &c.State)
}

func (c *Ack) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	stored := s.bundles.Get(c.Bundle)
	if stored == nil || stored.home != 0 {
		out.Err = ErrUnknownBundle
		return
	}
	out.Bundle = stored.state
	at := slices.Index(stored.pending, c.Group)
	if stored.state != c.State || stored.state == BundleOpen || at < 0 {
		return
	}
	changed := *stored
	changed.pending = slices.Delete(slices.Clone(changed.pending), at, at+1)
	s.putBundle(c.Bundle, changed)
}

// ReplayTxn handles a Claim of step 2 that needs no work, because it was already granted or its bundle is no longer active. It then
// writes the claim's result to out, and returns true. It returns false if the claim has no Txn, or has yet to be decided.
func (s *State) ReplayTxn(c *Claim, out *Result) bool {
	if c.Txn == (Txn{}) {
		return false
	}

	// Outside the home group, the bundle does not exist until its claim is granted.
	n := c.Txn.Bundle
	if c.Txn.Home != 0 {
		n = s.bundles.index[c.Txn]
	}
	r := s.bundles.Get(n)
	switch {
	case r == nil && c.Txn.Home != 0:
		return false
	case r == nil || r.home != c.Txn.Home:
		out.Err = ErrUnknownBundle
		return true
	case r.state != BundleOpen && r.state != BundleHeld:
		out.Err = ErrBundleEnded
		return true
	}

	// If the bundle has holds here, the claim was granted before.
	own := r.ownParts()
	if len(own) == 0 {
		return false
	}
	for i, part := range own {
		e := s.at(part.Event)
		info, _ := e.HoldInfo(part.Hold)
		granted := inventory.Granted{Event: part.Event, Hold: part.Hold, Token: e.Token(part.Hold), Version: e.Version(), Seats: info.Seats}
		if i == 0 {
			out.Event = granted.Event
			out.Number = granted.Hold
			out.Token = granted.Token
			out.Version = granted.Version
		}
		out.Granted = append(out.Granted, granted)
	}
	out.Replayed = true
	return true
}

func (r *bundle) ownParts() []Part {
	own := make([]Part, 0, len(r.parts))
	for _, p := range r.parts {
		if p.Group == 0 {
			own = append(own, p)
		}
	}
	return own
}

// joinTxn returns this group's number for the bundle, and creates its record if another group is the home.
func (s *State) joinTxn(now int64, t Txn) uint32 {
	if t.Home == 0 {
		return t.Bundle
	}
	return s.newBundle(bundle{state: BundleOpen, home: t.Home, at: t.Bundle, since: now})
}

func (s *State) addParts(n uint32, parts []Part) {
	r := *s.bundles.Get(n)
	r.parts = append(slices.Clone(r.parts), parts...)
	s.putBundle(n, r)
}
