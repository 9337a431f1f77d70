package demo

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/rush"
	"github.com/usherhq/usher/engine"
)

const maxDates = 1000

// programme puts the shows of a hall on sale. With --data, a show keeps the event of an earlier start, with its bookings and a
// visitor's edits. Only an event that was cancelled or deleted gets a successor.
type programme struct {
	*demoHall
	engine   liveEngine
	messages *messages
	now      time.Time
	// storeChart is called only before an event is created, since it replaces a version that a visitor may have drawn.
	storeChart func() error

	mu     sync.Mutex
	stored []engine.Event // the venue's events that no show has taken, oldest first
}

func openHalls(ctx context.Context, node liveEngine, m *messages, now time.Time, halls ...*demoHall) ([]*show, error) {
	ctx = engine.WithConsistency(ctx, engine.Linearizable)
	shows := make([][]*show, len(halls))
	var opening errgroup.Group
	for i, h := range halls {
		p := &programme{demoHall: h, engine: node, messages: m, now: now}
		p.storeChart = sync.OnceValue(func() error { return h.storeChart(ctx, node()) })
		opening.Go(func() (err error) {
			shows[i], err = p.open(ctx)
			return err
		})
	}
	err := opening.Wait()
	return slices.Concat(shows...), err
}

func (p *programme) open(ctx context.Context) (shows []*show, err error) {
	if err := p.storeProfile(ctx, p.engine()); err != nil {
		return nil, err
	}
	if err := p.readStored(ctx); err != nil {
		return nil, err
	}
	if err := p.endRushes(ctx); err != nil {
		return nil, err
	}
	var runs errgroup.Group
	defer func() { err = errors.Join(err, runs.Wait()) }()
	for _, entry := range p.shows {
		event, err := p.openNight(ctx, &entry, p.now)
		if err != nil {
			return nil, err
		}

		if entry.run != nil && event.Series == entry.run.series { // the data of an earlier release has no series
			runs.Go(func() error { return p.openRun(ctx, entry.run, event) })
		}

		s := &show{showSpec: entry, engine: p.engine, id: event.EventID, voucher: p.voucher, child: event.TicketTypes[childTicket] != nil}
		if event.OnsaleAt != nil {
			s.opens = *event.OnsaleAt
		}
		if entry.soldOut() || (entry.presold > 0 && event.Seats.Booked == 0) {
			if err := p.tolerate(ctx, "Not all seats of "+event.EventID+" were sold in advance", s.presell(ctx)); err != nil {
				return nil, err
			}
		}
		shows = append(shows, s)
	}
	return shows, nil
}

// tolerate prints a refusal, which a visitor's changes may have caused, so that the demo starts all the same. It returns an outage.
func (p *programme) tolerate(ctx context.Context, consequence string, err error) error {
	if err == nil || ctx.Err() != nil || cluster.IsOutage(err) {
		return err
	}
	p.messages.printf("%s: %s.", consequence, strings.TrimPrefix(err.Error(), "usher: "))
	return nil
}

func (p *programme) readStored(ctx context.Context) error {
	filter := engine.EventFilter{VenueID: p.venue}
	for {
		page, err := p.engine().Events(ctx, filter)
		if err != nil {
			return err
		}
		p.stored = append(p.stored, page.Items...)
		filter.After = page.Next
		if filter.After == "" {
			break
		}
	}
	p.stored = slices.DeleteFunc(p.stored, func(ev engine.Event) bool { return ev.Status == engine.EventCancelled })
	slices.SortStableFunc(p.stored, func(a, b engine.Event) int { return a.CreatedAt.Compare(b.CreatedAt) })
	return nil
}

// endRushes ends the sale of a rush whose crowd has vanished with an earlier process. Nobody would get past that crowd in the line.
func (p *programme) endRushes(ctx context.Context) error {
	for _, ev := range p.stored {
		if !isRush(ev.EventID) || ev.Name != rushShow.name || hasSaleEnded(&ev, p.now) {
			continue
		}
		if err := p.tolerate(ctx, ev.EventID+" stays on sale", rush.EndSale(ctx, p.engine(), ev.EventID)); err != nil {
			return err
		}
	}
	return nil
}

