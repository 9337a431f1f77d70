package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

var (
	// ErrNotCurrentNight means that a booking has no place in an area with units on the current night: the first of its series that is
	// not over. See NightUnits.EndsAt.
	ErrNotCurrentNight = boxoffice.ErrNotCurrentNight
	// ErrUnitUnavailable means that a booking has a unit that a request names or that a new chart lacks, or that all free units are excluded.
	ErrUnitUnavailable = boxoffice.ErrUnitUnavailable
	// ErrTooFewUnits means that an adjustment or a new chart would give an area more places than it has units.
	ErrTooFewUnits = boxoffice.ErrTooFewUnits
)

// AssignRequest gives a stay its rooms: see chart.Area.Units. At most one of Units, Exclude and Unassign may be set. Without any, the
// stay keeps the units that it has, and each of its other places gets a free one.
type AssignRequest struct {
	BookingID      string
	Units          []string // the stay gets exactly these. They may be fewer than its places
	Exclude        []string // the stay gets any units but these, and leaves those of them that it has
	Unassign       bool     // the stay gives back all its units
	IdempotencyKey string   // a retry returns the booking as it is then
}

func (r *AssignRequest) check() error {
	switch {
	case r.Unassign && len(r.Units)+len(r.Exclude) > 0:
		return input.Invalid("unassign", "cannot be combined with units or exclude")
	case len(r.Units) > 0 && len(r.Exclude) > 0:
		return input.Invalid("exclude", "cannot be combined with units")
	case len(r.Units) > MaxSeatsPerHold:
		return input.Invalid("units", "has more than %d units", MaxSeatsPerHold)
	case len(r.Exclude) > MaxSeatsPerHold:
		return input.Invalid("exclude", "has more than %d units", MaxSeatsPerHold)
	}
	return nil
}

// Assign sets the units of a stay that includes the current night, from that night until its departure or its next gap. It changes no
// count, and a request without Units or Exclude always finds a unit for each place. Errors: ErrUnknownBooking, ErrNotCurrentNight,
// ErrUnitUnavailable, *InvalidError, idempotency errors, and consensus errors.
func (eng *Engine) Assign(ctx context.Context, r AssignRequest) (Booking, error) {
	e := instanceOf(eng)
	units := slices.Concat(r.Units, r.Exclude)
	named := r.Unassign || len(r.Units) > 0
	request, err := json.Marshal([]any{r.BookingID, named, units})
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID), err, r.check())
	if err != nil {
		return Booking{}, err
	}
	var cmd *boxoffice.Assign
	return commit(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "assign", r.IdempotencyKey), Fields: []string{string(request)}, Optimistic: true,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd = &boxoffice.Assign{Event: ref.No, Booking: n, Named: named, Units: units, Key: key}
			return cmd, bookings.PlanAssign(ctx, ref, cmd)
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error {
			if !errors.Is(res.Err, ErrUnitUnavailable) {
				return nil
			}
			tonight, err := e.catalog.ByNumber(ctx, ref.Group, cmd.Nights[0].Event)
			if err != nil {
				return res.Err
			}
			return unitError(tonight, res)
		},
		ReadBack: bookingAfter(ctx, n),
	})
}

// unitError explains ErrUnitUnavailable and ErrTooFewUnits. The latter can be about an area of a new chart, which ref lacks.
func unitError(ref *catalog.Event, res *shard.Result) error {
	areas := ref.Chart.Areas()
	units := catalog.UnitsOf(ref.Chart)
	switch isCount := errors.Is(res.Err, ErrTooFewUnits); {
	case isCount && int(res.Number) < len(areas):
		return fmt.Errorf("%w: %s on %s, with its adjustments", res.Err, areas[res.Number].AreaID, ref.ID)
	case isCount || int(res.Number) > len(units):
		return res.Err
	case res.Number == 0:
		return fmt.Errorf("%w: all that are free on %s are excluded", res.Err, ref.ID)
	}
	return fmt.Errorf("%w: %s is assigned to a booking on %s", res.Err, units[res.Number-1].Name, ref.ID)
}

// AssignedUnit is a unit that a booking has, or has had on nights that are over.
type AssignedUnit struct {
	Unit     string   `json:"unit"`
	EventIDs []string `json:"event_ids"` // its nights, by date
}

