package charts

import (
	"cmp"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
)

// The sio types hold a published seats.io chart. In them, label is seats.io's name for an object, and shown is what buyers see
// instead. The format has no public schema, so the types are modelled on the charts in the tests of seats.io's own client
// libraries (versions 17 to 22 of the format).
type (
	sioChart struct {
		name       string
		categories []sioCategory
		zones      []sioZone
		floors     []sioSub
	}
	sioCategory struct {
		label, key, color string
		accessible        bool
	}
	sioZone struct {
		key, label string
		focus      position
	}
	// sioSub is the content of a floor or section. Its coordinates are relative to the section's top left corner.
	sioSub struct {
		name, shown          string // of a floor
		height               float64
		rows, tables, booths []sioRow // each booth is a row of one seat
		areas                []sioArea
		sections             []sioSection
		focus                position
		scenery              sceneryObjects
	}
	sioSection struct {
		path            string
		label, category string
		shown, entrance string
		hasView         bool
		topLeft         position
		sub             sioSub
		look            *seatsioShape
	}
	// sioRow is a row, a table with its chairs, or a booth.
	sioRow struct {
		path                string
		label, section      string
		shown, shownSection string
		category            string
		accessible          bool // only for booths
		seats               []sioSeat
		whole, hasView      bool
		center, topLeft     position
		kind                chart.RowKind
		look                *seatsioShape // nil for an ordinary row
	}
	sioSeat struct {
		label, shown, category          string
		x, y                            *float64
		accessible, companion, obscured bool
		entrance                        string
		hasView                         bool
		disabledBy                      string   // the field that takes the seat off sale, if one is set
		marks                           []string // the names of other flags that are set
	}
	sioArea struct {
		path            string
		label, category string
		shown           string
		capacity        int
		accessible      bool
		whole, hasView  bool
		center          position
		look            *seatsioShape
	}
)

// sioView is the field for the image of the view from a seat. No public chart or document shows a value other than
// null, so its URL format is unknown.
const sioView = "viewFromYourSeatImage"

func sioPicture[T any](hasView func(*T) *bool) jsonread.Field[T] {
	return jsonread.May(sioView, func(r *jsonread.Reader, v *T) {
		r.Skip()
		*hasView(v) = true
	})
}

