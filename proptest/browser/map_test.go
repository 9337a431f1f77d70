//go:build slow && !race

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp/kb"
)

// These are further steps of TestBrowserInATheatre. Each opens its own page.

const stadiumID = "metalist:2030-05-01:19:30"

var smallDesktop = screen{width: 1280, height: 800, density: 1}

func followsTheDensity(t *testing.T, p *browserPage) {
	const density = `$$('.sheet canvas').every((tile) => Math.round(tile.width / tile.offsetWidth) === %d)`
	p.emulate(smallDesktop)
	p.enterTheatre("")
	p.until(`!seatMap.frame && ` + fmt.Sprintf(density, 1))
	p.emulate(screen{width: 1280, height: 800, density: 2}) // the window is dragged to another monitor
	p.emulateMedia("print")                                 // Chromium's emulation alone does not make it ask the media queries again
	p.emulateMedia("")
	p.until(fmt.Sprintf(density, 2))
}

func (p *browserPage) emulateMedia(media string, features ...*emulation.MediaFeature) {
	p.t.Helper()
	command(p, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: media, Features: features})
}

func followsTheColours(t *testing.T, p *browserPage) {
	set := func(name, colour string) {
		evaluate[bool](p, fmt.Sprintf(`document.body.style.setProperty('--usher-%s', %q) ?? true`, name, colour))
	}
	p.emulate(smallDesktop)
	p.enterTheatre("")
	set("map-held", "#cc0000")
	p.until(`seatMap.look.theme.held === 0xcc0000`)
	set("map-heat-7", "#010203")
	p.until(`seatMap.look.theme.heat[6] === 0x010203`)
	set("ground", "transparent")
	p.until(`seatMap.look.theme.ground === 0xffffff`)
	set("surface", "#ffffee")
	p.until(`seatMap.look.theme.ground === 0xffffee`)
}

func keepsItsColoursWhenForced(t *testing.T, p *browserPage) {
	p.emulateMedia("", &emulation.MediaFeature{Name: "forced-colors", Value: "active"})
	defer p.emulateMedia("")
	p.enterTheatre("")
	p.shot("forced-colours")
	if got := evaluate[int](p, `((c) => new Set([c.ground, c.ink, c.held, c.booked, c.blocked, c.mine]).size)(seatMap.look.theme)`); got != 6 {
		t.Errorf("the ground, texts and four states of seats have %d colours", got)
	}
	if got := evaluate[int](p, `new Set($$('.legend .mark').slice(0, 6).map((mark) => getComputedStyle(mark).backgroundColor)).size`); got != 6 {
		t.Errorf("the key has %d colours for three categories and three states", got)
	}
}

func isHitWhenScaled(t *testing.T, p *browserPage) {
	p.enterTheatre("")
	p.click(evaluate[[2]float64](p, `(({ view, chart, host }) => {
		$('usher-seat-map').style.scale = 0.7;
		const [at, box] = [view.toScreen(chart.x[25], chart.y[25]), host.getBoundingClientRect()];
		return [box.x + 0.7 * at.x, box.y + 0.7 * at.y];
	})(seatMap)`))
	p.until(`[...seatMap.marks.marked.keys()].join() === '25'`)
}

func drawsTheBuyersMarks(t *testing.T, p *browserPage) {
	const seat = stalls + 25
	p.enterTheatre("")
	p.clickSeat(seat)
	p.drawnAs(seat, `seatMap.look.theme.selected`)
	p.click(p.point(seat))
	p.wantSeatDrawn(seat, true)
	p.wantFreshTiles()
}

func flashesTakenSeats(t *testing.T, p *browserPage) {
	p.enterTheatre("")
	evaluate[bool](p, `$('.flashes').addEventListener('animationstart', ({ target }) => {
		const { x, y, width } = target.getBoundingClientRect();
		window.flashed = [x + width / 2, y + width / 2];
	}) ?? true`)
	want := p.point(stalls + 35)
	p.rivalTakes(p.id(stalls + 35))
	p.until(fmt.Sprintf(`Math.hypot(flashed[0] - %v, flashed[1] - %v) < 2 && !$('.flashes i')`, want[0], want[1]))
}

func countsSeatsTakenInFlight(t *testing.T, p *browserPage) {
	p.s.event = stadiumID
	defer func() { p.s.event = theatreID }()
	p.enterEvent(stadiumID)
	// This seat is far from the tile that has the count of its section.
	seat := evaluate[string](p, `(({ chart, view }) => {
		const side = parseFloat($('.sheet canvas').style.width) - 2, tile = (x, off) => Math.floor((x * view.scale + off) / side);
		return chart.ids.find((_, i) => [-25, 25].every((off) => tile(chart.x[i], off) !== tile(chart.sections[chart.section[i]].x, 0)));
	})(seatMap)`)
	p.lookAtSeats(30)
	evaluate[bool](p, `(seatMap.showAll(), seatMap.move.start = Infinity, true)`) // the flight stands at its beginning, and its end is painted
	p.until(`!seatMap.dirty.view`)
	p.until(fmt.Sprintf(`seatMap.seats.version >= %d`, p.rivalTakes(seat)))
	evaluate[bool](p, `(seatMap.move.start = 0, true)`)
	p.wantFreshTiles()
}

