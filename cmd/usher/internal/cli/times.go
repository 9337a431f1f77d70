package cli

import (
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
)

// Time formats a time as the clocks of its location show it, which for a time from JSON is UTC. It returns "" for the zero time.
// Use [Term.Time] for what happens at a venue.
func Time(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return engine.FormatTime(at)
}

// Time formats a time in the time zone of an event, or in UTC if the event cannot be read. It returns "" for the zero time.
func (t *Term) Time(eventID string, at time.Time) string {
	if at.IsZero() {
		return "" // avoids fetching the event
	}
	return Time(t.event(eventID).Local(at))
}

// Event returns an event's id for display, followed by its name, and by its current date if that is not the date in the id.
func (t *Term) Event(eventID string) string {
	e := t.event(eventID)
	when := ""

	// An id has the form VENUE:DATE or VENUE:DATE:TIME, and stays the same when the event is moved.
	idForCurrentDate := e.VenueID + ":" + strings.Replace(When(e), " ", ":", 1)
	if e.EventDate != "" && eventID != idForCurrentDate {
		when = "moved to " + When(e)
	}
	return Joined(eventID, e.Name, when)
}

// When returns an event's current date, with its show time if it has one. The event's id keeps the original date after a
// postponement.
func When(e *engine.Event) string { return strings.TrimSpace(e.EventDate + " " + e.ShowTime) }

// event fetches an event, and caches it. It returns an empty event if the event cannot be read.
func (t *Term) event(id string) *engine.Event {
	if t.events[id] == nil {
		t.events[id] = new(engine.Event)
		if t.ReadEvent != nil && id != "" {
			_ = t.ReadEvent(id, t.events[id]) // not worth failing for: times are then printed as UTC
		}
	}
	return t.events[id]
}
