package inventory

import "github.com/usherhq/usher/shard/seating"

// A claim is decided in two steps: Refuse looks for a reason to reject it, and Grant makes the hold. Commands are applied one at
// a time, so no other claim can come between the two. That is why no seat is sold twice.
//
// A claim lists its seats in ascending order, followed by any area codes. Claims that search for seats or present a channel's key
// are checked in claim.go, and also end in Grant.

// Refuse returns the reason why a claim for exactly these seats cannot be granted at the time now, or nil if it finds none.
// Details, such as the seats that are taken, are written to out. key is the claim's idempotency key.
//
// The state machine passes working memory in scratch, and gets the final decision. The leader asks in advance, to keep losers out
// of the log, and passes nil. An error is final for the leader too, but nil only means that the log must decide.
//
// Limits count held seats, so the caller must first end the event's expired holds if [Event.MustSweepFirst] says so, or if
// terms.Buyer is set.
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

	// Every seat must be free and on general sale. The losers of a race for a seat are refused here.
	generalSale := Reach{}
	if err := e.conflicts(now, seats, generalSale, out); err != nil {
		return err
	}

	// Even free seats can be refused by a limit, a table that is sold only whole, or a ban on orphan seats.
	rulesApply := e.rules.needWholeEvent() || e.hasWhole() || terms.Buyer || e.limits.Products != nil
	if rulesApply {
		if err := e.refuseRules(now, terms, seats, scratch, out); err != nil {
			return err
		}

		// Without scratch, orphans were not checked, and a later check might give another reason than the state machine will.
		orphansUnchecked := scratch == nil && e.rules.Orphans != seating.OrphansAllow
		if orphansUnchecked {
			return nil
		}
	}

	// The event must have room to remember the result, so that a retry gets the same response.
	return e.RefuseKey(key)
}

// Grant creates a hold of the seats, and writes its number, expiry and fencing token to out. It cannot fail: the caller has
// checked the claim, and has ended any expired holds on its seats.
//
// bundle is the number of the hold's bundle, or 0. While a bundle is undecided, the caller gives its holds a TTL that never ends.
func (e *Event) Grant(now int64, seats []uint32, terms *Terms, bundle uint32, out *Outcome) {
	// Arrange to tell the waiting room how many promised places the grant takes. A replacement was already counted.
	mark := terms.Mark
	if e.Guarantees(now) && !terms.Replaces {
		mark = e.turnOf(now, terms.Holder).markFor(mark)
		freeBefore := e.freeBeside(seats)
		defer e.noteGranted(terms.Holder, freeBefore)
	}

	// Store the hold under the next number.
	e.lastHold++
	hold := e.lastHold
	expires := now + terms.TTL
	block, page, slot := e.newHold(hold)
	page.state[slot] = HoldHeld
	page.flags[slot] = terms.Night
	if terms.Lease {
		page.flags[slot] |= HoldLease
	}
	page.heldAt[slot] = now
	page.expires[slot] = expires
	page.putSeats(slot, seats)
	page.putHolder(slot, terms.Holder)
	page.putBundle(slot, bundle)
	page.active++

	// Count the seats towards the limits of the buyer and of a guest's network.
	if terms.Buyer {
		page.flags[slot] |= HoldBuyer
		e.countHeld(&e.buyerSeats, page, slot, countUp)
	}
	if mark != 0 {
		page.putMark(slot, mark)
		countForNetwork(&e.networkSeats, page, slot, countUp)
	}

	// Take the seats off sale, and count them for their holder. From here on, other claims conflict with them.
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

	// Add the hold to the digest, schedule its expiry, and report it.
	e.sum += page.sum(slot, hold)
	e.lowerDueOf(block, page, expires)

	out.Number = hold
	out.Token = e.Token(hold)
	out.Event = e.no
	out.Version = e.version
	out.Expires = expires
}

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

// conflicts appends to out.Conflicts every seat and area that a claim cannot have. An area's conflict says how many places are left.
func (e *Event) conflicts(now int64, seats []uint32, reach Reach, out *Outcome) (err error) {
	for _, seat := range seats {
		if areaNo, wanted, isArea := SplitCode(seat); isArea {
			if left := e.PlacesIn(areaNo, reach); left < wanted {
				out.Conflicts = append(out.Conflicts, Conflict{Seat: AreaCode(areaNo, left), Status: Held})
				err = ErrSeatsUnavailable
			}
			continue
		}

		// The free seats of a channel are stored as Blocked, and its key opens them.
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

// statusAt counts the seat of an expired hold as free, even if no sweep has ended the hold yet.
func (e *Event) statusAt(now int64, seat uint32) Status {
	status := e.Status(seat)

	// The due times are checked first, because in a large event the hold itself is rarely in the CPU's cache.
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
