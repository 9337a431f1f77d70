package catalog

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// SameSeries compares numbers too, because a name alone does not identify a series.
func (ref *Event) SameSeries(other *Event) bool {
	return ref.Settings.Series != "" && ref.Settings.Series == other.Settings.Series && ref.SeriesNo == other.SeriesNo
}

// SeriesListings returns the events of ref's series by date, without loading them.
func (ref *Event) SeriesListings(ctx context.Context) ([]*Listing, error) {
	return ref.SeriesListingsIn(ctx, Period{})
}

// Period selects events of a series by their dates. The zero value selects all.
type Period struct {
	From, To string // YYYY-MM-DD, inclusive
	// WithoutPast skips the events that have begun and whose sale has ended, so that listing a series does not get slower as it
	// ages. The cut is made by date, so some past events may remain.
	WithoutPast bool
}

func (ref *Event) SeriesListingsIn(ctx context.Context, p Period) ([]*Listing, error) {
	return ref.Catalog.seriesListings(ctx, ref.Group, ref.Settings.Series, ref.SeriesNo, p)
}

// seriesListings returns a series' completely created events, at the consistency level of ctx.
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

// firstCurrentDate returns a date before which all events of a series are over at now, in unix ms. An event that is over stays
// over, so the result is cached as long as the index.
func (c *Catalog) firstCurrentDate(series string, now int64) (string, error) {
	x, err := c.index()
	if err != nil {
		return "", err
	}
	if known, ok := x.currentFrom.Load(series); ok {
		return known.(string), nil
	}

	// Days before the last two are over in every time zone, but an earlier event may still be on sale.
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
	*Listing
	*Summary
	Past bool // it has begun, and its sale is over
}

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

// Between takes inclusive bounds as YYYY-MM-DD. An empty one is no bound.
func (n DatedNight) Between(from, to string) bool {
	if n.EventDate < from {
		return false
	}
	return to == "" || n.EventDate <= to
}
