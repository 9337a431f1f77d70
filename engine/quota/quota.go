// Package quota limits the memory that the events and charts of one organizer take on each node. Admin.Quotas returns an engine's
// [Quotas].
//
// Each venue has a limit for each [Name]. A limit that was set for the venue applies to every caller. Otherwise a default
// applies, but only to callers that are restricted to certain venues, and to all of their venues together. The state machine
// enforces the limits, so concurrent calls cannot exceed them.
package quota

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// Name says what a quota limits.
type Name string

// The quotas. An event counts until it is deleted or archived.
const (
	Events        Name = "events"
	Seats         Name = "seats"          // of all events. The places of standing areas do not count
	SettingsBytes Name = "settings_bytes" // of all events' settings, with the earlier prices that holds were made at
	Charts        Name = "charts"         // versions of charts, and drafts
	ChartBytes    Name = "chart_bytes"    // of these versions' canonical JSON and of drafts, and again for each chart that an event has moved to
	Deletions     Name = "deletions"      // of events, charts and drafts in the last 24 hours; at the limit, no new ones are accepted
)

// Names returns the names of all quotas.
func Names() []Name {
	names := make([]Name, directory.Resources)
	for r := range directory.Resources {
		names[r] = Name(r.String())
	}
	return names
}

// Default, in [Change.Limits], removes a venue's own limit.
const Default = directory.Default

// ErrExceeded means that a request would exceed a quota. *[Error] says which.
var ErrExceeded = directory.ErrQuotaExceeded

// Error says which quota a request would exceed. Nothing was changed.
type Error struct {
	Quota Name
	Limit int64
	Total int64 // what there would be with the request
}

func (e *Error) Error() string {
	return fmt.Sprintf("usher: the quota %s is %d, and this request would bring it to %d: delete what is no longer needed, or ask an admin to raise the quota",
		e.Quota, e.Limit, e.Total)
}

func (*Error) Unwrap() error { return ErrExceeded }

const directoryGroup = 0

type cluster interface {
	Reader(group int) *raftfsm.Replica
	AwaitFreshness(ctx context.Context, group int) error
	AwaitWrites(ctx context.Context, group int) error
	Commit(ctx context.Context, group int, cmd command.Command) (shard.Result, error)
}

// Quotas reads and sets the quotas of venues. Its methods are safe for concurrent use.
type Quotas struct {
	impl any // *service, hidden to keep builds fast: see engine/instance.go
}

type service struct {
	replicas cluster
	ready    func(context.Context, ...error) error
	venues   func(context.Context) []string
}

// serviceOf returns nil for a nil or zero Quotas, so that methods panic only if they need its state.
func serviceOf(quotas *Quotas) (s *service) {
	if quotas != nil {
		s, _ = quotas.impl.(*service)
	}
	return s
}

// New is for package engine. ready returns why a call cannot be served, and venues those to which the caller is restricted.
func New(set cluster, ready func(context.Context, ...error) error, venues func(context.Context) []string) *Quotas {
	return &Quotas{&service{set, ready, venues}}
}

// Usage is what a venue uses of its quotas.
type Usage struct {
	VenueID string       `json:"venue_id"`
	Quotas  map[Name]Use `json:"quotas"`
}

// Use is what a venue uses of one quota.
type Use struct {
	Used int64 `json:"used"`
	// Counted is what counts against Limit: Used plus, for a default limit, the usage of the caller's other venues.
	Counted int64 `json:"counted"`
	Limit   int64 `json:"limit"`
	Default bool  `json:"default"` // no limit was set for the venue
}

// Usage returns what a venue uses. A venue needs no creation, so an unknown one uses nothing. Errors: *engine.InvalidError, read
// errors.
func (quotas *Quotas) Usage(ctx context.Context, venueID string) (Usage, error) {
	q := serviceOf(quotas)
	if err := q.ready(ctx, input.CheckID("venue_id", venueID)); err != nil {
		return Usage{}, err
	}
	if err := q.replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return Usage{}, err
	}
	u := Usage{VenueID: venueID, Quotas: make(map[Name]Use)}
	return u, q.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		used, counted := d.Usage(venueID, q.venues(ctx))
		for r, limit := range d.Limits(venueID) {
			use := Use{Used: used[r], Counted: counted[r], Limit: limit, Default: limit == Default}
			if use.Default {
				use.Limit = directory.Defaults[r]
			}
			u.Quotas[Name(directory.Resource(r).String())] = use
		}
	})
}

// Change sets limits of a venue.
type Change struct {
	VenueID string
	Limits  map[Name]int64 // 0 or more, or Default. The limits that it lacks stay as they are
}

// Set changes a venue's limits, and returns its usage. What the venue already has stays, even above a new limit. Errors:
// *engine.InvalidError, consensus errors.
func (quotas *Quotas) Set(ctx context.Context, c Change) (Usage, error) {
	q := serviceOf(quotas)
	if err := q.ready(ctx, input.CheckID("venue_id", c.VenueID)); err != nil {
		return Usage{}, err
	}

	cmd := &directory.SetQuota{Venue: c.VenueID}
	for r := range cmd.Limits {
		cmd.Limits[r] = directory.Unchanged
	}
	for _, name := range slices.Sorted(maps.Keys(c.Limits)) {
		r := slices.Index(Names(), name)
		switch {
		case r < 0:
			return Usage{}, input.Invalid(string(name), "is not a quota: there are %v", Names())
		case c.Limits[name] < Default:
			return Usage{}, input.Invalid(string(name), "%d is negative", c.Limits[name])
		}
		cmd.Limits[r] = c.Limits[name]
	}

	if _, err := q.replicas.Commit(ctx, directoryGroup, cmd); err != nil {
		return Usage{}, err
	}
	if err := q.replicas.AwaitWrites(ctx, directoryGroup); err != nil {
		return Usage{}, replicas.Applied(err)
	}
	u, err := quotas.Usage(ctx, c.VenueID)
	return u, replicas.Applied(err)
}
