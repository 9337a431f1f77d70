package engine

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"iter"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/spelling"
)

// A list filters by the catalog's listings and summaries first, and loads only the events that it returns.

// EventFilter selects events; the zero value selects all. Results are sorted by date, then by show time
// (events without one first), then by event id.
type EventFilter struct {
	Series  string
	VenueID string
	From    string      // YYYY-MM-DD, inclusive
	To      string      // YYYY-MM-DD, inclusive
	Status  EventStatus // empty: any
	Query   string      // part of the name, venue or event id, case-insensitive; of the name also without accents
	Limit   int         // 1…1000; 0 means 100
	After   string      // EventPage.Next of the previous page
	// Own leaves out the events that the caller has no key for, such as other organizers' public ones: see access.Identity.IsStaffOf.
	Own         bool
	Unpublished bool // only unpublished events
	Descending  bool // reverses the order

	Stocks      bool   // lists stocks, by id, in place of events. From and To do not apply
	ChartID     string // only events on any version of this chart
	ChartSHA256 string // only events on this version of a chart, in hex
}

// EventPage is one page of events; Next is empty on the last page.
type EventPage struct {
	Items []Event `json:"items"`
	Next  string  `json:"next,omitempty"`
	// Incomplete means that items may be missing, because a group has halted: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// Events lists the events that the caller may see, in the order that EventFilter describes. Errors: *InvalidError, read errors.
func (eng *Engine) Events(ctx context.Context, f EventFilter) (EventPage, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, f.check()); err != nil {
		return EventPage{}, err
	}
	if err := e.catalog.AwaitFreshness(ctx); err != nil {
		return EventPage{}, err
	}
	list, err := e.catalog.List(catalogFilter(&f))
	if err != nil {
		return EventPage{}, err
	}
	return e.firstMatching(ctx, list, &f)
}

// filterMatches reports whether an event matches f. folded is f.Query after spelling.Fold.
func filterMatches(f *EventFilter, listing *catalog.Listing, summary *catalog.Summary, folded string, now time.Time) bool {
	hasQuery := strings.Contains(listing.LowerID, f.Query) || strings.Contains(summary.LowerName, f.Query) ||
		containsFolded(summary.FoldedName, folded)
	if !hasQuery {
		return false
	}
	if f.Unpublished && !summary.Unpublished {
		return false
	}
	chartID, chartSum := summary.Chart()
	if f.ChartID != "" && f.ChartID != chartID {
		return false
	}
	var inHex [2 * len(chartSum)]byte // on the stack, since this runs for every event
	if f.ChartSHA256 != "" && f.ChartSHA256 != string(hex.AppendEncode(inHex[:0], chartSum[:])) {
		return false
	}
	if listing.Cancelled {
		return f.Status == "" || f.Status == EventCancelled
	}
	return f.Status == "" || f.Status == statusAt(summary.StartsAt, listing.Offsale, now)
}

func (e *instance) firstMatching(ctx context.Context, list iter.Seq[*catalog.Listing], f *EventFilter) (EventPage, error) {
	page := EventPage{Items: []Event{}}
	room := paging.Room{Limit: f.Limit}
	lastKey := ""
	caller := identityFrom(ctx)
	now := e.cfg.Clock.Wall()
	folded := spelling.Fold(f.Query)
	for listing := range list {
		if f.Own && !caller.IsStaffOf(listing.ID) {
			continue
		}
		if listing.Halted {
			page.Incomplete = true
			continue
		}
		summary, err := e.catalog.Summary(listing)
		if err != nil {
			return EventPage{}, err
		}
		hidden := summary.Unpublished && !caller.IsStaffOf(listing.ID)
		if summary.Corrupt || hidden || !filterMatches(f, listing, summary, folded, now) {
			continue
		}

		if !e.finishListedEvent(ctx, listing) {
			continue
		}

		if room.Full() {
			page.Next = catalog.Cursor(lastKey)
			return page, nil
		}

		ev, shown, err := e.readListedEvent(ctx, listing.ID)
		if err != nil {
			return EventPage{}, err
		}
		if shown {
			page.Items = append(page.Items, ev)
			room.Add(&page.Items[len(page.Items)-1])
			lastKey = listing.Key
		}
	}
	return page, nil
}

func (e *instance) finishListedEvent(ctx context.Context, listing *catalog.Listing) bool {
	if listing.Active {
		return true
	}
	_, err := e.catalog.Event(ctx, listing.ID) // Looking the event up completes an interrupted creation.
	return err == nil
}

// readListedEvent does not show an event that has been deleted or hidden since it was listed.
func (e *instance) readListedEvent(ctx context.Context, id string) (ev Event, shown bool, _ error) {
	ref, err := e.catalog.Event(ctx, id)
	if err == nil {
		ev, err = e.describe(ctx, ref, txn.AsIs, omitChannelCounts)
	}
	hidden := ev.Unpublished && !identityFrom(ctx).IsStaffOf(id)
	if hidden || errors.Is(err, ErrUnknownEvent) {
		return Event{}, false, nil
	}
	return ev, err == nil, err
}

// check validates the filter, fills in Limit, decodes After, and converts Query to lower case.
func (f *EventFilter) check() error {
	if err := cmp.Or(
		input.PageLimit(&f.Limit), input.CheckOptionalDate("from", f.From), input.CheckOptionalDate("to", f.To),
		input.CheckOptionalID("series", f.Series), input.CheckOptionalID("venue_id", f.VenueID),
		input.CheckOptionalID("chart_id", f.ChartID), input.CheckOptionalSum("chart_sha256", f.ChartSHA256),
		input.OneOf("status", f.Status, EventOpen, EventCancelled, EventEnded), input.CheckPrintable("q", f.Query, settings.MaxName),
	); err != nil {
		return err
	}
	after, err := catalog.ParseCursor(f.After)
	if err != nil {
		return err
	}
	f.After = after
	f.Query = strings.ToLower(f.Query)
	return nil
}

func catalogFilter(f *EventFilter) catalog.Filter {
	return catalog.Filter{Series: f.Series, VenueID: f.VenueID, From: f.From, To: f.To, After: f.After, Descending: f.Descending, Stocks: f.Stocks}
}

func filterFinds(f *EventFilter, ref *catalog.Event) bool {
	containsQuery := func(text string) bool { return strings.Contains(strings.ToLower(text), strings.ToLower(f.Query)) }
	return containsQuery(ref.ID) || containsQuery(ref.Settings.Name) || containsFolded(spelling.Fold(ref.Settings.Name), spelling.Fold(f.Query))
}

// containsFolded takes results of spelling.Fold.
func containsFolded(name, query string) bool { return query != "" && strings.Contains(name, query) }
