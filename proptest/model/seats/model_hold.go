package seats

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// ModelHold is a hold. The model marks as forgotten the holds that the real state drops.
type ModelHold struct {
	Number    uint32
	Seats     []uint32 // seats, and places in areas
	Holder    string
	State     inventory.HoldState
	HeldAt    int64
	Ends      int64 // only while held
	EndedAt   int64 // when it was released, expired or booked
	Booking   uint32
	Lease     bool
	Buyer     bool // a buyer has claimed it, or was offered it
	Offer     bool // it was offered to a buyer, who cannot extend it
	Bundle    *ModelBundle
	Paying    uint32 // the checkout that pays for it, or 0
	Forgotten bool
}

// isDue reports whether a hold has reached its end, swept or not. At exactly its end, the seats are free.
func (h *ModelHold) isDue(now int64) bool { return h.State == inventory.HoldHeld && h.Ends <= now }

func (m *Model) hold(now int64, c *shard.Hold, out *shard.Result) {
	e := m.event(c.Event, out)
	if e == nil || e.replay(now, &c.Key, out) {
		return
	}
	if c.Buyer || e.needsWholeEvent(c.Seats) {
		m.endDue(now, e)
		m.event(e.No, out) // refreshes the version in out
	}
	if out.Err = e.refuseHold(now, c, out); out.Err != nil {
		for i := range out.Conflicts {
			e.markUndecided(&out.Conflicts[i])
		}
		return
	}
	h := m.grant(now, e, ModelHold{Seats: slices.Clone(c.Seats), Holder: string(c.Holder), Ends: now + e.capTTL(c.TTL), Lease: c.Lease, Buyer: c.Buyer})
	e.answerHold(h, h.Ends, out)
	e.remember(now, &c.Key, out)
}

// needsWholeEvent reports whether a claim of these seats depends on more than their own status.
func (e *ModelEvent) needsWholeEvent(seats []uint32) bool {
	r := e.Create.Rules
	hasAreas := len(seats) > 0 && isArea(seats[len(seats)-1])
	return r.PerHolder > 0 || r.Orphans != seating.OrphansAllow || hasAreas
}

func (m *Model) grant(now int64, e *ModelEvent, h ModelHold) *ModelHold {
	for _, seat := range seatsIn(h.Seats) {
		if e.Seats[seat].Status == inventory.Held {
			m.end(now, e, e.Seats[seat].Granted, inventory.HoldExpired)
		}
	}
	m.endBundles(now)
	h.Number = uint32(len(e.Holds) + 1)
	h.State = inventory.HoldHeld
	h.HeldAt = now
	e.Holds = append(e.Holds, &h)
	e.setAll(h.Seats, inventory.Held)
	for _, seat := range seatsIn(h.Seats) {
		e.Seats[seat].Granted = &h
	}
	return &h
}

// refuseHold returns why a Hold is refused. The order of the checks decides which error a caller sees.
func (e *ModelEvent) refuseHold(now int64, c *shard.Hold, out *shard.Result) error {
	if err := e.checkSeats(c.Seats, seating.MaxSeatsPerHold); err != nil {
		return err
	}
	asked := terms{ttl: c.TTL, holder: string(c.Holder), admitted: c.Admitted, buyer: c.Buyer, guest: c.Mark != 0 && e.LimitsGuests}
	if err := e.refuseTerms(now, &asked); err != nil {
		return err
	}
	if err := e.refuseExactly(now, c.Seats, &asked, out); err != nil {
		return err
	}
	return e.refuseKey(&c.Key)
}

func (e *ModelEvent) refuseTerms(now int64, asked *terms) error {
	badTTL := asked.ttl < inventory.MinTTL || asked.ttl > inventory.MaxLongTTL
	badHolder := len(asked.holder) < 1 || len(asked.holder) > inventory.MaxHolderLen
	switch {
	case badTTL || badHolder:
		return inventory.ErrBadRequest
	case now < e.Create.OnsaleAt:
		return inventory.ErrNotOnSale
	case e.saleOver(now):
		return inventory.ErrSaleOver
	case e.Create.Rules.Gated && !asked.admitted:
		return inventory.ErrAdmissionRequired
	}
	return nil
}

func (e *ModelEvent) saleOver(now int64) bool {
	return e.Create.OffsaleAt != 0 && now >= e.Create.OffsaleAt
}

