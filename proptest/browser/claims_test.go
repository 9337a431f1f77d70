//go:build slow && !race

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

// openField adds an earlier event with a standing area to the stadium. If a claim of this event
// wants seats that are taken, it gets others of the same kind.
func openField(t *testing.T) *stadium { return openFieldWith(t, engine.Config{}) }

func openFieldWith(t *testing.T, cfg engine.Config) *stadium {
	s := openStadium(t, cfg)
	var rows []string
	for r := range 6 {
		var seats []string
		for k := range 20 {
			seats = append(seats, fmt.Sprintf(`{"seat_id":"A-%d-%d","number":"%d","category":"stand","x":%d,"y":%d}`, r+1, k+1, k+1, 10*k, 12*r))
		}
		rows = append(rows, fmt.Sprintf(`{"name":"%d","seats":[%s]}`, r+1, strings.Join(seats, ",")))
	}
	s.must("PUT", "/v1/charts/field", "application/json", []byte(`{"name":"Field","categories":[{"name":"stand"},{"name":"pit"}],`+
		`"sections":[{"name":"A","rows":[`+strings.Join(rows, ",")+`]}],"focal_points":[{"x":95,"y":-120}],`+
		`"areas":[{"area_id":"pit","name":"Pit","capacity":5,"category":"pit","x":95,"y":-60}]}`), 201)
	a := s.must("POST", "/v1/events", "application/json", []byte(`{"venue_id":"field","event_date":"2030-04-01","chart_id":"field","strategy":"skip_locked",`+
		`"prices":{"stand":{"amount":4000,"currency":"EUR"},"pit":{"amount":2500,"currency":"EUR"}}}`), 201)
	s.event = a["event_id"].(string)
	return s
}

// TestBrowserClaims claims places in a standing area, the best seats, and a taken seat that is
// replaced by another, all on the page. USHER_SHOTS names a directory for pictures.
func TestBrowserClaims(t *testing.T) {
	path := findBrowser(t)
	p := openPage(t, path, openField(t))
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)

	p.until(`$('.areas small').textContent === '5 left' && $('#curtain').hidden`)
	p.clickOn("[data-key=list]")
	p.s.must("POST", "/v1/reservations", "application/json", fmt.Appendf(nil, `{"event_id":%q,"holder_id":"rival","areas":[{"area_id":"pit","quantity":2}]}`, p.s.event), 201)
	p.until(`$('.areas small').textContent === '3 left'`)
	for range 3 {
		p.clickOn(`.areas [aria-label^="One place more"]`)
	}
	p.until(`$('.areas output').textContent === '3' && $('.areas [aria-label^="One place more"]').disabled`)
	p.shot("claims-area")
	p.press("hold")
	p.phase("held")
	p.until(`$('#basket-title').textContent === 'Held for you: 3 places' && $('.total strong').textContent.includes('75')`)
	p.until(`$('.areas small').textContent === 'sold out'`)
	p.press("book")
	p.phase("booked")
	p.until(`$('.confirmation').textContent.includes('3 places')`)
	p.press("more")

	p.holdBest() // two, side by side
	best := evaluate[[]int](p, `[...$$('[data-key^=show-]')].map((b) => Number(b.dataset.key.slice(5)))`)
	if len(best) != 2 || best[1] != best[0]+1 {
		t.Errorf("the best two seats must be neighbours, but are %v", best)
	}
	p.press("release")
	p.phase("choosing")

	wanted := p.seat("A", 2)
	p.before(func() { p.rivalTakes(p.id(wanted)) }) // while the claim is on its way
	p.clickSeat(wanted)
	p.press("hold")
	p.phase("held")
	p.until(`/^You got A, row \d+: \d+ instead of A, row 3: 1\.$/.test($('.instead')?.textContent)`)
	p.shot("claims-instead")

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.console {
		t.Errorf("console: %s %s (%s:%d)", m.Type, m.Text, m.URL, m.Line)
	}
}
