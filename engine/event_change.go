package engine

import (
	"context"
	"encoding/json"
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

// This file creates, changes, cancels and deletes events, moves them to other charts, and previews some of these operations.
// Package events plans each change; the methods here commit its command and describe the event afterwards.

// CreateEvent creates an event on a chart, in three steps: the directory places it, which makes its id unique; its
// group creates it; the directory marks it active. The next call that needs the event completes an interrupted
// creation. Errors: *InvalidError, ErrUnknownChart, ErrEventExists, ErrEventDeleted, ErrIdempotencyMismatch, *quota.Error,
// and consensus errors.
// OutcomeApplied means that the event is placed. A retry gets the first response or, if the event has been changed or
// cancelled since, the event as it is.
func (eng *Engine) CreateEvent(ctx context.Context, spec EventSpec) (Event, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return Event{}, err
	}
	set, warnings, err := e.events.Create(ctx, &spec, idempotencyKey(ctx, "", spec.IdempotencyKey))
	if err != nil {
		return Event{}, err
	}

	// Read the event back. Unless it has been changed or cancelled since, show it as it was created, even to a retry.
	var ev Event
	ref, err := e.catalog.Event(ctx, set.EventID())
	if err == nil {
		ev, err = e.describe(ctx, ref, txn.Fresh, true)
	}
	if err == nil && ev.SettingsVersion == 1 && ev.Status != EventCancelled {
		dates := settings.Schedule{Settings: set, Offsale: ref.Offsale}
		ev.Warnings = append(dates.Warnings(settings.Schedule{}, ev.CreatedAt), warnings...)
		err = ev.undoSales(set)
	}
	if err != nil {
		return Event{}, replicas.Applied(err) // the event is placed, and the next call that needs it completes it
	}
	return ev, nil
}

// undoSales resets the counts and the status in ev to those at creation, so that a retry of CreateEvent gets the same response.
func (ev *Event) undoSales(set *settings.Settings) error {
	channels, err := set.InitialChannels()
	channelSeats := 0
	ev.Channels, channelSeats = initialChannelCounts(channels)
	ev.Version = uint64(channelSeats)
	ev.Seats = SeatCounts{Total: ev.Seats.Total, Available: ev.Seats.Total - channelSeats, Blocked: channelSeats}
	for i := range ev.Areas {
		a := &ev.Areas[i]
		a.Free = a.Capacity
		a.Held = 0
		a.Booked = 0
		a.Blocked = 0
	}
	if ev.Status == EventEnded && !settings.HasEnded(ev.StartsAt, ev.OffsaleAt.UnixMilli(), ev.CreatedAt) {
		ev.Status = EventOpen
	}
	return err
}

// ErrSettingsChanged means that an event's settings are no longer of the version that a change requires.
var ErrSettingsChanged = boxoffice.ErrSettingsChanged

// ErrTooManyChanges means that an event's prices were changed too often to keep all of them for its bookings.
var ErrTooManyChanges = boxoffice.ErrTooManySettings

// EventChange changes an event's settings.
type EventChange struct {
	EventID   string
	IfVersion uint32 // the Event.SettingsVersion that the change is for; 0: any
	// Change gets the current settings and changes them. VenueID, ChartID, IDSuffix, Series and Strategy must not change.
	// A WaitingRoom can be added, and its Pace, SessionSeconds and ReturnURLs can be changed. With the scope series, it is added to all
	// nights that have none and whose sale has not ended, and changed for all that share it.
	// Channels is never nil, and has each one of the event, with only its Presale: deleting an entry removes the
	// channel. It may be called several times, if others change the event at the same moment. Its error is returned
	// unchanged.
	Change         func(*EventSpec) error
	IdempotencyKey string // as in EventSpec; a retry returns the event as it is then
	Fingerprint    string // describes the change, so that a different change with the same IdempotencyKey is rejected
	// Vouchers are codes of vouchers from AddVouchers that Change is to get in EventSpec.Vouchers too, to change or delete them.
	Vouchers []string
	// Override gives seats to channels even if WaitingRoom.Guarantee keeps them for admitted buyers.
	Override bool
}

// ChangeEvent changes an event's settings. Holds and bookings keep the prices they were created with. A new EventDate
// or ShowTime postpones the event: its id stays, and an end of sale other than OffsaleAt moves with it. So does a new Timezone, which keeps
// the date and show time. Other times stay, such as the ends of blocks, and Event.Warnings names them. The change is atomic. Errors:
// ErrUnknownEvent, *InvalidError, ErrSettingsChanged, ErrTooManyChanges, ErrEventCancelled, *quota.Error, ErrEventExists if another
// event has the new date and time, *UnknownSeatError and *SeatsUnavailableError for the seats of channels, idempotency
// errors, and consensus errors.
func (eng *Engine) ChangeEvent(ctx context.Context, r EventChange) (Event, error) {
	return instanceOf(eng).changeEvent(ctx, r, nil)
}

