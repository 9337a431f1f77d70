package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This is the model of a waiting room with a guarantee. When such a room admits a buyer, it promises them up to the per-holder limit of
// places. Nobody else may take promised places, unless staff override the guarantee. Free places that are not promised are "spare".
//
// A buyer is "inside" from the admission until it ends, and has a Deadline meanwhile. A buyer who joined with a request gets an
// "offer" on admission: a hold that belongs to a placeholder until the buyer accepts it. The event, its area and its room each have
// the number 0. Seen counts the cases that the run has reached.

const guaranteeSeats = 8

var guaranteeBuyers = []string{"ada", "bob", "cy", "dee", "eve", "flo", "gus", "hal"}

// GuaranteeHouse tests the promises of a waiting room. Its model reads from the replica which places are free and who is inside. It
// keeps its own account of the promises, and predicts each admission and each rejection from that.
type GuaranteeHouse struct {
	*roomHouse
	limit      int                   // the most places that one holder may have
	turns      map[string]*turn      // of the holders who are inside
	held       map[uint32]generalUse // by the number of a hold that has not ended
	overridden bool                  // staff have overridden since the free places last covered all promises
}

// turn is one admission. places is the most that can be promised to it, and left is how many places are still promised.
type turn struct {
	ticket       uint32 // the number of the buyer's queue ticket
	places, left int
}

// generalUse records how many places a hold has taken from the general sale, as opposed to a channel.
type generalUse struct {
	holder string
	places int
}

// NewGuaranteeHouse returns a house in which nobody waits yet.
func NewGuaranteeHouse(d property.Dice) (*GuaranteeHouse, error) {
	const limit = 4
	base, err := newRoomHouse(d, 1, guaranteeSeats, 8, limit)
	h := &GuaranteeHouse{roomHouse: base, limit: limit, turns: map[string]*turn{}, held: map[uint32]generalUse{}}
	return h, errors.Join(err, h.addToRoom(0, waitroom.Config{Guarantee: true}))
}

func (h *GuaranteeHouse) event() *inventory.Event { return h.First.State.Event(0) }

// free counts the places on general sale one by one.
func (h *GuaranteeHouse) free() int {
	return len(h.seatsIn("")) + int(h.event().Area(0).Free())
}

// seatsIn returns the free seats of a channel, or those on general sale.
func (h *GuaranteeHouse) seatsIn(channel string) (list []uint32) {
	for seat := range uint32(guaranteeSeats) {
		if h.isFreeIn(channel, seat) {
			list = append(list, seat)
		}
	}
	return list
}

// isFreeIn reports whether a seat is free in a channel, or on general sale if channel is empty. A channel's free seats count as blocked.
func (h *GuaranteeHouse) isFreeIn(channel string, seat uint32) bool {
	status := h.event().Status(seat)
	if channel == "" {
		return status == inventory.Available
	}
	return status == inventory.Blocked && h.event().KeptFor(seat) == channel
}

func (h *GuaranteeHouse) promised() (places int) {
	for _, t := range h.turns {
		places += t.left
	}
	return places
}

func (h *GuaranteeHouse) spare() int { return max(h.free()-h.promised(), 0) }

// predict returns why a holder, or staff, cannot take places from the general sale, or nil. A holder may take their own promised places
// and the spare ones. Staff have an empty holder, and so no promise. predict also notes an override that was needed.
func (h *GuaranteeHouse) predict(holder string, places int, override bool) error {
	own := cmp.Or(h.turns[holder], new(turn)).left
	if places <= own+h.spare() {
		return nil
	}
	if !override {
		return inventory.ErrPromised
	}
	h.overridden = true
	h.Seen["overridden"]++
	return nil
}

// predictHold returns the expected error of a hold. more is how many places its holder gains, and general is how many places it takes
// from the general sale.
func (h *GuaranteeHouse) predictHold(holder string, more, general int, override bool) error {
	if more > 0 && int(h.placesOf(0, holder))+more > h.limit {
		return inventory.ErrLimitExceeded
	}
	return h.predict(holder, general, override)
}

// take deducts places from a holder's promise. A negative number restores the promise.
func (h *GuaranteeHouse) take(holder string, places int) {
	if t := h.turns[holder]; t != nil {
		t.left = min(max(t.left-places, 0), t.places)
		if places < 0 {
			h.Seen["promise restored"]++
		}
	}
}

