package charts

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// readPretix reads a pretix seating plan, as exported or as the API returns it (in "layout"). Zones with the same name become one
// section. A valid seat_guid becomes the seat_id unchanged, because tickets already sold name it. Labels lose a leading "Row" or
// "Seat", which Usher adds itself.
func readPretix(data []byte) (*draft, error) {
	r, err := readJSON(data)
	if err != nil {
		return nil, err
	}
	var plan pretixPlan
	within := "" // the prefix of paths in messages
	if r.Has("layout") {
		within = "layout."
		jsonread.Object(r, []jsonread.Field[pretixPlan]{
			jsonread.Need("layout", func(r *jsonread.Reader, p *pretixPlan) { jsonread.Object(r, pretixPlanFields, p) }),
		}, &plan)
	} else {
		jsonread.Object(r, pretixPlanFields, &plan)
	}
	if err := stopped(r); err != nil {
		return nil, err
	}
	b := newPretixBuilder(&plan, within)
	for i := range plan.zones {
		b.zone(&plan.zones[i], element(within+"zones", i))
	}
	if err := b.size.check(b.chart); err != nil {
		return nil, err
	}
	return &draft{
		chart: b.chart, name: b.from.name, canvas: b.areas(&plan), repeats: b.rows.repeats(),
		problems: problemsOf(r), warnings: append(b.left.warnings(), b.rows.warnings()...),
	}, nil
}

// The schema of these types is src/pretix/static/seating/seating-plan.schema.json in pretix/pretix.
type (
	pretixPlan struct {
		name       string
		categories []chart.Category
		zones      []pretixZone
	}
	pretixZone struct {
		name, id string
		position position
		rows     []pretixRow
		areas    pretixShapes
	}
	pretixRow struct {
		number, label, seatLabel string // "%s" in a label stands for the number
		position                 position
		seats                    []pretixSeat
	}
	pretixSeat struct {
		guid, number, category string
		start                  string // "<", ">" or "<>": buyers should fill the row from here, in that direction
		position               position
	}
	position struct {
		x, y  float64
		given bool
	}
)

var (
	pretixPlanFields = []jsonread.Field[pretixPlan]{
		jsonread.May("name", func(r *jsonread.Reader, p *pretixPlan) { p.name = readText(r) }),
		jsonread.May("categories", func(r *jsonread.Reader, p *pretixPlan) { p.categories = jsonread.List(r, readPretixCategory) }),
		jsonread.Need("zones", func(r *jsonread.Reader, p *pretixPlan) { p.zones = jsonread.List(r, readPretixZone) }),
	}
	pretixCategoryFields = []jsonread.Field[chart.Category]{
		jsonread.Need("name", func(r *jsonread.Reader, c *chart.Category) { c.Name = readText(r) }),
		jsonread.May("color", func(r *jsonread.Reader, c *chart.Category) { c.Color = r.Text() }),
	}
	pretixZoneFields = []jsonread.Field[pretixZone]{
		jsonread.May("name", func(r *jsonread.Reader, z *pretixZone) { z.name = readText(r) }),
		jsonread.May("zone_id", func(r *jsonread.Reader, z *pretixZone) { z.id = readText(r) }),
		jsonread.May("position", func(r *jsonread.Reader, z *pretixZone) { z.position = readPosition(r) }),
		jsonread.Need("rows", func(r *jsonread.Reader, z *pretixZone) { z.rows = jsonread.List(r, readPretixRow) }),
		jsonread.May("areas", func(r *jsonread.Reader, z *pretixZone) { z.areas = readPretixShapes(r) }),
	}
	pretixRowFields = []jsonread.Field[pretixRow]{
		jsonread.May("row_number", func(r *jsonread.Reader, w *pretixRow) { w.number = readText(r) }),
		jsonread.May("row_label", func(r *jsonread.Reader, w *pretixRow) { w.label = readText(r) }),
		jsonread.May("seat_label", func(r *jsonread.Reader, w *pretixRow) { w.seatLabel = readText(r) }),
		jsonread.May("position", func(r *jsonread.Reader, w *pretixRow) { w.position = readPosition(r) }),
		jsonread.Need("seats", func(r *jsonread.Reader, w *pretixRow) { w.seats = jsonread.List(r, readPretixSeat) }),
	}
	pretixSeatFields = []jsonread.Field[pretixSeat]{
		jsonread.Need("seat_guid", func(r *jsonread.Reader, s *pretixSeat) { s.guid = readText(r) }),
		jsonread.Need("seat_number", func(r *jsonread.Reader, s *pretixSeat) { s.number = readText(r) }),
		jsonread.May("category", func(r *jsonread.Reader, s *pretixSeat) { s.category = readText(r) }),
		jsonread.May("start_direction", func(r *jsonread.Reader, s *pretixSeat) { s.start = r.Text() }),
		jsonread.May("position", func(r *jsonread.Reader, s *pretixSeat) { s.position = readPosition(r) }),
	}
	positionFields = []jsonread.Field[position]{
		jsonread.Need("x", func(r *jsonread.Reader, p *position) { p.x = orZero(r.Number()) }),
		jsonread.Need("y", func(r *jsonread.Reader, p *position) { p.y = orZero(r.Number()) }),
	}
)

