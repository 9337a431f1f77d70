package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// A waiting room with a guarantee promises each admitted buyer some places on general sale. Any command that would leave fewer
// such places asks [Event.RefusePromised] first. A hold uses up its holder's promise, and restores it if it ends unsold.
//
// Accessible and companion seats are exempt, because most buyers cannot use them. They are never promised, and so can always be taken.

// ExemptSeatsVersion is the cluster version from which a guarantee has exempt seats.
const ExemptSeatsVersion = 20

// RefusePromised returns ErrPromised if taking this many places from the general sale would break a promise. out.Count is then how
// many can be taken. The caller must have ended expired holds first. Read-only.
//
// If the places go into a hold, holder is its buyer, who may also take the places promised to them. Otherwise holder is nil.
func (e *Event) RefusePromised(now int64, holder []byte, places int, out *Outcome) error {
	if !e.Guarantees(now) {
		return nil
	}
	all, own := e.room.Promises.Promised(holder)
	if places+int(all)+len(e.exemptIn(e.plan)) <= int(e.FreePlaces()) { // spares most claims the scan of the exempt seats
		return nil
	}
	free := e.Promisable()
	spare := free - min(free, all) // free, and promised to nobody
	if places <= int(own+spare) {
		return nil
	}
	out.Count = own + spare
	return ErrPromised
}

func (e *Event) refusePromisedSeats(now int64, seats []uint32, terms *Terms, out *Outcome) error {
	if !e.Guarantees(now) || terms.Override {
		return nil
	}
	return e.RefusePromised(now, terms.Holder, e.generalAmong(seats, terms.Channel), out)
}

// Promises is the waiting room's account of promised places. It is replicated by the same log as the event, and locked with it.
type Promises interface {
	// Promised returns the places that are kept for all buyers together, and for one holder, who may be nil. Read-only.
	Promised(holder []byte) (all, own uint32)
	// TurnOf returns a holder's turn, or the zero value if the holder is not admitted. Read-only.
	TurnOf(holder []byte) Turn
	// NoteTaken is called when a hold has taken places from the general sale. places is negative if the hold has returned some.
	NoteTaken(holder []byte, places int)
	// ClusterVersion returns the version whose rules apply. Read-only.
	ClusterVersion() uint32
}

// Turn is an admission that has promised places. The room has checked the limit of a buyer and the share of a guest's network before
// it made the promise, so neither refuses those places afterwards.
type Turn struct {
	Admitted bool
	Promised uint32       // the places that are still kept for the holder
	Mark     network.Mark // with which a guest has joined the room
}

// markFor makes a hold count for the network that was promised the places. Otherwise a guest could take turn after turn in one
// network, and pile up the holds in another.
func (t Turn) markFor(claimed network.Mark) network.Mark {
	if claimed == 0 || t.Mark.Network() == 0 {
		return claimed
	}
	return t.Mark
}

func (e *Event) turnOf(now int64, holder []byte) Turn {
	if !e.Guarantees(now) {
		return Turn{}
	}
	return e.room.Promises.TurnOf(holder)
}

// RoomRules are what an event's waiting room adds to the event's Rules. They are not stored, and an event loses them when it is
// evicted from memory. So they must have no effect once the sale is over.
type RoomRules struct {
	Tour     bool     // a limit per holder spans the events of the room
	Promises Promises // nil if the room has no guarantee
}

// FollowRoom sets the rules of the event's waiting room. The copies that Event.Own makes have them too.
func (e *Event) FollowRoom(r RoomRules) { e.room = r }

// InTour reports whether a claim at now is subject to a limit that spans several events.
func (e *Event) InTour(now int64) bool { return e.room.Tour && !e.SaleOver(now) }

// Guarantees reports whether places of the event can be promised at now.
func (e *Event) Guarantees(now int64) bool { return e.room.Promises != nil && !e.SaleOver(now) }

// FreePlaces returns the number of free seats and places on general sale.
func (e *Event) FreePlaces() uint32 {
	free := e.counts.Available
	for i := range e.areas {
		free += e.areas[i].free()
	}
	return free
}

// Promisable returns how many of the FreePlaces are not exempt.
func (e *Event) Promisable() uint32 {
	free := e.FreePlaces()
	for _, seat := range e.exemptIn(e.plan) {
		if e.Status(seat) == Available {
			free--
		}
	}
	return free
}

// exemptIn returns the exempt seats of a plan, ascending.
func (e *Event) exemptIn(plan *seating.Plan) []uint32 {
	if plan == nil || e.room.Promises == nil || e.room.Promises.ClusterVersion() < ExemptSeatsVersion {
		return nil
	}
	return plan.Special()
}

func (e *Event) isExempt(plan *seating.Plan, seat uint32) bool {
	_, found := slices.BinarySearch(e.exemptIn(plan), seat)
	return found
}

// Shortage returns how many of the promised places are not free. That is 0 unless staff have overridden ErrPromised and taken promised
// places. Read-only.
func (e *Event) Shortage(now int64) uint32 {
	if !e.Guarantees(now) {
		return 0
	}
	all, _ := e.room.Promises.Promised(nil)
	return all - min(all, e.Promisable())
}

