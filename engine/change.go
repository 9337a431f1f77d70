package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// ErrSettingsChanged means that an event's settings are no longer of the version that a change requires.
var ErrSettingsChanged = boxoffice.ErrSettingsChanged

// ErrTooManyChanges means that an event's prices were changed too often to keep all of them for its bookings.
var ErrTooManyChanges = boxoffice.ErrTooManySettings

// EventChange changes an event's settings.
type EventChange struct {
	EventID   string
	IfVersion uint32 // the Event.SettingsVersion that the change is for; 0: any
	// Change gets the present settings and changes them. VenueID, ChartID, Timezone, Series, Strategy and WaitingRoom must stay.
	// Channels is never nil, and has an empty Channel for each one of the event: deleting that ends the channel.
	// It may be called several times, if others change the event at the same moment. Its error is returned as it is.
	Change         func(*EventSpec) error
	IdempotencyKey string // as in EventSpec; a repeated request is answered with the event as it is then
	Fingerprint    string // describes the change, so that another one with the same IdempotencyKey is refused
}

// changeTries is how often a change is made anew after another one has come first.
const changeTries = 16

// ChangeEvent changes an event's settings. Holds and bookings keep the prices that they were made with. A new EventDate or
// ShowTime postpones the event: its id stays, and an end of the sale that was not given moves along. All of the
// change takes effect, or none. Errors: ErrUnknownEvent, *InvalidError, ErrSettingsChanged, ErrTooManyChanges, ErrEventCancelled,
// ErrEventExists if another event has the new date and time, *UnknownSeatError and *SeatsUnavailableError for the seats of
// channels, those of idempotency keys, and those of consensus.
func (e *Engine) ChangeEvent(ctx context.Context, r EventChange) (Event, error) {
	if err := e.check(ctx); err != nil {
		return Event{}, err
	}
	if r.Change == nil {
		return Event{}, &InvalidError{"change", "is required"}
	}
	if err := checkOptionalText("Idempotency-Key", r.IdempotencyKey); err != nil {
		return Event{}, err
	}
	if err := e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "changes of events"); err != nil {
		return Event{}, err
	}
	var warnings []chart.Problem
	var err error
	for range changeTries {
		if warnings, err = e.tryChange(ctx, &r); !errors.Is(err, ErrSettingsChanged) || r.IfVersion != 0 {
			break
		}
	}
	if err != nil {
		return Event{}, err
	}
	ev, err := e.eventWithChannels(ctx, r.EventID)
	if err != nil {
		return Event{}, replicas.Applied(err)
	}
	ev.Warnings = warnings
	return ev, nil
}

// tryChange changes the settings that this replica has, once it has caught up. It returns warnings about new prices.
func (e *Engine) tryChange(ctx context.Context, r *EventChange) ([]chart.Problem, error) {
	ref, err := e.newestEvent(ctx, r.EventID)
	if err != nil {
		return nil, err
	}
	cmd := &boxoffice.ChangeEvent{Event: ref.no, IfVersion: ref.version}
	if cmd.Key, err = officeKey(ctx, "change", ref, r.IdempotencyKey, r.Fingerprint, fmt.Sprint(r.IfVersion)); err != nil {
		return nil, err
	}
	if known, err := e.wasAnswered(ref, &cmd.Key); known || err != nil {
		return nil, err
	}
	if r.IfVersion != 0 && r.IfVersion != ref.version {
		return nil, ErrSettingsChanged
	}
	next, err := e.creator.changed(ctx, ref, r.Change, &cmd.Channels)
	if err != nil {
		return nil, err
	}
	if err := ref.describeChange(cmd, next); err != nil {
		return nil, err
	}
	q := propose.NewRequest()
	q.Cmd = cmd
	res, err := e.replicas.Propose(ctx, ref.group, q, true)
	switch {
	case err != nil:
		return nil, err
	case res.Err != nil:
		return nil, ref.channelRefusal(&res)
	}
	if err := e.replicas.AwaitWrites(ctx, ref.group); err != nil {
		return nil, replicas.Applied(err)
	}
	if maps.Equal(next.Prices, ref.settings.Prices) {
		return nil, nil
	}
	return next.doubtfulPrices(ref.chart.Shown().Chart()), nil
}

// describeChange writes to cmd what gives the event the settings next.
func (ref *eventRef) describeChange(cmd *boxoffice.ChangeEvent, next *settings) (err error) {
	if cmd.Meta, err = json.Marshal(next); err != nil {
		return err
	}
	if next.OnsaleAt != nil {
		cmd.OnsaleAt = max(next.OnsaleAt.UnixMilli(), 0)
	}
	if cmd.OffsaleAt, err = ref.saleEndAfter(next); err != nil {
		return err
	}
	cmd.Rules, cmd.Priced = next.rules(), !ref.settings.samePrices(next)
	switch {
	case len(cmd.Meta) > inventory.MaxMetaLen:
		return &InvalidError{"prices", "the event's settings are too large"}
	case len(fields.Append(nil, cmd)) > boxoffice.MaxCommand:
		return errChannelsTooLarge
	}
	return nil
}

// wasAnswered reports whether the event knows the answer to a command with this key. The error is
// ErrIdempotencyMismatch if that was another command.
func (e *Engine) wasAnswered(ref *eventRef, key *inventory.Key) (known bool, err error) {
	viewErr := e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
		same := false
		if known, same = o.Seats().Event(ref.no).Answered(o.Seats().Now(), key); known && !same {
			err = ErrIdempotencyMismatch
		}
	})
	return known, errors.Join(viewErr, err)
}

