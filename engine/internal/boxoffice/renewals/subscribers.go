// Package renewals holds last season's seats for its subscribers. A "campaign" is the stored request to renew one package, and
// each time that staff start it is a "round". A subscriber is "settled" once a round has nothing more to do for them.
package renewals

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// scanAtOnce bookings are read under one lock, in about a millisecond.
const scanAtOnce = 256

// Subscriber is one of last season's bookings.
type Subscriber struct {
	from    boxoffice.Subscription
	tickets [][]stay      // the places that each ticket has had, by the ticket's index, which is the same on all nights
	places  []placeToHold // set by assignPlaces
}

type Season struct {
	From    *catalog.Event
	Nights  []*catalog.Event // the events of From's series by date, or only From
	Package string           // if empty, the subscribers are the multi-event bookings that include From
}

func SeasonOf(ctx context.Context, from *catalog.Event, name string) (*Season, error) {
	nights, err := from.SeriesEvents(ctx)
	if len(nights) == 0 {
		nights = append(nights, from)
	}
	return &Season{from, nights, name}, err
}

func (s *Season) Offers(name string) bool {
	return slices.ContainsFunc(s.Nights, func(ref *catalog.Event) bool {
		_, has := ref.Settings.Packages[name]
		return has
	})
}

// Subscribers returns the season's subscribers with their places. It reads one night after the other, since most are no longer in
// memory.
func (s *Season) Subscribers(ctx context.Context) (all []*Subscriber, _ error) {
	known := make(map[boxoffice.Subscription]*Subscriber)
	subscriberOf := func(from boxoffice.Subscription) *Subscriber {
		if known[from] == nil {
			known[from] = &Subscriber{from: from}
			all = append(all, known[from])
		}
		return known[from]
	}
	for night, ref := range s.Nights {
		if err := scanBookings(ctx, ref, func(v txn.View, n uint32) error { return s.visit(v, night, n, subscriberOf) }); err != nil {
			return nil, err
		}
	}
	return s.complete(ctx, all)
}

func scanBookings(ctx context.Context, ref *catalog.Event, visit func(v txn.View, n uint32) error) error {
	for n, more := uint32(1), true; more; {
		// While the garbage collector uses another core, each step of a sale could otherwise wait a whole time slice for this loop.
		runtime.Gosched()
		readErr := txn.Local(ctx, ref, func(v txn.View) (err error) {
			last := v.Inventory().Bookings()
			for end := min(n+scanAtOnce-1, last); err == nil && n <= end; n++ {
				err = visit(v, n)
			}
			more = n <= last
			return err
		})
		// replicas.Use lets the server's other calls have their turn.
		if err := cmp.Or(readErr, replicas.Use(ctx, 0), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// visit notes a subscriber's places, including the tickets offered for resale.
func (s *Season) visit(v txn.View, night int, n uint32, subscriberOf func(boxoffice.Subscription) *Subscriber) error {
	first, ok := s.firstRecord(v, n)
	if !ok {
		return nil
	}
	tickets, err := billing.Tickets(v, n)
	for i, t := range tickets.List {
		if t.Arrived() { // it came from another night in an exchange
			continue
		}
		if t.Ended && !isResale(v.Office.Resales(v.No, n), i, t.Seat) {
			continue
		}
		subscriber := subscriberOf(boxoffice.Subscription{Group: uint32(v.Group), Event: first.Event, Booking: first.Booking})
		kept := !t.Ended
		subscriber.note(i, night, place{id: v.PlaceID(t.Seat), ticketType: t.Type, inArea: t.InArea()}, kept)
	}
	return err
}

// isResale reports whether a ticket is on resale, or was resold. A listing's Ticket counts from 1.
func isResale(listings []boxoffice.Listing, index int, place uint32) bool {
	return slices.ContainsFunc(listings, func(l boxoffice.Listing) bool {
		ofTicket := int(l.Ticket) == index+1
		if l.Ticket == 0 { // the listings of early releases name only the place
			ofTicket = boxoffice.TicketPlace(l.Seat) == place
		}
		return ofTicket && l.Status != boxoffice.ResaleTakenBack
	})
}

// firstRecord returns the first record that booking n has in this group, and whether the booking is a subscriber's. Nights that
// exchanges have added do not count.
func (s *Season) firstRecord(v txn.View, n uint32) (first shard.Part, ok bool) {
	b := v.Seats().BundleOf(v.No, n).AsSold()
	first = shard.Part{Event: v.No, Booking: n}
	if len(b.Parts) > 0 {
		first = b.Parts[0]
	}
	switch {
	case v.Inventory().Booking(n).State != inventory.BookingBooked:
		return first, false
	case s.Package != "":
		sold := v.Office.PriceTerms(v.No, v.Office.SoldAs(v.No, n)).Package
		return first, sold != nil && sold.Name == s.Package
	}
	// Home and Group are 0 for this group.
	hasOtherEvents := len(b.Parts) > 1 || b.Home != 0
	return first, hasOtherEvents && slices.ContainsFunc(b.Parts, func(p shard.Part) bool { return p.Group == 0 && p.Event == s.From.No })
}

// complete points each subscriber at the record with the booking's order, which may be in another group, and assigns the places.
// It leaves a booking out if that record is of both another series and another venue.
func (s *Season) complete(ctx context.Context, found []*Subscriber) (all []*Subscriber, _ error) {
	for _, sub := range found {
		whole, err := recordOf(ctx, s.From.Catalog, sub.from)
		if err == nil && s.Package == "" {
			whole, err = records.WholeBooking(ctx, whole)
		}
		if errors.Is(err, inventory.ErrUnknownBooking) {
			continue
		} else if err != nil {
			return nil, err
		}
		if ref := whole.Event; ref.SameSeries(s.From) || ref.Settings.VenueID == s.From.Settings.VenueID {
			all = append(all, sub)
			sub.from = boxoffice.Subscription{Group: uint32(ref.Group), Event: ref.No, Booking: whole.Number}
		}
	}
	assignPlaces(all)
	return all, nil
}

func recordOf(ctx context.Context, c *catalog.Catalog, from boxoffice.Subscription) (records.Ref, error) {
	c.Replicas.Reader(int(from.Group)).Preload(from.Event)
	ref, err := c.ByNumber(ctx, int(from.Group), from.Event)
	return records.Ref{Event: ref, Number: from.Booking}, err
}
