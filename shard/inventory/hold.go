package inventory

import (
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// This file decides a claim, which is a request for seats of one event. The decision has two steps: Refuse looks for a reason to
// reject the claim and, if there is none, Grant turns the seats into a hold, which keeps them for their holder until it is booked,
// is released or expires. Commands are applied one at a time, in the order of the log, so no other claim can come between the two
// steps. That is why no seat is sold twice.
//
// A claim lists its seats by number, in ascending order. Standing areas have no seat numbers, so the list may end with area codes,
// each of which stands for a quantity of places in one area. Times are unix milliseconds, and come from the log.

// Refuse returns the reason why a claim for exactly these seats cannot be granted at the time now, or nil if it can. Details, such
// as the seats that are taken, are written to out. key is the claim's idempotency key.
//
// scratch is working memory for the last rule, which forbids orphans: single free seats that the claim would leave behind. A
// caller that must not write anything passes nil. That rule is then skipped, so a nil error does not promise a grant.
//
// Some rules count what is held in the whole event. If [Event.MustSweepFirst] says that such a rule applies, or if the claim is a
// buyer's, the caller must end the event's expired holds first.
func (e *Event) Refuse(now int64, seats []uint32, terms *Terms, key *Key, scratch *Scratch, out *Outcome) error {
	out.Event = e.no
	out.Version = e.version

	// The claim must be well-formed, and the sale must be open to its holder.
	if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil {
		return err
	}
	if err := e.checkTerms(now, terms); err != nil {
		return err
	}

	// Every seat must be free and on general sale. This is where the losers of a race for a seat are refused.
	generalSale := Reach{}
	if err := e.conflicts(now, seats, generalSale, out); err != nil {
		return err
	}

	// Even free seats can be refused by a rule: a limit per holder, a ban on orphans, a table that is sold only whole, or the
	// limits that apply to every buyer.
	rulesApply := e.rules.needWholeEvent() || e.hasWhole() || terms.Buyer
	if rulesApply {
		if err := e.refuseRules(now, terms, seats, scratch, out); err != nil {
			return err
		}
		orphansUnchecked := scratch == nil && e.rules.Orphans != seating.OrphansAllow
		if orphansUnchecked {
			// The full check may still return ErrOrphanSeats, which takes precedence over the errors below.
			return nil
		}
	}

	// The event must have room to remember the result, so that a retry gets the same response.
	return e.RefuseKey(key)
}

// Grant creates a hold of the seats, and writes the hold's number, expiry and fencing token to out. The token grows with every
// grant, and so exposes a holder whose seats have since gone to somebody else.
//
// Grant cannot fail. The caller has checked the claim, and has ended any expired holds on its seats.
//
// A claim for several events gets one hold in each of them, and bundle is the number that ties these holds together. It is 0 for a
// claim for one event. While a bundle is undecided, the caller gives its holds a TTL that never ends.
func (e *Event) Grant(now int64, seats []uint32, terms *Terms, bundle uint32, out *Outcome) {
	// A waiting room may have promised this holder some places. When the grant is complete, tell the room how many were taken.
	if e.Guarantees(now) && !terms.Replaces {
		freeBefore := e.FreePlaces()
		defer e.noteTaken(terms.Holder, freeBefore)
	}

	// Store the hold under the next number. A hold is one slot in a page of holds, and pages are grouped in blocks.
	e.lastHold++
	hold := e.lastHold
	expires := now + terms.TTL
	block, page, slot := e.newHold(hold)
	page.state[slot] = HoldHeld
	if terms.Lease {
		page.flags[slot] = HoldLease
	}
	page.heldAt[slot] = now
	page.expires[slot] = expires
	page.putSeats(slot, seats)
	page.putHolder(slot, terms.Holder)
	page.putBundle(slot, bundle)
	page.active++

	// Count the seats towards the limits of the buyer and, for a guest, of the guest's network.
	if terms.Buyer {
		page.flags[slot] |= HoldBuyer
		e.countHeld(&e.buyerSeats, page, slot, countUp)
	}
	if terms.Mark != 0 {
		page.putMark(slot, terms.Mark)
		countForNetwork(&e.networkSeats, page, slot, countUp)
	}

	// Take the seats and standing places off sale, and count them for their holder. From here on, other claims conflict with them.
	for _, seat := range seats {
		if isAreaCode(seat) {
			e.movePlaces(seat, Available, Held)
		} else {
			e.setSeat(seat, Held, hold)
		}
	}
	if terms.Channel != 0 {
		e.takeOfChannel(hold, seats, terms.Channel)
	}
	e.addToHolder(terms.Holder, seats)

	// Add the hold to the checksum by which replicas are compared, and schedule the sweep that ends it when it expires.
	e.sum += page.sum(slot, hold)
	e.lowerDueOf(block, page, expires)

	out.Number = hold
	out.Token = e.Token(hold)
	out.Event = e.no
	out.Version = e.version
	out.Expires = expires
}

// Terms describe a claim, apart from its seats: who makes it, for how long, and with which privileges.
type Terms struct {
	// TTL is how long the hold lasts, from MinTTL to MaxLongTTL milliseconds.
	TTL int64
	// Holder identifies the owner of the hold, in 1 to MaxHolderLen bytes.
	Holder []byte
	// Admitted means that the holder has an admission, as from a waiting room. An event with Rules.Gated requires one.
	Admitted bool
	// Lease means that the hold can be booked or released only with its fencing token.
	Lease bool
	// Buyer means that the claim comes from the public, and not from the organizer's staff or backend. A buyer may hold only a
	// limited number of seats at a time.
	Buyer bool
	// Orphans says whether the claim may leave single free seats. The stricter of this policy and the event's applies.
	Orphans seating.Orphans
	// Channel is the number of the channel whose key the claim presents, or 0. A channel is a set of seats that is kept for buyers
	// who know its key, such as a fan club.
	Channel uint8
	// MaxSeats is the most seats and places that this holder may have, if that is less than Rules.PerHolder. With 0, the holder
	// has no individual limit.
	MaxSeats uint32
	// Mark identifies the IP network of a guest, a buyer without an account. The guests of a network share one limit. Mark is set
	// only together with Buyer.
	Mark network.Mark
	// orphansChecked means that a search chose the seats, and has already applied the policy on orphans.
	orphansChecked bool
	// ByLine means that the holder was admitted from a channel's own line in the waiting room. That line must not be a way past
	// the general line, so the claim gets seats of the general sale only in a presale that opens them.
	ByLine bool
	// Override lets staff take places that a waiting room has promised to others.
	Override bool
	// Replaces means that the hold replaces other seats, so Grant does not deduct it from what its holder was promised.
	Replaces bool

	// The package sets the remaining fields itself while it checks the claim.
	channelOnly bool // the claim may have only the seats of its channel
	early       bool // the claim need not wait for the event's sale to begin
	renewal     bool // the claim changes a subscriber's renewal, so a presale does not limit it to its channel
}

// Reach returns which seats the claim may have. The result is valid once [Event.CheckItem] has accepted the claim.
func (t *Terms) Reach() Reach { return Reach{Channel: t.Channel, Only: t.channelOnly} }

// Reach says which seats and places a claim may have. The zero value means the general sale.
type Reach struct {
	Channel uint8 // if not 0, the claim may also have the seats of the channel with this number
	Only    bool  // the claim may not have seats of the general sale
}

// checkTerms returns the reason to refuse a claim whichever seats it asks for, or nil.
func (e *Event) checkTerms(now int64, terms *Terms) error {
	switch {
	case terms.TTL < MinTTL || terms.TTL > MaxLongTTL:
		return ErrBadRequest
	case len(terms.Holder) == 0 || len(terms.Holder) > MaxHolderLen:
		return ErrBadRequest
	case now < e.onsale && !terms.early:
		return ErrNotOnSale
	case now >= e.offsale:
		return ErrSaleOver
	case e.rules.Gated && !terms.Admitted:
		return ErrAdmissionRequired
	case e.holdsUsedUp():
		return ErrTooManyHolds
	}
	return nil
}

// conflicts appends to out.Conflicts every seat and area that a claim with this reach cannot have. It returns ErrSeatsUnavailable
// if there is any.
func (e *Event) conflicts(now int64, seats []uint32, reach Reach, out *Outcome) (err error) {
	for _, seat := range seats {
		// A standing area must have enough places left. Its conflict tells the caller how many there are.
		if areaNo, wanted, isArea := SplitCode(seat); isArea {
			if left := e.PlacesIn(areaNo, reach); left < wanted {
				out.Conflicts = append(out.Conflicts, Conflict{Seat: AreaCode(areaNo, left), Status: Held})
				err = ErrSeatsUnavailable
			}
			continue
		}

		// A seat must be available to this claim. The free seats of a channel are stored as Blocked, and the channel's key opens
		// them. Conversely, the general sale looks blocked to a claim that is limited to its channel.
		status := e.statusAt(now, seat)
		openedByKey := status == Blocked && reach.Channel != 0 && e.seatChannel(seat) == reach.Channel
		if openedByKey {
			status = Available
		} else if status == Available && reach.Only {
			status = Blocked
		}
		if status != Available {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: status})
			err = ErrSeatsUnavailable
		}
	}
	return err
}

// statusAt returns a seat's status at the time now. A seat whose hold has expired counts as free, even if no sweep has ended the
// hold yet.
func (e *Event) statusAt(now int64, seat uint32) Status {
	status := e.Status(seat)

	// The event and each block of holds have a due time, before which none of their holds expires. These times are checked first,
	// because in a large event the hold itself is rarely in the CPU's cache.
	if status == Held && e.due <= now {
		hold := e.Owner(seat)
		blockNo, _, _ := locateHold(hold)
		page, slot := e.hold(hold)
		expired := page != nil && e.holdBlocks[blockNo].due <= now && page.sweptAt(slot) <= now
		if expired {
			return e.statusWhenFree(seat)
		}
	}
	return status
}
