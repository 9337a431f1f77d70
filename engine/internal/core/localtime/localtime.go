// Package localtime reads and writes times as people do: as local time in a time zone.
package localtime

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	minutes = "2006-01-02 15:04"
	seconds = "2006-01-02 15:04:05"
)

// Format writes a time such as 2030-05-01 19:30 CEST, which Parse reads back.
func Format(t time.Time) string {
	if t.Second() == 0 {
		return t.Format(minutes + " MST")
	}
	return t.Format(seconds + " MST")
}

var errNoTime = errors.New("is not a time such as 2026-12-01T10:00:00Z, or 2026-12-01 10:00 in the event's time zone")

// Parse reads RFC 3339, or a local time in timezone (empty means UTC). It rejects a local time that daylight saving skips, or
// makes ambiguous unless the zone's abbreviation follows. Errors do not repeat text.
func Parse(text, timezone string) (time.Time, error) {
	t, err := parse(strings.TrimSpace(text), timezone)
	if err == nil && !InRange(t) {
		err = ErrRange
	}
	return t, err
}

// localTime matches a date, a time and an optional zone abbreviation, which for some zones is an offset such as +04.
var localTime = regexp.MustCompile(`^([\d-]+)[ T]([\d:.,]+)(?: ([A-Za-z]{3,5}|[+-]\d\d(?:\d\d)?))?$`)

func parse(text, timezone string) (time.Time, error) {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at.UTC(), nil
	}

	groups := localTime.FindStringSubmatch(strings.Join(strings.Fields(text), " "))
	if groups == nil {
		return time.Time{}, errNoTime
	}
	date := groups[1]
	timeOfDay := groups[2]
	abbreviation := groups[3]
	for _, layout := range []string{minutes, seconds} {
		clock, err := time.Parse(layout, date+" "+timeOfDay)
		if err != nil {
			continue
		}
		if strings.EqualFold(abbreviation, "UTC") {
			return clock, nil
		}
		zone, ok := load(timezone)
		if !ok {
			return clock, fmt.Errorf("is a local time, and %w", CheckZone(timezone))
		}
		return inZone(clock, zone, abbreviation)
	}
	return time.Time{}, errNoTime
}

func inZone(clock time.Time, zone *time.Location, abbreviation string) (time.Time, error) {
	found := Occurrences(clock, zone)
	if len(found) == 0 {
		return clock, fmt.Errorf("does not exist in %s: clocks go forward", zone)
	}
	inUse := found[0].Format("MST")
	if abbreviation != "" {
		found = slices.DeleteFunc(found, func(t time.Time) bool { return !strings.EqualFold(t.Format("MST"), abbreviation) })
	}
	switch len(found) {
	case 0:
		return clock, fmt.Errorf("is in %s, but %s has %s then", abbreviation, zone, inUse)
	case 1:
		return found[0].UTC(), nil
	}
	return clock, fmt.Errorf("occurs twice in %s because clocks go back: write %s or %s", zone, found[0].Format(time.RFC3339), found[1].Format(time.RFC3339))
}

// At returns the first instant at which clocks in the zone show the date and time of clock, which is in UTC. If clocks go forward
// over it, the result is as much later as they do. time.Date may return an earlier time then, even one on the day before.
func At(clock time.Time, zone *time.Location) time.Time {
	if found := Occurrences(clock, zone); len(found) > 0 {
		return found[0]
	}
	_, offsetBefore := clock.Add(-24 * time.Hour).In(zone).Zone()
	return clock.Add(-time.Duration(offsetBefore) * time.Second).In(zone)
}

// Clock returns the date and time that t's clocks show, as a time in UTC. Days can be added to it whatever daylight saving does.
func Clock(t time.Time) time.Time {
	_, offset := t.Zone()
	return t.UTC().Add(time.Duration(offset) * time.Second)
}

// Occurrences returns the instants at which clocks in the zone show the date and time of clock, which is in UTC. The earlier one
// comes first. It relies on clock changes being smaller than a day and more than two days apart.
func Occurrences(clock time.Time, zone *time.Location) (found []time.Time) {
	for _, shift := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := clock.Add(shift).In(zone).Zone()
		at := clock.Add(-time.Duration(offset) * time.Second).In(zone)
		_, actualOffset := at.Zone()
		isDuplicate := len(found) > 0 && found[0].Equal(at)
		if actualOffset == offset && !isDuplicate {
			found = append(found, at)
		}
	}
	return found
}
