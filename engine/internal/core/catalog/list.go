package catalog

import (
	"context"
	"iter"
	"slices"
	"sort"
)

// Filter selects events by what their ids and the directory tell. Empty fields select all.
type Filter struct {
	Series, VenueID string
	From, To        string // YYYY-MM-DD, inclusive
	After           string // a Listing.Key
	Descending      bool
}

// Selects reports whether a filter without After selects an event.
func (f Filter) Selects(ref *Event) bool {
	return f.matchesSeriesAndVenue(ref.Settings.Series, ref.Settings.VenueID) && f.matchesDate(ref.Settings.EventDate)
}

func (f Filter) matchesSeriesAndVenue(series, venue string) bool {
	return (f.Series == "" || series == f.Series) && (f.VenueID == "" || venue == f.VenueID)
}

func (f Filter) matchesDate(date string) bool {
	return date >= f.From && (f.To == "" || date <= f.To)
}

// List returns the events that have a filter's series, venue and dates, and come after its position, in the order of their keys
// or its reverse. It loads none of them. Those of halted groups come first, whatever their dates and keys, since these may
// have been changed.
func (c *Catalog) List(f Filter) (iter.Seq[*Listing], error) {
	x, err := c.index()
	if err != nil {
		return nil, err
	}
	first := sort.Search(len(x.listings), func(i int) bool { return x.listings[i].Key > f.After && x.listings[i].date >= f.From })
	inOrder := slices.All(x.listings[first:])
	if f.Descending {
		end := sort.Search(len(x.listings), func(i int) bool {
			return f.After != "" && x.listings[i].Key >= f.After || f.To != "" && x.listings[i].date > f.To
		})
		inOrder = slices.Backward(x.listings[:end])
	}
	return func(yield func(*Listing) bool) {
		for _, l := range x.halted {
			if f.matchesSeriesAndVenue(l.Series, l.Venue()) && !yield(l) {
				return
			}
		}
		for _, l := range inOrder {
			if !f.matchesDate(l.date) || f.matchesSeriesAndVenue(l.Series, l.venue) && !yield(l) {
				return
			}
		}
	}, nil
}

// AwaitFreshness waits until List has the consistency level of ctx.
func (c *Catalog) AwaitFreshness(ctx context.Context) error {
	if err := c.Replicas.AwaitFreshness(ctx, 0); err != nil {
		return err
	}
	x, err := c.index()
	for i := 0; err == nil && i < len(x.groups); i++ {
		err = c.Replicas.AwaitFreshness(ctx, x.groups[i])
	}
	return err
}
