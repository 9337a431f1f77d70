package exports

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/backend"
)

// Names looks up and caches the names that one human-readable export shows instead of IDs. The first error of a lookup is kept in
// err, and aborts the export.
type Names struct {
	ctx     context.Context
	backend *backend.Backend
	fees    func(context.Context, string) (map[string]int64, error)
	booking func(context.Context, string) (engine.Booking, error)
	events  map[string]*namedEvent
	charts  map[string]chartNames // by hash
	orders  map[string]namedOrder
	err     error
}

// NewNames returns the Names for one request. Lookups read the local replica, which is fresh enough because reading the exported
// list has already waited for the leader.
func NewNames(ctx context.Context, e *backend.Backend) *Names {
	return &Names{
		ctx: engine.WithConsistency(ctx, engine.Local), backend: e, fees: e.Office.Reports().Fees, booking: e.Engine.BookingByID,
		events: map[string]*namedEvent{}, charts: map[string]chartNames{}, orders: map[string]namedOrder{},
	}
}

// waiting returns the context for reading a booking, which can span several groups. If this node has not applied all their logs,
// engine.Local would fail, whereas engine.Stale waits briefly.
func (n *Names) waiting() context.Context { return engine.WithConsistency(n.ctx, engine.Stale) }

// found reports whether a lookup succeeded, and records its error. An unknown event or booking does not abort the export.
func (n *Names) found(err error) bool {
	if !errors.Is(err, engine.ErrUnknownEvent) && !errors.Is(err, engine.ErrUnknownBooking) {
		n.err = cmp.Or(n.err, err)
	}
	return err == nil
}

const maxRemembered = 4096

func remember[V any](cache map[string]V, key string, read func() V) V {
	v, known := cache[key]
	if !known {
		if len(cache) == maxRemembered {
			clear(cache)
		}
		v = read()
		cache[key] = v
	}
	return v
}

type namedEvent struct {
	name      string
	when      string
	chart     string // the SHA-256 of its chart
	zone      *time.Location
	types     map[string]engine.TicketTypeInfo
	cancelled bool
}

func (n *Names) event(id string) *namedEvent {
	return remember(n.events, id, func() *namedEvent {
		e, err := n.backend.Event(n.ctx, id)
		if !n.found(err) {
			return &namedEvent{name: id, zone: time.UTC}
		}
		return &namedEvent{
			name: n.Title(&e), when: strings.TrimSpace(e.EventDate + " " + e.ShowTime), chart: e.ChartSHA256,
			zone: e.Local(time.Time{}).Location(), types: e.TicketTypeInfo, cancelled: e.CancelledAt != nil,
		}
	})
}

func (n *Names) Title(e *engine.Event) string {
	if e.Name != "" {
		return e.Name
	}
	p, err := n.backend.Office.VenueProfile(n.ctx, e.VenueID)
	n.found(err)
	return cmp.Or(p.Name, e.VenueID)
}

func (n *Names) Zone(eventID string) (*time.Location, error) {
	zone := n.event(eventID).zone
	return zone, n.err
}

func localCell(t *time.Time, zone *time.Location) any {
	if t == nil || t.IsZero() {
		return nil
	}
	return t.In(zone)
}

type chartNames struct{ sections, areas, categories map[string]string }

func namesOfChart(c *chart.Chart) chartNames {
	names := chartNames{map[string]string{}, map[string]string{}, map[string]string{}}
	for _, s := range c.Sections {
		names.sections[s.Name] = s.DisplayName
	}
	for _, a := range c.Areas {
		names.areas[a.AreaID] = a.Name
	}
	for _, k := range c.Categories {
		names.categories[k.Name] = k.DisplayName
	}
	return names
}

var placeHeadings = []string{"Section", "Row", "Seat", "Category", "Ticket type"}

func (n *Names) place(ticket *engine.Ticket) []any {
	event := n.event(ticket.EventID)
	names := remember(n.charts, event.chart, func() chartNames {
		if m, err := n.backend.SeatMap(n.ctx, ticket.EventID, 0); n.found(err) {
			return namesOfChart(m.Chart.Chart())
		}
		return chartNames{}
	})
	return []any{
		cmp.Or(names.areas[ticket.AreaID], ticket.AreaID, names.sections[ticket.Section], ticket.Section), ticket.Row, cmp.Or(ticket.Number, ticket.SeatID),
		cmp.Or(names.categories[ticket.Category], ticket.Category), cmp.Or(event.types[ticket.TicketType].DisplayName, ticket.TicketType, standardType),
	}
}

type namedOrder struct{ code, buyer string }

func (n *Names) order(bookingID string) namedOrder {
	return remember(n.orders, bookingID, func() namedOrder {
		b, err := n.booking(n.waiting(), bookingID)
		n.found(err)
		return namedOrder{b.Code, b.BuyerName}
	})
}

// feesOf returns a booking's fees by event.
func (n *Names) feesOf(b *engine.Booking) map[string]int64 {
	if b.Ledger == nil {
		return nil
	}
	fees, err := n.fees(n.waiting(), b.BookingID)
	n.found(err)
	return fees
}
