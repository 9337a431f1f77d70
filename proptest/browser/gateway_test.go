//go:build slow && !race

package browser

import (
	"context"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/gateway"
	"github.com/usherhq/usher/transport/web"
)

const (
	lobbySize = 20_000
	farBack   = 1500 // people ahead; the page connects at 1,000
)

// recordSockets lists the tab's websockets in window.sockets, and counts them across reloads.
const recordSockets = `window.sockets = [];
	window.WebSocket = class extends WebSocket {
		constructor(url, offered) {
			super(url, offered);
			sockets.push(Object.assign(this, { offered }));
			sessionStorage.sockets = Number(sessionStorage.sockets ?? 0) + 1;
		}
	};`

// TestBrowserBehindGateways buys a seat on a phone, through nginx and two gateways, from a node that has keys. The buyer has no
// websocket until the turn is near, and then loses the gateway that holds it. USHER_SHOTS names a directory for pictures.
func TestBrowserBehindGateways(t *testing.T) {
	for near := true; near; { // the draw cannot be rigged, so a buyer who is lucky starts over
		near = false
		t.Run("sale", func(t *testing.T) {
			c := openCrowdedSale(t)
			c.entersTheLobby()
			if near = c.draw() < farBack; near {
				return
			}
			c.readsThePlaceOnce()
			c.followsTheCache()
			c.connectsWhenNear()
			c.outlivesTheGateway()
			c.buysASeat()
		})
	}
}

type crowdedSale struct {
	browserQueue
	clock    *enginetest.Clock
	nginx    *nginx
	gateways [2]*runningGateway
	ticket   string   // the buyer's
	ahead    []string // the tickets that were drawn before it, and have not left
}

func openCrowdedSale(t *testing.T) *crowdedSale {
	c := &crowdedSale{clock: enginetest.NewRunningClock()}
	s := openFieldWith(t, engine.Config{Clock: c.clock})
	s.event = s.must("POST", "/v1/events", "application/json", fmt.Appendf(nil, `{"venue_id":"field","event_date":"2030-03-01","chart_id":"field",`+
		`"onsale_at":%q,"prices":{"stand":{"amount":4000,"currency":"EUR"},"pit":{"amount":2500,"currency":"EUR"}},`+
		`"waiting_room":{"max_active":1,"new_per_minute":600,"first_use_seconds":40}}`,
		c.clock.Wall().Add(9*time.Minute).Format(time.RFC3339Nano)), http.StatusCreated)["event_id"].(string)
	joins := make([]engine.JoinRequest, lobbySize-1)
	for i := range joins {
		joins[i].HolderID = fmt.Sprint("rival-", i)
	}
	joined, err := s.engine.JoinMany(t.Context(), s.event, joins)
	check(t, err)
	for _, j := range joined {
		c.rivals = append(c.rivals, j.Ticket)
	}

	shop, err := s.engine.Access().Create(t.Context(), access.NewKey{Name: "shop", Role: access.Shop, Venues: []string{"field"}})
	check(t, err)
	key, err := s.engine.Access().Create(t.Context(), access.NewKey{Name: "gateways", Role: access.Gateway})
	check(t, err)
	c.gateways = [2]*runningGateway{startGateway(t, s.url, key.Secret), startGateway(t, s.url, key.Secret)}
	c.nginx = startNginx(t, [2]string{c.gateways[0].Addr().String(), c.gateways[1].Addr().String()})

	c.browserPage = newPage(t, findBrowser(t), s, chromedp.Flag("ignore-certificate-errors-spki-list", c.nginx.spki))
	c.url = c.nginx.url
	_, err = chromedp.Call(c.ctx, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: 390, Height: 844, DeviceScaleFactor: 1, Mobile: true})
	check(t, err)
	_, err = chromedp.Call(c.ctx, cdppage.AddScriptToEvaluateOnNewDocument, cdppage.AddScriptToEvaluateOnNewDocumentParams{Source: recordSockets})
	check(t, err)
	c.navigate("/?event=" + s.event + "#token=" + buyerToken(t, shop, "field", "ada", time.Hour))
	return c
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (c *crowdedSale) entersTheLobby() {
	c.until(`$('#curtain').hidden`)
	c.press("join")
	c.state("lobby")
	c.until(fmt.Sprintf(`$('.queue-facts strong').textContent.replace(',', '') === '%d'`, lobbySize))
	c.ticket = evaluate[string](c.browserPage, fmt.Sprintf(`JSON.parse(localStorage.getItem('usher.queue.event/%s')).ticket`, c.s.event))
	c.shot("gateway-1-lobby")
}

