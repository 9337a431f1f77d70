package waitroom

import (
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// The buyers of a channel can have a room of their own, with its own lobby, draw and pace. It admits them while there are seats that
// the channel opens. It has the events, the secret and the invitations of the general room, with which it forms a family.

// Limits of the rooms of channels.
const (
	MaxChannelRooms = 15 // in one family, see announced
	maxChannelName  = 64 // bytes
)

// Supply says what a channel's buyers can have of an event.
type Supply struct {
	Left, Over bool  // as in Inventory
	OpensAt    int64 // when their sale begins, unix ms; math.MaxInt64: the event has no such channel
	ChangesAt  int64 // before this time only a command can make Left true, unix ms
}

// OpenChannel makes the room of a channel in the family of an event's room. It is idempotent.
type OpenChannel struct {
	Event   uint32
	Channel string
}

var opOpenChannel = opcode.Define[OpenChannel](opcode.Op{Number: 223, Since: requestsSince})

func (*OpenChannel) Op() *opcode.Op { return opOpenChannel }

func (c *OpenChannel) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Blob(f, fields.Len8, &c.Channel, maxChannelName)
}

// apply sets Result.Room. Errors: ErrUnknownRoom, ErrBadRequest if no event has the channel, ErrTooManyChannels.
func (c *OpenChannel) apply(rs *Rooms, now int64) Result {
	if no, ok := rs.ForChannel(c.Event, c.Channel); ok {
		return Result{Room: no}
	}
	general := rs.roomOfEvent(c.Event)
	if general == nil {
		return Result{Err: ErrUnknownRoom}
	}
	no := uint32(len(rs.list))
	cfg := general.cfg
	cfg.OpensAt = general.openingOf(c.Channel, now)
	switch {
	case cfg.OpensAt == math.MaxInt64:
		return Result{Err: ErrBadRequest}
	case len(rs.Family(c.Event)) > MaxChannelRooms || no >= maxRooms:
		return Result{Err: ErrTooManyChannels}
	}
	// The secret never becomes public, so no published seed reveals another.
	derive := func(purpose string) [32]byte {
		return sha256.Sum256(slices.Concat(general.secret[:], general.epoch[:], []byte(purpose+c.Channel)))
	}
	epoch := derive("usher channel epoch ")
	r := newRoom(rs, no, &OpenRoom{
		ID: "channel/" + strconv.Itoa(int(no)), Config: cfg, Secret: general.secret, Seed: derive("usher channel seed "), Epoch: [16]byte(epoch[:]),
	}, now)
	r.channel = c.Channel
	r.generalNo = general.no
	r.events = general.events
	r.keyNo = general.keyNo
	r.message = general.message
	r.eras = append(r.eras, Era{First: 1, Salt: [16]byte(epoch[16:])}) // a room that a restore has lost may have had this number
	r.setState(now, &Set{State: general.state, Reason: general.reason})
	rs.add(r)
	return Result{Room: no}
}

// openingOf returns when the first sale of the room's events begins for a channel, as Supply.OpensAt.
func (r *Room) openingOf(channel string, now int64) int64 {
	first := int64(math.MaxInt64)
	for _, e := range r.events {
		first = min(first, r.rooms.seller.Supply(e, channel, now).OpensAt)
	}
	return max(first, 0) // a Config has no time before 1970
}

// FollowChannels moves the openings of the channels' rooms after a change of an event. A room that has opened stays open.
func (rs *Rooms) FollowChannels(now int64, event uint32) {
	for _, r := range rs.channelRooms(event) {
		if at := r.openingOf(r.channel, now); at != math.MaxInt64 {
			r.moveOpening(now, at)
		}
	}
}

// Family returns the numbers of an event's rooms: the general one, then those of channels, oldest first. Callers must not change
// them. Read-only.
func (rs *Rooms) Family(event uint32) []uint32 {
	if no, ok := rs.byEvent[event]; ok {
		return rs.families[no]
	}
	return nil
}

// ForChannel returns the number of an event's room for a channel; "": the general one. Read-only.
func (rs *Rooms) ForChannel(event uint32, channel string) (no uint32, ok bool) {
	for _, no := range rs.Family(event) {
		if rs.Room(no).channel == channel {
			return no, true
		}
	}
	return 0, false
}

// channelRooms returns the rooms of an event's channels for a command.
func (rs *Rooms) channelRooms(event uint32) (list []*Room) {
	for i, no := range rs.Family(event) {
		if i > 0 {
			list = append(list, rs.roomForWrite(no))
		}
	}
	return list
}

// general returns the general room of r's family for reading.
func (r *Room) general() *Room {
	if r.channel == "" {
		return r
	}
	return r.rooms.Room(r.generalNo)
}

// supply returns what the room's buyers can have of an event. Before the opening, what will then be on sale counts.
func (r *Room) supply(event uint32, now int64) Supply {
	return r.rooms.seller.Supply(event, r.channel, max(now, r.cfg.OpensAt))
}

// checkFamily returns an error if the room of a channel differs from its general room, which comes before it.
func (r *Room) checkFamily() error {
	if r.channel == "" {
		return nil
	}
	if no, known := r.rooms.ForChannel(r.events[0], r.channel); known && no != r.no || !known && len(r.rooms.Family(r.events[0])) > MaxChannelRooms {
		return fmt.Errorf("channel %q has two rooms, or there are too many", r.channel)
	}
	if r.generalNo < r.no {
		if g := r.general(); g.channel == "" && slices.Equal(g.events, r.events) && g.secret == r.secret && g.cfg.Invited == r.cfg.Invited {
			return nil
		}
	}
	return fmt.Errorf("it does not belong to room %d", r.generalNo)
}
