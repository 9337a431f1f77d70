//go:build slow && !race

package browser

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/process"
)

// browserRivals is how many others want to get in.
const browserRivals = 30

// TestBrowserQueue goes through a waiting room in a real browser: the lobby, the draw, the line
// while it is paused and while it moves, the admission, and the shop. USHER_SHOTS names a
// directory for pictures.
func TestBrowserQueue(t *testing.T) {
	path := findBrowser(t)
	clock := enginetest.NewRunningClock()
	s := openFieldWith(t, engine.Config{Clock: clock})
	q := &browserQueue{browserPage: openPage(t, path, s)}
	q.until(`$('#curtain').hidden`)
	opens := clock.Wall().Add(9 * time.Minute)
	a := s.must("POST", "/v1/events", "application/json", fmt.Appendf(nil, `{"venue_id":"field","event_date":"2030-03-01","chart_id":"field","onsale_at":%q,`+
		`"waiting_room":{"max_active":1,"new_per_minute":6000,"tiers":{"gold":"1:1"}}}`, opens.Format(time.RFC3339Nano)), http.StatusCreated)
	s.event = a["event_id"].(string)
	q.goTo("?event=" + s.event)

	q.waitsInTheLobby()
	q.room(`{"state":"paused","reason":"The doors stay shut for a moment."}`)
	clock.Advance(9 * time.Minute)
	q.isDrawn()
	q.queuesAgain()
	q.room(`{"state":"open"}`)
	q.comesNearer()
	q.isAdmitted()
	q.buys()

	p := q.browserPage
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.console {
		t.Errorf("console: %s %s (%s:%d)", m.Type, m.Text, m.URL, m.Line)
	}
}

// goTo opens the page with another query.
func (p *browserPage) goTo(query string) {
	p.t.Helper()
	if err := chromedp.Do(p.ctx, chromedp.Navigate(evaluate[string](p, `location.origin + '/'`)+query)); err != nil {
		p.t.Fatal(err)
	}
}

// awaitAddress waits until the page has another address. While a page loads, conditions cannot be evaluated.
func (p *browserPage) awaitAddress(condition string) {
	p.t.Helper()
	process.Eventually(p.t, func() error {
		there, err := chromedp.Run(p.ctx, chromedp.Evaluate[bool](condition))
		return process.Unless(err == nil && there, "still false: %s (%v)", condition, err)
	})
}

type browserQueue struct {
	*browserPage
	rivals []string // in the order of joining
}

// state waits until the panel shows a state.
func (q *browserQueue) state(want string) {
	q.t.Helper()
	q.until(fmt.Sprintf(`$('#queue').dataset.state === %q && $('#queue').ariaBusy === 'false'`, want))
}

func (q *browserQueue) room(change string) {
	q.t.Helper()
	q.s.must("PATCH", "/v1/events/"+q.s.event+"/room", "application/json", []byte(change), http.StatusOK)
}

// place returns the server's response about the page's ticket.
func (q *browserQueue) place() map[string]any {
	q.t.Helper()
	ticket := evaluate[string](q.browserPage, fmt.Sprintf(`JSON.parse(localStorage.getItem('usher.queue.event/%s')).ticket`, q.s.event))
	return q.s.must("GET", "/v1/queue/"+ticket, "", nil, http.StatusOK)
}

func (q *browserQueue) leave(ticket string) {
	q.t.Helper()
	status, data, err := q.s.call("DELETE", "/v1/queue/"+ticket, "", nil)
	if err != nil || status != http.StatusNoContent {
		q.t.Fatalf("a rival leaves: %d %v %s", status, err, data)
	}
}

func (q *browserQueue) waitsInTheLobby() {
	q.t.Helper()
	q.until(fmt.Sprintf(`$('#event-name').textContent === %q`, q.s.event))
	q.state("none")
	if !evaluate[bool](q.browserPage, `!$('#basket').checkVisibility() && $('#queue-tier').options.length === 2`) {
		q.t.Error("before the buyer was admitted, the page must hide the basket and offer 2 tiers, but it does not")
	}
	q.until(`$('#curtain').hidden`)
	q.shot("queue-outside")
	q.press("join")
	q.state("lobby")
	for i := range browserRivals {
		a := q.s.must("POST", "/v1/events/"+q.s.event+"/queue", "application/json", fmt.Appendf(nil, `{"holder_id":"rival-%d"}`, i), http.StatusCreated)
		q.rivals = append(q.rivals, a["ticket"].(string))
	}
	q.until(fmt.Sprintf(`$('.queue-facts').textContent.includes('%d people')`, browserRivals+1))
	q.until(`/^\d:\d\d$/.test($('#queue .timer').textContent)`)
	draw := q.s.must("GET", "/v1/events/"+q.s.event+"/room/draw", "", nil, http.StatusOK)
	q.until(fmt.Sprintf(`$('.proof code').textContent === %q`, draw["commitment"]))
	q.shot("queue-lobby")
	if got := q.place(); got["state"] != "lobby" {
		q.t.Errorf("the buyer must still be in the lobby, but the server says %v: the test was too slow", got)
	}
}

