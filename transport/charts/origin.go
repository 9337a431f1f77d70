package charts

import (
	"sort"
	"strconv"

	"github.com/usherhq/usher/engine/chart"
)

// A chart.Place locates an element of the chart by its kind and its indexes: I in the list of sections, categories or areas, J for a
// row, and K for a seat. This file translates a chart.Place into a path in the imported JSON document, so that an error can point at
// what the user wrote.

// An origin remembers where in a third-party document the elements of a chart came from, as paths in that document.
type origin struct {
	categories string // the path of the list of categories
	sections   []originSection
	areas      []string                         // the path of each area
	fields     map[chart.Kind]map[string]string // the document's names for Usher's fields
}

type originSection struct {
	path string
	rows []originRow
}

// An originRow lists where the seats of a chart's row came from: one row of the document, or several that were joined.
type originRow []rowSource

// A rowSource is a row of the document. Its seats are in the field named list. If list is empty, the row itself is a
// single seat (a booth).
type rowSource struct {
	path, list string
	first      int // index of its first seat in the chart's row
	reversed   int // 0 if the chart keeps the order of its seats; if the chart reverses them, their number
}

// seat returns the document's path of the row's seat k.
func (o originRow) seat(k int) string {
	// Find the last source that begins at or before seat k.
	i := sort.Search(len(o), func(i int) bool { return o[i].first > k }) - 1
	if o[i].list == "" {
		return o[i].path
	}
	k -= o[i].first
	if o[i].reversed > 0 {
		k = o[i].reversed - 1 - k
	}
	return element(o[i].path+"."+o[i].list, k)
}

// name returns the document's path of an element of the chart, such as zones[0].rows[3].seats[2].seat_guid, for messages.
func (o *origin) name(p chart.Place) string {
	path := o.elementPath(p)
	field := p.Field
	if theirs, ok := o.fields[p.Kind][field]; ok {
		field = theirs
	}
	switch {
	case field == "" && path == "":
		return "chart"
	case field == "":
		return path
	case path == "":
		return field
	}
	return path + "." + field
}

func (o *origin) elementPath(p chart.Place) string {
	switch p.Kind {
	case chart.ACategory:
		return element(o.categories, p.I)
	case chart.ASection:
		return o.sections[p.I].path
	case chart.ARow:
		return o.sections[p.I].rows[p.J][0].path
	case chart.ASeat:
		return o.sections[p.I].rows[p.J].seat(p.K)
	case chart.AnArea:
		return o.areas[p.I]
	}
	return ""
}

func element(list string, i int) string { return list + "[" + strconv.Itoa(i) + "]" }
