import assert from 'node:assert/strict';

/** @typedef {[number, number]} Point  in the window, CSS pixels */

/** The seat map in a buyer's page. */
export class SeatMap {
  /** @param {import('./buyer.js').ProbingBuyer} buyer */
  constructor(buyer) {
    this.buyer = buyer;
  }

  /** Waits until the map has stopped moving, and is drawn sharp. It learns of a new size a frame late. */
  isStill() {
    return this.buyer.until(({ map: { move, dirty, view, host } }) =>
      !move && !dirty.view && Math.abs(view.width - host.clientWidth) < 1 && Math.abs(view.height - host.clientHeight) < 1);
  }

  isPainted() {
    return this.buyer.until(({ map }) => !map.frame);
  }

  /** @param {string} seat @returns {Promise<number>} */
  async indexOf(seat) {
    const index = await this.buyer.run(({ map }, id) => map.chart.ids.indexOf(id), seat);
    assert.ok(index >= 0, `the chart has no seat ${seat}`);
    return index;
  }

  /** Moves the map to a seat, and returns where the seat is then. @param {string} seat @returns {Promise<Point>} */
  async show(seat) {
    const index = await this.indexOf(seat);
    await this.isStill();
    await this.buyer.run(({ map }, i) => map.showSeat(i), index);
    await this.isStill();
    return this.buyer.run(({ map: { chart }, onScreen }, i) => onScreen(chart.x[i], chart.y[i]), index);
  }

  /** Puts a seat into the middle. @param {string} seat @param {number} pitch  the distance to its neighbours, CSS pixels */
  async zoomTo(seat, pitch) {
    await this.buyer.run(({ map, map: { view, chart } }, [i, scale]) => {
      view.set(view.around(chart.x[i], chart.y[i], Math.max(view.fitScale(), scale)));
      map.repaint();
    }, [await this.indexOf(seat), pitch / 10]);
    await this.isStill();
  }

  /** Clicks each seat once. @param {string[]} seats */
  async choose(...seats) {
    for (const seat of seats) {
      await this.buyer.page.mouse.click(...(await this.show(seat)));
      await this.buyer.gets(({ map }, id) => map.marks.marked.get(map.chart.ids.indexOf(id)), 'selected', seat);
    }
  }

  /** Waits until exactly these seats have a mark. @param {'selected'|'mine'|'lost'} mark @param {string[]} seats */
  marks(mark, seats) {
    return this.buyer.gets(({ map }, kind) => map.chart.ids.filter((_, i) => map.marks.marked.get(i) === kind), seats, mark);
  }

  /** Returns the middle of the map, and half of its shorter side. */
  async middle() {
    const { x, y, width, height } = await this.buyer.run(({ map }) => map.host.getBoundingClientRect().toJSON());
    return { x: x + width / 2, y: y + height / 2, reach: Math.min(width, height) / 2 };
  }

  /** Puts fingers down, moves them, and lifts them. @param {number[][][]} steps  x and y of each finger in each step */
  async touch(...steps) {
    for (const [k, fingers] of steps.entries()) {
      const touchPoints = fingers.map(([x, y], id) => ({ x, y, id }));
      await this.buyer.devtools.send('Input.dispatchTouchEvent', { type: k ? 'touchMove' : 'touchStart', touchPoints });
    }
    await this.buyer.devtools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  }

  /** Waits until a seat has a colour on the canvas. @param {string} seat @param {'category'|'selected'|'heat 2'|'another'} colour */
  async draws(seat, colour) {
    await this.buyer.gets(colourOf, colour, await this.indexOf(seat));
  }

  /** Checks that painting all tiles again changes nothing. */
  async hasFreshTiles() {
    const checksums = async () => {
      await this.isPainted();
      return this.buyer.run(({ $$, pixelsOf }) => $$('.sheet canvas').map((tile) => pixelsOf(tile).reduce((sum, c) => (Math.imul(sum, 31) + c) | 0)));
    };
    const before = await checksums();
    await this.buyer.run(({ map }) => map.repaint());
    assert.deepEqual(await checksums(), before, 'a tile was out of date');
  }

  /** Compares all seats with the server's, once the page has the same version. @param {import('./venue.js').Night} night */
  async matches(night) {
    const { version, seats } = await night.call('GET', '/seats');
    await this.buyer.gets(({ map }) => map.seats.version, version);
    const shown = await this.buyer.run(({ map }) => map.seats.state.join(''));
    assert.equal(shown.length, seats.length);
    assert.deepEqual(seats.filter(({ status }, i) => status !== ['available', 'held', 'booked', 'blocked'][shown[i]]), []);
  }
}

/** Names the colour of a seat above its number, and within its rim. @type {import('./buyer.js').Script} */
function colourOf({ $$, map: { chart, look }, onScreen, pixelsOf }, i) {
  const names = { [look.theme.selected]: 'selected', [look.theme.heat[1]]: 'heat 2', [look.categories[chart.category[i]]]: 'category' };
  const [left, top] = onScreen(chart.x[i], chart.y[i] - 3.2);
  for (const tile of $$('.sheet canvas')) {
    const box = tile.getBoundingClientRect();
    const [x, y] = [left - box.x, top - box.y].map((css) => Math.round((css * tile.width) / box.width));
    if (x >= 0 && y >= 0 && x < tile.width && y < tile.height) return names[pixelsOf(tile)[y * tile.width + x]] ?? 'another';
  }
  return 'on no tile';
}