// counted returns a function that reads an object, at most limit times per document.
func counted[T any](what string, limit int, fields []jsonread.Field[T]) func(*jsonread.Reader, *T) {
	return func(r *jsonread.Reader, into *T) {
		r.Count(what, limit)
		jsonread.Object(r, fields, into)
	}
}

var (
	readPretixCategory = counted("categories", maxCategories, pretixCategoryFields)
	readPretixZone     = counted("sections", maxSections, pretixZoneFields)
	readPretixRow      = counted("rows", maxRows, pretixRowFields)
	readPretixSeat     = counted("seats", chart.MaxSeats, pretixSeatFields)
)

// readText accepts a number as well as a string, and removes invisible white space.
func readText(r *jsonread.Reader) string {
	text := r.Label()
	if len(text) > maxLabel {
		r.Note(longLabel)
		return ""
	}
	return spreadsheet.Clean(text)
}

func readPosition(r *jsonread.Reader) position {
	p := position{given: true}
	jsonread.Object(r, positionFields, &p)
	return p
}

func orZero(v *float64) float64 {
	if v == nil {
		return 0
	}
	return *v
}

type pretixBuilder struct {
	chart      *chart.Chart
	from       *origin
	categories map[string]string // by name, and by name in lower case
	sections   map[string]int
	rows       rowCollectors // by section
	left       leftOut
	size       tally
}

func newPretixBuilder(p *pretixPlan, within string) *pretixBuilder {
	b := &pretixBuilder{
		chart: &chart.Chart{Name: p.name, Categories: p.categories},
		from: &origin{categories: within + "categories", fields: map[chart.Kind]map[string]string{
			chart.ARow:  {"name": "row_number"},
			chart.ASeat: {"seat_id": "seat_guid", "number": "seat_number", "x": "position.x", "y": "position.y"},
		}},
		sections: map[string]int{}, categories: map[string]string{},
	}
	for i := range b.chart.Categories {
		c := &b.chart.Categories[i]
		c.Color = colorOr(c.Color, i)
		b.categories[strings.ToLower(c.Name)] = c.Name
	}
	for _, c := range b.chart.Categories {
		b.categories[c.Name] = c.Name // exact names take priority if two differ only in letter case
	}
	return b
}

