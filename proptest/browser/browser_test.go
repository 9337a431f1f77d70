//go:build slow

package browser

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/web"
)

const (
	stadiumSeats = 39_616
	pageFresh    = 2 * time.Second // from another buyer's claim until the map shows it
	pageWhole    = 5 * time.Minute // for a whole test, on a busy machine
)

// TestBrowser is a buyer's visit in a real browser, on the page of a real server. Seats are
// chosen on the map with the mouse and in the list with the keyboard, held, lost to
// others, released and bought. After each step the page's map equals the server's.
func TestBrowser(t *testing.T) {
	path := findBrowser(t)
	p := openPage(t, path, openStadium(t, engine.Config{}))
	for _, step := range []struct {
		name string
		do   func(t *testing.T, p *browserPage)
	}{
		{"it shows the whole house", showsTheHouse},
		{"a hold from the map counts down", holdsFromTheMap},
		{"it follows what others do", followsOthers},
		{"a booking is confirmed", booksTheHold},
		{"a hold from the list, by keyboard, is released", releasesFromTheList},
		{"a seat lost to another is shown", losesASeat},
		{"a hold survives a reload", reloadsDuringAHold},
		{"nothing was complained of", complainsOfNothing},
		{"long names stay in their places", keepsLongNamesInPlace},
		{"a small phone shows the countdown beside Book", showsCountdownAndBook},
	} {
		if !t.Run(step.name, func(t *testing.T) { p.t, p.s.t = t, t; step.do(t, p) }) {
			break // the steps build on each other
		}
	}
	p.t, p.s.t = t, t
}

func showsTheHouse(t *testing.T, p *browserPage) {
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
	if n := evaluate[int](p, `seatMap.chart.n`); n != stadiumSeats {
		t.Errorf("the map must show every seat of the stadium, but has %d seats", n)
	}
	if got := p.text(`.count.is-available b`); got != "39,616" {
		t.Errorf("the page must count 39,616 free seats, but shows %q", got)
	}
	if got := p.text("h1"); !strings.Contains(got, "metalist") {
		t.Errorf("the page must show the event of metalist, but its heading is %q", got)
	}
	if ink := p.ink(); ink < 10_000 {
		t.Errorf("the map is almost empty: only %d pixels are drawn", ink)
	}
	p.matches(0)
}

func holdsFromTheMap(t *testing.T, p *browserPage) {
	first := p.seat("north-14", 3)
	p.clickSeat(first)
	p.clickSeat(first + 1)
	p.until(`$$('.chosen li').length === 2`)
	p.press("hold")
	p.phase("held")
	p.until(`/^[0-7]:[0-5]\d$/.test($('.timer')?.textContent)`)
	before := p.text(".timer")
	p.until(fmt.Sprintf(`$('.timer').textContent !== %q`, before))
	for i := range 2 {
		p.awaitServerStatus(first+i, "held")
	}
	p.held = first
}

// The page has three tries, because the whole machine may stall.
func followsOthers(t *testing.T, p *browserPage) {
	for attempt := 1; ; attempt++ {
		var seats []string
		from := p.seat("west-2", attempt)
		for i := range 4 {
			seats = append(seats, p.id(from+i))
		}
		version := p.rivalTakes(seats...)
		since := time.Now()
		p.until(fmt.Sprintf(`seatMap.seats.version >= %d`, version))
		took := time.Since(since)
		p.matches(version)
		if took <= pageFresh {
			t.Logf("shown after %v", took.Round(time.Millisecond))
			return
		}
		if attempt == 3 {
			t.Fatalf("shown only after %v", took)
		}
	}
}

func booksTheHold(t *testing.T, p *browserPage) {
	p.pressSlowly("book", p.extendElsewhere) // the basket is rebuilt meanwhile
	p.phase("booked")
	p.until(`/^\w{5}-\w{5}$/.test($('.reference code').textContent)`)
	for i := range 2 {
		p.awaitServerStatus(p.held+i, "booked")
	}
	p.press("more")
	p.phase("choosing")
	p.matches(0)
}

