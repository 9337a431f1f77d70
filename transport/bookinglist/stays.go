package bookinglist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// maxNights is the engine's limit for the events of one booking.
const maxNights = 64

var errTooManyNights = fmt.Errorf("it has more than %d nights: split it into several orders", maxNights)

// nightsOf returns a line's events in order. named may be any event of their series.
func (r *reader) nightsOf(row spreadsheet.Row, named *event) (nights []*event, err error) {
	if r.nights == oneEvent {
		return []*event{named}, nil
	}
	s, err := r.seriesOf(named)
	if err != nil {
		return nil, &lookUpError{err}
	}
	if s == nil {
		r.askForSeries(row, named)
		return nil, errAsked
	}

	var ids []string
	switch through := r.Text(row, colThrough); {
	case r.nights == byStops:
		ids, err = r.legsOf(row, s)
	case eventIDForm.MatchString(through) && r.Has(colEvent) && !r.Has(colArrival, colDeparture, colNights):
		ids, err = s.between(named.id, through)
	default:
		ids, err = r.datedNights(row, s, named)
	}
	if err != nil {
		return nil, err
	}
	if len(ids) > maxNights {
		return nil, errTooManyNights
	}
	for _, id := range ids {
		night, err := r.event(id)
		if err != nil {
			return nil, &lookUpError{err}
		}
		nights = append(nights, night)
	}
	return nights, nil
}

// A lookUpError is not the fault of a line, and aborts the read.
type lookUpError struct{ error }

func (r *reader) askForSeries(row spreadsheet.Row, e *event) {
	why := e.id + " is in no series. Give its events one"
	if !e.known || r.o.Series == nil {
		why = "the series of " + e.id + " is not known. Name one of its events"
	}
	for _, field := range []int{colDeparture, colThrough, colNights, colFrom, colTo} {
		if at := r.At(field); at >= 0 {
			header := r.Columns[at].Header
			r.Ask(row.Number, "column", header, "column %s makes a booking of several events, but %s, or choose %s if the column changes nothing",
				spreadsheet.Quote(header), why, spreadsheet.Choice(spreadsheet.Metadata))
		}
	}
}

// datedNights returns the ids of a stay's nights. All that the line says about its length must agree.
func (r *reader) datedNights(row spreadsheet.Row, s *series, named *event) ([]string, error) {
	arrival, arrivalErr := r.dayIn(row, colArrival, named)
	departure, departureErr := r.dayIn(row, colDeparture, named)
	lastNight, lastErr := r.dayIn(row, colThrough, named)
	count, countErr := nightCount(r.Text(row, colNights))
	if err := cmp.Or(arrivalErr, departureErr, lastErr, countErr); err != nil {
		return nil, err
	}

	if !lastNight.IsZero() {
		if !departure.IsZero() && daysBetween(lastNight, departure) != 1 {
			return nil, errors.New("its departure is not on the day after its last night")
		}
		departure = lastNight.AddDate(0, 0, 1)
	}
	switch {
	case !arrival.IsZero():
	case !departure.IsZero() && count > 0:
		arrival = departure.AddDate(0, 0, -count)
	case !r.Has(colArrival) && eventIDForm.MatchString(r.Text(row, colEvent)):
		arrival, _ = time.Parse(time.DateOnly, named.date)
	default:
		return nil, errors.New("it has no date of arrival")
	}
	if departure.IsZero() && count == 0 {
		return nil, errors.New("it has neither a departure nor a number of nights")
	}
	if departure.IsZero() {
		departure = arrival.AddDate(0, 0, count)
	}

	days := daysBetween(arrival, departure)
	dates := arrival.Format(time.DateOnly) + " to " + departure.Format(time.DateOnly)
	switch at := r.guessed(colDeparture); {
	case days == 0 && at >= 0 && r.Columns[at].Weak:
		header := r.Columns[at].Header
		r.Ask(row.Number, "column", header, "column %s has the day of the arrival. Choose %s if it gives the last night, or %s if it gives the day of departure",
			spreadsheet.Quote(header), spreadsheet.Choice("through"), spreadsheet.Choice("departure"))
		return nil, errAsked
	case days < 1:
		end := colDeparture
		if !lastNight.IsZero() {
			end = colThrough
		}
		return nil, fmt.Errorf("a stay from %s has no night. If column %s is not about a stay, choose %s for it",
			dates, spreadsheet.Quote(r.Columns[r.At(end)].Header), spreadsheet.Choice(spreadsheet.Metadata))
	case count != 0 && count != days:
		return nil, fmt.Errorf("it has %d nights, but a stay from %s has %d", count, dates, days)
	case days > maxNights:
		return nil, errTooManyNights
	}
	return s.nightsFrom(arrival, days, named)
}