func (b *pretixBuilder) zone(z *pretixZone, path string) {
	name := cmp.Or(z.name, z.id, defaultSection)
	for j := range z.rows {
		row := &z.rows[j]
		if len(row.seats) == 0 || b.size.excess(b.chart) != "" {
			continue
		}

		// The section is created with its first row, so that a zone without seats leaves none.
		i := b.sectionIndex(chart.Section{Name: name, Unnamed: z.name == "" && z.id == ""}, path)

		from := rowSource{path: element(path+".rows", j), list: "seats"}
		for k := range row.seats {
			if row.seats[k].start != "" {
				b.left.note("start_direction", element(from.path+".seats", k), "has no effect in Usher: the row is listed from its start, and buyers may begin anywhere")
			}
		}
		seats := row.chartSeats(&b.size, z.position.x+row.position.x, z.position.y+row.position.y)
		for k := range seats {
			seats[k].Category = b.category(seats[k].Category)
		}
		if row.startsAtEnd() {
			slices.Reverse(seats)
			from.reversed = len(seats)
		}
		built := chart.Row{Name: row.name(), Seats: seats}
		b.size.row(name, built.Name)
		b.rows[i].add(&b.chart.Sections[i], &b.from.sections[i], built, from)
	}
}

func (b *pretixBuilder) sectionIndex(s chart.Section, path string) int {
	if i, known := b.sections[s.Name]; known {
		return i
	}
	i := len(b.chart.Sections)
	b.sections[s.Name] = i
	b.chart.Sections = append(b.chart.Sections, s)
	b.from.sections = append(b.from.sections, originSection{path: path})
	b.rows = append(b.rows, rowCollector{})
	return i
}

func (b *pretixBuilder) category(name string) string {
	if listed, ok := b.categories[name]; ok {
		return listed
	}
	if listed, ok := b.categories[strings.ToLower(name)]; ok {
		return listed
	}
	return name
}

func (w *pretixRow) startsAtEnd() bool {
	n := len(w.seats)
	if n < 2 || w.seats[0].start != "" {
		return false
	}
	last := &w.seats[n-1]
	before := &w.seats[n-2]
	fillsLeftwards := strings.Contains(last.start, "<") && before.position.x < last.position.x
	fillsRightwards := strings.Contains(last.start, ">") && before.position.x > last.position.x
	return fillsLeftwards || fillsRightwards
}

func (w *pretixRow) name() string {
	if w.label == "" {
		return w.number
	}
	return withoutLeadingWord(strings.ReplaceAll(w.label, "%s", w.number), rowWords)
}

// chartSeats stops early if the chart becomes too large.
func (w *pretixRow) chartSeats(size *tally, x, y float64) []chart.Seat {
	seats := make([]chart.Seat, len(w.seats))
	for k := range w.seats {
		s := &w.seats[k]
		seats[k] = chart.Seat{SeatID: s.guid, Number: s.number, Category: s.category}
		if w.seatLabel != "" {
			seats[k].Number = withoutLeadingWord(strings.ReplaceAll(w.seatLabel, "%s", s.number), seatWords)
		}
		if s.position.given {
			seats[k].X, seats[k].Y = pointers(x+s.position.x, y+s.position.y)
		}
		if !size.seat(&seats[k]) {
			break
		}
	}
	return seats
}

func pointers(x, y float64) (*float64, *float64) { return &x, &y }

var (
	rowWords  = strings.Fields(`row reihe rang rangée fila fileira rij rad rekke række rivi řada rząd ряд ред red sor sıra rând σειρά`)
	seatWords = strings.Fields(`seat platz sitz sitzplatz stuhl place siège fauteuil asiento butaca silla posto lugar assento cadeira stoel plaats zitplaats
		plats plads plass sæde sete paikka místo sedadlo miejsce место місце mjesto sjedalo koltuk loc θέση`)
)

// withoutLeadingWord turns "Row 12" into "12", but leaves "Row of honour".
func withoutLeadingWord(label string, words []string) string {
	label = strings.Join(strings.Fields(label), " ")
	word, rest, _ := strings.Cut(label, " ")
	if rest == "" || strings.Contains(rest, " ") || !slices.Contains(words, strings.ToLower(norm.NFC.String(word))) {
		return label
	}
	return rest
}
