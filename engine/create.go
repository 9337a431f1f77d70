package engine

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/chartstore"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// CreateEvent creates an event on a chart, in three steps: the directory places it, which makes its id
// unique; its group creates it; the directory marks it active. The next call that needs the event completes
// an interrupted creation. Errors: *InvalidError, ErrUnknownChart, ErrEventExists, ErrIdempotencyMismatch,
// and those of consensus. OutcomeApplied means that the event is placed. A repeated request gets the first answer or, if the
// event has been changed or cancelled since, the event as it is.
func (e *Engine) CreateEvent(ctx context.Context, spec EventSpec) (Event, error) {
	if err := e.check(ctx); err != nil {
		return Event{}, err
	}
	set, on, err := e.creator.place(ctx, &spec)
	if err != nil {
		return Event{}, err
	}
	ev, err := e.eventWithChannels(ctx, set.eventID())
	if err == nil && ev.SettingsVersion == 1 && ev.Status != EventCancelled {
		ev.Warnings = spec.doubtfulPrices(on)
		err = ev.undoSales(set)
	}
	if err != nil {
		return Event{}, replicas.Applied(err) // the event is placed, and the next call that needs it completes it
	}
	return ev, nil
}

// undoSales sets an event back to what it was when it was created with these settings, so that a repeated request gets the same
// answer.
func (ev *Event) undoSales(set *settings) error {
	first, err := set.firstChannels()
	kept := 0
	ev.Channels, kept = asCreated(first)
	ev.Version, ev.Seats = uint64(kept), SeatCounts{Total: ev.Seats.Total, Available: ev.Seats.Total - kept, Blocked: kept}
	for i := range ev.Areas {
		a := &ev.Areas[i]
		a.Free, a.Held, a.Booked = a.Capacity, 0, 0
	}
	if ev.Status == EventEnded && !hasEnded(ev.StartsAt, ev.OffsaleAt.UnixMilli(), ev.CreatedAt) {
		ev.Status = EventOpen
	}
	return err
}

// eventCreator creates events with their waiting rooms.
type eventCreator struct {
	replicas  *replicas.Set
	charts    *chartstore.Store
	catalogue *catalogue
	providers map[string]payment.Provider // by method: an event's prices must be possible with one of them
}

// place checks an event's settings and places it in the directory. It returns them as they are stored, and the event's chart.
func (c *eventCreator) place(ctx context.Context, spec *EventSpec) (*settings, *chart.Chart, error) {
	set, err := spec.normalize()
	if err != nil {
		return nil, nil, err
	}
	sum, err := c.catalogue.chartSum(ctx, spec.ChartID, "")
	if err != nil {
		return nil, nil, err
	}
	x, err := c.charts.Index(sum)
	if err != nil {
		return nil, nil, err
	}
	if err := set.fitPrices(x); err != nil {
		return nil, nil, err
	}
	if err := set.setFirstChannels(spec.Channels, x); err != nil {
		return nil, nil, err
	}
	if err := c.checkPossible(ctx, &set); err != nil {
		return nil, nil, err
	}
	place, err := c.newPlacement(ctx, &set, sum)
	if err != nil {
		return nil, nil, err
	}
	if place.Create.OffsaleAt, err = c.saleEnd(ctx, &set); err != nil {
		return nil, nil, err
	}
	if place.Create.Plan, err = c.charts.PutPlan(ctx, x); err != nil {
		return nil, nil, err
	}
	id := place.Create.ID
	err = c.propose(ctx, place)
	if caller := CallerFrom(ctx); errors.Is(err, ErrEventExists) && caller.MayRepeatKeyless && set.IdempotencyKey != "" {
		// It may be the caller's from before its requests were taken for repetitions of those without a key.
		place.Create.Epoch = keyEpoch(caller.Name, id, set.IdempotencyKey)
		err = c.propose(ctx, place)
	}
	if errors.Is(err, ErrEventExists) {
		err = c.catalogue.existsError(ctx, id)
	}
	return &set, x.Chart(), err
}

