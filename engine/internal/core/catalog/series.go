package catalog

import (
	"context"
	"errors"

	"github.com/usherhq/usher/shard"
)

// SameSeries reports whether both events belong to one series, and so share a group.
func (ref *Event) SameSeries(other *Event) bool {
	return ref.Settings.Series != "" && ref.Settings.Series == other.Settings.Series && ref.SeriesNo == other.SeriesNo
}

// SeriesListings returns the events of ref's series in the order of their dates, without loading them; none if it has no series.
func (ref *Event) SeriesListings(ctx context.Context) ([]*Listing, error) {
	return ref.Catalog.seriesListings(ctx, ref.Group, ref.Settings.Series, ref.SeriesNo)
}

func (c *Catalog) seriesListings(ctx context.Context, group int, series string, no uint32) (all []*Listing, _ error) {
	if series == "" {
		return nil, nil
	}
	for _, group := range [...]int{0, group} {
		if err := c.Replicas.AwaitFreshness(ctx, group); err != nil {
			return nil, err
		}
	}
	list, err := c.List(Filter{Series: series})
	if err != nil {
		return nil, err
	}
	for l := range list {
		if l.Active && l.SeriesNo == no {
			all = append(all, l)
		}
	}
	return all, nil
}

// SeriesEvents loads the events of SeriesListings.
func (ref *Event) SeriesEvents(ctx context.Context) (all []*Event, _ error) {
	listings, err := ref.SeriesListings(ctx)
	for _, l := range listings {
		if other, err := ref.Catalog.Event(ctx, l.ID); err == nil {
			all = append(all, other)
		} else if !errors.Is(err, shard.ErrUnknownEvent) { // it may have been deleted since
			return nil, err
		}
	}
	return all, err
}
