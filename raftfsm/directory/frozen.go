package directory

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
)

// Frozen is the directory at one moment, for a snapshot. It must not be written to.
type Frozen struct {
	Groups int
	Time   int64 // unix milliseconds of the log
	Charts []*shard.Chart
	Names  []ChartVersion // in order of naming
	Drafts []*Draft       // by chart id
	Listed []*Listed
	Nodes  Membership
	Era    Era
	Keys   []*Key
	Audit  AuditLog
	// Keyless is as Directory.Keyless returns it.
	Keyless int64
	// Sessions are in order of creation.
	Sessions []*Session

	Integrations Integrations
	GuestSecret  *GuestSecret // may be nil
	Profiles     []*Profile
	Staff        []*Staff
	FormerStaff  []string
	Creations    []Creation
	Quotas       []SetQuota // by venue
	Deletions    []Deletion
	Tombstones   []Tombstones
	Requests     []*Request // the oldest first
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
		Requests:     d.requests.freeze(),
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
		Creations:    slices.Clip(d.creations),
	}
}

// SetEra restores the era from a snapshot.
func (d *Directory) SetEra(e Era) { d.era = e }

// SetMembership restores the nodes from a snapshot.
func (d *Directory) SetMembership(m Membership) { d.nodes = m }

// PutPlacement adds an event from a snapshot. It returns false for an unknown group or a duplicate.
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

	type series struct {
		name string
		no   uint32
	}
	load := make([]int, d.groups+1)
	firstOfSeries := make(map[series]*Listed)
	totals := make(map[string]Amounts)
	for i, event := range d.events {
		count(totals, event, 1)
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
