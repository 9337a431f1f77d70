package catalog

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/directory"
)

// ListedVersion is a chart's version in a list. Its Events are only those on this version.
type ListedVersion struct {
	ListedChart
	Current bool
}

// ChartVersions returns a page of a chart's versions, the newest first. The cursor after is the hex SHA-256 of the previous
// page's last version.
func (c *Catalog) ChartVersions(ctx context.Context, chartID, after string, limit int) (list []ListedVersion, err error) {
	venues, err := c.WholeVenues(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.AwaitFreshness(ctx); err != nil {
		return nil, err
	}
	versions, err := c.visibleVersions(ctx, chartID, venues)
	if err != nil {
		return nil, err
	}

	first := 1 + slices.IndexFunc(versions, func(v directory.ChartVersion) bool { return hex.EncodeToString(v.Sum[:]) == after })
	if first == 0 && after != "" {
		return nil, input.ErrCursor
	}
	events, err := c.eventsByVersion(chartID, venues)
	if err != nil {
		return nil, err
	}

	for i := first; i < len(versions) && len(list) < limit; i++ {
		listed := ListedVersion{ChartVersion: versions[i], Events: events[versions[i].Sum], Current: i == 0}
		listed.Name, err = c.Charts.Name(listed.Sum)
		if err == nil {
			listed.ChartSummary, err = c.Charts.Summary(listed.Sum)
		}
		err = cmp.Or(err, ctx.Err())
		if errors.Is(err, directory.ErrUnknownChart) {
			continue // it was deleted meanwhile
		}
		if err != nil {
			return nil, err
		}
		list = append(list, listed)
	}
	return list, nil
}

func (c *Catalog) visibleVersions(ctx context.Context, chartID string, venues []string) ([]directory.ChartVersion, error) {
	var versions []directory.ChartVersion
	if err := c.Replicas.RetryAfterCatchUp(ctx, directoryGroup, func() (err error) {
		viewErr := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { versions, err = d.ChartVersions(chartID, venues) })
		return cmp.Or(viewErr, err)
	}); err != nil {
		return nil, ForeignChart(err)
	}

	caller := c.Identity(ctx)
	if caller.May(access.Make) {
		return versions, nil
	}
	users, err := c.usersOf(chartID)
	if err != nil {
		return nil, err
	}
	versions = users.onlyVisible(caller, versions)
	if len(versions) == 0 {
		return nil, unknownChart(chartID, "")
	}
	return versions, nil
}

// eventsByVersion reads the events' own settings, because the directory would count too many: for a minute after a failed move,
// it lists an event on both charts. No venues means all.
func (c *Catalog) eventsByVersion(chartID string, venues []string) (map[[32]byte]int, error) {
	x, err := c.index()
	if err != nil {
		return nil, err
	}
	events := make(map[[32]byte]int)
	for l := range x.byKey.All() {
		if len(venues) > 0 && !slices.Contains(venues, l.Venue()) {
			continue
		}
		s, err := c.Summary(l)
		if err != nil {
			return nil, err
		}
		if id, sum := s.Chart(); id == chartID {
			events[sum]++
		}
	}
	return events, nil
}
