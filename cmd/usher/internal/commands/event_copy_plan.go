package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// These limits guard against a mistyped year or step.
const (
	maxDates  = 1100
	maxCopies = 20_000
)

type plannedCopy struct {
	source                string // the id of the event that it copies
	venue, date, showTime string
	space                 string
	series                string // set only with --whole-series; otherwise --series or the source's series applies
}

// slot returns the venue, date, time and space in the form of an event's id.
func (p plannedCopy) slot() string {
	start := strings.TrimSuffix(p.venue+":"+p.date+":"+p.showTime, ":")
	return strings.TrimSuffix(start+"~"+p.space, "~")
}

// plan returns the copies in the order of their starts.
func (c *eventCopyCmd) plan(ctx context.Context, body object) (copies []plannedCopy, _ error) {
	dates, err := c.dates()
	if err != nil {
		return nil, err
	}
	times, err := parseTimes(c.Times)
	if err != nil {
		return nil, err
	}
	if len(times) > 0 && c.ShowTime != "" {
		return nil, errors.New("give either --times or --show-time")
	}

	var named engine.Event
	if err := c.ReadEvent(ctx, c.Event, &named); err != nil {
		return nil, err
	}
	if len(times) == 0 {
		times = []string{settingOr(body, "show_time", named.ShowTime)}
	}
	sources, err := c.sources(ctx, &named, times)
	if err != nil {
		return nil, err
	}
	if n := len(dates) * len(times) * len(sources); n > maxCopies {
		return nil, fmt.Errorf("these are %d events, and one command creates at most %d: choose a shorter period", n, maxCopies)
	}

	// With --whole-series, the named event's copy starts at each date and time, and the other copies keep their distance from it.
	for _, date := range dates {
		for _, showTime := range times {
			for _, source := range sources {
				next := plannedCopy{source: source.EventID, venue: settingOr(body, "venue_id", source.VenueID), date: date, showTime: showTime}
				next.space = settingOr(body, "space", source.Space)
				if c.WholeSeries {
					next.series = c.seriesAt(&named, date, showTime, settingOr(body, "space", named.Space))
					offset := clockOf(source.EventDate, source.ShowTime).Sub(clockOf(named.EventDate, named.ShowTime))
					hasShowTime := source.ShowTime != ""
					next.moveBy(offset, hasShowTime)
				}
				copies = append(copies, next)
			}
		}
	}
	slices.SortStableFunc(copies, func(a, b plannedCopy) int { return strings.Compare(a.date+a.showTime, b.date+b.showTime) })
	return copies, nil
}

// settingOr returns ofSource if body lacks the setting, and "" for a null.
func settingOr(body object, name, ofSource string) string {
	value, given := body[name]
	if !given {
		return ofSource
	}
	text, _ := value.(string)
	return text
}

func (c *eventCopyCmd) sources(ctx context.Context, named *engine.Event, times []string) ([]engine.Event, error) {
	switch {
	case !c.WholeSeries:
		return []engine.Event{*named}, nil
	case named.Series == "":
		return nil, fmt.Errorf("--whole-series: %s is not in a series", named.EventID)
	case named.ShowTime == "" && times[0] != "":
		return nil, fmt.Errorf("--whole-series: %s has no show time that could be moved", named.EventID)
	}

	// Read the series' calendar, because the list of events would also include other organizers' series of the same name.
	page, err := readCalendar(ctx, c.ServerFlag, c.Event, client.Query{"from": "0001-01-01", "consistency": "leader"})
	if err != nil {
		return nil, err
	}
	if page.Next != "" {
		return nil, fmt.Errorf("--whole-series: %s has more than %d events", named.Series, len(page.Items))
	}
	var sources []engine.Event
	for _, n := range page.Items {
		sources = append(sources, engine.Event{EventID: n.EventID, VenueID: n.VenueID, EventDate: n.EventDate, ShowTime: n.ShowTime, Space: n.Space})
	}
	return sources, nil
}

var startInSeriesID = regexp.MustCompile(`-\d{4}-\d\d-\d\d(-\d{4})?$`)

// seriesAt returns the id of one copy of the whole series, e.g. line7-2030-05-04-0800. A new space is part of the id, so that
// vehicles that leave together do not share a series.
func (c *eventCopyCmd) seriesAt(named *engine.Event, date, showTime, space string) string {
	if date == named.EventDate && showTime == named.ShowTime && space == named.Space && c.Series == "" {
		return named.Series // the dates include the original series, whose events exist and will be skipped
	}
	stem := startInSeriesID.ReplaceAllString(named.Series, "")
	if space != named.Space {
		stem += "-" + space
	}
	stem = cmp.Or(c.Series, stem)
	return strings.TrimSuffix(stem+"-"+date+"-"+strings.ReplaceAll(showTime, ":", ""), "-")
}

