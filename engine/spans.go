package engine

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
)

// Spans reads spans. A span is the consecutive events of a series from a first one through a last one, up to 64: the nights of a stay,
// or the legs of a journey. To sell or change a span, set Through in the request of [Engine.Hold], [Engine.Quote] or
// [Engine.MoveBooking].
//
// All methods have these errors: ErrUnknownEvent, *InvalidError about "through" if the two events make no span, ErrNotOnSale if an event
// between them is unpublished and the caller is not its staff, and read errors.
type Spans struct{ eng *Engine }

// Spans returns the reads of stays and journeys. [Engine.Hold], [Engine.Quote] and [Engine.MoveBooking] take a span as Through.
//
//go:noinline
func (eng *Engine) Spans() *Spans { return &Spans{eng} }

// SpanQuery names a span by its first and its last event, which may be the same.
type SpanQuery struct {
	EventID string
	Through string
}

// SpanSeatsQuery asks which seats are free throughout a span.
type SpanSeatsQuery struct {
	EventID     string // the first event
	Through     string // the last event
	ChannelKey  string // as in HoldRequest, like Channels
	Channels    []string
	VersionOnly bool // leaves out Packed and Areas, which is much cheaper
}

// Events returns the ids of a span's events by date, whether or not they are on sale.
func (s *Spans) Events(ctx context.Context, span SpanQuery) ([]string, error) {
	p, err := instanceOf(s.eng).findSpan(ctx, span)
	if err != nil {
		return nil, err
	}
	return convert(p.Nights, func(ref *catalog.Event) string { return ref.ID }), nil
}

// Seats returns a map on the chart of a span's first event. A seat is available if it is free on all events, blocked if the chart of
// some event lacks it, and otherwise booked. An area has the fewest free places of any event. The Epoch or the Version changes whenever
// the map does. Like the map of one event, it can be read before the sale begins.
//
// Further errors: *SaleOverError or *EventCancelledError if one of the events sells no more, and ErrUnknownChannel.
func (s *Spans) Seats(ctx context.Context, q SpanSeatsQuery) (*SeatMap, error) {
	e := instanceOf(s.eng)
	find := func() (*catalog.Package, error) { return e.findSpan(ctx, SpanQuery{q.EventID, q.Through}) }
	return e.nightsSeatMap(ctx, find, channelChoice{q.ChannelKey, q.Channels}, q.VersionOnly)
}

// findSpan checks the arguments of a read, and returns its span.
func (e *instance) findSpan(ctx context.Context, span SpanQuery) (*catalog.Package, error) {
	if err := cmp.Or(e.check(ctx), requireID("event_id", span.EventID), requireID("through", span.Through)); err != nil {
		return nil, err
	}
	return e.catalog.Span(ctx, span.EventID, span.Through)
}

func requireID(field, id string) error {
	if id == "" {
		return input.Invalid(field, "is missing")
	}
	return nil
}
