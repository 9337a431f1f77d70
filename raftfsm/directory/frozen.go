package directory

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
)

// This file connects the directory, the state of group 0, with snapshots. Freeze takes a cheap copy that can be written out while
// commands go on. The setters rebuild a directory from a snapshot, and Check verifies the result.

// Frozen is the directory at one moment, for a snapshot. It must not be written to.
type Frozen struct {
	Groups int
	Time   int64 // unix milliseconds of the log
	Charts []*shard.Chart
	Names  []ChartVersion // the versions of the charts, in order of naming
	Drafts []*Draft       // by chart id
	Listed []*Listed      // all events, in order of creation
	Nodes  Membership
	Era    Era    // whether and how the cluster was restored
	Keys   []*Key // the API keys, in order of creation
	Audit  AuditLog
	// Keyless is the last time at which the cluster had API keys, but still accepted calls without one. It is in unix ms, and 0 if
	// that never happened.
	Keyless int64
	// Sessions are in order of creation.
	Sessions []*Session

	Integrations Integrations
	GuestSecret  *GuestSecret // may be nil
	Profiles     []*Profile
	Staff        []*Staff
	FormerStaff  []string
	Quotas       []SetQuota // by venue
	Deletions    []Deletion
	Tombstones   []Tombstones // how many events each group has deleted
	erasures     erasures
}

// Freeze returns the directory's present state. Later changes do not affect it. It does not read the archive.
func (d *Directory) Freeze() *Frozen {
	return &Frozen{
		Groups:       d.groups,
		Time:         d.time,
		Charts:       d.charts.Freeze(),
		Drafts:       d.sortedDrafts(),
		Quotas:       d.freezeQuotas(),
		Deletions:    slices.Clip(d.deletions),
		Tombstones:   d.freezeTombstones(),
		Names:        slices.Clip(d.names),
		Listed:       d.Events(),
		Nodes:        d.nodes,
		Era:          d.era,
		Keys:         slices.Clip(d.ring.keys),
		Audit:        d.AuditLog(),
		Keyless:      d.ring.keyless,
		Sessions:     d.Sessions(),
		Integrations: d.integrations,
		erasures:     d.erasures,
		GuestSecret:  d.guestSecret,
		Profiles:     d.profiles,
		Staff:        d.staff,
		FormerStaff:  d.formerStaff,
	}
}

// SetEra restores the era from a snapshot. The era says whether and how the cluster was restored from a backup.
func (d *Directory) SetEra(e Era) { d.era = e }

// SetMembership restores the nodes from a snapshot.
func (d *Directory) SetMembership(m Membership) { d.nodes = m }

// PutPlacement adds an event from a snapshot, in the group that was chosen when it was created. It returns
// false if there is no such group, or the event is there already.
func (d *Directory) PutPlacement(p *Placement) bool {
	if p.Group == 0 || int(p.Group) > d.groups || d.Listed(p.Create.ID) != nil {
		return false
	}
	d.add(d.listed(p))
	return true
}

// Check verifies every invariant.
func (d *Directory) Check() error {
	if len(d.byID) != len(d.events) {
		return fmt.Errorf("%d event ids for %d placements", len(d.byID), len(d.events))
	}

	// Go through the events. Each must be indexed, and be in the same group as its series.
	type series struct {
		name string
		no   uint32
	}
	load := make([]int, d.groups+1)
	firstOfSeries := make(map[series]*Listed)
	totals := make(map[string]Amounts)
	for i, event := range d.events {
		count(totals, event, 1) // add the event to its venue's use of quotas
		if d.byID[event.ID] != i {
			return fmt.Errorf("event %s is placement %d, its id leads to %d", event.ID, i, d.byID[event.ID])
		}
		key := series{event.Series, event.SeriesNo}
		first := cmp.Or(firstOfSeries[key], event)
		firstOfSeries[key] = first
		if event.Series != "" && first.Group != event.Group {
			return fmt.Errorf("event %s of series %s is in group %d, the series in %d", event.ID, event.Series, event.Group, first.Group)
		}
		load[event.Group]++
	}

	// The stored counts must match the recounted ones.
	if !maps.Equal(totals, d.totals) {
		return fmt.Errorf("the venues' totals are %v, recounted %v", d.totals, totals)
	}
	if !slices.Equal(load, d.load) {
		return fmt.Errorf("events by group are %v, recounted %v", d.load, load)
	}
	if err := errors.Join(d.ring.check(), d.audit.chunks.check(), d.checkDrafts()); err != nil {
		return err
	}
	return d.checkMembers()
}