func releasesFromTheList(t *testing.T, p *browserPage) {
	i := p.seat("west-6", 0)
	evaluate[bool](p, `$('[data-key=list]').focus() ?? true`)
	p.keys(kb.Enter)
	p.until(`focused.id === 'find'`)
	p.keys("west-6", kb.Tab, kb.Enter)
	p.until(`$('.section[open] .row') !== null`)
	p.keys(kb.Tab, kb.Tab) // past the link that shows the section on the map
	p.until(`focused.matches('.row > summary')`)
	p.keys(kb.Enter)
	p.until(`$('.row[open] .seat') !== null`)
	p.keys(kb.Tab, " ")
	p.until(`$$('.chosen li').length === 1`)
	if !evaluate[bool](p, fmt.Sprintf(`seatMap.marks.marked.get(%d) === 'selected' && focused.getAttribute('aria-pressed') === 'true'`, i)) {
		t.Error("the first seat of the list is not the one that is chosen on the map")
	}
	p.keys(kb.Escape)
	p.until(`$('#pane').hidden && focused.dataset.key === 'list'`)
	p.press("hold")
	p.phase("held")
	p.awaitServerStatus(i, "held")
	p.press("release")
	p.phase("choosing")
	p.awaitServerStatus(i, "available")
	p.until(fmt.Sprintf(`seatMap.seats.state[%d] === 0`, i))
}

func losesASeat(t *testing.T, p *browserPage) {
	first := p.seat("north-14", 5)
	p.clickSeat(first)
	p.clickSeat(first + 1)
	p.until(`$$('.chosen li').length === 2`)
	lost := p.id(first + 1)
	p.before(func() { p.rivalTakes(lost) })
	p.press("hold")
	p.until(`$$('.lost li').length === 1`)
	p.phase("choosing")
	if state := evaluate[string](p, fmt.Sprintf(`seatMap.marks.marked.get(%d) ?? ''`, first+1)); state != "lost" {
		t.Errorf("on the map the lost seat is %q", state)
	}
	if got := p.text(".notice.warn"); got == "" {
		t.Error("nothing is said about it")
	}
	if evaluate[int](p, `$$('.offers button').length`) == 0 {
		t.Error("nothing is offered instead")
	}
	p.awaitServerStatus(first, "available") // a claim gets all its seats or none
}

func reloadsDuringAHold(t *testing.T, p *browserPage) {
	p.press("offer-0")
	p.until(`$$('.chosen li').length === 2`)
	p.press("hold")
	p.phase("held")
	hold := evaluate[string](p, heldSeats)
	if err := chromedp.Do(p.ctx, chromedp.Reload()); err != nil {
		t.Fatal(err)
	}
	p.until(`$('usher-seat-map').dataset.live === 'live'`)
	p.phase("held")
	if got := evaluate[string](p, heldSeats); got != hold {
		t.Errorf("after the reload %s are held, before it %s", got, hold)
	}
	p.press("release")
	p.phase("choosing")
	p.matches(0)
}

const heldSeats = `[...seatMap.marks.marked].filter(([, kind]) => kind === 'mine').map(([i]) => i).join(' ')`

// complainsOfNothing checks that the console has no warnings, errors or exceptions. A warning of its own shows that they arrive here.
func complainsOfNothing(t *testing.T, p *browserPage) {
	const own = "this one is heard"
	evaluate[bool](p, `console.warn('`+own+`') ?? true`)
	process.Eventually(t, func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		heard := slices.ContainsFunc(p.console, func(m chromedp.ConsoleMessage) bool { return m.Text == own })
		return process.Unless(heard, "the test receives no console messages")
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.console {
		if m.Text != own {
			t.Errorf("console: %s %s %s (%s:%d)", m.Type, m.Source, m.Text, m.URL, m.Line)
		}
	}
	if got := evaluate[string](p, `window.violations.join('; ')`); got != "" {
		t.Errorf("the page violates its own content security policy: %s", got)
	}
}

// browserPage is the page in a browser of its own. Its server has the same engine as the
// server that other buyers use. An error in a method fails the test.
type browserPage struct {
	t    *testing.T
	s    *stadium
	ctx  context.Context
	url  string
	held int // first of the seats held from the map

	hook atomic.Pointer[func()]

	reading sync.WaitGroup // the console's reader
	mu      sync.Mutex
	console []chromedp.ConsoleMessage // warnings, errors and exceptions
}

// findBrowser returns the browser's path. If there is none, the test fails.
func findBrowser(t *testing.T) string {
	t.Helper()
	for _, name := range []string{os.Getenv("USHER_BROWSER"), "chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); name != "" && err == nil {
			return path
		}
	}
	t.Fatal("no browser found: install chromium, or set USHER_BROWSER")
	return ""
}

