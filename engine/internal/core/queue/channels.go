package queue

import (
	"context"
	"crypto/hmac"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// This file finds the lines of channels. A channel is a set of seats that is reserved for some buyers, who wait in a line of their
// own. Each line is a Room here. An event's general room and the rooms of its channels form a family, which shares the keys that
// sign admission tokens. Call the methods in this file on the general room.

// ChannelRooms returns the rooms of an event's channels that this replica has.
func (r *Room) ChannelRooms(ctx context.Context, event uint32) (rooms []*Room, _ error) {
	var family []uint32
	if err := r.q.Replicas.Reader(r.Group).ViewRooms(func(rs *waitroom.Rooms) { family = rs.Family(event) }); err != nil {
		return nil, err
	}
	for _, no := range family {
		room, err := r.q.RoomByNumber(ctx, r.Group, no)
		if err != nil {
			return nil, err
		}
		if room.Channel != "" {
			rooms = append(rooms, room)
		}
	}
	return rooms, nil
}

// OpenChannel returns the room of an event's channel, which it makes if needed.
func (r *Room) OpenChannel(ctx context.Context, event uint32, channel string) (*Room, error) {
	rooms, err := r.ChannelRooms(ctx, event)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(rooms, func(room *Room) bool { return room.Channel == channel }); i >= 0 {
		return rooms[i], nil
	}
	res, err := r.q.Replicas.Commit(ctx, r.Group, &waitroom.OpenChannel{Event: event, Channel: channel})
	if err != nil {
		return nil, err
	}
	return r.q.RoomByNumber(ctx, r.Group, res.Number)
}

// IsInside reports whether a holder is admitted in the room of an event's channel, as far as this replica knows.
func (r *Room) IsInside(event uint32, channel, holder string) (inside bool) {
	_ = r.q.Replicas.Reader(r.Group).ViewRooms(func(rs *waitroom.Rooms) { // a halted replica fails the next call
		if no, ok := rs.ForChannel(event, channel); ok {
			ticket, _ := rs.Room(no).Find(r.EntrantID(holder))
			state, _, _ := rs.Room(no).State(ticket)
			inside = state == waitroom.Admitted || state == waitroom.InShop
		}
	})
	return inside
}

// ChannelOfToken returns the number of the channel's room that has issued an admission token. ok is true only if the token names a
// room other than r, and is signed with a key of r's family. The caller must still verify the token with that room's Read method.
func (r *Room) ChannelOfToken(text string) (no uint32, ok bool) {
	c := codecs.Get().(*codec)
	defer codecs.Put(c)
	t, ok := c.parse(text)
	isOfOtherRoom := ok && t.ticket.Group == r.Group && t.ticket.Event != r.No // Event is the room's number here
	return t.ticket.Event, isOfOtherRoom && hmac.Equal(c.sign(r, t.key), c.mac)
}

// Issuer returns the room that must verify an admission token: the channel's room that has issued the token, or else r.
func (r *Room) Issuer(ctx context.Context, token string) (*Room, error) {
	no, ok := r.ChannelOfToken(token)
	if !ok {
		return r, nil
	}
	room, err := r.q.RoomByNumber(ctx, r.Group, no)
	if err == nil && room.General != r.No { // after a restore from a backup, the number belongs to a room of another family
		return r, nil
	}
	return room, AdmissionError(err)
}
