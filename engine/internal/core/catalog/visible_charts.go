package catalog

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// A chart must not give away an unpublished event. A caller sees a version if it may see an event on that version, or may replace
// the chart. A version without events may be a near copy of the one that an unpublished event uses, so it is hidden from a caller
// who cannot see every version with events.

// VisibleChart returns the version with hexSum, or else the newest that the caller may see. private means that other callers may
// get another result. A hidden version is reported as unknown.
func (c *Catalog) VisibleChart(ctx context.Context, chartID, hexSum string) (sum [32]byte, private bool, err error) {
	sum, err = c.ChartSum(ctx, chartID, hexSum)
	if err != nil {
		return sum, false, err
	}

	users, err := c.usersOf(chartID)
	if err != nil || users.isVisible(visitor, sum) {
		return sum, false, err
	}
	switch caller := c.Identity(ctx); {
	case users.isVisible(caller, sum) || c.mayReplace(caller, chartID):
		return sum, true, nil
	case users.halted: // an event that cannot be read may be published, so the result is unknown
		return sum, true, outcome.ErrHalted
	case hexSum == "":
		sum, err = c.newestShown(caller, chartID, users)
		return sum, true, err
	}
	return sum, true, unknownChart(chartID, hexSum)
}

var visitor = &access.Identity{Role: access.Nobody}

func (c *Catalog) newestShown(caller *access.Identity, chartID string, users *chartUsers) (sum [32]byte, _ error) {
	var versions []directory.ChartVersion // none if the chart has just been deleted
	if err := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { versions, _ = d.ChartVersions(chartID, nil) }); err != nil {
		return sum, err
	}
	versions = users.onlyVisible(caller, versions)
	if len(versions) == 0 {
		return sum, unknownChart(chartID, "")
	}
	return versions[0].Sum, nil
}

// ChartForEvent returns the version of a chart for an event. The caller must be allowed to see that version, since an event shows
// its chart. It asks the leader: another node may just have stored a version.
func (c *Catalog) ChartForEvent(ctx context.Context, chartID, hexSum string) ([32]byte, error) {
	sum, err := c.ChartSum(replicas.WithLevel(ctx, replicas.Linearizable), chartID, hexSum)
	if err != nil {
		return sum, err
	}

	// The full check searches all events, so the cheaper ones come first.
	caller := c.Identity(ctx)
	knowsChart := !caller.Limited() || c.hasEventOn(caller, chartID, sum) || c.ownsChart(caller, chartID)
	if !knowsChart {
		sum, _, err = c.VisibleChart(ctx, chartID, hexSum)
	}
	return sum, err
}

func (c *Catalog) hasEventOn(caller *access.Identity, chartID string, sum [32]byte) (found bool) {
	isChart := func(u directory.ChartUse) bool { return u.ChartID == chartID && u.Sum == sum }
	_ = c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { // a halted replica shows nothing
		for _, venue := range caller.Venues {
			for _, id := range slices.Backward(d.EventsAt(venue)) {
				found = slices.ContainsFunc(d.Listed(id).Charts, isChart) && caller.IsStaffOf(id)
				if found {
					return
				}
			}
		}
	})
	return found
}

func (c *Catalog) mayReplace(caller *access.Identity, chartID string) bool {
	return caller.May(access.Make) && c.ownsChart(caller, chartID)
}

// ownsChart treats a nil caller as unrestricted.
func (c *Catalog) ownsChart(caller *access.Identity, chartID string) (owns bool) {
	if caller == nil {
		return true
	}
	_ = c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { owns = d.OwnsChart(chartID, caller.Venues) }) // a halted replica shows nothing
	return owns
}

// chartUsers says which events are on the versions of one chart. It never changes.
type chartUsers struct {
	published map[[32]byte]bool     // the versions that have a published event
	hidden    map[[32]byte][]string // the ids of the events on each other version
	halted    bool                  // some events are of halted groups, and count as unpublished
}

func (u *chartUsers) isVisible(caller *access.Identity, sum [32]byte) bool {
	return u.hasVisibleEvent(caller, sum) || u.allVisible(caller)
}

func (u *chartUsers) hasVisibleEvent(caller *access.Identity, sum [32]byte) bool {
	return u.published[sum] || slices.ContainsFunc(u.hidden[sum], caller.IsStaffOf)
}

func (u *chartUsers) allVisible(caller *access.Identity) bool {
	for sum := range u.hidden {
		if !u.hasVisibleEvent(caller, sum) {
			return false
		}
	}
	return true
}

func (u *chartUsers) onlyVisible(caller *access.Identity, versions []directory.ChartVersion) []directory.ChartVersion {
	if u.allVisible(caller) {
		return versions
	}
	return slices.DeleteFunc(versions, func(v directory.ChartVersion) bool { return !u.hasVisibleEvent(caller, v.Sum) })
}

// usersOf caches its result until the index changes.
func (c *Catalog) usersOf(chartID string) (*chartUsers, error) {
	x, err := c.index()
	if err != nil {
		return nil, err
	}
	if known, ok := x.charts.Load(chartID); ok {
		return known.(*chartUsers), nil
	}

	// A version is decided once it has a published event, so most events need not be read.
	u := &chartUsers{published: make(map[[32]byte]bool), hidden: make(map[[32]byte][]string)}
	undecided := func(use directory.ChartUse) bool { return use.ChartID == chartID && !u.published[use.Sum] }
	for l := range x.byKey.Backward() { // archived events come last, and are seldom needed
		// l.Charts spares reading the settings, but only if they have never changed: the directory may not show a move to another
		// chart yet.
		hasFirstSettings := l.version <= 1
		if hasFirstSettings && !slices.ContainsFunc(l.Charts, undecided) {
			continue
		}
		s, err := c.Summary(l)
		if err != nil {
			return nil, err
		}
		switch id, sum := s.Chart(); {
		case id != chartID:
		case u.published[sum]:
		case s.Unpublished:
			u.hidden[sum] = append(u.hidden[sum], l.ID)
		default:
			u.published[sum] = true
			delete(u.hidden, sum)
		}
	}

	for _, l := range x.halted {
		for _, use := range l.Charts {
			if undecided(use) {
				u.hidden[use.Sum] = append(u.hidden[use.Sum], l.ID)
				u.halted = true
			}
		}
	}
	x.charts.Store(chartID, u)
	return u, nil
}
