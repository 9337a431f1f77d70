package waitroom

import "github.com/usherhq/usher/shard/fields"

// readAhead is the batch size for prefetching: so many scattered memory reads are issued before their results are needed, so that
// the CPU overlaps their cache misses.
const readAhead = 64

// Room is one waiting room. Its exported methods are reads.
//
// Invariants, with n tickets:
//
//	the counts of the ticket states add up to n
//	a ticket waits == its bit in its lane's line is set, except for places not drawn yet
//	a ticket is Admitted or InShop == it has a record in active
//	admissions in any 60 s <= NewPerMinute; after an admission len(active) <= MaxActive
//	per entrant at most one ticket is Deferred, InLobby, Waiting, Admitted or InShop: the newest, which the index has
type Room struct {
	head
	rooms   *Rooms
	pages   []ticketPage // 1024 tickets each
	active  activeTable
	invited invitationList
	sum     uint64 // additive digest of tickets, of active and of guests

	// Derived.
	index   index
	lanes   []lane // derived except for their schedules
	inState [ticketStates]uint32
	sets    setCounts
	lobby   []uint32 // tickets InLobby by lane, until the draw begins
	draw    drawing
	demand  demand

	byNetwork networkCounts // see deferred.go
	deferred  deferredTickets

	entrantKey EntrantKey
	promised   uint32 // the sum of promise.left over all admissions

	// For waiting lists, see party.go. Tickets that have ended stay so, and the search for live ones only moves forward.
	front    [MaxNights][2]uint32 // by night: no ticket below the first number is live, and at most one below the second
	toReport int                  // how many of its events TakeMoved has yet to return

	changes changeLog // for other processes that follow tickets
}

// head is what Freeze copies of a room. Its slices are replaced, never written in place.
type head struct {
	extras
	no             uint32
	id             string
	events         []uint32
	cfg            Config
	secret         [32]byte
	seed           [32]byte
	epoch          [16]byte
	eras           []Era
	state          State
	reason         string
	message        string // to everybody who waits
	pace           uint32 // admissions a minute that the room aims at
	keyNo          uint32 // number of the key that signs admission tokens
	version        uint64
	phase          Phase
	tickets        uint32
	lastInvitation uint32 // numbers given to invitations; 0 unless cfg.Invited

	drawAt     int64
	entrants   uint32   // tickets in the draw
	scanned    uint32   // tickets searched for entrants
	listed     uint32   // entrants found
	drawn      uint32   // entrants with a place
	drawDigest [32]byte // of the entrants' ids, once all are found

	admitsSince int64         // unix ms since when the room admits without interruption; 0: it does not
	credit      int64         // for admissions, see pace.go
	creditAt    int64         // unix ms when credit was computed
	clock       uint64        // the lanes' clock, see lane.go
	admissions  minuteCounter // counts those of the last 60 s
	gaveUp      minuteCounter // tickets that left while waiting
	gaveUpNear  minuteCounter // those of gaveUp that were near, see countNear
}

// extras are the parts of a head that need cluster version 17. Snapshots and digests leave them out while they are zero.
type extras struct {
	channel       string // empty: this is a general room
	generalNo     uint32 // with a channel: the number of the general room
	takesRequests bool
	names         Names
	search        partialSearch // needs cluster version 18
	pacing        Pacing        // likewise
}

// hasExtras reports whether snapshots and digests have the headExtras.
func (h *head) hasExtras() bool {
	return h.channel != "" || h.takesRequests || h.cfg.hasOptions() || h.pacing != Pacing{}
}

// headExtras encodes the extras of a head together with the options of its Config.
type headExtras struct{ *head }

// Fields implements fields.Value.
func (x headExtras) Fields(f *fields.Fields) {
	f.Text(&x.channel, maxChannelName)
	f.U32(&x.generalNo)
	f.Bool(&x.takesRequests)
	x.names.Fields(f)
	x.search.list(f)
	x.cfg.listOptions(f)
	x.pacing.list(f)
}

func newRoom(rs *Rooms, no uint32, c *OpenRoom, now int64) *Room {
	r := &Room{rooms: rs, head: head{
		no: no, id: c.ID, events: []uint32{c.Event}, cfg: c.Config, secret: c.Secret, seed: c.Seed, epoch: c.Epoch,
		eras: []Era{{}}, keyNo: 1, version: 1, creditAt: now, credit: creditCap(c.Config.NewPerMinute),
	}}
	r.cfg.Tiers = append([]Tier(nil), c.Config.Tiers...)
	r.restartPace()
	r.init()
	r.openIfDue(now)
	return r
}

// init sets what is derived, for an empty room.
func (r *Room) init() {
	r.invited.init()
	r.sets.index = make(map[uint64]uint32)
	r.entrantKey = NewEntrantKey(r.secret)
	r.changes.floor = r.version
	r.lobby = make([]uint32, 1+len(r.cfg.Tiers))
	r.lanes = make([]lane, 1+len(r.cfg.Tiers))
	for i := range r.lanes {
		if i > 0 {
			t := r.cfg.Tiers[i-1]
			r.lanes[i].every, r.lanes[i].share = uint64(t.General), uint64(t.Lane)
		}
	}
}

// openIfDue opens the room when its time has come. After that nobody enters the lobby.
func (r *Room) openIfDue(now int64) {
	if r.phase != Before || now < r.cfg.OpensAt {
		return
	}
	r.version++
	if r.state == Open || r.state == Draining {
		r.admitsSince = now
	}
	if r.inState[InLobby] == 0 {
		r.phase = Opened
		return
	}
	r.startDraw(now)
}

// nights returns the set of all the room's events.
func (r *Room) allNights() uint64 { return uint64(1<<len(r.events) - 1) }

// onSale returns the set of events whose sale has not ended. It may not have begun.
func (r *Room) onSale(now int64) (set uint64) {
	for i, e := range r.events {
		if !r.rooms.inv.Over(e, now) && (r.channel == "" || !r.supply(e, now).Over) {
			set |= 1 << i
		}
	}
	return set
}

// SalesOver reports whether the sales of all these nights have ended.
func (r *Room) SalesOver(n Nights, now int64) bool { return !n.within(r.onSale(now)) }

// eventsWithSeats returns the set of events with something left.
func (r *Room) eventsWithSeats(now int64) (set uint64) {
	for i, e := range r.events {
		if r.hasSeats(e, now) {
			set |= 1 << i
		}
	}
	return set
}

func (r *Room) hasSeats(event uint32, now int64) bool {
	if r.cfg.Standalone {
		return !r.rooms.inv.Over(event, now)
	}
	if r.channel == "" {
		return r.rooms.inv.Left(event, now)
	}
	return r.supply(event, now).Left
}
