package exports

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
)

type Selection struct {
	EventID string // if set, only this event's tickets and money
	// Event is called once for each event, for its time zone.
	Event func(id string) (engine.Event, error)
}

type venueTimes struct {
	lookUp func(id string) (engine.Event, error)
	zones  map[string]*time.Location
}

func newVenueTimes(s Selection) venueTimes {
	return venueTimes{s.Event, map[string]*time.Location{}}
}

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

func localText(t *time.Time, zone *time.Location) string {
	if t == nil || t.IsZero() {
		return ""
	}
	return engine.FormatTime(t.In(zone))
}

func timeCell(t *time.Time) string {
	if t == nil || t.IsZero() {
		return ""
	}
	return t.Format(time.RFC3339Nano)
}
