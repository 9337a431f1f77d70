package seats

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// bundlesPerChunk is how many consecutive bundles are forgotten together.
const bundlesPerChunk = 64

// ModelBundle is a bundle. A part's Group is 0 if the part is in this group. The model never removes bundles, but marks as
// forgotten those that the real state drops.
type ModelBundle struct {
	Number    uint32
	State     shard.BundleState
	Home      uint16 // the group that decides it, or 0 if that is this group
	At        uint32 // its number in the home group
	Parts     []ModelPart
	Pending   []uint16 // groups that do not know its present state yet
	Since     int64    // while open: the deadline for the commit if this is its home group, otherwise when it was prepared
	EndedAt   int64
	Life      inventory.Life // how long its events in other groups let a hold last
	Key       inventory.Key  // the idempotency key of Begin; kept only by the home group, and only while open
	Forgotten bool
}

type ModelPart struct {
	shard.Part
	Hold *ModelHold // nil if the part is in another group
}

// bundle returns nil for an unknown or forgotten bundle.
func (m *Model) bundle(n uint32) *ModelBundle {
	if n < 1 || int(n) > len(m.Bundles) || m.Bundles[n-1].Forgotten {
		return nil
	}
	return m.Bundles[n-1]
}

// joined returns this group's record of a bundle that another group decides, or nil.
func (m *Model) joined(t shard.Txn) *ModelBundle {
	if t.Home == 0 {
		return nil
	}
	for _, b := range m.Bundles {
		if !b.Forgotten && b.Home == t.Home && b.At == t.Bundle {
			return b
		}
	}
	return nil
}

func (m *Model) newBundle(b ModelBundle) *ModelBundle {
	b.Number = uint32(len(m.Bundles) + 1)
	m.Bundles = append(m.Bundles, &b)
	return &b
}

func (b *ModelBundle) partsHere() (own []*ModelPart) {
	for i := range b.Parts {
		if b.Parts[i].Group == 0 {
			own = append(own, &b.Parts[i])
		}
	}
	return own
}

