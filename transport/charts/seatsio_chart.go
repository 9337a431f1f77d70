package charts

import (
	"cmp"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
)

// readSeatsio reads a published seats.io chart. A seat_id is the name by which seats.io knows the object. A table becomes a row
// of its chairs, and a booth a row of one seat. Floors lie one below the other.
func readSeatsio(data []byte) (*draft, error) {
	r, err := readJSON(data)
	if err != nil {
		return nil, err
	}
	var doc sioChart
	jsonread.Object(r, sioChartFields, &doc)
	if err := stopped(r); err != nil {
		return nil, err
	}

	b := newSioBuilder(&doc)
	y := 0.0
	const betweenFloors = 100.0
	names := rowNames{}
	for i := range doc.floors {
		at := sioContext{y: y}
		if f := &doc.floors[i]; len(doc.floors) > 1 {
			at.floor = names.makeUnique(cmp.Or(f.shown, f.name, strconv.Itoa(i+1)))
		}
		b.sub(&doc.floors[i], at)
		b.zones(&doc.floors[i], at)
		y += doc.floors[i].height + betweenFloors
	}
	for _, z := range doc.zones {
		b.focus(z.focus, 0)
	}
	if err := b.size.check(b.chart); err != nil {
		return nil, err
	}
	b.tellSectionsApart()
	return &draft{
		chart: b.chart, name: b.from.name, ids: idsMade, canvas: &b.canvas, repeats: b.rows.repeats(),
		problems: append(problemsOf(r), b.problems...), warnings: append(b.left.warnings(), b.rows.warnings()...),
	}, nil
}

type sioBuilder struct {
	chart      *chart.Chart
	from       *origin
	categories map[string]sioCategory // by categoryKey
	sections   map[string]int         // by sioContext.key, which keeps equal labels apart
	labels     []string               // of the sections
	zoneNames  map[string]string      // by key
	canvas     canvas
	rows       rowCollectors
	left       leftOut
	size       tally
	problems   []chart.Problem
}

type sioContext struct {
	section  string // "" outside all sections
	shown    string
	floor    string // "" if the chart has only one floor
	path     string
	category string  // the key for objects without their own
	x, y     float64 // the offset of the objects' coordinates
}

func (at sioContext) frame() drawingFrame { return drawingFrame{Floor: at.floor, X: at.x, Y: at.y} }

func (at sioContext) key() string {
	return at.floor + "\x00" + at.path + "\x00" + cmp.Or(at.section, defaultSection)
}

func newSioBuilder(doc *sioChart) *sioBuilder {
	b := &sioBuilder{
		chart:      &chart.Chart{Name: doc.name},
		categories: map[string]sioCategory{},
		sections:   map[string]int{},
		zoneNames:  map[string]string{},
		from: &origin{categories: "categories.list", fields: map[chart.Kind]map[string]string{
			chart.ACategory: {"name": "label"},
			chart.ASection:  {"name": "label"},
			chart.ARow:      {"name": "label"},
			chart.ASeat:     {"seat_id": "label", "number": "label", "category": "categoryKey"},
			chart.AnArea:    {"area_id": "label", "name": "label", "category": "categoryKey", "x": "center.x", "y": "center.y"},
		}},
	}
	for i, c := range doc.categories {
		c.label = cmp.Or(c.label, c.key)
		b.categories[c.key] = c
		b.chart.Categories = append(b.chart.Categories, chart.Category{Name: c.label, Color: colorOr(c.color, i)})
	}
	for _, z := range doc.zones {
		b.zoneNames[z.key] = z.label
	}
	return b
}

func (b *sioBuilder) zones(floor *sioSub, at sioContext) {
	var sections []*seatsioShape
	for i := range floor.sections {
		sections = append(sections, floor.sections[i].look)
	}
	b.canvas.Zones(b.zoneNames, sections, at.frame())
}

func (b *sioBuilder) sub(s *sioSub, at sioContext) {
	b.canvas.Scenery(&s.scenery, at.frame())
	for i := range s.rows {
		b.row(&s.rows[i], at)
	}
	for i := range s.tables {
		b.row(&s.tables[i], at)
	}
	for i := range s.booths {
		b.booth(&s.booths[i], at)
	}
	for i := range s.areas {
		b.area(&s.areas[i], at)
	}
	for i := range s.sections {
		b.section(&s.sections[i], at)
	}
	b.focus(s.focus, at.y)
}

