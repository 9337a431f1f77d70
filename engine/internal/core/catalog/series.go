package catalog

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// This file lists the events of a series. A series is a set of events that belong together, such as a run or a season. It is
// identified by its name together with its number, SeriesNo, and all its events are in one group.
//
// In this file, ref is a loaded event, and a Listing describes an event without loading it. Listing.Active says that the event's
// creation is complete.

// SameSeries reports whether both events belong to one series, and so share a group.
func (ref *Event) SameSeries(other *Event) bool {
	return ref.Settings.Series != "" && ref.Settings.Series == other.Settings.Series && ref.SeriesNo == other.SeriesNo
}

// SeriesListings returns the events of ref's series in the order of their dates, without loading them; none if it has no series.
func (ref *Event) SeriesListings(ctx context.Context) ([]*Listing, error) {
	return ref.SeriesListingsIn(ctx, Period{})
}

// Period selects events of a series by their dates. The zero value selects all.
type Period struct {
	From, To string // YYYY-MM-DD, inclusive
	// WithoutPast skips the past events of a series, so that listing a series does not get slower as it ages. An event is past if it has
	// begun and its sale has ended. The cut is made by date, so the result may still contain some past events.
	WithoutPast bool
}

// SeriesListingsIn returns the events of ref's series in a period, in the order of their dates, without loading them.
func (ref *Event) SeriesListingsIn(ctx context.Context, p Period) ([]*Listing, error) {
	return ref.Catalog.seriesListings(ctx, ref.Group, ref.Settings.Series, ref.SeriesNo, p)
}

// seriesListings returns the completely created events of the series with this name and number. It first waits until the directory
// (group 0) and the series' group are as current as ctx demands.
func (c *Catalog) seriesListings(ctx context.Context, group int, series string, no uint32, p Period) (all []*Listing, _ error) {
	if series == "" {
		return nil, nil
	}
	for _, group := range [...]int{directoryGroup, group} {
		if err := c.Replicas.AwaitFreshness(ctx, group); err != nil {
			return nil, err
		}
	}
	if p.WithoutPast {
		first, err := c.firstCurrentDate(series, c.Replicas.Reader(group).Now())
		if err != nil {
			return nil, err
		}
		p.From = max(p.From, first)
	}
	list, err := c.List(Filter{Series: series, From: p.From, To: p.To})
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

// firstCurrentDate returns a date before which all events of the named series are over at now, in unix ms: they have begun, and their
// sales have ended. An event that is over stays over, so the result is cached until the index of events is replaced.
func (c *Catalog) firstCurrentDate(series string, now int64) (string, error) {
	x, err := c.index()
	if err != nil {
		return "", err
	}
	if known, ok := x.currentFrom.Load(series); ok {
		return known.(string), nil
	}

	// Start two days ago, since earlier days are over in every time zone. Then move the date back to the earliest event that is still
	// on sale, if there is one.
	first := time.UnixMilli(now).UTC().AddDate(0, 0, -2).Format(time.DateOnly)
	for l := range x.bySeries.Ascend(&Listing{Listed: &directory.Listed{Series: series}}) {
		if l.Series != series || l.date() >= first {
			break
		}
		if saleIsOver := l.Offsale != 0 && l.Offsale <= now; !saleIsOver {
			first = l.date()
			break
		}
	}
	x.currentFrom.Store(series, first)
	return first, nil
}

// SeriesEvents loads all events of ref's series, in the order of their dates.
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

// DatedNight is an event of a series, which need not be loaded.
type DatedNight struct {
	*Listing      // the event's id, its sort key and the end of its sale
	*Summary      // the few settings that lists show
	Past     bool // it has begun, and its sale is over
}

// DatedNights returns the events of ref's series in a period that the caller may see.
func (ref *Event) DatedNights(ctx context.Context, period Period, now time.Time) (all []DatedNight, _ error) {
	listings, err := ref.SeriesListingsIn(ctx, period)
	caller := ref.Catalog.Identity(ctx)
	for _, listing := range listings {
		summary, err := ref.Catalog.Summary(listing)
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
		all = append(all, DatedNight{Listing: listing, Summary: summary, Past: saleIsOver && !now.Before(summary.StartsAt)})
	}
	return all, err
}

// Between reports whether the night's date lies within two inclusive bounds. Each is YYYY-MM-DD, or empty for no bound.
func (n DatedNight) Between(from, to string) bool {
	if n.EventDate < from {
		return false
	}
	return to == "" || n.EventDate <= to
}