type unitsOfNight struct {
	event *catalog.Event
	units []string
}

func assignedUnits(nights []unitsOfNight) (all []AssignedUnit) {
	slices.SortFunc(nights, func(a, b unitsOfNight) int { return catalog.InOrder(a.event, b.event) })
	for _, night := range nights {
		for _, name := range night.units {
			i := slices.IndexFunc(all, func(u AssignedUnit) bool { return u.Unit == name })
			if i < 0 {
				i = len(all)
				all = append(all, AssignedUnit{Unit: name})
			}
			all[i].EventIDs = append(all[i].EventIDs, night.event.ID)
		}
	}
	return all
}

// NightUnits says which stay has which unit on one night.
type NightUnits struct {
	EventID string `json:"event_id"`
	// EndsAt is when the next night becomes the current one: the end of this night's sale, but between 04:00 and 12:00 on the
	// next day. It is zero if the event has no units.
	EndsAt     time.Time    `json:"ends_at,omitzero"`
	Units      []Unit       `json:"units"`      // in chart order
	Unassigned []Unassigned `json:"unassigned"` // in the order of their sale
}

// Unit is a named place of an area, such as a room.
type Unit struct {
	Unit      string `json:"unit"`
	AreaID    string `json:"area_id"`
	BookingID string `json:"booking_id,omitempty"` // empty: it is free
}

// Unassigned counts a booking's places in one area that have no unit yet.
type Unassigned struct {
	BookingID string `json:"booking_id"`
	AreaID    string `json:"area_id"`
	Quantity  int    `json:"quantity"`
}

// Units returns the units of a night with their bookings, and the bookings that still lack units. It visits all bookings of the night.
// Errors: ErrUnknownEvent, and read errors.
func (s *Spans) Units(ctx context.Context, eventID string) (NightUnits, error) {
	ref, _, err := instanceOf(s.eng).find(ctx, catalog.EventID(eventID))
	if err != nil {
		return NightUnits{}, err
	}
	var stays []stayOfNight
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		ref = v.Event
		stays = staysOfNight(v)
		return nil
	}); err != nil {
		return NightUnits{}, err
	}

	// A booking's id is that of its first record, which may be on an earlier night.
	night := NightUnits{EventID: ref.ID, Units: []Unit{}, Unassigned: []Unassigned{}}
	bookingOf := make(map[string]string)
	for _, stay := range stays {
		whole, err := records.WholeBooking(ctx, records.Ref{Event: ref, Number: stay.record})
		if err != nil {
			return NightUnits{}, err
		}
		id := whole.Event.BookingID(whole.Number)
		for _, unit := range stay.units {
			bookingOf[unit] = id
		}
		for _, area := range slices.Sorted(maps.Keys(stay.unassigned)) {
			if places := stay.unassigned[area]; places > 0 {
				night.Unassigned = append(night.Unassigned, Unassigned{BookingID: id, AreaID: ref.Chart.Areas()[area].AreaID, Quantity: int(places)})
			}
		}
	}
	for _, area := range ref.Chart.Shown().Areas() {
		for _, name := range area.Units {
			night.Units = append(night.Units, Unit{Unit: name, AreaID: area.AreaID, BookingID: bookingOf[name]})
		}
	}
	if len(night.Units) > 0 {
		night.EndsAt = ref.Settings.Local(unixMilli(ref.NightEnds()))
	}
	return night, nil
}

type stayOfNight struct {
	record     uint32
	units      []string
	unassigned map[uint32]uint32 // places by area
}

func staysOfNight(v txn.View) (stays []stayOfNight) {
	night := v.Inventory()
	plan := night.Plan()
	for n := uint32(1); n <= night.Bookings() && len(plan.Units()) > 0; n++ {
		stay := stayOfNight{record: n, units: v.Office.Units(v.No, n), unassigned: boxoffice.PlacesWithUnits(night, n)}
		for _, name := range stay.units {
			index, _ := plan.FindUnit(name)
			stay.unassigned[plan.Units()[index].Area]--
		}
		if len(stay.unassigned) > 0 {
			stays = append(stays, stay)
		}
	}
	return stays
}
