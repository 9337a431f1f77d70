package waitroom

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// Rooms are the waiting rooms of one group. Len, Find, ForEvent, Room, Due, Check and Digest are reads.
// All other methods are commands: they run one at a time, and no read may run meanwhile.
type Rooms struct {
	inv        Inventory
	seller     Seller
	stock      Stock
	gen        uint64          // a Frozen may read pages of a lower generation: copy them before writing
	list       []*Room         // nil: it is in archived
	archived   []*archivedRoom // like list
	archive    frame.Archive   // where Restore has put rooms; may be nil
	byID       map[string]uint32
	byEvent    map[uint32]uint32   // event → general room
	families   map[uint32][]uint32 // by general room, see Family
	entryWork  int                 // on offers since BeginEntry, see offerWork
	sharing    int                 // how many rooms share offerWork in the current step; 0 outside one
	moved      []*Room             // see TakeMoved
	onWrite    func(event uint32)
	version    func() uint32                    // see FollowVersion
	guestRules func(event uint32) network.Rules // see FollowGuestRules
}

// New returns an empty set of rooms, which ask inv about seats.
func New(inv Inventory) *Rooms {
	return &Rooms{
		inv: inv, gen: 1, onWrite: func(uint32) {}, byID: make(map[string]uint32), byEvent: make(map[uint32]uint32), families: make(map[uint32][]uint32),
		version: func() uint32 { return opcode.Newest }, guestRules: func(uint32) network.Rules { return network.Rules{} },
	}
}

// FollowVersion sets the source of the cluster version whose rules apply. Without it, they are the newest.
func (rs *Rooms) FollowVersion(version func() uint32) { rs.version = version }

// FollowGuestRules sets the source of the rules for guests, which is asked only about events whose sale has not ended. Without it, all
// events have the defaults.
func (rs *Rooms) FollowGuestRules(rules func(event uint32) network.Rules) { rs.guestRules = rules }

// OnWrite sets a function that is called for each event of a room whose due times a command may change.
func (rs *Rooms) OnWrite(note func(event uint32)) { rs.onWrite = note }

func (r *Room) noteWrite() {
	for _, event := range r.events {
		r.rooms.onWrite(event)
	}
}

// Len returns the number of rooms. They are numbered 0…Len()-1.
func (rs *Rooms) Len() int { return len(rs.list) }

// Find returns the number of the room with that id.
func (rs *Rooms) Find(id string) (no uint32, ok bool) {
	no, ok = rs.byID[id]
	return no, ok
}

// ForEvent returns the number of an event's room.
func (rs *Rooms) ForEvent(event uint32) (no uint32, ok bool) {
	no, ok = rs.byEvent[event]
	return no, ok
}

// SharedLimit returns the Config.PerHolder of an event's room, and the events that it spans, which callers must not change. Without
// such a limit there are none. Read-only.
func (rs *Rooms) SharedLimit(event uint32) (limit uint32, events []uint32) {
	no, ok := rs.byEvent[event]
	if !ok {
		return 0, nil
	}
	if r := rs.Room(no); r.cfg.PerHolder != 0 {
		return r.cfg.PerHolder, r.events
	}
	return 0, nil
}

// Room returns the room with that number for reading, or nil.
func (rs *Rooms) Room(no uint32) *Room {
	if int(no) >= len(rs.list) {
		return nil
	}
	if r := rs.list[no]; r != nil {
		return r
	}
	return rs.load(no)
}

// room is Room for commands: it returns ErrUnknownRoom if there is no such room.
func (rs *Rooms) room(no uint32) (*Room, error) {
	if int(no) < len(rs.list) {
		return rs.roomForWrite(no), nil
	}
	return nil, ErrUnknownRoom
}

// roomOfPass is room for a command about a ticket: it returns ErrUnknownTicket if there is no such ticket.
func (rs *Rooms) roomOfTicket(pass TicketRef) (*Room, error) {
	r, err := rs.room(pass.Room)
	if err == nil && !r.hasTicket(pass.Ticket) {
		return nil, ErrUnknownTicket
	}
	return r, err
}

