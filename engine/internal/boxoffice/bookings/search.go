package bookings

import (
	"cmp"
	"container/heap"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// This file finds bookings as a box office looks for them: by one text that may be a part of a name, an e-mail address, a
// code, a ticket or a seat, and newest first. [Search] makes a page from what the text names exactly (search_exact.go), and then
// from a scan of the orders (search_scan.go).
//
// The scan has no index, so a sale costs nothing more for it. It holds a group's lock only to copy a few records.

// Query is a search. The fields Order, Code and SeatID of its BookingQuery are ignored.
type Query struct {
	records.BookingQuery
	Text string // empty: all bookings
	Owed bool   // leave out bookings that cannot owe anything. The caller checks the others
	Scan *Scan  // may be nil
}

// Scan keeps a search from one page to the next.
type Scan struct {
	searcher any    // *searcher, hidden to keep builds fast: see engine/instance.go
	next     string // the cursor from which the searcher can continue
}

// resume returns the searcher of the previous page if q continues it, or nil. An equal cursor implies an equal query, except for
// the scope, which is therefore compared too.
func (k *Scan) resume(q *Query) *searcher {
	was := *k
	s, _ := was.searcher.(*searcher)
	*k = Scan{}
	if s == nil || was.next != q.After || s.Scope != q.Scope {
		return nil
	}
	return s
}

// location is where a booking is stored.
type location struct {
	group         int
	event, number uint32
}

func locationOf(r records.Ref) location { return location{r.Event.Group, r.Event.No, r.Number} }

// rank is the position of a booking in the results, which are in descending order.
type rank struct {
	exact uint8 // 1 if the text names the booking
	at    int64 // the time of the booking; see sortTime
	location
}

// aboveAll is the rank at which the first page starts.
var aboveAll = rank{exact: 2}

func (a rank) compare(b rank) int {
	return cmp.Or(cmp.Compare(a.exact, b.exact), cmp.Compare(a.at, b.at), cmp.Compare(a.group, b.group), cmp.Compare(a.event, b.event), cmp.Compare(a.number, b.number))
}

// cursor encodes the rank as an opaque cursor. list identifies the query, so that the cursor is valid for no other query.
func (a rank) cursor(list []string) string {
	b := binary.BigEndian.AppendUint64([]byte{a.exact, byte(a.group)}, uint64(a.at))
	return publicid.SealPosition(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, a.event), a.number), list...)
}

func parseCursor(text string, list []string) (rank, error) {
	if text == "" {
		return aboveAll, nil
	}
	b, valid := publicid.OpenPosition(text, list...)
	if !valid || len(b) != 18 {
		return aboveAll, input.ErrCursor
	}
	return rank{b[0], int64(binary.BigEndian.Uint64(b[2:])), location{int(b[1]), binary.BigEndian.Uint32(b[10:]), binary.BigEndian.Uint32(b[14:])}}, nil
}

// lateSales is how long after the end of its sale an event's bookings still sort by their own times, in milliseconds.
const lateSales = 24 * 60 * 60 * 1000

// maxSortTime returns the highest sortTime in an event. It is known without reading an archived event, so a list of the newest
// bookings can pass over those of the past.
func maxSortTime(event shard.EventFacts) int64 {
	if event.OffsaleAt == 0 {
		return math.MaxInt64
	}
	return event.OffsaleAt + lateSales
}

// sortTime returns the time by which a booking is sorted. Within an event it grows with the booking's number.
func sortTime(event shard.EventFacts, bookedAt int64) int64 { return min(bookedAt, maxSortTime(event)) }

// searcher is the state of a search. A Scan keeps it between pages.
type searcher struct {
	Query
	catalog   *catalog.Catalog
	onlyEvent *catalog.Event // nil: all events in scope
	words     words
	exact     map[location]rank // by the location of the whole booking
	sources   sources
	buf       []searchCandidate
	partial   bool // a halted group was left out
}

// Search returns one page of bookings. read converts a booking to an item. It may be given one part of a multi-event booking, and must
// check the query's event, state and scope.
func Search[T any](ctx context.Context, c *catalog.Catalog, secrets *access.Access, q Query, read records.Read[T]) (page records.Page[T], err error) {
	list := append(q.List(""), "newest", q.Text)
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
	last := after // the rank of the last item shown, so that a cursor reveals no hidden booking
	for want := q.Limit + 1; ; want = min(4*want, records.ScanAtOnce) {
		found, err := s.highest(ctx, after, want)
		if err != nil {
			return page, err
		}
		for _, after = range found {
			item, ok, err := readAt(ctx, c, after.location, read)
			switch err = replicas.SkipHalted(err, &s.partial); {
			case err != nil:
				return page, err
			case !ok:
			case len(page.Items) == q.Limit:
				page.Next = last.cursor(list)
				page.Incomplete = s.partial
				*q.Scan = Scan{s, page.Next}
				return page, nil
			default:
				page.Items = append(page.Items, item)
				last = after
			}
		}
		page.Incomplete = s.partial
		if len(found) < want {
			return page, nil
		}
	}
}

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

// topRanks collects the highest ranks that it is given.
type topRanks struct {
	want  int
	ranks []rank // descending, after trim
}

func (b *topRanks) trim() {
	slices.SortFunc(b.ranks, func(x, y rank) int { return y.compare(x) })
	b.ranks = b.ranks[:min(len(b.ranks), b.want)]
}

// excludes reports whether enough higher ranks have been collected that r cannot be among the results. Call trim first.
func (b *topRanks) excludes(r rank) bool {
	return len(b.ranks) >= b.want && r.compare(b.ranks[b.want-1]) < 0
}