func openPage(t *testing.T, path string, s *stadium) *browserPage {
	t.Helper()
	p := newPage(t, path, s)
	p.navigate("/")
	return p
}

// newPage starts a browser that shows nothing yet.
func newPage(t *testing.T, path string, s *stadium, flags ...chromedp.ExecAllocatorOption) *browserPage {
	t.Helper()
	p := &browserPage{t: t, s: s}
	srv, err := transport.New(transport.Config{Engine: hookedEngine{transport.View(s.engine), p}, Page: web.Handler()})
	if err != nil {
		t.Fatal(err)
	}
	site := httptest.NewServer(srv.Handler())
	t.Cleanup(func() { srv.Close(); site.Close() })

	t.Cleanup(p.reading.Wait) // after the browser has ended, as cleanups run in reverse order
	ctx, cancel := context.WithTimeout(context.Background(), pageWhole)
	t.Cleanup(cancel)
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path),
		chromedp.WindowSize(1280, 800), chromedp.DisableGPU, chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true))
	options = append(options, flags...)
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // root cannot run it otherwise
	}
	ctx, end := chromedp.NewExecAllocator(ctx, options...)
	t.Cleanup(end)
	p.ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	p.url = site.URL
	p.listen()
	return p
}

// navigate opens an address of the page's server.
func (p *browserPage) navigate(path string) {
	p.t.Helper()
	if err := chromedp.Do(p.ctx, chromedp.Navigate(p.url+path)); err != nil {
		p.t.Fatal(err)
	}
}

// listen records the browser's warnings and errors, from before the first page on. It also
// gives each page seatMap, its map; $ and $$, which search the shadow roots too; and focused, the element with the focus.
func (p *browserPage) listen() {
	p.t.Helper()
	const script = `window.violations = [];
		addEventListener('securitypolicyviolation', (e) => violations.push(e.violatedDirective + ' ' + e.blockedURI));
		window.$$ = (selector) => [document, ...[...document.querySelectorAll('*')].map((e) => e.shadowRoot)].flatMap((root) => [...root?.querySelectorAll(selector) ?? []]);
		window.$ = (selector) => $$(selector)[0] ?? null;
		Object.defineProperty(window, 'focused', { get: () => document.activeElement.shadowRoot?.activeElement ?? document.activeElement });
		Object.defineProperty(window, 'seatMap', { get: () => $('#map').seatMap });`
	if _, err := chromedp.Call(p.ctx, cdppage.AddScriptToEvaluateOnNewDocument, cdppage.AddScriptToEvaluateOnNewDocumentParams{Source: script}); err != nil {
		p.t.Fatalf("the browser: %v", err)
	}
	messages := chromedp.Console(p.ctx)
	p.reading.Go(func() {
		for m, err := range messages {
			if err != nil {
				return // the browser has ended
			}
			if m.Type != chromedp.ConsoleWarning && m.Type != chromedp.ConsoleError && !m.IsException() {
				continue
			}
			if strings.Contains(m.Text, "was preloaded using link preload but not used within a few seconds") {
				continue // a busy machine causes this. TestBrowserOnAPhone notices a preload that is never used
			}
			p.mu.Lock()
			p.console = append(p.console, m)
			p.mu.Unlock()
		}
	})
}

// hookedEngine calls the function given to before ahead of the page's next claim.
type hookedEngine struct {
	transport.Engine
	page *browserPage
}

func (e hookedEngine) Hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error) {
	if hook := e.page.hook.Swap(nil); hook != nil {
		(*hook)()
	}
	return e.Engine.Hold(ctx, r)
}

func (p *browserPage) before(hook func()) { p.hook.Store(&hook) }

func evaluate[T any](p *browserPage, expression string) T {
	p.t.Helper()
	v, err := chromedp.Run(p.ctx, chromedp.Evaluate[T](expression))
	if err != nil {
		p.t.Fatalf("%s: %v", expression, err)
	}
	return v
}