func (e *ModelEvent) refuseExactly(now int64, seats []uint32, asked *terms, out *shard.Result) error {
	if list := e.conflicts(now, seats, asked.channel); len(list) > 0 {
		out.Conflicts = append(out.Conflicts, list...)
		return inventory.ErrSeatsUnavailable
	}
	if limit := e.Create.Rules.PerHolder; limit > 0 && e.holderSeats(asked.holder)+people(seats) > limit {
		out.Count = e.holderSeats(asked.holder)
		return inventory.ErrLimitExceeded
	}
	if asked.buyer {
		if err := e.refuseBuyer(asked, seats, out); err != nil {
			return err
		}
	}

	policy := max(e.Create.Rules.Orphans, asked.orphans)
	if policy == seating.OrphansAllow || asked.orphansChecked || len(seatsIn(seats)) == 0 {
		return nil
	}
	if e.Plan == nil {
		return inventory.ErrNoPlan
	}
	alone := e.house(asked.channel).forbiddenOrphans(seatsIn(seats), policy)
	for _, seat := range alone {
		out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: seat, Status: inventory.Available})
	}
	if len(alone) > 0 {
		return inventory.ErrOrphanSeats
	}
	return nil
}

func (e *ModelEvent) conflicts(now int64, seats []uint32, channel int) (list []inventory.Conflict) {
	for _, code := range seats {
		if no, wanted, area := inventory.SplitCode(code); area {
			a := e.areaNow(int(no))
			if left := a.Capacity - a.Held - a.Booked; left < wanted {
				list = append(list, inventory.Conflict{Seat: inventory.AreaCode(no, left), Status: inventory.Held})
			}
			continue
		}
		status := e.statusAt(now, code)
		inOwnChannel := channel != 0 && e.Seats[code].Channel == channel && status == inventory.Blocked
		if !inOwnChannel && status != inventory.Available {
			list = append(list, inventory.Conflict{Seat: code, Status: status})
		}
	}
	return list
}

// markUndecided flags a seat of an open bundle, which may become free in a moment.
func (e *ModelEvent) markUndecided(conflict *inventory.Conflict) {
	if isArea(conflict.Seat) || conflict.Status != inventory.Held {
		return
	}
	b := e.Seats[conflict.Seat].Granted.Bundle
	conflict.Undecided = b != nil && b.State == shard.BundleOpen
}

// checkSeats reports errors in the list itself before errors in a seat, and those before errors in an area.
func (e *ModelEvent) checkSeats(seats []uint32, limit int) error {
	if len(seats) < 1 || len(seats) > limit {
		return inventory.ErrBadRequest
	}
	for i := 1; i < len(seats); i++ {
		if seats[i] == seats[i-1] {
			return inventory.ErrDuplicateSeat
		}
		if seats[i] < seats[i-1] {
			return inventory.ErrBadRequest
		}
	}
	for _, seat := range seatsIn(seats) {
		if int(seat) >= len(e.Seats) {
			return inventory.ErrUnknownSeat
		}
	}
	seen := map[uint32]bool{}
	for _, code := range seats[len(seatsIn(seats)):] {
		no, n, _ := inventory.SplitCode(code)
		switch {
		case int(no) >= e.areas():
			return inventory.ErrUnknownArea
		case seen[no]:
			return inventory.ErrDuplicateSeat
		case n == 0:
			return inventory.ErrBadRequest
		}
		seen[no] = true
	}
	if people(seats) > uint32(limit) {
		return inventory.ErrBadRequest
	}
	return nil
}

func (e *ModelEvent) statusAt(now int64, seat uint32) inventory.Status {
	s := e.Seats[seat]
	if s.Status == inventory.Held && s.Granted.isDue(now) {
		return e.statusWhenFree(seat)
	}
	return s.Status
}

// end ends a held hold. The caller must then call endBundles, which ends the rest of its bundle.
func (m *Model) end(now int64, e *ModelEvent, h *ModelHold, as inventory.HoldState) {
	if h.State != inventory.HoldHeld {
		return
	}
	e.setAll(h.Seats, inventory.Available)
	h.State = as
	h.EndedAt = now
	m.endUnpaidCheckout(h)
	if h.Bundle != nil {
		m.ended = append(m.ended, h)
	}
}

func (e *ModelEvent) answerHold(h *ModelHold, expires int64, out *shard.Result) {
	out.Token = e.token(h.Number)
	out.Number = h.Number
	out.Version = e.Version()
	out.Expires = expires
}