var (
	sioChartFields = []jsonread.Field[sioChart]{
		jsonread.May("name", func(r *jsonread.Reader, c *sioChart) { c.name = readText(r) }),
		jsonread.May("categories", func(r *jsonread.Reader, c *sioChart) { c.categories = readInner(r, readSioCategory) }),
		jsonread.May("zones", func(r *jsonread.Reader, c *sioChart) { c.zones = readInner(r, readSioZone) }),
		jsonread.May("subChart", func(r *jsonread.Reader, c *sioChart) {
			var floor sioSub
			readSioSub(r, &floor)
			c.floors = append(c.floors, floor)
		}),
		jsonread.May("subChartFloors", func(r *jsonread.Reader, c *sioChart) {
			c.floors = append(c.floors, jsonread.List(r, readSioSub)...)
		}),
	}
	sioCategoryFields = []jsonread.Field[sioCategory]{
		jsonread.May("label", func(r *jsonread.Reader, c *sioCategory) { c.label = readText(r) }),
		jsonread.Need("key", func(r *jsonread.Reader, c *sioCategory) { c.key = readText(r) }),
		jsonread.May("color", func(r *jsonread.Reader, c *sioCategory) { c.color = r.Text() }),
		jsonread.May("accessible", func(r *jsonread.Reader, c *sioCategory) { c.accessible = r.Bool() }),
	}
	sioZoneFields = []jsonread.Field[sioZone]{
		jsonread.May("focalPoint", func(r *jsonread.Reader, z *sioZone) { z.focus = readPosition(r) }),
		jsonread.May("key", func(r *jsonread.Reader, z *sioZone) { z.key = readIfText(r) }),
		jsonread.May("label", func(r *jsonread.Reader, z *sioZone) { z.label = readIfText(r) }),
	}
	sioRowFields = []jsonread.Field[sioRow]{
		jsonread.Need("label", func(r *jsonread.Reader, w *sioRow) { w.label = readText(r) }),
		jsonread.May("displayLabel", func(r *jsonread.Reader, w *sioRow) { w.shown = readText(r) }),
		jsonread.May("sectionLabel", func(r *jsonread.Reader, w *sioRow) { w.section = readText(r) }),
		jsonread.May("sectionDisplayedLabel", func(r *jsonread.Reader, w *sioRow) { w.shownSection = readText(r) }),
		jsonread.May("categoryKey", func(r *jsonread.Reader, w *sioRow) { w.category = readText(r) }),
		jsonread.May("accessible", func(r *jsonread.Reader, w *sioRow) { w.accessible = r.Bool() }),
		jsonread.May("bookAsAWhole", func(r *jsonread.Reader, w *sioRow) { w.whole = r.Bool() }),
		jsonread.May("center", func(r *jsonread.Reader, w *sioRow) { w.center = readPosition(r) }),
		jsonread.May("topLeft", func(r *jsonread.Reader, w *sioRow) { w.topLeft = readPosition(r) }),
		jsonread.May("seats", func(r *jsonread.Reader, w *sioRow) { w.seats = jsonread.List(r, readSioSeat) }),
		jsonread.May("displayObjectType", func(r *jsonread.Reader, w *sioRow) { w.kind = cmp.Or(sioKinds[readIfText(r)], w.kind) }),
		sioPicture(func(w *sioRow) *bool { return &w.hasView }),
	}
	sioSeatFields = append([]jsonread.Field[sioSeat]{
		jsonread.Need("label", func(r *jsonread.Reader, s *sioSeat) { s.label = readText(r) }),
		jsonread.May("displayLabel", func(r *jsonread.Reader, s *sioSeat) { s.shown = readText(r) }),
		jsonread.May("categoryKey", func(r *jsonread.Reader, s *sioSeat) { s.category = readText(r) }),
		jsonread.May("x", func(r *jsonread.Reader, s *sioSeat) { s.x = r.Number() }),
		jsonread.May("y", func(r *jsonread.Reader, s *sioSeat) { s.y = r.Number() }),
		jsonread.May("accessible", func(r *jsonread.Reader, s *sioSeat) { s.accessible = r.Bool() }),
		jsonread.May("companionSeat", func(r *jsonread.Reader, s *sioSeat) { s.companion = r.Bool() }),
		jsonread.May("restrictedView", func(r *jsonread.Reader, s *sioSeat) { s.obscured = r.Bool() }),
		jsonread.May("entrance", func(r *jsonread.Reader, s *sioSeat) { s.entrance = readText(r) }),
		sioDisabling("disabled"),
		sioDisabling("disabledBySocialDistancingRules"),
		sioPicture(func(s *sioSeat) *bool { return &s.hasView }),
	}, sioMarks("semiAmbulatorySeat", "liftUpArmrests", "hearingImpaired", "signLanguageInterpretation", "plusSize")...)
	sioAreaFields = []jsonread.Field[sioArea]{
		jsonread.Need("label", func(r *jsonread.Reader, a *sioArea) { a.label = readText(r) }),
		jsonread.May("displayLabel", func(r *jsonread.Reader, a *sioArea) { a.shown = readText(r) }),
		jsonread.Need("capacity", func(r *jsonread.Reader, a *sioArea) { a.capacity = r.Whole() }),
		jsonread.May("categoryKey", func(r *jsonread.Reader, a *sioArea) { a.category = readText(r) }),
		jsonread.May("accessible", func(r *jsonread.Reader, a *sioArea) { a.accessible = r.Bool() }),
		jsonread.May("bookAsAWhole", func(r *jsonread.Reader, a *sioArea) { a.whole = r.Bool() }),
		jsonread.May("center", func(r *jsonread.Reader, a *sioArea) { a.center = readPosition(r) }),
		sioPicture(func(a *sioArea) *bool { return &a.hasView }),
	}
)

func sioDisabling(name string) jsonread.Field[sioSeat] {
	return jsonread.May(name, func(r *jsonread.Reader, s *sioSeat) {
		if r.Bool() {
			s.disabledBy = name
		}
	})
}

// sioMarks returns the fields for seat flags that Usher has no equivalent for.
func sioMarks(names ...string) (fields []jsonread.Field[sioSeat]) {
	for _, name := range names {
		fields = append(fields, jsonread.May(name, func(r *jsonread.Reader, s *sioSeat) {
			if r.Bool() {
				s.marks = append(s.marks, name)
			}
		}))
	}
	return fields
}