func (q *browserQueue) isDrawn() {
	q.t.Helper()
	q.state("waiting")
	q.until(`$('.position strong').textContent !== ''`)
	q.until(`$('.notice.warn').textContent.includes('The doors stay shut for a moment.')`)
	if got, want := q.text(".position strong"), fmt.Sprint(q.place()["position"]); got != want {
		q.t.Errorf("the page shows position %s, the server %s", got, want)
	}
	evaluate[bool](q.browserPage, `$('.proof').open = true`)
	q.until(`$('.proof a') !== null && $('.proof').textContent.includes('31 people')`)
	q.shot("queue-paused")
	q.until(`$('#polite').textContent.includes('paused')`)
}

// queuesAgain leaves the queue, and joins it again at the end of the line.
func (q *browserQueue) queuesAgain() {
	q.t.Helper()
	q.press("leave")
	q.press("leave-now")
	q.state("none")
	q.press("join")
	q.state("waiting")
	q.until(fmt.Sprintf(`$('.position strong').textContent === '%d'`, browserRivals+1))
	if err := chromedp.Do(q.ctx, chromedp.Reload()); err != nil { // the place is kept
		q.t.Fatal(err)
	}
	q.until(fmt.Sprintf(`$('.position strong').textContent === '%d'`, browserRivals+1))
}

// comesNearer watches the position improve: one rival is admitted, and all others leave.
func (q *browserQueue) comesNearer() {
	q.t.Helper()
	q.until(fmt.Sprintf(`$('.position strong').textContent === '%d'`, browserRivals))
	q.until(`!$('#queue .notice.warn')`)
	q.shot("queue-line")
	first := ""
	for _, ticket := range q.rivals {
		if a := q.s.must("GET", "/v1/queue/"+ticket, "", nil, http.StatusOK); a["state"] == "admitted" {
			first = ticket
			continue
		}
		q.leave(ticket)
	}
	q.rivals = []string{first}
	q.until(`$('.position strong').textContent === '1' && $('.milestone').textContent === 'You are next.'`)
	q.until(`$('.queue-bar').value > 0.9`)
	q.shot("queue-next")
}

func (q *browserQueue) isAdmitted() {
	q.t.Helper()
	q.leave(q.rivals[0])
	q.state("admitted")
	q.until(`$('#basket').checkVisibility() && $('#queue .countdown').textContent.includes('left to shop')`)
	q.until(`/^(10:00|9:\d\d)$/.test($('#queue .timer').textContent)`)
	if got := q.place(); got["session_started"] != true {
		q.t.Errorf("an admitted buyer who sees the shop must have started a session, but the server says %v", got)
	}
	q.shot("queue-admitted")
}

func (q *browserQueue) buys() {
	q.t.Helper()
	q.clickSeat(q.seat("A", 2))
	q.press("hold")
	q.phase("held")
	q.shot("queue-held")
	q.press("book")
	q.phase("booked")
	q.state("left")
	if got := q.text("#queue"); !strings.Contains(got, "You have your tickets") {
		q.t.Errorf("after the booking the page must say that the buyer has the tickets, but says %q", got)
	}
	q.shot("queue-booked")
	room, err := q.s.engine.Room(q.ctx, q.s.event)
	if err != nil || room.InShop+room.Admitted+room.Waiting != 0 {
		q.t.Errorf("after the booking the waiting room must be empty, but is %+v (error: %v)", room, err)
	}
	if e, err := q.s.engine.Event(q.ctx, q.s.event); err != nil || e.Seats.Booked != 1 {
		q.t.Errorf("the event must have 1 booked seat, but is %+v (error: %v)", e, err)
	}
}

// TestBrowserRedirect: an admitted buyer is redirected to the shop's return URL, with the
// admission in the address. The shop is a page of the same host here.
func TestBrowserRedirect(t *testing.T) {
	path := findBrowser(t)
	p := openPage(t, path, openField(t))
	p.until(`$('#curtain').hidden`)
	shop := evaluate[string](p, `location.origin + '/v1/events'`)
	a := p.s.must("POST", "/v1/events", "application/json", fmt.Appendf(nil, `{"venue_id":"field","event_date":"2030-03-02","chart_id":"field",`+
		`"waiting_room":{"max_active":1,"new_per_minute":6000,"return_urls":[%q]}}`, shop), http.StatusCreated)
	p.s.event = a["event_id"].(string)
	p.goTo("?event=" + p.s.event + "&return_url=" + url.QueryEscape(shop+"?limit=2"))
	p.until(fmt.Sprintf(`$('#event-name').textContent === %q && $('[data-key=join]')`, p.s.event))
	p.press("join")
	p.awaitAddress(`location.pathname === '/v1/events' && new URLSearchParams(location.search).get('limit') === '2'`)
	token := evaluate[string](p, `new URLSearchParams(location.search).get('usher_token')`)
	v := p.s.must("POST", "/v1/admissions", "application/json", fmt.Appendf(nil, `{"event_id":%q,"admission_token":%q,"start":true}`, p.s.event, token), http.StatusOK)
	if ticket := evaluate[string](p, `new URLSearchParams(location.search).get('usher_ticket')`); v["ticket"] != ticket || v["session_started"] != true {
		t.Errorf("the shop got ticket %q, but its token is for %v", ticket, v)
	}
}
