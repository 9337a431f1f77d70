package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// This file creates events. Package events does the work: it registers the event in the directory, the Raft log that lists all
// events, and assigns it to a group, a log that holds the seats of some events. The code here builds the response, which must be
// the same for a retry even if seats have been sold since. A channel is a set of seats that is reserved for buyers who know its
// key.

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
	created, warnings, err := e.events.Create(ctx, (*settings.Spec)(&spec), idempotencyKey(ctx, "", spec.IdempotencyKey))
	if err != nil {
		return Event{}, err
	}

	// Read the event back. Unless it has been changed or cancelled since, show it as it was created, even to a retry.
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

// undoSales resets the counts and the status in ev to those at creation, so that a retry of CreateEvent gets the same response.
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