// draw opens the sale, and returns how many people are ahead of the buyer.
func (c *crowdedSale) draw() int {
	c.clock.Advance(9 * time.Minute)
	process.Eventually(c.t, func() error { return process.Unless(c.placeOf(c.ticket).Phase == "line", "the draw has not ended") })
	own := c.placeOf(c.ticket).ProgressTicket().Drawn
	for _, ticket := range c.rivals {
		if p := c.placeOf(ticket); p.State == engine.QueueWaiting && p.ProgressTicket().Drawn < own {
			c.ahead = append(c.ahead, ticket)
		}
	}
	return len(c.ahead)
}

func (c *crowdedSale) readsThePlaceOnce() {
	c.showsItsPosition()
	reads := slices.DeleteFunc(c.nginx.fromBrowser(), func(r logged) bool { return r.path != "/v1/queue/"+c.ticket })
	if len(reads) == 0 || len(reads) > 2 { // a second time if the first came during the draw
		c.t.Errorf("the page has read its place %d times", len(reads))
	}
	check(c.t, chromedp.Do(c.ctx, chromedp.Reload()))
	c.showsItsPosition()
	c.until(`$('#curtain').hidden && $('.proof a') && $('usher-seat-map').dataset.live === 'polling'`)
	c.shot("gateway-2-far")
}

func (c *crowdedSale) followsTheCache() {
	progress := "/v1/events/" + c.s.event + "/room/progress"
	before := len(c.nginx.fromBrowser())
	c.leaveUntil(farBack - 300)
	process.Eventually(c.t, func() error {
		// The rest of the crowd keeps the cache warm.
		c.nginx.get(progress)
		hit := slices.ContainsFunc(c.nginx.fromBrowser()[before:], func(r logged) bool { return r.path == progress && r.cache == "HIT" })
		return process.Unless(hit, "nginx has served none of the page's polls from its cache")
	})
	c.showsItsPosition()
	for _, r := range c.nginx.fromBrowser()[before:] {
		if !strings.HasPrefix(r.path, "/v1/") || strings.HasSuffix(r.path, "/draw") {
			continue // the last requests of the reload
		}
		if r.method != http.MethodGet || r.credentials != "" || !strings.HasPrefix(r.path, "/v1/events/") {
			c.t.Errorf("far back, the page must only read public data without credentials, but sent %+v", r)
		}
	}
	if n := evaluate[int](c.browserPage, `Number(sessionStorage.sockets ?? 0)`); n != 0 {
		c.t.Errorf("the page has opened %d websockets before its turn was near", n)
	}
}

func (c *crowdedSale) connectsWhenNear() {
	c.leaveUntil(20)
	c.until(`$('usher-seat-map').dataset.live === 'live' && $('.milestone')`)
	c.showsItsPosition()
	if got := evaluate[string](c.browserPage, `sockets[0].offered.at(-1)`); got != "usher.ticket."+c.ticket {
		c.t.Errorf("the page must offer its ticket as a subprotocol, but offers %q", got)
	}
	c.shot("gateway-3-near")
	complainsOfNothing(c.t, c.browserPage)
}

func (c *crowdedSale) outlivesTheGateway() {
	i := slices.IndexFunc(c.gateways[:], func(g *runningGateway) bool { return g.websockets(c.t) > 0 })
	if i < 0 {
		c.t.Fatal("no gateway has the page's websocket")
	}
	c.gateways[i].kill()
	c.leaveUntil(10)
	c.until(`sockets.length > 1 && $('usher-seat-map').dataset.live === 'live'`)
	c.showsItsPosition()
}

