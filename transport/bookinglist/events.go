package bookinglist

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// EventsOf returns an [Options.Event] that reads from an engine.
func EventsOf(ctx context.Context, e *engine.Engine) func(eventID string) (engine.Event, *chart.Chart, error) {
	return func(eventID string) (engine.Event, *chart.Chart, error) {
		event, err := e.Event(ctx, eventID)
		if err != nil {
			return event, nil, err
		}
		m, err := e.SeatMap(ctx, eventID, 0)
		if err != nil {
			return event, nil, err
		}
		return event, m.Chart.Chart(), nil
	}
}

type event struct {
	id         string
	date, time string // as in engine.Event; may be empty
	currency   string // empty if it has no prices
	zone       *time.Location
	places     *placeIndex

	known                bool // it was looked up, and so has the fields below
	series, venue, space string
	startsAt             time.Time
}

// isNight reports whether an event is like the night of a hotel: one of a series, without a show time.
func (e *event) isNight() bool { return e.series != "" && e.time == "" }

// mayBeLeg reports whether an event is like the leg of a trip, or too little is known to tell.
func (e *event) mayBeLeg() bool { return !e.known || e.time != "" }

// A performance is an event as the file names it, such as "Hamlet 2 June 2030". It must be matched to one of Usher's events.
type performance struct {
	row   int      // its first line
	cells []string // of the columns that name it, the date last
	date  string   // with its time; may be empty
	event *event   // nil if its lines are left out

	onlyTime  bool // date is only a time of day
	elsewhere bool // the file names an event other than Options.EventID, and the user has not mapped it
}

// eventIDForm matches the id of one of Usher's events, such as club:2030-05-01:19:30. Its groups are the date and the optional time.
var eventIDForm = regexp.MustCompile(`^[^: ]+:(\d{4}-\d\d-\d\d)(?::(\d\d:\d\d))?(?:_\d\d?)?(?:~[\w.-]+)?$`)

const maxPerformances = 2000

func (r *reader) performanceOf(row spreadsheet.Row) (name string, p performance) {
	for _, at := range r.All(colEvent) {
		if cell := row.Cell(at); cell != "" {
			p.cells = append(p.cells, cell)
		}
	}
	date, clock := r.Text(row, colEventDate), r.Text(row, colEventTime)
	p.onlyTime = date == ""
	p.row = row.Number
	p.date = cmp.Or(spreadsheet.WithClock(date, clock), clock)
	if p.date != "" {
		p.cells = append(p.cells, p.date)
	}
	return strings.Join(p.cells, " "), p
}

// matchEvents finds the event of each performance, and asks where the match is not certain. names are in the order of the file.
// The chosen event is Options.EventID.
func (r *reader) matchEvents(names []string) error {
	// First take the performances whose event the user's mapping or the file itself names.
	var unmatched []string
	for _, name := range names {
		p := r.performances[name]
		id := r.eventNamed(name, p)
		if id == "" {
			unmatched = append(unmatched, name)
		} else if id != Skip {
			var err error
			p.event, err = r.event(id)
			if err != nil {
				return err
			}
		}
	}

	if r.o.EventID == "" {
		for _, name := range unmatched {
			r.askWhichEvent(name, "is not an event's ID")
		}
		return nil
	}

	// A remaining performance means the chosen event if it is the file's only one, or alone has the event's date and time.
	chosen, err := r.event(r.o.EventID)
	if err != nil {
		return err
	}
	if r.nights == byStops {
		if _, err := r.seriesOf(chosen); err != nil {
			return err
		}
	}
	sameTime := slices.DeleteFunc(slices.Clone(unmatched), func(name string) bool { return r.compareDate(r.performances[name], chosen) != accepted })
	onlyPerformance := len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })) == 1
	for _, name := range unmatched {
		p := r.performances[name]
		switch v := r.compareDate(p, chosen); {
		case r.nights == byStops && p.isOnlyTime() && r.isTimeOfLeg(p, chosen):
			p.event = chosen
		case v == ruledOut:
			r.askWhichEvent(name, "is not at the time of "+chosen.id)
		case v == unreadable:
			r.askWhichEvent(name, "has a date or a time that cannot be read, unlike 2029-11-30 18:05")
		case onlyPerformance, len(sameTime) == 1 && sameTime[0] == name:
			p.event = chosen
		default:
			r.askWhichEvent(name, "is one of several events in the file")
		}
	}

	// If no line is for the chosen event, the user probably meant the lines that name another event.
	if !slices.ContainsFunc(names, func(name string) bool { return r.performances[name].event == chosen }) {
		for _, name := range names {
			if r.performances[name].elsewhere {
				r.askWhichEvent(name, "is not "+chosen.id+", and no line is for that event")
			}
		}
	}
	return nil
}

