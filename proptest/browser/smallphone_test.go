//go:build slow

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// showsCountdownAndBook checks on small phones that a buyer who has held seats sees the time left and the button together.
func showsCountdownAndBook(t *testing.T, p *browserPage) {
	const inSight = `((e) => { const r = e.getBoundingClientRect();
		return [r.top + 2, r.bottom - 2].every((y) => e.contains(e.getRootNode().elementFromPoint(r.x + r.width / 2, y))) })`
	p.navigate("/?event=" + p.s.event)
	for _, screen := range []emulation.SetDeviceMetricsOverrideParams{{Width: 320, Height: 568}, {Width: 360, Height: 640}} {
		if _, err := chromedp.Call(p.ctx, emulation.SetDeviceMetricsOverride, screen); err != nil {
			t.Fatal(err)
		}
		p.until(fmt.Sprintf(`innerWidth === %d && $('#curtain').hidden && $('#best-quantity')`, screen.Width))
		evaluate[bool](p, `($('#best-quantity').value = '6') && $('#best-quantity').dispatchEvent(new Event('change'))`)
		p.press("best")
		p.phase("held")
		p.until(fmt.Sprintf(`%[1]s($('.timer')) && %[1]s($('[data-key=book]'))`, inSight))
		p.shot(fmt.Sprint("held-", screen.Width))
		p.press("release")
		p.phase("choosing")
	}
}