func dropsTheTipAtAMove(t *testing.T, p *browserPage) {
	p.enterEvent(stadiumID)
	at := evaluate[[2]float64](p, `(({ view, chart: { sections: [s] }, host }) => {
		const [at, box] = [view.toScreen(s.x, s.y), host.getBoundingClientRect()];
		return [box.x + at.x, box.y + at.y];
	})(seatMap)`)
	p.moveTo(at)
	p.until(`!$('.tip').hidden`)
	p.typeAt("#map", kb.ArrowLeft)
	p.until(`$('.tip').hidden`)
}

func keepsButtonsOffTheHouse(t *testing.T, p *browserPage) {
	// The box has the middles of the seats, which have a radius of 4.
	const covering = `(({ view, host }) => {
		const map = host.getBoundingClientRect(), from = view.toScreen(view.box.left - 4, view.box.top - 4), to = view.toScreen(view.box.right + 4, view.box.bottom + 4);
		const covers = (r) => r.left < map.x + to.x && r.right > map.x + from.x && r.top < map.y + to.y && r.bottom > map.y + from.y;
		return $$('.zoom, .heat-box, .floors').filter((e) => covers(e.getBoundingClientRect())).map((e) => e.className).join(' ');
	})(seatMap)`
	defer p.emulate(smallDesktop)
	for name, id := range map[string]string{"stadium": stadiumID, "theatre": theatreID} {
		p.emulate(screen{width: 360, height: 640, density: 2, phone: true})
		p.enterEvent(id)
		for _, size := range [][2]int64{{360, 640}, {320, 568}, {800, 600}} {
			p.emulate(screen{width: size[0], height: size[1], density: 2, phone: true})
			p.until(fmt.Sprintf(`seatMap.view.width === %d && !seatMap.frame`, size[0]))
			p.shot(fmt.Sprint(name, "-", size[0]))
			if got := evaluate[string](p, covering); got != "" {
				t.Errorf("at %v these cover the %s: %s", size, name, got)
			}
		}
	}
}

// openClub puts a house on sale whose sections have accents, and which has two standing places.
func openClub(s *stadium, name string) (eventID string) {
	s.must("PUT", "/v1/charts/"+name, "application/json", []byte(`{"categories":[{"name":"all"}],"sections":[
		{"name":"Balcón-1","rows":[{"name":"A","seats":[{"seat_id":"b","number":"1","category":"all"}]}]},
		{"name":"Große Loge","rows":[{"name":"A","seats":[{"seat_id":"l","number":"1","category":"all"}]}]}],
		"areas":[{"area_id":"pit","name":"Pit","capacity":2,"category":"all"}]}`), 201)
	return s.must("POST", "/v1/events", "application/json", fmt.Appendf(nil, `{"venue_id":%[1]q,"event_date":"2030-05-01","chart_id":%[1]q}`, name), 201)["event_id"].(string)
}

func findsSectionsAsTyped(t *testing.T, p *browserPage) {
	p.enterEvent(openClub(p.s, "club"))
	p.clickOn("[data-key=list]")
	for typed, want := range map[string]string{"balcon 1": "Balcón-1", "GROSSE  loge": "Große Loge", "Balco\u0301n": "Balcón-1", "pit": ""} {
		got := evaluate[string](p, fmt.Sprintf(`($('#find').value = %q, $('#find').dispatchEvent(new Event('input')), $$('.section:not([hidden]) .name').map((e) => e.textContent).join())`, typed))
		if got != want {
			t.Errorf("%q finds %q, want %q", typed, got, want)
		}
	}
}

func countsPlacesByKeyboard(t *testing.T, p *browserPage) {
	p.enterEvent(openClub(p.s, "cellar"))
	p.clickOn("[data-key=list]")
	evaluate[bool](p, `(window.counted = $('.areas output').firstChild, true)`)
	p.clickSeat(0)
	if !evaluate[bool](p, `counted.isConnected`) {
		t.Error("the number of places was rewritten without a change, so screen readers say it again")
	}
	p.typeAt(".areas .step:last-child", kb.Enter, kb.Enter)
	p.until(`$('.areas .step:last-child').disabled && focused.matches('.areas output')`)
	p.keys(kb.Escape)
	p.until(`$('#pane').hidden`)
}

func beginsHidden(t *testing.T, p *browserPage) {
	p.enterEvent(openClub(p.s, "attic"))
	evaluate[bool](p, `(window.before = seatMap, Object.assign($('usher-seat-map'), { hidden: true, lang: 'de' }), true)`)
	p.until(`seatMap !== before && seatMap.seats.known && !seatMap.frame`)
	evaluate[bool](p, `$('usher-seat-map').hidden = false`)
	p.until(`$('#legend').checkVisibility() && seatMap.view.whole && seatMap.view.width > 600`)
	p.wantSeatDrawn(0, true)
}
