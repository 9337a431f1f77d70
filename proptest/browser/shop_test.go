//go:build slow && !race

package browser

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/web"
)

// shopPage is a page of a shop's own. %s is Usher's address.
const shopPage = `<!doctype html><meta charset="utf-8"><title>Shop</title><h1>Tickets</h1><button>Buy the best seat</button><p id="said"></p>
<script type="module">
import { Usher } from '%[1]s/usher.js';
const usher = new Usher({ base: '%[1]s', token: async () => (await fetch('/token')).text() });
const event_id = 'metalist:2030-05-01:19:30';
const say = (text) => { document.getElementById('said').textContent = text; };
usher.live().watchEvent(event_id, { onSnapshot: ({ map }) => say(map.counts().available + ' seats are free') });
document.querySelector('button').onclick = async () => {
  const hold = await usher.reserve({ event_id, best: { quantity: 1 } });
  usher.live().watchHold(hold.hold_id, async ({ status }) => {
    if (status !== 'held') return;
    const booking = await usher.book({ hold_id: hold.hold_id, payment: { method: 'sandbox' } });
    say(booking.holder_id + ' has ' + booking.seat_ids);
  }, (error) => say(error.message));
};
</script>`

// TestShopOfAnotherOrigin: a shop's own page sells a seat, and so does Usher's page for a buyer whom the shop has sent. Both
// reach Usher over HTTPS, and send tokens that the shop has signed.
func TestShopOfAnotherOrigin(t *testing.T) {
	path := findBrowser(t)
	s := openStadium(t, engine.Config{})
	key, err := s.engine.Access().Create(t.Context(), access.NewKey{Name: "web-shop", Role: access.Shop, Venues: []string{"metalist"}})
	if err != nil {
		t.Fatal(err)
	}
	token := func(holder string, lasts time.Duration) string { return buyerToken(t, key, "metalist", holder, lasts) }

	pair := httptest.NewTLSServer(http.NotFoundHandler()) // has a certificate for 127.0.0.1
	pair.Close()
	l := listen(t)
	usher := "https://" + l.Addr().String()
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/token" {
			_, _ = io.WriteString(w, token("ada", time.Hour))
			return
		}
		w.Header().Set("Content-Type", "text/html")
		_, _ = fmt.Fprintf(w, shopPage, usher)
	}))
	t.Cleanup(shop.Close)
	serve(t, transport.Config{
		Engine: transport.View(s.engine), Page: web.Handler(), AllowedOrigins: []string{shop.URL}, TLS: &tls.Config{Certificates: pair.TLS.Certificates},
	}, l)

	sum := sha256.Sum256(pair.Certificate().RawSubjectPublicKeyInfo)
	p := newPage(t, path, s, chromedp.Flag("ignore-certificate-errors-spki-list", base64.StdEncoding.EncodeToString(sum[:])))
	p.url = shop.URL
	p.navigate("/")
	p.until(`$('#said').textContent === '39616 seats are free'`)
	evaluate[bool](p, `$('button').click() ?? true`)
	p.until(`$('#said').textContent.startsWith('ada has ')`)
	p.shot("shop")

	// Usher's own page sells nothing to those whom no shop has sent.
	p.url = usher
	p.navigate("/")
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
	if got := p.text("#basket"); !strings.Contains(got, "Sign in to buy tickets") || strings.Contains(got, "Best available") {
		t.Errorf("without a token the basket says %q", got)
	}
	p.shot("shop-guest")
	p.navigate("/?event=" + s.event + "#token=" + token("bob", time.Hour))
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
	if got := evaluate[string](p, `location.hash`); got != "" {
		t.Errorf("the address still has %q", got)
	}
	for row, what := range []string{"book", "hold"} {
		p.clickSeat(p.seat("north-14", row))
		p.press("hold")
		p.phase("held")
		if what == "book" {
			p.press("book")
			p.phase("booked")
			if got := p.text("#basket"); strings.Contains(got, "Cancel") {
				t.Errorf("a buyer is offered what the server refuses: %q", got)
			}
			p.press("more")
			p.phase("choosing")
		}
	}
	if _, err := s.engine.Access().Revoke(t.Context(), key.KeyID); err != nil { // ends the token, however long the buyer has taken
		t.Fatal(err)
	}
	p.until(`$('.notice')?.textContent.includes('Your seats stay yours')`)
	if got := evaluate[int](p, `$$('#basket .actions button').length`); got != 0 {
		t.Errorf("%d buttons are left that the server would refuse", got)
	}
	p.shot("shop-ended")
}