var (
	readSioCategory = counted("categories", maxCategories, sioCategoryFields)
	readSioZone     = counted("zones", maxSections, sioZoneFields)
	readSioSeat     = counted("seats", chart.MaxSeats, sioSeatFields)
)

func readSioRow(r *jsonread.Reader, w *sioRow) {
	r.Count("rows", maxRows)
	w.path = r.Where()
	jsonread.Object(r, sioRowFields, w)
}

var sioKinds = map[string]chart.RowKind{"table": chart.RowTable, "booth": chart.RowBooth, "box": chart.RowBox}

func readSioFurniture(r *jsonread.Reader, kind chart.RowKind) []sioRow {
	return jsonread.List(r, func(r *jsonread.Reader, w *sioRow) {
		w.kind = kind
		w.look = readSeatsioShape(r)
		readSioRow(r, w)
	})
}

// readIfText ignores a value of the wrong type, for strings that only affect display.
func readIfText(r *jsonread.Reader) (text string) {
	r.Aside(func() { text = readText(r) })
	r.Skip()
	return text
}

func readSioArea(r *jsonread.Reader, a *sioArea) {
	r.Count("areas", chart.MaxAreas)
	a.path = r.Where()
	a.look = readSeatsioShape(r)
	jsonread.Object(r, sioAreaFields, a)
}

// readInner reads a list that seats.io wraps in an object: {"list": […]}.
func readInner[T any](r *jsonread.Reader, one func(*jsonread.Reader, *T)) (list []T) {
	fields := []jsonread.Field[[]T]{jsonread.May("list", func(r *jsonread.Reader, l *[]T) { *l = jsonread.List(r, one) })}
	jsonread.Object(r, fields, &list)
	return list
}

// readSioSub creates its table of fields at each call, because a variable would have an initialization cycle.
func readSioSub(r *jsonread.Reader, s *sioSub) {
	r.Count("floors and sections", maxSections)
	jsonread.Object(r, append([]jsonread.Field[sioSub]{
		jsonread.May("floorName", func(r *jsonread.Reader, s *sioSub) { s.name = readText(r) }),
		jsonread.May("floorDisplayName", func(r *jsonread.Reader, s *sioSub) { s.shown = readText(r) }),
		jsonread.May("height", func(r *jsonread.Reader, s *sioSub) { s.height = orZero(r.Number()) }),
		jsonread.May("rows", func(r *jsonread.Reader, s *sioSub) { s.rows = jsonread.List(r, readSioRow) }),
		jsonread.May("tables", func(r *jsonread.Reader, s *sioSub) { s.tables = readSioFurniture(r, chart.RowTable) }),
		jsonread.May("booths", func(r *jsonread.Reader, s *sioSub) { s.booths = readSioFurniture(r, chart.RowBooth) }),
		jsonread.May("generalAdmissionAreas", func(r *jsonread.Reader, s *sioSub) { s.areas = jsonread.List(r, readSioArea) }),
		jsonread.May("sections", func(r *jsonread.Reader, s *sioSub) { s.sections = jsonread.List(r, readSioSection) }),
		jsonread.May("focalPoint", func(r *jsonread.Reader, s *sioSub) { s.focus = readPosition(r) }),
	}, sceneryFields(func(s *sioSub) *sceneryObjects { return &s.scenery })...), s)
}

func readSioSection(r *jsonread.Reader, s *sioSection) {
	r.Count("sections", maxSections)
	s.path = r.Where()
	s.look = readSeatsioShape(r)
	jsonread.Object(r, []jsonread.Field[sioSection]{
		jsonread.Need("label", func(r *jsonread.Reader, s *sioSection) { s.label = readText(r) }),
		jsonread.May("displayLabel", func(r *jsonread.Reader, s *sioSection) { s.shown = readText(r) }),
		jsonread.May("entrance", func(r *jsonread.Reader, s *sioSection) { s.entrance = readText(r) }),
		jsonread.May("categoryKey", func(r *jsonread.Reader, s *sioSection) { s.category = readText(r) }),
		jsonread.May("topLeft", func(r *jsonread.Reader, s *sioSection) { s.topLeft = readPosition(r) }),
		sioPicture(func(s *sioSection) *bool { return &s.hasView }),
		jsonread.May("subChart", func(r *jsonread.Reader, s *sioSection) { readSioSub(r, &s.sub) }),
	}, s)
}
