package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// Rooms is the set of a group's waiting rooms. A general room and the rooms of its events' sales channels are a family.
//
// Len, Find, ForEvent, Room, Due, Check, Digest and the methods marked Read-only may run concurrently. All other methods are
// commands: they run one at a time, and no read may run meanwhile.
type Rooms struct {
	inv    Inventory
	seller Seller
	stock  Stock

	gen      uint64          // a snapshot may share pages of a lower generation, so they are copied before a write
	list     []*Room         // by number; nil for an archived room
	archived []*archivedRoom // by number; nil for a room in memory
	archive  frame.Archive   // may be nil

	byID     map[string]uint32
	byEvent  map[uint32]uint32   // an event's general room
	families map[uint32][]uint32 // all rooms of a family, by its general room

	entryWork int     // how much of offerWork the current log entry has spent
	sharing   int     // how many rooms share offerWork in the current step; 0 outside a step
	entropy   Entropy // that of the current Admit; zero outside one
	moved     []*Room // the rooms that TakeMoved has yet to report

	onWrite    func(event uint32)
	version    func() uint32
	guestRules func(event uint32) network.Rules
	saleBegins func(event uint32) int64
}

// New returns an empty set of rooms, which ask inv about seats.
func New(inv Inventory) *Rooms {
	return &Rooms{
		inv:        inv,
		gen:        1,
		byID:       make(map[string]uint32),
		byEvent:    make(map[uint32]uint32),
		families:   make(map[uint32][]uint32),
		onWrite:    func(uint32) {},
		version:    func() uint32 { return opcode.Newest },
		guestRules: func(uint32) network.Rules { return network.Rules{} },
		saleBegins: func(uint32) int64 { return 0 },
	}
}

// Inventory gives rooms the information about seats that they need. Commands and reads call it.
type Inventory interface {
	// Left reports whether a claim of the event could get anything at now.
	Left(event uint32, now int64) bool
	// Over reports whether the event's sale has ended. Then nothing is left of it, unless its settings are changed.
	Over(event uint32, now int64) bool
	// Held reports whether the hold is neither booked nor ended.
	Held(event, hold uint32) bool
}

// Open makes a room for an event, or adds the event to the room that has the command's ID. It returns the room's number, and is
// idempotent. Errors: ErrBadRequest, ErrTooManyNights.
func (rs *Rooms) Open(now int64, c *OpenRoom) (no uint32, err error) {
	// An event has one general room, so a second command must be a retry.
	if existing, ok := rs.byEvent[c.Event]; ok {
		if rs.Room(existing).id != c.ID {
			return 0, ErrBadRequest
		}
		return existing, nil
	}
	if shared, ok := rs.byID[c.ID]; ok {
		if err := rs.addEvent(shared, c.Event); err != nil {
			return 0, err
		}
		return shared, nil
	}
	if !c.valid() || len(rs.list) >= maxRooms {
		return 0, ErrBadRequest
	}
	no = uint32(len(rs.list))
	rs.add(newRoom(rs, no, c, now))
	return no, nil
}

func (rs *Rooms) addEvent(no, event uint32) error {
	general := rs.roomForWrite(no)
	nights := len(general.events)
	if nights >= MaxNights {
		return ErrTooManyNights
	}

	// Before cluster version seasonsSince, a ticket could name only NarrowNights events.
	if nights >= NarrowNights && rs.version() < seasonsSince {
		return ErrTooManyNights
	}
	if general.channel != "" || general.cfg.Guarantee {
		return ErrBadRequest
	}
	for _, r := range append(rs.channelRooms(general.events[0]), general) {
		r.events = append(slices.Clip(r.events), event) // copies the list, which a snapshot may share
		r.version++
	}
	rs.byEvent[event] = no
	rs.onWrite(event)
	return nil
}

// add appends a room, whose number must be the next one.
func (rs *Rooms) add(r *Room) {
	rs.list = append(rs.list, r)
	rs.archived = append(rs.archived, nil)
	r.noteWrite()
	rs.index(r.no, r.keys())
}

func (rs *Rooms) index(no uint32, keys roomKeys) {
	rs.byID[keys.id] = no
	if keys.ofChannel {
		rs.families[keys.generalNo] = append(rs.families[keys.generalNo], no)
		return
	}
	rs.families[no] = []uint32{no}
	for _, event := range keys.events {
		rs.byEvent[event] = no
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

// Room returns room no for reading, or nil if there is no such room. It loads an archived room.
func (rs *Rooms) Room(no uint32) *Room {
	if int(no) >= len(rs.list) {
		return nil
	}
	if r := rs.list[no]; r != nil {
		return r
	}
	return rs.load(no)
}

// room returns a room for writing, or ErrUnknownRoom.
func (rs *Rooms) room(no uint32) (*Room, error) {
	if int(no) < len(rs.list) {
		return rs.roomForWrite(no), nil
	}
	return nil, ErrUnknownRoom
}

// roomOfTicket returns a room for writing. Errors: ErrUnknownRoom, ErrUnknownTicket.
func (rs *Rooms) roomOfTicket(ref TicketRef) (*Room, error) {
	r, err := rs.room(ref.Room)
	if err == nil && !r.hasTicket(ref.Ticket) {
		return nil, ErrUnknownTicket
	}
	return r, err
}

// roomOfEvent returns an event's general room for writing, or nil.
func (rs *Rooms) roomOfEvent(event uint32) *Room {
	if no, ok := rs.byEvent[event]; ok {
		return rs.roomForWrite(no)
	}
	return nil
}

// EventsOf returns the events of the room with an id, or nil if there is no such room. Callers must not change them. Read-only.
func (rs *Rooms) EventsOf(id string) []uint32 {
	no, exists := rs.byID[id]
	if !exists {
		return nil
	}
	return rs.Room(no).events
}

// EventsWith returns the events that share an event's room, or nil if the event has no room. Callers must not change them.
func (rs *Rooms) EventsWith(event uint32) []uint32 {
	switch no, ok := rs.ForEvent(event); {
	case !ok:
		return nil
	case rs.archived[no] != nil:
		return rs.archived[no].events
	default:
		return rs.list[no].events
	}
}

// SharedLimit returns how many places one holder may have in all events of an event's room together, and those events, which callers
// must not change. It returns 0 and nil if there is no such limit. Read-only.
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

// FollowVersion sets the source of the cluster version whose rules apply. By default, the newest rules apply.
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
