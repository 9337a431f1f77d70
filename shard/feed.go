package shard

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The feed lists a group's bookings in the order of their last change. A reader sees each booking at least once after its newest
// change, and can resume where it stopped. Changes are numbered, and a booking's position in the feed is the number, or Seq, of its
// last change. Earlier changes are not stored, so the feed never has to be truncated.
//
// A subscriber, such as a webhook, is a reader whose position is stored in the log. The feed also carries notifications about events
// (notification.go). The end of this file covers the feed's key, which hides Seq from readers, and its eras, which restores begin.

// Deliver records that a subscriber has received all changes up to Seq.
type Deliver struct {
	Subscriber [16]byte // the subscriber; not zero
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

// beginFeed starts the feed, and gives the existing bookings their positions. Commands from releases without a feed never call it, so
// their logs still produce the same states.
func (s *State) beginFeed() {
	if s.feed.begun {
		return
	}
	s.feed.era = s.FeedEra()
	s.feed.begun = true
	for no, e := range s.events {
		for n := uint32(1); n <= e.Bookings(); n++ {
			s.own(uint32(no)).Amend(n, s.setFirstPosition)
			s.appendPosition(s.events[no], n)
		}
	}
}

func (s *State) setFirstPosition(r *inventory.Booking) {
	s.feed.seq++
	r.Seq = s.feed.seq
	r.Kind = inventory.ChangeBooked
	r.ChangedAt = r.BookedAt
	if r.State == inventory.BookingCancelled {
		r.Kind = inventory.ChangeCancelled
		r.ChangedAt = r.CancelledAt
	}
}

// noteChange changes a booking and, once the feed has begun, moves it to the feed's end. change may be nil.
func (s *State) noteChange(now int64, e *inventory.Event, n uint32, kind inventory.ChangeKind, change func(*inventory.Booking)) {
	if s.feed.begun {
		s.feed.dropDeadLetter(e.Booking(n).Seq)
		s.feed.seq++
		s.appendPosition(e, n)
		s.changes.add(feedChanged)
	} else if change == nil {
		return
	}
	e.Amend(n, func(r *inventory.Booking) {
		if change != nil {
			change(r)
		}
		if s.feed.begun {
			r.ChangedAt = s.feed.changeTime(now, r.ChangedAt)
			r.Seq = s.feed.seq
			r.Kind = kind
		}
	})
}

// noteChangeAll changes a booking and the records that share its payment, and moves them to the feed's end. change may be nil.
func (s *State) noteChangeAll(now int64, e *inventory.Event, n uint32, kind inventory.ChangeKind, change func(*inventory.Booking)) {
	if e.Booking(n).Bundle == 0 { // the usual case needs no list
		s.noteChange(now, s.own(e.No()), n, kind, change)
		return
	}
	for _, p := range s.bookedTogether(e, n) {
		s.noteChange(now, s.own(p.Event), p.Booking, kind, change)
	}
}

// bookedTogether returns the booking records in this group that share the payment of booking n: all parts of its bundle, or only
// booking n if it has no bundle or the bundle is split into independent nights.
func (s *State) bookedTogether(e *inventory.Event, n uint32) []Part {
	if r := s.bundles.Get(e.Booking(n).Bundle); r != nil && r.split.Sold == 0 {
		return r.ownParts()
	}
	return []Part{{Event: e.No(), Booking: n}}
}

// feedEnd returns the Seq of the newest change. Before the feed has begun, it returns the Seq that beginFeed would reach.
func (s *State) feedEnd() uint64 {
	if s.feed.begun {
		return s.feed.seq
	}
	end := uint64(0)
	for _, e := range s.events {
		end += uint64(e.Bookings())
	}
	return end
}

// Feed appends up to limit changes after seq, in order. Read-only.
func (s *State) Feed(seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	return s.FeedOf(nil, seq, limit, buf)
}

// EventSet says, by number, which of a group's events are in a set. The nil set contains all events.
type EventSet []bool

func (x EventSet) has(no uint32) bool { return x == nil || int(no) < len(x) && x[no] }

// FeedOf appends up to limit changes of some events after seq, in order. It reads nothing of the other events, in memory or in the
// archive: each of their changes costs one comparison.
func (s *State) FeedOf(events EventSet, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	return s.FeedWith(new(PastChanges), events, seq, limit, buf)
}

// FeedWith appends up to limit changes of some events after seq, in order. It merges three sorted lists: the bookings in memory, the
// bookings of archived events, which the reader may have loaded into past beforehand, and the notifications.
func (s *State) FeedWith(past *PastChanges, events EventSet, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	end := len(buf) + limit
	notifications := s.feed.notifications.after(seq)
	archived := past.entries(s, events, seq, limit)
	// mergeUpTo appends the notifications, and the changes of archived events, before a position.
	mergeUpTo := func(position uint64) {
		for len(buf) < end {
			switch {
			case len(archived) > 0 && archived[0].Seq < position && (len(notifications) == 0 || archived[0].Seq < notifications[0].Seq):
				buf = append(buf, archived[0])
				archived = archived[1:]
			case len(notifications) > 0 && notifications[0].Seq < position:
				if events.has(notifications[0].Event) && s.feed.notifications.isNewest(&notifications[0]) {
					buf = append(buf, notifications[0])
				}
				notifications = notifications[1:]
			default:
				return
			}
		}
	}

	// Walk the bookings in memory, skipping the positions that a later change has made stale.
	for _, p := range positionsAfter(s.feed.order, seq) {
		if len(buf) >= end {
			return buf
		}
		if !events.has(p.event) {
			continue
		}
		b := s.events[p.event].Booking(p.booking)
		if b.Seq != p.seq {
			continue
		}
		mergeUpTo(p.seq)
		if len(buf) < end {
			buf = append(buf, b.Entry(p.event, p.booking))
		}
	}
	mergeUpTo(math.MaxUint64)
	return buf
}

// FeedEnd returns the Seq of the newest change; 0 until the feed begins.
func (s *State) FeedEnd() uint64 { return s.feed.seq }

// FeedEra changes when the group is restored from a backup: changes that were read before may be missing
// then.
func (s *State) FeedEra() uint64 {
	if s.feed.begun {
		return s.feed.era
	}
	era := uint64(0)
	for _, e := range s.events {
		if salt := e.Salt(); salt != [16]byte{} {
			era = frame.MixBytes(era, salt[:])
		}
	}
	return era
}

// feed is the state of a group's feed. Each booking stores its own last change.
type feed struct {
	begun         bool
	seq           uint64 // the Seq of the newest change
	era           uint64 // changes with each restore from a backup
	past          *PastEra
	key           FeedKey
	subscribers   []subscriber   // in the order in which they were added; replaced, never changed in place
	order         []feedPosition // the positions of the bookings in memory, ascending; some may be stale
	notifications notifications
}

// subscriber receives the changes of the feed, for example a webhook.
type subscriber struct {
	id    [16]byte
	seq   uint64  // it has received everything up to here, except its dead letters
	aside []aside // changes that it refused, in the order of the feed; replaced, never changed in place
}

// feedPosition is a booking's position in the feed. It is stale if the booking has a later one.
type feedPosition struct {
	seq            uint64
	event, booking uint32
}

// freeze returns the feed for writing to a snapshot, without the order, which is derived.
func (f *feed) freeze() feed {
	z := *f
	z.order = nil
	z.notifications = f.notifications.freeze()
	return z
}

func (f *feed) sum(h uint64) uint64 {
	h = f.key.mix(h)
	if !f.begun {
		return h // states without a feed keep the digest that they always had
	}
	h = f.past.mix(frame.Mix(frame.Mix(h, f.seq^frame.K3), f.era))
	for _, k := range f.subscribers {
		h = frame.Mix(frame.MixBytes(h, k.id[:]), k.seq)
		for i := range k.aside {
			h = k.aside[i].sum(h)
		}
	}
	if len(f.notifications.list) > 0 {
		h = frame.Mix(h, f.notifications.sum)
	}
	return h
}

// isNewestPosition reports whether the booking has no later position.
func (s *State) isNewestPosition(p feedPosition) bool {
	return s.events[p.event].Booking(p.booking).Seq == p.seq
}

// appendPosition puts a booking at the end of the order. Before the order grows, it removes the stale positions.
func (s *State) appendPosition(e *inventory.Event, booking uint32) {
	f := &s.feed
	if len(f.order) >= 256 && len(f.order) == cap(f.order) {
		f.order = slices.DeleteFunc(f.order, func(p feedPosition) bool { return !s.isNewestPosition(p) })
		f.order = slices.Grow(f.order, len(f.order)+256)
	}
	f.order = append(f.order, feedPosition{f.seq, e.No(), booking})
}

// orderFeed rebuilds the order from the bookings in memory. Feed finds those in the archive without it.
func (s *State) orderFeed() {
	var order []feedPosition
	for _, e := range s.events {
		if e == nil {
			continue // archived
		}
		for n := uint32(1); n <= e.Bookings(); n++ {
			if seq := e.Booking(n).Seq; seq != 0 {
				order = append(order, feedPosition{seq, e.No(), n})
			}
		}
	}
	slices.SortFunc(order, func(a, b feedPosition) int { return cmp.Compare(a.seq, b.seq) })
	s.feed.order = order
}

// positionsAfter returns the positions of an ascending list that are after seq.
func positionsAfter(order []feedPosition, seq uint64) []feedPosition {
	at, _ := slices.BinarySearchFunc(order, seq, func(p feedPosition, seq uint64) int {
		if p.seq <= seq {
			return -1
		}
		return 1
	})
	return order[at:]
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

// subscribe records that a subscriber, which may be new, has received everything up to seq. It returns the
// subscriber's index.
func (s *State) subscribe(id [16]byte, seq uint64) (at int, err error) {
	at = s.feed.indexOf(id)
	switch {
	case id == [16]byte{}, seq > s.feedEnd(), at < 0 && !s.feed.hasRoomFor(id):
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

// indexOf returns the subscriber's index in the list; -1 if it is unknown.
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

// changeTime returns the timestamp for a change of a booking or notification whose previous change was at before. If the feed has
// a key, readers do not see Seq, so the timestamps of one subject must strictly increase.
func (f *feed) changeTime(now, before int64) int64 {
	if f.key.IsZero() {
		return now
	}
	return min(max(now, before+1), maxStamp)
}

// venuePrefix begins the ID of each subscriber that belongs to a venue. The IDs of other subscribers are hashes.
const venuePrefix = "venue:"

// VenueSubscriber returns the subscriber of a venue's webhook.
func VenueSubscriber(webhook [10]byte) (id [16]byte) {
	copy(id[copy(id[:], venuePrefix):], webhook[:])
	return id
}

// IsVenueSubscriber reports whether a subscriber belongs to a venue.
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

// firstSubscribers returns the subscribers that a snapshot stores in the feed's own frame. Each later subscriber gets a frame.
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

// mix adds the key to the digest h.
func (k *FeedKey) mix(h uint64) uint64 {
	if k.IsZero() {
		return h
	}
	return frame.Mix(frame.MixBytes(h, k.Secret[:]), k.After)
}

// PastEra is a linked list of the feed's earlier eras, newest first. An era ends when the group is restored from a backup. The ID of
// a change depends on the era in which it was made, so that the ID survives restores, and no later change gets the ID of a lost
// change. A PastEra never changes; nil is the empty list.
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

// end returns the Seq of the last change in the list's eras, or 0 if the list is empty.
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
	r.Done()
	if p.last <= f.past.end() || p.last > f.seq {
		r.Fail("an era of the feed ends with change %d, after %d and of %d", p.last, f.past.end(), f.seq)
	}
	f.past = p
	return r.Read()
}