// checkPossible refuses a new event that the payment methods, some nodes or other events stand against.
func (c *eventCreator) checkPossible(ctx context.Context, set *settings) error {
	if err := c.checkCharges(set.pricing()); err != nil {
		return err
	}
	if what := set.needsBoxOffice(); what != "" {
		if err := c.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, what); err != nil {
			return err
		}
	}
	if err := c.checkRoom(ctx, set); err != nil {
		return err
	}
	err := c.catalogue.checkTimeIsFree(ctx, set, set.eventID())
	if errors.Is(err, ErrEventExists) {
		if placed, placedErr := c.isPlaced(ctx, set.eventID()); placed || placedErr != nil {
			return placedErr // this may be a repeated creation
		}
	}
	return err
}

// needsBoxOffice names a setting that nodes before raftfsm.BoxOfficeVersion would ignore; empty: there is none.
func (s *settings) needsBoxOffice() string {
	switch {
	case !s.PriceSettings.isEmpty():
		return "ticket types, fees and vouchers"
	case s.FirstChannels != nil:
		return "events with channels in their settings"
	case s.Limits.limitClaims():
		return "events with min_per_claim or max_per_claim"
	case s.KeepAfterDecline:
		return "events with keep_after_decline"
	}
	return ""
}

// propose places an event. The epoch makes this repeatable: a second placement with the same epoch finds the first one's event.
func (c *eventCreator) propose(ctx context.Context, place *directory.PlaceEvent) error {
	r := propose.NewRequest()
	r.Cmd = place
	res, err := c.replicas.Propose(ctx, 0, r, true)
	if err == nil {
		err = res.Err
	}
	return err
}

// keyEpoch returns the epoch of an event that a caller creates with an idempotency key.
func keyEpoch(caller, eventID, key string) (epoch [16]byte) {
	h := sha256.Sum256([]byte("epoch\x00" + caller + "\x00" + eventID + "\x00" + key))
	copy(epoch[:], h[:])
	return epoch
}

// newPlacement returns the command that places the event in the directory. The epoch is derived from the
// idempotency key, if there is one: a repeated request is recognised by it for ever.
func (c *eventCreator) newPlacement(ctx context.Context, set *settings, sum [32]byte) (*directory.PlaceEvent, error) {
	meta, err := json.Marshal(set)
	if err != nil {
		return nil, err
	}
	if len(meta) > inventory.MaxMetaLen {
		return nil, &InvalidError{"prices", "the event's settings are too large"}
	}
	p := &directory.PlaceEvent{Series: set.Series, ChartID: set.ChartID}
	p.Create = shard.CreateEvent{ID: set.eventID(), Chart: sum, Meta: meta, Rules: set.rules()}
	if set.OnsaleAt != nil {
		p.Create.OnsaleAt = max(set.OnsaleAt.UnixMilli(), 0)
	}
	if _, err := rand.Read(p.Create.Secret[:]); err != nil {
		return nil, err
	}
	if set.IdempotencyKey == "" {
		_, err = rand.Read(p.Create.Epoch[:])
		return p, err
	}
	caller := CallerFrom(ctx)
	if caller.MayRepeatKeyless {
		caller.Name = "" // with or without a caller's key, the same request gives the same event
	}
	p.Create.Epoch = keyEpoch(caller.Name, p.Create.ID, set.IdempotencyKey)
	return p, nil
}

// finish creates a placed event in its group and marks it active in the directory.
func (c *eventCreator) finish(ctx context.Context, p *directory.Placement) error {
	var packed *shard.Chart
	var create shard.CreateEvent
	if err := c.replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { packed, create = d.Chart(p.Create.Chart), d.CreationOf(p) }); err != nil {
		return err
	}
	if packed == nil {
		return fmt.Errorf("%w: %s", ErrUnknownChart, p.ChartID)
	}
	if err := c.charts.Send(ctx, int(p.Group), packed); err != nil {
		return err
	}
	if err := c.charts.SendPlan(ctx, int(p.Group), p.Create.Plan); err != nil {
		return err
	}
	var set settings
	err := json.Unmarshal(create.Meta, &set)
	if err == nil {
		create.Channels, err = set.firstChannels()
	}
	if err != nil {
		return fmt.Errorf("%w: settings of event %s: %w", ErrDamaged, p.Create.ID, err)
	}
	r := propose.NewRequest()
	r.Cmd = &create
	res, err := c.replicas.Propose(ctx, int(p.Group), r, true)
	if err == nil {
		err = res.Err
	}
	if err != nil {
		return fmt.Errorf("usher: cannot create event %s in group %d: %w", p.Create.ID, p.Group, err)
	}
	if err := c.finishRoom(ctx, p, &set, res.Event); err != nil {
		return err
	}
	r = propose.NewRequest()
	r.Cmd = &directory.ActivateEvent{EventID: p.Create.ID}
	if res, err = c.replicas.Propose(ctx, 0, r, true); err == nil {
		err = res.Err
	}
	return err
}