// changeEvent does the work of ChangeEvent. If the change adds a waiting room to a series, nights are the events that get the room.
// With none, these are all events whose sale has not ended.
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
			cmd, found, err := e.events.PlanChange(ctx, ref, events.Change{Apply: r.Change, Vouchers: r.Vouchers, Nights: nights, Override: r.Override})
			if err == nil {
				cmd.Key = key
				warnings = found
			}
			return cmd, err
		},
		Rejected: changeRejected,
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Event, error) {
			ev, err := e.describe(ctx, ref, txn.Fresh, true)
			ev.Warnings = append(warnings, e.overrideWarnings(ctx, ref.ID, r.Override)...)
			return ev, err
		},
	})
}

func changeRejected(_ *catalog.Event, res *shard.Result) error {
	if errors.Is(res.Err, inventory.ErrChannelsClash) {
		return input.Invalid("channels", "a key is that of another channel of the event, or there would be more than %d channels", inventory.MaxChannels)
	}
	return nil
}

// ChartChange moves an event to another chart, or to another version of its chart.
type ChartChange struct {
	EventID string
	ChartID string
	// Renamed maps old seat and area ids to new ones. All others are matched by id, and removed if the new chart lacks
	// them.
	Renamed map[string]string
	// Prices are by category name, for categories of the new chart. Other categories keep their prices.
	Prices         map[string]Money
	IfVersion      uint32 // the Event.SettingsVersion that the change is for; 0: any
	IdempotencyKey string // as in EventSpec; a retry returns the event as it is then
	ChartSHA256    string // one of the chart's versions, in hex; empty: the current one
	// RenamedCategories maps names of the event's categories to different ones of the new chart. A new name gets the old one's
	// price and its prices for ticket types and channels, in place of its own. Prices then overrides the first of these. Parties
	// who wait for the old name then wait for the new one.
	RenamedCategories map[string]string
	// Override removes places even if WaitingRoom.Guarantee keeps them for admitted buyers.
	Override bool
}

// fingerprint returns the text that a retry must repeat. The optional fields add nothing to it unless they are set.
func (r *ChartChange) fingerprint() (string, error) {
	fields := []any{r.ChartID, r.Renamed, r.Prices, r.IfVersion}
	if len(r.RenamedCategories) > 0 {
		fields = append(fields, r.RenamedCategories)
	}
	text, err := json.Marshal(fields)
	return string(text) + r.ChartSHA256, err
}

func (r *ChartChange) move() events.Move {
	return events.Move{ChartID: r.ChartID, SHA256: r.ChartSHA256, Renamed: r.Renamed, RenamedCategories: r.RenamedCategories, Prices: r.Prices, Override: r.Override}
}

// ChangeChart moves an event to another chart, even during a sale. Holds and bookings keep their seats and prices. The
// event gets a new Epoch, because its seats are renumbered: read the seat map again. Errors: ErrUnknownEvent,
// ErrUnknownChart, *InvalidError, ErrSettingsChanged, ErrTooManyChanges, ErrEventCancelled, *quota.Error, idempotency errors, and
// consensus errors. If the chart lacks seats that are held, booked or for resale, the error is a *SeatsUnavailableError
// that lists them, and nothing has changed. It also lists the areas that would be smaller than what is held and booked
// there, with how many places are left.
//
// Blocks, channels and seat prices stay with their seats. Event.Warnings names those that are lost because the chart lacks the seats.
func (eng *Engine) ChangeChart(ctx context.Context, r ChartChange) (Event, error) {
	e := instanceOf(eng)
	request, err := r.fingerprint()
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), err, input.CheckOptionalSum("chart_sha256", r.ChartSHA256))
	if err != nil {
		return Event{}, err
	}
	var warnings []chart.Problem
	return commit(ctx, txn.Op[Event]{
		Event: ref, Key: idempotencyKey(ctx, "chart", r.IdempotencyKey), Fields: []string{request},
		Optimistic: true, IfVersion: r.IfVersion,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd, found, err := e.events.PlanChart(ctx, ref, r.move())
			if err == nil {
				cmd.Key = key
				warnings = found
			}
			return cmd, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Event, error) {
			ev, err := e.describe(ctx, ref, txn.Fresh, false)
			e.events.LeaveChart(ctx, ref)
			ev.Warnings = append(warnings, e.overrideWarnings(ctx, ref.ID, r.Override)...)
			return ev, err
		},
	})
}

// PreviewChartChange returns what ChangeChart would do now, or its error, and changes nothing. It does not check quotas.
func (eng *Engine) PreviewChartChange(ctx context.Context, r ChartChange) (preview.ChartChange, error) {
	p, err := instanceOf(eng).previewMove(ctx, r.EventID, r.IfVersion, r.move())
	if err != nil {
		return preview.ChartChange{}, err
	}
	return p, nil
}

// MaxPreviewedEvents is how many events one call of PreviewUpload may name.
const MaxPreviewedEvents = 20

