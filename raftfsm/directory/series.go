package directory

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// This file decides which series a new event joins. A series is a set of events that belong together, such as a run or a season.
// They share a Raft group, and may share a waiting room. Organizers choose the names of their series without knowing of each
// other, so several series can have one name. They differ in their numbers.
//
// A *Listed is the directory's summary of an event. Its field by lists the venues of the caller who created the event.

// Scope lists the venues of the caller of a command. It is empty for a caller who has all venues, and for every caller while the
// cluster has nodes of a release that cannot read scopes.
type Scope []string

// list encodes or decodes the scope, depending on f.
func (s *Scope) list(f *fields.Fields) { nameFields(f, (*[]string)(s)) }

// has reports whether the caller may act at a venue.
func (s Scope) has(venue string) bool { return len(s) == 0 || slices.Contains(s, venue) }

// Series returns the events of the series that a new event at a venue would join, and the series' number. Read-only.
//
// Of the series with this name, the event joins one that already has an event at the venue. If there is none, it joins the oldest
// series of the same organizer. If no series qualifies, the event begins a new one: events is nil, and no is an unused number.
func (d *Directory) Series(name, venue string, by Scope) (events []*Listed, no uint32) {
	// Sort the events with this series name into their series, and find the next unused number.
	var sameName [][]*Listed // in the order of their oldest events
	indexByNo := make(map[uint32]int)
	for _, id := range d.series[name] {
		l := d.Listed(id)
		index, known := indexByNo[l.SeriesNo]
		if !known {
			index = len(sameName)
			indexByNo[l.SeriesNo] = index
			sameName = append(sameName, nil)
		}
		sameName[index] = append(sameName[index], l)
		no = max(no, l.SeriesNo+1)
	}

	// Look for a series that has an event at the venue, and then for one that belongs to the caller.
	found := slices.IndexFunc(sameName, func(series []*Listed) bool {
		return slices.ContainsFunc(series, func(l *Listed) bool { return l.Venue() == venue })
	})
	if found < 0 {
		found = slices.IndexFunc(sameName, func(series []*Listed) bool { return hasSameOrganizer(series, venue, by) })
	}
	if found < 0 {
		return nil, no
	}
	return sameName[found], sameName[found][0].SeriesNo
}

// hasSameOrganizer reports whether a series belongs to the organizer for whom the caller by creates an event at venue.
func hasSameOrganizer(series []*Listed, venue string, by Scope) bool {
	// A caller with all venues acts for any organizer, so the series must have an event whose creator had this venue too.
	if len(by) == 0 {
		return slices.ContainsFunc(series, func(l *Listed) bool { return l.by.has(venue) })
	}

	// Any other caller must have the venues of all its events.
	for _, l := range series {
		if !by.has(l.Venue()) {
			return false
		}
	}
	return true
}

// NewestNamed returns the ids of the last n events that were placed in any series with a name. Callers must not change the list.
func (d *Directory) NewestNamed(name string, n int) []string {
	ids := d.series[name]
	return ids[max(len(ids)-n, 0):]
}

// FirstOfSeries returns the oldest event of the series that a new event would join, or nil, and the series' number. Usually the
// venue already has an event in the oldest series of that name. That case is quick to check, and saves the full search that Series
// makes.
func (d *Directory) FirstOfSeries(name, venue string, by Scope) (first *Listed, no uint32) {
	// Find the venue's first event with this series name. If it is in the oldest series, that series is the result.
	ids := d.series[name]
	if at := slices.IndexFunc(ids, func(id string) bool { return venueOf(id) == venue }); at >= 0 {
		oldest, atVenue := d.Listed(ids[0]), d.Listed(ids[at])
		if atVenue.SeriesNo == oldest.SeriesNo {
			return oldest, oldest.SeriesNo
		}
	}
	events, no := d.Series(name, venue, by)
	if len(events) == 0 {
		return nil, no
	}
	return events[0], no
}
