package charts

import (
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

// seatsOf returns a chart's seats as tickets name them, with their marks.
func seatsOf(c *chart.Chart) (list []string) {
	x := chart.NewIndex(c)
	for i := range uint32(x.Len()) {
		s := x.Seat(i)
		text := strings.Join([]string{s.SeatID, x.Section(i), x.Row(i), s.Number}, "|")
		if s.Accessible {
			text += " accessible"
		}
		if s.Companion {
			text += " companion"
		}
		if s.RestrictedView {
			text += " restricted"
		}
		list = append(list, text)
	}
	return list
}

// checkShown checks how a document's seats are named for people, and the warnings, each written as "where: words of the
// problem".
func checkShown(t *testing.T, data string, seats []string, warnings ...string) *chart.Chart {
	t.Helper()
	return checkShownWith(t, Options{}, data, seats, warnings...)
}

func checkShownWith(t *testing.T, o Options, data string, seats []string, warnings ...string) *chart.Chart {
	t.Helper()
	r, err := ReadWith(t.Context(), []byte(data), o)
	if err != nil {
		t.Fatal(err)
	}
	if got := seatsOf(r.Chart); !slices.Equal(got, seats) {
		t.Errorf("seats\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(seats, "\n"))
	}
	ok := len(r.Warnings) == len(warnings)
	for i := 0; ok && i < len(warnings); i++ {
		where, words, _ := strings.Cut(warnings[i], ": ")
		ok = r.Warnings[i].Where == where && strings.Contains(r.Warnings[i].Problem, words)
	}
	if !ok {
		t.Errorf("warnings %v, want %q", r.Warnings, warnings)
	}
	return r.Chart
}

func TestSeatsioShowsWhatIsDisplayed(t *testing.T) {
	c := checkShown(t, `{`+sioCategories+`,"subChart":{
		"rows":[{"label":"1","displayLabel":"A","sectionLabel":"PL","sectionDisplayedLabel":"Parkett links","seats":[
			{"label":"1","displayLabel":"1a","categoryKey":1,"x":1,"y":1},{"label":"2","displayLabel":null,"categoryKey":1,"x":9,"y":1,"entrance":"North"}]}],
		"tables":[{"label":"T","displayLabel":"Tisch 1","seats":[{"label":"1","categoryKey":1,"x":1,"y":30}]}],
		"booths":[{"label":"B","displayLabel":"Loge","categoryKey":1,"center":{"x":1,"y":50}}],
		"generalAdmissionAreas":[{"label":"GA","displayLabel":"Stehplätze","capacity":5,"categoryKey":1}],
		"sections":[
			{"label":"RL","displayLabel":"Rang","categoryKey":1,"entrance":"South","subChart":{"rows":[{"label":"A","seats":[{"label":"1","x":1,"y":70,"plusSize":true}]}]}},
			{"label":"RR","displayLabel":"Rang","categoryKey":1,"subChart":{"rows":[{"label":"A","seats":[{"label":"1","x":1,"y":90}]}]}}]}}`,
		[]string{
			"PL-1-1|Parkett links|A|1a", "PL-1-2|Parkett links|A|2", "T-1|Main|Tisch 1|1", "B|Main|Loge|Loge",
			"RL-A-1|Rang (RL)|A|1", "RR-A-1|Rang (RR)|A|1",
		},
		"subChart.rows[0].seats[1].entrance: ignored: Usher's charts have no equivalent (2 times in all)",
		"subChart.sections[0].subChart.rows[0].seats[0].plusSize: ignored",
	)
	if a := c.Areas[0]; a.AreaID != "GA" || a.Name != "Stehplätze" {
		t.Errorf("area %+v", a)
	}
}

// A category of wheelchair places makes its seats accessible, except for companions' seats.
func TestSeatsioAccessibleCategory(t *testing.T) {
	checkShown(t, `{"categories":{"list":[{"key":1,"label":"Standard","accessible":false},{"key":2,"label":"Wheelchair","accessible":true}]},"subChart":{
		"rows":[{"label":"A","sectionLabel":"Left","seats":[
			{"label":"1","x":10,"y":10,"categoryKey":2},{"label":"2","x":30,"y":10,"categoryKey":2,"companionSeat":true},{"label":"3","x":50,"y":10,"categoryKey":1},
			{"label":"4","x":70,"y":10,"categoryKey":1,"accessible":true},{"label":"5","x":90,"y":10,"categoryKey":1,"restrictedView":true}]}],
		"booths":[{"label":"B","categoryKey":2,"center":{"x":1,"y":50}}],
		"generalAdmissionAreas":[{"label":"GA","capacity":5,"categoryKey":2}]}}`,
		[]string{"Left-A-1|Left|A|1 accessible", "Left-A-2|Left|A|2 companion", "Left-A-3|Left|A|3", "Left-A-4|Left|A|4 accessible", "Left-A-5|Left|A|5 restricted", "B|Main|B|B accessible"},
		"subChart.generalAdmissionAreas[0].accessible: ignored")
}

func TestPretixShowsItsLabels(t *testing.T) {
	checkShown(t, `{"name":"P","categories":[{"name":"c"}],"zones":[
		{"name":"Saal","position":{"x":0,"y":0},"rows":[
			{"row_number":"1","row_label":"Reihe %s","seat_label":"Platz %s","position":{"x":0,"y":0},"seats":[
				{"seat_guid":"a","seat_number":"1","category":"c","position":{"x":0,"y":0}},{"seat_guid":"b","seat_number":"2","category":"c","position":{"x":10,"y":0}}]},
			{"row_number":"2","row_label":"Sofa %s","seat_label":"Ecke %s","position":{"x":0,"y":20},"seats":[
				{"seat_guid":"c","seat_number":"1","category":"c","position":{"x":0,"y":0}}]},
			{"row_number":"3","row_label":null,"seat_label":null,"position":{"x":0,"y":40},"seats":[
				{"seat_guid":"d","seat_number":"1","category":"c","position":{"x":0,"y":0}},
				{"seat_guid":"e","seat_number":"2","category":"c","position":{"x":10,"y":0},"start_direction":"<"}]}]},
		{"position":{"x":0,"y":80},"rows":[{"row_number":"1","position":{"x":0,"y":0},"seats":[{"seat_guid":"f","seat_number":"1","category":"c","position":{"x":0,"y":0}}]}]}]}`,
		[]string{"a|Saal|1|1", "b|Saal|1|2", "c|Saal|Sofa 2|Ecke 1", "e|Saal|3|2", "d|Saal|3|1", "f|Main|1|1"},
		"zones[0].rows[2].seats[1].start_direction: listed from its start")
}

// A row that is drawn in several parts becomes one row, and problems still name each seat's own place in the document.
// Parts with the same seat numbers are refused, or become separate rows.
func TestRowsDrawnInParts(t *testing.T) {
	element := func(x, first, second string) string {
		return `{"row_number":"A","position":{"x":` + x + `,"y":0},"seats":[
			{"seat_guid":"` + x + first + `","seat_number":"` + first + `","category":"c","position":{"x":0,"y":0}},
			{"seat_guid":"` + x + second + `","seat_number":"` + second + `","category":"c","position":{"x":10,"y":0}}]}`
	}
	zones := func(pieces ...string) string {
		return `{"categories":[{"name":"c"}],"zones":[{"name":"Z","rows":[` + strings.Join(pieces[:1], ",") + `]},{"name":"Z","rows":[` + strings.Join(pieces[1:], ",") + `]}]}`
	}
	repeating := zones(element("0", "1", "2"), element("100", "3", "4"), element("500", "1", "2"))
	checkRefused(t, repeating, "pretix", `zones[1].rows[1]: is a second row "A" in section "Z" with a seat "1"`)
	checkShownWith(t, withDuplicates, repeating,
		[]string{"01|Z|A|1", "02|Z|A|2", "1003|Z|A|3", "1004|Z|A|4", "5001|Z|A (2)|1", "5002|Z|A (2)|2"},
		`zones[1].rows[1]: is a second row "A" in section "Z"`)
	checkRefused(t, zones(element("0", "1", "2"), strings.ReplaceAll(element("100", "3", "4"), `"1004"`, `"01"`)), "pretix",
		`zones[1].rows[0].seats[1].seat_guid: "01" is already the id at zones[0].rows[0].seats[0].seat_guid`)
}

// Real plans have numbers in quotes, line breaks in names, and categories in another letter case.
func TestForeignPlansAsTheyAreWritten(t *testing.T) {
	checkShown(t, `{"name":"P","categories":[{"name":"Parkett"},{"name":"VIP"},{"name":"vip"}],"zones":[{"name":"Großer\n Saal ","position":{"x":"0","y":"0"},"rows":[
		{"row_number":1,"position":{"x":0,"y":0},"seats":[
			{"seat_guid":" a ","seat_number":1.0,"category":" PARKETT","position":{"x":"1.5","y":" 2"}},
			{"seat_guid":"b","seat_number":"2\u00a0","category":"vip","position":{"x":9,"y":2}}]}]}]}`,
		[]string{"a|Großer Saal|1|1", "b|Großer Saal|1|2"}, `categories[2].name: category "vip" differs from "VIP"`)
	c := checkShown(t, `{"categories":{"list":[{"key":10,"label":"Gold\tplus"}]},"subChart":{"rows":[{"label":"A ","seats":[{"label":" 1","categoryKey":10.0,"x":"1","y":"1"}]}],
		"generalAdmissionAreas":[{"label":"GA","capacity":100.0,"categoryKey":"10"}]}}`, []string{"A-1|Main|A|1"})
	if c.Categories[0].Name != "Gold plus" || c.Areas[0].Capacity != 100 {
		t.Errorf("%+v", c)
	}
}

// The stage in a pretix plan becomes a focal point, so that the best seats are near it.
func TestPretixStage(t *testing.T) {
	plan := func(areas string) string {
		return `{"categories":[{"name":"c"}],"zones":[{"name":"S","position":{"x":100,"y":10},"areas":` + areas + `,"rows":[{"row_number":"1","seats":[
			{"seat_guid":"a","seat_number":"1","category":"c","position":{"x":0,"y":0}},{"seat_guid":"b","seat_number":"2","category":"c","position":{"x":10,"y":0}}]}]}]}`
	}
	const at = `"position":{"x":5,"y":-60},"text":{"position":{"x":20,"y":8.004},"text":`
	for areas, want := range map[string]chart.Point{
		`[{"shape":"polygon","text":{"text":""}},{"shape":"rectangle",` + at + `"S T A G E"}}]`:           {X: 125, Y: -42},
		`[{` + at + `"Bühne"}},{` + at + `"Bar"}}]`:                                                       {X: 125, Y: -42},
		`[{` + at + `"Main stage (not to be entered)"}}]`:                                                 {X: 125, Y: -42},
		`[{"text":{"text":"Escenario"}}]`:                                                                 {X: 100, Y: 10},
		`[{` + at + `"Backstage"}},{` + at + `"Way to the stage"}},{` + at + `7}},7,{"text":"stage"},{}]`: {X: 105, Y: 10}, // no stage: the middle of the seats
		`{"text":"Stage"}`: {X: 105, Y: 10},
		`[{"position":{"x":"left"},"text":{"text":"Stage","position":null}}]`: {X: 100, Y: 10},
		`[{"position":{"x":1e300,"y":1e300},"text":{"text":"Stage"}}]`:        {X: 105, Y: 10},
	} {
		for _, text := range []string{plan(areas), `{"id":1,"layout":` + plan(areas) + `}`} {
			if got := mustRead(t, []byte(text)).Chart.FocalPoints; len(got) != 1 || got[0] != want {
				t.Errorf("%s: %v, want %v", areas, got, want)
			}
		}
	}
}