func (e *ModelEvent) token(hold uint32) uint64 {
	base := e.Create.TokenBase
	for _, era := range e.Eras {
		if int(hold) > era.Holds {
			base = era.Base
		}
	}
	return base + uint64(hold)
}

func (e *ModelEvent) base() uint64 {
	if n := len(e.Eras); n > 0 {
		return e.Eras[n-1].Base
	}
	return e.Create.TokenBase
}

// Find returns nil for an unknown or forgotten hold.
func (e *ModelEvent) Find(n uint32) *ModelHold {
	if n < 1 || int(n) > len(e.Holds) || e.Holds[n-1].Forgotten {
		return nil
	}
	return e.Holds[n-1]
}

func (m *Model) extend(now int64, c *shard.Extend, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	if e == nil {
		return
	}
	if c.TTL < inventory.MinTTL || c.TTL > inventory.MaxLongTTL {
		out.Err = inventory.ErrBadRequest
		return
	}
	h := m.usableHold(now, e, c.Hold, c.Token, out)
	if h == nil || !h.checkNotPaying(out) {
		return
	}
	end, ok := m.extendedEnd(now, e, h, c, out)
	if !ok {
		return
	}
	h.setEnd(end)
	e.answerHold(h, h.Ends, out)
	e.remember(now, &c.Key, out)
}

func (m *Model) release(now int64, c *shard.Release, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	noRoomForKey := out.Err == inventory.ErrKeyShare || out.Err == inventory.ErrIdempotencyFull
	if noRoomForKey && c.Key.Buyer() != 0 {
		c = withKey(c, inventory.Key{}).(*shard.Release) // a buyer can always release
		e = m.begin(now, c.Event, &c.Key, out)
	}
	if e == nil {
		return
	}
	h := e.shownHold(c.Hold, c.Token, out)
	if h == nil {
		return
	}
	needsToken := h.Lease && !c.Declined // the release after a declined payment is exempt
	if needsToken && c.Token == 0 {
		out.Err = inventory.ErrTokenRequired
		return
	}
	switch {
	case h.State == inventory.HoldBooked:
		out.Err = inventory.ErrAlreadyBooked
		return
	case h.isDue(now):
		m.end(now, e, h, inventory.HoldExpired)
	case h.State == inventory.HoldHeld:
		m.end(now, e, h, inventory.HoldReleased)
	}
	m.endBundles(now)
	e.answerHold(h, 0, out)

	// A Count of 1 marks the release as the result of a declined payment.
	if c.Declined {
		out.Count = 1
	}
	e.remember(now, &c.Key, out)
}

// shownHold returns the hold if a caller may use it directly. A token of 0 is not checked.
func (e *ModelEvent) shownHold(n uint32, token uint64, out *shard.Result) *ModelHold {
	h := e.Find(n)
	switch {
	case h == nil || !h.isShown():
		out.Err = inventory.ErrUnknownHold
	case token != 0 && token != e.token(n):
		out.Err = inventory.ErrStaleFencingToken
	default:
		return h
	}
	return nil
}

// usableHold returns nil and sets out.Err if the hold cannot be used. It ends a hold that has expired but was not swept yet.
func (m *Model) usableHold(now int64, e *ModelEvent, n uint32, token uint64, out *shard.Result) *ModelHold {
	h := e.Find(n)
	if out.Err = e.checkUsable(now, n, token); out.Err == nil {
		return h
	}
	if out.Err == inventory.ErrHoldExpired && h.State == inventory.HoldHeld {
		m.end(now, e, h, inventory.HoldExpired)
		m.endBundles(now)
		out.Version = e.Version()
	}
	return nil
}

func (e *ModelEvent) checkUsable(now int64, n uint32, token uint64) error {
	var out shard.Result
	h := e.shownHold(n, token, &out)
	switch {
	case h == nil:
		return out.Err
	case h.State == inventory.HoldBooked:
		return inventory.ErrAlreadyBooked
	case h.State == inventory.HoldHeld && !h.isDue(now):
		return nil
	case e.grantedSince(h):
		return inventory.ErrStaleFencingToken
	case h.State == inventory.HoldReleased:
		return inventory.ErrHoldReleased
	}
	return inventory.ErrHoldExpired
}

func (e *ModelEvent) grantedSince(h *ModelHold) bool {
	for _, seat := range seatsIn(h.Seats) {
		if e.Seats[seat].Granted != h {
			return true
		}
	}
	return false
}
