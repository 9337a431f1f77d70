package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// Claim is the general command that asks for seats. [Hold] is its fast path, for exactly the named seats of one event; both result
// in holds. Only a Claim can search for seats, use a channel's key, require versions, or cover several events of this group.
//
// A claim has one item for each event. It grants all items or none, and ties several holds together as a bundle. With Any, the items
// are alternatives instead, and the first that can be granted wins.
type Claim struct {
	Items    []inventory.Item // 1…MaxItems, one per event; the first is the home event, which stores the idempotency key
	Any      bool             // grant only the first item that can be granted
	Same     bool             // the same seats on all events, chosen by the first item's Best
	Lease    bool             // Book, Pay and Release must show the fencing token
	Admitted bool             // the holder has an admission from the waiting room
	Buyer    bool             // the caller is a buyer, who may hold only a limited number of seats at a time
	ByLine   bool             // the buyer came through a channel's line; see inventory.Terms
	Override bool             // staff may take places that a waiting room has promised to others
	Mark     network.Mark     // with Buyer: identifies a guest's network, which may hold only a share of the seats
	TTL      int64            // milliseconds, MinTTL…MaxTTL
	Holder   []byte           // 1…MaxHolderLen
	Txn      Txn              // set if the claim is this group's part of a reservation over several groups
	Key      inventory.Key
	// Adjacent, with Same, lists the events just before and just after a span of consecutive events, such as a hotel stay. The
	// search prefers seats that are taken in the adjacent events. It needs SpansVersion.
	Adjacent []uint32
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

// maxAdjacent is the maximum length of Claim.Adjacent.
const maxAdjacent = 2

func (c *Claim) Op() *opcode.Op {
	if len(c.Adjacent) > 0 {
		return opClaimAdjacent
	}
	if c.Override {
		return opClaimOverride
	}
	return opClaim
}

func (c *Claim) Reset() { *c = Claim{Items: c.Items[:0]} }

func (c *Claim) Fields(f *fields.Fields) {
	if f.Reading() {
		c.Override = f.Variant() == opClaimOverride.Number
	}
	if f.Variant() == opClaimAdjacent.Number {
		f.Flags(&c.Override)
		fields.FixedList(f, fields.Len8, &c.Adjacent, maxAdjacent, fields.Fixed32)
		f.Require(len(c.Adjacent) > 0, "the list of adjacent events is empty")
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
	fields.FixedList(f, fields.Len8, &c.Items, MaxItems, inventory.ItemFields)
	keyField(f, &c.Key)
	listed := 0 // all items count, even if the claim takes only one of them
	for i := range c.Items {
		listed += len(c.Items[i].Seats)
	}
	f.Limit(listed <= seating.MaxSeatsPerHold)
}

func (c *Claim) MinVersion() uint32 {
	if c.Mark != 0 {
		return network.Since
	}
	if c.ByLine {
		return RequestsVersion
	}
	return holdVersion(c.Holder, c.TTL, c.Buyer)
}

// RequestKey returns no key for a claim without items, which has no home event.
func (c *Claim) RequestKey() (uint32, *inventory.Key) {
	if len(c.Items) == 0 {
		return 0, nil
	}
	return c.Items[0].Event, &c.Key
}

// The cost of a search for seats, in units of one Hold command. A search from scratch takes tens of microseconds. A search whose
// ranking is cached, because many buyers ask for the same, takes a few.
const (
	searchWork       = 64
	cachedSearchWork = 16
)

// Work estimates the cost of applying the claim, in units of one Hold command.
func (c *Claim) Work() int {
	n := 0
	for i := range c.Items {
		it := &c.Items[i]
		n++
		switch b := it.Best; {
		case b == nil:
		case c.Same && i > 0: // the first item's search covers all events, and this one only adds its free seats
			n += cachedSearchWork
		case b.Apart:
			n += searchWork * (1 + int(b.Quantity))
		case b.NearSeat != 0 || b.NearPoint || c.Same:
			n += searchWork
		default:
			n += cachedSearchWork
		}
		if it.IfGone != inventory.GoneRefuse {
			n += searchWork
		}
	}
	return n
}

// pick holds the seats that were chosen for an item.
type pick struct {
	item  int
	seats []uint32
}

// apply grants the seats, or refuses with the reason. A refusal changes nothing, except that expired holds may have
// ended. out.Number is the first hold; with Any, out.Count is the index of the granted item.
func (c *Claim) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	if out.Err = s.checkClaim(c); out.Err != nil {
		return
	}

	// A retry gets the result of the first attempt.
	home := s.at(c.Items[0].Event)
	out.Event = home.No()
	out.Version = home.Version()
	if s.replayClaim(now, c, out) || s.ReplayTxn(c, out) {
		return
	}

	// End the expired holds first wherever they could affect the decision.
	for i := range c.Items {
		if e := s.at(c.Items[i].Event); c.Buyer || e.MustSweepFirstFor(&c.Items[i]) {
			s.endAllExpired(now, e)
		}
	}
	home = s.at(home.No())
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
	if s.replayClaim(now, c, out) {
		return true
	}

	// Leave to the log the claims that cannot be judged item by item, or without a write.
	if c.Txn != (Txn{}) || c.Same || len(c.Items) > 1 && c.Any {
		return false
	}
	for i := range c.Items {
		e := s.at(c.Items[i].Event)
		if e.Due() <= now && (c.Buyer || e.MustSweepFirstFor(&c.Items[i])) {
			return false // expired holds must end first, here and in other events
		}
		if e.InTour(now) && s.tourIsDue(now, e.No()) {
			return false
		}
	}

	// Check the items in the order in which apply would, so that the refusal is the same.
	for i := range c.Items {
		e := s.at(c.Items[i].Event)
		it := &c.Items[i]
		t := c.terms(it)
		from := len(out.Conflicts)
		t.MaxSeats = s.allowed(e, c.Holder)
		err := e.RefuseItem(now, it, &t, &s.scratch, &out.Outcome)
		if err == nil && e.InTour(now) && !e.MayRefuseLater(it) {
			err = s.refuseItemInTour(c, i, &out.Outcome)
		}
		if err != nil {
			out.Err = err
			out.Event = e.No()
			out.Version = e.Version()
			markItem(out.Conflicts[from:], i)
			s.markUndecided(c, out)
			return true
		}
		if e.MayRefuseLater(it) {
			return false // Claim may still refuse this item, and then does not check later ones
		}
	}
	return false
}

// replayClaim replays a result from the idempotency table; with Any, out.Event is the granted item's.
func (s *State) replayClaim(now int64, c *Claim, out *Result) bool {
	if !s.at(c.Items[0].Event).Replay(now, &c.Key, &out.Outcome) {
		return false
	}
	if c.Any && out.Err == nil && int(out.Count) < len(c.Items) {
		out.Event = c.Items[out.Count].Event
	}
	return true
}

func (c *Claim) terms(it *inventory.Item) inventory.Terms {
	return inventory.Terms{
		TTL: c.TTL, Holder: c.Holder, Admitted: c.Admitted, Lease: c.Lease, Buyer: c.Buyer, Mark: c.Mark, ByLine: c.ByLine, Orphans: it.Orphans,
		Override: c.Override,
	}
}

// checkClaim returns an error if the claim is malformed.
func (s *State) checkClaim(c *Claim) error {
	// Check that the options fit together.
	if len(c.Items) == 0 || len(c.Items) > MaxItems || c.Any && c.Same || c.Same && c.Items[0].Best == nil {
		return inventory.ErrBadRequest
	}
	if len(c.Adjacent) > maxAdjacent || len(c.Adjacent) > 0 && !c.Same {
		return inventory.ErrBadRequest
	}
	if c.Txn != (Txn{}) && (c.Any || !c.Key.IsZero() || c.Txn.Bundle == 0 || c.Txn.Home > MaxGroups) {
		return inventory.ErrBadRequest
	}

	// Check the items: each names another event, and together they do not ask for too many seats.
	total := uint32(0)
	for i := range c.Items {
		it := &c.Items[i]
		if s.Live(it.Event) == nil {
			return ErrUnknownEvent
		}
		for j := range i {
			if c.Items[j].Event == it.Event {
				return inventory.ErrBadRequest
			}
		}
		n, err := it.Check()
		if err != nil {
			return err
		}
		total += n
		if !c.Any && total > seating.MaxSeatsPerHold {
			return inventory.ErrBadRequest
		}
	}
	return nil
}

// grantAll creates a hold for each pick. A bundle ties them together if there are several, or if another
// command decides whether they stay (Txn).
func (s *State) grantAll(now int64, c *Claim, out *Result) {
	// All holds get the same TTL, within the shortest maximum lifetime among their events.
	t := c.terms(&c.Items[0])
	for i := range s.picks {
		t.TTL = s.at(c.Items[s.picks[i].item].Event).HoldLife().Cut(t.TTL)
	}
	bundleNo := uint32(0)
	if c.Txn != (Txn{}) {
		t.TTL = never - now // no expiry until the home group has decided
		bundleNo = s.joinTxn(now, c.Txn)
	} else if len(s.picks) > 1 {
		bundleNo = s.newBundle(bundle{state: BundleHeld})
	}

	// Grant the holds. The result's own fields describe the first hold.
	out.Granted = s.grants.take(len(s.picks))
	for i := range s.picks {
		k := &s.picks[i]
		e := s.own(c.Items[k.item].Event)
		s.endExpiredOn(e, now, k.seats)
		var one inventory.Outcome
		t.Channel = e.ChannelOfPlaces(&c.Items[k.item])
		e.Grant(now, k.seats, &t, bundleNo, &one)
		out.Granted[i] = inventory.Granted{Event: e.No(), Hold: one.Number, Token: one.Token, Version: one.Version, Seats: s.grantedSeats.take(len(k.seats))}
		copy(out.Granted[i].Seats, k.seats)
		if i == 0 {
			out.Event = e.No()
			out.Number = one.Number
			out.Token = one.Token
			out.Version = one.Version
			out.Expires = one.Expires
		}
	}
	out.Count = uint32(s.picks[0].item)
	if bundleNo != 0 {
		parts := make([]Part, len(out.Granted))
		for i, g := range out.Granted {
			parts[i] = Part{Event: g.Event, Hold: g.Hold}
		}
		s.addParts(bundleNo, parts)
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
	_, old, _ := s.at(event).HoldState(hold)
	next := uint32(0)
	parts := make([]Part, n)
	if n > 1 {
		next = s.newBundle(bundle{state: BundleHeld})
	}
	for i := range parts {
		parts[i] = replace(i, next)
	}
	if next != 0 {
		s.addParts(next, parts)
	}
	if old != 0 {
		s.giveUp(now, old, asReleased)
	}
}

// slab allocates the short slices of many results at once. It never reuses memory, so the caller of a command owns its result.
type slab[T any] []T

func (s *slab[T]) take(n int) []T {
	if len(*s) < n {
		*s = make([]T, max(n, 128))
	}
	taken := (*s)[:n:n]
	*s = (*s)[n:]
	return taken
}

// chooseSeats finds the seats for the claim's items and stores them in s.picks, or sets out.Err.
func (s *State) chooseSeats(now int64, c *Claim, out *Result) {
	var together []uint32 // with Same: the seats on every event
	if c.Same {
		together, out.Err = s.findSameSeats(now, c, out)
		if out.Err != nil {
			return
		}
	}

	// Choose seats item by item. Without Any, the first failure refuses the claim. With Any, the first success ends the search, and
	// the first failure is reported if all items fail.
	var firstErr error
	var firstCount, firstNumber uint32 // the details of firstErr
	for i := range c.Items {
		if c.Skip>>i&1 != 0 {
			continue
		}
		from := len(out.Conflicts)
		it := &c.Items[i]
		t := c.terms(it)
		t.MaxSeats = s.allowed(s.at(it.Event), c.Holder)
		seats, err := s.at(it.Event).ChooseItem(now, it, &t, together, &s.scratch, &out.Outcome)
		if err == nil && s.at(it.Event).InTour(now) {
			err = s.refuseItemInTour(c, i, &out.Outcome)
		}
		markItem(out.Conflicts[from:], i)
		switch {
		case err == nil:
			s.picks = append(s.picks, pick{i, seats})
			if c.Any {
				out.Conflicts = out.Conflicts[:0]
				out.Granted = nil
				return
			}
		case !c.Any:
			e := s.at(c.Items[i].Event)
			out.Err = err
			out.Event = e.No()
			out.Version = e.Version()
			return
		case firstErr == nil:
			firstErr = err
			out.Version = s.at(it.Event).Version()
			out.Event = it.Event
			firstCount, firstNumber = out.Count, out.Number
		}
	}
	if c.Any {
		out.Err = firstErr
		out.Count = firstCount
		out.Number = firstNumber
	}
}

// markItem records that the conflicts belong to item i of the claim.
func markItem(list []inventory.Conflict, i int) {
	for k := range list {
		list[k].Item = uint16(i)
	}
}

// findSameSeats finds the best seats that are free on every item's event. All events must share one plan. The
// strictest orphan policy applies to the seats that are free on all events; each event then checks the result
// for itself.
func (s *State) findSameSeats(now int64, c *Claim, out *Result) ([]uint32, error) {
	first := s.at(c.Items[0].Event)
	policy := seating.OrphansAllow

	// Check each item, and intersect the free seats of the events.
	for i := range c.Items {
		it := &c.Items[i]
		e := s.at(it.Event)
		out.Event = e.No()
		out.Version = e.Version()
		t := c.terms(it)
		if it.Best == nil || e.PlanSum() != first.PlanSum() {
			return nil, inventory.ErrBadRequest
		}
		if err := e.CheckItem(now, it, &t); err != nil {
			return nil, err
		}
		policy = max(policy, e.Rules().Orphans, it.Orphans)
		if i == 0 {
			s.freeOnAll = e.FreeIn(s.freeOnAll, t.Reach())
		} else {
			s.freeOnOne = e.FreeIn(s.freeOnOne, t.Reach())
			s.freeOnAll.And(s.freeOnOne)
		}
	}
	out.Event = first.No()
	out.Version = first.Version()
	seats, ok := first.Plan().FindBestInSpan(c.Items[0].Best, s.freeOnAll, s.freeOnAdjacent(c, first), policy, &s.search)
	if !ok {
		return nil, inventory.ErrSeatsUnavailable
	}
	return seats, nil
}

// freeOnAdjacent returns the free seats of each of the claim's adjacent events. It leaves out an event that was deleted, or that
// numbers its seats differently than the claim's first event. The result is valid until the next call.
func (s *State) freeOnAdjacent(c *Claim, first *inventory.Event) []seating.SeatSet {
	n := 0
	for _, no := range c.Adjacent {
		if e := s.Live(no); e != nil && e.PlanSum() == first.PlanSum() {
			s.freeBeside[n] = e.FreeIn(s.freeBeside[n], inventory.Reach{})
			n++
		}
	}
	return s.freeBeside[:n]
}
