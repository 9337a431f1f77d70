package inventory

import (
	"iter"

	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// A claim is decided in this file: [Event.Refuse] says why its seats cannot be had, and [Event.Grant] makes a hold of them. The
// types before them read holds. A bundle ties the holds of one reservation over several events together, and its home group is the
// group that decides about it: see shard/bundle.go.

// HoldState is the state of a hold.
type HoldState uint8

// The states of a hold. The numbers are in snapshots and never change.
const (
	HoldHeld     HoldState = 1
	HoldBooked   HoldState = 2
	HoldReleased HoldState = 3
	HoldExpired  HoldState = 4
)

// HoldFlags are properties of a hold. The bits are in snapshots and never change.
type HoldFlags uint8

// The flags of a hold.
const (
	HoldLease   HoldFlags = 1 << iota // booking or releasing the hold requires its fencing token
	HoldPaying                        // a checkout is paying the hold; only in state HoldHeld
	HoldBuyer                         // the hold counts towards what a buyer may hold at a time
	HoldOffer                         // a waiting list has offered the hold, so its buyer cannot extend it
	HoldPending                       // a waiting room has offered the hold, and does not know its holder: see Event.Accept
	HoldRenewal                       // the hold keeps a subscriber's seats for the next season: see renewal.go

	holdFlags = HoldLease | HoldPaying | HoldBuyer | HoldOffer | HoldPending | HoldRenewal
)

// HoldInfo is a copy of a hold. The caller owns its slices.
type HoldInfo struct {
	Number  uint32
	State   HoldState
	HeldAt  int64
	Expires int64  // held: when it expires, math.MaxInt64 if its bundle's home group decides that; released or expired: when it ended
	Booking uint32 // the booking's number, if booked
	Lease   bool
	Paying  bool // a checkout is paying it
	Renewal bool
	Bundle  uint32 // number of its bundle; 0: none
	Holder  string
	Seats   []uint32
}

// Hold gives read access to a hold in place, until the event changes.
type Hold struct {
	page *holdPage
	slot uint32
}

// Hold returns hold n; false if there never was one, or it was forgotten. A hold is
// forgotten Retention after its end at the earliest.
func (e *Event) Hold(n uint32) (Hold, bool) {
	p, i := e.hold(n)
	return Hold{p, i}, p != nil
}

// Holds iterates over all holds that are not forgotten, by number.
func (e *Event) Holds() iter.Seq2[uint32, Hold] {
	return func(yield func(uint32, Hold) bool) {
		for first, p := range e.holdPages() {
			for i := range p.used {
				if !yield(first+i, Hold{p, i}) {
					return
				}
			}
		}
	}
}

// State returns the hold's state.
func (h Hold) State() HoldState { return h.page.state[h.slot] }

// HeldAt returns when the hold was granted, in unix milliseconds.
func (h Hold) HeldAt() int64 { return h.page.heldAt[h.slot] }

// Expires returns when the hold expires or, if it was released or has expired, when it ended, in unix
// milliseconds. It is math.MaxInt64 if the home group of the hold's bundle decides when it ends.
func (h Hold) Expires() int64 { return h.page.expires[h.slot] }

// Booking returns the number of the booking that a booked hold became. It is stored in expires, which such a hold does not need.
func (h Hold) Booking() uint32 { return uint32(h.page.expires[h.slot]) }

// Lease reports whether booking or releasing the hold requires its fencing token.
func (h Hold) Lease() bool { return h.page.flags[h.slot]&HoldLease != 0 }

// Paying reports whether a checkout is paying the hold.
func (h Hold) Paying() bool { return h.page.flags[h.slot]&HoldPaying != 0 }

// Offer reports whether a waiting list has offered the hold.
func (h Hold) Offer() bool { return h.page.flags[h.slot]&HoldOffer != 0 }

// Pending reports whether the hold has HoldPending.
func (h Hold) Pending() bool { return h.page.flags[h.slot]&HoldPending != 0 }

// Bundle returns the number of the hold's bundle; 0: none.
func (h Hold) Bundle() uint32 { return h.page.bundle(h.slot) }

// Holder returns the hold's holder. The caller must not write to it.
func (h Hold) Holder() []byte { return h.page.holder(h.slot) }

// Seats returns the hold's seats and places, ascending. The caller must not write to them.
func (h Hold) Seats() []uint32 { return h.page.seatsOf(h.slot) }

// hold returns the page and slot of hold n. The page is nil if there is no hold n or its page was dropped.
func (e *Event) hold(n uint32) (*holdPage, uint32) {
	b, pg, i := locateHold(n)
	if n == 0 || n > e.lastHold || e.holdBlocks[b] == nil || e.holdBlocks[b].pages[pg] == nil {
		return nil, 0
	}
	return e.holdBlocks[b].pages[pg], i
}

// holdPages iterates over the pages of holds, each with the number of its first hold. Read-only.
func (e *Event) holdPages() iter.Seq2[uint32, *holdPage] {
	return func(yield func(uint32, *holdPage) bool) {
		for b, k := range e.holdBlocks {
			for pg := 0; k != nil && pg < pagesInBlock; pg++ {
				first := uint32(b)<<(pageShift+blockShift) + uint32(pg)<<pageShift + 1
				if p := k.pages[pg]; p != nil && !yield(first, p) {
					return
				}
			}
		}
	}
}

// HoldState returns a hold's state and its bundle's number (0: none). It returns false when
// HoldInfo does, and costs less.
func (e *Event) HoldState(n uint32) (st HoldState, bundle uint32, ok bool) {
	p, i := e.hold(n)
	if p == nil {
		return 0, 0, false
	}
	return p.state[i], p.bundle(i), true
}

// HoldInfo returns a copy of hold n; false if there never was one, or it was forgotten.
func (e *Event) HoldInfo(n uint32) (HoldInfo, bool) {
	p, i := e.hold(n)
	if p == nil {
		return HoldInfo{}, false
	}
	h := HoldInfo{
		Number: n, State: p.state[i], HeldAt: p.heldAt[i], Expires: p.expires[i],
		Holder: string(p.holder(i)), Seats: append([]uint32(nil), p.seatsOf(i)...),
		Lease: p.flags[i]&HoldLease != 0, Paying: p.flags[i]&HoldPaying != 0, Renewal: p.flags[i]&HoldRenewal != 0, Bundle: p.bundle(i),
	}
	if h.State == HoldBooked {
		h.Booking = uint32(h.Expires)
		h.Expires = 0
	}
	return h, true
}

// Terms are the parts of a claim that do not name seats.
type Terms struct {
	TTL            int64           // milliseconds, MinTTL…MaxLongTTL
	Holder         []byte          // 1…MaxHolderLen
	Admitted       bool            // the holder has been admitted, which Rules.Gated requires
	Lease          bool            // booking or releasing the hold requires its fencing token
	Buyer          bool            // the caller is a buyer, to whom the limits in hold_limits.go apply
	Orphans        seating.Orphans // policy on orphans: single free seats that the claim would leave
	Channel        uint8           // number of the channel whose key the claim has; 0: none
	MaxSeats       uint32          // most seats and places that this holder may have, if less than Rules.PerHolder; 0: no limit of its own
	Mark           network.Mark    // with Buyer: that of a guest, see network_share.go
	orphansChecked bool            // a search chose the seats, and has applied the policy about orphans
	// ByLine means that a channel's line has admitted the holder. It must not be a way past the general line, so the claim gets seats of
	// the general sale only in a presale that opens them.
	ByLine      bool
	Override    bool // staff may take places that are promised to others, see promises.go
	Replaces    bool // the hold takes the place of other seats, so Grant does not deduct it from its holder's promise
	channelOnly bool // as Reach.Only
	early       bool // the claim need not wait for the event's sale
	renewal     bool // a presale does not limit the claim to its channel
}

// Reach returns which seats the claim may have, once CheckItem has accepted it.
func (t *Terms) Reach() Reach { return Reach{t.Channel, t.channelOnly} }

// Refuse returns why a claim of exactly these seats cannot be granted at now, or nil. The caller has ended expired
// holds, see MustSweepFirst. Without a scratch Refuse is read-only, and does not check for orphans: then nil does not
// promise a grant.
func (e *Event) Refuse(now int64, seats []uint32, t *Terms, key *Key, s *Scratch, out *Outcome) error {
	out.Event, out.Version = e.no, e.version
	if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil {
		return err
	}
	if err := e.checkTerms(now, t); err != nil {
		return err
	}
	if err := e.conflicts(now, seats, Reach{}, out); err != nil {
		return err
	}
	if e.rules.needWholeEvent() || e.hasWhole() || t.Buyer {
		if err := e.refuseRules(now, t, seats, s, out); err != nil {
			return err
		}
		if s == nil && e.rules.Orphans != seating.OrphansAllow {
			return nil // ErrOrphanSeats takes precedence over RefuseKey's errors, and is not ruled out yet
		}
	}
	return e.RefuseKey(key)
}

// checkTerms checks everything that does not depend on the seats.
func (e *Event) checkTerms(now int64, t *Terms) error {
	switch {
	case t.TTL < MinTTL || t.TTL > MaxLongTTL || len(t.Holder) == 0 || len(t.Holder) > MaxHolderLen:
		return ErrBadRequest
	case now < e.onsale && !t.early:
		return ErrNotOnSale
	case now >= e.offsale:
		return ErrSaleOver
	case e.rules.Gated && !t.Admitted:
		return ErrAdmissionRequired
	case e.holdsUsedUp():
		return ErrTooManyHolds
	}
	return nil
}

// holdsUsedUp reports whether no number, or no fencing token, is left for another hold.
func (e *Event) holdsUsedUp() bool {
	return e.lastHold == ^uint32(0) || e.era.Base+uint64(e.lastHold) >= MaxToken
}

// conflicts appends to out the seats and places that a claim with this reach cannot have. If
// there are any, it returns ErrSeatsUnavailable.
func (e *Event) conflicts(now int64, seats []uint32, r Reach, out *Outcome) (err error) {
	for _, seat := range seats {
		if no, n, ok := SplitCode(seat); ok {
			if left := e.PlacesIn(no, r); left < n {
				out.Conflicts = append(out.Conflicts, Conflict{Seat: AreaCode(no, left), Status: Held})
				err = ErrSeatsUnavailable
			}
			continue
		}
		st := e.statusAt(now, seat)
		if st == Blocked && r.Channel != 0 && e.seatChannel(seat) == r.Channel {
			st = Available
		} else if st == Available && r.Only {
			st = Blocked
		}
		if st != Available {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: st})
			err = ErrSeatsUnavailable
		}
	}
	return err
}

