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

// This file lists bookings page by page. It walks the groups and their events in order, and scans a bounded number of records under
// each lock; walk.go has that loop. An order is what a shop has stored with a booking, such as names and an order number. A booking
// over several events has one part in each.
//
// An event that was evicted from memory must be loaded before its bookings can be read. A sieve avoids most such loads: it tells
// from an evicted event's index whether the event can have a match.

// BookingQuery is an engine.BookingQuery after validation.
type BookingQuery struct {
	// These fields are filters. A zero value matches every booking.
	EventID, HolderID string
	State             inventory.BookingState
	Order             boxoffice.OrderQuery
	Code              *publicid.Code // the short code that buyers read out
	SeatID            string         // requires EventID, and excludes Order and Code

	After string           // the cursor at which to continue; empty for the first page
	Limit int              // the size of the page
	Scope *access.Identity // the caller, who sees only the events that it may reach

	// List returns the strings that a cursor's checksum covers: the query, and the epoch of the event that the cursor points into.
	// A restore changes the epoch, and so invalidates cursors.
	List func(epoch string) []string
}

// Bookings returns one page of bookings. It calls read for each record that it finds, which may be one event's part of a multi-event
// booking: see WholeBooking. A search by order or by code finds a multi-event booking at its first event, even if the query names a later
// one. So read may get a booking of another event, and must check whether it includes the query's event.
func Bookings[T any](ctx context.Context, c *catalog.Catalog, q BookingQuery, read Read[T]) (out Page[T], err error) {
	// Decide which events to walk, and where to resume.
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

	// Scan and read until the page is full and one more booking shows that there is a next page.
	w.sieve = boxoffice.NewSieve(q.HolderID, &w.Order, q.Scope.Reaches)
	defer w.sieve.Close()
	p := page[T]{read: read, room: paging.Room{Limit: q.Limit}, items: []T{}}
	fillPage := func(g *raftfsm.Group) (more bool, _ error) {
		if err := w.scan(ctx, g, q.Limit+1-len(p.items)); err != nil {
			return false, err
		}
		p.items = slices.Grow(p.items, len(w.found))
		for _, at := range w.found {
			event, err := c.ByNumber(ctx, at.group, at.event)
			if err == nil {
				// offer adds the booking to the page, or sets p.more if the page is already full.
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

	// The cursor names the page's last booking.
	event, err := c.ByNumber(ctx, p.last.group, p.last.event)
	if err != nil {
		return out, err
	}
	return Page[T]{Items: p.items, Next: p.last.cursor(q.List(event.Epoch)), Incomplete: w.partial}, nil
}

// bookingWalk scans for bookings. The embedded walk provides the position (at), the event to which the walk is limited, if any
// (onlyEvent), and the flag partial, which says that a halted Raft group was left out.
type bookingWalk struct {
	walk
	BookingQuery
	sieve *boxoffice.Sieve // decides which evicted events can have a match, and loads them
	found []position       // the matches of the last scan
	want  int              // how many a scan should find
}

// scan sets found to the next bookings of a group, and advances past them.
func (w *bookingWalk) scan(ctx context.Context, g *raftfsm.Group, want int) error {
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

// scanBookings scans up to ScanAtOnce bookings. Visiting an event also uses one unit of that budget, since most events may have no
// matching booking.
func (w *bookingWalk) scanBookings(o *boxoffice.Office) {
	s := o.Seats()
	w.narrow(func() lookup.Search { return w.search(o) })
	for budget := ScanAtOnce; budget > 0 && len(w.found) < w.want; budget-- {
		if w.leaveGroup(s) {
			return // the group has no more events, and the position is now in the next group
		}
		if w.skipEvent(s) {
			continue // the event is out of the caller's scope, and the position is now past it
		}
		switch w.sieve.Test(o, w.at.event) {
		case boxoffice.Wait: // the event must be loaded outside the lock, which the next scan does first
			return
		case boxoffice.Skip: // the event has no match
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

// scanEvent continues the scan of the current event, and returns what is left of the budget.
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

// selects checks a booking that was found by its code or seat against the query's state, holder and event.
func (w *bookingWalk) selects(o *boxoffice.Office, at boxoffice.OrderAt) bool {
	ev := o.Seats().Event(at.Event)
	return w.HasHolderAndState(ev, at.Booking) && w.mayInclude(ev, at.Booking)
}

// HasHolderAndState reports whether a booking has the holder and the state that the query asks for, if it asks for any.
func (q *BookingQuery) HasHolderAndState(ev *inventory.Event, booking uint32) bool {
	scan := shard.BookingScan{Holder: q.HolderID, State: q.State}
	return scan.Selects(ev, booking)
}

// mayInclude reports whether a booking may include the query's event. A booking over several events (a bundle) always may, because one
// of its other parts can be in that event.
func (w *bookingWalk) mayInclude(ev *inventory.Event, booking uint32) bool {
	return w.EventID == "" || ev.ID() == w.EventID || ev.Booking(booking).Bundle != 0
}

// resume decodes the query's cursor. If this replica does not have its booking yet, resume waits until it has caught up.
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

	// The cursor's booking must exist.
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
