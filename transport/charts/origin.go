package charts

import (
	"sort"
	"strconv"

	"github.com/usherhq/usher/engine/chart"
)

// An origin maps a chart's elements to paths in a third-party document, so that errors can point at what the user wrote.
type origin struct {
	categories string
	sections   []originSection
	areas      []string
	fields     map[chart.Kind]map[string]string // the document's names for Usher's fields
}

type originSection struct {
	path string
	rows []originRow
}

// An originRow has several sources if rows of the document were joined.
type originRow []rowSource

// A rowSource is a row of the document, with its seats in the field named list. If list is empty, the row is a single seat (a booth).
type rowSource struct {
	path, list string
	first      int // index of its first seat in the chart's row
	reversed   int // the number of its seats if the chart reverses them, otherwise 0
}

func (o originRow) seat(k int) string {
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

// name returns a path such as zones[0].rows[3].seats[2].seat_guid.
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
