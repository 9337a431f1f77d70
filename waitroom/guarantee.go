package waitroom

import (
	"fmt"
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/network"
)

// A guarantee says that whoever is admitted can buy. A room with Config.Guarantee has one event. It promises each admitted ticket
// an allowance of the free places, and admits only while the unpromised places cover another allowance. The event refuses
// everything else that would take promised places. The rooms of channels promise nothing.

// coveredAdmissions returns how many more tickets the unpromised places allow inside.
func (r *Room) coveredAdmissions(now int64) uint32 {
	if !r.Guarantees() {
		return math.MaxUint32
	}
	spare, limit := r.unpromised(now)
	switch {
	case spare == 0 && r.countInside() == 0 && r.rooms.stock.HasExempt(r.events[0], now):
		return 1 // the seats that cannot be promised must still be sold
	case spare == 0 || limit == 0:
		return 0
	case spare < limit && r.countInside() == 0:
		return 1 // nobody is inside to give places back, so one buyer is admitted for the last few
	}
	return spare / limit
}

// coveredByHalf returns how many more tickets can be admitted before half of the free places are promised.
func (r *Room) coveredByHalf(now int64) uint32 {
	if !r.Guarantees() {
		return math.MaxUint32
	}
	spare, limit := r.unpromised(now)
	half := (spare + r.promised) / 2
	if limit == 0 || r.promised >= half {
		return 0
	}
	return (half - r.promised) / limit
}

// Guarantees reports whether the room's admissions promise places.
func (r *Room) Guarantees() bool { return r.cfg.Guarantee && r.channel == "" }

// unpromised returns the free places that are promised to nobody, and the allowance: the most places that one holder may have.
func (r *Room) unpromised(now int64) (spare, limit uint32) {
	free, limit := r.rooms.stock.Places(r.events[0], now)
	if r.cfg.PerHolder != 0 {
		limit = min(limit, r.cfg.PerHolder)
	}
	return free - min(free, r.promised), limit
}

// promise is what one admission guarantees. Invariant: left ≤ places.
type promise struct {
	places uint32 // the upper bound of left, which grows again when a hold of the buyer ends unsold
	left   uint32 // the free places that are kept for the buyer now
}

func (p *promise) list(f *fields.Fields) {
	f.U32(&p.places)
	f.U32(&p.left)
}

func (p *promise) sum() uint64 { return uint64(p.places)<<32 | uint64(p.left) }

// makePromise gives a newly admitted ticket its promise. That counts the places that the buyer already holds, which are kept for
// the buyer too if their hold ends unsold.
func (r *Room) makePromise(now int64, n uint32) {
	spare, limit := r.unpromised(now)
	left := min(spare, r.unusedAllowance(n, limit))
	taken := r.rooms.stock.PlacesOf(r.events[0], &r.entrantKey, r.ticket(n).id)
	r.setPromise(n, promise{places: min(left+taken, limit), left: left})
}

func (r *Room) unusedAllowance(n, limit uint32) uint32 {
	entrant := r.ticket(n).id
	if invitedLimit := r.invited.byEntrant[entrant].limit(); invitedLimit != 0 {
		limit = min(limit, invitedLimit)
	}
	taken := r.rooms.stock.PlacesOf(r.events[0], &r.entrantKey, entrant)
	return limit - min(limit, taken)
}

func (r *Room) setPromise(n uint32, p promise) {
	before := r.active.get(n).promise.left
	r.byNetwork.countPromise(r.mark(n).Network(), before, p.left)
	r.promised -= before
	r.sum += r.active.change(r.rooms.gen, n, func(a *admissionRecord) { a.promise = p })
	r.promised += p.left
}

// endPromise must be called before the ticket's admission is removed.
func (r *Room) endPromise(now int64, n uint32) {
	if r.active.get(n).promise.left > 0 {
		r.setPromise(n, promise{})
		r.rooms.stock.NoteSpare(r.events[0], now)
	}
}