// PreviewUpload returns what moving each event to a chart would do now, if PutChart stored it first. It stores nothing and checks no
// quotas, and changes c as PutChart does. An event that is unknown or cannot move has that error in its result. Errors:
// *chart.BadChart, *InvalidError, read errors.
func (eng *Engine) PreviewUpload(ctx context.Context, chartID string, c *chart.Chart, eventIDs []string) ([]preview.Move, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if len(eventIDs) > MaxPreviewedEvents {
		return nil, input.Invalid("event_id", "is given %d times, at most %d are allowed", len(eventIDs), MaxPreviewedEvents)
	}
	if err := arrangeChart(chartID, c); err != nil {
		return nil, err
	}
	to := events.Move{ChartID: chartID, Upload: chart.NewIndex(c)}
	moves := make([]preview.Move, len(eventIDs))
	for i, id := range eventIDs {
		p, err := e.previewMove(ctx, id, 0, to)
		if err != nil && !replicas.IsRejection(err) {
			return nil, err
		}
		moves[i] = preview.Move{EventID: id, ChartChange: p, Err: err}
	}
	return moves, nil
}

// previewMove previews the move of an event to another chart. If the log would reject the move, it returns the preview together
// with that error.
func (e *instance) previewMove(ctx context.Context, eventID string, ifVersion uint32, to events.Move) (preview.ChartChange, error) {
	ref, _, err := e.find(ctx, catalog.EventID(eventID), input.CheckOptionalSum("chart_sha256", to.SHA256))
	if err == nil {
		ref, err = e.catalog.Current(ctx, ref)
	}
	if err != nil {
		return preview.ChartChange{}, err
	}
	if ifVersion != 0 && ifVersion != ref.Version {
		return preview.ChartChange{}, ErrSettingsChanged
	}
	p, res, err := e.events.PreviewChart(ctx, ref, to)
	if err == nil && res.Err != nil {
		err = rejection(ref, &res, nil)
	}
	return p, err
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
// *InvalidError, ErrUnknownEvent, and consensus errors.
func (eng *Engine) CancelEvent(ctx context.Context, r EventCancellation) (Event, error) {
	e := instanceOf(eng)
	r.Reason = strings.TrimSpace(r.Reason)
	ref, _, err := e.find(ctx, catalog.EventID(r.EventID), input.CheckReason(r.Reason, boxoffice.MaxReason))
	if err != nil {
		return Event{}, err
	}
	series, err := events.SeriesOf(ctx, ref)
	if err == nil && series != nil {
		err = e.replicas.Upgrade(ctx, ref.Group)
	}
	if err != nil {
		return Event{}, err
	}
	return commit(ctx, txn.Op[Event]{
		Event:   ref,
		Command: txn.Fixed(&boxoffice.CancelEvent{Event: ref.No, Reason: r.Reason, Refund: !r.KeepBookings, Series: series}),
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Event, error) {
			return e.describe(ctx, ref, txn.Fresh, false)
		},
	})
}

// PreviewCancellation returns what CancelEvent without KeepBookings would do now, and changes nothing. It reads every booking of
// the event, a few at a time. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) PreviewCancellation(ctx context.Context, eventID string) (preview.Cancellation, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(eventID))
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
	// IdempotencyKey is as in EventSpec: for 24 hours a retry succeeds, and leaves a new event with the id alone.
	IdempotencyKey string
}

// DeleteEvent deletes an event that has never had a booking, with its holds, its waiting list and its waiting room. That frees its
// memory, its share of the quota and its id. The feed gets an event.deleted. An interrupted deletion is completed in the background.
//
// The error is ErrEventInUse if the event has bookings, even cancelled ones; if a payment for it is in progress or has ended in the
// last 24 hours; or if it has a hold that includes other events. Other errors: ErrUnknownEvent, *InvalidError, consensus errors.
func (eng *Engine) DeleteEvent(ctx context.Context, r EventDeletion) error {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.Required("event_id", r.EventID != ""), input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey)); err != nil {
		return err
	}
	return e.events.Delete(ctx, r.EventID, idempotencyKey(ctx, "delete event", r.IdempotencyKey))
}

// DeletedEvent is the FeedItem.News of event.deleted.
type DeletedEvent struct {
	EventID string `json:"event_id"`
	VenueID string `json:"venue_id"`
}

// initialChannelCounts returns the counts that an event's first channels had when it was created, and the number of their seats.
func initialChannelCounts(first inventory.ChannelChanges) (counts map[string]ChannelCount, seats int) {
	if len(first) == 0 {
		return nil, 0
	}

	// Find the channel that owns each seat. IfFree holds the seats that a channel gets through whole sections.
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

	// Count each channel's seats, which are all available at first.
	for _, name := range owner {
		n := counts[name].Total + 1
		counts[name] = ChannelCount{Total: n, Available: n}
	}
	return counts, len(owner)
}