// readsRooms returns nil if all nodes can read the commands of waiting rooms, else ErrNoWaitingRoom.
func (c *eventCreator) readsRooms(ctx context.Context) error {
	version, err := c.replicas.Version(ctx, raftfsm.RoomsVersion)
	if err == nil && version < raftfsm.RoomsVersion {
		err = fmt.Errorf("%w: the cluster's version is %d, waiting rooms need %d: some nodes run an older version of usher", ErrNoWaitingRoom, version, raftfsm.RoomsVersion)
	}
	return err
}

// openRoom creates the event's waiting room, or adds the event to its series' room. It can be repeated: the
// random values of later calls have no effect.
func (c *eventCreator) openRoom(ctx context.Context, group int, event uint32, id string, s *settings) error {
	if err := c.readsRooms(ctx); err != nil {
		return err
	}
	room := &waitroom.OpenRoom{ID: "event/" + id, Event: event, Config: s.WaitingRoom.config()}
	if s.WaitingRoom.Scope == ScopeSeries {
		room.ID = "series/" + s.Series
	}
	if s.OnsaleAt != nil {
		room.Config.OpensAt = max(s.OnsaleAt.UnixMilli(), 0)
	}
	for _, b := range [][]byte{room.Secret[:], room.Seed[:], room.Epoch[:]} {
		if _, err := rand.Read(b); err != nil {
			return err
		}
	}
	r := propose.NewRequest()
	r.Cmd = room
	res, err := c.replicas.Propose(ctx, group, r, true)
	if err == nil {
		err = res.Err
	}
	if err != nil {
		return fmt.Errorf("usher: cannot open waiting room %s in group %d: %w", room.ID, group, err)
	}
	return nil
}

// checkRoom refuses a new event whose waiting room differs from that of its series, because the events of a
// series share one room. If two events are created at the same moment, the settings of the first one count.
func (c *eventCreator) checkRoom(ctx context.Context, set *settings) error {
	if set.WaitingRoom == nil {
		return nil
	}
	if err := c.replicas.AwaitVersion(ctx, raftfsm.RoomsVersion, "waiting rooms"); err != nil {
		return err
	}
	if set.WaitingRoom.InvitedOnly {
		if err := c.replicas.AwaitVersion(ctx, raftfsm.InvitationsVersion, "waiting rooms for invited people"); err != nil {
			return err
		}
	}
	if set.WaitingRoom.Scope != ScopeSeries {
		return nil
	}
	if err := c.replicas.AwaitWrites(ctx, 0); err != nil {
		return err
	}
	all, err := c.catalogue.all()
	if err != nil {
		return err
	}
	own, err := json.Marshal(set.WaitingRoom)
	if err != nil {
		return err
	}
	nights := 0
	for _, p := range all {
		if p.Series != set.Series || p.ID == set.eventID() {
			continue
		}
		shared, err := sharedRoom(p)
		switch {
		case err != nil:
			return err
		case shared == nil:
			continue
		case !bytes.Equal(shared, own):
			return &InvalidError{"waiting_room", fmt.Sprintf("differs from that of %s: the events of series %s share one", p.ID, set.Series)}
		}
		if nights++; nights >= waitroom.MaxNights {
			return &InvalidError{"waiting_room.scope", fmt.Sprintf("series %s already has %d events that share a waiting room, the most possible", set.Series, nights)}
		}
	}
	return nil
}

