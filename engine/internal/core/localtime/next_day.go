package localtime

import (
	"time"
)

// NextDay returns the first moment after a date in a zone. Clocks may go forward at midnight, which then does not exist,
// or back to midnight or across it, which then comes twice. So the search starts at noon of the next day and goes back
// over such changes.
func NextDay(date time.Time, zone *time.Location) time.Time {
	next := date.AddDate(0, 0, 1)
	probe := time.Date(next.Year(), next.Month(), next.Day(), 12, 0, 0, 0, zone)
	for {
		// Midnight by the probe's offset is right unless the offset has changed since.
		lastChange, _ := probe.ZoneBounds()
		h, m, s := probe.Clock()
		midnight := probe.Add(-(time.Duration(h)*time.Hour + time.Duration(m)*time.Minute + time.Duration(s)*time.Second + time.Duration(probe.Nanosecond())))
		if lastChange.IsZero() || midnight.After(lastChange) {
			return midnight
		}

		// The change itself may have begun the day.
		before := lastChange.Add(-time.Nanosecond)
		if before.Day() != next.Day() {
			return lastChange
		}
		probe = before
	}
}
