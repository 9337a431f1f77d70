package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/seating"
)

// A span prices each category once, and only the exceptions seat by seat. Its seats are numbered as on the first night.

// Spans reads spans. A span has up to 64 consecutive events of a series, such as the nights of a stay. To sell or change a span,
// set Through in the request of [Engine.Hold], [Engine.Quote] or [Engine.MoveBooking].
//
// All methods have these errors: ErrUnknownEvent, *InvalidError about "through" if the two events make no span, or one with a
// missing night, ErrNotOnSale if an event between them is unpublished and the caller is not its staff, and read errors.
type Spans struct{ eng *Engine }

// Spans returns the reads of stays and journeys.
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

func (e *instance) findSpan(ctx context.Context, span SpanQuery) (*catalog.Package, error) {
	if err := cmp.Or(e.check(ctx), requireID("event_id", span.EventID), requireID("through", span.Through)); err != nil {
		return nil, err
	}
	return e.catalog.SpanForSale(ctx, span.EventID, span.Through)
}

func requireID(field, id string) error {
	if id == "" {
		return input.Invalid(field, "is missing")
	}
	return nil
}

// Availability is what the public can buy of a span.
type Availability struct {
	EventID string `json:"event_id"`
	Through string `json:"through"`
	Events  int    `json:"events"` // how many the span has
	// Status is CalendarOnSale, CalendarSoldOut, or CalendarUpcoming until the general sale of all events has begun. An upcoming span
	// has nothing left.
	Status   CalendarStatus `json:"status"`
	OnsaleAt *time.Time     `json:"onsale_at,omitempty"` // only if the span is upcoming
	// Categories holds the categories of the first event by name. Each counts its seats, and the places of its areas.
	Categories map[string]SpanOffer `json:"categories"`
	Areas      map[string]SpanOffer `json:"areas"` // by area_id
}

// SpanOffer says how many places of a category or an area are free throughout a span, and what they cost.
type SpanOffer struct {
	Left int `json:"left"`
	// Amount is the quote for the cheapest of these places, with fees and taxes and without a ticket type. It is zero if none is
	// left, or no event has prices.
	Amount Money `json:"amount,omitzero"`
	// MaxAmount is that of the most expensive, or zero if all cost the same.
	MaxAmount Money `json:"max_amount,omitzero"`
}

func (o *SpanOffer) add(places int, amount Money) {
	highest := cmp.Or(o.MaxAmount, o.Amount)
	switch {
	case o.Left == 0:
		o.Amount = amount
	case amount.Amount < o.Amount.Amount:
		o.MaxAmount = highest
		o.Amount = amount
	case amount.Amount > highest.Amount:
		o.MaxAmount = amount
	}
	o.Left += places
}

// Availability returns how many seats and places on general sale are free throughout a span, and what one costs for the whole span.
// A seat counts only if that same seat is free on all events.
//
// Further errors: *SaleOverError or *EventCancelledError if one of the events sells no more, and *InvalidError if their currencies differ.
func (s *Spans) Availability(ctx context.Context, span SpanQuery) (a Availability, _ error) {
	e := instanceOf(s.eng)
	find := func() (*catalog.Package, error) { return e.findSpan(ctx, span) }
	err := e.readNights(ctx, find, func(p *catalog.Package) (err error) {
		a, err = spanAvailability(ctx, p)
		return err
	})
	return a, err
}

func spanAvailability(ctx context.Context, span *catalog.Package) (Availability, error) {
	pricer, err := newSpanPricer(span)
	if err != nil {
		return Availability{}, err
	}
	var generalSale channelChoice
	const versionOnly = false
	stock, err := readNightsStock(ctx, span, generalSale, versionOnly)
	if err != nil {
		return Availability{}, err
	}
	if stock.plan == nil {
		return Availability{}, ErrNoPlan
	}

	availability := emptyAvailability(span)
	var onsale int64
	for _, night := range span.Nights {
		onsale = max(onsale, night.Settings.Onsale())
	}
	if stock.now < onsale {
		availability.Status = CalendarUpcoming
		availability.OnsaleAt = localtime.Optional(onsale)
		return availability, nil
	}

	offer := func(offers map[string]SpanOffer, name string, places int, amount Money) {
		o := offers[name]
		o.add(places, amount)
		offers[name] = o
		availability.Status = CalendarOnSale
	}
	first := span.Nights[0].Chart
	for _, seat := range takeIrregularSeats(span, stock.seats) {
		offer(availability.Categories, first.Category(seat), 1, pricer.seat(seat))
	}
	for i, left := range stock.plan.CountByCategory(stock.seats) {
		if left > 0 {
			name := first.Chart().Categories[i].Name
			offer(availability.Categories, name, int(left), pricer.category(name))
		}
	}
	for i, area := range first.Shown().Areas() {
		if left := stock.areas[i].Free; left > 0 {
			amount := pricer.area(area.AreaID)
			offer(availability.Areas, area.AreaID, left, amount)
			offer(availability.Categories, area.Category, left, amount)
		}
	}
	return availability, nil
}

