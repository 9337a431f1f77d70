package boxoffice

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/engine/report"
)

// Reports returns the sums of the engine's sales and check-ins.
//
//go:noinline
func (o *Office) Reports() *report.Service { return instanceOf(o).Reports }

// OnSale holds the live numbers of an event's sale. Package [onsale] says what each covers.
type OnSale struct {
	onsale.Figures
	Room *engine.Room `json:"room,omitempty"` // nil without a waiting room
}

// OnSale returns the live figures of an event's sale. It may be polled every second: its cost does not depend on how many have
// booked or wait. Errors: engine.ErrUnknownEvent, and read errors.
func (o *Office) OnSale(ctx context.Context, eventID string) (OnSale, error) {
	e := instanceOf(o)
	ref, _, err := e.Find(ctx, catalog.EventID(eventID))
	if err != nil {
		return OnSale{}, err
	}
	seatMap, err := e.engine.SeatMap(ctx, eventID, 0)
	if err != nil {
		return OnSale{}, err
	}
	if ref.Settings.IsStock() { // its seat map has only the free units
		stock, err := e.engine.Event(ctx, eventID)
		if err != nil {
			return OnSale{}, err
		}
		seatMap.Areas = stock.Areas[:min(len(stock.Areas), len(seatMap.Areas))] // items may have been added meanwhile
	}
	var out OnSale
	out.Figures, err = events.ReadFigures(ctx, ref, e.Payments.ClaimLatency)
	if err != nil {
		return OnSale{}, err
	}

	areas := make([]onsale.Places, len(seatMap.Areas))
	for i, a := range seatMap.Areas {
		areas[i] = onsale.Places{Total: a.Capacity, Free: a.Free, Held: a.Held, Booked: a.Booked, Blocked: a.Capacity - a.Free - a.Held - a.Booked}
	}
	out.Places, out.Categories = events.FiguresByCategory(seatMap.Chart, seatMap.Packed, areas)

	if ref.Settings.WaitingRoom != nil {
		room, err := e.engine.Rooms().Room(ctx, eventID)
		if err != nil {
			return OnSale{}, err
		}
		out.Room = &room
	}
	return out, nil
}

// SaleSummary returns the revenue, the demand and the history of an event's sale. It costs as much as the event's report, whose
// cache it shares. Errors: *engine.InvalidError, engine.ErrUnknownEvent, and read errors.
func (o *Office) SaleSummary(ctx context.Context, q onsale.SummaryQuery) (onsale.Summary, error) {
	e := instanceOf(o)
	ref, _, err := e.Find(ctx, catalog.EventID(q.EventID))
	if err = cmp.Or(err, input.InRange("minutes", q.Minutes, 0, onsale.MaxMinutes)); err != nil {
		return onsale.Summary{}, err
	}

	ctx = replicas.OneRead(ctx)
	event, err := e.engine.Event(ctx, ref.ID)
	if err != nil {
		return onsale.Summary{}, err
	}
	sale := events.SummarizedSale{Event: ref, Reports: e.Reports, Left: placesLeft(&event)}
	if ref.Settings.WaitingRoom != nil {
		if err := e.addRoom(ctx, &sale); err != nil {
			return onsale.Summary{}, err
		}
	}

	summary, err := sale.Summary(ctx, q.Minutes)
	if event.OffsaleAt != nil && summary.SellOutSeconds > 0 {
		untilSaleEnds := event.OffsaleAt.Sub(summary.History[len(summary.History)-1].At)
		if untilSaleEnds < time.Duration(summary.SellOutSeconds)*time.Second {
			summary.SellOutSeconds = 0
		}
	}
	return summary, err
}

func (e *instance) addRoom(ctx context.Context, sale *events.SummarizedSale) error {
	room, err := e.Events.Room(ctx, sale.Event)
	if err != nil {
		return err
	}
	sale.Room = room.Room
	sale.Requests, err = e.engine.Rooms().RoomDemand(ctx, sale.Event.ID)
	if err != nil {
		return err
	}

	shared, err := e.engine.Rooms().Room(ctx, sale.Event.ID)
	for _, id := range shared.Events {
		switch event, err := e.engine.Event(ctx, id); {
		case errors.Is(err, engine.ErrUnknownEvent): // deleted meanwhile
		case err != nil:
			return err
		case !event.Unpublished || id == sale.Event.ID:
			sale.LeftInRoom += placesLeft(&event)
		}
	}
	return err
}

func placesLeft(event *engine.Event) int {
	if event.Status == engine.EventCancelled || event.Status == engine.EventEnded {
		return 0
	}
	left := event.Seats.Available + event.Seats.Held
	for _, a := range event.Areas {
		left += a.Free + a.Held
	}
	return left
}
