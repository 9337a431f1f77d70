package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/shard/table"
)

// Claim is the general command that asks for seats. [Hold] is its fast path, for exactly the named seats of one event; both
// result in holds. Only a Claim can search for seats, ask for the seats of a channel, require versions, or cover several events
// of this group.
//
// A claim has one item for each event. It grants all items or none, and ties several holds together as a bundle. With Any, the
// items are alternatives instead, and the first that can be granted wins.
type Claim struct {
	Items    []inventory.Item // 1…MaxItems, one per event; the first is the home event, which stores the idempotency key
	Any      bool             // grant only the first item that can be granted
	Same     bool             // the same seats on all events, chosen by the first item's Best
	Lease    bool             // Book, Pay and Release must show the fencing token
	Admitted bool             // the holder has an admission from the waiting room
	Buyer    bool             // the caller is a buyer, who may hold only a limited number of seats at a time
	ByLine   bool             // the buyer was admitted from a channel's own queue in the waiting room
	Override bool             // staff may take places that a waiting room has promised to others
	Mark     network.Mark     // with Buyer: identifies a guest's network, which may hold only a share of the seats
	TTL      int64            // milliseconds, MinTTL…MaxTTL
	Holder   []byte           // 1…MaxHolderLen
	Txn      Txn              // set if the claim is this group's part of a reservation over several groups
	Key      inventory.Key
	// Adjacent, with Same, lists the events just before and just after a span of consecutive events, such as a hotel stay. The
	// search prefers seats that are taken in the adjacent events. It needs SpansVersion.
	Adjacent []uint32
	// Settings, if not empty, makes the claim a plain span (see claim_span.go). It lists the version of the settings that each item's
	// event must have. It needs PlainSpanVersion.
	Settings []uint32
	// Skip is a bit mask of the items that a claim with Any leaves out; at least one item must remain. It is not in the log: each
	// replica derives it.
	Skip uint64
}

var _ [64 - MaxItems]struct{} // fails to compile if Claim.Skip is too small

var (
	opClaim         = opcode.Define[Claim](opcode.Op{Number: 12, Since: 1})
	opClaimOverride = opcode.Define[Claim](opcode.Op{Number: 251, Since: GuaranteeVersion})
	opClaimAdjacent = opcode.Define[Claim](opcode.Op{Number: 253, Since: SpansVersion})
)

const maxAdjacent = 2

func (c *Claim) Op() *opcode.Op {
	if c.isPlainSpan() {
		return opClaimSpan
	}
	if len(c.Adjacent) > 0 {
		return opClaimAdjacent
	}
	if c.Override {
		return opClaimOverride
	}
	return opClaim
}

func (c *Claim) Reset() { *c = Claim{Items: c.Items[:0], Settings: c.Settings[:0]} }

// Fields encodes or decodes the claim. When it decodes, f.Flags overwrites inTxn and marked, which say whether the optional
// fields follow.
func (c *Claim) Fields(f *fields.Fields) {
	if f.Reading() {
		c.Override = f.Variant() == opClaimOverride.Number
	}
	isSpan := f.Variant() == opClaimSpan.Number
	if isSpan || f.Variant() == opClaimAdjacent.Number {
		f.Flags(&c.Override)
		fields.FixedList(f, fields.Len8, &c.Adjacent, maxAdjacent, fields.Fixed32)
		f.Require(isSpan || len(c.Adjacent) > 0, "the list of adjacent events is empty")
	}
	inTxn := c.Txn != Txn{}
	marked := c.Mark != 0
	f.Flags(&c.Any, &c.Same, &c.Lease, &c.Admitted, &inTxn, &c.Buyer, &c.ByLine, &marked)
	markField(f, marked, c.Buyer, &c.Mark)
	fields.Fixed32(f, &c.TTL)
	fields.Blob(f, fields.Len8Or16, &c.Holder, inventory.MaxHolderLen)
	if inTxn {
		fields.Fixed16(f, &c.Txn.Home)
		fields.Fixed32(f, &c.Txn.Bundle)
		f.Require(c.Txn != Txn{}, "the bundle's id is all zeros")
	}
	if isSpan {
		c.nightFields(f)
	} else {
		fields.FixedList(f, fields.Len8, &c.Items, MaxItems, inventory.ItemFields)
	}
	keyField(f, &c.Key)
	listed := 0 // all items count, even if the claim takes only one of them
	for i := range c.Items {
		listed += len(c.Items[i].Seats)
	}
	f.Limit(listed <= seating.MaxSeatsPerHold)
}

// RequestKey returns no key for a claim without items, which has no home event.
func (c *Claim) RequestKey() (uint32, *inventory.Key) {
	if len(c.Items) == 0 {
		return 0, nil
	}
	return c.Items[0].Event, &c.Key
}