func (c *crowdedSale) buysASeat() {
	_, err := c.s.engine.SetRoom(c.ctx, c.s.event, engine.RoomChange{MaxActive: new(20)})
	check(c.t, err)
	c.state("admitted")
	c.shot("gateway-4-admitted")
	seat := c.seat("A", 2)
	c.clickSeat(seat)
	c.press("hold")
	c.phase("held")
	c.until(`$('#queue .countdown').textContent.includes('left to shop')`)
	c.sheet("open")
	c.shot("gateway-5-held")
	c.press("book")
	c.phase("booked")
	c.state("left")
	c.until(`$('svg.qr')`)
	c.shot("gateway-6-ticket")
	bookings, err := c.s.engine.Bookings(c.ctx, engine.BookingQuery{HolderID: "ada"})
	check(c.t, err)
	if shown := c.text(".ticket small"); len(bookings.Items) != 1 || len(bookings.Items[0].Tickets) != 1 || bookings.Items[0].Tickets[0].TicketID != shown {
		c.t.Errorf("the page shows ticket %q, and the node has %+v", shown, bookings.Items)
	}
	c.awaitServerStatus(seat, "booked")
	c.matches(0)
	for _, r := range c.nginx.fromBrowser() {
		if r.cache != "" && strings.HasPrefix(r.path, "/v1/") && !strings.HasPrefix(r.path, "/v1/events/") && !strings.HasPrefix(r.path, "/v1/charts/") {
			c.t.Errorf("a personal request went through the cache: %+v", r)
		}
	}
}

func (c *crowdedSale) placeOf(ticket string) engine.Place {
	p, err := c.s.engine.QueuePlace(c.ctx, ticket)
	check(c.t, err)
	return p
}

// showsItsPosition waits until the page is within 1 % of the node's position.
func (c *crowdedSale) showsItsPosition() {
	c.t.Helper()
	c.state("waiting")
	process.Eventually(c.t, func() error {
		got := evaluate[float64](c.browserPage, `Number($('.position strong').textContent.replace(',', ''))`)
		want := float64(*c.placeOf(c.ticket).Position)
		return process.Unless(math.Abs(got-want) <= want/100, "the page shows position %v, and the node has %v", got, want)
	})
}

// leaveUntil has all but n of the people ahead leave the queue.
func (c *crowdedSale) leaveUntil(n int) {
	var wg sync.WaitGroup
	for tickets := range slices.Chunk(c.ahead[n:], 50) {
		wg.Go(func() {
			for _, ticket := range tickets {
				if err := c.s.engine.LeaveQueue(c.ctx, ticket); err != nil {
					c.t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	c.ahead = c.ahead[:n]
}

// runningGateway is a gateway in this process, and its listener.
type runningGateway struct {
	net.Listener
	metrics *prometheus.Registry
	stop    context.CancelFunc
	conns   sync.Map // the keys are all that it has accepted
}

func startGateway(t *testing.T, upstream, key string) *runningGateway {
	ctx, stop := context.WithCancel(context.Background())
	g := &runningGateway{Listener: listen(t), metrics: prometheus.NewRegistry(), stop: stop}
	srv, err := gateway.New(gateway.Config{Upstreams: []string{upstream}, Key: key, Server: transport.Config{
		Page: web.Handler(), TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}, Registerer: g.metrics, Gatherer: g.metrics,
	}})
	check(t, err)
	admin, done := listen(t), make(chan error, 1)
	go func() { done <- srv.Serve(ctx, g, admin) }()
	t.Cleanup(func() { stop(); check(t, <-done) })
	process.Eventually(t, func() error {
		res, err := process.API{Base: "http://" + admin.Addr().String()}.Do(process.Get("/readyz"))
		return process.Unless(res.Status == http.StatusOK, "the gateway is not ready: %d %v", res.Status, err)
	})
	return g
}

func (g *runningGateway) Accept() (net.Conn, error) {
	c, err := g.Listener.Accept()
	if err == nil {
		g.conns.Store(c, nil)
	}
	return c, err
}

// kill cuts the connections before it stops the gateway, so that clients get no close frame.
func (g *runningGateway) kill() {
	for c := range g.conns.Range {
		_ = c.(*net.TCPConn).CloseWrite()
	}
	g.stop()
}

func (g *runningGateway) websockets(t *testing.T) float64 {
	families, err := g.metrics.Gather()
	check(t, err)
	for _, f := range families {
		if f.GetName() == "usher_live_connections" {
			return f.GetMetric()[0].GetGauge().GetValue()
		}
	}
	return 0
}
