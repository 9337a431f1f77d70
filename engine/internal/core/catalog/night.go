package catalog

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
)

// A night ends between these hours of the next day, on the venue's clock.
const (
	earliestEndOfNight = 4
	latestEndOfNight   = 12
)

// NightEnds returns when the event stops being the current night of its series, in unix ms: with its sale, but in the next morning.
// Guests arrive after a sale that ends at midnight, and nobody can be kept waiting for a sale that goes on for days.
func (ref *Event) NightEnds() int64 {
	day, _ := time.Parse(time.DateOnly, ref.Settings.EventDate)
	nextDayAt := func(hour int) int64 {
		return time.Date(day.Year(), day.Month(), day.Day()+1, hour, 0, 0, 0, localtime.Zone(ref.Settings.Timezone)).UnixMilli()
	}
	return min(max(ref.Offsale, nextDayAt(earliestEndOfNight)), nextDayAt(latestEndOfNight))
}

// Previous returns the night before ref in its series, or nil. A cancelled event of the same date does not count: ref replaces
// it, and would otherwise be over before it became the current night.
func (ref *Event) Previous(ctx context.Context) (*Event, error) {
	if ref.Settings.Series == "" {
		return nil, nil
	}
	order, err := ref.Catalog.orderFrom(ref.Series(), ref.Settings.EventDate)
	if err != nil {
		return nil, err
	}
	index, _ := order.search(ref.rank)
	for _, e := range slices.Backward(order.events[:index]) {
		isReplaced := e.Cancelled && e.summary.Load().EventDate == ref.Settings.EventDate
		if e.Active && e.ID != ref.ID && !isReplaced {
			return ref.Catalog.eventOf(ctx, e.Listing)
		}
	}
	return nil, nil
}
