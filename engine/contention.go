package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/watch"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The contention statistics identify a seat by its position in the chart, and leave out standing places. The router chooses the
// mode of a ModeAuto claim from them and from the request's shape.

func (c *claim) chooseMode(r *HoldRequest) error {
	mode := cmp.Or(r.Mode, c.parts[0].ref.Settings.Strategy)
	if mode == ModeAuto {
		return c.route(r)
	}
	if settings.ModeNumber(mode) < 0 {
		return settings.CheckMode("mode", mode)
	}
	c.mode = mode
	return nil
}

func (c *claim) route(r *HoldRequest) error {
	events := func(yield func(*catalog.Event) bool) {
		for i := range c.parts {
			if !yield(c.parts[i].ref) {
				return
			}
		}
	}

	// A claim takes no substitutes by default, and never if it requires unchanged seats or is for a package or a span.
	request := router.Inputs{Tier: r.Tier, Accept: string(r.Accept)}
	if request.Accept == "" || r.hasVersions() || r.hasNights() {
		request.Accept = string(AcceptExact)
	}
	request.Nights, request.Party, request.NamedSeats = r.shape()

	decision, err := c.e.router.Choose(events, request)
	if err != nil {
		return err
	}

	c.mode = Mode(decision.Pattern)
	c.memory().routedAt = time.Now()
	c.routing = &Routing{Pattern: c.mode, Because: decision.Because}
	return nil
}

func (r *HoldRequest) hasVersions() bool {
	return r.Expected != nil || r.IfVersion != nil ||
		slices.ContainsFunc(r.Items, func(it ItemRequest) bool { return it.Expected != nil || it.IfVersion != nil })
}

// shape returns the number of events that the request would hold, the most people in one of them, and whether it names all its seats.
func (r *HoldRequest) shape() (nights, party int, named bool) {
	countSeats := func(seats []string, areas []AreaRequest, best *BestRequest) int {
		n := len(seats)
		for _, a := range areas {
			n += a.Quantity
		}
		if best != nil {
			n += best.Quantity
		}
		return n
	}
	if len(r.Items) == 0 {
		return 1, countSeats(r.SeatIDs, r.Areas, r.Best), r.Best == nil
	}
	named = true
	for i := range r.Items {
		it := &r.Items[i]
		party = max(party, countSeats(it.SeatIDs, it.Areas, it.Best))
		named = named && it.Best == nil
	}
	if r.AnyOf {
		return 1, party, named
	}
	return len(r.Items), party, named
}

// count records the claim's end in the metrics, and returns err.
func (c *claim) count(err error) error {
	c.e.metrics.Claim(settings.ModeNumber(c.mode), err)
	if c.admission.shown {
		c.e.metrics.AdmissionOfClaim(err, c.admission.mayBeginSession())
	}
	if c.routing != nil {
		c.e.metrics.Route(settings.ModeNumber(c.mode))
		c.e.router.Observe(time.Since(c.extra.routedAt))
	}
	return err
}

// countAttempts records a group's result in the contention statistics. A seat counts as lost if it was taken, or has changed
// since the caller read it. Other errors say nothing about contention.
func (c *claim) countAttempts(group int, res *shard.Result, granted []inventory.Granted) {
	const won, lost = true, false
	if c.e.cfg.HeatOff || res.Replayed { // A replayed result was counted the first time.
		return
	}

	if res.Err == nil {
		for i := range granted {
			part := &c.parts[i]
			if len(granted) < len(c.parts) {
				part = c.partOf(group, granted[i].Event)
			}
			seats := granted[i].Seats
			part.ref.Attempts.Attempt(part.ref.Chart.Places(billing.SeatsOf(seats)), won)

			// A claim that got substitutes has also lost the seats that it wanted.
			if part.item.IfGone != inventory.GoneReplace {
				continue
			}
			if gone := seatsWithout(part.item.Seats, seats); len(gone) > 0 {
				part.ref.Attempts.Attempt(part.ref.Chart.Places(gone), lost)
			}
		}
		return
	}

	if res.Err == ErrSeatsUnavailable || res.Err == ErrVersionConflict {
		seats := make([]uint32, 0, 8)
		for _, conflict := range res.Conflicts {
			if _, _, isArea := inventory.SplitCode(conflict.Seat); !isArea {
				seats = append(seats, conflict.Seat)
			}
		}
		ref := c.partOf(group, res.Event).ref
		ref.Attempts.Attempt(ref.Chart.Places(seats), lost)
	}
}

// MaxHeatSeats is the most seats in a result of Heat.
const MaxHeatSeats = 200

// Heat reports an event's contention as this node has seen it, with the most contested seats: 0 ≤ seats ≤ MaxHeatSeats. Package
// [heat] defines what is counted. Heat scans every seat: call it about once a second and share the result.
func (eng *Engine) Heat(ctx context.Context, eventID string, seats int) (heat.Report, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err = cmp.Or(err, input.InRange("seats", seats, 0, MaxHeatSeats)); err != nil {
		return heat.Report{}, err
	}
	available, err := watch.Availability(ref)
	if err != nil {
		return heat.Report{}, err
	}

	r := e.heat.Report(ref.HeatKey(), ref.Shape, seats, available)
	r.EventID = ref.ID
	sections := ref.Chart.Shown().Chart().Sections
	for i := range r.Sections {
		r.Sections[i].Section = sections[r.Sections[i].Index].Name
	}
	for i := range r.Seats {
		r.Seats[i].SeatID = ref.Chart.Shown().ID(r.Seats[i].Index)
	}
	return r, nil
}
