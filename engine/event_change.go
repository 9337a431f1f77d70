package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// CreateEvent creates an event on a chart. The directory first places the event, which makes its id unique, and the next call
// that needs the event completes an interrupted creation. Errors: *InvalidError, ErrUnknownChart, ErrEventExists,
// ErrEventDeleted, ErrIdempotencyMismatch, *quota.Error, and consensus errors. OutcomeApplied means that the event is placed. A
// retry gets the first response or, if the event has been changed or cancelled since, the event as it is.
func (eng *Engine) CreateEvent(ctx context.Context, spec EventSpec) (Event, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return Event{}, err
	}

	var created *settings.Settings
	var warnings []chart.Problem
	key := idempotencyKey(ctx, "", spec.IdempotencyKey)
	request := []any{spec, spec.OnsaleLocal, spec.OffsaleLocal, spec.WithoutWaitingRoom, spec.AllowGuessable} // its JSON lacks these fields
	err := txn.Once(ctx, e.replicas, key, request, func(ctx context.Context) (err error) {
		created, warnings, err = e.events.Create(ctx, (*settings.Spec)(&spec), key)
		return err
	})
	if err != nil {
		return Event{}, err
	}

	var ev Event
	ref, err := e.catalog.Event(ctx, created.EventID())
	if errors.Is(err, ErrUnknownEvent) {
		return Event{}, e.events.WhyGone(ctx, created, err)
	}
	if err == nil {
		ev, err = e.describe(ctx, ref, txn.Fresh, addChannelCounts)
	}
	if err == nil && ev.SettingsVersion == 1 && ev.Status != EventCancelled {
		dates := settings.Schedule{Settings: created, Offsale: ref.Offsale}
		ev.Warnings = append(dates.Warnings(settings.Schedule{}, ev.CreatedAt), warnings...)
		err = ev.undoSales(created)
	}
	if err != nil {
		return Event{}, replicas.Applied(err) // the event is placed, and the next call that needs it completes it
	}
	return ev, nil
}

// undoSales resets the counts and the status to those at creation, so that a retry of CreateEvent gets the same response.
func (ev *Event) undoSales(set *settings.Settings) error {
	channels, err := set.InitialChannels()
	channelSeats := 0
	ev.Channels, channelSeats = initialChannelCounts(channels)
	ev.Version = uint64(channelSeats) // Reserving a seat for a channel counts as one change.
	ev.Seats = SeatCounts{Total: ev.Seats.Total, Available: ev.Seats.Total - channelSeats, Blocked: channelSeats}
	for i := range ev.Areas {
		a := &ev.Areas[i]
		a.Free = a.Capacity
		a.Held = 0
		a.Booked = 0
		a.Blocked = 0
	}

	// The event may have ended only after it was created.
	if ev.Status == EventEnded && !settings.HasEnded(ev.StartsAt, ev.OffsaleAt.UnixMilli(), ev.CreatedAt) {
		ev.Status = EventOpen
	}
	return err
}

func initialChannelCounts(first inventory.ChannelChanges) (counts map[string]ChannelCount, seats int) {
	if len(first) == 0 {
		return nil, 0
	}

	// IfFree holds the seats that a channel gets through whole sections.
	owner := make(map[uint32]string)
	counts = make(map[string]ChannelCount)
	for _, c := range first {
		counts[c.Name] = ChannelCount{}
		for seat := range c.IfFree.All() {
			owner[seat] = c.Name
		}
	}
	for _, c := range first { // an explicitly named seat takes precedence over its section
		for seat := range c.Seats.All() {
			owner[seat] = c.Name
		}
	}

	for _, name := range owner {
		n := counts[name].Total + 1
		counts[name] = ChannelCount{Total: n, Available: n}
	}
	return counts, len(owner)
}

// ErrSettingsChanged means that an event's settings are no longer of the version that a change requires.
var ErrSettingsChanged = boxoffice.ErrSettingsChanged

// ErrTooManyChanges means that an event's prices were changed too often to keep all of them for its bookings.
var ErrTooManyChanges = boxoffice.ErrTooManySettings