// dayIn returns the zero time for an empty cell. A date whose day and month could be swapped stops the import, since other lines
// would be misread too.
func (r *reader) dayIn(row spreadsheet.Row, field int, e *event) (time.Time, error) {
	text := r.Text(row, field)
	if text == "" {
		return time.Time{}, nil
	}
	if field == colThrough && eventIDForm.MatchString(text) {
		last, err := r.event(text)
		if err != nil {
			return time.Time{}, &lookUpError{err}
		}
		text = last.date
	}
	day, err := dayOf(r.dates, text, e.zone)
	switch {
	case errors.Is(err, spreadsheet.ErrAmbiguous):
		r.Refuse(row.Number, err)
		return day, errAsked
	case errors.Is(err, errOtherDay):
	case err != nil && r.isDate(text, "day", "month"):
		r.Refuse(row.Number, fmt.Errorf("the date %s has day and month in another order than the others: write them all as 2029-11-30", spreadsheet.Quote(text)))
		return day, errAsked
	}
	return day, err
}

var errOtherDay = errors.New("is on another day at the venue: write the date without a time")

// dayOf returns the calendar day of a date, as midnight UTC. venue may be nil. A time whose offset puts it on another day there
// is read only if it is midnight on one of the two clocks, as systems write a bare date.
func dayOf(dates *spreadsheet.Dates, text string, venue *time.Location) (time.Time, error) {
	day := func(t time.Time) time.Time { return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC) }
	isMidnight := func(t time.Time) bool { return t.Hour() == 0 && t.Minute() == 0 }

	// A zone of its own tells a time without an offset from one in UTC, and has no hour that daylight saving skips.
	written, err := dates.Read(text, noZone)
	if err != nil && !errors.Is(err, spreadsheet.ErrOtherZone) {
		return time.Time{}, err
	}
	if err != nil || venue == nil || written.Location() == noZone {
		return day(written), nil
	}
	switch local := written.In(venue); {
	case isMidnight(local):
		return day(local), nil
	case isMidnight(written), day(local).Equal(day(written)):
		return day(written), nil
	}
	return time.Time{}, fmt.Errorf("%s %w", spreadsheet.Quote(text), errOtherDay)
}

// noZone has an offset that no text has.
var noZone = time.FixedZone("", 1)

func daysBetween(from, to time.Time) int { return int(to.Sub(from) / (24 * time.Hour)) }

var nightsUnit = regexp.MustCompile(`(?i) ?(nights?|nacht|nächte|nuits?|noches?)$`)

// nightCount returns 0 for an empty cell.
func nightCount(text string) (int, error) {
	if text == "" {
		return 0, nil
	}
	n, ok := spreadsheet.Count(nightsUnit.ReplaceAllString(text, ""), maxNights)
	if !ok {
		return 0, fmt.Errorf("%s is not a number of nights from 1 to %d", spreadsheet.Quote(text), maxNights)
	}
	return n, nil
}

func (r *reader) legsOf(row spreadsheet.Row, trip *series) ([]string, error) {
	if len(trip.leaving) == 0 {
		header := r.Columns[r.At(colFrom)].Header
		r.Ask(row.Number, "column", header, "column %s names a stop, but the events of series %s have no names such as \"Bern to Basel\". Name each leg so, "+
			"give the first and the last leg in the columns event_id and through, or choose %s if the stops change nothing", spreadsheet.Quote(header), trip.name, spreadsheet.Choice(spreadsheet.Metadata))
		return nil, errAsked
	}
	return trip.legs(r.Text(row, colFrom), r.Text(row, colTo))
}
