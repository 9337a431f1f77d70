//go:build slow && !race

package browser

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestElements uses the web components as a shop's page does: it sets them up, changes and removes them, and listens.
func TestElements(t *testing.T) {
	clock := enginetest.NewRunningClock()
	p := openOwnPage(t, engine.Config{Clock: clock})
	for _, step := range []struct {
		name string
		do   func(*ownPage)
	}{
		{"ticket types and a voucher are paid, and each event comes once", sellsTicketTypes},
		{"another language keeps the choice", changesLanguage},
		{"without storage, another language keeps the hold", keepsTheHoldWithoutStorage},
		{"a change of the basket does not set countdowns back", keepsCountingDown},
		{"a double click on Hold does not book", ignoresTheSecondClick},
		{"the page's colours reach the canvas", followsThePagesColours},
		{"a map alone sells with the page's own buttons", sellsFromTheMapAlone},
		{"removed elements leave nothing running", endsWithItsElements},
		{"a payment of the shop's own", paysTheShopsWay},
		{"a queue alone loads no chart, and leads to the night with seats", queuesForASeries},
		{"a wrong event is said in the buyer's words", saysWhatIsWrong},
		{"a hold expires", func(p *ownPage) { reportsExpiry(p, clock) }},
		{"tokens change", followsTokens}, // last, because the server has a key from then on
	} {
		t.Run(step.name, func(t *testing.T) {
			p.t, p.s.t = t, t
			step.do(p)
			p.want(`violations`, `[]`)
		})
	}
	p.t, p.s.t = t, t
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.console {
		if m.IsException() && !strings.Contains(m.Text, "injected") {
			t.Errorf("console: %s (%s:%d)", m.Text, m.URL, m.Line)
		}
	}
}

func sellsTicketTypes(p *ownPage) {
	event := p.newEvent(`,"ticket_types":{"child":{"Stalls":{"amount":1000,"currency":"EUR"},"Pit":{"amount":500,"currency":"EUR"}}},"vouchers":{"TEN":{"percent":10}}`)
	p.show(event, "queue", "seat-map", "checkout")
	p.run(`$('usher-queue').texts = { 'type.child': 'Under 12' }; window.atMap = 0; $('usher-seat-map').addEventListener('usher-book', () => atMap++)`)
	p.ready()
	p.want(`[openSockets(), $('usher-queue').offsetHeight]`, `[1,0]`)
	p.clickSeat(0)
	p.clickSeat(1)
	p.run(`const more = $$('.areas .step')[1]; more.click(); more.click()`)
	p.pick("type-1", "child")
	p.pick("type-area-0-1", "child")
	p.want(`details('select').at(-1)`, `{"event_id":"`+event+`","seats":[{"seat_id":"A-1"},{"seat_id":"A-2","ticket_type":"child"}],"areas":[{"area_id":"pit","quantity":2,"ticket_types":{"child":1}}]}`)
	p.want(`[$('.total strong').textContent, $('[data-key=type-1]').selectedOptions[0].text]`, `["€75.00","Under 12 · €10.00"]`)

	p.run(`$('.voucher').open = true; $('[data-key=voucher]').focus()`)
	p.keys("nine")
	p.press("hold")
	p.until(`$('.voucher .error')?.textContent.includes('voucher')`)
	p.run(`$('[data-key=voucher]').select()`)
	p.keys(" ten ")
	p.press("hold")
	p.phase("held")
	p.want(`focused.localName`, `"h2"`) // the button is gone, and the keyboard goes on from here
	p.press("book")
	p.phase("booked")
	p.want(`heard.map((h) => h.name).filter((name) => name !== 'select')`, `["event","error","hold","book"]`)
	p.want(`[atMap, details('hold')[0].amount.amount, details('book')[0].amount.amount, details('book')[0].tickets.map((t) => t.ticket_type ?? '').sort()]`, `[1,6750,6750,["","","child","child"]]`)

	p.press("more")
	p.press("best-type-0-more")
	p.holdBest()
	p.want(`details('hold')[1].price.places.map((place) => place.price.amount).sort()`, `[1000,4000]`)
}

func changesLanguage(p *ownPage) {
	p.show(p.newEvent(""), "seat-map", "checkout")
	p.ready()
	p.clickSeat(2)
	p.run(`document.documentElement.lang = 'de'`)
	p.until(`$('.total strong').textContent === '40,00\u00a0€' && $('usher-seat-map').dataset.live === 'live'`)
	p.press("hold")
	p.phase("held")
	p.run(`$('usher-checkout').lang = 'ar'`)
	p.until(`$$('.frame').every((frame) => frame.dir === 'rtl') && $('#basket').dataset.phase === 'held'`)
	p.ready()
	p.want(`[openSockets(), details('event').length, details('hold').map((hold) => hold.seat_ids)]`, `[1,1,[["A-3"]]]`)
}

