package bookinglist

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// SeriesOf returns an [Options.Series] that reads from an engine.
func SeriesOf(ctx context.Context, e *engine.Engine) func(name string) ([]engine.Event, error) {
	return func(name string) (all []engine.Event, _ error) {
		filter := engine.EventFilter{Series: name, Own: true, Limit: 1000}
		for {
			page, err := e.Events(ctx, filter)
			all = append(all, page.Items...)
			if err != nil || page.Next == "" {
				return all, err
			}
			filter.After = page.Next
		}
	}
}

// A series finds the nights of a hotel by their dates, and the legs of a trip by their stops.
type series struct {
	name    string
	ids     []string // in the order of their starts
	byDay   map[houseDay][]string
	leaving map[string][]leg // by the stop at which they begin, as spreadsheet.Phrase returns it
}

type houseDay struct{ venue, space, date string }

type leg struct{ id, to string }

// legNames match the name of a leg, and have its two stops as groups. The first that matches counts, since the name of a stop may have a
// hyphen or a short word.
var legNames = []*regexp.Regexp{
	regexp.MustCompile(`^(.+?)(?:→|->|=>|>)(.+)$`),
	regexp.MustCompile(`(?i)^(?:from |von )?(.+?) (?:to|nach) (.+)$`),
	regexp.MustCompile(`^(.+?)(?: - |[–—])(.+)$`),
	regexp.MustCompile(`^(?:[Dd]e )?(.+?) (?:à|a|vers) (.+)$`),
}

// seriesOf returns nil if an event has no series that can be looked up.
func (r *reader) seriesOf(e *event) (*series, error) {
	if e.series == "" || r.o.Series == nil {
		return nil, nil
	}
	if s := r.series[e.series]; s != nil {
		return s, nil
	}
	events, err := r.o.Series(e.series)
	if err != nil {
		return nil, err
	}
	events = slices.Clone(events)
	slices.SortStableFunc(events, func(a, b engine.Event) int { return a.StartsAt.Compare(b.StartsAt) })
	s := &series{name: e.series, byDay: map[houseDay][]string{}, leaving: map[string][]leg{}}
	for i := range events {
		s.add(&events[i])
		r.listed[events[i].EventID] = &events[i]
	}

	// A cancelled night does not count if another has replaced it.
	for day, ids := range s.byDay {
		if open := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return r.listed[id].Status == engine.EventCancelled }); len(open) > 0 {
			s.byDay[day] = open
		}
	}
	r.series[e.series] = s
	return s, nil
}

func (s *series) add(e *engine.Event) {
	s.ids = append(s.ids, e.EventID)
	day := houseDay{e.VenueID, e.Space, e.EventDate}
	s.byDay[day] = append(s.byDay[day], e.EventID)
	for _, form := range legNames {
		if stops := form.FindStringSubmatch(e.Name); stops != nil {
			from := spreadsheet.Phrase(stops[1])
			s.leaving[from] = append(s.leaving[from], leg{e.EventID, spreadsheet.Phrase(stops[2])})
			return
		}
	}
}

// nightsFrom returns the ids of n nights in the same house as the event like.
func (s *series) nightsFrom(arrival time.Time, n int, like *event) (ids []string, _ error) {
	for i := range n {
		date := arrival.AddDate(0, 0, i).Format(time.DateOnly)
		switch found := s.byDay[houseDay{like.venue, like.space, date}]; len(found) {
		case 0:
			return nil, fmt.Errorf("series %s has no night on %s", s.name, date)
		case 1:
			ids = append(ids, found[0])
		default:
			return nil, fmt.Errorf("series %s has several events on %s: give the first and the last in the columns event_id and through", s.name, date)
		}
	}
	return ids, nil
}

func (s *series) between(first, last string) ([]string, error) {
	from, to := slices.Index(s.ids, first), slices.Index(s.ids, last)
	if from < 0 || to < from {
		return nil, fmt.Errorf("%s is not a later event of the series of %s", last, first)
	}
	return s.ids[from : to+1], nil
}

// legs returns the ids of the legs from one stop to another. It follows their names, and so does not depend on their times.
func (s *series) legs(from, to string) (ids []string, _ error) {
	stop, goal := spreadsheet.Phrase(from), spreadsheet.Phrase(to)
	for len(ids) <= maxNights {
		next := s.leaving[stop]
		if len(next) > 1 {
			return nil, fmt.Errorf("trip %s calls twice at a stop of the journey from %s: give its first and last leg in the columns event_id and through", s.name, spreadsheet.Quote(from))
		}
		if len(next) == 0 || slices.Contains(ids, next[0].id) {
			break
		}
		isEarlier := len(ids) > 0 && next[0].id == s.ids[0] // a round trip does not go on into its own beginning
		if isEarlier {
			break
		}
		ids = append(ids, next[0].id)
		stop = next[0].to
		if stop == goal {
			return ids, nil
		}
	}
	return nil, fmt.Errorf("trip %s does not go from %s to %s", s.name, spreadsheet.Quote(from), spreadsheet.Quote(to))
}
