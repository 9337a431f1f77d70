package charts

import (
	"regexp"
	"slices"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file handles the drawn shapes of a pretix seating plan. It adds them to the chart's drawings, and makes a focal point of each
// stage or pitch. A focal point is what the audience faces: the best available seats are near it.

// These match the label of a drawn shape (an "area" in pretix) that the audience faces, normalized by spreadsheet.Word. A pitch
// becomes only a focal point: it may be for any sport, so the seat map must not draw football markings on it.
var (
	stageWord = regexp.MustCompile(`^(main|haupt)?(stage|buhne|scene|escenario|screen|leinwand|ecran|pantalla)\d*$`)
	pitchWord = regexp.MustCompile(`^(main|haupt)?(pitch|spielfeld)\d*$`)
)

// hasPhrase splits a text at punctuation, and reports whether one of the phrases matches word.
func hasPhrase(text string, word *regexp.Regexp) bool {
	return len(text) <= maxLabel && slices.ContainsFunc(betweenPhrases.Split(text, -1), func(phrase string) bool { return word.MatchString(spreadsheet.Word(phrase)) })
}

// areas draws the areas of a plan whose seats are in the chart, and finds its focal points among them.
func (b *pretixBuilder) areas(plan *pretixPlan) *canvas {
	canvas := new(canvas)
	rows := newDrawnRows(b.chart)
	isStage := func(text string) bool { return hasPhrase(text, stageWord) }
	for i := range plan.zones {
		z := &plan.zones[i]
		frame := drawingFrame{X: z.position.x, Y: z.position.y}
		b.chart.FocalPoints = append(b.chart.FocalPoints, z.areas.Labelled(frame, func(text string) bool { return isStage(text) || hasPhrase(text, pitchWord) })...)
		canvas.Areas(z.areas, frame, isStage, rows)
	}
	return canvas
}
