package engine

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/shard/inventory"
)

// This file lists the events of a series, its nights, for a calendar in which visitors choose a date. Each entry says whether the
// night is on sale, how much is left, and the lowest price.
//
// A place is room for one person in a standing area, and the general sale is what is not reserved for a channel's buyers. Times of
// the type int64 are Unix milliseconds, and an Offsale of 0 means that the sale has no end.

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

// CalendarEntry is an event as a visitor sees it. The fields after Status are zero if it is cancelled, or its sale is over.
type CalendarEntry struct {
	EventID     string         `json:"event_id"`
	VenueID     string         `json:"venue_id"`
	EventDate   string         `json:"event_date"`
	ShowTime    string         `json:"show_time,omitempty"`
	StartsAt    time.Time      `json:"starts_at"`             // as in Event
	Unpublished bool           `json:"unpublished,omitempty"` // as in EventSpec
	Status      CalendarStatus `json:"status"`
	Name        string         `json:"name,omitempty"`
	Left        int            `json:"left"`                // seats and places on general sale
	Capacity    int            `json:"capacity,omitempty"`  // all seats and places
	OnsaleAt    *time.Time     `json:"onsale_at,omitempty"` // nil: on sale since it was created
	// Price is the lowest for one ticket with all fees, among the seats and places that are left; nil: there is none.
	Price   *Money `json:"price,omitempty"`
	PlusTax bool   `json:"plus_tax,omitempty"` // a tax is added to Price
	// Categories breaks Left down by category, in the order of the chart. Two nights may both have seats left in a category, and yet
	// have no free seat in common. To count the seats that are free on several nights, use [Spans.Availability]. It is a pointer so
	// that entries can be compared with ==.
	Categories *[]CategoryCount `json:"categories,omitempty"`

	ResaleClosed bool `json:"resale_closed,omitempty"` // as in Event
}

// CategoryCount says how many seats and places of a category are on general sale.
type CategoryCount struct {
	Name string `json:"name"`
	Left int    `json:"left"`
}

// Calendar lists the events of a series with what they have left. Without Unpublished, the result is the same for all callers.
// Errors: ErrUnknownEvent, *InvalidError, read errors.
func (eng *Engine) Calendar(ctx context.Context, q CalendarQuery) (Calendar, error) {
	e := instanceOf(eng)
	filter := EventFilter{From: q.From, To: q.To, Limit: q.Limit, After: q.After}
	ref, _, err := e.find(ctx, catalog.EventID(q.EventID), filter.check())
	if err != nil {
		return Calendar{}, err
	}
	all, err := e.datedNights(ctx, ref, catalog.Period{From: filter.From, To: filter.To, WithoutPast: filter.From == ""})
	if err != nil {
		return Calendar{}, err
	}

	// Fill the page. filter.check has decoded filter.After to the sort key of the previous page's last entry, and has set the
	// default limit.
	page := Calendar{Series: ref.Settings.Series, Items: []CalendarEntry{}}
	lastKey := "" // the sort key of the page's last entry
	for _, night := range all {
		onEarlierPage := night.Key <= filter.After
		if onEarlierPage || !night.isListed(filter.From, filter.To, q.Unpublished) {
			continue
		}
		if len(page.Items) == filter.Limit {
			page.Next = base64.RawURLEncoding.EncodeToString([]byte(lastKey))
			break
		}
		entry, err := e.calendarEntry(ctx, night)
		err = cmp.Or(err, replicas.Use(ctx, 0)) // lets other requests take their turn during a long read
		if err == nil {
			page.Items = append(page.Items, entry)
			lastKey = night.Key
		} else if !errors.Is(err, ErrUnknownEvent) { // it may have been deleted since
			return Calendar{}, err
		}
	}
	return page, nil
}

// datedNight is an event of a series, which need not be loaded.
type datedNight struct {
	*catalog.Listing      // the event's id, its sort key and the end of its sale
	*catalog.Summary      // the few settings that lists show
	past             bool // it has begun, and its sale is over
}