// Verify follows the holds and admissions that the last step has ended or begun, and compares the replicas with the model.
func (h *GuaranteeHouse) Verify() error {
	h.followEnds()
	if err := errors.Join(h.followAdmissions(), h.Check(), h.Second.Check()); err != nil {
		return err
	}

	// The free places must cover the promises, unless staff have overridden the guarantee.
	if h.free() >= h.promised() {
		h.overridden = false
	} else if !h.overridden {
		return fmt.Errorf("%d places are promised, and %d are free", h.promised(), h.free())
	}

	// A buyer is shown their promise, capped by what is free and by what their limit still allows.
	for holder, t := range h.turns {
		want := min(t.left, h.free(), max(h.limit-h.withOffer(holder), 0))
		if _, got := h.ticketOf(holder); int(got.Guaranteed) != want {
			return fmt.Errorf("%s is guaranteed %d, want %d of %+v", holder, got.Guaranteed, want, *t)
		}
	}
	if got := h.Second.Rooms.Room(0).Promised(); int(got) != h.promised() {
		return fmt.Errorf("%d places are promised, want %d", got, h.promised())
	}
	return nil
}

// withOffer counts a holder's places, including those of an offer that is not accepted yet.
func (h *GuaranteeHouse) withOffer(holder string) int {
	return int(h.placesOf(0, holder) + h.placesOf(0, string(group.PendingHolder(waitroom.HashHolder(&roomKey, holder)))))
}

// followEnds restores the promises of released and expired holds, and forgets the admissions that have ended.
func (h *GuaranteeHouse) followEnds() {
	for n, use := range h.held {
		state, _, _ := h.event().HoldState(n)
		if state == inventory.HoldReleased || state == inventory.HoldExpired {
			h.take(use.holder, -use.places)
		}
		if state != inventory.HoldHeld {
			delete(h.held, n)
		}
	}
	maps.DeleteFunc(h.turns, func(holder string, t *turn) bool {
		n, info := h.ticketOf(holder)
		return n != t.ticket || info.Deadline == 0
	})
}

// followAdmissions adds the newly admitted buyers to the model, in the order of the line. It checks that enough places were spare when each
// was admitted.
func (h *GuaranteeHouse) followAdmissions() error {
	// Find the new admissions, and the seats that were held for their requests.
	admitted := map[uint32]string{}
	offered := map[string]int{}
	free := h.free() // before the offers of these admissions
	for _, holder := range guaranteeBuyers {
		n, t := h.ticketOf(holder)
		if t.Deadline == 0 || h.turns[holder] != nil {
			continue
		}
		admitted[n] = holder
		if t.Offer.Hold != 0 {
			offered[holder] = int(t.Request.Quantity())
			free += offered[holder]
			h.held[t.Offer.Hold] = generalUse{holder, offered[holder]}
			h.Seen["offered"]++
		}
	}

	// Replay the admissions in the order of their tickets, and make each promise.
	for _, n := range slices.Sorted(maps.Keys(admitted)) {
		holder := admitted[n]
		spare := free - h.promised()
		if !h.covers(spare) {
			return fmt.Errorf("%s is admitted to %d spare places, with %d inside", holder, spare, len(h.turns))
		}
		if spare < h.limit {
			h.Seen["admitted to the last places"]++
		}

		// The buyer is promised as many places as their limit still allows, but no more than are spare. An offer uses some of the promise
		// at once. The promise can grow later, if the buyer releases places that they had before this admission. So its upper bound,
		// turn.places, includes those places.
		has := int(h.placesOf(0, holder))
		places := min(spare, max(h.limit-has, 0))
		h.turns[holder] = &turn{ticket: n, places: min(places+has, h.limit), left: places - offered[holder]}
		free -= offered[holder]
	}
	return nil
}

// covers reports whether spare places are enough to admit the next buyer. That takes the full per-holder limit. If nobody is inside, any
// spare place is enough, because the last places could otherwise never be sold.
func (h *GuaranteeHouse) covers(spare int) bool {
	isFirstInside := spare > 0 && len(h.turns) == 0
	return spare >= h.limit || isFirstInside
}
