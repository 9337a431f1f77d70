//go:build slow && !race

package browser

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// TestElementsFollowTheServer changes a buyer's tickets, the prices and the user while the page is open.
func TestElementsFollowTheServer(t *testing.T) {
	p := openOwnPage(t, engine.Config{})
	for _, step := range []struct {
		name string
		do   func(*ownPage)
	}{
		{"tickets and holds that are changed elsewhere", followsTheBoxOffice},
		{"an offer of the waiting list", paysAnOffer},
		{"a higher price", confirmsARise},
		{"another user", changesTheUser}, // last, because the server has a key from then on
	} {
		t.Run(step.name, func(t *testing.T) {
			p.t, p.s.t = t, t
			step.do(p)
		})
	}
}

// call sends JSON to the API, as the box office would.
func (p *ownPage) call(status int, method, path, format string, args ...any) map[string]any {
	p.t.Helper()
	return p.s.must(method, path, "application/json", fmt.Appendf(nil, format, args...), status)
}

// sell books seats for a holder, and returns the booking's path.
func (p *ownPage) sell(event, holder, seats string) string {
	p.t.Helper()
	held := p.call(http.StatusCreated, "POST", "/v1/reservations", `{"event_id":%q,"holder_id":%q,"seat_ids":[%s]}`, event, holder, seats)
	booked := p.call(http.StatusCreated, "POST", "/v1/bookings", `{"hold_id":%q,"payment":{"method":"sandbox"}}`, held["hold_id"])
	return "/v1/bookings/" + booked["booking_id"].(string)
}

// showEverything opens a new event, and returns it with the browser's holder.
func (p *ownPage) showEverything() (event, holder string) {
	p.t.Helper()
	event = p.newEvent("")
	p.show(event, "seat-map", "checkout", "tickets")
	p.ready()
	return event, evaluate[string](p.browserPage, `localStorage['usher.holder']`)
}

func (p *ownPage) hasTickets(n int) {
	p.t.Helper()
	p.until(fmt.Sprintf(`$('usher-tickets').dataset.count === '%d' && $('usher-tickets').dataset.state !== 'loading'`, n))
}

func followsTheBoxOffice(p *ownPage) {
	event, holder := p.showEverything()
	booking := p.sell(event, holder, `"A-1","A-2","A-3"`)
	p.hasTickets(3)
	p.call(http.StatusOK, "POST", booking+"/resale", `{"seat_ids":["A-3"]}`)
	p.hasTickets(2)
	p.call(http.StatusOK, "POST", booking+"/cancel", `{}`)
	p.hasTickets(0)

	p.call(http.StatusCreated, "POST", "/v1/reservations", `{"event_id":%q,"holder_id":%q,"seat_ids":["A-4"]}`, event, holder)
	p.phase("held")
	p.want(`[details('hold')[0].seat_ids, sockets.length]`, `[["A-4"],1]`)
}

func paysAnOffer(p *ownPage) {
	event, holder := p.showEverything()
	booking := p.sell(event, "early", `"A-1","A-2","A-3","A-4"`)
	p.call(http.StatusCreated, "POST", "/v1/events/"+event+"/waitlist", `{"holder_id":%q,"quantity":2,"category":"Stalls"}`, holder)
	p.call(http.StatusOK, "POST", booking+"/resale", `{"seat_ids":["A-1","A-2"]}`)
	p.phase("held")
	p.press("book")
	p.hasTickets(2)
}

func confirmsARise(p *ownPage) {
	event, _ := p.showEverything()
	p.clickSeat(0)
	p.clickSeat(1)
	p.call(http.StatusOK, "PATCH", "/v1/events/"+event, `{"prices":{"Stalls":{"amount":6000}}}`)
	p.until(`$('.notice.rise')?.textContent === 'These 2 seats now cost €60.00 each, not €40.00.'`)
	p.press("hold")
	p.phase("held")
	p.want(`$('[data-key=book]')`, `null`)
	p.press("accept-price")
	p.press("book")
	p.phase("booked")
	p.want(`details('book')[0].amount.amount`, `12000`)
}

func changesTheUser(p *ownPage) {
	event := p.newEvent("")
	p.sell(event, "rita", `"A-4"`)
	key, err := p.s.engine.Access().Create(p.t.Context(), access.NewKey{Name: "web-shop", Role: access.Shop, Venues: []string{"hall"}})
	if err != nil {
		p.t.Fatal(err)
	}
	p.show(event, "seat-map", "checkout", "tickets")
	p.run(fmt.Sprintf(`window.tokens = { rita: %q, sam: %q }; $('usher-seat-map').token = () => 'Unauthorized'`,
		buyerToken(p.t, key, "hall", "rita", time.Hour), buyerToken(p.t, key, "hall", "sam", time.Hour)))
	p.until(`$('#basket-title').textContent === 'Sign in to buy tickets' && $('[data-key=sign-in]')`)

	p.run(`$('usher-seat-map').token = () => tokens.rita`)
	p.hasTickets(1)
	p.run(`window.user = 'sam'; $('usher-seat-map').token = () => tokens[user]`)
	p.hasTickets(0)
	p.ready()
	p.clickSeat(0)
	p.press("hold")
	p.phase("held")

	p.run(`user = 'rita'`) // the function stays, so only the attempt to pay shows the change
	p.press("book")
	p.hasTickets(1)
	p.phase("choosing")
	p.run(`user = 'sam'; $('usher-checkout').refreshToken()`)
	p.phase("held")
	p.press("book")
	p.phase("booked")
	p.want(`details('book').map((b) => b.holder_id)`, `["sam"]`)
}
