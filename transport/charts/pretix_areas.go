package charts

import (
	"regexp"
	"slices"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Stages and pitches become focal points. A pitch gets no role: it may be for any sport, so the seat map must not draw football
// markings on it.
var (
	stageWord = regexp.MustCompile(`^(main|haupt)?(stage|buhne|scene|escenario|screen|leinwand|ecran|pantalla)\d*$`)
	pitchWord = regexp.MustCompile(`^(main|haupt)?(pitch|spielfeld)\d*$`)
)

func hasPhrase(text string, word *regexp.Regexp) bool {
	return len(text) <= maxLabel && slices.ContainsFunc(betweenPhrases.Split(text, -1), func(phrase string) bool { return word.MatchString(spreadsheet.Word(phrase)) })
}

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
