package bookings

import (
	"cmp"
	"container/heap"
	"context"
	"fmt"
	"math"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// This file finds bookings as a box office looks for them: by one text that may be a part of a name, an e-mail address, a
// code, a ticket or a seat, and newest first. [Search] makes a page from what the text names exactly (search_exact.go), and then
// from a scan of the orders (search_scan.go).
//
// The scan reads the bookings that a group's index cannot exclude. It holds the group's lock only to copy a few of them.
//
// Each booking has a rank, and a page holds the highest ranks below its cursor. A booking is located by its Raft group, its event's
// number in that group, and its own number in that event. A group that has halted is left out, and the page is then marked as
// incomplete.

// Query is a search. The fields Order, Code and SeatID of its BookingQuery are ignored.
type Query struct {
	records.BookingQuery
	Text string // empty: all bookings
	Owed bool   // leave out bookings that cannot owe anything. The caller checks the others
	Scan *Scan  // carries the search over to the next page; may be nil
}

// searcher is the state of a search. A Scan keeps it between pages.
type searcher struct {
	Query
	catalog   *catalog.Catalog
	onlyEvent *catalog.Event    // nil: all events in scope
	words     words             // the words of Text
	exact     map[location]rank // the exact matches, by the location of the booking's first record
	sources   sources           // the events that are left to scan
	buf       []searchCandidate // reused for each batch of the scan
	partial   bool              // a halted group was left out
}

// Search returns one page of bookings. read converts a booking to an item. It may be given one part of a multi-event booking, and must
// check the query's event, state and scope.
func Search[T any](ctx context.Context, c *catalog.Catalog, secrets *access.Access, q Query, read records.Read[T]) (page records.Page[T], err error) {
	list := append(q.List(""), "newest", q.Text) // identifies the query in its cursors
	after, err := parseCursor(q.After, list)
	if err != nil {
		return page, err
	}

	// Continue the previous page's search, or begin a new one.
	q.Scan = cmp.Or(q.Scan, new(Scan))
	s := q.Scan.resume(&q)
	if s == nil {
		s = &searcher{Query: q, catalog: c, words: wordsOf(q.Text), exact: map[location]rank{}}
		if err := s.prepare(ctx, secrets); err != nil {
			return page, err
		}
	}

	// Read results in growing batches, since read may reject some, until there is one more than fits on the page.
	page.Items = []T{}
	room := paging.Room{Limit: q.Limit}
	last := after // the rank of the last item shown, so that a cursor reveals no hidden booking
	for want := q.Limit + 1; ; want = min(4*want, records.ScanAtOnce) {
		found, err := s.highest(ctx, after, want)
		if err != nil {
			return page, err
		}
		for _, result := range found {
			after = result // the next batch continues below it
			item, ok, err := readAt(ctx, c, after.location, read)
			switch err = replicas.SkipHalted(err, &s.partial); {
			case err != nil:
				return page, err
			case !ok: // read has rejected the booking
			case room.Full(): // this result belongs to the next page
				page.Next = last.cursor(list)
				page.Incomplete = s.partial
				*q.Scan = Scan{searcher: s, next: page.Next}
				return page, nil
			default:
				page.Items = append(page.Items, item)
				room.Add(&page.Items[len(page.Items)-1])
				last = after
			}
		}
		page.Incomplete = s.partial
		if len(found) < want {
			return page, nil
		}
	}
}

// Scan keeps the state of a search from one page to the next, so that a caller who reads many pages need not prepare it again.
type Scan struct {
	searcher any    // *searcher, hidden to keep builds fast: see engine/instance.go
	next     string // the cursor from which the searcher can continue
}

// resume returns the searcher of the previous page if q continues that page, and otherwise nil. It empties the Scan in both cases. An
// equal cursor implies an equal query, except for the caller's scope, which is therefore compared too.
func (k *Scan) resume(q *Query) *searcher {
	was := *k
	s, _ := was.searcher.(*searcher)
	*k = Scan{}
	if s == nil || was.next != q.After || s.Scope != q.Scope {
		return nil
	}
	return s
}

// readAt converts the booking at a location to an item. ok is false if read rejects the booking, or if it no longer exists.
func readAt[T any](ctx context.Context, c *catalog.Catalog, at location, read records.Read[T]) (item T, ok bool, err error) {
	ref, err := c.ByNumber(ctx, at.group, at.event)
	if err == nil {
		item, ok, err = read(records.Ref{Event: ref, Number: at.number})
	}
	return item, ok && err == nil, ignoreUnknown(err)
}

// prepare finds the events to scan, and the exact matches.
func (s *searcher) prepare(ctx context.Context, secrets *access.Access) (err error) {
	switch {
	case s.EventID == "":
		s.partial, err = s.catalog.Replicas.EachRunningGroup(ctx, s.addSources)
		heap.Init(&s.sources)
	case !s.Scope.Reaches(s.EventID):
		err = fmt.Errorf("%w: %s", shard.ErrUnknownEvent, s.EventID)
	default:
		s.onlyEvent, err = s.catalog.Visible(ctx, s.EventID)
		if err == nil {
			s.sources = sources{sourceOf(s.onlyEvent.Group, s.onlyEvent.No, math.MaxInt64)}
			err = s.catalog.Replicas.AwaitFreshness(ctx, s.onlyEvent.Group)
		}
	}
	if err != nil || s.Text == "" {
		return err
	}
	return s.findExact(ctx, secrets)
}