func (b *ModelBundle) otherGroups() (groups []uint16) {
	for _, p := range b.Parts {
		if p.Group != 0 {
			groups = append(groups, p.Group)
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

// isShown reports whether a caller may use h directly. A bundle is used only through its first hold in its home group, and only
// after the commit.
func (h *ModelHold) isShown() bool {
	b := h.Bundle
	switch {
	case b == nil:
		return true
	case b.Forgotten:
		return h.State != inventory.HoldHeld
	}
	return b.FirstHold() == h
}

// FirstHold returns the hold that stands for the whole bundle; nil if the bundle is not committed, or its home is another group.
func (b *ModelBundle) FirstHold() *ModelHold {
	if b.Home != 0 || b.State == shard.BundleOpen || len(b.Parts) == 0 {
		return nil
	}
	return b.Parts[0].Hold
}

func (h *ModelHold) setEnd(ends int64) {
	h.Ends = ends
	if h.Bundle != nil {
		for _, p := range h.Bundle.partsHere() {
			p.Hold.Ends = ends
		}
	}
}

// endBundles ends the bundles of the holds queued in m.ended, last first, because a bundle's holds end together.
func (m *Model) endBundles(now int64) {
	for len(m.ended) > 0 {
		h := m.ended[len(m.ended)-1]
		m.ended = m.ended[:len(m.ended)-1]
		if b := h.Bundle; b.State == shard.BundleHeld {
			b.Pending = b.otherGroups()
			b.State = shard.BundleEnded
			b.EndedAt = now
			m.endParts(now, b, h.State)
		}
	}
}

func (m *Model) endParts(now int64, b *ModelBundle, as inventory.HoldState) {
	for _, p := range b.partsHere() {
		if p.Hold.State == inventory.HoldHeld {
			m.end(now, m.Events[p.Event], p.Hold, as)
		}
	}
}

// giveUp ends a bundle that is not booked.
func (m *Model) giveUp(now int64, b *ModelBundle, expired bool) {
	as := inventory.HoldReleased
	if expired {
		as = inventory.HoldExpired
	}
	b.State = shard.BundleEnded
	b.EndedAt = now
	b.Key = inventory.Key{}
	b.Since = 0
	m.endParts(now, b, as)
	m.endBundles(now)
}

func (m *Model) cancelParts(now int64, b *ModelBundle, kind inventory.ChangeKind) {
	b.Pending = b.otherGroups()
	b.State = shard.BundleCancelled
	for _, p := range b.partsHere() {
		m.cancelBooking(now, m.Events[p.Event].Bookings[p.Booking-1], kind)
	}
}

func (b *ModelBundle) busy() bool {
	if b.Forgotten {
		return false
	}
	return b.State == shard.BundleOpen || len(b.Pending) > 0
}

// bundlesForgettable returns when the 64 bundles from index first can be forgotten; math.MaxInt64 if that
// is not known yet.
func (m *Model) bundlesForgettable(first int) int64 {
	if len(m.Bundles) < first+bundlesPerChunk || m.Bundles[first].Forgotten {
		return math.MaxInt64
	}
	last := int64(0)
	for _, b := range m.Bundles[first : first+bundlesPerChunk] {
		if b.State != shard.BundleEnded || len(b.Pending) > 0 {
			return math.MaxInt64
		}
		last = max(last, b.EndedAt)
	}
	return last + inventory.Retention
}

// forgetBundles forgets up to left chunks of bundles that are due, and returns what remains of that budget.
func (m *Model) forgetBundles(now int64, left int) int {
	for first := 0; first < len(m.Bundles) && left > 0; first += bundlesPerChunk {
		if m.bundlesForgettable(first) <= now {
			for _, b := range m.Bundles[first : first+bundlesPerChunk] {
				b.Forgotten = true
			}
			left--
		}
	}
	return left
}

// beginBundle opens a bundle. A retry with the same key finds the bundle that is still open.
func (m *Model) beginBundle(now int64, c *shard.Begin, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	if e == nil {
		return
	}

	key := e.linked(now, c.Key)
	if c.Wait < 1 || c.Wait > inventory.MaxTTL || !otherGroups(c.Groups) {
		out.Err = inventory.ErrBadRequest
		return
	}
	out.Bundle = shard.BundleOpen
	for _, b := range m.Bundles {
		openHere := b.Home == 0 && b.State == shard.BundleOpen
		if openHere && !key.IsZero() && b.Key.Hash == key.Hash {
			out.Number = b.Number
			out.Replayed = true
			if !sameRequest(b.Key, key) {
				out.Number = 0
				out.Err = inventory.ErrIdempotencyMismatch
			}
			return
		}
	}
	b := m.newBundle(ModelBundle{State: shard.BundleOpen, Since: now + c.Wait, Key: key, Pending: slices.Clone(c.Groups)})
	out.Number = b.Number
	e.charge(now, &key) // an open bundle counts against a buyer's share of the idempotency table
}

func otherGroups(list []uint16) bool {
	previous := uint16(0)
	for _, g := range list {
		if g <= previous || g > shard.MaxGroups {
			return false
		}
		previous = g
	}
	return true
}

// replayTxn answers a retried prepare claim with the holds of the first, and rejects one for a bundle that has ended or is
// unknown at home. It returns false if the claim has no Txn, or is the first for its bundle in this group.
func (m *Model) replayTxn(c *shard.Claim, out *shard.Result) bool {
	if c.Txn == (shard.Txn{}) {
		return false
	}
	b := m.joined(c.Txn)
	if c.Txn.Home == 0 {
		b = m.bundle(c.Txn.Bundle)
	}
	switch {
	case b == nil && c.Txn.Home != 0:
		return false
	case b == nil || b.Home != c.Txn.Home:
		out.Err = shard.ErrUnknownBundle
		return true
	case b.State != shard.BundleOpen && b.State != shard.BundleHeld:
		out.Err = shard.ErrBundleEnded
		return true
	case len(b.partsHere()) == 0:
		return false
	}
	for _, p := range b.partsHere() {
		e := m.Events[p.Event]
		out.Granted = append(out.Granted, inventory.Granted{
			Event: p.Event, Hold: p.Hold.Number, Token: e.token(p.Hold.Number), Version: e.Version(), Seats: p.Hold.Seats,
		})
	}
	first := out.Granted[0]
	out.Event = first.Event
	out.Number = first.Hold
	out.Token = first.Token
	out.Version = first.Version
	out.Replayed = true
	return true
}

// decide commits or aborts an open bundle, or reports an earlier decision. An abort with Late comes from the driver, and waits
// for the deadline because the coordinator may only be slow.
func (m *Model) decide(now int64, c *shard.Decide, out *shard.Result) {
	b := m.bundle(c.Bundle)
	if b == nil || b.Home != 0 {
		out.Err = shard.ErrUnknownBundle
		return
	}
	switch {
	case b.State == shard.BundleOpen && c.Commit:
		m.commit(now, c, b, out)
	case b.State == shard.BundleOpen && c.Late && now < b.Since:
	case b.State == shard.BundleOpen:
		m.giveUp(now, b, false)
	case c.Commit && b.State == shard.BundleEnded:
		out.Err = shard.ErrBundleEnded
	case c.Commit:
		m.committed(b, out)
	}
	out.Bundle = b.State
}

// committed answers a repeated commit.
func (m *Model) committed(b *ModelBundle, out *shard.Result) {
	h := b.Parts[0].Hold
	e := m.Events[b.Parts[0].Event]
	expires := int64(0)
	if h.State == inventory.HoldHeld {
		expires = h.Ends
	}
	out.Event = e.No
	e.answerHold(h, expires, out)
	out.Replayed = true
}

func (m *Model) commit(now int64, c *shard.Decide, b *ModelBundle, out *shard.Result) {
	badTTL := c.TTL < inventory.MinTTL || c.TTL > inventory.MaxLongTTL
	if badTTL || len(c.Parts) > shard.MaxItems || !b.sameParts(c.Parts) {
		out.Err = inventory.ErrBadRequest
		return
	}
	if b.Since <= now {
		m.giveUp(now, b, false)
		out.Err = shard.ErrBundleEnded
		return
	}
	e := m.Events[c.Parts[0].Event]
	k := b.Key
	if out.Err = e.refuseKey(&k); out.Err != nil {
		return
	}

	var parts []ModelPart
	for _, p := range c.Parts {
		part := ModelPart{Part: p}
		if p.Group == 0 {
			part.Hold = m.Events[p.Event].Holds[p.Hold-1]
		}
		parts = append(parts, part)
	}
	b.State = shard.BundleHeld
	b.Key = inventory.Key{}
	b.Since = 0
	b.Parts = parts
	b.Life = c.Life
	h := b.Parts[0].Hold
	end := now + c.TTL

	// A TTL of over an hour is exempt from the events' limits on the life of a hold.
	if c.TTL <= hour {
		end = min(end, m.lifeEnd(e, h, false))
	}
	h.setEnd(end)
	out.Event = e.No
	e.answerHold(h, end, out)
	e.remember(now, &k, out)
}

// sameParts reports whether a commit's parts fit the bundle. They must begin with a part in this group, and name each hold
// prepared here exactly once.
func (b *ModelBundle) sameParts(parts []shard.Part) bool {
	if len(parts) == 0 || parts[0].Group != 0 {
		return false
	}
	seen := map[*ModelPart]bool{}
	for _, p := range parts {
		unexpectedGroup := p.Group != 0 && !slices.Contains(b.Pending, p.Group)
		if p.Booking != 0 || p.Amount != 0 || unexpectedGroup {
			return false
		}
		if p.Group != 0 {
			continue
		}
		own := slices.IndexFunc(b.partsHere(), func(q *ModelPart) bool { return q.Event == p.Event && q.Part.Hold == p.Hold })
		if own < 0 || seen[b.partsHere()[own]] {
			return false
		}
		seen[b.partsHere()[own]] = true
	}
	return len(seen) == len(b.partsHere())
}

func (m *Model) resolve(now int64, c *shard.Resolve, out *shard.Result) {
	if c.Txn.Home == 0 || len(c.Payment) > inventory.MaxPaymentLen {
		out.Err = inventory.ErrBadRequest
		return
	}
	b := m.joined(c.Txn)
	if b == nil {
		out.Bundle = shard.BundleEnded
		return
	}
	undecided := b.State == shard.BundleOpen || b.State == shard.BundleHeld
	switch c.State {
	case shard.BundleHeld:
		if b.State == shard.BundleOpen {
			b.State = shard.BundleHeld
			b.Since = 0
		}
	case shard.BundleEnded:
		if undecided {
			m.giveUp(now, b, c.Expired)
		}
	case shard.BundleBooked:
		if undecided {
			m.sellParts(now, b, c)
		}
	case shard.BundleCancelled:
		if undecided {
			m.giveUp(now, b, false)
		} else if b.State == shard.BundleBooked {
			m.cancelParts(now, b, inventory.ChangeCancelled)
		}
	}
	out.Bundle = b.State
}

func (m *Model) sellParts(now int64, b *ModelBundle, c *shard.Resolve) {
	for _, p := range b.partsHere() {
		for _, q := range c.Parts {
			if q.Event == p.Event && q.Hold == p.Part.Hold && q.Amount > 0 {
				p.Amount = q.Amount
			}
		}
		sold := m.Events[p.Event].sell(now, p.Hold, shard.Book{Amount: p.Amount, Currency: c.Currency, Payment: c.Payment})
		p.Booking = sold.Number
		m.changed(now, sold, inventory.ChangeBooked)
	}
	b.State = shard.BundleBooked
	b.Since = 0
}

// ack notes that a group has learned the bundle's state, unless that state has changed since.
func (m *Model) ack(c *shard.Ack, out *shard.Result) {
	b := m.bundle(c.Bundle)
	if b == nil || b.Home != 0 {
		out.Err = shard.ErrUnknownBundle
		return
	}
	out.Bundle = b.State
	if b.State == c.State && b.State != shard.BundleOpen {
		b.Pending = slices.DeleteFunc(slices.Clone(b.Pending), func(g uint16) bool { return g == c.Group })
	}
}

// undecidedEnd is the end of a hold whose fate another group, or a later command, decides.
const undecidedEnd = int64(math.MaxInt64)
