package records

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/lookup"
)

// BookingQuery is an engine.BookingQuery after validation.
type BookingQuery struct {
	// A filter's zero value matches every booking.
	EventID, HolderID string
	State             inventory.BookingState
	Order             boxoffice.OrderQuery
	Code              *publicid.Code
	SeatID            string // requires EventID, and excludes Order and Code

	After string // the cursor; empty for the first page
	Limit int
	Scope *access.Identity

	// List returns what a cursor's checksum covers: the query, and the epoch of the cursor's event, so that a restore invalidates
	// cursors.
	List func(epoch string) []string
}

// Bookings returns one page of bookings. The records that read gets may be parts: see WholeBooking. A search by order or by code
// finds a bundle at its first event, even if the query names a later one, so read must check whether the booking includes the
// query's event.
func Bookings[T any](ctx context.Context, c *catalog.Catalog, q BookingQuery, read Read[T]) (out Page[T], err error) {
	w := bookingWalk{BookingQuery: q}
	w.walk, err = newWalk(ctx, c, q.Scope, q.EventID)
	isSearch := !q.Order.IsZero() || q.Code != nil
	if err == nil && isSearch { // a search walks all events, once the query's event has proved to be visible
		w.walk, err = newWalk(ctx, c, q.Scope, "")
	}
	if err == nil && q.After != "" {
		w.at, err = w.resume(ctx)
	}
	if err != nil {
		return out, err
	}

	// One booking beyond a full page shows that there is a next page.
	w.sieve = boxoffice.NewSieve(q.HolderID, &w.Order, q.Scope.Reaches)
	defer w.sieve.Close()
	p := page[T]{read: read, room: paging.Room{Limit: q.Limit}, items: []T{}}
	fillPage := func(g *raftfsm.Replica) (more bool, _ error) {
		if err := w.scan(ctx, g, q.Limit+1-len(p.items)); err != nil {
			return false, err
		}
		p.items = slices.Grow(p.items, len(w.found))
		for _, at := range w.found {
			event, err := c.ByNumber(ctx, at.group, at.event)
			if err == nil {
				err = p.offer(at, Ref{event, at.number})
			}
			if err = replicas.SkipHalted(err, &w.partial); err != nil || p.more {
				return false, err
			}
		}
		return true, nil
	}
	if err := w.run(ctx, fillPage); err != nil || !p.more {
		return Page[T]{Items: p.items, Incomplete: w.partial}, err
	}

	event, err := c.ByNumber(ctx, p.last.group, p.last.event)
	if err != nil {
		return out, err
	}
	return Page[T]{Items: p.items, Next: p.last.cursor(q.List(event.Epoch)), Incomplete: w.partial}, nil
}

type bookingWalk struct {
	walk
	BookingQuery
	sieve *boxoffice.Sieve // tells from an evicted event's index whether it can have a match, which avoids most loads
	found []position
	want  int
}

// scan sets found to the next bookings of a group, and advances past them.
func (w *bookingWalk) scan(ctx context.Context, g *raftfsm.Replica, want int) error {
	w.sieve.Load()
	w.found = w.found[:0]
	w.want = want
	switch {
	case w.SeatID != "":
		return w.scanSeat(ctx)
	case w.Code != nil:
		return w.scanCode(ctx, g)
	}
	return g.LookUp(w.scanBookings)
}

// scanBookings scans up to ScanAtOnce bookings. Each event counts as one too, since most may have no matching booking.
func (w *bookingWalk) scanBookings(o *boxoffice.Office) {
	s := o.Seats()
	w.narrow(func() lookup.Search { return w.search(o) })
	for budget := ScanAtOnce; budget > 0 && len(w.found) < w.want; budget-- {
		if w.leaveGroup(s) {
			return
		}
		if w.skipEvent(s) {
			continue
		}
		switch w.sieve.Test(o, w.at.event) {
		case boxoffice.Wait: // the event must be loaded outside the lock, which the next scan does first
			return
		case boxoffice.Skip:
			w.leaveEvent()
		case boxoffice.Visit:
			budget = w.scanEvent(o, budget)
		}
	}
}

// search returns the search that selects the fewest records for the query.
func (w *bookingWalk) search(o *boxoffice.Office) lookup.Search {
	if w.Order.IsZero() {
		return o.Seats().SearchBookings(w.HolderID)
	}
	return o.SearchOrders(&w.Order)
}

// scanEvent returns what is left of the budget.
func (w *bookingWalk) scanEvent(o *boxoffice.Office, budget int) (left int) {
	scan := shard.BookingScan{
		Event: w.at.event, After: w.at.number, Holder: w.HolderID, State: w.State, Parts: w.onlyEvent != nil,
		Look: budget, Most: w.want - len(w.found),
	}
	ev := o.Seats().Event(w.at.event)
	if w.Order.IsZero() {
		w.buf = o.Seats().ScanBookings(&scan, w.buf[:0])
	} else {
		w.buf = o.FindOrders(&w.Order, &scan, w.buf[:0])
	}
	for _, n := range w.buf {
		if w.mayInclude(ev, n) {
			w.found = append(w.found, position{w.at.group, w.at.event, n})
		}
	}
	w.at.number = scan.After
	if scan.After >= ev.Bookings() {
		w.leaveEvent()
	}
	return scan.Look
}

func (w *bookingWalk) selects(o *boxoffice.Office, at boxoffice.OrderAt) bool {
	ev := o.Seats().Event(at.Event)
	return w.HasHolderAndState(ev, at.Booking) && w.mayInclude(ev, at.Booking)
}

func (q *BookingQuery) HasHolderAndState(ev *inventory.Event, booking uint32) bool {
	scan := shard.BookingScan{Holder: q.HolderID, State: q.State}
	return scan.Selects(ev, booking)
}

// mayInclude reports whether a booking may include the query's event. A bundle always may, through another of its parts.
func (w *bookingWalk) mayInclude(ev *inventory.Event, booking uint32) bool {
	return w.EventID == "" || ev.ID() == w.EventID || ev.Booking(booking).Bundle != 0
}

// resume decodes the query's cursor, and catches up if this replica lacks its booking.
func (w *bookingWalk) resume(ctx context.Context) (position, error) {
	// The checksum includes the event's epoch, so the event must be found before the cursor can be checked.
	at, _ := parseCursor(w.After, nil)
	isWellFormed := at.group != 0 // groups of events are numbered from 1
	event, err := w.catalog.Owner(ctx, at.group, at.event, isWellFormed, input.ErrCursor)
	if err != nil {
		return at, err
	}
	_, checksumFits := parseCursor(w.After, w.List(event.Epoch))
	isOfOtherEvent := w.onlyEvent != nil && event.ID != w.onlyEvent.ID
	if !checksumFits || isOfOtherEvent {
		return at, input.ErrCursor
	}
	if !w.Scope.Reaches(event.ID) {
		return at, nil // earlier releases gave out cursors into events that the caller may not see
	}

	err = txn.Read(ctx, event, func(v txn.View) error {
		if _, known := v.Inventory().BookingInfo(at.number); !known {
			return inventory.ErrUnknownBooking
		}
		return nil
	})
	switch {
	case !errors.Is(err, inventory.ErrUnknownBooking):
		return at, err
	case w.Scope != nil && w.Scope.Role == access.Buyer:
		return at, nil // anybody can make a cursor, and an error would tell how many bookings others have
	}
	return at, input.ErrCursor
}