// changed returns the settings after a change, and writes to channels what it does to these. It refuses a change that the event
// cannot have.
func (c *eventCreator) changed(ctx context.Context, ref *eventRef, change func(*EventSpec) error, channels *inventory.ChannelChanges) (*settings, error) {
	spec, err := ref.settings.deepCopy()
	if err != nil {
		return nil, err
	}
	editor := channelEditor{eventID: ref.id, chart: ref.chart}
	if editor.has, err = ref.channelCounts(); err != nil {
		return nil, err
	}
	spec.Channels = editor.unchanged()
	if err := change(&spec); err != nil {
		return nil, err
	}
	if spec.Limits != nil && *spec.Limits == (Limits{}) {
		spec.Limits = nil // its last limit was removed
	}
	next, err := spec.normalize()
	if err != nil {
		return nil, err
	}
	if err := ref.settings.checkFixed(&next.EventSpec); err != nil {
		return nil, err
	}
	if err := next.fitPrices(ref.chart.Shown()); err != nil {
		return nil, err
	}
	if *channels, err = editor.changes(spec.Channels); err != nil {
		return nil, err
	}
	return &next, c.checkChange(ctx, ref, &next)
}

// checkChange refuses valid settings that this event cannot change to. It looks only at what is different, so that a payment
// method of today, say, does not stand in the way of a new name.
func (c *eventCreator) checkChange(ctx context.Context, ref *eventRef, next *settings) error {
	was := &ref.settings
	if ref.planSum == [32]byte{} && next.Orphans != was.Orphans && orphanPolicies[next.Orphans] != orphanPolicies[OrphansAllow] {
		return &InvalidError{"orphans", "needs to know which seats are side by side, and an older version of usher created the event without that: move the event to its chart anew first"}
	}
	if !was.samePrices(next) {
		if err := ref.checkCurrency(next.pricing().Currency()); err != nil {
			return err
		}
		if err := c.checkCharges(next.pricing()); err != nil {
			return err
		}
	}
	if next.eventID() == was.eventID() {
		return nil
	}
	return c.catalogue.checkTimeIsFree(ctx, next, ref.id)
}

// checkCurrency refuses a currency other than the one that holds or bookings of the event are in, because moves and resale set
// the price of one seat against that of another.
func (ref *eventRef) checkCurrency(currency string) error {
	if currency == "" || currency == ref.list.currency {
		return nil
	}
	inUse, err := ref.currencyInUse()
	if err == nil && inUse != "" && inUse != currency {
		err = &InvalidError{"prices", fmt.Sprintf("cannot be in %s while the event has holds or bookings in %s", currency, inUse)}
	}
	return err
}

// currencyInUse returns the currency of the event's bookings and live holds; empty: there are none, or they cost nothing.
func (ref *eventRef) currencyInUse() (currency string, err error) {
	held := false
	err = ref.replicas.Reader(ref.group).View(func(s *shard.State) {
		ev := s.Event(ref.no)
		held = ev.Counts().Held > 0
		for i := range ev.Areas() {
			held = held || ev.Area(i).Held > 0
		}
		for n := ev.Bookings(); n > 0 && currency == ""; n-- {
			if b := ev.Booking(n); b.State == inventory.BookingBooked && b.Amount > 0 {
				currency = string(b.Currency[:])
			}
		}
	})
	if err != nil || currency != "" || !held {
		return currency, err
	}
	list := ref.list
	for i := len(ref.past) - 1; i >= 0 && list.currency == ""; i-- { // the holds may be from before all prices were removed
		if list, err = ref.pricesAt(ref.past[i].LastHold); err != nil {
			return "", err
		}
	}
	return list.currency, nil
}

// deepCopy returns a copy that shares no memory with the settings, which claims read meanwhile.
func (s *settings) deepCopy() (spec EventSpec, err error) {
	text, err := json.Marshal(&s.EventSpec)
	if err == nil {
		err = json.Unmarshal(text, &spec)
	}
	return spec, err
}

// clone returns a copy whose maps and limits the caller may change, but not what is in the maps.
func (s *settings) clone() EventSpec {
	spec := s.EventSpec
	spec.Prices, spec.PriceSettings = maps.Clone(s.Prices), s.PriceSettings.clone()
	if s.Limits != nil {
		spec.Limits = new(*s.Limits)
	}
	return spec
}

// checkFixed returns an error if next differs in a setting that stays as it was.
func (s *settings) checkFixed(next *EventSpec) error {
	const why = "cannot be changed"
	room, err := json.Marshal(s.WaitingRoom)
	if err != nil {
		return err
	}
	nextRoom, err := json.Marshal(next.WaitingRoom)
	if err != nil {
		return err
	}
	for _, f := range []struct {
		name string
		same bool
	}{
		{"venue_id", s.VenueID == next.VenueID}, {"chart_id", s.ChartID == next.ChartID}, {"timezone", s.Timezone == next.Timezone},
		{"series", s.Series == next.Series}, {"strategy", s.Strategy == next.Strategy}, {"waiting_room", string(room) == string(nextRoom)},
	} {
		if !f.same {
			return &InvalidError{f.name, why}
		}
	}
	return nil
}
