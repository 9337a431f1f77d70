package shard

import (
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// The feed also carries notifications ("news" in names) about an event or an entry of its waiting list. Like a booking, each
// subject has one position: that of its newest notification.

const maxNotifications = 64 << 20

// subject is what a notification is about: a record of an event, or the event itself if about is 0.
type subject struct{ event, about uint32 }

func subjectOf(f *inventory.FeedEntry) subject { return subject{f.Event, f.About} }

// notifications holds the feed's notifications. Fields marked "derived" are not in snapshots.
type notifications struct {
	// list is ascending by Seq. Superseded notifications stay until they are the majority. Snapshots share the list, so it only
	// grows or is replaced.
	list   []inventory.FeedEntry
	newest map[subject]uint64 // Seq of the subject's newest notification; derived
	sum    uint64             // the sum of notificationSum over the newest notification of each subject

	admitted map[uint32]bool // the events with a NewsAdmitted; derived
}

// Notify appends a notification to the feed, replacing an older one about the same subject. about is the number of the
// event's record that it refers to, or 0 for the event itself.
func (s *State) Notify(now int64, event uint32, kind inventory.ChangeKind, about uint32) {
	s.beginFeed()
	s.feed.seq++
	entry := inventory.FeedEntry{Seq: s.feed.seq, Kind: kind, At: now, Event: event, About: about}
	if was := s.feed.notifications.newest[subjectOf(&entry)]; was != 0 {
		entry.At = s.feed.changeTime(now, s.feed.notifications.at(was).At) // keeps the times of one subject in order
		s.feed.dropDeadLetter(was)
	}
	s.feed.notifications.add(entry)
	s.changes.add(feedChanged)
}

// ForgetOffers removes all notifications about an event's waiting list and waiting room from the feed, and keeps those about the
// event itself. The feed must contain at least one notification about the event itself.
func (s *State) ForgetOffers(event uint32) {
	all := &s.feed.notifications
	kept := make([]inventory.FeedEntry, 0, len(all.list))
	for _, entry := range all.list {
		if entry.Event != event || entry.About == 0 {
			kept = append(kept, entry)
		} else if all.isNewest(&entry) {
			s.feed.dropDeadLetter(entry.Seq)
			delete(all.newest, subjectOf(&entry))
			all.sum -= notificationSum(&entry)
		}
	}
	all.list = kept
	delete(all.admitted, event)
}

// HasAdmissionNews reports whether the feed has an inventory.NewsAdmitted of an event. Read-only.
func (s *State) HasAdmissionNews(event uint32) bool { return s.feed.notifications.admitted[event] }

func (w *notifications) add(entry inventory.FeedEntry) {
	if w.newest == nil {
		w.newest = make(map[subject]uint64)
		w.admitted = make(map[uint32]bool)
	}
	if entry.Kind == inventory.NewsAdmitted {
		w.admitted[entry.Event] = true
	}
	if was := w.newest[subjectOf(&entry)]; was != 0 {
		w.sum -= notificationSum(w.at(was))
	}

	if len(w.list) >= 256 && len(w.list) > 2*len(w.newest) {
		w.list = slices.Collect(w.live(w.list))
	}
	w.newest[subjectOf(&entry)] = entry.Seq
	w.list = append(w.list, entry)
	w.sum += notificationSum(&entry)
}

// notificationSum returns a notification's contribution to the digest. Contributions are added up, so that one can be subtracted again.
func notificationSum(f *inventory.FeedEntry) uint64 {
	return frame.Mix(frame.Mix(f.Seq^frame.K2, uint64(f.At)<<8|uint64(f.Kind)), uint64(f.Event)<<32|uint64(f.About))
}

// after returns the notifications after seq, including superseded ones.
func (w *notifications) after(seq uint64) []inventory.FeedEntry {
	at, _ := slices.BinarySearchFunc(w.list, seq, func(f inventory.FeedEntry, seq uint64) int {
		if f.Seq <= seq {
			return -1
		}
		return 1
	})
	return w.list[at:]
}

// at requires that seq is in the list.
func (w *notifications) at(seq uint64) *inventory.FeedEntry { return &w.after(seq - 1)[0] }

func (w *notifications) isNewest(f *inventory.FeedEntry) bool { return w.newest[subjectOf(f)] == f.Seq }

func (w *notifications) live(entries []inventory.FeedEntry) iter.Seq[inventory.FeedEntry] {
	return func(yield func(inventory.FeedEntry) bool) {
		for i := range entries {
			if w.isNewest(&entries[i]) && !yield(entries[i]) {
				return
			}
		}
	}
}

func (w *notifications) freeze() notifications {
	return notifications{list: slices.Clip(w.list), sum: w.sum}
}

// write must be called on a result of freeze, whose index of subjects it builds first.
func (w *notifications) write(f *frame.Writer) {
	if len(w.list) == 0 {
		return
	}
	w.newest = make(map[subject]uint64)
	for i := range w.list {
		w.newest[subjectOf(&w.list[i])] = w.list[i].Seq
	}
	f.Begin(frameNotifications)
	f.U32(uint32(len(w.newest)))
	for n := range w.live(w.list) {
		f.U64(n.Seq)
		f.U8(uint8(n.Kind))
		f.I64(n.At)
		f.U32(n.Event)
		f.U32(n.About)
	}
	f.End()
}

func (s *State) readNotifications(f *frame.Reader) frame.Kind {
	all := &s.feed.notifications
	n := f.U32()
	if n == 0 || n > maxNotifications {
		f.Fail("%d notifications", n)
		return 0
	}
	last := uint64(0)
	for ; n > 0 && f.Err == nil; n-- {
		entry := inventory.FeedEntry{Seq: f.U64(), Kind: inventory.ChangeKind(f.U8()), At: f.I64(), Event: f.U32(), About: f.U32()}
		inOrder := last < entry.Seq && entry.Seq <= s.feed.seq
		validTime := 0 <= entry.At && entry.At <= maxStamp
		inRange := validTime && s.isNewsOfKnownEvent(&entry)
		isDuplicate := all.newest[subjectOf(&entry)] != 0
		isValid := inOrder && inRange && !isDuplicate
		if f.Err == nil && !isValid {
			f.Fail("notification %+v after place %d of %d, of %d events", entry, last, s.feed.seq, len(s.events))
			return 0
		}
		last = entry.Seq
		all.add(entry)
	}
	f.Done()
	return f.Read()
}

func (s *State) isNewsOfKnownEvent(entry *inventory.FeedEntry) bool {
	return entry.Kind.IsNews() && int(entry.Event) < len(s.events)
}

func (s *State) checkNotifications(seen *positionSet) error {
	all := &s.feed.notifications
	last := uint64(0)
	sum := uint64(0)
	found := 0
	for entry := range all.live(all.list) {
		inOrder := last < entry.Seq && entry.Seq <= s.feed.seq
		if !inOrder || seen.has(entry.Seq) || !s.isNewsOfKnownEvent(&entry) {
			return fmt.Errorf("notification %+v has a place after %d in a feed of %d", entry, last, s.feed.seq)
		}
		sum += notificationSum(&entry)
		last = entry.Seq
		found++
		seen.add(entry.Seq)
	}
	if found != len(all.newest) || sum != all.sum {
		return fmt.Errorf("%d notifications, %d are indexed; their digest is %x, recomputed %x", found, len(all.newest), all.sum, sum)
	}
	return nil
}

// NewestNews returns the newest notification about an event itself, or the zero value if there is none. Read-only.
func (s *State) NewestNews(event uint32) inventory.FeedEntry {
	all := &s.feed.notifications
	if seq := all.newest[subject{event: event}]; seq != 0 {
		return *all.at(seq)
	}
	return inventory.FeedEntry{}
}

// NewestPosition returns the newest feed position of the booking or subject that an entry is about, or 0 if there is none.
// Read-only.
func (s *State) NewestPosition(f *inventory.FeedEntry) uint64 {
	if f.Kind.IsNews() {
		return s.feed.notifications.newest[subjectOf(f)]
	}
	e := s.Event(f.Event)
	if e == nil || f.Booking == 0 || f.Booking > e.Bookings() {
		return 0
	}
	return e.Booking(f.Booking).Seq
}
