//go:build slow && !race

package browser

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/usherhq/usher/engine"
)

const childTickets = `,"ticket_types":{"child":{"Stalls":{"amount":1000,"currency":"EUR"}}}`

// TestSheet uses the three elements on a phone, stacked in a page that has no CSS for them.
func TestSheet(t *testing.T) {
	p := openOwnPage(t, engine.Config{})
	command(p.browserPage, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: 390, Height: 750, DeviceScaleFactor: 1})
	for _, step := range []struct {
		name string
		do   func(*ownPage)
	}{
		{"it shows what matters, from the queue to the booking", leadsThroughTheVisit},
		{"it opens and closes by drag, by keyboard and by a touch of the page", opensAndCloses},
		{"the end of the page can be scrolled above it", leavesRoomForTheFooter},
		{"it stays above the on-screen keyboard", clearsTheKeyboard},
		{"it leaves other layouts alone", staysInThePage},
		{"best available finds wheelchair places, and then offers standing room", findsTheBest},
	} {
		t.Run(step.name, func(t *testing.T) {
			p.t, p.s.t = t, t
			step.do(p)
			p.want(`violations`, `[]`)
		})
	}
	p.t, p.s.t = t, t
}

func (p *ownPage) sees(selectors ...string) {
	p.t.Helper()
	for _, s := range selectors {
		p.until(fmt.Sprintf(`$$(%q).some(%s)`, s, inSight))
	}
}

func (p *ownPage) cannotSee(selector string) {
	p.t.Helper()
	p.want(fmt.Sprintf(`$$(%q).map(%s)`, selector, inSight), `[false]`)
}

func leadsThroughTheVisit(p *ownPage) {
	event := p.newEvent(childTickets + `,"waiting_room":{"max_active":5,"new_per_minute":6000}`)
	room := func(state string) {
		p.s.must("PATCH", "/v1/events/"+event+"/room", "application/json", fmt.Appendf(nil, `{"state":%q}`, state), http.StatusOK)
	}
	room("paused")
	p.show(event, "seat-map", "queue", "checkout")
	p.ready()
	p.press("join")
	p.sees(".position strong")
	p.cannotSee("[data-key=leave]")
	p.until(`document.title === 'No. 1 in the queue · Shop'`)

	room("open")
	p.sheet("closed")
	p.until(`$('#basket-title').textContent === 'It is your turn' && /^It is your turn · \d+:\d\d · Shop$/.test(document.title)`)
	p.sees("#basket-title", "#basket .timer")
	p.cannotSee("[data-key=turn-leave]")
	p.want(`$('usher-queue').checkVisibility()`, `false`)

	p.clickSeat(0)
	p.sees(".foot .total strong")
	p.cannotSee("[data-key=hold]") // not before the ticket types
	p.press("open")
	p.sheet("open")
	p.sees("[data-key=type-0]")
	p.press("hold")
	p.phase("held")
	p.sees("#basket .timer", "#payment", "[data-key=book]")
	p.until(`/^\d:\d\d left to book · Shop$/.test(document.title)`)
	p.press("sheet")
	p.sheet("closed")
	p.sees("#basket .timer", ".foot .total strong")
	p.cannotSee("[data-key=release]")
	p.press("open")
	p.sheet("open")
	p.press("book")
	p.phase("booked")
	p.sees("svg.qr")
	p.until(`document.title === 'Shop'`)
	p.want(`/tkt_|book_/.test($('#basket').innerText)`, `false`)
}

func (p *ownPage) showSheet(fields string) {
	p.t.Helper()
	p.show(p.newEvent(fields), "seat-map", "checkout")
	p.ready()
	p.sheet("closed")
}

func opensAndCloses(p *ownPage) {
	p.showSheet("")
	drag := func(at [2]float64, by float64) {
		for k, event := range []input.DispatchMouseEventType{chromedp.MousePressed, chromedp.MouseMoved, chromedp.MouseMoved, chromedp.MouseReleased} {
			check(p.t, chromedp.Do(p.ctx, chromedp.MouseEvent(event, at[0], at[1]+by*float64(min(k, 2))/2, chromedp.ButtonType(input.MouseButtonLeft), chromedp.ClickCount(1))))
		}
	}
	drag(p.button("open"), -200)
	p.sheet("open")
	drag(p.button("best"), 20)
	p.sheet("closed")
	p.want(`[details('select').length, $('#basket').ariaBusy]`, `[0,"false"]`) // a drag presses no button

	p.run(`$('[data-key=sheet]').focus()`)
	p.keys(kb.Enter)
	p.sheet("open")
	p.keys(kb.Tab, kb.Escape)
	p.sheet("closed")
	p.want(`focused.dataset.key`, `"sheet"`)
	p.keys(kb.Tab) // into the details
	p.sheet("open")
	p.click([2]float64{2, 2})
	p.sheet("closed")
}

