package records

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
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
	w.Order.Reaches = q.Scope.Reaches
	w.sieve = boxoffice.NewSieve(q.HolderID, &w.Order)
	defer w.sieve.Close()
	p := page[T]{read: read, limit: q.Limit, items: []T{}}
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
	sieve  *boxoffice.Sieve // decides which evicted events can have a match, and loads them
	found  []position       // the matches of the last scan
	want   int              // how many a scan should find
	orders int              // how many orders the last scan was allowed to check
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
	case w.Order.IsZero():
		return g.ViewOffice(w.scanBookings)
	}
	return g.ViewOffice(w.scanOrders)
}

// scanBookings scans up to ScanAtOnce bookings. Visiting an event also uses one unit of that budget, since most events may have no
// matching booking.
func (w *bookingWalk) scanBookings(o *boxoffice.Office) {
	s := o.Seats()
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
			w.at.event++
			w.at.number = 0
			continue
		}

		// Scan the event. ScanBookings updates After to where it has stopped, and Look to the budget that is left.
		scan := shard.BookingScan{
			Event: w.at.event, After: w.at.number, Holder: w.HolderID, State: w.State, Parts: w.onlyEvent != nil,
			Look: budget, Most: w.want - len(w.found),
		}
		w.buf = s.ScanBookings(&scan, w.buf[:0])
		for _, n := range w.buf {
			w.found = append(w.found, position{w.at.group, w.at.event, n})
		}
		budget = scan.Look
		w.at.number = scan.After
		if scan.After >= s.Event(w.at.event).Bookings() {
			w.at.event++
			w.at.number = 0
		}
	}
}

// scanOrders scans up to ScanAtOnce orders. Its budget starts small and doubles with each call, because matches beyond the page are
// wasted work.
func (w *bookingWalk) scanOrders(o *boxoffice.Office) {
	w.orders = min(max(2*w.orders, w.want), ScanAtOnce)
	w.Order.After = boxoffice.OrderAt{Event: w.at.event, Booking: w.at.number}
	w.Order.Budget = w.orders
	w.Order.Done = false
	for _, at := range o.FindOrders(&w.Order, w.sieve, nil) {
		if w.selects(o, at) {
			w.found = append(w.found, position{w.at.group, at.Event, at.Booking})
		}
	}
	w.at.event, w.at.number = w.Order.After.Event, w.Order.After.Booking
	if w.Order.Done {
		w.at = position{group: w.at.group + 1}
	}
}

// selects checks a booking that a search has found against the query's state, holder and event. A booking over several events (a bundle)
// always passes the check of the event, because one of its other parts may be in the query's event.
func (w *bookingWalk) selects(o *boxoffice.Office, at boxoffice.OrderAt) bool {
	ev := o.Seats().Event(at.Event)
	if w.State != 0 && ev.Booking(at.Booking).State != w.State {
		return false
	}
	if w.HolderID != "" && string(ev.BookingHolder(at.Booking)) != w.HolderID {
		return false
	}
	return w.EventID == "" || ev.ID() == w.EventID || ev.Booking(at.Booking).Bundle != 0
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
