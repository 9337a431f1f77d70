package inventory

import "github.com/usherhq/usher/shard/seating"

// This file decides a claim, which is a request for seats of one event. The decision has two steps: Refuse looks for a reason to
// reject the claim and, if there is none, Grant turns the seats into a hold, which keeps them for their holder until it is booked,
// is released or expires. Commands are applied one at a time, in the order of the log, so no other claim can come between the two
// steps. That is why no seat is sold twice.
//
// A claim lists its seats by number, in ascending order. Standing areas have no seat numbers, so the list may end with area codes,
// each of which stands for a quantity of places in one area. The claim's Terms say who makes it, for how long, and with which
// privileges. Times are unix milliseconds, and come from the log.
//
// Refuse handles the common claim, which names seats of the general sale. A claim may instead search for the best seats, or present
// the key of a channel, a set of seats that is kept for a group such as a fan club. claim.go checks those, and they too end in Grant.

// Refuse returns the reason why a claim for exactly these seats cannot be granted at the time now, or nil if it finds none. Details,
// such as the seats that are taken, are written to out. key is the claim's idempotency key.
//
// Refuse has two callers. The state machine passes working memory in scratch, and gets the final decision. The leader asks in advance,
// to keep losers out of the log, and passes nil. An error is final for the leader too, but nil only means that the log must decide.
//
// Limits count the seats that are held. So if a limit applies, the caller must first end the event's expired holds. That is the case
// if [Event.MustSweepFirst] says so, or if terms.Buyer says that the claim comes from the public, and not from the organizer.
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

	// Even free seats can be refused by a rule: a limit per holder, product or buyer, a table that is sold only whole, or a ban
	// on orphans, which are single free seats that the claim would leave behind.
	rulesApply := e.rules.needWholeEvent() || e.hasWhole() || terms.Buyer || e.limits.Products != nil
	if rulesApply {
		if err := e.refuseRules(now, terms, seats, scratch, out); err != nil {
			return err
		}

		// The search for orphans needs scratch. If it was skipped, stop here: a later check might give another reason than the
		// state machine will.
		orphansUnchecked := scratch == nil && e.rules.Orphans != seating.OrphansAllow
		if orphansUnchecked {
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
	// A waiting room may have promised this holder some places, and must learn afterwards how many of them the grant has taken. A
	// hold that replaces another hold was already counted.
	mark := terms.Mark // identifies a guest's IP network
	if e.Guarantees(now) && !terms.Replaces {
		mark = e.turnOf(now, terms.Holder).markFor(mark)
		freeBefore := e.FreePlaces()
		defer e.noteTaken(terms.Holder, freeBefore)
	}

	// Store the hold under the next number. A hold is one slot in a page of holds, and pages are grouped in blocks.
	e.lastHold++
	hold := e.lastHold
	expires := now + terms.TTL
	block, page, slot := e.newHold(hold)
	page.state[slot] = HoldHeld
	page.flags[slot] = terms.Night
	if terms.Lease { // A lease can be booked or released only with its fencing token.
		page.flags[slot] |= HoldLease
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
	if mark != 0 {
		page.putMark(slot, mark)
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

// checkTerms returns the reason to refuse a claim whichever seats it asks for, or nil.
func (e *Event) checkTerms(now int64, terms *Terms) error {
	switch {
	case terms.TTL < MinTTL || terms.TTL > MaxLongTTL:
		return ErrBadRequest
	case len(terms.Holder) == 0 || len(terms.Holder) > MaxHolderLen:
		return ErrBadRequest
	case now < e.onsale && !terms.early: // A claim with a presale's key may come early.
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

// conflicts appends to out.Conflicts every seat and area that a claim cannot have, and returns ErrSeatsUnavailable if there is any.
// reach names the channel whose seats the claim may have, if any, and says whether it may have only those.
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
		expired := page != nil && e.holdBlocks[blockNo].due <= now && page.mayEndAt(slot) <= now
		if expired {
			return e.statusWhenFree(seat)
		}
	}
	return status
}