// EventChange changes an event's settings.
type EventChange struct {
	EventID   string
	IfVersion uint32 // the Event.SettingsVersion that the change is for; 0: any
	// Change gets the current settings and changes them. VenueID, ChartID, IDSuffix, Series and Strategy must not change. A WaitingRoom
	// can be added, and its Pace, SessionSeconds and ReturnURLs can be changed. A room with the scope series is added to every night
	// that has no room and whose sale has not ended. A change of a shared room applies to all nights that share it. Channels is never
	// nil. It has an entry for each channel of the event, in which only Presale is set. Deleting an entry removes the channel. Change
	// may be called several times, if others change the event at the same moment. An error from Change is returned unchanged.
	Change         func(*EventSpec) error
	IdempotencyKey string // as in EventSpec; a retry returns the event as it is then
	Fingerprint    string // describes the change, so that a different change with the same IdempotencyKey is rejected
	// Vouchers lists codes of vouchers that were added with AddVouchers. Change normally does not see those vouchers. The ones listed
	// here appear in EventSpec.Vouchers, so that Change can modify or delete them.
	Vouchers []string
	// Override gives seats to channels even if WaitingRoom.Guarantee keeps them for admitted buyers, and postpones the event even if
	// blocks end before its old start. It lets a copy do without the blocks of places that its chart lacks.
	Override bool
}

// ChangeEvent changes an event's settings. Holds and bookings keep the prices they were created with. A new EventDate
// or ShowTime postpones the event: its id stays, and an end of sale other than OffsaleAt moves with it. So does a new Timezone, which keeps
// the date and show time. Other times stay, such as the ends of blocks, and Event.Warnings names them: see Override. The change is atomic. Errors:
// ErrUnknownEvent, *InvalidError, ErrSettingsChanged, ErrTooManyChanges, ErrEventCancelled, *quota.Error, ErrEventExists if another
// event has the new date and time, *InvalidError if the event would reorder or fall inside a span that is held or booked,
// *invalid.UnknownSeatError and *SeatsUnavailableError for the seats of channels, idempotency
// errors, and consensus errors.
func (eng *Engine) ChangeEvent(ctx context.Context, r EventChange) (Event, error) {
	return instanceOf(eng).changeEvent(ctx, r, nil)
}

// changeEvent implements ChangeEvent. If the change adds a waiting room to a series, nights are the events that get it. With
// none, these are all whose sale has not ended.
func (e *instance) changeEvent(ctx context.Context, r EventChange, nights []string) (Event, error) {
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), input.Required("change", r.Change != nil))
	if err != nil {
		return Event{}, err
	}

	var warnings []chart.Problem
	return commit(ctx, txn.Op[Event]{
		Event: ref, Key: idempotencyKey(ctx, "change", r.IdempotencyKey), Fields: []string{r.Fingerprint, fmt.Sprint(r.IfVersion)},
		Optimistic: true, IfVersion: r.IfVersion,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd, found, err := e.events.PlanChange(ctx, ref, settingsChange(&r, nights))
			if err == nil {
				cmd.Key = key
				warnings = found
			}
			return cmd, err
		},
		Rejected: changeRejected,
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Event, error) {
			ev, err := e.describe(ctx, ref, txn.Fresh, addChannelCounts)
			ev.Warnings = append(warnings, e.overrideWarnings(ctx, ref.ID, r.Override)...)
			return ev, err
		},
	})
}

func settingsChange(r *EventChange, nights []string) events.Change {
	apply := func(spec *settings.Spec) error { return r.Change((*EventSpec)(spec)) }
	return events.Change{Apply: apply, Vouchers: r.Vouchers, Nights: nights, Override: r.Override}
}

func changeRejected(_ *catalog.Event, res *shard.Result) error {
	if errors.Is(res.Err, inventory.ErrChannelsClash) {
		return input.Invalid("channels", "a key is that of another channel of the event, or there would be more than %d channels", inventory.MaxChannels)
	}
	return nil
}

