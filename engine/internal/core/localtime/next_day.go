package localtime

import (
	"time"
)

// This file finds the end of a calendar day in a time zone, which clock changes can move away from midnight.

// NextDay returns the first moment after a date in a zone. Clocks may go forward at midnight, which then does not exist,
// or back to midnight or across it, which then comes twice. So the search starts at noon of the next day and goes back
// over such changes.
func NextDay(date time.Time, zone *time.Location) time.Time {
	next := date.AddDate(0, 0, 1)
	probe := time.Date(next.Year(), next.Month(), next.Day(), 12, 0, 0, 0, zone)
	for {
		// Go back to midnight by the probe's offset. That is right unless the offset has changed since then.
		lastChange, _ := probe.ZoneBounds()
		h, m, s := probe.Clock()
		midnight := probe.Add(-(time.Duration(h)*time.Hour + time.Duration(m)*time.Minute + time.Duration(s)*time.Second + time.Duration(probe.Nanosecond())))
		if lastChange.IsZero() || midnight.After(lastChange) {
			return midnight
		}

		// If the change itself began the day, it is the answer. Otherwise continue from just before it.
		before := lastChange.Add(-time.Nanosecond)
		if before.Day() != next.Day() {
			return lastChange
		}
		probe = before
	}
}
