package webhooks

import (
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// view filters a group's feed to the events in a scope. Use it from one goroutine.
type view struct {
	scope   *access.Identity
	events  shard.EventSet    // by event number, whether the event is in scope; empty if the scope has no limit
	scanned uint64            // next need not search up to this Seq again
	past    shard.PastChanges // the changes of evicted events that were loaded for the page
}

// maxLoads limits the loads for one page, which further evictions and changes can outdate. After that, the events are decoded
// under the lock.
const maxLoads = 8

// lockPage calls read under the replica's lock. First it loads the evicted events that the page needs, so that sales do not wait
// for the disk. read may then call v.after with the same arguments.
func (v *view) lockPage(g *raftfsm.Replica, seq uint64, limit int, read func(*shard.State)) error {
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

// lockNext is lockPage for v.next.
func (v *view) lockNext(g *raftfsm.Replica, seq uint64, limit int, read func(*shard.State)) error {
	return v.lockPage(g, max(seq, v.scanned), limit, read)
}

// next is like v.after, for a reader whose seq never decreases. It skips the stretch in which earlier calls found nothing in scope.
func (v *view) next(s *shard.State, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	had := len(buf)
	buf = v.after(s, max(seq, v.scanned), limit, buf)
	if len(buf) == had {
		v.scanned = max(v.scanned, s.FeedEnd())
	}
	return buf
}

// after appends to buf up to limit changes in scope that follow seq.
func (v *view) after(s *shard.State, seq uint64, limit int, buf []inventory.FeedEntry) []inventory.FeedEntry {
	v.addEvents(s)
	return s.FeedWith(&v.past, v.events, seq, limit, buf)
}

func (v *view) addEvents(s *shard.State) {
	for no := len(v.events); no < s.Events() && v.scope.Limited(); no++ {
		v.events = append(v.events, v.scope.Reaches(s.Facts(uint32(no)).ID))
	}
}

// firstChange returns the first matching change after seq, or nil. It locks the replica for one page at a time.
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