func (p *performance) isOnlyTime() bool { return len(p.cells) == 1 && p.date != "" }

// isTimeOfLeg reports whether some leg of a trip leaves at the time of p. trip is any one of the legs.
func (r *reader) isTimeOfLeg(p *performance, trip *event) bool {
	s := r.series[trip.series]
	return s != nil && slices.ContainsFunc(s.ids, func(id string) bool {
		leg, err := r.event(id)
		return err == nil && r.compareDate(p, leg) == accepted
	})
}

// eventNamed returns the event's id, or Skip, if the user's mapping or the file gives it, and otherwise "". It may warn and set
// p.elsewhere.
func (r *reader) eventNamed(name string, p *performance) string {
	day, _, _ := strings.Cut(p.date, " ")
	for _, text := range slices.Concat([]string{name, p.date, day}, p.cells) {
		if id := r.eventIDs[spreadsheet.Key(text)]; id != "" {
			return id
		}
	}

	if i := slices.IndexFunc(p.cells, eventIDForm.MatchString); i >= 0 {
		if id := p.cells[i]; r.o.EventID != "" && id != r.o.EventID {
			p.elsewhere = true
			r.Warn(p.row, "this line and those like it are for %s, not for %s. To import them there, map their performance to that event, or ignore the column that names it", id, r.o.EventID)
		}
		return p.cells[i]
	}
	if name == "" {
		return r.o.EventID
	}
	if r.o.EventID == "" && r.o.Event == nil && len(p.cells) == 1 { // without a way to look events up, take the name for an id
		return name
	}
	return ""
}

// dateInTitle matches the date in a name such as "Hamlet, 2 June 2030".
var dateInTitle = regexp.MustCompile(`\b(20\d\d-\d\d-\d\d|\d\d?[./]\d\d?[./]20\d\d|\d\d?(st|nd|rd|th|er|\.)? \pL{3,}\.? 20\d\d|\pL{3,}\.? \d\d?(st|nd|rd|th)?, 20\d\d)\b(,? \d\d?:\d\d( ?[AaPp][Mm]\b)?)?`)

// compareDate returns accepted if a performance is at the time of an event, and undecided if there is no date to compare.
func (r *reader) compareDate(p *performance, e *event) verdict {
	if e.date == "" {
		return undecided
	}

	byClock := undecided
	for _, text := range slices.Backward(p.cells) {
		switch {
		case text != p.date:
			if v, hasDate := r.compareTitle(text, e); hasDate {
				return v
			}
		case !p.onlyTime:
			return r.compareTime(text, e)
		case e.time != "": // a time of day accepts the event only if no other cell decides
			byClock = r.compareTime(spreadsheet.WithClock(e.date, text), e)
			if byClock != accepted {
				return byClock
			}
		}
	}
	return byClock
}

func (r *reader) compareTitle(text string, e *event) (v verdict, hasDate bool) {
	if spreadsheet.IsAmount(text) { // a number may be the event's id
		return undecided, false
	}
	if v := r.compareTime(text, e); v != unreadable {
		return v, true
	}
	if date := dateInTitle.FindString(text); date != "" {
		return r.compareTime(date, e), true
	}
	return undecided, false
}

