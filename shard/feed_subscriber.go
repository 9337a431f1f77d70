package shard

import (
	"bytes"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Deliver records that a subscriber has received all changes up to Seq.
type Deliver struct {
	Subscriber [16]byte // not zero
	Seq        uint64
	Gone       bool // remove the subscriber
}

var opDeliver = opcode.Define[Deliver](opcode.Op{Number: 31, Since: 4})

func (*Deliver) Op() *opcode.Op { return opDeliver }

func (c *Deliver) Fields(f *fields.Fields) {
	f.Array(c.Subscriber[:])
	fields.Fixed64(f, &c.Seq)
	f.Flags(&c.Gone)
	f.Require(c.Subscriber != [16]byte{}, "the subscriber's id is all zeros")
}

// apply records what a subscriber has received; its position never moves back. The error is ErrBadRequest
// for a Seq beyond the feed's end, or for one subscriber too many.
func (c *Deliver) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	if !c.Gone {
		_, out.Err = s.subscribe(c.Subscriber, c.Seq)
		return
	}
	at := s.feed.indexOf(c.Subscriber)
	switch {
	case c.Subscriber == [16]byte{}:
		out.Err = inventory.ErrBadRequest
	case at >= 0:
		s.feed.subscribers = slices.Delete(slices.Clone(s.feed.subscribers), at, at+1)
		s.changes.add(feedChanged)
	}
}

// subscriber is a reader of the feed whose position is in the log, so that a new leader continues where the old one stopped.
type subscriber struct {
	id    [16]byte
	seq   uint64  // it has received everything up to here, except its dead letters
	aside []aside // its dead letters, in the order of the feed; replaced, never changed in place
}

// subscribe records that a subscriber, which may be new, has received everything up to seq, and returns its index.
func (s *State) subscribe(id [16]byte, seq uint64) (at int, err error) {
	at = s.feed.indexOf(id)
	switch {
	case id == [16]byte{} || seq > s.feedEnd():
		return at, inventory.ErrBadRequest
	case at < 0 && !s.feed.hasRoomFor(id):
		return at, inventory.ErrBadRequest
	case at >= 0 && seq <= s.feed.subscribers[at].seq:
		return at, nil
	}
	s.beginFeed()
	s.feed.subscribers = slices.Clone(s.feed.subscribers)
	if at < 0 {
		at = len(s.feed.subscribers)
		s.feed.subscribers = append(s.feed.subscribers, subscriber{id: id})
	}
	s.feed.subscribers[at].seq = seq
	s.changes.add(feedChanged)
	return at, nil
}

func (f *feed) indexOf(id [16]byte) int {
	return slices.IndexFunc(f.subscribers, func(h subscriber) bool { return h.id == id })
}

// DeliveredUpTo returns the Seq up to which a subscriber has received the feed; 0 if it is unknown.
func (s *State) DeliveredUpTo(id [16]byte) uint64 {
	if at := s.feed.indexOf(id); at >= 0 {
		return s.feed.subscribers[at].seq
	}
	return 0
}

// Subscribers returns the ids of all subscribers, in the order in which they were added.
func (s *State) Subscribers() [][16]byte {
	ids := make([][16]byte, len(s.feed.subscribers))
	for i, h := range s.feed.subscribers {
		ids[i] = h.id
	}
	return ids
}

// venuePrefix begins the ID of each subscriber that belongs to a venue. The IDs of other subscribers are hashes.
const venuePrefix = "venue:"

// VenueSubscriber returns the subscriber of a venue's webhook.
func VenueSubscriber(webhook [10]byte) (id [16]byte) {
	copy(id[:], venuePrefix)
	copy(id[len(venuePrefix):], webhook[:])
	return id
}

// IsVenueSubscriber reports whether a subscriber belongs to a venue.
func IsVenueSubscriber(id [16]byte) bool { return bytes.HasPrefix(id[:], []byte(venuePrefix)) }

func (f *feed) hasRoomFor(id [16]byte) bool {
	if f.key.IsZero() {
		return len(f.subscribers) < MaxSubscribers
	}
	ofVenues := 0
	for i := range f.subscribers {
		if IsVenueSubscriber(f.subscribers[i].id) {
			ofVenues++
		}
	}
	if IsVenueSubscriber(id) {
		return ofVenues < MaxVenueSubscribers
	}
	return len(f.subscribers)-ofVenues < MaxSubscribers
}