// clockOf returns a local date and time as if they were UTC, so that arithmetic ignores daylight saving time. An empty time is
// midnight.
func clockOf(date, showTime string) time.Time {
	clock, _ := time.Parse(time.DateOnly+"15:04", date+cmp.Or(showTime, "00:00")) // both have been checked
	return clock
}

// moveBy shifts the copy's start on the venue's clock.
func (p *plannedCopy) moveBy(d time.Duration, withShowTime bool) {
	start := clockOf(p.date, p.showTime).Add(d)
	p.date = start.Format(time.DateOnly)
	p.showTime = ""
	if withShowTime {
		p.showTime = start.Format("15:04")
	}
}

// dates returns the dates of the arguments, sorted and without repetitions.
func (c *eventCopyCmd) dates() (dates []string, _ error) {
	for _, text := range c.Dates {
		ends := strings.SplitN(text, "..", 2)
		day, err := time.Parse(time.DateOnly, ends[0])
		last, lastErr := time.Parse(time.DateOnly, ends[len(ends)-1])
		if err != nil || lastErr != nil || last.Before(day) {
			return nil, fmt.Errorf("%q: want a date such as 2030-05-31, or a period such as 2030-05-01..2030-05-31", text)
		}
		for ; !day.After(last) && len(dates) <= maxDates; day = day.AddDate(0, 0, 1) {
			if len(c.Weekday) == 0 || slices.Contains(c.Weekday, strings.ToLower(day.Format("Mon"))) {
				dates = append(dates, day.Format(time.DateOnly))
			}
		}
	}
	switch {
	case len(dates) == 0:
		return nil, errors.New("none of the dates is on a day of --weekday")
	case len(dates) > maxDates:
		return nil, fmt.Errorf("these are more than %d dates: choose a shorter period", maxDates)
	}
	slices.Sort(dates)
	return slices.Compact(dates), nil
}

// parseTimes returns the times of --times as HH:MM, sorted and without repetitions.
func parseTimes(texts []string) (times []string, _ error) {
	for _, text := range texts {
		first, last, step, ok := parseTimeRange(strings.ToLower(strings.ReplaceAll(text, " ", "")))
		if !ok {
			return nil, fmt.Errorf("--times %q: want a time such as 09:30 or 7pm, or a range within one day and its step, such as 09:00..16:45/15m", text)
		}
		for minute := first; minute <= last; minute += step {
			times = append(times, fmt.Sprintf("%02d:%02d", minute/60, minute%60))
		}
	}
	slices.Sort(times)
	return slices.Compact(times), nil
}

// timeRangeForm matches FIRST..LAST/STEP, also with a dash.
var timeRangeForm = regexp.MustCompile(`^(.+?)(?:\.\.|-|–)(.+)/(.+)$`)

// parseTimeRange reads a range or a single time. All results are in minutes, first and last since midnight.
func parseTimeRange(text string) (first, last, step int, ok bool) {
	groups := timeRangeForm.FindStringSubmatch(text)
	if groups == nil {
		first, ok = parseTimeOfDay(text)
		return first, first, 1, ok
	}
	first, firstOK := parseTimeOfDay(groups[1])
	last, lastOK := parseTimeOfDay(groups[2])
	step, stepOK := parseMinutes(groups[3])
	allParsed := firstOK && lastOK && stepOK
	return first, last, step, allParsed && first <= last
}

// parseMinutes reads a duration such as 15m, 15min or 1h.
func parseMinutes(text string) (minutes int, ok bool) {
	d, err := time.ParseDuration(strings.Replace(text, "min", "m", 1))
	if err != nil {
		return 0, false
	}
	return int(d / time.Minute), d > 0 && d%time.Minute == 0
}

// timeOfDayForm matches 9, 9:30, 09.30, 9h30, 0930 and 9:30pm.
var timeOfDayForm = regexp.MustCompile(`^(\d{1,2})(?:[:.h]?(\d\d)|h)?(am|pm)?$`)

// parseTimeOfDay returns the minutes since midnight.
func parseTimeOfDay(text string) (minutes int, ok bool) {
	groups := timeOfDayForm.FindStringSubmatch(text)
	if groups == nil {
		return 0, false
	}
	hour, _ := strconv.Atoi(groups[1])
	minute, _ := strconv.Atoi(groups[2]) // 0 if it is empty
	if half := groups[3]; half != "" {
		if hour < 1 || hour > 12 {
			return 0, false
		}
		hour %= 12
		if half == "pm" {
			hour += 12
		}
	}
	return hour*60 + minute, hour < 24 && minute < 60
}
