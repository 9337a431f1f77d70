//go:build slow

package charts

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

// Files with such drawings were imported before drawings were read.
func TestDrawingsNeverRejectAChart(t *testing.T) {
	const box = `"type":"rectangle","center":{"x":0,"y":0},"width":5,"height":5`
	for _, c := range []struct {
		fields   string
		kept     int
		warnings string
	}{
		{`"shapes":7`, 0, "subChart.shapes: must be a list, not a number, so it is not drawn"},
		{`"shapes":[{"width":"wide"},[],{` + box + `}]`, 1, "subChart.shapes[0].width: so it is not drawn (2 times in all)"},
		{`"shapes":[{"type":"spiral"}]`, 0, `subChart.shapes[0]: does not know the type "spiral"`},
		{`"shapes":[{"type":"rectangle","width":1e300,"height":1}]`, 0, "subChart.shapes[0]: is not drawn: width"},
		{`"shapes":[{` + box + `,"fillColor":"hsl(0 0 0)"}]`, 1, "subChart.shapes[0]: cannot read"},
		{`"shapes":[{` + box + `,"label":"` + strings.Repeat("a", 200) + `"}]`, 1, "subChart.shapes[0]: at most 128"},
		{`"icons":[{"content":"unicorn","size":9}]`, 0, `subChart.icons[0]: icon "unicorn"`},
		{`"imageObjects":[{"imageKey":"k","center":{"x":1,"y":2},"width":30,"height":40},{}]`, 0, `subChart.imageObjects[0]: "x":1,"y":2,"width":30,"height":40,"url":"https://…"} (2 times in all)`},
		{`"backgroundImage":{"backgroundImageUrl":"data:image/svg+xml;base64,AA==","backgroundImageWidth":1,"backgroundImageHeight":1}`, 0, "subChart.backgroundImage: SVG"},
		{`"tables":[{"label":"T","radius":{},"seats":[{"label":"1","x":9,"y":9,"categoryKey":1}]}]`, 0, "subChart.tables[0].radius: so it is not drawn"},
		{`"sections":[{"label":"S","points":[{"x":0,"y":0},{"x":1,"y":0},{"x":1,"y":1}],"subChart":{"booths":[{"label":"b","categoryKey":1,"center":{"x":9,"y":9}}]}}]`, 0, "subChart.sections[0]: lie outside"},
		{`"texts":[` + strings.Repeat(`{"text":"a"},`, chart.MaxDrawings+2) + `{}]`, chart.MaxDrawings, "subChart.texts: 20000 drawings (3 times in all)"},
	} {
		r := mustRead(t, []byte(seatsioWith(c.fields)))
		checkWarned(t, r, c.warnings)
		if len(r.Chart.Drawings) != c.kept {
			t.Errorf("%.80s: %d drawings", c.fields, len(r.Chart.Drawings))
		}
	}
	r := mustRead(t, []byte(`{"categories":{"list":[{"key":1}]},"subChartFloors":[{"booths":[{"label":"b","categoryKey":1}]},{"floorName":"Roof","texts":[{"text":"a"}]}]}`))
	checkWarned(t, r, `subChartFloors[1].texts[0]: floor "Roof" has no seats`)
}
