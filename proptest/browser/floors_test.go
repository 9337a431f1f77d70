//go:build slow && !race

package browser

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/usherhq/usher/engine"
)

const theatreID = "theatre:2030-05-01"

// The theatre's floors lie over each other. Each has four rows of ten seats, and these are their first seats.
const stalls, circle = 0, 40

// pictures is the venue's own server of pictures. It has only /stalls.png.
type pictures struct {
	mu    sync.Mutex
	asked []string // the path and the Referer of each request
}

func (v *pictures) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.asked = append(v.asked, r.URL.Path+r.Referer())
	if r.URL.Path != "/stalls.png" {
		http.NotFound(w, r)
		return
	}
	_ = png.Encode(w, image.NewGray(image.Rect(0, 0, 1200, 700))) // the browser may have gone
}

func (v *pictures) want(t *testing.T, asked ...string) {
	t.Helper()
	v.mu.Lock()
	defer v.mu.Unlock()
	if !slices.Equal(v.asked, asked) {
		t.Errorf("the server of pictures was asked for %q, want %q", v.asked, asked)
	}
}

func (v *pictures) forget() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.asked = nil
}

func (v *pictures) wantInAnyOrder(t *testing.T, sorted ...string) {
	t.Helper()
	v.mu.Lock()
	slices.Sort(v.asked)
	v.mu.Unlock()
	v.want(t, sorted...)
}

// openTheatre puts a theatre on sale. The stalls cost €80 in rows 1 and 2, and €50 behind them; the circle costs €20, and one seat of it €50.
// Row 1 has a view, row 2 one that does not load.
func openTheatre(s *stadium, views string) {
	table := []byte("floor,section,row,number,category,x,y,view\n")
	for i := range 80 {
		row, number := i%40/10+1, i%10+1
		place, category, view := "Ground,Stalls", "rear", ""
		switch {
		case i >= circle:
			place, category = "Balcony,Circle", "circle"
		case row <= 2:
			category, view = "front", views+[]string{"/stalls.png", "/gone.png"}[row-1]
		}
		table = fmt.Appendf(table, "%s,%d,%d,%s,%d,%d,%s\n", place, row, number, category, 10*number, 16*row, view)
	}
	s.must("PUT", "/v1/charts/theatre", "text/csv", table, 201)
	s.must("POST", "/v1/events", "application/json", bytes.ReplaceAll([]byte(`{"venue_id":"theatre","event_date":"2030-05-01","chart_id":"theatre",
		"prices":{"front":{"amount":8000,€},"rear":{"amount":5000,€},"circle":{"amount":2000,€}},
		"seat_prices":{"Balcony_Circle-4-10":{"amount":5000,€}}}`), []byte("€"), []byte(`"currency":"EUR"`)), 201)
	s.event = theatreID
}

// TestBrowserInATheatre is a visit to a house with floors, views from seats and several prices.
func TestBrowserInATheatre(t *testing.T) {
	path := findBrowser(t)
	s, views := openStadium(t, engine.Config{}), new(pictures)
	venue := httptest.NewTLSServer(views)
	t.Cleanup(venue.Close)
	openTheatre(s, venue.URL)
	p := newPage(t, path, s, chromedp.IgnoreCertErrors)
	for _, step := range []struct {
		name string
		do   func(t *testing.T, p *browserPage)
	}{
		{"one floor is shown at a time", showsOneFloor},
		{"the map goes to the floor of a seat", followsSeatsToTheirFloors},
		{"a view is loaded when it is wanted", func(t *testing.T, p *browserPage) { showsViews(t, p, views) }},
		{"the venue is drawn as in its chart", func(t *testing.T, p *browserPage) { drawsTheVenue(t, p, views, venue.URL) }},
		{"seats of other prices recede", filtersByPrice},
		{"the list runs from right to left", runsFromRightToLeft},
		{"the page around the map scrolls", letsThePageScroll},
		{"the map follows the screen's density", followsTheDensity},
		{"the map follows the page's colours", followsTheColours},
		{"the map can be read with forced colours", keepsItsColoursWhenForced},
		{"a scaled map is hit where it is seen", isHitWhenScaled},
		{"the buyer's marks are drawn", drawsTheBuyersMarks},
		{"a ring shows where another has taken a seat", flashesTakenSeats},
		{"a seat that is taken during a flight is counted", countsSeatsTakenInFlight},
		{"what was pointed at is dropped when the map moves", dropsTheTipAtAMove},
		{"no button covers the house on a small screen", keepsButtonsOffTheHouse},
		{"sections are found as people type them", findsSectionsAsTyped},
		{"places are counted by keyboard", countsPlacesByKeyboard},
		{"fingers work as in a map app", followsFingers},
		{"heat and counters can be off, and are when the event is cancelled", turnsHeatAndCountersOff},
		{"a map that began hidden is whole when it is shown", beginsHidden},
	} {
		if !t.Run(step.name, func(t *testing.T) { p.t, s.t = t, t; step.do(t, p) }) {
			break
		}
	}
	p.t, s.t = t, t
}

