package shard

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// Seq counts the changes of all organizers in the group, so no organizer may see it. Once the feed has a key, readers derive the
// IDs of changes and encrypt cursors with it, and the webhooks of venues can subscribe.
//
// In a snapshot the key has a frame of its own, followed by one for each subscriber that does not fit the feed's frame.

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

// changeTime returns the timestamp of a change that follows one at before. With a key, readers can order a booking's changes only
// by their timestamps, so these must rise even within a millisecond.
func (f *feed) changeTime(now, before int64) int64 {
	if f.key.IsZero() {
		return now
	}
	return min(max(now, before+1), maxStamp)
}

// firstSubscribers returns the subscribers that a snapshot stores in the feed's own frame.
func (f *feed) firstSubscribers() []subscriber {
	return f.subscribers[:min(len(f.subscribers), MaxSubscribers)]
}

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

func (s *State) readFeedKey(f *frame.Reader) frame.Kind {
	k := &s.feed.key
	copy(k.Secret[:], f.Take(16))
	k.After = f.U64()
	f.Done()
	if k.IsZero() || k.After > s.feed.seq {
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

func (k *FeedKey) mix(h uint64) uint64 {
	if k.IsZero() {
		return h
	}
	return frame.Mix(frame.MixBytes(h, k.Secret[:]), k.After)
}
