package boxoffice

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/shard/inventory"
)

// CalendarQuery selects a page of the events of a series.
type CalendarQuery struct {
	EventID     string // any event of the series
	From        string // YYYY-MM-DD, inclusive; empty leaves out the events that have begun and sell no more
	To          string // YYYY-MM-DD, inclusive
	Unpublished bool   // adds the unpublished events that the caller may see
	Limit       int    // 1…1000; 0 means 100
	After       string // Calendar.Next of the previous page
}

// Calendar is one page of a series, by date; Next is empty on the last page.
type Calendar struct {
	Series string          `json:"series,omitempty"` // empty: the event has none, and there are no items
	Items  []CalendarEntry `json:"items"`
	Next   string          `json:"next,omitempty"`
}

// CalendarEntry is an event as a visitor sees it. The fields after Status are zero if it is cancelled, or its sale is over.
type CalendarEntry struct {
	EventID     string                `json:"event_id"`
	VenueID     string                `json:"venue_id"`
	EventDate   string                `json:"event_date"`
	ShowTime    string                `json:"show_time,omitempty"`
	Space       string                `json:"space,omitempty"`
	StartsAt    time.Time             `json:"starts_at"`             // as in engine.Event
	Unpublished bool                  `json:"unpublished,omitempty"` // as in engine.EventSpec
	Status      engine.CalendarStatus `json:"status"`
	Name        string                `json:"name,omitempty"`
	Left        int                   `json:"left"`                // seats and places on general sale
	Capacity    int                   `json:"capacity,omitempty"`  // all seats and places
	OnsaleAt    *time.Time            `json:"onsale_at,omitempty"` // nil: on sale since it was created
	// Price is the lowest for one ticket with all fees, among the seats and places that are left; nil: there is none.
	Price   *engine.Money `json:"price,omitempty"`
	PlusTax bool          `json:"plus_tax,omitempty"` // a tax is added to Price
	// Categories breaks Left down by category, in chart order. Two nights may have no free seat in common although both have
	// seats left: [engine.Spans.Availability] counts the seats that are free on both. It is a pointer so that entries can be
	// compared with ==.
	Categories *[]CategoryCount `json:"categories,omitempty"`

	ResaleClosed bool `json:"resale_closed,omitempty"` // as in engine.Event
}

// CategoryCount says how many seats and places of a category are on general sale.
type CategoryCount struct {
	Name string `json:"name"`
	Left int    `json:"left"`
}

// Calendar lists the events of a series with what they have left. Without Unpublished, the result is the same for all callers.
// Errors: engine.ErrUnknownEvent, *engine.InvalidError, read errors.
func (o *Office) Calendar(ctx context.Context, q CalendarQuery) (Calendar, error) {
	e := instanceOf(o)
	after, badCursor := catalog.ParseCursor(q.After)
	ref, _, err := e.Find(ctx, catalog.EventID(q.EventID),
		input.PageLimit(&q.Limit), input.CheckOptionalDate("from", q.From), input.CheckOptionalDate("to", q.To), badCursor)
	if err != nil {
		return Calendar{}, err
	}
	all, err := ref.DatedNights(ctx, catalog.Period{From: q.From, To: q.To, WithoutPast: q.From == ""}, e.Wall())
	if err != nil {
		return Calendar{}, err
	}

	page := Calendar{Series: ref.Settings.Series, Items: []CalendarEntry{}}
	room := paging.Room{Limit: q.Limit}
	lastKey := ""
	for _, night := range all {
		onEarlierPage := night.Key <= after
		if onEarlierPage || !isListed(night, &q) {
			continue
		}
		if room.Full() {
			page.Next = catalog.Cursor(lastKey)
			break
		}
		entry, err := e.calendarEntry(ctx, night)
		err = cmp.Or(err, replicas.Use(ctx, 0)) // lets other requests take their turn during a long read
		if err == nil {
			page.Items = append(page.Items, entry)
			room.Add(&page.Items[len(page.Items)-1])
			lastKey = night.Key
		} else if !errors.Is(err, engine.ErrUnknownEvent) { // it may have been deleted since
			return Calendar{}, err
		}
	}
	return page, nil
}

func isListed(n catalog.DatedNight, q *CalendarQuery) bool {
	if n.Past && q.From == "" {
		return false
	}
	if n.Unpublished && !q.Unpublished {
		return false
	}
	return n.Between(q.From, q.To)
}

// calendarEntry does not load an event that sells no more, since that may be archived.
func (e *instance) calendarEntry(ctx context.Context, night catalog.DatedNight) (CalendarEntry, error) {
	now := e.Wall().UnixMilli()
	entry := CalendarEntry{
		EventID: night.ID, VenueID: night.Venue(), EventDate: night.EventDate, ShowTime: night.ShowTime, Space: night.Space(),
		StartsAt: night.StartsAt, Unpublished: night.Unpublished,
	}
	if night.Cancelled {
		entry.Status = engine.CalendarCancelled
		return entry, nil
	}
	entry.Status = engine.CalendarSaleOver
	if night.Offsale != 0 && night.Offsale <= now {
		return entry, nil
	}

	ref, err := e.Catalog.Event(ctx, night.ID)
	if err != nil {
		return entry, err
	}
	var byCategory []uint32
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		entry.Left = int(v.Inventory().Counts().Available)
		entry.Capacity = int(v.Inventory().SeatsInChart())
		ref = v.Event
		entry.ResaleClosed = bookings.WhyResaleIsClosed(v) != ""
		if v.Inventory().Plan() != nil {
			byCategory = v.Inventory().LeftByCategory(inventory.Reach{})
		}
		for i := range v.Inventory().Areas() {
			if ref.Chart.AreaPlace(uint32(i)) != chart.NoSeat { // a change of the chart may have removed the area
				area := v.Inventory().Area(i)
				entry.Left += int(area.Free())
				entry.Capacity += int(area.Capacity)
			}
		}
		return nil
	}); err != nil {
		return entry, err
	}
	entry.Categories = nameCategories(ref, byCategory)

	onsale := ref.Settings.Onsale()
	entry.Name = ref.Settings.Name
	entry.OnsaleAt = localtime.Optional(onsale)
	entry.Status = engine.CalendarOnSale
	if now < onsale {
		entry.Status = engine.CalendarUpcoming
	} else if entry.Left == 0 {
		entry.Status = engine.CalendarSoldOut
	}

	// An upcoming night shows the prices at the start of its sale.
	var cheapest progress.Category
	const generalSale = ""
	stock, err := e.ScanStock(ctx, ref, generalSale, max(now, onsale), func(category progress.Category) {
		cheapestSoFar := cheapest.Left == 0 || category.Price < cheapest.Price
		if category.Left > 0 && cheapestSoFar {
			cheapest = category
		}
	})
	if stock != nil && stock.Currency != "" && cheapest.Left > 0 {
		entry.Price = &engine.Money{Amount: cheapest.Price, Currency: stock.Currency}
		entry.PlusTax = cheapest.PlusTax
	}
	return entry, err
}

func nameCategories(ref *catalog.Event, counts []uint32) *[]CategoryCount {
	if counts == nil {
		return nil
	}
	named := make([]CategoryCount, 0, len(counts))
	for i, c := range ref.Chart.Chart().Categories {
		if ref.Prices.ByCategory().Has(c.Name) {
			named = append(named, CategoryCount{Name: c.Name, Left: int(counts[i])})
		}
	}
	return &named
}
