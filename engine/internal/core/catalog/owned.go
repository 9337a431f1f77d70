package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/spelling"
)

// This file lists the charts and venues that a caller owns, and checks the ownership of charts. A caller may be limited to some
// venues, and then owns the charts of these venues. All of this is read from the directory, which is group 0.

// ListedChart is a chart in a list.
type ListedChart struct {
	directory.ChartVersion
	ChartSummary
	Name   string
	Events int // how many of the caller's events are on any of its versions
}

// OwnCharts returns up to limit charts of the caller's venues, sorted by id. It selects those whose id sorts after the cursor, and
// whose id or name contains query.
func (c *Catalog) OwnCharts(ctx context.Context, query, after string, limit int) (list []ListedChart, err error) {
	venues, err := c.WholeVenues(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.Replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return nil, err
	}

	// Read the caller's charts, and sort those that come after the cursor.
	var owned []directory.ChartVersion
	var events []*directory.Listed
	err = c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		owned = d.OwnedCharts(venues)
		events = d.Events()
	})
	if err != nil {
		return nil, err
	}
	owned = slices.DeleteFunc(owned, func(v directory.ChartVersion) bool { return v.ChartID <= after })
	slices.SortFunc(owned, func(a, b directory.ChartVersion) int { return strings.Compare(a.ChartID, b.ChartID) })

	// Fill the page with the charts that match. Only these need their summaries, which cost more than their names.
	uses := eventsByChart(events, venues)
	matches := ChartSearch(query)
	for i := 0; i < len(owned) && len(list) < limit; i++ {
		listed := ListedChart{ChartVersion: owned[i], Events: uses[owned[i].ChartID]}
		listed.Sum, err = c.listedSum(c.Identity(ctx), &owned[i])
		if err == nil {
			listed.Name, err = c.Charts.Name(listed.Sum)
		}
		found := matches(listed.ChartID, listed.Name)
		if err == nil && found {
			listed.ChartSummary, err = c.Charts.Summary(listed.Sum)
		}
		switch {
		case errors.Is(err, directory.ErrUnknownChart): // it is hidden, or was deleted meanwhile
		case err != nil:
			return nil, err
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case found:
			list = append(list, listed)
		}
	}
	return list, nil
}

// eventsByChart counts the events on each chart id, for the given venues or, if there are none, for all. An event that uses several
// versions of a chart counts once.
func eventsByChart(events []*directory.Listed, venues []string) map[string]int {
	uses := make(map[string]int)
	for _, l := range events {
		if len(venues) > 0 && !slices.Contains(venues, l.Venue()) {
			continue
		}
		for i, u := range l.Charts {
			counted := slices.ContainsFunc(l.Charts[:i], func(earlier directory.ChartUse) bool { return earlier.ChartID == u.ChartID })
			if !counted {
				uses[u.ChartID]++
			}
		}
	}
	return uses
}

// listedSum returns the newest version that a caller may see of one of its own charts.
func (c *Catalog) listedSum(caller *access.Identity, current *directory.ChartVersion) ([32]byte, error) {
	// A caller who may make charts sees the current version. Others must not see a version that would reveal an unpublished event.
	if caller.May(access.Make) {
		return current.Sum, nil
	}
	// users says which events are on each version of the chart, and whether they are published.
	users, err := c.usersOf(current.ChartID)
	if err != nil || users.isVisible(caller, current.Sum) {
		return current.Sum, err
	}
	return c.newestShown(caller, current.ChartID, users)
}

// ChartSearch returns a function that reports whether a chart or a draft has query in its id or name.
func ChartSearch(query string) func(chartID, name string) bool {
	lower := strings.ToLower(query)
	folded := spelling.Fold(query)
	return func(chartID, name string) bool {
		if strings.Contains(strings.ToLower(chartID+"\n"+name), lower) {
			return true
		}
		// A name also matches if it differs only in accents.
		return folded != "" && strings.Contains(spelling.Fold(name), folded)
	}
}

// WholeVenues returns the venues whose charts the caller owns. An empty result means all venues. A caller that is limited to some
// events is rejected.
func (c *Catalog) WholeVenues(ctx context.Context) ([]string, error) {
	switch caller := c.Identity(ctx); {
	case caller == nil:
		return nil, nil
	case len(caller.Events) > 0:
		return nil, fmt.Errorf("%w: a caller that is limited to some events owns no charts", access.ErrForbidden)
	default:
		return caller.Venues, nil
	}
}

// CheckChartOwner rejects a caller whose venues do not own a chart id.
func (c *Catalog) CheckChartOwner(ctx context.Context, chartID string) error {
	venues, err := c.WholeVenues(ctx)
	if len(venues) == 0 {
		return err
	}
	return c.Replicas.RetryAfterCatchUp(ctx, directoryGroup, func() error {
		owns := false
		err := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { owns = d.OwnsChart(chartID, venues) })
		if err == nil && !owns {
			err = ForeignChart(directory.ErrForeignChart)
		}
		return err
	})
}

// CheckPage rejects a call from a web page, unless the caller's venues own the chart id. Suppose that a caller has venues A and B, but
// only A allows the page's origin. The call then has only A in its Venues, and must not touch B's charts. The log cannot enforce that,
// because it is given both venues, which share the caller's quotas. So the check is made here.
func (c *Catalog) CheckPage(ctx context.Context, chartID string) error {
	if caller := c.Identity(ctx); caller != nil && caller.Page != "" && !c.ownsChart(caller, chartID) {
		return ForeignChart(directory.ErrForeignChart)
	}
	return nil
}

// ForeignChart makes the error for a chart of another venue an access.ErrForbidden.
func ForeignChart(err error) error {
	if errors.Is(err, directory.ErrForeignChart) {
		return fmt.Errorf("%w: %s", access.ErrForbidden, strings.TrimPrefix(err.Error(), "usher: "))
	}
	return err
}

// ListedVenue is a venue in a list.
type ListedVenue struct {
	ID     string
	Events int
}

// OwnVenues returns a page of venues, sorted by id: the caller's or, for an unrestricted caller, all that have an event or a profile.
func (c *Catalog) OwnVenues(ctx context.Context, after string, limit int) (list []ListedVenue, err error) {
	venues, err := c.WholeVenues(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.Replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return nil, err
	}
	err = c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		ids := slices.Clone(venues)
		if len(venues) == 0 {
			ids = slices.Collect(d.Venues())
			for _, p := range d.Profiles() {
				ids = append(ids, p.Venue)
			}
		}
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			if id > after && len(list) < limit {
				list = append(list, ListedVenue{id, len(d.EventsAt(id))})
			}
		}
	})
	return list, err
}
