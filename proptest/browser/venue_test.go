//go:build slow && !race

package browser

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// These are further steps of TestBrowserInATheatre: the chart's drawings, fingers, and what a shop can turn off.

var smallPhone = screen{width: 390, height: 750, density: 1, phone: true}

// shownAt returns the colour that the screen shows at a point of the chart. It is read from a screenshot, because a
// script cannot read a canvas that has a picture from another origin.
func (p *browserPage) shownAt(x, y float64) color.NRGBA {
	p.t.Helper()
	p.until(`!seatMap.frame`)
	at := evaluate[[2]float64](p, fmt.Sprintf(`((at, box) => [box.x + at.x, box.y + at.y])(seatMap.view.toScreen(%v, %v), seatMap.host.getBoundingClientRect())`, x, y))
	file, err := chromedp.Run(p.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		p.t.Fatal(err)
	}
	shot, err := png.Decode(bytes.NewReader(file))
	if err != nil {
		p.t.Fatal(err)
	}
	return color.NRGBAModel.Convert(shot.At(int(at[0]), int(at[1]))).(color.NRGBA)
}

func drawsTheVenue(t *testing.T, p *browserPage, views *pictures, host string) {
	red, blue, black := color.NRGBA{204, 0, 0, 255}, color.NRGBA{0, 0, 204, 255}, color.NRGBA{0, 0, 0, 255}
	dot := image.NewNRGBA(image.Rect(0, 0, 1, 1))
	dot.Set(0, 0, blue)
	var embedded bytes.Buffer
	if err := png.Encode(&embedded, dot); err != nil {
		t.Fatal(err)
	}
	views.forget()
	p.s.must("PUT", "/v1/charts/drawn", "application/json", fmt.Appendf(nil, `{"categories":[{"name":"all"}],"focal_points":[{"x":0,"y":-60}],
		"sections":[{"name":"Main","rows":[{"name":"T1","kind":"table","seats":[
			{"seat_id":"a","number":"1","category":"all","x":0,"y":0},{"seat_id":"b","number":"2","category":"all","x":10,"y":0}]}]}],
		"drawings":[{"kind":"image","x":-60,"y":-60,"width":40,"height":40,"url":"%[1]s/stalls.png"},
			{"kind":"image","x":60,"y":-60,"width":40,"height":40,"url":"%[1]s/gone.png"},
			{"kind":"image","x":-60,"y":0,"width":40,"height":40,"url":"data:image/png;base64,%[2]s"},
			{"kind":"rect","x":60,"y":0,"width":60,"height":10,"rotation":90,"fill":"#cc0000"}]}`, host, base64.StdEncoding.EncodeToString(embedded.Bytes())), 201)
	p.s.must("POST", "/v1/events", "application/json", []byte(`{"venue_id":"drawn","event_date":"2030-05-01","chart_id":"drawn"}`), 201)
	p.emulate(smallDesktop)
	p.enterEvent("drawn:2030-05-01")
	p.until(`seatMap.floor.ground.painter.drawings.filter(({ url }) => url && seatMap.floor.ground.painter.pictures.get(url)).length === 2`)
	ground := p.shownAt(-20, 20)
	for _, want := range []struct {
		what   string
		x, y   float64
		colour color.NRGBA
	}{
		{"a picture from another host", -60, -60, black}, {"an embedded picture", -60, 0, blue}, {"a turned shape", 60, 25, red},
		{"a missing picture", 60, -60, ground}, {"the focal point", 0, -60, ground},
	} {
		if got := p.shownAt(want.x, want.y); got != want.colour {
			t.Errorf("%s is shown as %v, want %v", want.what, got, want.colour)
		}
	}
	views.wantInAnyOrder(t, "/gone.png", "/stalls.png")
	p.moveTo(p.point(1))
	p.wantText(".tip strong", "Table T1 · Seat 2")
}

