package charts

import (
	"regexp"
	"slices"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// These match the text of an area that the audience looks at, as spreadsheet.Word returns it. A pitch is only a focal point: it may be for
// any sport, so the seat map must not give it the markings of football.
var (
	stageWord = regexp.MustCompile(`^(main|haupt)?(stage|buhne|scene|escenario|screen|leinwand|ecran|pantalla)\d*$`)
	pitchWord = regexp.MustCompile(`^(main|haupt)?(pitch|spielfeld)\d*$`)
)

func says(text string, word *regexp.Regexp) bool {
	return len(text) <= maxLabel && slices.ContainsFunc(betweenPhrases.Split(text, -1), func(phrase string) bool { return word.MatchString(spreadsheet.Word(phrase)) })
}

// areas draws the areas of a plan whose seats are in the chart, and finds its focal points among them.
func (b *pretixBuilder) areas(plan *pretixPlan) *canvas {
	canvas, rows := new(canvas), newDrawnRows(b.chart)
	isStage := func(text string) bool { return says(text, stageWord) }
	for i := range plan.zones {
		z := &plan.zones[i]
		frame := drawingFrame{X: z.position.x, Y: z.position.y}
		b.chart.FocalPoints = append(b.chart.FocalPoints, z.areas.Labelled(frame, func(text string) bool { return isStage(text) || says(text, pitchWord) })...)
		canvas.Areas(z.areas, frame, isStage, rows)
	}
	return canvas
}