// Open makes a room, or adds an event to one. Errors: ErrBadRequest, ErrTooManyNights.
func (rs *Rooms) Open(now int64, c *OpenRoom) (no uint32, err error) {
	if at, ok := rs.byEvent[c.Event]; ok {
		if rs.Room(at).id != c.ID {
			return 0, ErrBadRequest
		}
		return at, nil
	}
	if no, ok := rs.byID[c.ID]; ok {
		r := rs.roomForWrite(no)
		if len(r.events) >= MaxNights || len(r.events) >= NarrowNights && rs.version() < seasonsSince {
			return 0, ErrTooManyNights
		}
		if r.channel != "" || r.cfg.Guarantee {
			return 0, ErrBadRequest
		}
		for _, r := range append(rs.channelRooms(r.events[0]), r) {
			r.events = append(slices.Clip(r.events), c.Event)
			r.version++
		}
		rs.byEvent[c.Event] = no
		rs.onWrite(c.Event)
		return no, nil
	}
	if !c.valid() || len(rs.list) >= maxRooms {
		return 0, ErrBadRequest
	}
	no = uint32(len(rs.list))
	rs.add(newRoom(rs, no, c, now))
	return no, nil
}

func (rs *Rooms) add(r *Room) {
	rs.list, rs.archived = append(rs.list, r), append(rs.archived, nil)
	r.noteWrite()
	rs.index(r.no, r.keys())
}

func (rs *Rooms) index(no uint32, k roomKeys) {
	rs.byID[k.id] = no
	if k.ofChannel {
		rs.families[k.generalNo] = append(rs.families[k.generalNo], no)
		return
	}
	rs.families[no] = []uint32{no}
	for _, e := range k.events {
		rs.byEvent[e] = no
	}
}

// Due reports whether Step would change anything at now. Read-only.
func (rs *Rooms) Due(now int64) bool {
	for r := range rs.inMemory() {
		if r.due(now) {
			return true
		}
	}
	return false
}

// NextDue returns a time, in unix milliseconds, before which Due stays false if no command comes. While a room admits
// tickets bit by bit, that is now. Read-only.
func (rs *Rooms) NextDue(now int64) int64 {
	next := int64(math.MaxInt64)
	for r := range rs.inMemory() {
		next = min(next, r.nextDue(now))
	}
	return next
}

// EventDue is Due and NextDue for the rooms of one event. It returns now if one is due, and now+1 while it waits for its pace.
// Read-only.
func (rs *Rooms) EventDue(event uint32, now int64) int64 {
	next := int64(math.MaxInt64)
	for _, no := range rs.Family(event) {
		switch r := rs.list[no]; {
		case r == nil:
		case r.due(now):
			return now
		default:
			next = min(next, max(r.nextDue(now), now+1))
		}
	}
	return next
}

// Step does what is due in all rooms: it ends sessions that are over, continues draws by a bounded
// piece, and admits tickets. In each room it ends at most limit sessions and admits at most limit
// tickets. more reports whether there is more to do at once.
func (rs *Rooms) Step(now int64, limit int) (admitted uint32, more bool) {
	rs.DropOutdated(now, false)
	return rs.step(now, limit, 1)
}

// DropOutdated prepares a step. An outdated deadline makes its room due, but only on replicas that were not restored since, and
// so they would share the step's work differently. Rooms without requests keep theirs unless all is set, so that logs from before
// cluster version 17 apply as they did.
func (rs *Rooms) DropOutdated(now int64, all bool) {
	for r := range rs.inMemory() {
		if all || r.takesRequests {
			r.active.firstOverdue(now)
		}
	}
}

// roomsInStep is how many rooms can use their whole limit in StepShared.
const roomsInStep = 4

