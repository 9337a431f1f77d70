//go:build slow && !race

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/web"
)

// shopScript runs before the elements are defined. It records their events as they bubble, and what they leave running.
const shopScript = `
window.heard = [];
for (const name of ['event', 'select', 'hold', 'release', 'expire', 'admit', 'book', 'error']) {
	document.addEventListener('usher-' + name, (e) => heard.push({ name, detail: e.detail }));
}
window.details = (name) => heard.filter((h) => h.name === name).map((h) => h.detail);
window.sockets = [];
window.WebSocket = class extends WebSocket { constructor(...a) { super(...a); sockets.push(this); } };
window.openSockets = () => sockets.filter((s) => s.readyState <= WebSocket.OPEN).length;
window.intervals = new Set();
const [start, stop] = [setInterval, clearInterval];
window.setInterval = (...a) => { const id = start(...a); intervals.add(id); return id; };
window.clearInterval = (id) => { intervals.delete(id); stop(id); };
window.put = (event, ...kinds) => kinds.forEach((kind) => {
	const element = document.createElement('usher-' + kind);
	element.setAttribute('server', server + '/');
	element.setAttribute('event', event);
	document.querySelector('main').append(element);
});`

const smallHall = `{"categories":[{"name":"Stalls"},{"name":"Pit"}],"areas":[{"area_id":"pit","name":"Pit","category":"Pit","capacity":50}],
	"sections":[{"name":"Stalls","rows":[{"name":"A","seats":[{"seat_id":"A-1","number":"1","category":"Stalls"},
	{"seat_id":"A-2","number":"2","category":"Stalls"},{"seat_id":"A-3","number":"3","category":"Stalls"},{"seat_id":"A-4","number":"4","category":"Stalls"}]}]}]}`

// ownPage is a shop's page at another origin, with a policy that allows nothing inline. Tests put elements into it.
type ownPage struct {
	*browserPage
	events int // made so far
}

func openOwnPage(t *testing.T, cfg engine.Config) *ownPage {
	t.Helper()
	path := findBrowser(t)
	s := openStadium(t, cfg)
	s.must("PUT", "/v1/charts/hall", "application/json", []byte(smallHall), http.StatusCreated)
	usher := httptest.NewUnstartedServer(nil)
	address := "http://" + usher.Listener.Addr().String()
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/shop.js" {
			w.Header().Set("Content-Type", "text/javascript")
			_, _ = fmt.Fprintf(w, "window.server = %q; %s", address, shopScript)
			return
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", fmt.Sprintf("default-src 'self'; script-src 'self' %[1]s; connect-src %[1]s ws://%s; require-trusted-types-for 'script'", address, usher.Listener.Addr()))
		_, _ = io.WriteString(w, `<!doctype html><html lang="en"><title>Shop</title><script src="/shop.js"></script><script type="module" src="`+address+`/elements.js"></script><main></main>`)
	}))
	t.Cleanup(shop.Close)
	srv, err := transport.New(transport.Config{Engine: transport.View(s.engine), Page: web.Handler(), AllowedOrigins: []string{shop.URL}})
	if err != nil {
		t.Fatal(err)
	}
	usher.Config.Handler = srv.Handler()
	usher.Start()
	t.Cleanup(func() { srv.Close(); usher.Close() })
	p := newPage(t, path, s)
	p.url = shop.URL
	return &ownPage{browserPage: p}
}

// newEvent puts the small hall on sale, with these further fields, and returns the event's id.
func (p *ownPage) newEvent(fields string) string {
	p.t.Helper()
	p.events++
	body := fmt.Appendf(nil, `{"venue_id":"hall","event_date":"2030-06-%02d","chart_id":"hall","prices":{"Stalls":{"amount":4000,"currency":"EUR"},"Pit":{"amount":2000,"currency":"EUR"}}%s}`, p.events, fields)
	return p.s.must("POST", "/v1/events", "application/json", body, http.StatusCreated)["event_id"].(string)
}

// show reloads the page, with these elements.
func (p *ownPage) show(event string, kinds ...string) {
	p.t.Helper()
	p.navigate("/")
	p.run(fmt.Sprintf(`put(%q, '%s')`, event, strings.Join(kinds, "', '")))
}

func (p *ownPage) run(script string) {
	p.t.Helper()
	evaluate[bool](p.browserPage, `(() => { `+script+`; return true })()`)
}

func (p *ownPage) ready() {
	p.t.Helper()
	p.until(`$('usher-seat-map').dataset.state === 'ready' && $('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
}

// pick chooses an option of one of the basket's lists.
func (p *ownPage) pick(key, value string) {
	p.t.Helper()
	p.run(fmt.Sprintf(`const list = $('[data-key=%s]'); list.value = %q; list.dispatchEvent(new Event('change'))`, key, value))
}

// want compares the JSON of an expression.
func (p *ownPage) want(expression, json string) {
	p.t.Helper()
	if got := evaluate[string](p.browserPage, `JSON.stringify(`+expression+`) ?? 'undefined'`); got != json {
		p.t.Errorf("%s is %s, want %s", expression, got, json)
	}
}

// buyerToken signs a token for a buyer at one venue, as a shop's server does.
func buyerToken(t *testing.T, key access.Created, venue, holder string, lasts time.Duration) string {
	j := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": holder, "exp": time.Now().Add(lasts).Unix(), "venues": []string{venue}})
	j.Header["kid"] = key.KeyID
	text, err := j.SignedString([]byte(key.SigningKey))
	if err != nil {
		t.Error(err)
	}
	return text
}
