package shard

import "github.com/usherhq/usher/shard/frame"

// This file writes the feed to a snapshot, and reads it back. The feed lists a group's bookings in the order of their last change,
// and seq is a position in that list. Each booking stores its own position, so only the feed's counters and its subscribers (such
// as webhooks) are written here. A dead letter is a change that a subscriber has rejected. Snapshots have a feed since version 4.
//
// A snapshot is a sequence of checksummed records called frames. A frame.Reader keeps its first error in Err, and f.Done checks
// that the current frame was read to its end.

// write writes the feed's frame. The frame has room only for the first MaxSubscribers subscribers; writeKey writes any others. It
// also holds the number of checkouts (payments) ever created. That number cannot be derived from the stored checkouts, because the
// newest may have been forgotten.
func (s *feed) write(f *frame.Writer, checkouts uint32) {
	f.Begin(frameFeed)
	f.U64(s.seq)
	f.U64(s.era)
	f.U8(uint8(len(s.firstSubscribers())))
	for _, h := range s.firstSubscribers() {
		h.write(f)
	}
	f.U32(checkouts)
	f.End()
}

// readFeed reads the feed, whose frame has already been read, and the checkouts. It returns the kind of the
// next frame.
func (s *State) readFeed(f *frame.Reader, kind frame.Kind) frame.Kind {
	if kind != frameFeed {
		f.Fail("a frame of kind %d where the feed was expected", kind)
		return 0
	}
	d := &s.feed
	d.begun = true
	d.seq = f.U64()
	d.era = f.U64()
	n := f.U8()
	if n > MaxSubscribers {
		f.Fail("the feed has %d subscribers", n)
		return 0
	}
	for range n {
		s.readSubscriber(f)
	}
	s.checkouts.Last = f.U32()
	f.Done()
	kind = s.readCheckouts(f)
	if f.Err == nil {
		s.orderFeed()
	}
	return kind
}

func (h subscriber) write(f *frame.Writer) {
	f.Raw(h.id[:])
	f.U64(h.seq)
	if versionHasDeadLetters(f.Version) {
		h.writeDeadLetters(f)
	}
}

func (s *State) readSubscriber(f *frame.Reader) {
	var h subscriber
	copy(h.id[:], f.Take(16))
	h.seq = f.U64()
	isListedTwice := s.DeliveredUpTo(h.id) != 0
	isValid := h.id != [16]byte{} && !isListedTwice && h.seq <= s.feed.seq
	if f.Err == nil && !isValid {
		f.Fail("subscriber %x has received %d of %d changes", h.id, h.seq, s.feed.seq)
	}
	if versionHasDeadLetters(f.Version) {
		h.readDeadLetters(f)
	}
	s.feed.subscribers = append(s.feed.subscribers, h)
}