// CheckSeats returns an error unless seats are 1…limit seats and places of the event, strictly ascending.
func (e *Event) CheckSeats(seats []uint32, limit int) error {
	if len(seats) == 0 || len(seats) > limit {
		return ErrBadRequest
	}
	for i, seat := range seats {
		if i > 0 && seat <= seats[i-1] {
			if seat == seats[i-1] {
				return ErrDuplicateSeat
			}
			return ErrBadRequest
		}
	}
	if seats[len(seats)-1] < e.seats {
		return nil
	}
	numbered := seatsOnly(seats)
	if n := len(numbered); n > 0 && numbered[n-1] >= e.seats {
		return ErrUnknownSeat
	}
	if err := e.checkAreas(seats[len(numbered):]); err != nil {
		return err
	}
	if countPeople(seats) > uint32(limit) {
		return ErrBadRequest
	}
	return nil
}

// statusAt returns a seat's status at now. An expired hold no longer counts, even if no sweep has ended it yet. In a
// large event the hold is rarely in the CPU's cache, so the due times of the event and of the block of holds are checked first.
func (e *Event) statusAt(now int64, seat uint32) Status {
	st := e.Status(seat)
	if st == Held && e.due <= now {
		n := e.Owner(seat)
		b, _, _ := locateHold(n)
		if p, i := e.hold(n); p != nil && e.holdBlocks[b].due <= now && p.sweptAt(i) <= now {
			return e.statusWhenFree(seat)
		}
	}
	return st
}

