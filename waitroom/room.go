package waitroom

// This file defines a waiting room, which orders a crowd and admits it to the sale of some events at a limited pace. Those events are
// the room's nights, and a set of them is a uint64 with bit i for events[i]. Each buyer (an entrant) has a numbered queue ticket. It
// is in the unordered lobby before the opening, then waits in a lane (the general queue or a priority queue), and is then admitted.
//
// At the opening, the draw gives the lobby's tickets their slots (fixed indexes in their lanes) in random order. A ticket is inside
// from its admission until that ends, and is live until it ends in any way. A guest is a buyer without an account.

// Room is one waiting room. Its exported methods only read; commands change it through Rooms.
//
// Invariants:
//
//   - The counts in inState add up to the number of tickets that are not forgotten.
//   - A ticket waits if and only if its lane marks its slot as waiting. Slots that the draw has yet to fill are marked too.
//   - A ticket is Admitted or InShop if and only if it has a record in active.
//   - No 60 s have more than NewPerMinute admissions, and after an admission at most MaxActive tickets are inside, not
//     counting up to MaxActive/2 that were admitted above their networks' shares.
//   - An entrant has at most one live ticket. It is the entrant's newest, which the index finds.
type Room struct {
	head
	rooms   *Rooms         // the set that the room belongs to
	pages   []ticketPage   // the tickets, by number
	active  activeTable    // the admissions that have not ended
	invited invitationList // the codes of a room for invited buyers
	sum     uint64         // the digest of the three fields above: the sum of a hash for each record

	// The remaining fields are not in snapshots. They are derived from the fields above, except for the lanes' schedules.
	index   index    // finds an entrant's newest ticket
	spent   []uint64 // the pages without pins, as the arrivals of their first tickets, sorted
	lanes   []lane
	inState [ticketStates]uint32 // how many tickets are in each TicketState
	sets    setCounts            // how many waiting tickets want each set of nights
	lobby   []uint32             // how many tickets of each lane are in the lobby, until the draw begins
	draw    drawing              // the working memory of a draw in progress
	demand  demand               // the seats that waiting buyers have asked for

	// The guests of one network may have only a share of the tickets. Their further tickets are deferred.
	byNetwork networkCounts
	deferred  deferredTickets
	parked    parkedTickets

	entrantKey EntrantKey // hashes a holder to an entrant's id
	promised   uint32     // the places that a guarantee keeps for all admissions together

	// The waiting lists of the room's events must not overtake its tickets, so they ask for the oldest live ones.
	front    [MaxNights]oldestLive // for each night, where the search for those tickets has stopped
	toReport int                   // how many of the room's events TakeMoved has yet to return

	changes changeLog // the latest changes, for other processes that follow tickets
}

// head holds the small fields of a room, which a snapshot copies by value. So its slices are replaced, and never changed.
type head struct {
	extras

	// These fields identify the room.
	no     uint32   // the room's index in Rooms
	id     string   // the id of its event or series
	events []uint32 // the numbers of its events in their Raft group
	secret [32]byte // the key for ids and tokens
	seed   [32]byte // the seed of the draw
	epoch  [16]byte // tokens are valid in one epoch, which a restore from a backup ends
	eras   []Era    // the salts of public ticket ids; each restore from a backup adds one

	// Operators set these fields.
	cfg     Config
	state   State
	reason  string // why the room is paused or closed
	message string // shown to everybody who waits
	pace    uint32 // the admissions per minute that the room aims at
	keyNo   uint32 // the number of the key that signs admission tokens

	// These fields record the room's progress.
	version        uint64 // increases when the room or a ticket changes
	phase          Phase
	tickets        uint32 // the newest ticket's number
	lastInvitation uint32 // the newest invitation's number; 0 unless cfg.Invited
	drawProgress

	// These fields limit and measure the rate of admissions.
	admitsSince int64         // since when the room has admitted without interruption, in unix ms; 0 while it does not admit
	credit      int64         // the content of the pace's token bucket
	creditAt    int64         // when credit was computed, in unix ms
	clock       uint64        // the virtual time by which the lanes take turns
	admissions  minuteCounter // the admissions of the last 60 s
	gaveUp      minuteCounter // the tickets that left while they waited
	gaveUpNear  minuteCounter // the tickets in gaveUp that were near the front
}

// extras holds the fields of a head that need cluster version 17. Snapshots and digests leave them out while they are zero.
type extras struct {
	channel       string        // the sales channel whose buyers the room serves; empty in a general room
	generalNo     uint32        // in a channel's room, the number of the general room
	takesRequests bool          // whether buyers may ask for seats while they wait
	names         Names         // numbers the categories and ticket types in requests
	search        partialSearch // a search for requested seats that continues in the next log entry; needs version 18
	pacing        Pacing        // why an automatic pace is below the maximum; needs version 18
	drawEntropy   Entropy       // set by the first step of the draw; needs EntropyVersion
	forgotten     uint64        // how many tickets are forgotten; needs ForgetVersion
	lap           uint32        // that of the newest ticket
}

// newRoom makes room number no, with the one event of c.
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

// init sets up the derived fields of a room that has no tickets yet.
func (r *Room) init() {
	r.invited.init()
	r.sets.index = make(map[uint64]uint32)
	r.entrantKey = NewEntrantKey(r.secret)
	r.changes.floor = r.version

	// Lane 0 is the general lane, and each tier has a further lane.
	r.lobby = make([]uint32, 1+len(r.cfg.Tiers))
	r.lanes = make([]lane, 1+len(r.cfg.Tiers))
	for i, tier := range r.cfg.Tiers {
		r.lanes[1+i].every = uint64(tier.General)
		r.lanes[1+i].share = uint64(tier.Lane)
	}
}

// openIfDue opens the room if its time has come, and starts a draw if anybody is in the lobby. Nobody enters the lobby afterwards.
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

// allNights returns the set of all the room's events.
func (r *Room) allNights() uint64 { return uint64(1<<len(r.events) - 1) }

// onSale returns the set of events whose sale has not ended, including those whose sale has not begun.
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

// eventsWithSeats returns the set of events that have something left for the room's buyers.
func (r *Room) eventsWithSeats(now int64) (set uint64) {
	for night, event := range r.events {
		if r.hasSeats(event, now) {
			set |= 1 << night
		}
	}
	return set
}

// hasSeats reports whether the room's buyers can still get anything of an event. A standalone room knows no stock, and assumes that
// they can until the sale ends.
func (r *Room) hasSeats(event uint32, now int64) bool {
	if r.cfg.Standalone {
		return !r.rooms.inv.Over(event, now)
	}
	if r.channel == "" {
		return r.rooms.inv.Left(event, now)
	}
	return r.supply(event, now).Left
}

// readAhead is the batch size for prefetching. That many scattered memory reads are issued before their results are needed, so that
// the CPU overlaps their cache misses.
const readAhead = 64
