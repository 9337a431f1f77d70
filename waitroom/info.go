package waitroom

import "slices"

// Info returns the room's state at now.
func (r *Room) Info(now int64) RoomInfo {
	withSeats := r.eventsWithSeats(now)
	general := r.general()
	info := RoomInfo{
		No:      r.no,
		ID:      r.id,
		Events:  slices.Clone(r.events),
		Config:  r.cfg,
		State:   r.state,
		Reason:  r.reason,
		Message: r.message,
		Phase:   r.phase,
		Pace:    r.pace,
		Pacing:  r.pacing,
		Version: r.version,
		KeyNo:   r.keyNo,
		Epoch:   r.epoch,
		Secret:  r.secret,
		Eras:    slices.Clone(r.eras),

		Channel:       r.channel,
		General:       general.no,
		Left:          withSeats,
		TakesRequests: r.takesRequests,
		Names:         r.names,
		Requests:      r.demand.requests,

		Joined:   r.Joined(),
		InLobby:  r.inState[InLobby],
		Waiting:  r.inState[Waiting],
		Possible: r.countPossible(withSeats),
		Deferred: r.inState[Deferred],
		Admitted: r.inState[Admitted],
		InShop:   r.inState[InShop],
		Active:   max(r.countActive(), r.cfg.MaxActive-min(r.cfg.MaxActive, r.spaceInFamily(now, wholeRoom))),
		Rivals:   r.countRivals(now),
		Promised: r.promised,

		Invitations: uint32(len(general.invited.byCode)),
		Invited:     general.invited.used,

		AdmittedMinute: r.admissions.count(now),
		GaveUpMinute:   r.gaveUp.count(now),
		Near:           r.countNear(),
		GaveUpNear:     r.gaveUpNear.count(now),
	}
	info.Config.Tiers = slices.Clone(r.cfg.Tiers)
	info.Over = info.Joined - uint64(info.InLobby+info.Waiting+info.Deferred+info.Admitted+info.InShop)
	if r.cfg.Guarantee {
		info.Covered = r.coveredAdmissions(now)
		info.HeldByGuarantee = withSeats != 0 && info.Covered == 0
	}
	if r.admitsSince != 0 {
		info.WindowMS = min(max(now-r.admitsSince, 0), minuteMS)
	}
	return info
}

// RoomInfo is a copy of a room's state.
type RoomInfo struct {
	No      uint32 // the room's number in its Raft group
	ID      string
	Events  []uint32
	Config  Config // with the current MaxActive and NewPerMinute
	State   State
	Reason  string // why the room is paused or closed
	Message string // shown to everybody who waits
	Phase   Phase
	Pace    uint32   // the admissions per minute that the room aims at: NewPerMinute, or less with Auto
	Pacing  Pacing   // why an automatic pace is below NewPerMinute
	Version uint64   // increases when the room or a ticket changes
	KeyNo   uint32   // the number of the key that signs tokens, from 1; tokens of key KeyNo-1 are still valid
	Epoch   [16]byte // admission tokens are valid only while the room has this value
	Secret  [32]byte // the key for ticket ids and tokens
	Eras    []Era    // the salts of ticket ids; at least one, and another for each restore from a backup

	Channel       string // the sales channel whose buyers the room serves; empty in a general room
	General       uint32 // the number of the general room for the same events, which may be No
	Left          uint64 // the Events with seats left, as a bit set
	TakesRequests bool   // whether buyers may ask for seats while they wait
	Names         Names  // numbers the categories and ticket types in requests; callers must not change it
	Requests      uint32

	Joined   uint64 // all tickets ever given; the following fields count them by state
	InLobby  uint32 // waiting for the draw
	Waiting  uint32
	Possible uint32 // the Waiting tickets that want an event with seats left
	Deferred uint32 // kept out of the queue, because their networks have their share of it, or of the places
	Admitted uint32 // admitted, but the session has not begun
	InShop   uint32
	Over     uint64 // ended: expired, timed out, left, finished or barred

	Active uint32 // how much of Config.MaxActive is not free, because of this room's tickets or those of its family
	Rivals uint32 // the other rooms of the family that have somebody to admit, and take turns with this one

	Promised        uint32 // the free places that a guarantee keeps for the admitted buyers
	Covered         uint32 // with Config.Guarantee: how many more tickets the free places allow inside
	HeldByGuarantee bool   // places are free, but too few for another promise

	Invitations uint32 // how many invitations are not withdrawn
	Invited     uint32 // how many of the Invitations were used

	// Measurements for estimating a buyer's wait.
	AdmittedMinute uint32 // the admissions in the last 60 s
	GaveUpMinute   uint32 // the tickets that left while they waited, in the last 60 s
	Near           uint32 // the Waiting tickets that the pace will admit within 30 minutes
	GaveUpNear     uint32 // the tickets in GaveUpMinute that were Near
	WindowMS       int64  // how long the room has been admitting without interruption, ms; at most 60,000
}

// Limits returns the current MaxActive and NewPerMinute. It costs less than Info.
func (r *Room) Limits() (maxActive, newPerMinute uint32) { return r.cfg.MaxActive, r.cfg.NewPerMinute }

// Version returns a number that increases when the room or one of its tickets changes.
func (r *Room) Version() uint64 { return r.version }

// Bytes returns about how much memory the room's tickets, requests, invitations and indexes take.
func (r *Room) Bytes() int {
	const ticketBytes, pageHeaderBytes = 28, 56
	total := len(r.pages)*pageHeaderBytes + 8*cap(r.spent)
	total += r.index.bytes() + 4*cap(r.draw.list) + r.invited.bytes() + r.byNetwork.bytes()

	for i := range r.pages {
		if !r.pages[i].isForgotten() {
			total += ticketsInPage * ticketBytes
		}
		if r.pages[i].highNights != nil {
			total += ticketsInPage * 8
		}
		if r.pages[i].marks != nil {
			total += ticketsInPage * 4
		}
		if r.pages[i].requests != nil {
			total += ticketsInPage * 8
		}
	}
	for i := range r.lanes {
		total += r.lanes[i].bytes()
	}
	return total
}
