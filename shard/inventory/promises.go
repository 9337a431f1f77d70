package inventory

import "github.com/usherhq/usher/shard/seating"

// A waiting room with a guarantee promises each admitted buyer a number of the places on general sale. Whatever would leave fewer
// such places asks [Event.RefusePromised] first. A hold uses up its holder's promise, and restores it if it ends unsold.

// Promises is the waiting room's account of promised places. It is replicated by the same log as the event, and locked with it.
type Promises interface {
	// Promised returns the places that are kept for all buyers together, and for one holder, who may be nil. Read-only.
	Promised(holder []byte) (all, own uint32)
	// NoteTaken is called when a hold has taken places from the general sale, or has returned some, which makes places negative.
	NoteTaken(holder []byte, places int)
}

// RoomRules are what an event's waiting room adds to its Rules. They are derived, and an event loses them when it is evicted. So
// they must have no effect once the sale is over.
type RoomRules struct {
	Tour     bool     // a limit per holder spans the events of the room
	Promises Promises // nil: the room has no guarantee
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

// Shortage returns how many of the promised places are not free. Only an override makes it more than 0. Read-only.
func (e *Event) Shortage(now int64) uint32 {
	if !e.Guarantees(now) {
		return 0
	}
	all, _ := e.room.Promises.Promised(nil)
	return all - min(all, e.FreePlaces())
}

// RefusePromised returns ErrPromised if taking so many places from the general sale would break a promise. out.Count is then how
// many can be taken. holder may use their own promise; it is nil unless the places go into a hold. The caller has ended expired
// holds. Read-only.
func (e *Event) RefusePromised(now int64, holder []byte, places int, out *Outcome) error {
	if !e.Guarantees(now) {
		return nil
	}
	all, own := e.room.Promises.Promised(holder)
	free := e.FreePlaces()
	spare := free - min(free, all)
	if places <= int(own+spare) {
		return nil
	}
	out.Count = own + spare
	return ErrPromised
}

// refusePromisedSeats is RefusePromised for a new hold of some free seats and places.
func (e *Event) refusePromisedSeats(now int64, seats []uint32, t *Terms, out *Outcome) error {
	if !e.Guarantees(now) || t.Override {
		return nil
	}
	return e.RefusePromised(now, t.Holder, e.generalAmong(seats, t.Channel), out)
}

// hasUnpromised reports whether a place on general sale is free, and promised to nobody.
func (e *Event) hasUnpromised(now int64) bool {
	if !e.Guarantees(now) {
		return e.HasSeatsLeft()
	}
	all, _ := e.room.Promises.Promised(nil)
	return e.FreePlaces() > all
}

// noteTaken tells the waiting room what a change of a holder's hold has made of the places that were free before it.
func (e *Event) noteTaken(holder []byte, freeBefore uint32) {
	e.room.Promises.NoteTaken(holder, int(freeBefore)-int(e.FreePlaces()))
}

// GeneralAmong returns how many of some seats and places are free on general sale. Places come from the named channel first, if there
// is one. Read-only.
func (e *Event) GeneralAmong(seats []uint32, channel string) int {
	return e.generalAmong(seats, e.channelNamed(channel))
}

func (e *Event) generalAmong(seats []uint32, channel uint8) (places int) {
	for _, code := range seats {
		if area, n, inArea := SplitCode(code); inArea {
			ofChannel := e.PlacesIn(area, Reach{Channel: channel, Only: true})
			places += int(n - min(n, ofChannel))
		} else if e.Status(code) == Available {
			places++
		}
	}
	return places
}

// GeneralOnReturn returns how many places go on general sale if a hold or its booking drops some of those that it has. Read-only.
func (e *Event) GeneralOnReturn(hold uint32, has, dropped []uint32) (places int) {
	for _, code := range dropped {
		if area, n, inArea := SplitCode(code); inArea {
			ofChannel, _ := e.lots.Of(hold, area)
			places += int(min(n, placesIn(has, area)-ofChannel)) // it keeps a channel's places longest
		} else if e.statusWhenFree(code) == Available {
			places++
		}
	}
	return places
}

// GeneralLostToChannels returns how many fewer places are free on general sale after changes that RefuseChannels has allowed. It may
// be negative. Read-only.
func (e *Event) GeneralLostToChannels(changes ChannelChanges) (places int) {
	var allotted seating.SeatSet
	allotted = allotted.Sized(int(e.seats+63) / 64)
	for _, c := range changes {
		if c.End || !c.SetSeats {
			continue
		}
		for _, runs := range []SeatRuns{c.Seats, c.IfFree} {
			for seat := range runs.All() {
				if !allotted.Has(seat) && e.Status(seat) == Available {
					places++
				}
				allotted.Add(seat)
			}
		}
	}

	// What a channel gives up goes on general sale, unless another one gets it.
	for _, c := range changes {
		no := e.channelNamed(c.Name)
		if no == 0 || !c.End && !c.SetSeats {
			continue
		}
		for seat := range e.seatsOfChannel(no) {
			if !allotted.Has(seat) && !e.isTaken(seat) {
				places--
			}
		}
		for area := 0; c.End && area < len(e.areas); area++ {
			places -= int(e.channelPlaces(uint32(area), no))
		}
	}
	return places
}

// GeneralLostToChart is GeneralLostToChannels for a plan that RefuseChart has allowed.
func (e *Event) GeneralLostToChart(p *seating.Plan) int {
	free := p.Count() - e.seats
	for seat := range e.seats {
		if p.Has(seat) && (e.Status(seat) == Available || !e.offers(seat)) {
			free++
		}
	}
	for i, next := range p.Areas() {
		used := uint32(0)
		if i < len(e.areas) {
			used = e.areas[i].capacity - e.areas[i].free()
		}
		free += next.Capacity - min(next.Capacity, used)
	}
	return int(e.FreePlaces()) - int(free)
}
