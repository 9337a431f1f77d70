package waitroom

import "slices"

// RoomInfo is a copy of a room's state.
type RoomInfo struct {
	No      uint32
	ID      string
	Events  []uint32
	Config  Config // with the present MaxActive and NewPerMinute
	State   State
	Reason  string
	Message string // to everybody who waits
	Phase   Phase
	Pace    uint32 // admissions a minute that the room aims at: NewPerMinute, or less with Auto
	Pacing  Pacing
	Version uint64 // number of changes of the room and its tickets
	KeyNo   uint32 // number of the key that signs tokens, from 1; those of KeyNo-1 are still valid
	Epoch   [16]byte
	Secret  [32]byte
	Eras    []Era // at least one

	Channel       string // empty: it is a general room
	General       uint32 // the number of its general room, which may be No
	Left          uint64 // bit set of the Events with seats left
	TakesRequests bool
	Names         Names  // callers must not change them
	Requests      uint32 // of the tickets in the lobby and in line

	Joined   uint32 // tickets ever given
	InLobby  uint32
	Waiting  uint32
	Possible uint32 // those of Waiting that want an event with seats left
	Deferred uint32 // neither in the lobby nor in line, because their networks have their share
	Admitted uint32 // session not begun
	InShop   uint32
	Over     uint32 // the rest: expired, timed out, left, finished, barred

	Promised        uint32 // free places that a guarantee keeps for those inside
	Covered         uint32 // with Config.Guarantee: how many more tickets the free places allow inside
	HeldByGuarantee bool   // places are free, but too few for another promise

	Invitations uint32 // not withdrawn
	Invited     uint32 // those of Invitations that have a holder

	AdmittedMinute uint32 // in the last 60 s
	GaveUpMinute   uint32 // left while waiting, in the last 60 s
	Near           uint32 // those of Waiting that the pace admits within 30 minutes
	GaveUpNear     uint32 // those of GaveUpMinute that were near
	WindowMS       int64  // how long the room has been admitting without interruption, ms; at most 60,000
}

// Era has the salt for the ids of tickets that were given since a restore from a backup. A room's
// first era is zero.
type Era struct {
	First uint32 // number of its first ticket
	Salt  [16]byte
}

// Info returns the room's state at now.
func (r *Room) Info(now int64) RoomInfo {
	left := r.eventsWithSeats(now)
	general := r.general()
	i := RoomInfo{
		Channel: r.channel, General: general.no, Left: left, TakesRequests: r.takesRequests, Names: r.names, Requests: r.demand.requests,
		No: r.no, ID: r.id, Events: slices.Clone(r.events), Config: r.cfg, State: r.state, Reason: r.reason, Message: r.message, Phase: r.phase,
		Pace: r.pace, Pacing: r.pacing, Version: r.version, KeyNo: r.keyNo, Epoch: r.epoch, Secret: r.secret, Eras: slices.Clone(r.eras),
		Joined: r.tickets, InLobby: r.inState[InLobby], Waiting: r.inState[Waiting], Possible: r.countPossible(left),
		Deferred: r.inState[Deferred], Admitted: r.inState[Admitted], InShop: r.inState[InShop],
		Invitations: uint32(len(general.invited.byCode)), Invited: general.invited.used,
		AdmittedMinute: r.admissions.count(now), GaveUpMinute: r.gaveUp.count(now),
		Near: r.countNear(), GaveUpNear: r.gaveUpNear.count(now),
	}
	i.Promised = r.promised
	if r.cfg.Guarantee {
		i.Covered = r.coveredAdmissions(now)
		i.HeldByGuarantee = left != 0 && i.Covered == 0
	}
	i.Config.Tiers = slices.Clone(r.cfg.Tiers)
	i.Over = i.Joined - i.InLobby - i.Waiting - i.Deferred - i.Admitted - i.InShop
	if r.admitsSince != 0 {
		i.WindowMS = min(max(now-r.admitsSince, 0), minuteMS)
	}
	return i
}

// Version returns the number of changes of the room and its tickets.
func (r *Room) Version() uint64 { return r.version }

// Bytes returns about how much memory the room's tickets, requests, invitations and indexes take.
func (r *Room) Bytes() int {
	n := len(r.pages)*(ticketsInPage*28+40) + r.index.bytes() + 4*cap(r.draw.list) + r.invited.bytes() + r.byNetwork.bytes()
	for i := range r.pages {
		if r.pages[i].highNights != nil {
			n += ticketsInPage * 8
		}
		if r.pages[i].marks != nil {
			n += ticketsInPage * 4
		}
		if r.pages[i].requests != nil {
			n += ticketsInPage * 8
		}
	}
	for i := range r.lanes {
		n += r.lanes[i].bytes()
	}
	return n
}
