//go:build slow

package browser

import "fmt"

// pixelsOf is a function for the page. It returns the pixels of a tile of the map as 0xRRGGBB, line by line.
const pixelsOf = `((tile) => {
	const g = new OffscreenCanvas(tile.width, tile.height).getContext('2d');
	g.drawImage(tile, 0, 0);
	const { data } = g.getImageData(0, 0, tile.width, tile.height);
	return Int32Array.from({ length: data.length / 4 }, (_, k) => data[4 * k] << 16 | data[4 * k + 1] << 8 | data[4 * k + 2]);
})`

// colourAt is an expression for the colour that the page shows for a seat: above its number, and within its rim.
func colourAt(seat int) string {
	return fmt.Sprintf(`(() => {
		const at = seatMap.view.toScreen(seatMap.chart.x[%[1]d], seatMap.chart.y[%[1]d] - 3.2), map = seatMap.host.getBoundingClientRect();
		for (const tile of $$('.sheet canvas')) {
			const box = tile.getBoundingClientRect();
			const [x, y] = [map.x + at.x - box.x, map.y + at.y - box.y].map((css) => Math.round(css * tile.width / box.width));
			if (x >= 0 && y >= 0 && x < tile.width && y < tile.height) return %[2]s(tile)[y * tile.width + x];
		}
	})()`, seat, pixelsOf)
}

// awaitStillMap waits until the map has stopped moving, and is drawn sharp.
func (p *browserPage) awaitStillMap() {
	p.t.Helper()
	p.until(`!seatMap.move && !seatMap.dirty.view`)
}

// ink counts the pixels of the map that differ from its background.
func (p *browserPage) ink() int {
	p.t.Helper()
	p.awaitStillMap()
	return evaluate[int](p, `(({ ground }) => $$('.sheet canvas').reduce((n, tile) => n + `+pixelsOf+`(tile).filter((c) => c !== ground).length, 0))(seatMap.look.theme)`)
}

// wantFreshTiles checks that no tile is out of date: painting all of them again changes nothing.
func (p *browserPage) wantFreshTiles() {
	p.t.Helper()
	const sums = `$$('.sheet canvas').map((tile) => ` + pixelsOf + `(tile).reduce((sum, c) => Math.imul(sum, 31) + c | 0)).join()`
	p.until(`!seatMap.frame`)
	before := evaluate[string](p, sums)
	evaluate[bool](p, `seatMap.repaint() ?? true`)
	p.until(`!seatMap.frame`)
	if after := evaluate[string](p, sums); after != before {
		p.t.Errorf("a tile was out of date: the sums of the tiles were %s, and are %s", before, after)
	}
}