// NoteTaken deducts the places that a hold has taken from its buyer's promise, if the buyer is admitted. A negative number gives
// places back to the promise.
func (rs *Rooms) NoteTaken(room uint32, entrant [16]byte, places int) {
	r := rs.roomForWrite(room)
	admission := r.admissionOfEntrant(entrant)
	if admission == nil {
		return
	}
	updated := admission.promise
	left := int(updated.left) - places
	updated.left = uint32(min(max(left, 0), int(updated.places)))
	r.setPromise(admission.ticket, updated)
	r.noteChange(admission.ticket)
	r.version++
}

// guaranteed returns how many more places a buyer can count on. That is less than the promise if staff have since lowered a
// limit, or overridden the guarantee.
func (r *Room) guaranteed(now int64, admission *admissionRecord) uint32 {
	if admission.promise.left == 0 {
		return 0
	}
	free, _ := r.rooms.stock.Places(r.events[0], now)
	if free == 0 {
		return 0
	}
	_, limit := r.unpromised(now)
	return min(admission.promise.left, free, r.unusedAllowance(admission.ticket, limit))
}

// Promised returns the places that are kept for all admissions together.
func (r *Room) Promised() uint32 { return r.promised }

// PromisedTo returns the places that are kept for an entrant.
func (r *Room) PromisedTo(entrant [16]byte) uint32 {
	if a := r.admissionOfEntrant(entrant); a != nil {
		return a.promise.left
	}
	return 0
}

// TurnOf returns the places that are kept for an entrant, and the mark with which the entrant has joined. It returns false if the
// entrant is not inside, and before ShareTurnsVersion.
func (r *Room) TurnOf(entrant [16]byte) (promised uint32, mark network.Mark, ok bool) {
	a := r.admissionOfEntrant(entrant)
	if a == nil || !r.keepsSharesOfPlaces() {
		return 0, 0, false
	}
	return a.promise.left, r.mark(a.ticket), true
}

func (r *Room) admissionOfEntrant(entrant [16]byte) *admissionRecord {
	if n, known := r.Find(entrant); known {
		return r.active.get(n)
	}
	return nil
}

// Stock is how a room with a guarantee counts the places of its event.
type Stock interface {
	// Places returns an event's free places that can be promised, and its own limit per holder. Both are 0 once its sale is over.
	// Read-only.
	Places(event uint32, now int64) (free, limit uint32)
	// HasExempt reports whether seats on general sale are free that are never promised, such as wheelchair spaces. Read-only.
	HasExempt(event uint32, now int64) bool
	// PlacesOf returns an entrant's held and booked places at an event that is on sale. Read-only.
	PlacesOf(event uint32, key *EntrantKey, entrant [16]byte) uint32
	// PlacesOfNetwork returns the unpaid places of a guest's network at an event that is on sale, and how many of them the guest's
	// share allows. Read-only.
	PlacesOfNetwork(event uint32, mark network.Mark) (held, share uint32)
	// NetworkHasKeys reports whether a guest's network is below its share of such an event's idempotency records. Read-only.
	NetworkHasKeys(event uint32, mark network.Mark) bool
	// NoteSpare is called when free places are no longer promised.
	NoteSpare(event uint32, now int64)
}

// SetStock connects the rooms to their group. Rooms without a guarantee need no Stock.
func (rs *Rooms) SetStock(s Stock) { rs.stock = s }

func (r *Room) checkPromises() error {
	if r.cfg.Guarantee && len(r.events) != 1 {
		return fmt.Errorf("it has a guarantee and %d events", len(r.events))
	}
	var want uint32
	for ticket := range r.active.byTicket.Keys() {
		p := r.active.get(uint32(ticket)).promise
		unexpected := p != (promise{}) && !r.Guarantees()
		if p.left > p.places || unexpected {
			return fmt.Errorf("the admission of ticket %d has the promise %+v", ticket, p)
		}
		want += p.left
	}
	if want != r.promised {
		return fmt.Errorf("the promised places are counted as %v, recomputed %v", r.promised, want)
	}
	return nil
}
