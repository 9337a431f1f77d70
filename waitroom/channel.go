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

// A sales channel may have a room of its own, with its own lobby, draw and pace, which admits buyers while the channel has seats
// for them. It shares the events, the secret and the invitations of the general room. A general room and the rooms of its
// channels are a family.

// OpenChannel is the command that makes a channel's room in the family of an event's room. It is idempotent.
type OpenChannel struct {
	Event   uint32
	Channel string
}

// apply sets Result.Room. Errors: ErrUnknownRoom, ErrTooManyChannels, and ErrBadRequest if none of the room's events has the channel.
func (c *OpenChannel) apply(rs *Rooms, now int64) Result {
	if no, ok := rs.ForChannel(c.Event, c.Channel); ok {
		return Result{Room: no}
	}
	general := rs.roomOfEvent(c.Event)
	if general == nil {
		return Result{Err: ErrUnknownRoom}
	}
	no := uint32(len(rs.list))
	opensAt := general.openingOf(c.Channel, now)
	switch {
	case opensAt == noSuchChannel:
		return Result{Err: ErrBadRequest}
	case len(rs.Family(c.Event)) > MaxChannelRooms || no >= maxRooms:
		return Result{Err: ErrTooManyChannels}
	}
	rs.add(general.newChannelRoom(now, no, c.Channel, opensAt))
	return Result{Room: no}
}

func (r *Room) newChannelRoom(now int64, no uint32, channel string, opensAt int64) *Room {
	// The secret never becomes public, so no published seed reveals another.
	derive := func(purpose string) [32]byte {
		return sha256.Sum256(slices.Concat(r.secret[:], r.epoch[:], []byte(purpose+channel)))
	}
	epochAndSalt := derive("usher channel epoch ")
	cfg := r.cfg
	cfg.OpensAt = opensAt
	room := newRoom(r.rooms, no, &OpenRoom{
		ID:     "channel/" + strconv.Itoa(int(no)),
		Config: cfg,
		Secret: r.secret,
		Seed:   derive("usher channel seed "),
		Epoch:  [16]byte(epochAndSalt[:16]),
	}, now)
	room.channel = channel
	room.generalNo = r.no
	room.events = r.events
	room.keyNo = r.keyNo
	room.message = r.message

	// After a restore, this room may reuse the number of a lost room. A new salt keeps its tickets from getting the same public ids.
	room.eras = append(room.eras, Era{First: 1, Salt: [16]byte(epochAndSalt[16:])})
	room.setState(now, &Set{State: r.state, Reason: r.reason})
	return room
}

var opOpenChannel = opcode.Define[OpenChannel](opcode.Op{Number: 223, Since: requestsSince})

func (*OpenChannel) Op() *opcode.Op { return opOpenChannel }

// Fields encodes or decodes the command.
func (c *OpenChannel) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Blob(f, fields.Len8, &c.Channel, maxChannelName)
}

// Limits of the rooms of channels.
const (
	MaxChannelRooms = 15 // in one family; an event's feed has four bits to say which room a ticket is in
	maxChannelName  = 64 // bytes
)

// Supply says what a channel's buyers can have of an event.
type Supply struct {
	Left, Over bool  // whether a claim could get anything, and whether the sale has ended
	OpensAt    int64 // when the channel's sale begins, in unix ms; math.MaxInt64 if the event has no such channel
	ChangesAt  int64 // before this time, in unix ms, only a command can make Left true
}

const noSuchChannel = math.MaxInt64

// supply returns what the room's buyers can have of an event, now or at the opening if that is later.
func (r *Room) supply(event uint32, now int64) Supply {
	return r.rooms.seller.Supply(event, r.channel, max(now, r.cfg.OpensAt))
}

// openingOf returns when a channel's first sale begins, in unix ms, or noSuchChannel.
func (r *Room) openingOf(channel string, now int64) int64 {
	first := int64(noSuchChannel)
	for _, event := range r.events {
		first = min(first, r.rooms.seller.Supply(event, channel, now).OpensAt)
	}
	return max(first, 0) // a Config has no time before 1970
}

// FollowChannels moves the openings of the channels' rooms after a change of an event. A room that has opened stays open.
func (rs *Rooms) FollowChannels(now int64, event uint32) {
	for _, r := range rs.channelRooms(event) {
		if opensAt := r.openingOf(r.channel, now); opensAt != noSuchChannel {
			r.moveOpening(now, opensAt)
		}
	}
}

// Family returns the numbers of an event's rooms: the general room, and then the rooms of channels, oldest first. Callers must not
// change the list. Read-only.
func (rs *Rooms) Family(event uint32) []uint32 {
	if no, ok := rs.byEvent[event]; ok {
		return rs.families[no]
	}
	return nil
}

// ForChannel returns the number of an event's room for a channel. The empty channel means the general room. Read-only.
func (rs *Rooms) ForChannel(event uint32, channel string) (no uint32, ok bool) {
	for _, no := range rs.Family(event) {
		if rs.Room(no).channel == channel {
			return no, true
		}
	}
	return 0, false
}

func (rs *Rooms) channelRooms(event uint32) (list []*Room) {
	for i, no := range rs.Family(event) {
		if i > 0 {
			list = append(list, rs.roomForWrite(no))
		}
	}
	return list
}

func (r *Room) general() *Room {
	if r.channel == "" {
		return r
	}
	return r.rooms.Room(r.generalNo)
}

// checkFamily is called by a restore before the room is added.
func (r *Room) checkFamily() error {
	if r.channel == "" {
		return nil
	}
	no, known := r.rooms.ForChannel(r.events[0], r.channel)
	hasOtherRoom := known && no != r.no
	familyIsFull := !known && len(r.rooms.Family(r.events[0])) > MaxChannelRooms
	if hasOtherRoom || familyIsFull {
		return fmt.Errorf("channel %q has two rooms, or there are too many", r.channel)
	}
	if r.generalNo >= r.no || !r.matchesGeneral(r.general()) {
		return fmt.Errorf("it does not belong to room %d", r.generalNo)
	}
	return nil
}

func (r *Room) matchesGeneral(general *Room) bool {
	if general.channel != "" {
		return false
	}
	return slices.Equal(general.events, r.events) && general.secret == r.secret && general.cfg.Invited == r.cfg.Invited
}
