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

// venueTimes knows the time zone of each event's venue.
type venueTimes struct {
	lookUp func(id string) (engine.Event, error)
	zones  map[string]*time.Location
}

func newVenueTimes(s Selection) venueTimes {
	return venueTimes{s.Event, map[string]*time.Location{}}
}

// zone returns the time zone of an event.
func (v venueTimes) zone(eventID string) (*time.Location, error) {
	if zone := v.zones[eventID]; zone != nil {
		return zone, nil
	}
	event, err := v.lookUp(eventID)
	switch {
	case errors.Is(err, engine.ErrUnknownEvent): // a buyer may have tickets for an event that is no longer published
		v.zones[eventID] = time.UTC
	case err != nil:
		return nil, err
	default:
		v.zones[eventID] = event.Local(time.Time{}).Location()
	}
	return v.zones[eventID], nil
}

// localText returns a time as the clocks of a zone show it, or "" for a time that is nil or zero.
func localText(t *time.Time, zone *time.Location) string {
	if t == nil || t.IsZero() {
		return ""
	}
	return engine.FormatTime(t.In(zone))
}

// timeCell returns a time for programs to read, or "" for a time that is nil or zero.
func timeCell(t *time.Time) string {
	if t == nil || t.IsZero() {
		return ""
	}
	return t.Format(time.RFC3339Nano)
}