func (p *browserPage) enterTheatre(query string) {
	p.t.Helper()
	p.enterEvent(theatreID + query)
}

// enterEvent opens an event's page, without the selection that an earlier step has left in the tab.
func (p *browserPage) enterEvent(id string) {
	p.t.Helper()
	evaluate[bool](p, `location.protocol === 'about:' || (sessionStorage.clear(), true)`)
	p.navigate("/?event=" + id)
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
	p.awaitStillMap()
}

// typeAt gives an element the focus, and presses keys.
func (p *browserPage) typeAt(selector string, keys ...string) {
	p.t.Helper()
	evaluate[bool](p, fmt.Sprintf(`$(%q).focus() ?? true`, selector))
	p.keys(keys...)
}

// openFirstRow opens the list and in it the first row of the n-th section, by keyboard. The row's first seat then has the focus.
func (p *browserPage) openFirstRow(n int) {
	p.t.Helper()
	p.typeAt("[data-key=list]", kb.Enter)
	p.until(`focused.id === 'find'`)
	p.keys(append(slices.Repeat([]string{kb.Tab}, n+1), kb.Enter)...)
	p.until(`$('.section[open] .row')`)
	p.keys(kb.Tab, kb.Tab, kb.Enter)
	p.until(`$('.row[open] .seat')`)
	p.keys(kb.Tab)
	p.until(`focused.matches('.seat')`)
}

func (p *browserPage) wantText(selector, want string) {
	p.t.Helper()
	p.until(fmt.Sprintf(`$(%q).textContent === %q`, selector, want))
}

func (p *browserPage) wantSeatDrawn(i int, drawn bool) {
	p.t.Helper()
	p.until(fmt.Sprintf(`(%s === seatMap.look.categories[seatMap.chart.category[%d]]) === %v`, colourAt(i), i, drawn))
}

func showsOneFloor(t *testing.T, p *browserPage) {
	p.enterTheatre("")
	p.wantSeatDrawn(stalls, true)
	at := p.point(stalls)
	p.typeAt("#floors", kb.ArrowDown)
	p.wantSeatDrawn(circle, true)
	p.click(at)
	p.until(fmt.Sprintf(`[...seatMap.marks.marked.keys()].join() === '%d'`, circle))
	p.until(`$('.chosen li').textContent.includes('Balcony Circle')`)
	p.wantSeatDrawn(circle, false)
	p.typeAt("#floors", kb.ArrowUp)
	p.wantSeatDrawn(stalls, true) // without the mark of the seat above it
}

func followsSeatsToTheirFloors(t *testing.T, p *browserPage) {
	onBalcony := func() {
		t.Helper()
		p.until(`$('#floors').value === 'Balcony' && seatMap.floor.index === 1`)
	}
	p.clickOn(".chosen .where")
	onBalcony()

	p.enterTheatre("")
	p.openFirstRow(1)
	onBalcony()
	if got := evaluate[string](p, `$$('.list h2').map((e) => e.textContent).join()`); got != "Ground,Balcony" {
		t.Errorf("the list has the floors %q", got)
	}

	p.enterTheatre("")
	p.typeAt("#best-category", kb.End)
	p.holdBest()
	onBalcony()
	p.press("release")
	p.phase("choosing")
}

func showsViews(t *testing.T, p *browserPage, views *pictures) {
	p.enterTheatre("")
	p.clickSeat(stalls + 2)
	p.wantText("[data-key=view]", "View from seat 3")
	views.want(t)
	p.clickOn("[data-key=view]")
	p.until(`$('.view[open] img:not([hidden])').naturalWidth === 1200 && $('.view img').alt.includes('Ground Stalls, row 1, seat 3')`)
	views.want(t, "/stalls.png")
	p.shot("view")
	p.clickOn("[data-key=close-view]")

	p.clickSeat(stalls + 10)
	p.clickOn("[data-key=view]")
	p.wantText(".view[open] p", "The picture cannot be shown at the moment.")
	if height := evaluate[float64](p, `$('.view').offsetHeight`); height > 150 {
		t.Errorf("without its picture the dialog is %v px high", height)
	}
	p.keys(kb.Escape)
	p.clickSeat(stalls + 20)
	p.until(`$('[data-key=view]').hidden`)

	p.openFirstRow(0)
	p.keys(kb.ArrowRight, kb.Tab, kb.Enter)
	p.wantText(".view[open] h2", "Section Ground Stalls, row 1, seat 2")
	p.keys(kb.Escape)
	p.until(`!$('.view').open && focused.textContent === 'View from seat 2'`)
}