// until waits until a condition is true. A condition that throws is not true yet.
func (p *browserPage) until(condition string) {
	p.t.Helper()
	expression := fmt.Sprintf(`(() => { try { return Boolean(%s) } catch { return false } })()`, condition)
	if err := process.Poll(func() error { return process.Unless(evaluate[bool](p, expression), "still false: %s", condition) }); err != nil {
		text := evaluate[string](p, `[document.body, ...$$('.frame').reverse()].map((e) => e.innerText.slice(0, 600)).join('\n')`)
		p.t.Fatalf("%v; the page shows:\n%s", err, text)
	}
}

func (p *browserPage) phase(want string) {
	p.t.Helper()
	p.until(fmt.Sprintf(`$('#basket').dataset.phase === %q && $('#basket').ariaBusy === 'false'`, want))
}

func (p *browserPage) text(selector string) string {
	p.t.Helper()
	return evaluate[string](p, fmt.Sprintf(`$(%q)?.textContent.trim() ?? ''`, selector))
}

func (p *browserPage) keys(all ...string) {
	p.t.Helper()
	for _, k := range all {
		if err := chromedp.Do(p.ctx, chromedp.KeyEvent(k)); err != nil {
			p.t.Fatal(err)
		}
	}
}

func (p *browserPage) click(at [2]float64) {
	p.t.Helper()
	if err := chromedp.Do(p.ctx, chromedp.MouseClickXY(at[0], at[1])); err != nil {
		p.t.Fatal(err)
	}
}

// press clicks the button with this data-key.
func (p *browserPage) press(key string) {
	p.t.Helper()
	p.click(p.button(key))
}

// pressSlowly clicks like press, and calls meanwhile between mouse down and mouse up.
func (p *browserPage) pressSlowly(key string, meanwhile func()) {
	p.t.Helper()
	at := p.button(key)
	mouse := func(event input.DispatchMouseEventType) {
		p.t.Helper()
		if err := chromedp.Do(p.ctx, chromedp.MouseEvent(event, at[0], at[1], chromedp.ButtonType(input.MouseButtonLeft), chromedp.ClickCount(1))); err != nil {
			p.t.Fatal(err)
		}
	}
	mouse(chromedp.MousePressed)
	meanwhile()
	mouse(chromedp.MouseReleased)
}

// button returns the position of the button with this data-key, once it is enabled and nothing covers it.
func (p *browserPage) button(key string) [2]float64 {
	p.t.Helper()
	// One script finds and measures it, because the basket can be rebuilt between two.
	p.until(fmt.Sprintf(`((b) => { b.scrollIntoView({ block: 'nearest' });
		const r = b.getBoundingClientRect(); window.buttonAt = [r.x + r.width / 2, r.y + r.height / 2];
		return b.contains(b.getRootNode().elementFromPoint(...buttonAt)) })($('[data-key=%q]:enabled'))`, key))
	return evaluate[[2]float64](p, `buttonAt`)
}

// extendElsewhere extends the page's hold by a request of its own, and waits until the page shows the new time.
func (p *browserPage) extendElsewhere() {
	p.t.Helper()
	var hold struct {
		ID    string `json:"hold_id"`
		Token uint64 `json:"fencing_token"`
	}
	if err := json.Unmarshal([]byte(evaluate[string](p, `Object.entries(localStorage).find(([k]) => k.startsWith('usher.hold.'))[1]`)), &hold); err != nil {
		p.t.Fatal(err)
	}
	p.s.must("POST", "/v1/reservations/"+hold.ID+"/extend", "application/json", fmt.Appendf(nil, `{"fencing_token":%d,"ttl_seconds":3000}`, hold.Token), http.StatusOK)
	p.until(`/^(50:00|49:\d\d)$/.test($('.timer').textContent)`)
}

// seat returns the index of the first seat in a section's n-th row.
func (p *browserPage) seat(section string, n int) int {
	p.t.Helper()
	return evaluate[int](p, fmt.Sprintf(`seatMap.chart.rows[seatMap.chart.sections.find((s) => s.name === %q).rows[%d]].first`, section, n))
}

func (p *browserPage) id(i int) string {
	p.t.Helper()
	return evaluate[string](p, fmt.Sprintf(`seatMap.chart.ids[%d]`, i))
}

