package cli

import (
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
)

// Time formats a time in its own location, which for a time from JSON is UTC, and the zero time as "". Use [Term.Time] for what
// happens at a venue.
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

// Event returns an event's id and name, and its date if it was moved.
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

// When returns an event's current date and show time.
func When(e *engine.Event) string { return strings.TrimSpace(e.EventDate + " " + e.ShowTime) }

// event returns an empty event if the event cannot be read.
func (t *Term) event(id string) *engine.Event {
	if t.events[id] == nil {
		t.events[id] = new(engine.Event)
		if t.ReadEvent != nil && id != "" {
			_ = t.ReadEvent(id, t.events[id]) // not worth failing for: times are then printed as UTC
		}
	}
	return t.events[id]
}