// apply grants the seats, or refuses with the reason. A refusal changes nothing, except that expired holds may have
// ended. out.Number is the first hold; with Any, out.Count is the index of the granted item.
func (c *Claim) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	if out.Err = s.checkClaim(c); out.Err != nil {
		return
	}

	home := s.at(c.Items[0].Event)
	out.Event = home.No()
	out.Version = home.Version()
	if s.replayClaim(now, c, out) || s.ReplayTxn(c, out) || s.refuseSettings(c, out) {
		return
	}

	// Expired holds stay in the state until a sweep ends them. Sweep first wherever they could affect a buyer's limit or a search.
	for i := range c.Items {
		if e := s.at(c.Items[i].Event); c.Buyer || e.MustSweepFirstFor(&c.Items[i]) {
			s.endAllExpired(now, e)
		}
	}
	home = s.at(home.No()) // a sweep may have replaced the event by a copy
	out.Version = home.Version()

	// Choose the seats of all items before granting any, so that a refusal leaves nothing to undo.
	s.picks = s.picks[:0]
	s.chooseSeats(now, c, out)
	if out.Err != nil {
		s.markUndecided(c, out)
		return
	}
	if out.Err = home.RefuseKey(&c.Key); out.Err != nil {
		return
	}
	s.grantAll(now, c, out)
	s.own(home.No()).Remember(now, &c.Key, &out.Outcome)
}

// RefuseClaim reports whether applying c would reject it or replay its first result; out is then that result. The leader uses it to
// keep lost claims out of the log. It never searches for seats: a claim for the best seats is refused only if too few are available,
// or if the same search has failed on this replica and no seat has become free since.
func (s *State) RefuseClaim(now int64, c *Claim, out *Result) bool {
	out.Reset(now)
	if out.Err = s.checkClaim(c); out.Err != nil {
		return true
	}
	home := s.at(c.Items[0].Event)
	out.Event = home.No()
	out.Version = home.Version()
	if s.replayClaim(now, c, out) || s.refuseSettings(c, out) {
		return true
	}

	// Leave to the log the claims that cannot be judged item by item, or that need a sweep, which is a write.
	hasAlternatives := c.Any && len(c.Items) > 1
	if c.Txn != (Txn{}) || c.Same || hasAlternatives {
		return false
	}
	if s.sweepIsDue(now, c) {
		return false
	}
	return s.refuseItems(now, c, out)
}

// sweepIsDue reports whether expired holds, in the claim's events or their tours, may have to end before it can be decided.
func (s *State) sweepIsDue(now int64, c *Claim) bool {
	for i := range c.Items {
		e := s.at(c.Items[i].Event)
		if e.Due() <= now {
			if c.Buyer || e.MustSweepFirstFor(&c.Items[i]) {
				return true
			}
		}
		if e.InTour(now) && s.tourIsDue(now, e.No()) {
			return true
		}
	}
	return false
}

// refuseItems reports whether apply is certain to refuse an item, and writes that refusal to out. It follows apply's order, so
// that the refusal is the same. RefuseItem makes only some of apply's checks. If another could fail (MayRefuseLater), apply might
// stop before the tour's limit or the next item, so the log must decide.
func (s *State) refuseItems(now int64, c *Claim, out *Result) bool {
	for i := range c.Items {
		e := s.at(c.Items[i].Event)
		item := &c.Items[i]
		terms := c.terms(s, item)
		firstConflict := len(out.Conflicts)
		terms.MaxSeats = s.allowed(e, c.Holder)
		err := e.RefuseItem(now, item, &terms, &s.scratch, &out.Outcome)
		if err == nil && e.InTour(now) && !e.MayRefuseLater(item) {
			err = s.refuseItemInTour(c, i, &out.Outcome)
		}
		if err != nil {
			out.Err = err
			out.Event = e.No()
			out.Version = e.Version()
			markItem(out.Conflicts[firstConflict:], i)
			s.markUndecided(c, out)
			return true
		}
		if e.MayRefuseLater(item) {
			return false
		}
	}
	return false
}

func (s *State) replayClaim(now int64, c *Claim, out *Result) bool {
	if !s.at(c.Items[0].Event).Replay(now, &c.Key, &out.Outcome) {
		return false
	}
	if c.Any && out.Err == nil && int(out.Count) < len(c.Items) {
		out.Event = c.Items[out.Count].Event
	}
	return true
}

func (c *Claim) terms(s *State, it *inventory.Item) inventory.Terms {
	return inventory.Terms{
		TTL: c.TTL, Holder: c.Holder, Admitted: c.Admitted, Lease: c.Lease, Buyer: c.Buyer, Mark: c.Mark, ByLine: c.ByLine, Orphans: it.Orphans,
		Override: c.Override, Guest: s.limitsAsGuest(c.Mark),
	}
}

