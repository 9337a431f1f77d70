//go:build slow

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// inSight is a function that reports whether nothing covers or clips an element.
const inSight = `((e) => { const r = e.getBoundingClientRect();
	return [r.top + 2, r.bottom - 2].every((y) => e.contains(e.getRootNode().elementFromPoint(r.x + r.width / 2, y))) })`

// sheet waits until the checkout's sheet is in this state, and at rest.
func (p *browserPage) sheet(state string) {
	p.t.Helper()
	p.until(fmt.Sprintf(`$('usher-checkout').dataset.sheet === %q && $('.docked').getAnimations().length === 0`, state))
}

// holdBest finds the best seats and holds them. The checkout must be in the page, and not a sheet.
func (p *browserPage) holdBest() {
	p.t.Helper()
	p.press("best")
	p.press("hold")
	p.phase("held")
}

// showsCountdownAndBook checks on small phones that a buyer who has held seats sees the time left, the form and the button together.
func showsCountdownAndBook(t *testing.T, p *browserPage) {
	p.navigate("/?event=" + p.s.event)
	for _, screen := range []emulation.SetDeviceMetricsOverrideParams{{Width: 320, Height: 568}, {Width: 360, Height: 640}} {
		if _, err := chromedp.Call(p.ctx, emulation.SetDeviceMetricsOverride, screen); err != nil {
			t.Fatal(err)
		}
		p.until(fmt.Sprintf(`innerWidth === %d && $('#curtain').hidden && $('#best-quantity')`, screen.Width))
		p.press("sheet")
		p.sheet("open")
		evaluate[bool](p, `(() => { while (parseInt($('#best-quantity').value) < 6) $('[data-key=best-quantity-more]').click(); return true })()`)
		p.press("best")
		p.sheet("closed")
		p.press("hold")
		p.phase("held")
		p.sheet("open")
		p.until(fmt.Sprintf(`['.timer', '#payment', '[data-key=book]'].map($).every(%s)`, inSight))
		p.shot(fmt.Sprint("held-", screen.Width))
		p.press("release")
		p.phase("choosing")
		p.press("sheet")
		p.sheet("closed")
	}
}