// Grant makes a hold of the seats, in a bundle (0: none). The caller has checked the claim, and ended expired holds on
// the seats. For a hold of an undecided bundle, the caller passes a TTL that never ends.
func (e *Event) Grant(now int64, seats []uint32, t *Terms, bundle uint32, out *Outcome) {
	if e.Guarantees(now) && !t.Replaces {
		defer e.noteTaken(t.Holder, e.FreePlaces())
	}
	e.lastHold++
	n := e.lastHold
	k, p, i := e.newHold(n)
	p.state[i] = HoldHeld
	if t.Lease {
		p.flags[i] = HoldLease
	}
	p.heldAt[i] = now
	p.expires[i] = now + t.TTL
	p.putSeats(i, seats)
	p.putHolder(i, t.Holder)
	p.putBundle(i, bundle)
	p.active++
	if t.Buyer {
		p.flags[i] |= HoldBuyer
		e.countHeld(&e.buyerSeats, p, i, 1)
	}
	if t.Mark != 0 {
		p.putMark(i, t.Mark)
		countForNetwork(&e.networkSeats, p, i, 1)
	}
	for _, seat := range seats {
		if seat >= areaBit {
			e.movePlaces(seat, Available, Held)
		} else {
			e.setSeat(seat, Held, n)
		}
	}
	if t.Channel != 0 {
		e.takeOfChannel(n, seats, t.Channel)
	}
	e.addToHolder(t.Holder, seats)
	e.sum += p.sum(i, n)
	e.lowerDueOf(k, p, now+t.TTL)
	out.Number = n
	out.Token = e.Token(n)
	out.Event = e.no
	out.Version = e.version
	out.Expires = now + t.TTL
}

// AnswerHold writes hold n and its end, expires, to out.
func (e *Event) AnswerHold(n uint32, expires int64, out *Outcome) {
	out.Number = n
	out.Token = e.Token(n)
	out.Version = e.version
	out.Expires = expires
}

// MoneyElsewhere is the state of money that another system has taken. Usher cannot refund it.
const MoneyElsewhere MoneyState = 5

// RefuseSold returns why seats that another system has sold cannot be booked here, or nil. t.Channel is the channel
// that they are allotted to. Read-only.
func (e *Event) RefuseSold(now int64, seats []uint32, t *Terms, out *Outcome) error {
	if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil {
		return err
	}
	if e.holdsUsedUp() {
		return ErrTooManyHolds
	}
	if err := e.conflicts(now, seats, t.Reach(), out); err != nil {
		return err
	}
	return e.refusePromisedSeats(now, seats, t, out)
}
