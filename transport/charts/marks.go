package charts

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

var companion = regexp.MustCompile(`companion|carer|begleitp|begleit(er|ung)|accompagna(nt|teur)|acompanante`)

// seatMarks lists the category names that imply each flag, normalized by spreadsheet.Word.
var seatMarks = []struct {
	name    string
	pattern *regexp.Regexp
	flag    func(*chart.Seat) *bool
}{
	{
		"accessible",
		regexp.MustCompile(`wheelchair|rollstuhl|fauteuilroulant|^pmr|silladeruedas|movilidadreducida|barrierefrei|^(accessible|ada|disabled)(seat|place|space|$)`),
		func(s *chart.Seat) *bool { return &s.Accessible },
	},
	{"companion", companion, func(s *chart.Seat) *bool { return &s.Companion }},
	{
		"restricted_view",
		regexp.MustCompile(`(restricted|obstructed|limited|partial)view|sichtbehinder|eingeschranktesicht|(visibilite|vue)(reduite|partielle)|(visibilidad|vision|vista)(reducida|parcial)`),
		func(s *chart.Seat) *bool { return &s.RestrictedView },
	},
}

// betweenPhrases splits a name into phrases, which are judged one by one: "Restricted view (no wheelchairs)".
var betweenPhrases = regexp.MustCompile(`[,;/|()\[\]{}]| [-–—] `)

var denial = regexp.MustCompile(`(?i)\b(no|non|not|without|keine?|nicht|ohne|sans|pas|sin)[ -]`)

// conjunction matches the name of two kinds of seats: "Wheelchair and companion".
var conjunction = regexp.MustCompile(`(?i)\b(and|und|et|y)\b|[&+/]`)

func categorySays(name string, mark *regexp.Regexp) bool {
	return slices.ContainsFunc(betweenPhrases.Split(name, -1), func(phrase string) bool {
		return mark.MatchString(spreadsheet.Word(phrase)) && !denial.MatchString(phrase)
	})
}

func isOfCompanions(name string) bool {
	return categorySays(name, companion) && !conjunction.MatchString(name)
}

// markByCategory marks the seats of categories such as "Wheelchair", unless the document itself gives that mark to any seat.
// pretix plans cannot mark seats, and many spreadsheets do not.
func (d *draft) markByCategory() {
	for _, mark := range seatMarks {
		if d.anySeatHas(mark.flag) {
			continue
		}

		seats := map[string]int{}
		for _, c := range d.chart.Categories {
			if mark.name == "accessible" && isOfCompanions(c.Name) {
				continue // "Wheelchair companion" is not for a wheelchair
			}
			if categorySays(c.Name, mark.pattern) {
				seats[c.Name] = 0
			}
		}
		d.eachSeat(func(s *chart.Seat) {
			if n, hasMark := seats[s.Category]; hasMark {
				*mark.flag(s) = true
				seats[s.Category] = n + 1
			}
		})
		for i, c := range d.chart.Categories {
			if n := seats[c.Name]; n > 0 {
				problem := fmt.Sprintf("is %q, so its seats were marked %s: %d", c.Name, mark.name, n)
				d.warnings = append(d.warnings, chart.Problem{Where: d.name(chart.Place{Kind: chart.ACategory, I: i, Field: "name"}), Problem: problem})
			}
		}
	}
}

func (d *draft) anySeatHas(flag func(*chart.Seat) *bool) (has bool) {
	d.eachSeat(func(s *chart.Seat) { has = has || *flag(s) })
	return has
}

func (d *draft) eachSeat(do func(*chart.Seat)) {
	for i := range d.chart.Sections {
		for j := range d.chart.Sections[i].Rows {
			seats := d.chart.Sections[i].Rows[j].Seats
			for k := range seats {
				do(&seats[k])
			}
		}
	}
}
