package records

import (
	"context"
	"errors"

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

// BookingQuery is an engine.BookingQuery after validation.
type BookingQuery struct {
	EventID, HolderID string
	State             inventory.BookingState // 0: any
	Order             boxoffice.OrderQuery   // zero: any
	Code              *publicid.Code         // nil: any
	SeatID            string                 // empty: any; it requires EventID, and excludes Order and Code
	After             string
	Limit             int
	Scope             *access.Identity
	// List returns the strings that a cursor's checksum covers: the query, and the epoch of the event that the cursor points into.
	// A restore changes the epoch, and so invalidates cursors.
	List func(epoch string) []string
}

// bookingWalk scans for bookings.
type bookingWalk struct {
	walk
	BookingQuery
	sieve  *boxoffice.Sieve // decides which evicted events can have a match, and loads them
	found  []position       // the matches of the last scan
	want   int              // how many a scan should find
	orders int              // how many orders the last scan was allowed to check
}

// Bookings returns one page of bookings. It calls read for each record that it finds, which may be one event's part of a
// multi-event booking: see WholeBooking. In a search by order or by code, read also gets bookings of other events than the query's,
// since their later parts may be in that event.
func Bookings[T any](ctx context.Context, c *catalog.Catalog, q BookingQuery, read Read[T]) (out Page[T], err error) {
	// Decide which events to walk, and where to resume.
	w := bookingWalk{BookingQuery: q}
	w.walk, err = newWalk(ctx, c, q.Scope, q.EventID)
	if err == nil && (!q.Order.IsZero() || q.Code != nil) {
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
	if err := w.run(ctx, func(g *raftfsm.Group) (bool, error) {
		if err := w.scan(ctx, g, q.Limit+1-len(p.items)); err != nil {
			return false, err
		}
		for _, at := range w.found {
			ref, err := c.ByNumber(ctx, at.group, at.event)
			if err == nil {
				err = p.offer(at, Ref{ref, at.number})
			}
			if err = replicas.SkipHalted(err, &w.partial); err != nil || p.more {
				return false, err
			}
		}
		return true, nil
	}); err != nil || !p.more {
		return Page[T]{p.items, "", w.partial}, err
	}

	// The cursor names the page's last booking.
	ref, err := c.ByNumber(ctx, p.last.group, p.last.event)
	if err != nil {
		return out, err
	}
	return Page[T]{p.items, p.last.cursor(q.List(ref.Epoch)), w.partial}, nil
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

// scanBookings scans up to ScanAtOnce bookings. Each event counts as one more, since most may have no matching booking.
func (w *bookingWalk) scanBookings(o *boxoffice.Office) {
	s := o.Seats()
	for budget := ScanAtOnce; budget > 0 && len(w.found) < w.want && !w.leaveGroup(s); budget-- {
		if w.skipEvent(s) {
			continue
		}
		switch w.sieve.Test(o, w.at.event) {
		case boxoffice.Wait:
			return
		case boxoffice.Skip:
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

// scanOrders scans up to ScanAtOnce orders. It starts small and doubles, because matches beyond the page are wasted work.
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

// selects reports whether a booking that a search has found has the query's state and holder, and can be of its event.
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
	ref, err := w.catalog.Owner(ctx, at.group, at.event, at.group != 0, input.ErrCursor)
	if err != nil {
		return at, err
	}
	if _, valid := parseCursor(w.After, w.List(ref.Epoch)); !valid || w.onlyEvent != nil && ref.ID != w.onlyEvent.ID {
		return at, input.ErrCursor
	}
	if !w.Scope.Reaches(ref.ID) {
		return at, nil // earlier releases gave out such cursors
	}

	// The cursor's booking must exist.
	err = txn.Read(ctx, ref, func(v txn.View) error {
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
