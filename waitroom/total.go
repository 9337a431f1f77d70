package waitroom

import (
	"cmp"
	"math"
	"slices"
)

// All rooms of a family admit to the same shop. So the general room's MaxActive and NewPerMinute bound them together, and those of a
// channel's room can only restrict that room further. While the total is too small for all who wait, the rooms take turns.

// TotalLimitsVersion is the cluster version from which the rooms of a family share the limits of their general room.
const TotalLimitsVersion = 20

// sharedWith returns r's family if it has several rooms that share limits, and otherwise nil. That ends with the last sale, after
// which the rooms may be archived.
func (r *Room) sharedWith(now int64) []uint32 {
	rs := r.rooms
	family := rs.families[r.no]
	if r.channel != "" {
		family = rs.families[r.generalNo]
	}
	if len(family) < 2 || rs.version() < TotalLimitsVersion {
		return nil
	}
	if !slices.ContainsFunc(r.events, func(event uint32) bool { return !rs.inv.Over(event, now) }) {
		return nil
	}
	return family
}

// spaceInFamily returns how many more tickets may be inside before the family has used one of so many parts of its MaxActive.
func (r *Room) spaceInFamily(now int64, parts uint32) uint32 {
	family := r.sharedWith(now)
	if family == nil {
		return math.MaxUint32
	}
	space := (r.general().cfg.MaxActive + parts - 1) / parts
	for _, no := range family {
		space -= min(space, r.rooms.Room(no).countInside())
	}
	return space
}

// Arguments of spaceInFamily.
const (
	wholeRoom = 1
	halfRoom  = 2
)

// allowedInFamily returns how many tickets the rooms of a family may admit together.
func (r *Room) allowedInFamily(now int64, family []uint32) uint32 {
	general := r.general()
	allowed := general.cfg.NewPerMinute
	for _, no := range family {
		allowed -= min(allowed, r.rooms.Room(no).admissions.count(now))
	}
	if !general.cfg.Auto {
		allowed = min(allowed, uint32(general.creditNow(now)/creditPerAdmission))
	}
	return min(allowed, r.spaceInFamily(now, wholeRoom))
}

// shareOfTotal returns how many of the family's admissions r may use now. If they are scarce, only the room whose turn it is gets
// any, and it leaves an equal part for each rival. A room that cannot admit anybody is no rival, so nothing is kept unused.
func (r *Room) shareOfTotal(now int64) uint32 {
	family := r.sharedWith(now)
	if family == nil {
		return math.MaxUint32
	}
	allowed := r.allowedInFamily(now, family)
	if allowed == 0 {
		return 0
	}

	waiting := r.countQueued()
	rivals := uint32(0)
	hasTurn := true
	for _, no := range family {
		other := r.rooms.Room(no)
		if no == r.no || other.countQueued() == 0 || other.allowedByOwnLimits(now) == 0 || !other.hasNext(now) {
			continue
		}
		waiting += other.countQueued()
		rivals++
		hasTurn = hasTurn && r.goesBefore(other, now)
	}
	switch {
	case waiting <= allowed:
		return allowed
	case hasTurn:
		return (allowed + rivals) / (1 + rivals)
	}
	return 0
}

// goesBefore prefers the room whose last admission is older, and then the one that has admitted fewer in the last minute.
func (r *Room) goesBefore(other *Room, now int64) bool {
	return cmp.Or(
		cmp.Compare(r.admissions.newest, other.admissions.newest),
		cmp.Compare(r.admissions.count(now), other.admissions.count(now)),
		cmp.Compare(r.no, other.no),
	) < 0
}

// chargeFamily takes a channel's admissions out of the general room's token bucket too, which then spreads those of the whole family
// evenly. An automatic pace is left alone, because it rises only while the general room's own buyers wait.
func (r *Room) chargeFamily(now int64, admitted uint32) {
	if r.channel == "" || r.sharedWith(now) == nil {
		return
	}
	if general := r.rooms.roomForWrite(r.generalNo); !general.cfg.Auto {
		general.addCredit(now)
		general.credit -= int64(admitted) * creditPerAdmission
	}
}

// countRivals returns how many other rooms of the family admit, and have somebody to admit.
func (r *Room) countRivals(now int64) (rivals uint32) {
	for _, no := range r.sharedWith(now) {
		if other := r.rooms.Room(no); no != r.no && other.admits() && other.countQueued() > 0 && other.hasNext(now) {
			rivals++
		}
	}
	return rivals
}

func (r *Room) admits() bool { return r.phase != Before && r.state != Paused && r.state != Closed }

func (r *Room) countQueued() uint32 { return r.inState[Waiting] + r.inState[Deferred] }