// EventCancellation cancels an event.
type EventCancellation struct {
	EventID string
	Reason  string // human-readable, 1…500 bytes
	// KeepBookings leaves bookings as they are, without refunds. They can then be cancelled individually, or all at once
	// by another call without KeepBookings.
	KeepBookings bool
}

// CancelEvent permanently cancels an event, which then sells nothing. Its holds are released, and its bookings are
// cancelled and refunded. That continues in the background and survives a crash; Event.Refunds shows the progress. A
// booking of several nights of its series loses only this one, and any other multi-event booking is cancelled as a whole.
// Cancelling again is not an error, and keeps the original reason. Errors:
// *InvalidError, ErrUnknownEvent, ErrRoomInUse, and consensus errors.
func (eng *Engine) CancelEvent(ctx context.Context, r EventCancellation) (Event, error) {
	e := instanceOf(eng)
	r.Reason = strings.TrimSpace(r.Reason)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), input.CheckReason(r.Reason, boxoffice.MaxReason))
	if err != nil {
		return Event{}, err
	}
	if err := e.checkSiteIsEmpty(ctx, ref); err != nil {
		return Event{}, err
	}

	series, err := events.SeriesOf(ctx, ref)
	if err != nil {
		return Event{}, err
	}
	return commit(ctx, txn.Op[Event]{
		Event:   ref,
		Command: txn.Fixed(&boxoffice.CancelEvent{Event: ref.No, Reason: r.Reason, Refund: !r.KeepBookings, Series: series}),
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Event, error) {
			return e.describe(ctx, ref, txn.Fresh, omitChannelCounts)
		},
	})
}

// PreviewCancellation returns what CancelEvent without KeepBookings would do now, and changes nothing. It reads every booking of
// the event, a few at a time. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) PreviewCancellation(ctx context.Context, eventID string) (preview.Cancellation, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(eventID))
	if err == nil {
		ctx, ref, err = txn.ForPreview(ctx, ref)
	}
	if err != nil {
		return preview.Cancellation{}, err
	}
	return events.PreviewCancellation(ctx, ref)
}

var (
	// ErrEventInUse means that an event cannot be deleted. The error's text says why.
	ErrEventInUse = shard.ErrEventInUse
	// ErrEventDeleted means that a request to create an event is a retry, and that its event has been deleted since.
	ErrEventDeleted = shard.ErrEventDeleted
)

// EventDeletion deletes an event.
type EventDeletion struct {
	EventID string
	// IdempotencyKey makes a retry succeed for 24 hours. If a new event has been created with the same id meanwhile, the retry does not
	// delete it.
	IdempotencyKey string
}

// DeleteEvent deletes an event that has never had a booking, with its holds, its waiting list and its waiting room. That frees its
// memory, its share of the quota and its id. The feed gets an event.deleted. An interrupted deletion is completed in the background.
//
// The error is ErrEventInUse if the event has bookings, even cancelled ones; if a payment for it is in progress or has ended in the
// last 24 hours; or if it has a hold that includes other events. Other errors: ErrRoomInUse, ErrUnknownEvent, *InvalidError,
// consensus errors.
func (eng *Engine) DeleteEvent(ctx context.Context, r EventDeletion) error {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.Required("event_id", r.EventID != ""), input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey)); err != nil {
		return err
	}
	key := idempotencyKey(ctx, "delete event", r.IdempotencyKey)
	return txn.Once(ctx, e.replicas, key, r, func(ctx context.Context) error {
		if ref, _, err := e.find(ctx, catalog.EventID(r.EventID)); err == nil { // else it may be a retry, which Delete recognizes
			if err := e.checkSiteIsEmpty(ctx, ref); err != nil {
				return err
			}
		}
		return e.events.Delete(ctx, r.EventID, key)
	})
}

// DeletedEvent is the FeedItem.News of event.deleted.
type DeletedEvent struct {
	EventID string `json:"event_id"`
	VenueID string `json:"venue_id"`
}
