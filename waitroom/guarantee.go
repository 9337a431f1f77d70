package waitroom

import (
	"fmt"
	"math"

	"github.com/usherhq/usher/shard/fields"
)

// A room with Config.Guarantee has one event, and promises each ticket that it admits a number of that event's free places. The room
// keeps the account, and admits only while the places cover it. The event refuses everything else that would take them. The rooms
// of channels promise nothing.

// Stock is what a room with a guarantee needs of its group.
type Stock interface {
	// Places returns an event's free places on general sale, and its own limit per holder. Both are 0 once its sale is over. Read-only.
	Places(event uint32, now int64) (free, limit uint32)
	// PlacesOf returns an entrant's held and booked places at an event that is on sale. Read-only.
	PlacesOf(event uint32, key *EntrantKey, entrant [16]byte) uint32
	// NoteSpare is called when free places are no longer promised.
	NoteSpare(event uint32, now int64)
}

// SetStock connects the rooms to their group. Rooms without a guarantee need no Stock.
func (rs *Rooms) SetStock(s Stock) { rs.stock = s }

// promise is what an admission guarantees. Invariant: left ≤ places.
type promise struct {
	places uint32 // the most that left can become when holds end unsold
	left   uint32 // the free places that are kept
}

func (p *promise) list(f *fields.Fields) {
	f.U32(&p.places)
	f.U32(&p.left)
}

func (p *promise) sum() uint64 { return uint64(p.places)<<32 | uint64(p.left) }

// Guarantees reports whether the room's admissions promise places.
func (r *Room) Guarantees() bool { return r.cfg.Guarantee && r.channel == "" }

// unpromised returns the free places that are promised to nobody, and the most that one holder may have.
func (r *Room) unpromised(now int64) (spare, limit uint32) {
	free, limit := r.rooms.stock.Places(r.events[0], now)
	if r.cfg.PerHolder != 0 {
		limit = min(limit, r.cfg.PerHolder)
	}
	return free - min(free, r.promised), limit
}

// covered returns how many more tickets the guarantee allows inside.
func (r *Room) coveredAdmissions(now int64) uint32 {
	if !r.Guarantees() {
		return math.MaxUint32
	}
	spare, limit := r.unpromised(now)
	switch {
	case spare == 0 || limit == 0:
		return 0
	case spare < limit && r.countInside() == 0:
		return 1 // no full allowance will come back, and the last places must be sold too
	}
	return spare / limit
}

// coveredByHalf returns how many more tickets can be inside before half of the free places are promised.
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

// unusedAllowance returns how many more places the holder of ticket n may get, under the event's limit and their invitations.
func (r *Room) unusedAllowance(n, limit uint32) uint32 {
	entrant := r.ticket(n).id
	if invited := r.invited.byEntrant[entrant].limit(); invited != 0 {
		limit = min(limit, invited)
	}
	has := r.rooms.stock.PlacesOf(r.events[0], &r.entrantKey, entrant)
	return limit - min(limit, has)
}

// makePromise gives ticket n, which has just been admitted, its promise. If its offer or an earlier hold of its holder ends unsold,
// those places are kept too.
func (r *Room) makePromise(now int64, n uint32) {
	spare, limit := r.unpromised(now)
	left := min(spare, r.unusedAllowance(n, limit))
	has := r.rooms.stock.PlacesOf(r.events[0], &r.entrantKey, r.ticket(n).id)
	r.setPromise(n, promise{places: min(left+has, limit), left: left})
}

func (r *Room) setPromise(n uint32, p promise) {
	r.promised -= r.active.get(n).promise.left
	r.sum += r.active.change(r.rooms.gen, n, func(a *admissionRecord) { a.promise = p })
	r.promised += p.left
}

// endPromise is called before the admission of ticket n is removed.
func (r *Room) endPromise(now int64, n uint32) {
	if r.active.get(n).promise.left > 0 {
		r.setPromise(n, promise{})
		r.rooms.stock.NoteSpare(r.events[0], now)
	}
}

// guaranteed returns how many more places the buyer of an admission can count on. That is what is left of the promise, unless staff
// have lowered a limit, or have overridden the guarantee.
func (r *Room) guaranteed(now int64, a *admissionRecord) uint32 {
	if a.promise.left == 0 {
		return 0
	}
	free, _ := r.rooms.stock.Places(r.events[0], now)
	if free == 0 {
		return 0
	}
	_, limit := r.unpromised(now)
	return min(a.promise.left, free, r.unusedAllowance(a.ticket, limit))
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

func (r *Room) admissionOfEntrant(entrant [16]byte) *admissionRecord {
	if n, known := r.Find(entrant); known {
		return r.active.get(n)
	}
	return nil
}

// NoteTaken deducts the places that a hold has taken from its entrant's promise, if there is one. A negative number restores the promise.
func (rs *Rooms) NoteTaken(room uint32, entrant [16]byte, places int) {
	r := rs.roomForWrite(room)
	a := r.admissionOfEntrant(entrant)
	if a == nil {
		return
	}
	p := a.promise
	p.left = uint32(min(max(int(p.left)-places, 0), int(p.places)))
	r.setPromise(a.ticket, p)
	r.noteChange(a.ticket)
	r.version++
}

// checkPromises compares the sum of the promises with the admissions.
func (r *Room) checkPromises() error {
	if r.cfg.Guarantee && len(r.events) != 1 {
		return fmt.Errorf("it has a guarantee and %d events", len(r.events))
	}
	var want uint32
	for ticket := range r.active.byTicket.Keys() {
		p := r.active.get(uint32(ticket)).promise
		if p.left > p.places || p != (promise{}) && !r.Guarantees() {
			return fmt.Errorf("the admission of ticket %d has the promise %+v", ticket, p)
		}
		want += p.left
	}
	if want != r.promised {
		return fmt.Errorf("the promised places are counted as %v, recomputed %v", r.promised, want)
	}
	return nil
}