func keepsTheHoldWithoutStorage(p *ownPage) {
	p.navigate("/")
	p.run(`for (const name of ['localStorage', 'sessionStorage']) Object.defineProperty(window, name, { get() { throw new DOMException('', 'SecurityError'); } })`)
	p.run(fmt.Sprintf(`put(%q, 'checkout')`, p.newEvent("")))
	p.holdBest()
	p.run(`$('usher-checkout').lang = 'de'`)
	p.until(`$('.frame').lang === 'de' && $('#basket').dataset.phase === 'held'`)
}

func keepsCountingDown(p *ownPage) {
	p.show(p.newEvent(`,"waiting_room":{"max_active":5,"new_per_minute":6000}`), "queue", "checkout")
	p.until(`$('[data-key=join]')`)
	p.run(`$('[data-key=join]').click()`)
	p.until(`$('#queue .countdown').textContent.includes('left to shop') && $('#best-quantity')`)
	// Five of the session's ten minutes pass. All is one script, so that no message of the server comes in between.
	p.run(`const later = performance.now() + 300000; performance.now = () => later;
		$('[data-key=best-quantity-more]').click(); window.left = $('#queue .timer').textContent`)
	p.want(`parseInt(left) <= 5 || left`, `true`)
}

func ignoresTheSecondClick(p *ownPage) {
	p.show(p.newEvent(""), "checkout")
	p.holdBest()
	at := p.button("book") // on a phone it is where Hold was
	for _, event := range []input.DispatchMouseEventType{chromedp.MousePressed, chromedp.MouseReleased} {
		if err := chromedp.Do(p.ctx, chromedp.MouseEvent(event, at[0], at[1], chromedp.ButtonType(input.MouseButtonLeft), chromedp.ClickCount(2))); err != nil {
			p.t.Fatal(err)
		}
	}
	p.want(`[$('#basket').dataset.phase, $('#basket').ariaBusy]`, `["held","false"]`)
}

func followsThePagesColours(p *ownPage) {
	p.show(p.newEvent(""), "seat-map", "checkout")
	p.ready()
	const dark = `$$('.frame.dark').length`
	p.want(dark, `0`)
	p.run(`document.documentElement.style.colorScheme = 'dark'`)
	p.until(dark + ` === 2 && seatMap.look.theme.selected === 0xffffff`)
	p.run(`$('usher-checkout').theme = 'light'`)
	p.until(dark + ` === 0`)
	p.run(`document.body.style.setProperty('--usher-map-selected', 'light-dark(rebeccapurple, gold)')`)
	p.until(`seatMap.look.theme.selected === 0x663399`)
}

func sellsFromTheMapAlone(p *ownPage) {
	p.show(p.newEvent(""), "seat-map")
	p.ready()
	call := func(method string) {
		p.t.Helper()
		p.run(`window.answer = 'none yet'; $('usher-seat-map').` + method + `.then((a) => (answer = a))`)
		p.until(`answer !== 'none yet'`)
	}
	call(`hold()`)
	p.want(`answer`, `null`)
	p.clickSeat(0)
	call(`hold()`)
	call(`release()`)
	p.want(`details('release').map((hold) => [hold.status, hold.seat_ids])`, `[["released",["A-1"]]]`)
	p.clickSeat(1)
	call(`hold()`)
	p.want(`answer.seat_ids`, `["A-2"]`)
	p.run(`seatMap.events.onSeat(2)`)
	p.want(`$('#banner').innerText`, `"Book or release the seats you hold first."`)
	call(`book({ method: 'sandbox' })`)
	p.want(`[answer.status, details('book').length]`, `["booked",1]`)
}

func endsWithItsElements(p *ownPage) {
	event := p.newEvent(`,"waiting_room":{"max_active":5,"new_per_minute":6000}`)
	p.show(event, "queue", "seat-map", "checkout")
	p.until(`$('[data-key=join]')`)
	p.run(`$('[data-key=join]').click()`)
	p.until(`$('usher-queue').dataset.queue === 'admitted'`)
	p.ready()
	p.clickSeat(0)
	p.press("hold")
	p.phase("held")
	p.run(`window.before = seatMap; $('main').append($('usher-seat-map'))`) // moved, not removed
	p.want(`[seatMap === before, sockets.length, intervals.size > 0]`, `[true,1,true]`)

	p.run(`$('main').replaceChildren()`)
	p.until(`openSockets() === 0 && intervals.size === 0`)
	p.run(`window.fetched = 0; const real = fetch; window.fetch = (...a) => (fetched++, real(...a)); document.dispatchEvent(new Event('visibilitychange'))`)
	time.Sleep(2 * time.Second) // a map without its connection would ask after 1.5 s
	p.want(`[fetched, sockets.length]`, `[0,1]`)

	p.run(fmt.Sprintf(`put(%q, 'checkout')`, event))
	p.phase("held")
}

