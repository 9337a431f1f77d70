package inventory

import (
	"iter"
	"math"

	"github.com/usherhq/usher/shard/network"
)

// Hold is a read-only view of a stored hold. It is valid until the event changes.
type Hold struct {
	page *holdPage
	slot uint32
}

// Hold returns a view of hold n. It returns false if there never was such a hold, or if the hold has been forgotten, which
// happens at least Retention after its end.
func (e *Event) Hold(n uint32) (Hold, bool) {
	page, slot := e.hold(n)
	return Hold{page, slot}, page != nil
}

// Holds iterates over the holds that have not been forgotten, in the order of their numbers.
func (e *Event) Holds() iter.Seq2[uint32, Hold] {
	return func(yield func(uint32, Hold) bool) {
		for first, page := range e.holdPages() {
			for slot := range page.used {
				if !yield(first+slot, Hold{page, slot}) {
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

// Booking returns the number of the booking that a booked hold became.
func (h Hold) Booking() uint32 { return uint32(h.page.expires[h.slot]) }

// Lease reports whether booking or releasing the hold requires its fencing token.
func (h Hold) Lease() bool { return h.page.flags[h.slot]&HoldLease != 0 }

// Paying reports whether a checkout is paying the hold.
func (h Hold) Paying() bool { return h.page.flags[h.slot]&HoldPaying != 0 }

// Offer reports whether a waiting list has offered the hold.
func (h Hold) Offer() bool { return h.page.flags[h.slot]&HoldOffer != 0 }

// Pending reports whether a waiting room has offered the hold, and no holder has accepted it yet.
func (h Hold) Pending() bool { return h.page.flags[h.slot]&HoldPending != 0 }

// Renewal reports whether the hold keeps a subscriber's seats for the next season.
func (h Hold) Renewal() bool { return h.page.flags[h.slot]&HoldRenewal != 0 }

// Night returns HoldFirstNight or HoldLaterNight for a night of a plain span, and otherwise 0.
func (h Hold) Night() HoldFlags { return h.page.flags[h.slot] & (HoldFirstNight | HoldLaterNight) }

// Mark returns the mark of the guest who got the hold, or 0.
func (h Hold) Mark() network.Mark { return h.page.mark(h.slot) }

// Bundle returns the number of the hold's bundle, or 0 if it is in none.
func (h Hold) Bundle() uint32 { return h.page.bundle(h.slot) }

// Holder returns the hold's holder. The caller must not write to it.
func (h Hold) Holder() []byte { return h.page.holder(h.slot) }

// Seats returns the hold's seats and places, ascending. The caller must not write to them.
func (h Hold) Seats() []uint32 { return h.page.seatsOf(h.slot) }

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
	HoldLease      HoldFlags = 1 << iota // booking or releasing the hold requires its fencing token
	HoldPaying                           // a checkout is paying the hold; only in state HoldHeld
	HoldBuyer                            // the hold counts towards what a buyer may hold at a time
	HoldOffer                            // a waiting list has offered the hold, so its buyer cannot extend it
	HoldPending                          // a waiting room has offered the hold, and does not know its holder: see Event.Accept
	HoldRenewal                          // the hold keeps a subscriber's seats for the next season
	HoldFirstNight                       // the hold is the first night of a plain span, and has the fees per booking
	HoldLaterNight                       // the hold is another night of a plain span
)

// HoldInfo is a copy of a hold. The caller owns its slices.
type HoldInfo struct {
	Number uint32
	State  HoldState
	HeldAt int64 // when the hold was granted, in unix ms
	// Expires is when a held hold expires, or math.MaxInt64 if its bundle's home group decides that. For a released or expired
	// hold, it is when the hold ended.
	Expires int64
	Booking uint32 // the booking's number, if the hold is booked
	Lease   bool
	Paying  bool
	Renewal bool
	Bundle  uint32 // the number of the hold's bundle, or 0
	Holder  string
	Seats   []uint32
}

// HoldInfo returns a copy of hold n, or false if it is unknown or forgotten.
func (e *Event) HoldInfo(n uint32) (HoldInfo, bool) {
	page, slot := e.hold(n)
	if page == nil {
		return HoldInfo{}, false
	}
	info := HoldInfo{
		Number:  n,
		State:   page.state[slot],
		HeldAt:  page.heldAt[slot],
		Expires: page.expires[slot],
		Holder:  string(page.holder(slot)),
		Seats:   append([]uint32(nil), page.seatsOf(slot)...),
		Lease:   page.flags[slot]&HoldLease != 0,
		Paying:  page.flags[slot]&HoldPaying != 0,
		Renewal: page.flags[slot]&HoldRenewal != 0,
		Bundle:  page.bundle(slot),
	}

	if info.State == HoldBooked {
		info.Booking = uint32(info.Expires)
		info.Expires = 0
	}
	return info, true
}

// HoldState returns the state of hold n and the number of its bundle, or 0, without copying the hold. It returns false if the hold
// is unknown or forgotten.
func (e *Event) HoldState(n uint32) (state HoldState, bundle uint32, ok bool) {
	page, slot := e.hold(n)
	if page == nil {
		return 0, 0, false
	}
	return page.state[slot], page.bundle(slot), true
}

// AnswerHold writes hold n, its fencing token, the given expiry and the event's version to out.
func (e *Event) AnswerHold(n uint32, expires int64, out *Outcome) {
	out.Number = n
	out.Token = e.Token(n)
	out.Version = e.version
	out.Expires = expires
}

// LastHold returns the number of the newest hold, or 0 if there has been none.
func (e *Event) LastHold() uint32 { return e.lastHold }

// HoldsUsedUp reports whether the event has run out of hold numbers or fencing tokens.
func (e *Event) HoldsUsedUp() bool { return e.holdsUsedUp() }

func (e *Event) holdsUsedUp() bool {
	return e.lastHold == math.MaxUint32 || e.era.Base+uint64(e.lastHold) >= MaxToken
}