func leavesRoomForTheFooter(p *ownPage) {
	p.showSheet("")
	p.run(`document.body.append(Object.assign(document.createElement('footer'), { textContent: 'Terms' })); $('main').style.paddingBottom = '900px'`)
	const scrolledTo = `(scrollTo(0, 1e5), $('footer').getBoundingClientRect().bottom <= $('.docked').getBoundingClientRect().top + 1)`
	p.until(scrolledTo)
	p.run(`document.documentElement.style.height = document.body.style.height = '100%'`)
	p.until(scrolledTo)
	p.want(`document.documentElement.style.getPropertyValue('--usher-sheet-height') === $('.docked').offsetHeight + 'px'`, `true`)
	p.run(`$('main').replaceChildren()`)
	p.until(`document.adoptedStyleSheets.length === 0 && !document.documentElement.style.cssText.includes('usher') && intervals.size === 0`)
}

// The browser has no keyboard to show, so the test changes the visual viewport as one does.
func clearsTheKeyboard(p *ownPage) {
	p.showSheet(`,"vouchers":{"TEN":{"percent":10}}`)
	p.clickSeat(0)
	p.clickSeat(1)
	p.run(`$('.voucher').open = true; window.field = $('[data-key=voucher]'); field.focus(); window.blurs = 0; field.addEventListener('blur', () => blurs++)`)
	p.sheet("open")
	p.run(`Object.defineProperty(visualViewport, 'height', { value: 260 }); visualViewport.dispatchEvent(new Event('resize'))`)
	p.sees("[data-key=voucher]")
	p.until(`field.getBoundingClientRect().bottom <= 260`)
	p.pressFromAfar("remove-1")
	p.until(`$$('.chosen li').length === 1`)
	p.want(`[blurs, focused === field]`, `[0,true]`) // else the keyboard would close
}

// pressFromAfar presses a button without moving the focus.
func (p *ownPage) pressFromAfar(key string) { p.run(fmt.Sprintf(`$('[data-key=%s]').click()`, key)) }

func staysInThePage(p *ownPage) {
	const inPage = `$('[data-key=best]') && !$('.docked') && !$('usher-checkout').dataset.sheet && document.adoptedStyleSheets.length === 0`
	event := p.newEvent("")
	for _, layout := range []string{
		`$('usher-checkout').setAttribute('sheet', 'off')`,
		`$('main').style.transform = 'translateZ(0)'`,
		`$('usher-checkout').style.width = '60%'`,
		`$('usher-seat-map').remove()`,
		fmt.Sprintf(`put(%q, 'checkout')`, p.newEvent("")),
	} {
		p.navigate("/")
		p.run(fmt.Sprintf(`put(%q, 'seat-map', 'checkout'); %s`, event, layout))
		p.until(inPage)
	}

	p.showSheet("")
	p.run(`$('usher-checkout').setAttribute('tab-title', 'off')`)
	p.clickSeat(0)
	p.press("hold")
	p.phase("held")
	p.want(`document.title`, `"Shop"`)
}

func findsTheBest(p *ownPage) {
	p.s.must("PUT", "/v1/charts/ramp", "application/json", []byte(`{"categories":[{"name":"Stalls"}],"areas":[{"area_id":"pit","name":"Pit","category":"Stalls","capacity":50}],
		"sections":[{"name":"Stalls","rows":[{"name":"A","seats":[{"seat_id":"A-1","number":"1","category":"Stalls"},{"seat_id":"A-2","number":"2","category":"Stalls"},
		{"seat_id":"A-3","number":"3","category":"Stalls","accessible":true},{"seat_id":"A-4","number":"4","category":"Stalls","companion":true}]}]}]}`), http.StatusCreated)
	event := p.s.must("POST", "/v1/events", "application/json", []byte(`{"venue_id":"ramp","event_date":"2030-06-01","chart_id":"ramp"}`), http.StatusCreated)["event_id"].(string)
	p.show(event, "seat-map", "checkout")
	p.ready()
	p.press("open")
	p.sheet("open")
	p.press("best-wheelchair")
	p.press("best")
	p.sheet("closed")
	p.until(`details('select').at(-1).seats.map((s) => s.seat_id).join() === 'A-3,A-4'`)
	p.want(`details('hold').length`, `0`)

	p.s.must("POST", "/v1/reservations", "application/json", reservationBody(event, "rival", "A-1", "A-2", "A-3", "A-4"), http.StatusCreated)
	p.press("next-best")
	p.sheet("open")
	p.until(`$('#basket-title').textContent === 'Only standing room is left'`)
	p.press("best-area-0")
	p.press("hold")
	p.phase("held")
	p.want(`details('hold')[0].areas`, `[{"area_id":"pit","quantity":2}]`)
}
