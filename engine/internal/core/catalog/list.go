package catalog

import (
	"context"
	"encoding/base64"
	"iter"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Filter selects events. Empty fields select all.
type Filter struct {
	Series, VenueID string
	From, To        string // YYYY-MM-DD, inclusive
	After           string // the Listing.Key after which the list continues
	Descending      bool
	Stocks          bool // selects stocks, which are otherwise left out
}

// Selects applies the filter to an event, ignoring After.
func (f Filter) Selects(ref *Event) bool {
	return f.matchesSeriesAndVenue(ref.Settings.Series, ref.Settings.VenueID) && f.matchesDate(ref.Settings.EventDate)
}

func (f Filter) matchesSeriesAndVenue(series, venue string) bool {
	seriesMatches := f.Series == "" || series == f.Series
	venueMatches := f.VenueID == "" || venue == f.VenueID
	return seriesMatches && venueMatches
}

func (f Filter) matchesDate(date string) bool {
	if isStock := date == ""; isStock || f.Stocks {
		return isStock == f.Stocks
	}
	tooEarly := date < f.From
	tooLate := f.To != "" && date > f.To
	return !tooEarly && !tooLate
}

// List returns events in the order of their keys, without loading them. The events of halted groups come first and ignore the
// filter's dates and After, because their present dates are unknown.
func (c *Catalog) List(f Filter) (iter.Seq[*Listing], error) {
	x, err := c.index()
	if err != nil {
		return nil, err
	}
	return x.list(f), nil
}

func (x *index) list(f Filter) iter.Seq[*Listing] {
	// Walk the tree in which the wanted events are adjacent.
	tree := x.byKey
	prefix := noPrefix
	switch {
	case f.Series != "":
		tree = x.bySeries
		prefix = seriesOf
	case f.VenueID != "":
		tree = x.byVenue
		prefix = venueOf
	}
	walk := tree.Ascend
	if f.Descending {
		walk = tree.Descend
	}

	// The ID of this made-up listing is the venue, because a venue is read from the start of an id.
	start := &Listing{Listed: &directory.Listed{ID: f.VenueID, Series: f.Series}, Key: f.firstKey()}
	return func(yield func(*Listing) bool) {
		for _, l := range x.halted {
			if f.matchesSeriesAndVenue(l.Series, l.Venue()) && settings.IsStockID(l.ID) == f.Stocks && !yield(l) {
				return
			}
		}
		for l := range walk(start) {
			switch {
			case prefix(l) != prefix(start), !f.matchesDate(l.date()):
				return
			case l.Key == f.After:
				continue
			case !f.matchesSeriesAndVenue(l.Series, l.Venue()):
				continue // the tree of series has the events of all venues
			}
			if !yield(l) {
				return
			}
		}
	}
}

func (f Filter) firstKey() string {
	const (
		afterAll    = "\xff" // sorts after every key, and after the rest of a key that begins with a date
		afterStocks = "0"    // a stock has no date, so its key begins with '!'
	)
	first := max(f.From, afterStocks)
	last := f.To + afterAll
	if f.Stocks {
		first = ""
		last = afterStocks
	}
	if !f.Descending {
		return max(f.After, first)
	}
	if f.After != "" {
		return min(f.After, last)
	}
	return last
}

// AwaitFreshness waits until List has the consistency level of ctx.
func (c *Catalog) AwaitFreshness(ctx context.Context) error {
	if err := c.Replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return err
	}
	x, err := c.index()
	for i := 0; err == nil && i < len(x.groups); i++ {
		err = c.Replicas.AwaitFreshness(ctx, x.groups[i])
	}
	return err
}

func Cursor(key string) string { return base64.RawURLEncoding.EncodeToString([]byte(key)) }

// ParseCursor returns the Listing.Key in a cursor, or input.ErrCursor.
func ParseCursor(cursor string) (key string, _ error) {
	decoded, err := base64.RawURLEncoding.DecodeString(cursor)
	key = string(decoded)
	wellFormed := cursor == "" || strings.Count(key, "!") == 2
	if err != nil || !wellFormed {
		return "", input.ErrCursor
	}
	return key, nil
}
