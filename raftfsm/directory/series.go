package directory

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// Scope lists the venues of a command's caller. It is empty for a caller who has all venues, and while a node's release cannot
// read scopes.
type Scope []string

func (s *Scope) list(f *fields.Fields) { nameFields(f, (*[]string)(s)) }

func (s Scope) has(venue string) bool { return len(s) == 0 || slices.Contains(s, venue) }

// Series returns the events and the number of the series that a new event at a venue would join. Read-only.
//
// Organizers choose names independently, so several series can have one name. The event joins one that has an event at the venue,
// or else the oldest of the same organizer. If none qualifies, events is nil and no is an unused number.
func (d *Directory) Series(name, venue string, by Scope) (events []*Listed, no uint32) {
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

func hasSameOrganizer(series []*Listed, venue string, by Scope) bool {
	// A caller with all venues acts for any organizer, so the series must have an event whose creator had this venue too.
	if len(by) == 0 {
		return slices.ContainsFunc(series, func(l *Listed) bool { return l.by.has(venue) })
	}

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

// FirstOfSeries is like Series, but returns only the oldest event, or nil. It is faster in the usual case, where the venue has an
// event in the oldest series of that name.
func (d *Directory) FirstOfSeries(name, venue string, by Scope) (first *Listed, no uint32) {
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
