package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func (w *world) tell(kind inventory.ChangeKind, about uint32) { w.s.Notify(w.now, 0, kind, about) }

func newsEntry(seq uint64, kind inventory.ChangeKind, about uint32) inventory.FeedEntry {
	return inventory.FeedEntry{Seq: seq, Kind: kind, About: about}
}

func TestNewsStandsAmongBookings(t *testing.T) {
	w := tenSeats(t)
	w.ok(w.book(w.ok(w.hold(0)).Number, 0))
	w.tell(inventory.NewsEventChanged, 0)
	w.tell(inventory.NewsOffered, 3)
	w.ok(w.book(w.ok(w.hold(1)).Number, 0))
	w.wantFeed(0, entry(1, inventory.ChangeBooked, 1), newsEntry(2, inventory.NewsEventChanged, 0), newsEntry(3, inventory.NewsOffered, 3), entry(4, inventory.ChangeBooked, 2))
	w.tell(inventory.NewsEventCancelled, 0) // in place of the older news about the event
	for range 2 {
		w.wantFeed(0, entry(1, inventory.ChangeBooked, 1), newsEntry(3, inventory.NewsOffered, 3), entry(4, inventory.ChangeBooked, 2), newsEntry(5, inventory.NewsEventCancelled, 0))
		w.wantFeed(2, newsEntry(3, inventory.NewsOffered, 3), entry(4, inventory.ChangeBooked, 2), newsEntry(5, inventory.NewsEventCancelled, 0))
		if got := w.s.Feed(1, 1, nil); len(got) != 1 || got[0].Seq != 3 {
			t.Errorf("one of the feed is %+v", got)
		}
		w.reload()
	}
	if f := w.s.NewestNews(0); f.Seq != 5 || w.s.NewestPosition(&f) != 5 {
		t.Errorf("the newest news is %+v", f)
	}
}

func TestNewsCanBeSetAside(t *testing.T) {
	w := tenSeats(t)
	w.tell(inventory.NewsEventChanged, 0)
	var out Result
	w.s.Apply(w.now, &SetAside{Subscriber: [16]byte{1}, Seq: 1, Step: AsideSet, Status: 400}, &out)
	if out.Err != nil || w.s.AsideCount([16]byte{1}) != 1 {
		t.Fatalf("%v, %d dead letters", out.Err, w.s.AsideCount([16]byte{1}))
	}
	w.reload()
	w.tell(inventory.NewsEventEnded, 0)
	if n := w.s.AsideCount([16]byte{1}); n != 0 {
		t.Errorf("%d outdated notifications are dead letters", n)
	}
	w.reload()
}

// Old places of news are dropped, so that the list grows with the subjects.
func TestNewsListIsRidOfWhatIsStale(t *testing.T) {
	w := tenSeats(t)
	for n := range 5000 {
		w.tell(inventory.NewsOffered, uint32(n%100+1))
	}
	if n := len(w.s.feed.notifications.list); n > 300 {
		t.Errorf("%d places for 100 subjects", n)
	}
	w.reload()
	if n := len(w.s.Feed(0, 1000, nil)); n != 100 {
		t.Errorf("the feed has %d", n)
	}
}