func (b *sioBuilder) section(s *sioSection, at sioContext) {
	inner := sioContext{
		section: s.label, shown: cmp.Or(s.shown, s.label), path: s.path, category: cmp.Or(s.category, at.category),
		floor: at.floor, x: at.x + s.topLeft.x, y: at.y + s.topLeft.y,
	}
	if at.section != "" {
		inner.section, inner.shown = within(at.section, inner.section), within(at.shown, inner.shown)
	}
	if s.entrance != "" {
		b.left.note("entrance", s.path, noEquivalent)
	}
	b.notePicture(s.hasView, s.path)
	s.sub.focus = position{} // only the focal point of the floor itself counts

	// A section without seats does not become a section of the chart, so its outline is drawn as scenery.
	hasSeats := len(s.sub.booths) > 0 || slices.ContainsFunc(slices.Concat(s.sub.rows, s.sub.tables), func(w sioRow) bool { return len(w.seats) > 0 })
	if !hasSeats {
		label := inner.shown
		if len(s.sub.areas)+len(s.sub.sections) > 0 { // they have labels of their own
			label = ""
		}
		b.canvas.SeatlessSection(s.look, at.frame(), label)
	}
	b.sub(&s.sub, inner)
	if i, known := b.sections[inner.key()]; known {
		b.canvas.Section(s.look, at.frame(), b.chart, i)
	}
}

const noView = `was ignored: Usher does not import seats.io images. In Usher's own JSON, "view" takes an image URL`

func (b *sioBuilder) notePicture(hasView bool, path string) {
	if hasView {
		b.left.note(sioView, path, noView)
	}
}

// within names a section inside another. An outer name that is already too long, and will be refused, is returned unchanged.
func within(outer, name string) string {
	if len(outer) > utf8.UTFMax*chart.MaxText {
		return outer
	}
	return outer + "-" + name
}

func (b *sioBuilder) row(source *sioRow, at sioContext) {
	if len(source.seats) == 0 {
		b.canvas.Owned(source.look, at.frame(), "", drawingOwner{}) // a table without chairs
		return
	}
	if b.size.excess(b.chart) != "" {
		return
	}
	at = at.ofRow(source)
	b.notePicture(source.hasView, source.path)
	seats := make([]chart.Seat, len(source.seats))
	for k := range source.seats {
		seat := &source.seats[k]
		category := b.category(seat.category, at.category)
		// A companion's seat may be in the category of wheelchair places, but is not one.
		accessibleByCategory := category.accessible && !seat.companion
		seats[k] = chart.Seat{
			SeatID: seatID(at.section, source.label, seat.label), Number: cmp.Or(seat.shown, seat.label), Category: category.label,
			X: plus(seat.x, at.x), Y: plus(seat.y, at.y),
			Accessible: seat.accessible || accessibleByCategory, Companion: seat.companion, RestrictedView: seat.obscured,
		}
		if !b.size.seat(&seats[k]) {
			return
		}
		if flag := seat.disabledBy; flag != "" {
			b.note(element(source.path+".seats", k)+"."+flag, "seats.io does not sell this seat, but Usher would: delete the seat, or set "+flag+" to false")
		}
		for _, mark := range seat.marks {
			b.left.note(mark, element(source.path+".seats", k), noEquivalent)
		}
		if seat.hasView {
			b.left.note(sioView, element(source.path+".seats", k), noView)
		}
		if seat.entrance != "" {
			b.left.note("entrance", element(source.path+".seats", k), noEquivalent)
		}
	}
	b.addRow(at, source.look, chart.Row{Name: cmp.Or(source.shown, source.label), Kind: source.kind, Whole: source.whole, Seats: seats}, rowSource{path: source.path, list: "seats"})
}

func (b *sioBuilder) booth(source *sioRow, at sioContext) {
	if b.size.excess(b.chart) != "" {
		return
	}
	b.notePicture(source.hasView, source.path)
	name := cmp.Or(source.shown, source.label)
	category := b.category(source.category, at.category)
	seat := chart.Seat{SeatID: seatID(at.section, source.label), Number: name, Category: category.label, Accessible: source.accessible || category.accessible}
	for _, p := range []position{source.center, source.topLeft} {
		if p.given && seat.X == nil {
			seat.X, seat.Y = pointers(p.x+at.x, p.y+at.y)
		}
	}
	b.size.seat(&seat)
	b.addRow(at, source.look, chart.Row{Name: name, Kind: source.kind, Seats: []chart.Seat{seat}}, rowSource{path: source.path})
}

