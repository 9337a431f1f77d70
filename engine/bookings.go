package engine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// BookingQuery selects bookings. All that is set must match, and something besides Status must be set. What a shop has stored
// with a booking is found whatever its letter case and blanks.
type BookingQuery struct {
	EventID  string
	HolderID string
	Status   BookingStatus // empty: any

	OrderReference string
	Email          string
	Name           string // some words of one of the names
	Metadata       string // KEY:VALUE of a field

	After string // BookingPage.Next of the previous page of the same query
	Limit int    // 1…1000; 0 means 100
}

// BookingPage is one page of bookings, by event, oldest first.
type BookingPage struct {
	Items []Booking `json:"items"`
	Next  string    `json:"next,omitempty"` // empty on the last page
}

// Bookings lists the bookings of an event, of a holder, or of a holder for one event. A booking over
// several events is in the list of each event, and once in a holder's list; it always has all its items.
// The pages together contain every booking that existed when the first page was read, none twice, and some
// newer ones.
//
// There is no index by holder: a holder's list over all events scans every booking. Errors:
// ErrUnknownEvent, *InvalidError, those of reads.
func (e *Engine) Bookings(ctx context.Context, q BookingQuery) (BookingPage, error) {
	if err := e.check(ctx); err != nil {
		return BookingPage{}, err
	}
	if err := q.check(); err != nil {
		return BookingPage{}, err
	}
	if err := e.Ready(); err != nil {
		return BookingPage{}, err
	}
	order, err := q.orderQuery()
	if err != nil {
		return BookingPage{}, err
	}
	w := bookingWalk{e: e, q: &q, order: order, most: q.Limit + 1, last: e.replicas.Groups() - 1}
	if err := w.begin(ctx); err != nil {
		return BookingPage{}, err
	}
	for w.at.group <= w.last && len(w.found) < w.most {
		if err := w.walkGroup(ctx); err != nil {
			return BookingPage{}, err
		}
	}
	return w.page(ctx)
}

func (q *BookingQuery) check() (err error) {
	if q.Limit == 0 {
		q.Limit = defaultPage
	}
	switch {
	case q.Limit < 1 || q.Limit > maxPage:
		return &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	case q.EventID == "" && q.HolderID == "" && q.OrderReference == "" && q.Email == "" && q.Name == "" && q.Metadata == "":
		return &InvalidError{"event_id", "is missing, and so are holder_id, order_reference, email, name and metadata: one of them is needed"}
	case q.Status != "" && q.Status != BookingBooked && q.Status != BookingCancelled:
		return &InvalidError{"status", fmt.Sprintf("%q is not %s or %s", q.Status, BookingBooked, BookingCancelled)}
	case q.HolderID != "":
		q.HolderID, err = CanonicalHolderID(q.HolderID)
	}
	return err
}

func (q *BookingQuery) state() inventory.BookingState {
	switch q.Status {
	case BookingBooked:
		return inventory.BookingBooked
	case BookingCancelled:
		return inventory.BookingCancelled
	}
	return 0
}

// bookingAt is a booking's position. The walk goes through positions in ascending order.
type bookingAt struct {
	group         int
	event, number uint32
}

// scanAtOnce is how many bookings are scanned under one lock of a group's state, for about 100 µs.
const scanAtOnce = 4096

// bookingWalk scans for the bookings of one page.
type bookingWalk struct {
	e     *Engine
	q     *BookingQuery
	order boxoffice.OrderQuery // zero: nothing is asked of orders
	only  *eventRef            // the query's event; nil: all events
	last  int                  // the last group to scan
	at    bookingAt            // the last position that was scanned
	most  int
	found []bookingAt
	buf   []uint32
}

// begin sets the position where the scan starts.
func (w *bookingWalk) begin(ctx context.Context) error {
	w.at.group = 1
	if w.q.EventID != "" {
		ref, err := w.e.catalogue.event(ctx, w.q.EventID)
		if err != nil {
			return err
		}
		if w.only = ref; w.order.IsZero() { // an order may be that of a booking that begins with another event
			w.last, w.at = ref.group, bookingAt{group: ref.group, event: ref.no}
		}
	}
	if w.q.After == "" {
		return nil
	}
	at, err := w.open(ctx, w.q.After)
	if err != nil {
		return err
	}
	w.at = at
	return nil
}

