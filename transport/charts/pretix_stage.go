package charts

import (
	"math"
	"regexp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/chart/jsonread"
	"github.com/usherhq/usher/transport/internal/sheet"
)

// stageWord matches the text (as sheet.Word returns it) of a drawn area that the audience looks at.
var stageWord = regexp.MustCompile(`^(main|haupt)?(stage|buhne|scene|escenario|screen|leinwand|ecran|pantalla|pitch|spielfeld)\d*$`)

// A drawing is a pretix plan, one of its zones, a zone's area or an area's text, as far as it can lead to a stage.
type drawing struct {
	position position
	text     string
	stages   []chart.Point // relative to position
}

func (d *drawing) add(inner *drawing) {
	for _, p := range inner.stages {
		d.stages = append(d.stages, chart.Point{X: inner.position.x + p.X, Y: inner.position.y + p.Y})
	}
}

// drawn returns a field that has one drawing with these fields.
func drawn(name string, fields ...jsonread.Field[drawing]) jsonread.Field[drawing] {
	return jsonread.May(name, func(r *jsonread.Reader, outer *drawing) { outer.read(r, fields) })
}

// allDrawn returns a field that has a list of drawings with these fields.
func allDrawn(name string, fields ...jsonread.Field[drawing]) jsonread.Field[drawing] {
	return jsonread.May(name, func(r *jsonread.Reader, outer *drawing) {
		jsonread.List(r, func(r *jsonread.Reader, _ *struct{}) { outer.read(r, fields) })
	})
}

// read reads a drawing within d.
func (d *drawing) read(r *jsonread.Reader, fields []jsonread.Field[drawing]) {
	var inner drawing
	r.Count("drawings", maxRows)
	jsonread.Object(r, fields, &inner)
	if inner.text != "" && slices.ContainsFunc(betweenPhrases.Split(inner.text, -1), func(phrase string) bool { return stageWord.MatchString(sheet.Word(phrase)) }) {
		inner.stages = []chart.Point{{}}
	}
	d.add(&inner)
}

var (
	drawnAt    = jsonread.May("position", func(r *jsonread.Reader, d *drawing) { d.position = readPosition(r) })
	drawnText  = jsonread.May("text", func(r *jsonread.Reader, d *drawing) { d.text = readText(r) })
	drawnZones = allDrawn("zones", drawnAt, allDrawn("areas", drawnAt, drawn("text", drawnAt, drawnText)))
	drawnPlan  = []jsonread.Field[drawing]{drawnZones, drawn("layout", drawnZones)}
)

// pretixStages returns the centres of a pretix plan's areas that say "Stage" or the like. Areas are drawings and may
// contain anything. An area that is not as expected is not a stage, and not a problem either.
func pretixStages(data []byte) (stages []chart.Point) {
	var plan drawing
	if r, err := readJSON(data); err == nil {
		jsonread.Object(r, drawnPlan, &plan)
	}
	for _, p := range plan.stages {
		if math.Abs(p.X) <= chart.MaxCoordinate && math.Abs(p.Y) <= chart.MaxCoordinate {
			stages = append(stages, chart.Point{X: chart.Round(p.X), Y: chart.Round(p.Y)})
		}
	}
	return stages
}
