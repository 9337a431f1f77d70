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

type ListedChart struct {
	directory.ChartVersion
	ChartSummary
	Name   string
	Events int // how many of the caller's events are on any of its versions
}

// OwnCharts returns a page of the charts of the caller's venues whose id or name contains query, sorted by id.
func (c *Catalog) OwnCharts(ctx context.Context, query, after string, limit int) (list []ListedChart, err error) {
	venues, err := c.WholeVenues(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.Replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return nil, err
	}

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

	// Only the charts that match need their summaries, which cost more than their names.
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

// eventsByChart counts an event once, even if it uses several versions of a chart. No venues means all.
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

func (c *Catalog) listedSum(caller *access.Identity, current *directory.ChartVersion) ([32]byte, error) {
	// Only a caller who may make charts may see a version that would reveal an unpublished event.
	if caller.May(access.Make) {
		return current.Sum, nil
	}
	users, err := c.usersOf(current.ChartID)
	if err != nil || users.isVisible(caller, current.Sum) {
		return current.Sum, err
	}
	return c.newestShown(caller, current.ChartID, users)
}

func ChartSearch(query string) func(chartID, name string) bool {
	lower := strings.ToLower(query)
	folded := spelling.Fold(query)
	return func(chartID, name string) bool {
		if strings.Contains(strings.ToLower(chartID+"\n"+name), lower) {
			return true
		}
		return folded != "" && strings.Contains(spelling.Fold(name), folded)
	}
}

// WholeVenues returns the venues whose charts the caller owns. An empty result means all venues.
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

// CheckPage rejects a call from a web page unless the venues that allow the page's origin own the chart id. The log cannot
// enforce that, because it is given all the caller's venues, which share its quotas.
func (c *Catalog) CheckPage(ctx context.Context, chartID string) error {
	if caller := c.Identity(ctx); caller != nil && caller.Page != "" && !c.ownsChart(caller, chartID) {
		return ForeignChart(directory.ErrForeignChart)
	}
	return nil
}

func ForeignChart(err error) error {
	if errors.Is(err, directory.ErrForeignChart) {
		return fmt.Errorf("%w: %s", access.ErrForbidden, strings.TrimPrefix(err.Error(), "usher: "))
	}
	return err
}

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
