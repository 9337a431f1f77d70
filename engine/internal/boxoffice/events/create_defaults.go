package events

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
)

// newSettings validates a new event's settings. A missing time zone comes from its venue's events, and a missing waiting room
// from its series.
func (m *Manager) newSettings(ctx context.Context, spec settings.Spec, key txn.Key) (*settings.Settings, error) {
	if spec.WithoutWaitingRoom && spec.WaitingRoom != nil {
		return nil, input.Invalid("without_waiting_room", "cannot be combined with waiting_room")
	}
	needsRoom := spec.Series != "" && spec.WaitingRoom == nil && !spec.WithoutWaitingRoom
	if spec.StockID != "" || spec.Timezone != "" && !needsRoom {
		return settings.New(&spec)
	}
	if err := m.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return nil, err
	}

	// A retry must arrive at the settings of the first attempt, whatever has become of the other events since.
	first, err := m.firstAttempt(&spec, key)
	if err != nil {
		return nil, err
	}
	if first != nil {
		spec.Timezone = cmp.Or(spec.Timezone, first.Timezone)
		if needsRoom && first.WaitingRoom != nil && first.WaitingRoom.Scope == eventspec.ScopeSeries {
			spec.WaitingRoom = first.WaitingRoom
		}
		return settings.New(&spec)
	}

	if spec.Timezone == "" {
		spec.Timezone, err = m.zoneOfVenue(spec.VenueID)
		if err != nil {
			return nil, err
		}
	}
	set, err := settings.New(&spec)
	if err != nil || !needsRoom {
		return set, err
	}
	return m.inRoomOfSeries(ctx, spec, set)
}

// firstAttempt returns the settings with which key has already placed the event, or nil.
func (m *Manager) firstAttempt(spec *settings.Spec, key txn.Key) (*settings.Settings, error) {
	id := (&settings.Settings{Spec: *spec}).EventID()
	var placement *directory.Placement
	err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { placement = d.Placement(id) })
	if err != nil || placement == nil || !isEpochOfKey(placement.Create.Epoch, id, key) {
		return nil, err
	}
	first, err := settings.Read(id, placement.Create.Meta)
	return &first, err
}

// zoneOfVenue returns "" if the venue's events give no zone.
func (m *Manager) zoneOfVenue(venue string) (string, error) {
	zones, err := m.ZonesOf(venue)
	if err != nil || len(zones) == 0 {
		return "", err
	}
	return zones[0], RequireOneZone(zones)
}

func RequireOneZone(zones []string) error {
	if len(zones) > 1 {
		return input.Invalid("timezone", "is required, because the venue has events in %s", strings.Join(zones, " and "))
	}
	return nil
}

// zoneWitnesses bounds the cost of a new event at a venue that has had thousands.
const zoneWitnesses = 20

// ZonesOf returns the time zones of a venue's newest events, from this node's replicas. Cancelled events count only if there are
// no others, since their zone cannot be corrected. Stocks and standalone waiting rooms never count.
func (m *Manager) ZonesOf(venue string) (zones []string, _ error) {
	var newest []*directory.Listed
	if err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		ids := d.EventsAt(venue)
		for _, id := range ids[max(len(ids)-zoneWitnesses, 0):] {
			newest = append(newest, d.Listed(id))
		}
	}); err != nil {
		return nil, err
	}
	var ofCancelled []string
	for _, l := range newest {
		other, err := m.peek(l)
		switch {
		case err != nil:
			return nil, err
		case other == nil || !other.TakesPlace():
		case other.cancelled:
			ofCancelled = append(ofCancelled, other.Timezone)
		default:
			zones = append(zones, other.Timezone)
		}
	}
	if len(zones) == 0 {
		zones = ofCancelled
	}
	slices.Sort(zones)
	return slices.Compact(zones), nil
}

// inRoomOfSeries returns set unchanged if the series has no waiting room.
func (m *Manager) inRoomOfSeries(ctx context.Context, spec settings.Spec, set *settings.Settings) (*settings.Settings, error) {
	sharing, err := m.inRoomWith(ctx, set, m.Venues(ctx))
	if err != nil || len(sharing) == 0 {
		return set, err
	}
	spec.WaitingRoom = sharing[0].Settings.WaitingRoom
	set, err = settings.New(&spec)
	if err == nil {
		err = m.checkSharing(ctx, set, sharing)
	}
	if cause, ok := errors.AsType[*invalid.FieldError](err); ok {
		return nil, input.Invalid("without_waiting_room", "is required, because the event cannot join the waiting room of series %s (%s: %s)", spec.Series, cause.Field, cause.Problem)
	}
	return set, err
}

type sibling struct {
	settings.Settings
	offsale   int64 // unix ms; 0 for never
	cancelled bool
}

// peek reads an event from this node's replicas without loading it. It falls back on the placement if the group lacks the event
// or has halted, and returns nil for a deleted event.
func (m *Manager) peek(l *directory.Listed) (*sibling, error) {
	var meta []byte
	other := new(sibling)
	_ = m.Replicas.Reader(int(l.Group)).ViewOffice(func(o *boxoffice.Office) {
		if no, found := o.Seats().Find(l.ID); found {
			meta = o.Seats().Meta(no)
			other.offsale = o.Seats().Facts(no).OffsaleAt
			other.cancelled = o.IsCancelled(no)
		}
	})
	if meta == nil {
		var p *directory.Placement
		if err := m.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { p = d.Placement(l.ID) }); err != nil || p == nil {
			return nil, err
		}
		meta = p.Create.Meta
		other.offsale = p.Create.OffsaleAt
	}
	var err error
	other.Settings, err = settings.Read(l.ID, meta)
	return other, err
}
