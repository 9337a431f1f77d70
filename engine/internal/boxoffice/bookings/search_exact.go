package bookings

import (
	"context"
	"errors"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	maxExact = 1000 // how many bookings with one order number or e-mail address rank first. The scan finds the others
	maxSeats = 200  // how many seats a label such as "A 3" can match: one in each section
)

func (s *searcher) findExact(ctx context.Context, secrets *access.Access) error {
	var named []records.Ref
	for _, find := range []func() ([]records.Ref, error){
		func() ([]records.Ref, error) { return s.withBookingID(ctx) },
		func() ([]records.Ref, error) { return s.withTicket(ctx, secrets) },
		func() ([]records.Ref, error) { return s.ownersOfSeats(ctx) },
		func() ([]records.Ref, error) { return s.withCode(ctx) },
		func() ([]records.Ref, error) { return s.withOrderNumber(ctx) },
		func() ([]records.Ref, error) { return s.withEmail(ctx) },
	} {
		if some, err := find(); err == nil {
			named = append(named, some...)
		} else if err = replicas.SkipHalted(ignoreUnknown(err), &s.partial); err != nil {
			return err
		}
	}

	for _, r := range named {
		if err := replicas.SkipHalted(ignoreUnknown(s.addExact(ctx, r)), &s.partial); err != nil {
			return err
		}
	}
	return nil
}

func (s *searcher) withBookingID(ctx context.Context) ([]records.Ref, error) {
	locate := catalog.BookingID(strings.ToLower(s.Text))
	event, number, err := locate(ctx, s.catalog)
	return []records.Ref{{Event: event, Number: number}}, err
}

// withTicket matches ended tickets too, so that staff can tell their owners what happened.
func (s *searcher) withTicket(ctx context.Context, secrets *access.Access) ([]records.Ref, error) {
	event, ticket, err := tickets.Find(ctx, s.catalog, secrets, s.Text)
	return []records.Ref{{Event: event, Number: ticket.Booking}}, err
}

func (s *searcher) withCode(ctx context.Context) ([]records.Ref, error) {
	code, err := publicid.ParseCode(s.Text)
	if err != nil {
		return nil, nil
	}
	return s.listed(ctx, records.BookingQuery{Code: &code})
}

func (s *searcher) withOrderNumber(ctx context.Context) ([]records.Ref, error) {
	return s.listed(ctx, records.BookingQuery{Order: boxoffice.OrderQuery{Reference: s.Text}})
}

func (s *searcher) withEmail(ctx context.Context) ([]records.Ref, error) {
	if !strings.Contains(s.Text, "@") {
		return nil, nil
	}
	return s.listed(ctx, records.BookingQuery{Order: boxoffice.OrderQuery{Email: s.Text}})
}

func ignoreUnknown(err error) error {
	if errors.Is(err, inventory.ErrUnknownBooking) || errors.Is(err, tickets.ErrInvalid) || errors.Is(err, shard.ErrUnknownEvent) {
		return nil
	}
	return err
}

func (s *searcher) listed(ctx context.Context, q records.BookingQuery) ([]records.Ref, error) {
	q.EventID = s.EventID
	q.HolderID = s.HolderID
	q.State = s.State
	q.Scope = s.Scope
	q.List = s.List
	q.Limit = maxExact
	var found []records.Ref
	page, err := records.Bookings(ctx, s.catalog, q, func(r records.Ref) (struct{}, bool, error) {
		found = append(found, r)
		return struct{}{}, true, nil // A page measures its items, and a Ref leads to the whole catalog.
	})
	return found[:len(page.Items)], err
}

// ownersOfSeats finds nothing unless the search is limited to one event, because seat labels repeat across events.
func (s *searcher) ownersOfSeats(ctx context.Context) (owners []records.Ref, err error) {
	if s.onlyEvent == nil {
		return nil, nil
	}
	ids := seatsNamed(s.onlyEvent.Chart, s.Text)
	for _, id := range ids[:min(len(ids), maxSeats)] {
		owner, err := s.listed(ctx, records.BookingQuery{SeatID: id})
		if err != nil && !errors.Is(err, inventory.ErrUnknownSeat) { // the chart may have changed since
			return nil, err
		}
		owners = append(owners, owner...)
	}
	return owners, nil
}

// addExact records a match, which in a bundle counts for the whole booking.
func (s *searcher) addExact(ctx context.Context, r records.Ref) error {
	if !s.Scope.Reaches(r.Event.ID) {
		return nil
	}
	if err := s.catalog.Replicas.AwaitFreshness(ctx, r.Event.Group); err != nil {
		return err
	}
	whole, err := records.WholeBooking(ctx, r)
	if err != nil {
		return err
	}

	at := locationOf(whole)
	return txn.Event(s.catalog.Replicas, at.group, at.event, func(state *shard.State) {
		if ev := state.Event(at.event); state.BookingIsShown(at.event, at.number) && s.HasHolderAndState(ev, at.number) {
			s.exact[at] = rank{exact: 1, at: ev.Booking(at.number).BookedAt, location: at}
		}
	})
}