func (at sioContext) ofRow(w *sioRow) sioContext {
	if at.section == "" {
		at.shown = cmp.Or(w.shownSection, w.section)
		at.section = w.section
	}
	at.category = cmp.Or(w.category, at.category)
	return at
}

func (b *sioBuilder) addRow(at sioContext, look *seatsioShape, row chart.Row, from rowSource) {
	label := cmp.Or(at.section, defaultSection)
	key := at.key()
	b.size.row(at.floor+at.shown, row.Name)
	i, known := b.sections[key]
	if !known {
		i = len(b.chart.Sections)
		b.sections[key] = i
		b.chart.Sections = append(b.chart.Sections, chart.Section{Name: cmp.Or(at.shown, label), Unnamed: at.shown == "", Floor: at.floor})
		b.labels = append(b.labels, label)
		b.from.sections = append(b.from.sections, originSection{path: cmp.Or(at.path, from.path)}) // the row's path is for a section that only its rows name
		b.rows = append(b.rows, rowCollector{})
	}
	j := b.rows[i].add(&b.chart.Sections[i], &b.from.sections[i], row, from)
	b.canvas.Owned(look, at.frame(), chart.RoleTable, drawingOwner{Section: i, Row: j})
}

// tellSectionsApart appends labels, and then floors, to equal section names. Buyers see the floor anyway, so the display name
// leaves it out.
func (b *sioBuilder) tellSectionsApart() {
	b.addToEqualNames(func(i int) string { return b.labels[i] })
	before := slices.Clone(b.chart.Sections)
	b.addToEqualNames(func(i int) string { return b.chart.Sections[i].Floor })
	for i := range before {
		if s := &b.chart.Sections[i]; s.Name != before[i].Name && !s.Unnamed {
			s.DisplayName = before[i].Name
		}
	}
}

func (b *sioBuilder) addToEqualNames(textOf func(section int) string) {
	times := map[string]int{}
	for _, s := range b.chart.Sections {
		times[s.Name]++
	}
	for i := range b.chart.Sections {
		s := &b.chart.Sections[i]
		text := textOf(i)
		tellsApart := text != "" && text != s.Name
		if times[s.Name] > 1 && tellsApart {
			s.Name += " (" + text + ")"
		}
	}
}

func (b *sioBuilder) area(a *sioArea, at sioContext) {
	if a.whole {
		b.note(a.path+".bookAsAWhole", "seats.io sells this area only as a whole, but Usher sells it per person: if that is acceptable, set bookAsAWhole to false")
	}
	category := b.category(a.category, at.category)
	if a.accessible || category.accessible {
		b.left.note("accessible", a.path, noEquivalent)
	}
	b.notePicture(a.hasView, a.path)
	area := chart.Area{AreaID: seatID(at.section, a.label), Name: cmp.Or(a.shown, a.label), Capacity: a.capacity, Category: category.label, Floor: at.floor}
	if a.center.given {
		area.X, area.Y = pointers(a.center.x+at.x, a.center.y+at.y)
	}
	b.canvas.Owned(a.look, at.frame(), chart.RoleArea, drawingOwner{Area: len(b.chart.Areas)})
	b.chart.Areas = append(b.chart.Areas, area)
	b.from.areas = append(b.from.areas, a.path)
}

// category returns the category of the first key that is not empty. An unknown key becomes the name, for validation to report.
func (b *sioBuilder) category(keys ...string) sioCategory {
	for _, key := range keys {
		if c, known := b.categories[key]; known {
			return c
		}
		if key != "" {
			return sioCategory{label: key}
		}
	}
	return sioCategory{}
}

// focus adds a focal point. y is the offset of its floor.
func (b *sioBuilder) focus(p position, y float64) {
	if p.given {
		b.chart.FocalPoints = append(b.chart.FocalPoints, chart.Point{X: p.x, Y: p.y + y})
	}
}

func (b *sioBuilder) note(where, problem string) {
	b.problems = append(b.problems, chart.Problem{Where: where, Problem: problem})
}

func plus(v *float64, offset float64) *float64 {
	if v == nil {
		return nil
	}
	sum := *v + offset
	return &sum
}
