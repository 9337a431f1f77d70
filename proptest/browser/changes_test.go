//go:build slow

package browser

import (
	"net/http"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestBrowserFollowsAnEventsLife: a buyer takes a whole table, keeps it and its price through a declined card, new prices and a new
// date, and hears that the event is cancelled.
func TestBrowserFollowsAnEventsLife(t *testing.T) {
	browser := findBrowser(t)
	s := openStadium(t, engine.Config{Groups: 1})
	send := func(method, path, body string, status int) {
		t.Helper()
		s.must(method, path, "application/json", []byte(body), status)
	}
	s.must("PUT", "/v1/charts/club", "text/csv", []byte("seat_id,section,row,number,category,whole table\n"+
		"T1,Floor,T,1,Table,yes\nT2,Floor,T,2,Table,yes\nT3,Floor,T,3,Table,yes\nA1,Floor,A,1,Chair,\nA2,Floor,A,2,Chair,\n"), http.StatusCreated)
	send("POST", "/v1/events", `{"venue_id":"club","event_date":"2030-05-01","show_time":"20:00","chart_id":"club","name":"Cabaret","keep_after_decline":true,
		"prices":{"Table":{"amount":4000,"currency":"EUR"},"Chair":{"amount":2000,"currency":"EUR"}},"fees":{"service":{"per":"booking","percent":5}}}`, http.StatusCreated)
	const event = "/v1/events/club:2030-05-01:20:00"
	p := newPage(t, browser, s)
	p.navigate("/?event=club:2030-05-01:20:00")
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
	says := func(selector string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if text := p.text(selector); !strings.Contains(text, part) {
				t.Errorf("%s says %q, without %q", selector, text, part)
			}
		}
	}

	p.clickSeat(p.seat("Floor", 0) + 1)
	says("#basket", "Your choice: 3 seats", "40.00", "service", "126.00")
	p.press("hold")
	p.phase("held")
	evaluate[bool](p, `($('#payment').value = 'decline') && $('#payment').dispatchEvent(new Event('change'))`)
	p.press("book")
	p.until(`$('#basket .notice').textContent.includes('still held')`)
	p.phase("held")

	send("PATCH", event, `{"event_date":"2030-06-01","prices":{"Table":{"amount":9900}}}`, http.StatusOK)
	p.until(`$('#event-when').textContent.includes('moved from')`)
	p.until(`$('#basket .notice').textContent.includes('Prices have changed')`)
	says("#basket", "40.00", "service", "126.00")
	says(`[data-key="book"]`, "126.00")
	says("#legend", "99.00")
	p.shot("postponed")

	send("POST", event+"/cancel", `{"reason":"The singer is ill"}`, http.StatusAccepted)
	p.until(`$('#basket-title').textContent === 'This event is cancelled'`)
	says("#basket", "The singer is ill.")
	says("#event-when", "cancelled")
	p.shot("cancelled")
}
