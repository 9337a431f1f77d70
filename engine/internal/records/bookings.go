package records

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// BookingQuery is an engine.BookingQuery after validation.
type BookingQuery struct {
	EventID, HolderID string
	State             inventory.BookingState // 0: any
	Order             boxoffice.OrderQuery   // zero: any
	After             string
	Limit             int
	// Scope returns what a cursor is bound to, given the epoch of the event that it points into. A restore changes the
	// epoch, and so invalidates cursors.
	Scope func(epoch string) []string
}

// bookingWalk scans for the bookings of one page, and one more.
type bookingWalk struct {
	walk
	BookingQuery
	found []position
}

// Bookings returns one page of bookings, and the cursor of the next one, or "". They may be parts: see WholeBooking. A
// search for orders also returns bookings of other events than the query's, since their later parts may be in that event.
func Bookings(ctx context.Context, c *catalog.Catalog, q BookingQuery) (page []Ref, next string, err error) {
	w := bookingWalk{BookingQuery: q}
	if w.walk, err = newWalk(ctx, c, q.EventID); err == nil && !q.Order.IsZero() {
		w.walk, err = newWalk(ctx, c, "")
	}
	if err == nil && q.After != "" {
		w.at, err = w.resume(ctx)
	}
	if err != nil {
		return nil, "", err
	}
	if err := w.run(ctx, w.step); err != nil {
		return nil, "", err
	}
	for _, at := range w.found[:min(len(w.found), q.Limit)] {
		ref, err := c.ByNumber(ctx, at.group, at.event)
		if err != nil {
			return nil, "", err
		}
		if page = append(page, Ref{ref, at.number}); len(page) == q.Limit && w.full() {
			next = at.cursor(q.Scope(ref.Epoch))
		}
	}
	return page, next, nil
}

func (w *bookingWalk) full() bool { return len(w.found) > w.Limit }

func (w *bookingWalk) step(g *raftfsm.Group) (more bool, err error) {
	if w.Order.IsZero() {
		err = g.View(w.scanBookings)
	} else {
		err = g.ViewOffice(w.scanOrders)
	}
	return !w.full(), err
}

// scanBookings scans up to ScanAtOnce bookings. Each event counts as one more, since most may have no matching booking.
func (w *bookingWalk) scanBookings(s *shard.State) {
	for budget := ScanAtOnce; budget > 0 && !w.full() && !w.leaveGroup(s); budget-- {
		scan := shard.BookingScan{
			Event: w.at.event, After: w.at.number, Holder: w.HolderID, State: w.State, Parts: w.only != nil,
			Look: budget, Most: w.Limit + 1 - len(w.found),
		}
		w.buf = s.ScanBookings(&scan, w.buf[:0])
		for _, n := range w.buf {
			w.found = append(w.found, position{w.at.group, w.at.event, n})
		}
		budget, w.at.number = scan.Look, scan.After
		if scan.After >= s.Event(w.at.event).Bookings() {
			w.at.event, w.at.number = w.at.event+1, 0
		}
	}
}

// scanOrders scans up to ScanAtOnce orders.
func (w *bookingWalk) scanOrders(o *boxoffice.Office) {
	w.Order.After, w.Order.Budget, w.Order.Done = boxoffice.OrderAt{Event: w.at.event, Booking: w.at.number}, ScanAtOnce, false
	for _, at := range o.FindOrders(&w.Order, nil) {
		ev := o.Seats().Event(at.Event)
		if w.State != 0 && ev.Booking(at.Booking).State != w.State || w.HolderID != "" && string(ev.BookingHolder(at.Booking)) != w.HolderID {
			continue
		}
		if w.found = append(w.found, position{w.at.group, at.Event, at.Booking}); w.full() {
			return
		}
	}
	if w.at.event, w.at.number = w.Order.After.Event, w.Order.After.Booking; w.Order.Done {
		w.at = position{group: w.at.group + 1}
	}
}

// resume decodes the query's cursor. If this replica does not have its booking yet, resume waits until it has caught up.
func (w *bookingWalk) resume(ctx context.Context) (position, error) {
	// The scope includes the event's epoch, so the event must be found before the cursor can be checked.
	at, _ := parseCursor(w.After, nil)
	ref, err := w.catalog.Owner(ctx, at.group, at.event, at.group != 0, input.ErrCursor)
	if err != nil {
		return at, err
	}
	if _, valid := parseCursor(w.After, w.Scope(ref.Epoch)); !valid || w.only != nil && ref.ID != w.only.ID {
		return at, input.ErrCursor
	}
	err = txn.Read(ctx, ref, func(v txn.View) error {
		if _, known := v.Inventory().BookingInfo(at.number); !known {
			return inventory.ErrUnknownBooking
		}
		return nil
	})
	if errors.Is(err, inventory.ErrUnknownBooking) {
		err = input.ErrCursor
	}
	return at, err
}
