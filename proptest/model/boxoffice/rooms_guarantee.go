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

const guaranteeSeats = 8

var guaranteeBuyers = []string{"ada", "bob", "cy", "dee", "eve", "flo", "gus", "hal"}

// GuaranteeHouse tests a waiting room that promises each admitted buyer up to the per-holder limit of places. Only a staff
// override may take promised places. Free places that are not promised are spare.
//
// The model reads from the replica which places are free and who is inside (has a Deadline), but keeps its own account of the promises.
type GuaranteeHouse struct {
	*roomHouse
	limit      int                   // the most places that one holder may have
	turns      map[string]*turn      // of the holders who are inside
	held       map[uint32]generalUse // by the number of a hold that has not ended
	overridden bool                  // staff have overridden since the free places last covered all promises
}

// turn is one admission. places is the most that can be promised to it, and left is how many places are still promised.
type turn struct {
	ticket       uint32
	places, left int
}

// generalUse is how many places a hold has taken from the general sale rather than a channel.
type generalUse struct {
	holder string
	places int
}

func NewGuaranteeHouse(d property.Dice) (*GuaranteeHouse, error) {
	const limit = 4
	base, err := newRoomHouse(d, 1, guaranteeSeats, 8, limit)
	h := &GuaranteeHouse{roomHouse: base, limit: limit, turns: map[string]*turn{}, held: map[uint32]generalUse{}}
	return h, errors.Join(err, h.addToRoom(0, waitroom.Config{Guarantee: true}))
}

func (h *GuaranteeHouse) event() *inventory.Event { return h.First.State.Event(0) }

func (h *GuaranteeHouse) free() int {
	return len(h.seatsIn("")) + int(h.event().Area(0).Free())
}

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

// predict returns why a holder cannot take places from the general sale, or nil. Staff have an empty holder, and so no promise.
// predict records an override that was needed.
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

// predictHold returns a hold's expected error. more is how many places its holder gains, and general is how many it takes from
// the general sale.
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

// followAdmissions replays the new admissions in ticket order, and checks that enough places were spare for each.
func (h *GuaranteeHouse) followAdmissions() error {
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

	for _, n := range slices.Sorted(maps.Keys(admitted)) {
		holder := admitted[n]
		spare := free - h.promised()
		if !h.covers(spare) {
			return fmt.Errorf("%s is admitted to %d spare places, with %d inside", holder, spare, len(h.turns))
		}
		if spare < h.limit {
			h.Seen["admitted to the last places"]++
		}

		// An offer uses some of the promise at once. The promise grows if the buyer releases places from before this admission,
		// so its upper bound includes those.
		has := int(h.placesOf(0, holder))
		places := min(spare, max(h.limit-has, 0))
		h.turns[holder] = &turn{ticket: n, places: min(places+has, h.limit), left: places - offered[holder]}
		free -= offered[holder]
	}
	return nil
}

// covers reports whether spare places suffice to admit the next buyer. If nobody is inside, any spare place does, because the
// last places could otherwise never be sold.
func (h *GuaranteeHouse) covers(spare int) bool {
	isFirstInside := spare > 0 && len(h.turns) == 0
	return spare >= h.limit || isFirstInside
}
