package catalog

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/chartstore"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/spelling"
)

// ListedChart is a chart in a list.
type ListedChart struct {
	directory.ChartVersion
	chartstore.Summary
	Name   string
	Events int // of the caller, on any of its versions
}

// OwnCharts returns up to limit charts of these venues, or of all, by id. They come after an id, and have query in their id or name.
func (c *Catalog) OwnCharts(ctx context.Context, venues []string, query, after string, limit int) (list []ListedChart, err error) {
	if err := c.Replicas.AwaitFreshness(ctx, 0); err != nil {
		return nil, err
	}
	var owned []directory.ChartVersion
	var events []*directory.Listed
	if err := c.Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { owned, events = d.OwnedCharts(venues), d.Events() }); err != nil {
		return nil, err
	}
	owned = slices.DeleteFunc(owned, func(v directory.ChartVersion) bool { return v.ChartID <= after })
	slices.SortFunc(owned, func(a, b directory.ChartVersion) int { return strings.Compare(a.ChartID, b.ChartID) })
	uses := make(map[string]int)
	for _, l := range events {
		for i, u := range l.Charts {
			again := slices.ContainsFunc(l.Charts[:i], func(earlier directory.ChartUse) bool { return earlier.ChartID == u.ChartID })
			if !again && (len(venues) == 0 || slices.Contains(venues, l.Venue())) {
				uses[u.ChartID]++
			}
		}
	}
	lower, folded := strings.ToLower(query), spelling.Fold(query)
	for i := 0; i < len(owned) && len(list) < limit; i++ {
		one := ListedChart{ChartVersion: owned[i], Events: uses[owned[i].ChartID]}
		one.Name, err = c.Charts.Name(one.Sum)
		found := strings.Contains(strings.ToLower(one.ChartID+"\n"+one.Name), lower) || folded != "" && strings.Contains(spelling.Fold(one.Name), folded)
		if err == nil && found {
			one.Summary, err = c.Charts.Summary(one.Sum)
		}
		switch {
		case errors.Is(err, directory.ErrUnknownChart): // it was deleted meanwhile
		case err != nil:
			return nil, err
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case found:
			list = append(list, one)
		}
	}
	return list, nil
}

// ListedVenue is a venue in a list.
type ListedVenue struct {
	ID     string
	Events int
}

// OwnVenues returns up to limit venues after an id, by id: of these, or else of all that have an event.
func (c *Catalog) OwnVenues(ctx context.Context, venues []string, after string, limit int) (list []ListedVenue, err error) {
	if err := c.Replicas.AwaitFreshness(ctx, 0); err != nil {
		return nil, err
	}
	all, err := c.All()
	events := make(map[string]int)
	for _, l := range all {
		events[l.Venue()]++
	}
	if len(venues) == 0 {
		venues = slices.Collect(maps.Keys(events))
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(venues))) {
		if id > after && len(list) < limit {
			list = append(list, ListedVenue{id, events[id]})
		}
	}
	return list, err
}
