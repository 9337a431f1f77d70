package queue

import (
	"context"
	"crypto/hmac"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// An event's general room and the rooms of its channels form a "family", which shares the keys that sign admission tokens. Call
// these methods on the general room.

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

// ChannelOfToken returns the number of the room that has issued a token, if that is another room of r's family. The caller must
// still verify the token with that room's Read.
func (r *Room) ChannelOfToken(text string) (no uint32, ok bool) {
	c := codecs.Get().(*codec)
	defer codecs.Put(c)
	t, ok := c.parse(text)
	isOfOtherRoom := ok && t.ticket.Group == r.Group && t.ticket.Event != r.No // Event is the room's number here
	return t.ticket.Event, isOfOtherRoom && hmac.Equal(c.sign(r, t.key), c.mac)
}

// Issuer returns the room that must verify a token: a channel's, or else r.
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