// openNight returns a show's event, which is on sale and still to come. The show's days count from origin.
func (p *programme) openNight(ctx context.Context, entry *showSpec, origin time.Time) (engine.Event, error) {
	date := dateAfter(origin, entry.days)
	for stored := p.take(entry); stored != nil; stored = p.take(entry) {
		event, err := p.reopen(ctx, entry, stored, date)
		if err == nil {
			return event, nil
		}
		if err := p.tolerate(ctx, stored.EventID+" cannot be put on sale again", err); err != nil {
			return engine.Event{}, err
		}
	}
	if err := p.storeChart(); err != nil {
		return engine.Event{}, err
	}
	return onFreeDate(date, func(date time.Time) (engine.Event, error) {
		return p.engine().CreateEvent(ctx, p.eventSpec(entry, date, p.now))
	})
}

func onFreeDate(first time.Time, schedule func(time.Time) (engine.Event, error)) (event engine.Event, err error) {
	for day := range maxDates {
		event, err = schedule(first.AddDate(0, 0, day))
		if !errors.Is(err, engine.ErrEventExists) {
			break
		}
	}
	return event, err
}

// take removes a show's oldest event from p.stored, or returns nil.
func (p *programme) take(entry *showSpec) *engine.Event {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.stored, func(ev engine.Event) bool { return p.isEventOf(entry, &ev) })
	if i < 0 {
		return nil
	}
	event := p.stored[i]
	p.stored = slices.Delete(p.stored, i, i+1)
	return &event
}

// isEventOf recognizes a show's stored event by the time in the event's id, which a postponement keeps. The demo's fee or limit
// tells a renamed show from an event that a visitor has created for that time.
func (p *programme) isEventOf(entry *showSpec, ev *engine.Event) bool {
	if !strings.HasSuffix(ev.EventID, ":"+entry.time) || (entry.gated && ev.WaitingRoom == nil) {
		return false
	}
	if ev.Name == entry.name {
		return true
	}
	_, hasFee := ev.Fees[serviceFee]
	hasLimit := ev.Limits != nil && ev.Limits.PerHolder == perHolder
	isOtherShow := slices.ContainsFunc(p.shows, func(other showSpec) bool { return other.name == ev.Name })
	return (hasFee || hasLimit) && !isOtherShow
}

// reopen undoes whatever keeps buyers from a stored event, and postpones it to date if it has begun.
func (p *programme) reopen(ctx context.Context, entry *showSpec, stored *engine.Event, date time.Time) (event engine.Event, err error) {
	event = *stored
	hasBegun := event.StartsAt.Before(p.now)
	if hasBegun || !isOnSale(&event, p.now) {
		event, err = onFreeDate(date, func(date time.Time) (engine.Event, error) {
			return p.engine().ChangeEvent(ctx, engine.EventChange{EventID: stored.EventID, Change: func(spec *engine.EventSpec) error {
				if hasBegun {
					spec.EventDate = date.Format(time.DateOnly)
				}
				p.putOnSale(spec, date)
				return nil
			}})
		})
		if err != nil {
			return event, err
		}
		p.messages.printf("%s is on sale again, for %s.", cmp.Or(event.Name, event.EventID), event.EventDate)
	}
	if entry.gated {
		err = p.reopenRoom(ctx, event.EventID)
	}
	return event, err
}

func (p *programme) putOnSale(spec *engine.EventSpec, date time.Time) {
	spec.Unpublished = false
	if spec.OnsaleAt != nil && spec.OnsaleAt.After(p.now) {
		spec.OnsaleAt = new(p.now.Truncate(time.Second))
	}
	spec.OffsaleAt = saleEnd(date)
	spec.OffsaleBeforeSeconds = nil
}

func (p *programme) reopenRoom(ctx context.Context, eventID string) error {
	room, err := p.engine().Rooms().Room(ctx, eventID)
	if err != nil || room.State == roomOpen {
		return err
	}
	if _, err := p.engine().Rooms().SetRoom(ctx, eventID, engine.RoomChange{State: new(roomOpen)}); err != nil {
		return err
	}
	p.messages.printf("The waiting room of %s was %s, and is open again.", eventID, room.State)
	return nil
}

// isOnSale reports whether buyers can get an event's seats, at the latest after the wait for a new waiting room's draw.
func isOnSale(ev *engine.Event, now time.Time) bool {
	opensLater := ev.OnsaleAt != nil && ev.OnsaleAt.After(now.Add(roomOpensIn))
	return ev.Status != engine.EventCancelled && !ev.Unpublished && !opensLater && !hasSaleEnded(ev, now)
}

func hasSaleEnded(ev *engine.Event, now time.Time) bool {
	return ev.OffsaleAt != nil && !ev.OffsaleAt.After(now)
}