// taps puts a finger on a point and lifts it, so many times. The events carry their own times, so a slow machine does not part them.
func (p *browserPage) taps(at [2]float64, times int) {
	p.t.Helper()
	evaluate[bool](p, fmt.Sprintf(`(() => {
		const { host } = seatMap, init = { clientX: %v, clientY: %v, pointerType: 'touch', pointerId: 1 };
		const events = Array.from({ length: 2 * %d }, (_, k) => new PointerEvent(k %% 2 ? 'pointerup' : 'pointerdown', init));
		return events.every((event) => host.dispatchEvent(event));
	})()`, at[0], at[1], times))
}

func followsFingers(t *testing.T, p *browserPage) {
	const marked = `[...seatMap.marks.marked.keys()].join()`
	p.emulate(smallPhone)
	defer p.emulate(smallDesktop)
	p.enterTheatre("")
	a, b := p.point(stalls+24), p.point(stalls+35)
	p.touch(input.DispatchTouchEventTypeTouchStart, [2]float64{a[0] + 0.45*(b[0]-a[0]), a[1] + 0.45*(b[1]-a[1])})
	p.touch(input.DispatchTouchEventTypeTouchEnd)
	p.until(marked + ` === '24' && !$('.tip').hidden && $('.tip .price').textContent === '€50.00'`)
	p.until(`$('.tip').hidden`)
	p.awaitStillMap()

	scale := evaluate[float64](p, `seatMap.view.scale`)
	p.taps(p.point(stalls+3), 2)
	p.until(fmt.Sprintf(`seatMap.view.scale > %v && %s === '24'`, scale, marked))

	p.enterEvent(stadiumID)
	p.until(`$('.inset').hidden`)
	p.lookAtSeats(22)
	p.until(fmt.Sprintf(`!$('.inset').hidden && $('.inset b').textContent === seatMap.chart.sections[seatMap.chart.section[%d]].label`, ownSeat))
	x, y, _ := p.mapMiddle()
	under := fmt.Sprintf(`((box) => seatMap.view.toWorld(%v - box.x, %v - box.y))(seatMap.host.getBoundingClientRect())`, x+30, y-40)
	evaluate[bool](p, `(window.before = `+under+`, true)`)
	p.touch(input.DispatchTouchEventTypeTouchStart, [2]float64{x - 10, y - 40}, [2]float64{x + 70, y - 40})
	p.touch(input.DispatchTouchEventTypeTouchMove, [2]float64{x - 40, y - 40}, [2]float64{x + 100, y - 40})
	p.touch(input.DispatchTouchEventTypeTouchEnd)
	p.until(`Math.abs(seatMap.view.pitch - 38.5) < 0.1 && ((at) => Math.hypot(at.x - before.x, at.y - before.y) < 0.1)(` + under + `)`)
}

func turnsHeatAndCountersOff(t *testing.T, p *browserPage) {
	const shown = `['#heat', '.status .count'].map((s) => $(s).checkVisibility()).join()`
	p.enterEvent(openClub(p.s, "loft"))
	p.until(shown + ` === 'true,true' && $('.status .count').textContent === '4 free'`) // two seats and two standing places
	p.clickOn("#heat")
	p.until(`seatMap.heat.on`)
	evaluate[bool](p, `(Object.assign($('usher-seat-map'), { heat: 'off', counters: 'off' }), true)`)
	p.clickOn("[data-key=list]")
	p.until(shown + ` === 'false,false' && !seatMap.heat.on && !$('#pane').textContent.includes('left')`)
	evaluate[bool](p, `(Object.assign($('usher-seat-map'), { heat: '', counters: '' }), true)`)
	p.until(shown + ` === 'true,true' && seatMap.heat.on`)
	p.clickOn("#heat")

	p.s.must("POST", "/v1/events/loft:2030-05-01/cancel", "application/json", []byte(`{"reason":"Flooded"}`), 202)
	evaluate[bool](p, `document.dispatchEvent(new Event('visibilitychange'))`)
	p.wantText("#banner", "This event is cancelled")
	p.until(`['#heat', '#status', '#legend'].every((s) => !$(s).checkVisibility())`)
}
