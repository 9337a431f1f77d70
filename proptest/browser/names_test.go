//go:build slow

package browser

import (
	"fmt"
	"strings"
	"testing"
)

// labelsOverSeats draws the labels again, and returns the names of rows that cover the row's own first or last seat.
const labelsOverSeats = `(() => {
	const { floor: { labels }, view, chart, look } = seatMap, g = new OffscreenCanvas(1, 1).getContext('2d'), over = [];
	const seats = chart.rows.flatMap((r) => [r.first, r.first + r.count - 1]).map((i) => view.toScreen(chart.x[i], chart.y[i]));
	g.fillText = (text, x, y) => {
		const half = g.measureText(text).width / 2;
		if (/^Box/.test(text) && seats.some((s) => Math.abs(s.y - y) < 2 && Math.abs(s.x - x) < half)) over.push(text);
	};
	labels.draw(g, view, 1, look);
	return over.join('; ');
})()`

// Names as long as venues write them neither widen the panel nor cover seats.
func keepsLongNamesInPlace(t *testing.T, p *browserPage) {
	long := strings.Repeat("Premiumlogenplatz", 5)
	table := "section,row,number,category\n"
	for n := range 8 {
		table += fmt.Sprintf("%s,Box of the patrons' own family,%d,%s\n%s,Box 2,%d,b\n", long, n, long, long, n)
	}
	p.s.must("PUT", "/v1/charts/long", "text/csv", []byte(table), 201)
	p.s.must("POST", "/v1/events", "application/json", []byte(`{"venue_id":"long","event_date":"2030-05-01","chart_id":"long"}`), 201)
	p.navigate("/?event=long:2030-05-01")
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#best-category') && $('#curtain').hidden`)
	p.clickOn("[data-key=list]")
	p.until(`$('.section')`)
	p.awaitStillMap()
	if got := evaluate[string](p, `[...$$('.hall, .legend, .side, .basket, .list')].filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.className).join(' ')`); got != "" {
		t.Errorf("these parts of the page are wider than their space: %s", got)
	}
	if got := evaluate[string](p, labelsOverSeats); got != "" {
		t.Errorf("these labels cover seats: %s", got)
	}
}