func (s *State) checkClaim(c *Claim) error {
	if len(c.Items) == 0 || len(c.Items) > MaxItems || !c.optionsFit() {
		return inventory.ErrBadRequest
	}

	total := uint32(0)
	for i := range c.Items {
		item := &c.Items[i]
		if s.Live(item.Event) == nil {
			return ErrUnknownEvent
		}
		for j := range i {
			if c.Items[j].Event == item.Event {
				return inventory.ErrBadRequest
			}
		}
		people, err := item.Check()
		if err != nil {
			return err
		}
		total += people
		if !c.Any && total > seating.MaxSeatsPerHold {
			return inventory.ErrBadRequest
		}
	}
	return nil
}

// optionsFit requires that the claim has an item.
func (c *Claim) optionsFit() bool {
	switch {
	case c.Same && c.Any:
		return false
	case c.Same && c.Items[0].Best == nil:
		return false
	case len(c.Adjacent) > maxAdjacent:
		return false
	case len(c.Adjacent) > 0 && !c.Same:
		return false
	case c.isPlainSpan():
		return c.spanFits()
	case c.Txn == Txn{}:
		return true
	}

	validTxn := c.Txn.Bundle != 0 && c.Txn.Home <= MaxGroups
	return validTxn && !c.Any && c.Key.IsZero()
}

// grantAll creates a hold for each of s.picks, and a bundle if there are several or the claim has a Txn.
func (s *State) grantAll(now int64, c *Claim, out *Result) {
	// All holds get the same TTL, within the shortest maximum lifetime among their events.
	terms := c.terms(s, &c.Items[0])
	for i := range s.picks {
		terms.TTL = s.at(c.Items[s.picks[i].item].Event).HoldLife().Cut(terms.TTL)
	}
	bundleNo := uint32(noBundle)
	if c.Txn != (Txn{}) {
		terms.TTL = never - now // no expiry until the home group has decided
		bundleNo = s.joinTxn(now, c.Txn)
	} else if len(s.picks) > 1 {
		bundleNo = table.Add(&s.bundles.bundleTable, s.gen) // stored once it has its parts
	}

	out.Granted = cut(&s.grants, len(s.picks))
	for i := range s.picks {
		picked := &s.picks[i]
		e := s.own(c.Items[picked.item].Event)
		s.endExpiredOn(e, now, picked.seats)
		var hold inventory.Outcome
		terms.Channel = e.ChannelOfPlaces(&c.Items[picked.item])
		terms.Night = c.nightFlag(picked.item)
		e.Grant(now, picked.seats, &terms, bundleNo, &hold)
		seats := cut(&s.grantedSeats, len(picked.seats))
		copy(seats, picked.seats)
		out.Granted[i] = inventory.Granted{Event: e.No(), Hold: hold.Number, Token: hold.Token, Version: hold.Version, Seats: seats}
		if i == 0 {
			out.Event = e.No()
			out.Number = hold.Number
			out.Token = hold.Token
			out.Version = hold.Version
			out.Expires = hold.Expires
		}
	}
	out.Count = uint32(s.picks[0].item)

	if bundleNo == noBundle {
		return
	}
	parts := make([]Part, len(out.Granted))
	for i := range out.Granted {
		parts[i] = Part{Event: out.Granted[i].Event, Hold: out.Granted[i].Hold}
	}
	if c.Txn != (Txn{}) {
		s.addParts(bundleNo, parts)
	} else {
		s.putBundle(bundleNo, bundle{state: BundleHeld, parts: parts})
	}
}

// HoldParts returns the holds of a hold's bundle, or else the hold itself. Callers must not change them. Read-only.
func (s *State) HoldParts(event, hold uint32) []Part {
	_, n, _ := s.at(event).HoldState(hold)
	if r := s.bundles.Get(n); r != nil {
		return r.parts
	}
	return []Part{{Event: event, Hold: hold}}
}

// ReplaceParts replaces an active hold, and its bundle if it has one, by n new holds. The old bundle must be entirely in this group.
// replace is called for each new hold, and puts it in place of an old hold; it gets the number of the new bundle, which is 0 if n is
// 1. The remaining old holds are released.
func (s *State) ReplaceParts(now int64, event, hold uint32, n int, replace func(i int, bundle uint32) Part) {
	_, oldBundle, _ := s.at(event).HoldState(hold)
	newBundle := uint32(0)
	parts := make([]Part, n)
	if n > 1 {
		newBundle = s.newBundle(bundle{state: BundleHeld})
	}
	for i := range parts {
		parts[i] = replace(i, newBundle)
	}
	if newBundle != 0 {
		s.addParts(newBundle, parts)
	}
	if oldBundle != 0 {
		s.giveUp(now, oldBundle, asReleased)
	}
}

// slab saves allocations by cutting short slices from one large array. No part is handed out twice, so the caller of a command
// may keep its result.
type slab[T any] []T

func cut[T any](s *slab[T], n int) []T {
	if len(*s) < n {
		*s = make([]T, max(n, 128))
	}
	taken := (*s)[:n:n]
	*s = (*s)[n:]
	return taken
}
