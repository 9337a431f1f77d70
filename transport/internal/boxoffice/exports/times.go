package exports

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
)

// Selection says what a sheet of bookings shows.
type Selection struct {
	EventID string // if set, only this event's tickets and money
	// Event looks up an event, for its time zone. A sheet calls it once for each event.
	Event func(id string) (engine.Event, error)
}

// venueTimes writes times as the clocks of each event's venue show them.
type venueTimes struct {
	lookUp func(id string) (engine.Event, error)
	zones  map[string]*time.Location
}

func newVenueTimes(s Selection) venueTimes {
	return venueTimes{s.Event, map[string]*time.Location{}}
}

// cells returns a cell for each time. It is empty for a time that is nil or zero.
func (v venueTimes) cells(eventID string, times ...*time.Time) ([]any, error) {
	zone := v.zones[eventID]
	if zone == nil {
		event, err := v.lookUp(eventID)
		switch {
		case errors.Is(err, engine.ErrUnknownEvent): // a buyer may have tickets for an event that is no longer published
			zone = time.UTC
		case err != nil:
			return nil, err
		default:
			zone = event.Local(time.Time{}).Location()
		}
		v.zones[eventID] = zone
	}
	cells := make([]any, len(times))
	for i, t := range times {
		if t != nil && !t.IsZero() {
			cells[i] = engine.FormatTime(t.In(zone))
		}
	}
	return cells, nil
}

// timeCell returns a time for programs to read.
func timeCell(t *time.Time) any {
	if t == nil || t.IsZero() {
		return nil
	}
	return t.Format(time.RFC3339Nano)
}