func paysTheShopsWay(p *ownPage) {
	p.show(p.newEvent(""), "seat-map", "checkout")
	p.run(`$('usher-checkout').append(Object.assign(document.createElement('input'), { slot: 'payment', id: 'own' }));
		$('usher-checkout').pay = () => { throw new Error('Please give your <address>.'); }`)
	p.ready()
	p.want(`$('#own').checkVisibility()`, `false`)
	p.clickSeat(0)
	p.press("hold")
	p.phase("held")
	p.want(`[$('#own').checkVisibility(), $('#payment')]`, `[true,null]`)
	p.press("book")
	p.until(`$('.notice')?.textContent === 'Please give your <address>.'`)
	p.run(`$('usher-checkout').pay = () => { throw new TypeError('injected'); }`)
	p.press("book")
	p.until(`$('.notice')?.textContent.startsWith('We do not know whether')`)

	p.run(`$('usher-checkout').pay = (hold) => new Promise((resolve) => Object.assign(window, { asked: hold.hold_id, resolve }))`)
	p.press("book")
	p.until(`window.asked`)
	p.s.must("POST", "/v1/bookings", "application/json", fmt.Appendf(nil, `{"hold_id":%q,"payment":{"method":"sandbox"}}`, evaluate[string](p.browserPage, `asked`)), http.StatusCreated)
	p.run(`resolve()`)
	p.until(`details('book').length > 0`)
	p.want(`[$('usher-checkout').dataset.phase, details('book').map((booking) => booking.tickets.length)]`, `["booked",[1]]`)
}

func queuesForASeries(p *ownPage) {
	const room = `,"series":"tour","waiting_room":{"max_active":5,"new_per_minute":6000}`
	first, second := p.newEvent(room), p.newEvent(room)
	p.show(first, "queue")
	p.until(`$$('.nights input').length === 2`)
	p.run(`$$('.nights input')[0].click(); $('[data-key=join]').click()`)
	p.until(fmt.Sprintf(`$('usher-queue').event === %q && $('usher-queue').dataset.queue === 'admitted'`, second))
	p.want(`[details('admit')[0].event_id, details('admit')[0].admission_token.length > 20]`, `["`+second+`",true]`)
	p.want(`performance.getEntriesByType('resource').filter((r) => /charts|seats/.test(r.name))`, `[]`)
}

func saysWhatIsWrong(p *ownPage) {
	p.show("hall:2031-01-01", "seat-map", "checkout")
	p.until(`$('usher-seat-map').dataset.state === 'failed'`)
	p.want(`[$('#curtain span').textContent, details('error').map((error) => error.code), $('usher-checkout').offsetHeight]`, `["This event could not be found. The link may be out of date.",["unknown_event"],0]`)
	p.run(fmt.Sprintf(`for (const element of $('main').children) element.event = %q`, p.newEvent("")))
	p.ready()
}

func reportsExpiry(p *ownPage, clock *enginetest.Clock) {
	p.show(p.newEvent(""), "seat-map", "checkout")
	p.ready()
	p.clickSeat(3)
	p.press("hold")
	p.phase("held")
	clock.Advance(9 * time.Minute)
	p.phase("choosing")
	p.want(`[details('expire').map((hold) => [hold.status, hold.seat_ids]), details('release')]`, `[[["expired",["A-4"]]],[]]`)
}

func followsTokens(p *ownPage) {
	event := p.newEvent("")
	key, err := p.s.engine.Access().Create(p.t.Context(), access.NewKey{Name: "web-shop", Role: access.Shop, Venues: []string{"hall"}})
	if err != nil {
		p.t.Fatal(err)
	}
	logIn := func(holder string, lasts time.Duration) {
		p.run(fmt.Sprintf(`$('usher-seat-map').setAttribute('token', %q)`, buyerToken(p.t, key, "hall", holder, lasts)))
	}
	titled := func(title string) {
		p.t.Helper()
		p.until(fmt.Sprintf(`$('#basket-title').textContent === %q`, title))
	}
	p.show(event, "seat-map", "checkout")
	titled("Sign in to buy tickets")
	logIn("ada", -time.Hour)
	titled("Your visit has timed out")
	logIn("ada", time.Hour)
	titled("Choose your seats")
	p.ready()
	p.clickSeat(0)
	p.press("hold")
	p.phase("held")

	p.run(`window.before = seatMap`)
	logIn("ada", 2*time.Hour)
	p.press("book")
	p.phase("booked")
	p.want(`[seatMap === before, details('book')[0].holder_id]`, `[true,"ada"]`)

	logIn("bob", time.Hour)
	titled("Choose your seats")
	p.want(`[$('.tickets'), JSON.stringify(localStorage).includes(details('book')[0].booking_id)]`, `[null,false]`)

	p.run(`$('usher-seat-map').token = null`) // the attribute has set it
	titled("Sign in to buy tickets")
	p.run(fmt.Sprintf(`$('usher-seat-map').token = %q`, buyerToken(p.t, key, "hall", "bob", time.Hour)))
	titled("Choose your seats")
	logIn("eve", -time.Hour) // the property has set it
	titled("Your visit has timed out")
}