func filtersByPrice(t *testing.T, p *browserPage) {
	counts := func(want string) {
		t.Helper()
		p.until(fmt.Sprintf(`$$('.section > summary .left').map((e) => e.textContent).join() === %q`, want))
	}
	p.enterTheatre("")
	p.openFirstRow(0)
	p.typeAt("[data-key=prices]", kb.Enter, kb.Tab, kb.Tab, kb.ArrowDown)
	p.wantText("[data-key=prices]", "Up to €20.00")
	counts("other price,39 left")
	p.keys(kb.ArrowDown)
	p.wantText(".filter [role=status]", "Free seats at these prices: 60")
	counts("20 left,40 left")
	p.wantSeatDrawn(stalls+10, false)
	p.wantSeatDrawn(stalls+20, true)
	p.until(`$('.seat').matches('.outside') && $('.seat').ariaLabel.endsWith('€80.00, other price')`)
	p.shot("filter")
	p.keys(kb.Escape)
	p.until(`!$('#filter').open && focused.dataset.key === 'prices'`)

	p.rivalTakes("Ground_Stalls-3-1", "Ground_Stalls-1-9")
	counts("19 left,40 left")
	p.s.must("PATCH", "/v1/events/"+theatreID, "application/json", []byte(`{"prices":{"front":{"amount":4000,"currency":"EUR"}}}`), 200)
	evaluate[bool](p, `document.dispatchEvent(new Event('visibilitychange'))`) // else the page asks within a minute
	counts("38 left,40 left")
	p.wantSeatDrawn(stalls+10, true)
}

func runsFromRightToLeft(t *testing.T, p *browserPage) {
	p.enterTheatre("&lang=ar")
	p.openFirstRow(0)
	p.keys(kb.ArrowLeft)
	p.until(`focused.textContent === '2' && focused.getBoundingClientRect().x < $('.seat').getBoundingClientRect().x`)
	p.awaitStillMap()
	p.wantSeatDrawn(stalls+21, true)
	if p.point(stalls)[0] >= p.point(stalls + 1)[0] {
		t.Error("the map is mirrored")
	}
	p.shot("arabic")
}

func letsThePageScroll(t *testing.T, p *browserPage) {
	const ctrl = 2
	inLongPage := func(sc screen) (x, y float64) {
		p.emulate(sc)
		p.enterTheatre("")
		evaluate[bool](p, `($('usher-seat-map').removeAttribute('greedy'), document.body.style.marginBottom = '2000px', window.before = { ...seatMap.view }, true)`)
		evaluate[bool](p, `(scrollTo(0, 0), true)`)
		x, y, _ = p.mapMiddle()
		return x, y
	}
	const mapMoved = `(seatMap.view.ty !== before.ty)`
	x, y := inLongPage(screen{width: 1280, height: 800, density: 1})
	p.wheel(x, y, 60, 0)
	p.until(`scrollY === 60 && !$('.advice').hidden && !` + mapMoved)
	p.wheel(x, y, 60, ctrl)
	p.until(`scrollY === 60 && ` + mapMoved)

	swipe := func(y float64, xs ...float64) {
		event := input.DispatchTouchEventTypeTouchStart
		for k := range 6 {
			var fingers [][2]float64
			for _, x := range xs {
				fingers = append(fingers, [2]float64{x, y - 15*float64(k)})
			}
			p.touch(event, fingers...)
			event = input.DispatchTouchEventTypeTouchMove
		}
		p.touch(input.DispatchTouchEventTypeTouchEnd)
	}
	x, y = inLongPage(screen{width: 390, height: 844, density: 1, phone: true})
	swipe(y, x-40, x+40)
	p.until(`scrollY === 0 && ` + mapMoved)
	swipe(y, x)
	p.until(`scrollY > 0 && $('.advice').textContent.includes('two fingers')`)
}
