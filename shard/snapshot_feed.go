package shard

import "github.com/usherhq/usher/shard/frame"

// write writes the feed's frame. Each booking stores its own position, and writeKey writes the subscribers beyond MaxSubscribers.
// The frame has the number of checkouts ever created, because the newest may have been forgotten.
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
