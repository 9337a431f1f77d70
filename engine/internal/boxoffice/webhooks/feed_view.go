package webhooks

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file reads a Raft group's feed, which lists the changes of bookings and events, each with a rising sequence number, Seq. A
// "view" is one reader's filter on the feed. Some changes belong to events that were evicted from memory. Those events are loaded
// before a page is read, so that sales do not wait for the disk.

// view filters a group's feed to the events in a scope. Use it from one goroutine.
type view struct {
	scope   *access.Identity
	events  shard.EventSet    // by event number, whether the event is in scope; empty if the scope has no limit
	scanned uint64            // next has searched the feed up to this Seq, and need not search that stretch again
	past    shard.PastChanges // the changes of evicted events that were loaded for the page
}

// maxLoads limits how often lockPage loads evicted events for one page. While it loads without the lock, further evictions and changes
// can make the result outdated. After maxLoads attempts, the events are decoded under the lock instead.
const maxLoads = 8

// lockPage calls read under the replica's lock. Before that, and without the lock, it loads the evicted events that the page after seq
// needs. read may then call v.after with the same arguments.
func (v *view) lockPage(g *raftfsm.Group, seq uint64, limit int, read func(*shard.State)) error {
	for loads := 0; ; loads++ {
		ready := false
		err := g.View(func(s *shard.State) {
			v.addEvents(s)
			ready = v.past.Prepare(s, v.events, seq, limit) || loads == maxLoads
			if ready {
				read(s)
			}
		})
		if ready || err != nil {
			return err
		}
		v.past.Load()
	}
}

// lockNext prepares the page that v.next will read, and calls read under the replica's lock.
func (v *view) lockNext(g *raftfsm.Group, seq uint64, limit int, read func(*shard.State)) error {
	return v.lockPage(g, max(seq, v.scanned), limit, read)
}

// next appends to buf up to limit changes after seq, for a reader that only moves forward: seq must not be less than in the previous
// call. It skips the stretch of the feed in which earlier calls found nothing in scope.
func (v *view) next(s *shard.State, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	had := len(buf)
	buf = v.after(s, max(seq, v.scanned), limit, buf)
	if len(buf) == had {
		v.scanned = max(v.scanned, s.FeedEnd())
	}
	return buf
}

// after appends to buf up to limit changes in scope that follow seq. Unlike next, it accepts any seq.
func (v *view) after(s *shard.State, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	v.addEvents(s)
	return s.FeedWith(&v.past, v.events, seq, limit, buf)
}

// addEvents adds the group's new events to those of the view.
func (v *view) addEvents(s *shard.State) {
	for no := len(v.events); no < s.Events() && v.scope.Limited(); no++ {
		v.events = append(v.events, v.scope.Reaches(s.Facts(uint32(no)).ID))
	}
}

// firstChange returns the first change after seq in a view of a group that matches, or nil. It locks the replica for one page at
// a time.
func (o *Outbox) firstChange(group int, v *view, seq uint64, matches func(*inventory.FeedEntry) bool) (*inventory.FeedEntry, error) {
	var page []inventory.FeedEntry
	for {
		err := v.lockPage(o.Replicas.Reader(group), seq, pageSize, func(s *shard.State) { page = v.after(s, seq, pageSize, page[:0]) })
		if err != nil || len(page) == 0 {
			return nil, err
		}
		for i := range page {
			seq = page[i].Seq
			if matches(&page[i]) {
				return &page[i], nil
			}
		}
	}
}