// sharedRoom returns the settings of the series' waiting room as a placed event has them, or nil.
func sharedRoom(p *directory.Listed) ([]byte, error) {
	s, err := firstSettings(p)
	if err != nil || s.WaitingRoom == nil || s.WaitingRoom.Scope != ScopeSeries {
		return nil, err
	}
	return json.Marshal(s.WaitingRoom)
}

// finishRoom opens the waiting room of an event that is being created.
func (c *eventCreator) finishRoom(ctx context.Context, p *directory.Placement, s *settings, event uint32) error {
	if s.WaitingRoom == nil {
		return nil
	}
	err := c.openRoom(ctx, int(p.Group), event, p.Create.ID, s)
	if errors.Is(err, ErrNoWaitingRoom) {
		return nil // the cluster still has nodes of an older version; roomOf opens the room later
	}
	return err
}

// saleEnd returns when a new event's sale ends, in unix ms; 0 means never. Without OffsaleAt it is the end
// of the event's day, unless that has passed or the sale begins only after it.
func (c *eventCreator) saleEnd(ctx context.Context, set *settings) (int64, error) {
	over, err := set.endOfDay()
	if err != nil {
		return 0, err
	}
	now := unixMilli(c.replicas.Reader(0).Now())
	if set.OffsaleAt == nil {
		if !now.Before(over) || set.OnsaleAt != nil && !set.OnsaleAt.Before(over) {
			return 0, nil
		}
		if reads, err := c.readsSaleEnds(ctx); err != nil || !reads {
			return 0, err
		}
		return over.UnixMilli(), nil
	}
	if now.Before(over) && !now.Before(*set.OffsaleAt) {
		placed, err := c.isPlaced(ctx, set.eventID()) // if so, this may be a repeated creation
		if err == nil && !placed {
			err = &InvalidError{"offsale_at", fmt.Sprintf("%s has passed, and event_date %s has not: nothing could be sold", set.OffsaleAt.Format(time.RFC3339), set.EventDate)}
		}
		if err != nil {
			return 0, err
		}
	}
	return max(set.OffsaleAt.UnixMilli(), 1), c.replicas.AwaitVersion(ctx, raftfsm.SaleEndsVersion, "events with offsale_at")
}

// readsSaleEnds reports whether all nodes can read ends of sales. A cluster that was just founded has no
// version yet, so readsSaleEnds waits for that briefly. It does not wait for an upgrade to finish.
func (c *eventCreator) readsSaleEnds(ctx context.Context) (bool, error) {
	version, err := c.replicas.Version(ctx, raftfsm.SaleEndsVersion)
	if err == nil && version == 0 {
		if err = c.replicas.AwaitVersion(ctx, 1, "ends of sales"); errors.Is(err, ErrStarting) {
			return false, nil
		}
		if err == nil {
			version, err = c.replicas.Version(ctx, raftfsm.SaleEndsVersion)
		}
	}
	return version >= raftfsm.SaleEndsVersion, err
}

// isPlaced reports whether the directory has the event.
func (c *eventCreator) isPlaced(ctx context.Context, eventID string) (there bool, err error) {
	if err := c.replicas.AwaitWrites(ctx, 0); err != nil {
		return false, err
	}
	err = c.replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { there = d.Placement(eventID) != nil })
	return there, err
}

// checkCharges refuses a price that no payment method accepts, since a buyer can buy a single seat.
func (c *eventCreator) checkCharges(s *pricing.Settings) error {
	for price, field := range s.ForPlaces() {
		if price.Amount > 0 {
			if why := c.whyNotCharged(price); why != "" {
				return &InvalidError{field + ".amount", why}
			}
		}
	}
	return nil
}

// whyNotCharged says why no payment method accepts a price; empty if one does.
func (c *eventCreator) whyNotCharged(price Money) string {
	var why []string
	for _, method := range sortedKeys(c.providers) {
		p, ok := c.providers[method].(payment.PriceChecker)
		if !ok {
			return ""
		}
		err := p.CheckPrice(price)
		var refused *payment.PriceError
		if !errors.As(err, &refused) {
			return "" // the provider could not say, so the price is allowed
		}
		why = append(why, fmt.Sprintf("%s does not take %v", method, refused))
	}
	return strings.Join(why, "; ")
}