// between reports whether the night's date lies within two inclusive bounds. Each is YYYY-MM-DD, or empty for no bound.
func (n datedNight) between(from, to string) bool {
	if n.EventDate < from {
		return false
	}
	return to == "" || n.EventDate <= to
}

// isListed reports whether the night belongs in a calendar of these dates. Past nights are listed only if from is given.
func (n datedNight) isListed(from, to string, withUnpublished bool) bool {
	if n.past && from == "" {
		return false
	}
	if n.Unpublished && !withUnpublished {
		return false
	}
	return n.between(from, to)
}

// datedNights returns the events of ref's series in a period that the caller may see.
func (e *instance) datedNights(ctx context.Context, ref *catalog.Event, period catalog.Period) (all []datedNight, _ error) {
	listings, err := ref.SeriesListingsIn(ctx, period)
	caller := identityFrom(ctx)
	now := e.cfg.Clock.Wall()
	for _, listing := range listings {
		summary, err := e.catalog.Summary(listing)
		if err != nil {
			return nil, err
		}
		if summary.Corrupt {
			continue
		}
		if summary.Unpublished && !caller.IsStaffOf(listing.ID) {
			continue
		}
		saleIsOver := listing.Offsale != 0 && listing.Offsale <= now.UnixMilli()
		all = append(all, datedNight{Listing: listing, Summary: summary, past: saleIsOver && !now.Before(summary.StartsAt)})
	}
	return all, err
}

// calendarEntry describes one night. It does not load an event that sells no more, since that may be archived.
func (e *instance) calendarEntry(ctx context.Context, night datedNight) (CalendarEntry, error) {
	now := e.cfg.Clock.Wall().UnixMilli()
	entry := CalendarEntry{EventID: night.ID, VenueID: night.Venue(), EventDate: night.EventDate, ShowTime: night.ShowTime, StartsAt: night.StartsAt, Unpublished: night.Unpublished}
	if night.Cancelled {
		entry.Status = CalendarCancelled
		return entry, nil
	}
	entry.Status = CalendarSaleOver
	if night.Offsale != 0 && night.Offsale <= now {
		return entry, nil
	}

	// Count the seats and places that are left.
	ref, err := e.catalog.Event(ctx, night.ID)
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
		for _, a := range areaCounts(ref, v.Inventory()) {
			entry.Left += a.Free
			entry.Capacity += a.Capacity
		}
		return nil
	}); err != nil {
		return entry, err
	}
	entry.Categories = nameCategories(ref, byCategory)

	// Work out the status from the start of the sale and those counts.
	onsale := ref.Settings.Onsale()
	entry.Name = ref.Settings.Name
	entry.OnsaleAt = localtime.Optional(onsale)
	entry.Status = CalendarOnSale
	if now < onsale {
		entry.Status = CalendarUpcoming
	} else if entry.Left == 0 {
		entry.Status = CalendarSoldOut
	}

	// Find the lowest price among the categories that have something left. An upcoming night shows the prices at the start of its
	// sale.
	var cheapest progress.Category // its Left is 0 until a category is found
	const generalSale = ""         // no channel
	stock, err := scanStock(ctx, ref, generalSale, max(now, onsale), func(category progress.Category) {
		cheapestSoFar := cheapest.Left == 0 || category.Price < cheapest.Price
		if category.Left > 0 && cheapestSoFar {
			cheapest = category
		}
	})
	if stock != nil && stock.Currency != "" && cheapest.Left > 0 {
		entry.Price = &Money{Amount: cheapest.Price, Currency: stock.Currency}
		entry.PlusTax = cheapest.PlusTax
	}
	return entry, err
}

// nameCategories gives names to counts that are indexed by category, and leaves out categories without seats or places. It returns
// nil if counts is nil.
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
