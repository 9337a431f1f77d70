package report

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Service makes reports. Its methods are safe for concurrent use, and read at the consistency level of their context.
type Service struct {
	impl any // *service, hidden to keep builds fast: see engine/instance.go
}

type service struct {
	catalog *catalog.Catalog
	ready   func(context.Context, ...error) error
	cache   cache
}

// serviceOf returns nil for a nil or zero Service, so that methods panic only if they need its state.
func serviceOf(svc *Service) (s *service) {
	if svc != nil {
		s, _ = svc.impl.(*service)
	}
	return s
}

// engineCatalog keeps an internal type out of the package's documentation.
type engineCatalog = *catalog.Catalog

// New is for package engine. ready returns why the engine cannot serve a call.
func New(c engineCatalog, ready func(context.Context, ...error) error) *Service {
	return &Service{&service{catalog: c, ready: ready}}
}

var salesBy = []By{ByCategory, BySection, ByTicketType, ByChannel, ByVoucher, ByPaymentMethod, BySeller, ByDay, ByTax}

// Event returns the sales of an event as they were at one moment. Errors: engine.ErrUnknownEvent, *engine.InvalidError, read errors.
func (svc *Service) Event(ctx context.Context, q EventQuery) (Report, error) {
	s := serviceOf(svc)
	t, err := s.ofEvent(ctx, q, salesBy...)
	if err != nil {
		return Report{}, err
	}
	return s.reportFor(ctx, q.By, q.Top, []*tally{t}), nil
}

// Attendance returns how many of an event's valid tickets are checked in. q.By is ByDoor, ByTime, ByCategory, BySection,
// ByTicketType or empty. Errors: as for Event.
func (svc *Service) Attendance(ctx context.Context, q EventQuery) (Attendance, error) {
	t, err := serviceOf(svc).ofEvent(ctx, q, ByDoor, ByTime, ByCategory, BySection, ByTicketType)
	if err != nil {
		return Attendance{}, err
	}
	return newAttendance(q.By, t), nil
}

// Venue returns the sales of a venue's events, each as they were at one moment. A venue needs no creation, so an unknown one has
// sold nothing. Errors: *engine.InvalidError, read errors.
func (svc *Service) Venue(ctx context.Context, q VenueQuery) (Report, error) {
	s := serviceOf(svc)
	invalid := cmp.Or(input.CheckID("venue_id", q.VenueID), checkDates(q.From, q.To), input.OneOf("by", q.By, append([]By{ByEvent}, salesBy...)...))
	if err := s.ready(ctx, invalid); err != nil {
		return Report{}, err
	}
	var tallies []*tally
	err := s.eachEvent(replicas.OneRead(ctx), catalog.Filter{VenueID: q.VenueID, From: q.From, To: q.To}, func(t *tally) error {
		tallies = append(tallies, t)
		return nil
	})
	if err != nil {
		return Report{}, err
	}
	return s.reportFor(ctx, q.By, q.Top, tallies), nil
}

// reportFor adds the tallies up. All callers share them, so it hides the codes of vouchers only in the report, for a caller who
// may not read them.
func (s *service) reportFor(ctx context.Context, by By, top int, tallies []*tally) Report {
	r := newReport(by, top, tallies)
	if by == ByVoucher && !s.catalog.Identity(ctx).May(access.Run) {
		r.hideKeys()
	}
	return r
}

func checkDates(from, to string) error {
	for _, date := range [][2]string{{"from", from}, {"to", to}} {
		if _, err := input.ParseDate(date[0], date[1]); date[1] != "" && err != nil {
			return err
		}
	}
	if to != "" && to < from {
		return input.Invalid("to", "%s is before %s", to, from)
	}
	return nil
}

func (s *service) ofEvent(ctx context.Context, q EventQuery, allowed ...By) (*tally, error) {
	if err := s.ready(ctx, input.OneOf("by", q.By, allowed...)); err != nil {
		return nil, err
	}
	event, _, err := catalog.EventID(q.EventID)(ctx, s.catalog)
	if err != nil {
		return nil, err
	}
	return s.tallyOf(replicas.OneRead(ctx), event.ID, event.Group)
}

func (s *service) eachEvent(ctx context.Context, f catalog.Filter, fn func(*tally) error) error {
	if err := s.catalog.AwaitFreshness(ctx); err != nil {
		return err
	}
	events, err := s.catalog.List(f)
	if err != nil {
		return err
	}
	caller := s.catalog.Identity(ctx)
	for listed := range events {
		if !caller.IsStaffOf(listed.ID) {
			continue
		}
		if listed.Halted {
			return outcome.ErrHalted // a sum without the event would look complete
		}
		t, err := s.tallyOf(ctx, listed.ID, int(listed.Group))
		if err == nil {
			err = fn(t)
		}
		if err != nil && !errors.Is(err, shard.ErrUnknownEvent) { // an event that was deleted meanwhile has had no bookings
			return err
		}
	}
	return nil
}

// tallyOf returns the current sums of an event. An unchanged event is not loaded, so an archived one stays out of memory.
func (s *service) tallyOf(ctx context.Context, eventID string, group int) (*tally, error) {
	if err := s.catalog.Replicas.AwaitFreshness(ctx, group); err != nil {
		return nil, err
	}
	return s.cache.renew(ctx, eventID, func(old *tally) (_ *tally, err error) {
		var ledgersChanged bool
		if old != nil {
			ledgersChanged, err = old.sources.changed(ctx, s)
			if err != nil {
				return old, err
			}
			now, err := s.stampOf(eventID, group)
			if err != nil {
				return old, err
			}

			// A zero stamp proves nothing.
			sameStamp := now == old.stamp && now != (stamp{})
			if sameStamp && !ledgersChanged {
				return old, nil
			}
		}
		event, err := s.catalog.Event(ctx, eventID)
		if err != nil {
			return nil, err
		}
		return s.newTally(ctx, event, old, ledgersChanged)
	})
}

// stampOf returns the zero stamp if the group lacks the event.
func (s *service) stampOf(eventID string, group int) (now stamp, _ error) {
	err := s.catalog.Replicas.Reader(group).ViewOffice(func(o *boxoffice.Office) {
		if no, found := o.Seats().Find(eventID); found {
			now = stampOf(o, no)
		}
	})
	return now, err
}