// clickSeat clicks a seat on the map, once the map has stopped moving.
func (p *browserPage) clickSeat(i int) {
	p.t.Helper()
	p.until(`Math.abs(seatMap.view.width - seatMap.host.clientWidth) < 1`) // opening the list resizes the map a frame later
	evaluate[bool](p, fmt.Sprintf(`seatMap.showSeat(%d) ?? true`, i))
	p.until(`!seatMap.move && !seatMap.dirty.view`)
	p.click(evaluate[[2]float64](p, fmt.Sprintf(`(() => { const at = seatMap.view.toScreen(seatMap.chart.x[%[1]d], seatMap.chart.y[%[1]d]);
		const box = seatMap.host.getBoundingClientRect(); return [box.x + at.x, box.y + at.y] })()`, i)))
	p.until(fmt.Sprintf(`seatMap.marks.marked.get(%d) === 'selected'`, i))
}

// rivalTakes holds seats for another buyer, and returns the event's version after that.
func (p *browserPage) rivalTakes(seats ...string) uint64 {
	a := p.s.must("POST", "/v1/reservations", "application/json", reservationBody(p.s.event, "rival", seats...), http.StatusCreated)
	return uint64(a["version"].(float64))
}

func (p *browserPage) awaitServerStatus(i int, want string) {
	p.t.Helper()
	id := p.id(i)
	process.Eventually(p.t, func() error {
		got := p.s.seats().Seats[i]
		return process.Unless(got == (process.SeatStatus{SeatID: id, Status: want}), "the server has %+v, want seat %s with status %s", got, id, want)
	})
}

// matches compares the page's map with the server's packed map, which has at least this
// version, once the page has the same version.
func (p *browserPage) matches(version uint64) {
	p.t.Helper()
	get := process.Get(fmt.Sprintf("/v1/events/%s/seats?min_version=%d", p.s.event, version))
	get.Header = map[string]string{"Accept": "application/vnd.usher.seats"}
	res := p.s.api().Must(p.t, http.StatusOK, get, nil)
	p.until(fmt.Sprintf(`seatMap.seats.version >= %s`, res.Header.Get("Usher-Version")))
	packed := evaluate[string](p, `(() => { const s = seatMap.seats.state, out = new Uint8Array(Math.ceil(s.length / 4));
		for (let i = 0; i < s.length; i++) out[i >> 2] |= s[i] << (2 * (i & 3));
		let text = ''; for (const b of out) text += String.fromCharCode(b); return btoa(text) })()`)
	got, err := base64.StdEncoding.DecodeString(packed)
	if err != nil {
		p.t.Fatal(err)
	}
	if string(got) != res.Body {
		p.t.Errorf("the page's map and the server's differ at version %s", res.Header.Get("Usher-Version"))
	}
}

func (p *browserPage) shot(name string) {
	dir := os.Getenv("USHER_SHOTS")
	if dir == "" {
		return
	}
	p.t.Helper()
	png, err := chromedp.Run(p.ctx, chromedp.CaptureScreenshot())
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, name+".png"), png, 0o644)
	}
	if err != nil {
		p.t.Error(err)
	}
}

func (p *browserPage) clickOn(selector string) {
	p.t.Helper()
	p.until(fmt.Sprintf(`$(%q).getBoundingClientRect().width > 0`, selector))
	p.click(evaluate[[2]float64](p, fmt.Sprintf(`(() => { const r = $(%q).getBoundingClientRect(); return [r.x + r.width / 2, r.y + r.height / 2] })()`, selector)))
}

// point returns the position of a seat on the page, once the map has stopped moving.
func (p *browserPage) point(i int) [2]float64 {
	p.t.Helper()
	evaluate[bool](p, fmt.Sprintf(`seatMap.showSeat(%d) ?? true`, i))
	p.until(`!seatMap.move && !seatMap.dirty.view`)
	return evaluate[[2]float64](p, fmt.Sprintf(`(() => { const at = seatMap.view.toScreen(seatMap.chart.x[%[1]d], seatMap.chart.y[%[1]d]);
		const box = seatMap.host.getBoundingClientRect(); return [box.x + at.x, box.y + at.y] })()`, i))
}
