package mailing

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/mail"
)

// A span has a calendar entry for each run of consecutive nights, and any other order one for each event. An entry stays in the
// buyer's calendar until a file replaces or cancels it under the same id. So the mail log lists the entries that a span has had,
// and each message reuses them in that order.
//
// In the log, 0 stands for mail.SpanEntry, and n for the id of the booking's nth event.

const spanEntry = 0

func (b *booking) addCalendar(ctx context.Context) (err error) {
	if err := b.markGaps(ctx); err != nil {
		return err
	}
	b.entries, err = b.earlierEntries(ctx)
	if err != nil {
		return err
	}
	needed := max(len(b.order.Runs()), 1)
	for entry := byte(spanEntry); len(b.entries) < needed; entry++ {
		if !slices.Contains(b.entries, entry) {
			b.entries = append(b.entries, entry)
		}
	}
	for _, entry := range b.entries {
		switch {
		case entry == spanEntry:
			b.order.CalendarIDs = append(b.order.CalendarIDs, mail.SpanEntry)
		case int(entry) <= len(b.order.Events): // a cancelled booking lacks its deleted events
			b.order.CalendarIDs = append(b.order.CalendarIDs, b.order.Events[entry-1].EventID)
		}
	}
	return nil
}

// markGaps sets AfterGap. An exchange or a change of a stay can add nights far from the others.
func (b *booking) markGaps(ctx context.Context) error {
	events := b.order.Events
	first := b.order.ByDate()[0].EventID
	for i := range events {
		if events[i].EventID == first {
			continue
		}
		night, err := b.Event.Catalog.Event(ctx, events[i].EventID)
		if err != nil {
			return err
		}
		previous, err := night.Previous(ctx)
		if err != nil {
			return err
		}
		// Starts are compared, since a cancelled event and its replacement are the same night.
		isPrevious := func(ev mail.Event) bool {
			return ev.EventID == previous.ID || ev.StartsAt.Equal(previous.Settings.StartsAt)
		}
		events[i].AfterGap = previous != nil && !slices.ContainsFunc(events, isPrevious)
	}
	return nil
}

// earlierEntries returns the entries that the buyer may have in their calendar.
func (b *booking) earlierEntries(ctx context.Context) (entries []byte, _ error) {
	if len(b.log.Entries) > 0 || b.log.Accepted == 0 {
		return slices.Clone(b.log.Entries), nil
	}
	soldAs, err := tickets.PackageOf(ctx, b.Event, b.Number)
	if err != nil {
		return nil, err
	}
	if soldAs != nil {
		// During the upgrade to shard.RefundMailVersion, nodes sent an entry for each run, but could not log that.
		for entry := range max(b.runsInLastMessage(), 1) {
			entries = append(entries, byte(entry))
		}
		return entries, nil
	}

	// The booking was sold as a single night, and its messages had an entry for each event.
	for i := range max(len(b.log.Nights), 1) {
		entries = append(entries, byte(i+1))
	}
	// Before shard.RefundMailVersion, the log does not show whether the booking had become a span by the last message.
	if b.log.Money == 0 && len(b.log.Nights) > 1 {
		entries = append(entries, spanEntry)
	}
	return entries, nil
}

// runsInLastMessage counts the runs of the nights that had tickets when the buyer was last mailed.
func (b *booking) runsInLastMessage() int {
	var told mail.Order
	for i, ev := range b.order.Events {
		then := mail.Event{StartsAt: ev.StartsAt, AfterGap: ev.AfterGap}
		if i < len(b.log.Nights) && b.log.Nights[i].Tickets != 0 {
			then.Tickets = make([]mail.Ticket, 1)
		}
		told.Events = append(told.Events, then)
	}
	return len(told.Runs())
}
