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

// A search takes one text, which may be a part of a name, an e-mail address, a code, a ticket or a seat. Exact matches come
// first, and then a scan of the orders, newest first. Each booking has a rank, and a page holds the highest ranks below its
// cursor. A halted group is left out, and the page is then marked as incomplete.

// Query is a search. The fields Order, Code and SeatID of its BookingQuery are ignored.
type Query struct {
	records.BookingQuery
	Text string // empty: all bookings
	Owed bool   // leave out bookings that cannot owe anything. The caller checks the others
	Scan *Scan  // carries the search over to the next page; may be nil
}

type searcher struct {
	Query
	catalog   *catalog.Catalog
	onlyEvent *catalog.Event // nil: all events in scope
	words     words
	exact     map[location]rank // the exact matches, by the location of the booking's first record
	sources   sources           // the events that are left to scan
	buf       []searchCandidate
	partial   bool // a halted group was left out
}

// Search returns one page of bookings. read converts a booking to an item. It may be given one part of a multi-event booking, and must
// check the query's event, state and scope.
func Search[T any](ctx context.Context, c *catalog.Catalog, secrets *access.Access, q Query, read records.Read[T]) (page records.Page[T], err error) {
	list := append(q.List(""), "newest", q.Text) // identifies the query in its cursors
	after, err := parseCursor(q.After, list)
	if err != nil {
		return page, err
	}

	q.Scan = cmp.Or(q.Scan, new(Scan))
	s := q.Scan.resume(&q)
	if s == nil {
		s = &searcher{Query: q, catalog: c, words: wordsOf(q.Text), exact: map[location]rank{}}
		if err := s.prepare(ctx, secrets); err != nil {
			return page, err
		}
	}

	// The batches grow, since read may reject some results.
	page.Items = []T{}
	room := paging.Room{Limit: q.Limit}
	last := after // the rank of the last item shown, so that a cursor reveals no hidden booking
	for want := q.Limit + 1; ; want = min(4*want, records.ScanAtOnce) {
		found, err := s.highest(ctx, after, want)
		if err != nil {
			return page, err
		}
		for _, result := range found {
			after = result
			item, ok, err := readAt(ctx, c, after.location, read)
			switch err = replicas.SkipHalted(err, &s.partial); {
			case err != nil:
				return page, err
			case !ok:
			case room.Full():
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

// Scan keeps the state of a search between pages, so that it need not be prepared again.
type Scan struct {
	searcher any    // *searcher, hidden to keep builds fast: see engine/instance.go
	next     string // the cursor from which the searcher can continue
}

// resume empties the Scan, and returns its searcher if q continues the previous page. An equal cursor implies an equal query,
// except for the caller's scope.
func (k *Scan) resume(q *Query) *searcher {
	was := *k
	s, _ := was.searcher.(*searcher)
	*k = Scan{}
	if s == nil || was.next != q.After || s.Scope != q.Scope {
		return nil
	}
	return s
}

// readAt reports false if read rejects the booking, or if it no longer exists.
func readAt[T any](ctx context.Context, c *catalog.Catalog, at location, read records.Read[T]) (item T, ok bool, err error) {
	ref, err := c.ByNumber(ctx, at.group, at.event)
	if err == nil {
		item, ok, err = read(records.Ref{Event: ref, Number: at.number})
	}
	return item, ok && err == nil, ignoreUnknown(err)
}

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