func emptyAvailability(span *catalog.Package) Availability {
	first := span.Nights[0]
	availability := Availability{
		EventID: first.ID, Through: span.Through(), Events: len(span.Nights), Status: CalendarSoldOut,
		Categories: make(map[string]SpanOffer), Areas: make(map[string]SpanOffer),
	}
	for _, c := range first.Chart.Chart().Categories {
		if first.Prices.ByCategory().Has(c.Name) {
			availability.Categories[c.Name] = SpanOffer{}
		}
	}
	for _, area := range first.Chart.Shown().Areas() {
		availability.Areas[area.AreaID] = SpanOffer{}
	}
	return availability
}

// takeIrregularSeats removes from free, and returns, the seats that have a price of their own or another category on some night.
func takeIrregularSeats(span *catalog.Package, free seating.SeatSet) (irregular []uint32) {
	first := span.Nights[0]
	take := func(seat uint32) {
		free.Remove(seat)
		irregular = append(irregular, seat)
	}
	for i, night := range span.Nights {
		for id := range night.Prices.SeatPrices {
			if seat, found := first.Chart.Find(id); found && free.Has(seat) {
				take(seat)
			}
		}

		// Categories can differ only on another chart.
		if i == 0 || slices.ContainsFunc(span.Nights[:i], night.NumbersSeatsLike) {
			continue
		}
		for seat := range uint32(first.Chart.Len()) {
			if free.Has(seat) && categoryOfSeat(night, first.Chart.ID(seat)) != first.Chart.Category(seat) {
				take(seat)
			}
		}
	}
	return irregular
}

func categoryOfSeat(ref *catalog.Event, seatID string) string {
	seat, _ := ref.Chart.Find(seatID)
	return ref.Chart.Category(seat)
}

// spanPricer prices one place at a time on all nights of a span.
type spanPricer struct {
	nights   []*catalog.Event
	lists    []*pricing.List
	places   []pricing.Place // by night: the place that is being priced
	currency string
}

func newSpanPricer(span *catalog.Package) (*spanPricer, error) {
	s := &spanPricer{nights: span.Nights, lists: make([]*pricing.List, len(span.Nights)), places: make([]pricing.Place, len(span.Nights))}
	for i, night := range span.Nights {
		own := night.Prices.Currency
		s.currency = cmp.Or(s.currency, own)
		if own != "" && own != s.currency {
			return nil, input.Invalid("through", "%s costs %s, an earlier night %s", night.ID, own, s.currency)
		}
		s.lists[i] = night.Prices.List
	}
	return s, nil
}

func (s *spanPricer) category(name string) Money {
	for i := range s.nights {
		s.places[i] = pricing.Place{Category: name}
	}
	return s.total()
}

func (s *spanPricer) seat(seat uint32) Money {
	id := s.nights[0].Chart.ID(seat)
	for i, ref := range s.nights {
		s.places[i] = pricing.Place{SeatID: id, Category: categoryOfSeat(ref, id)}
	}
	return s.total()
}

func (s *spanPricer) area(id string) Money {
	for i, ref := range s.nights {
		no, _ := ref.Chart.FindArea(id)
		s.places[i] = pricing.Place{AreaID: id, Category: ref.Chart.Areas()[no].Category}
	}
	return s.total()
}

func (s *spanPricer) total() Money {
	return Money{Amount: pricing.SpanAmount(s.lists, s.places), Currency: s.currency}
}

// CalendarStatus says whether the public can buy tickets for an event.
type CalendarStatus string

// The states of an event in a calendar.
const (
	CalendarUpcoming  CalendarStatus = "upcoming" // the general sale has not begun
	CalendarOnSale    CalendarStatus = "on_sale"
	CalendarSoldOut   CalendarStatus = "sold_out" // held seats may come back
	CalendarSaleOver  CalendarStatus = "sale_over"
	CalendarCancelled CalendarStatus = "cancelled"
)