// walkGroup scans the rest of a group, until the page is full.
func (w *bookingWalk) walkGroup(ctx context.Context) error {
	group := w.at.group
	if err := w.e.replicas.AwaitFreshness(ctx, group); err != nil {
		return err
	}
	for w.at.group == group && len(w.found) < w.most {
		if err := ctx.Err(); err != nil {
			return err
		}
		var err error
		if g := w.e.replicas.Reader(group); w.order.IsZero() {
			err = g.View(w.scan)
		} else {
			err = g.ViewOffice(w.find)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// scan scans up to scanAtOnce bookings. An event counts as one, since most events may have no matching
// booking.
func (w *bookingWalk) scan(s *shard.State) {
	for look := scanAtOnce; look > 0 && len(w.found) < w.most; look-- {
		ev := s.Event(w.at.event)
		if ev == nil || w.only != nil && w.at.event != w.only.no {
			w.at = bookingAt{group: w.at.group + 1}
			return
		}
		scan := shard.BookingScan{
			Event: w.at.event, After: w.at.number, Holder: w.q.HolderID, State: w.q.state(), Parts: w.only != nil,
			Look: look, Most: w.most - len(w.found),
		}
		w.buf = s.ScanBookings(&scan, w.buf[:0])
		for _, n := range w.buf {
			w.found = append(w.found, bookingAt{w.at.group, w.at.event, n})
		}
		look, w.at.number = scan.Look, scan.After
		if scan.After >= ev.Bookings() {
			w.at.event, w.at.number = w.at.event+1, 0
		}
	}
}

// find looks at up to scanAtOnce orders.
func (w *bookingWalk) find(o *boxoffice.Office) {
	w.order.After, w.order.Budget, w.order.Done = boxoffice.OrderAt{Event: w.at.event, Booking: w.at.number}, scanAtOnce, false
	for _, at := range o.FindOrders(&w.order, nil) {
		ev := o.Seats().Event(at.Event)
		if st := w.q.state(); st != 0 && ev.Booking(at.Booking).State != st || w.q.HolderID != "" && string(ev.BookingHolder(at.Booking)) != w.q.HolderID {
			continue
		}
		w.found = append(w.found, bookingAt{w.at.group, at.Event, at.Booking})
		if len(w.found) == w.most {
			return
		}
	}
	if w.at.event, w.at.number = w.order.After.Event, w.order.After.Booking; w.order.Done {
		w.at = bookingAt{group: w.at.group + 1}
	}
}

// isOf reports whether a booking has seats of the query's event, if that names one.
func (w *bookingWalk) isOf(b *Booking) bool {
	return w.only == nil || b.EventID == w.only.id || slices.ContainsFunc(b.Items, func(it HoldItem) bool { return it.EventID == w.only.id })
}

// page reads the bookings that were found.
func (w *bookingWalk) page(ctx context.Context) (BookingPage, error) {
	page := BookingPage{Items: []Booking{}}
	for i, at := range w.found {
		if i == w.q.Limit {
			break
		}
		ref, err := w.e.catalogue.eventByNumber(ctx, at.group, at.event)
		if err != nil {
			return BookingPage{}, err
		}
		switch b, err := w.e.bookingWith(ctx, ref, at.number); {
		case errors.Is(err, ErrUnknownBooking): // the first event's group has lost it, or does not know it yet
		case err != nil:
			return BookingPage{}, err
		case (w.q.Status == "" || b.Status == w.q.Status) && w.isOf(&b): // it may have been cancelled since the scan
			page.Items = append(page.Items, b)
		}
		if len(w.found) > w.q.Limit && i == w.q.Limit-1 {
			page.Next = w.seal(ref, at)
		}
	}
	return page, nil
}

// seal encodes a position as BookingPage.Next. It is valid for the same query, until the data is restored
// from a backup.
func (w *bookingWalk) seal(ref *eventRef, at bookingAt) string {
	b := binary.BigEndian.AppendUint32([]byte{byte(at.group)}, at.event)
	return publicid.SealPosition(binary.BigEndian.AppendUint32(b, at.number), w.scope(ref)...)
}

func (w *bookingWalk) scope(ref *eventRef) []string {
	list := []string{"bookings", w.q.EventID, w.q.HolderID, string(w.q.Status), ref.epoch}
	if !w.order.IsZero() {
		list = append(list, w.q.OrderReference, w.q.Email, w.q.Name, w.q.Metadata)
	}
	return list
}

// open decodes a position. If this replica does not have the booking yet, open waits until it has caught
// up.
func (w *bookingWalk) open(ctx context.Context, text string) (at bookingAt, err error) {
	wrong := &InvalidError{"after", "is not a value of next from this list"}
	// The checksum includes the event's epoch, so the event has to be found before it can be checked.
	b, _ := publicid.OpenPosition(text)
	if len(b) != 9 {
		return at, wrong
	}
	at = bookingAt{int(b[0]), binary.BigEndian.Uint32(b[1:]), binary.BigEndian.Uint32(b[5:])}
	ref, err := w.e.catalogue.eventByNumber(ctx, at.group, at.event)
	if errors.Is(err, ErrUnknownEvent) {
		return at, wrong
	}
	if err != nil {
		return at, err
	}
	if _, ok := publicid.OpenPosition(text, w.scope(ref)...); !ok || w.only != nil && ref.id != w.only.id && w.order.IsZero() {
		return at, wrong
	}
	err = w.e.replicas.RetryAfterCatchUp(ctx, at.group, func() error {
		known := false
		if err := w.e.replicas.Reader(at.group).View(func(s *shard.State) { _, known = s.Event(at.event).BookingInfo(at.number) }); err != nil {
			return err
		}
		if !known {
			return ErrUnknownBooking
		}
		return nil
	})
	if errors.Is(err, ErrUnknownBooking) {
		return at, wrong
	}
	return at, err
}
