//go:build slow && !race

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
)

// TestBrowserHeat: the page shows where others look and lose claims, and how many look at
// the seat under the pointer. USHER_SHOTS names a directory for pictures of it.
func TestBrowserHeat(t *testing.T) {
	path := findBrowser(t)
	p := openPage(t, path, openStadium(t, engine.Config{}))
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
	seat := p.seat("north-14", 3)
	others := p.viewersLookAt(9, p.id(seat))
	for i := range 30 {
		p.rivalLoses(p.id(seat+2), i)
	}
	p.clickOn("#heat")
	p.until(`$('#heat').ariaPressed === 'true' && $('.viewers').textContent.includes('9 looking')`)
	p.until(fmt.Sprintf(`seatMap.heat.classes[%d] === 2 && seatMap.heat.classes[%d] === 3`, seat, seat+2))
	p.shot("heat-house")

	at := p.point(seat)
	p.moveTo(at)
	p.until(`$('.tip .contested')?.textContent === '10 people are looking at this seat, chance 10 %'`)
	p.drawnAs(seat, `seatMap.look.theme.heat[1]`)
	p.shot("heat-seats")
	for _, c := range others[:8] {
		_ = c.Close()
	}
	p.until(`/^2 people are looking at this seat, chance \d+ %$/.test($('.tip .contested')?.textContent)`)
	p.until(fmt.Sprintf(`seatMap.heat.classes[%d] === 1`, seat))

	p.clickOn("#heat") // off: the seats have their old colours
	p.until(`$('#heat').ariaPressed === 'false'`)
	p.drawnAs(seat, `seatMap.look.categories[seatMap.chart.category[`+fmt.Sprint(seat)+`]]`)
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.console {
		t.Errorf("console: %s %s (%s:%d)", m.Type, m.Text, m.URL, m.Line)
	}
}

// viewersLookAt lets n others look at a seat, by websockets to the other server.
func (p *browserPage) viewersLookAt(n int, seat string) (all []*websocket.Conn) {
	p.t.Helper()
	for range n {
		ws, _, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(p.s.url, "http")+"/v1/live", nil)
		if err != nil {
			p.t.Fatal(err)
		}
		p.t.Cleanup(func() { _ = ws.Close() })
		if err := ws.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, `{"id":1,"focus":{"event_id":%q,"seat_ids":[%q]}}`, p.s.event, seat)); err != nil {
			p.t.Fatal(err)
		}
		if _, answer, err := ws.ReadMessage(); err != nil || string(answer) != `{"id":1,"ok":true}` {
			p.t.Fatalf("focus: %s %v", answer, err)
		}
		all = append(all, ws)
	}
	return all
}

// rivalLoses claims a seat for another buyer. Only the first claim of a seat succeeds.
func (p *browserPage) rivalLoses(seat string, i int) {
	want := 409
	if i == 0 {
		want = 201
	}
	p.s.must("POST", "/v1/reservations", "application/json", reservationBody(p.s.event, "rival", seat), want)
}

func (p *browserPage) moveTo(at [2]float64) {
	p.t.Helper()
	if err := chromedp.Do(p.ctx, chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, at[0], at[1])); err != nil {
		p.t.Fatal(err)
	}
}

// drawnAs checks the colour of a seat.
func (p *browserPage) drawnAs(i int, colour string) {
	p.t.Helper()
	p.until(colourAt(i) + ` === ` + colour)
}