// compareTime compares one cell with the event's time. It accepts an ambiguous date such as 03/04/2029 if either reading matches.
func (r *reader) compareTime(text string, e *event) verdict {
	readings := []*spreadsheet.Dates{r.dates}
	if _, err := r.dates.Read(text, e.zone); errors.Is(err, spreadsheet.ErrAmbiguous) {
		readings = []*spreadsheet.Dates{r.Dates("day"), r.Dates("month")}
	}
	v := unreadable
	for _, dates := range readings {
		t, err := dates.Read(text, e.zone)
		if err != nil {
			continue
		}
		local := t.In(e.zone)
		clock := local.Format("15:04")
		beginsDay := clock == "00:00" || local.Add(-time.Second).Day() != local.Day() // as a date without a time does
		clockFits := e.time == "" || beginsDay || clock == e.time
		if local.Format(time.DateOnly) == e.date && clockFits {
			return accepted
		}
		v = ruledOut
	}
	return v
}

// askWhichEvent asks for a performance's event. why completes a sentence that begins with the name.
func (r *reader) askWhichEvent(name, why string) {
	if row := r.performances[name].row; name == "" {
		r.Ask(row, "event", "", "names no event, and no event was chosen")
	} else {
		r.Ask(row, "performance", name, "%s %s. Choose %s, or %s if its lines are not wanted",
			spreadsheet.Quote(name), why, spreadsheet.AnyEvent, spreadsheet.Choice(Skip))
	}
}

func (r *reader) event(id string) (*event, error) {
	if e := r.events[id]; e != nil {
		return e, nil
	}
	e := &event{id: id, zone: time.UTC, places: indexPlaces(nil, nil)}
	r.events[id] = e

	// The id itself gives the date and the time, in case the event cannot be looked up.
	if groups := eventIDForm.FindStringSubmatch(id); groups != nil {
		e.date, e.time = groups[1], groups[2]
	}

	switch {
	case r.o.Event != nil:
		info, places, err := r.lookUp(id)
		if errors.Is(err, engine.ErrUnknownEvent) && id != r.o.EventID {
			return e, nil // the import rejects each of its bookings
		} else if err != nil {
			return nil, err
		}
		if r.zones[info.Timezone] == nil {
			r.zones[info.Timezone], err = time.LoadLocation(info.Timezone)
			if err != nil {
				return nil, fmt.Errorf("the time zone of %s: %w", id, err)
			}
		}
		e.zone = r.zones[info.Timezone]
		e.places = places
		e.known = true
		e.series = info.Series
		e.venue = info.VenueID
		e.space = info.Space
		e.startsAt = info.StartsAt
		e.currency = info.Currency()
		e.date = info.EventDate
		e.time = info.ShowTime
	case r.o.Seats != nil && r.Has(colNumber) && e.date != "":
		seats, err := r.o.Seats(id)
		if err != nil {
			return nil, err
		}
		e.places = indexPlaces(seats, nil)
	}
	return e, nil
}

// lookUp returns an event and its places. An event that its series has listed costs no call if its chart is known.
func (r *reader) lookUp(id string) (*engine.Event, *placeIndex, error) {
	if info := r.listed[id]; info != nil && r.charts[info.ChartSHA256] != nil {
		return info, r.charts[info.ChartSHA256], nil
	}
	info, seatChart, err := r.o.Event(id)
	if err != nil {
		return nil, nil, err
	}
	places := r.charts[info.ChartSHA256]
	if places == nil {
		places = indexChart(seatChart)
	}
	if info.ChartSHA256 != "" {
		r.charts[info.ChartSHA256] = places
	}
	return &info, places, nil
}

func (r *reader) zoneOf(row spreadsheet.Row, e *event) *time.Location {
	name := r.Text(row, colZone)
	switch {
	case r.o.Zone != nil:
		return r.o.Zone
	case r.datesInUTC:
		return time.UTC
	case name == "":
		return e.zone
	case r.zones[name] == nil:
		zone, err := time.LoadLocation(name)
		if err != nil || name == "Local" {
			r.Ask(row.Number, "timezone", name, "%s is not a time zone such as Europe/Berlin: choose the zone of the file's times", spreadsheet.Quote(name))
			zone = time.UTC
		}
		r.zones[strings.Clone(name)] = zone
	}
	return r.zones[name]
}
