package waitroom

// Room is one waiting room. Its exported methods only read; commands change it through Rooms.
//
// Invariants:
//
//   - The counts in inState add up to the number of tickets that are not forgotten.
//   - A ticket waits if and only if its lane marks its slot as waiting. Slots that the draw has yet to fill are marked too.
//   - A ticket is Admitted or InShop if and only if it has a record in active.
//   - No 60 s have more than NewPerMinute admissions, and after an admission at most MaxActive tickets are inside.
//   - An entrant has at most one live ticket. It is the entrant's newest, which the index finds.
type Room struct {
	head
	rooms   *Rooms
	pages   []ticketPage
	active  activeTable
	invited invitationList
	sum     uint64 // the digest of the three fields above: one hash for each record, added up

	// The remaining fields are derived, and not in snapshots, except for the lanes' schedules.
	index   index
	spent   []uint64 // the pages without pins, as the arrivals of their first tickets, sorted
	lanes   []lane
	inState [ticketStates]uint32
	sets    setCounts
	lobby   []uint32 // tickets by lane, until the draw begins
	draw    drawing
	demand  demand

	byNetwork networkCounts
	deferred  deferredTickets
	parked    parkedTickets

	entrantKey EntrantKey // hashes a holder to an entrant's id
	promised   uint32     // the places that a guarantee keeps for all admissions together

	front    [MaxNights]oldestLive // where the search for each night's oldest live tickets has stopped
	toReport int                   // how many events TakeMoved has yet to return; 0 if the room is not in Rooms.moved

	changes changeLog // the latest changes, for other processes that follow tickets
}

// head holds the small fields of a room, which a snapshot copies by value. So its slices are replaced, and never changed.
type head struct {
	extras

	no     uint32
	id     string   // of its event or series
	events []uint32 // their numbers in the group; a set of nights has bit i for events[i]
	secret [32]byte // the key for ids and tokens
	seed   [32]byte // the seed of the draw
	epoch  [16]byte // tokens are valid in one epoch, which a restore from a backup ends
	eras   []Era    // the salts of public ticket ids; each restore from a backup adds one

	cfg     Config
	state   State
	reason  string // why the room is paused or closed
	message string
	pace    uint32 // the admissions per minute that the room aims at
	keyNo   uint32 // the number of the key that signs admission tokens

	version        uint64 // increases when the room or a ticket changes
	phase          Phase
	tickets        uint32 // the newest ticket's number
	lastInvitation uint32 // the newest invitation's number; 0 unless cfg.Invited
	drawProgress

	admitsSince int64  // since when it has admitted without interruption, in unix ms; 0 while stopped
	credit      int64  // the content of the pace's token bucket
	creditAt    int64  // when credit was computed, in unix ms
	clock       uint64 // the virtual time by which the lanes take turns
	admissions  minuteCounter
	gaveUp      minuteCounter // the tickets that left while they waited
	gaveUpNear  minuteCounter // the tickets in gaveUp that were near the front
}

// extras holds the fields of a head that need cluster version 17. Snapshots and digests leave them out while they are zero.
type extras struct {
	channel       string // empty in a general room
	generalNo     uint32 // in a channel's room, the number of the general room
	takesRequests bool
	names         Names
	search        partialSearch // needs version 18
	pacing        Pacing        // why an automatic pace is below the maximum; needs version 18
	drawEntropy   Entropy       // set by the first step of the draw; needs EntropyVersion
	forgotten     uint64        // how many tickets are forgotten; needs ForgetVersion
	lap           uint32        // that of the newest ticket
}

func newRoom(rs *Rooms, no uint32, c *OpenRoom, now int64) *Room {
	r := &Room{rooms: rs, head: head{
		no:       no,
		id:       c.ID,
		events:   []uint32{c.Event},
		cfg:      c.Config,
		secret:   c.Secret,
		seed:     c.Seed,
		epoch:    c.Epoch,
		eras:     []Era{{}},
		keyNo:    1,
		version:  1,
		creditAt: now,
		credit:   creditCap(c.Config.NewPerMinute),
	}}
	r.cfg.Tiers = append([]Tier(nil), c.Config.Tiers...) // the room must not share the command's memory
	r.restartPace()
	r.init()
	r.openIfDue(now)
	return r
}

func (r *Room) init() {
	r.invited.init()
	r.sets.index = make(map[uint64]uint32)
	r.entrantKey = NewEntrantKey(r.secret)
	r.changes.floor = r.version

	r.lobby = make([]uint32, 1+len(r.cfg.Tiers))
	r.lanes = make([]lane, 1+len(r.cfg.Tiers))
	for i, tier := range r.cfg.Tiers {
		r.lanes[1+i].every = uint64(tier.General)
		r.lanes[1+i].share = uint64(tier.Lane)
	}
}

// openIfDue opens the room at its time, with a draw if anybody is in the lobby. Nobody enters the lobby afterwards.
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

func (r *Room) allNights() uint64 { return uint64(1<<len(r.events) - 1) }

// onSale includes the nights whose sale has not begun.
func (r *Room) onSale(now int64) (set uint64) {
	for night, event := range r.events {
		if r.rooms.inv.Over(event, now) {
			continue
		}
		endedForChannel := r.channel != "" && r.supply(event, now).Over
		if !endedForChannel {
			set |= 1 << night
		}
	}
	return set
}

// SalesOver reports whether the sales of all these nights have ended.
func (r *Room) SalesOver(n Nights, now int64) bool { return !n.within(r.onSale(now)) }

func (r *Room) eventsWithSeats(now int64) (set uint64) {
	for night, event := range r.events {
		if r.hasSeats(event, now) {
			set |= 1 << night
		}
	}
	return set
}

// hasSeats reports whether the room's buyers can get anything of an event. A standalone room knows no stock, and assumes so until
// the sale ends.
func (r *Room) hasSeats(event uint32, now int64) bool {
	if r.cfg.Standalone {
		return !r.rooms.inv.Over(event, now)
	}
	if r.channel == "" {
		return r.rooms.inv.Left(event, now)
	}
	return r.supply(event, now).Left
}

// readAhead is the batch size for prefetching, so that the CPU overlaps the cache misses of scattered reads.
const readAhead = 64
