package shard

import (
	"bytes"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// A Seq counts the changes of all organizers in a group, so none of them may see it. Once a feed has a key, readers derive
// the ids of changes and encrypt cursors with it, and venues can subscribe.

// FeedKey is the key of a group's feed. The zero value means that it has none.
type FeedKey struct {
	Secret [16]byte
	After  uint64 // the Seq of the last change that was made without the key
}

// IsZero reports whether there is no key.
func (k *FeedKey) IsZero() bool { return k.Secret == [16]byte{} }

// Covers reports whether the change seq was made with the key.
func (k *FeedKey) Covers(seq uint64) bool { return !k.IsZero() && seq > k.After }

// FeedKey returns the key of the feed.
func (s *State) FeedKey() FeedKey { return s.feed.key }

// KeyFeed gives the feed a key, unless it has one.
type KeyFeed struct {
	Secret [16]byte // random; not zero
}

var opKeyFeed = opcode.Define[KeyFeed](opcode.Op{Number: 90, Since: IsolationVersion})

func (*KeyFeed) Op() *opcode.Op { return opKeyFeed }

func (c *KeyFeed) Fields(f *fields.Fields) {
	f.Array(c.Secret[:])
	f.Require(c.Secret != [16]byte{}, "the feed's key is all zeros")
}

func (c *KeyFeed) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	if s.feed.key.IsZero() && c.Secret != [16]byte{} {
		s.feed.key = FeedKey{c.Secret, s.feed.seq}
	}
}

// changeTime returns the time of a change whose subject last changed at the time before. With a key it is later than that, so
// that times can order the changes of one subject, as Seq does.
func (f *feed) changeTime(now, before int64) int64 {
	if f.key.IsZero() {
		return now
	}
	return min(max(now, before+1), maxStamp)
}

// venuePrefix begins the ids of the subscribers that venues have. Those of others are hashes.
const venuePrefix = "venue:"

// VenueSubscriber returns the subscriber of a venue's webhook.
func VenueSubscriber(webhook [10]byte) (id [16]byte) {
	copy(id[copy(id[:], venuePrefix):], webhook[:])
	return id
}

// IsVenueSubscriber reports whether VenueSubscriber has made an id.
func IsVenueSubscriber(id [16]byte) bool { return bytes.HasPrefix(id[:], []byte(venuePrefix)) }

// hasRoomFor reports whether a new subscriber fits. With a key, the subscribers of venues have a limit of their own.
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

// firstSubscribers returns the subscribers that the feed's own frame has room for.
func (f *feed) firstSubscribers() []subscriber {
	return f.subscribers[:min(len(f.subscribers), MaxSubscribers)]
}

// writeKey writes the key, if there is one, and the subscribers after the first ones.
func (f *feed) writeKey(w *frame.Writer) {
	if f.key.IsZero() {
		return
	}
	w.Begin(frameFeedKey)
	w.Raw(f.key.Secret[:])
	w.U64(f.key.After)
	w.End()
	for _, h := range f.subscribers[len(f.firstSubscribers()):] {
		w.Begin(frameSubscriber)
		h.write(w)
		w.End()
	}
}

// readFeedKey reads what writeKey wrote, whose first frame has already been read, and returns the kind of the next frame.
func (s *State) readFeedKey(f *frame.Reader) frame.Kind {
	k := &s.feed.key
	copy(k.Secret[:], f.Take(16))
	k.After = f.U64()
	if f.Done(); k.IsZero() || k.After > s.feed.seq {
		f.Fail("the feed's key is all zeros, or begins after change %d of %d", k.After, s.feed.seq)
	}
	kind := f.Read()
	for ; f.Err == nil && kind == frameSubscriber; kind = f.Read() {
		if n := len(s.feed.subscribers); n < MaxSubscribers || n == MaxSubscribers+MaxVenueSubscribers {
			f.Fail("a subscriber's own frame follows %d subscribers", n)
		}
		s.readSubscriber(f)
		f.Done()
	}
	return kind
}

// mix adds the key to the digest h.
func (k *FeedKey) mix(h uint64) uint64 {
	if k.IsZero() {
		return h
	}
	return frame.Mix(frame.MixBytes(h, k.Secret[:]), k.After)
}

// PastEra is an era of a feed that a restore has ended, with those before it. The id of a change depends on the era in which it was
// made, so that it survives restores, and no later change gets the id of a lost one. A PastEra never changes; nil is an empty list.
type PastEra struct {
	era   uint64
	last  uint64 // the Seq of its last change that the backup had
	older *PastEra
}

// PastEras returns the eras of the feed before FeedEra.
func (s *State) PastEras() *PastEra { return s.feed.past }

// EraOf returns the era in which the change seq was made. current is the feed's era.
func (p *PastEra) EraOf(seq, current uint64) uint64 {
	for ; p != nil && seq <= p.last; p = p.older {
		current = p.era
	}
	return current
}

// end returns the Seq of the last change in the list's eras; 0: there is none.
func (p *PastEra) end() uint64 {
	if p == nil {
		return 0
	}
	return p.last
}

func (f *feed) beginEra(seed [32]byte) {
	if f.seq > f.past.end() {
		f.past = &PastEra{f.era, f.seq, f.past}
	}
	f.era = frame.MixBytes(f.era, seed[:])
}

// mix adds the eras to the digest h.
func (p *PastEra) mix(h uint64) uint64 {
	for ; p != nil; p = p.older {
		h = frame.Mix(frame.Mix(h, p.era), p.last)
	}
	return h
}

// write writes the eras, oldest first.
func (p *PastEra) write(w *frame.Writer) {
	if p == nil {
		return
	}
	p.older.write(w)
	w.Begin(framePastEra)
	w.U64(p.era)
	w.U64(p.last)
	w.End()
}

// readPastEra reads an era whose frame has already been read, and returns the kind of the next frame.
func (f *feed) readPastEra(r *frame.Reader) frame.Kind {
	p := &PastEra{r.U64(), r.U64(), f.past}
	if r.Done(); p.last <= f.past.end() || p.last > f.seq {
		r.Fail("an era of the feed ends with change %d, after %d and of %d", p.last, f.past.end(), f.seq)
	}
	f.past = p
	return r.Read()
}