func (e *Event) hasUnpromised(now int64) bool {
	if !e.Guarantees(now) {
		return e.HasSeatsLeft()
	}
	all, _ := e.room.Promises.Promised(nil)
	return e.FreePlaces() > all
}

func (e *Event) noteTaken(holder []byte, freeBefore uint32) {
	e.room.Promises.NoteTaken(holder, int(freeBefore)-int(e.Promisable()))
}

// freeBeside returns the FreePlaces without the exempt ones among some seats. If only these seats change, it changes by as much as
// Promisable, which costs more.
func (e *Event) freeBeside(seats []uint32) uint32 {
	free := e.FreePlaces()
	for _, seat := range seatsOnly(seats) {
		if e.isExempt(e.plan, seat) && e.Status(seat) == Available {
			free--
		}
	}
	return free
}

// noteGranted is noteTaken for a new hold. freeBefore is from freeBeside.
func (e *Event) noteGranted(holder []byte, freeBefore uint32) {
	e.room.Promises.NoteTaken(holder, int(freeBefore)-int(e.FreePlaces()))
}

// The following methods leave out exempt seats.

// GeneralAmong returns how many of the listed seats and places would come from the general sale. Standing places come from the
// named channel first, if there is one. Read-only.
func (e *Event) GeneralAmong(seats []uint32, channel string) int {
	return e.generalAmong(seats, e.ChannelNamed(channel))
}

func (e *Event) generalAmong(seats []uint32, channel uint8) (places int) {
	for _, code := range seats {
		if area, quantity, inArea := SplitCode(code); inArea {
			ofChannel := e.PlacesIn(area, Reach{Channel: channel, Only: true})
			places += int(quantity - min(quantity, ofChannel))
		} else if e.Status(code) == Available && !e.isExempt(e.plan, code) {
			places++
		}
	}
	return places
}

// GeneralOnReturn returns how many places go on general sale if a hold, or its booking, gives up some of its seats and places. has
// lists all that it has, and dropped lists what it gives up. Read-only.
func (e *Event) GeneralOnReturn(hold uint32, has, dropped []uint32) (places int) {
	for _, code := range dropped {
		if area, quantity, inArea := SplitCode(code); inArea {
			ofChannel, _ := e.lots.Of(hold, area)
			places += int(min(quantity, PlacesIn(has, area)-ofChannel)) // a hold gives up a channel's places last
		} else if e.statusWhenFree(code) == Available && !e.isExempt(e.plan, code) {
			places++
		}
	}
	return places
}

// GeneralLostToChannels returns how many free places the general sale would lose if the changes were applied. The result is negative
// if it would gain some. The changes must have passed RefuseChannels. Read-only.
func (e *Event) GeneralLostToChannels(changes ChannelChanges) (places int) {
	allotted, lost := e.seatsAllottedBy(changes)
	for i := range changes {
		lost -= e.releasedBy(&changes[i], allotted)
	}
	return lost
}

func (e *Event) seatsAllottedBy(changes ChannelChanges) (allotted seating.SeatSet, fromGeneral int) {
	allotted = seating.NewSeatSet(e.seats)
	for _, change := range changes {
		if change.End || !change.SetSeats {
			continue
		}

		for _, runs := range []SeatRuns{change.Seats, change.IfFree} {
			for seat := range runs.All() {
				if !allotted.Has(seat) && e.Status(seat) == Available && !e.isExempt(e.plan, seat) {
					fromGeneral++
				}
				allotted.Add(seat)
			}
		}
	}
	return allotted, fromGeneral
}

// releasedBy returns how many free seats and places a change puts on general sale, except the seats in allotted.
func (e *Event) releasedBy(change *ChannelChange, allotted seating.SeatSet) (places int) {
	no := e.ChannelNamed(change.Name)
	givesUpSeats := change.End || change.SetSeats
	if no == 0 || !givesUpSeats {
		return 0
	}
	for seat := range e.seatsOfChannel(no) {
		if !allotted.Has(seat) && !e.isTaken(seat) && !e.isExempt(e.plan, seat) {
			places++
		}
	}
	if change.End {
		for area := range e.areas {
			places += int(e.channelPlaces(uint32(area), no))
		}
	}
	return places
}

// GeneralLostToChart returns how many free places the general sale would lose if the event moved to another plan. RefuseChart
// must have allowed the move. The result is negative if it would gain some.
func (e *Event) GeneralLostToChart(plan *seating.Plan) int {
	// The numbers from e.seats on are new seats, which are all free.
	freeAfter := plan.Count() - e.seats
	for seat := range e.seats {
		if !plan.Has(seat) {
			continue
		}
		// A seat that the new plan brings back is free.
		if e.Status(seat) == Available || !e.offers(seat) {
			freeAfter++
		}
	}
	for _, seat := range e.exemptIn(plan) {
		if seat >= e.seats || e.Status(seat) == Available || !e.offers(seat) {
			freeAfter--
		}
	}

	for i := range plan.Areas() {
		capacity := e.CapacityIn(plan, uint32(i))
		used := uint32(0)
		if i < len(e.areas) {
			used = e.areas[i].capacity - e.areas[i].free()
		}
		freeAfter += capacity - min(capacity, used)
	}
	return int(e.Promisable()) - int(freeAfter)
}