// StepShared is Step with a bound on the total work, however many rooms there are. The rooms with a draw share the work that one
// would do in Step, and the rooms that are due share roomsInStep times the limit.
func (rs *Rooms) StepShared(now int64, limit int) (admitted uint32, more bool) {
	rs.DropOutdated(now, false)
	due := 0
	asked := 0
	draws := uint32(0)
	for r := range rs.inMemory() {
		if !r.due(now) {
			continue
		}
		due++
		if r.phase != Opened {
			draws++
		}
		if r.demand.requests > 0 {
			asked++
		}
	}
	if due > roomsInStep {
		limit = (limit*roomsInStep + due - 1) / due
	}
	rs.sharing = asked
	defer func() { rs.sharing = 0 }()
	return rs.step(now, limit, draws)
}

func (rs *Rooms) step(now int64, limit int, draws uint32) (admitted uint32, more bool) {
	for r := range rs.inMemory() {
		if !r.due(now) {
			continue
		}
		r.noteWrite()
		r.openIfDue(now)
		r.expire(now, limit)
		r.continueDraw(draws)
		r.dropStalledSearch(now)
		r.promoteIfLifted(now, limit)
		r.promoteToSpare(now, limit)
		admitted += r.admit(now, limit)
		more = more || r.due(now)
	}
	return admitted, more
}

// Set changes a room's settings. Those of a general room, except for its pace, also go to the rooms of its channels.
// Errors: ErrUnknownRoom, ErrBadRequest; then no setting has changed.
func (rs *Rooms) Set(now int64, c *Set) error {
	r, err := rs.room(c.Room)
	if err != nil {
		return err
	}
	r.openIfDue(now)
	if !c.valid(r) {
		return ErrBadRequest
	}
	r.set(now, c)
	shared := *c
	shared.Mask &^= SetPace
	if r.channel == "" && shared.valid(r) {
		for _, other := range rs.channelRooms(r.events[0]) {
			other.openIfDue(now)
			other.set(now, &shared)
		}
	}
	return nil
}

func (r *Room) set(now int64, c *Set) {
	r.addCredit(now)
	if c.Mask&SetMaxActive != 0 {
		r.cfg.MaxActive = c.MaxActive
	}
	if c.Mask&SetNewPerMinute != 0 {
		r.cfg.NewPerMinute = c.NewPerMinute
		if !r.cfg.Auto {
			r.pace = c.NewPerMinute
		}
	}
	if c.Mask&SetPace != 0 {
		r.pace = c.Pace
	}
	r.pace = min(r.pace, r.cfg.NewPerMinute)
	if c.Mask&SetNewKey != 0 {
		r.keyNo++
		r.EachAdmission(func(n uint32, _ int64, _ bool) { r.noteChange(n) })
	}
	if c.Mask&SetState != 0 {
		r.setState(now, c)
	}
	if c.Announce {
		r.message = c.Message
	}
	r.credit = min(r.credit, creditCap(r.pace))
	r.version++
	r.admit(now, admitOnTheWay)
}

func (c *Set) valid(r *Room) bool {
	switch {
	case c.Mask == 0 && !c.Announce || c.Mask >= SetNewKey<<1:
		return false
	case c.Announce && len(c.Message) > MaxMessage:
		return false
	case c.Mask&SetNewKey != 0 && r.channel != "": // a family shares its keys
		return false
	case c.Mask&SetMaxActive != 0 && (c.MaxActive < 1 || c.MaxActive > MaxCount):
		return false
	case c.Mask&SetNewPerMinute != 0 && (c.NewPerMinute < 1 || c.NewPerMinute > MaxCount):
		return false
	case c.Mask&SetPace != 0 && (!r.cfg.Auto || c.Pace < 1 || c.Pace > MaxCount):
		return false
	case c.Mask&SetState != 0 && (c.State > Draining || len(c.Reason) > MaxReason):
		return false
	}
	return c.Mask&SetState == 0 || c.Reason == "" || c.State == Paused || c.State == Closed
}

func (r *Room) setState(now int64, c *Set) {
	admits := func(s State) bool { return s == Open || s == Draining }
	if !admits(c.State) {
		r.admitsSince = 0
	} else if !admits(r.state) && r.phase != Before {
		r.admitsSince = now
	}
	r.state, r.reason = c.State, c.Reason
	r.noteMoved()
}
