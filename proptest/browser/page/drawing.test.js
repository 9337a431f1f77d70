// What the map draws.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { PNG } from 'pngjs';
import { colourAt, DESKTOP } from '../harness/index.js';
import { phone, ProbingBuyer, visit } from './support/buyer.js';
import { PICTURES, STADIUM, THEATRE, upTo, Venue } from './support/venue.js';

const venue = await Venue.start({ after });
const ANIMATED = /** @type {const} */ ({ ...DESKTOP, reducedMotion: 'no-preference' });

/** Responds as the venue's host of pictures, which has only /black.svg. It returns the list of requests, with any Referer. @param {ProbingBuyer} buyer */
async function servePictures(buyer) {
  const body = '<svg xmlns="http://www.w3.org/2000/svg" width="1200" height="700"><rect width="1200" height="700"/></svg>';
  const asked = [];
  buyer.faked.push(PICTURES);
  buyer.expected.push(/gone\.svg/);
  await buyer.intercept(`${PICTURES}/*`, (route) => {
    const { pathname } = new URL(route.request().url());
    asked.push(pathname + (route.request().headers().referer ?? ''));
    return route.fulfill(pathname === '/black.svg' ? { contentType: 'image/svg+xml', body } : { status: 404 });
  });
  return asked;
}

test('the view from a seat is loaded when it is wanted', async (t) => {
  const ada = await ProbingBuyer.start(t);
  const asked = await servePictures(ada);
  await ada.open(await venue.night(THEATRE));
  await ada.map.choose('Stalls-1-3');
  await ada.reads('[data-key=view]', 'View from seat 3');
  assert.deepEqual(asked, []);
  await ada.press('view');
  await ada.gets(({ $ }) => $('.view[open] img[alt*="Ground Stalls, row 1, seat 3"]:not([hidden])')?.naturalWidth, 1200);
  assert.deepEqual(asked, ['/black.svg']);
  await ada.press('close-view');

  await ada.map.choose('Stalls-2-1');
  await ada.press('view');
  await ada.reads('.view[open] p', 'The picture cannot be shown at the moment.');
  await ada.until(({ $ }) => $('.view').offsetHeight <= 150);
  await ada.keys('Escape');
  await ada.map.choose('Stalls-3-1');
  await ada.finds('[data-key=view][hidden]');

  await ada.openFirstRow(0);
  await ada.keys('ArrowRight', 'Tab', 'Enter');
  await ada.reads('.view[open] h2', 'Section Ground Stalls, row 1, seat 2');
  await ada.keys('Escape');
  await ada.reads('button:focus', 'View from seat 2');
});

test('the venue is drawn as in its chart', async (t) => {
  const blue = PNG.sync.write({ width: 1, height: 1, data: Buffer.from([0, 0, 204, 255]) }).toString('base64');
  const image = (x, y, url) => ({ kind: 'image', x, y, width: 40, height: 40, url });
  const seats = upTo(2).map((n) => ({ seat_id: `T-${n}`, number: `${n}`, category: 'all', x: 10 * n - 10, y: 0 }));
  const chart = {
    categories: [{ name: 'all' }],
    focal_points: [{ x: 0, y: -60 }],
    sections: [{ name: 'Main', rows: [{ name: 'T1', kind: 'table', seats }] }],
    drawings: [
      image(-60, -60, `${PICTURES}/black.svg`),
      image(60, -60, `${PICTURES}/gone.svg`),
      image(-60, 0, `data:image/png;base64,${blue}`),
      { kind: 'rect', x: 60, y: 0, width: 60, height: 10, rotation: 90, fill: '#cc0000' },
    ],
  };
  const ada = await ProbingBuyer.start(t);
  const asked = await servePictures(ada);
  await ada.open(await venue.night({ chart }));
  await ada.gets(({ map: { floor: { ground: { painter } } } }) => painter.drawings.filter(({ url }) => url && painter.pictures.get(url)).length, 2);
  await ada.map.isPainted();
  // From a screenshot, because a script cannot read a canvas that has a picture from another origin.
  async function shownAt(...point) {
    const [left, top] = await ada.run(({ onScreen }, [x, y]) => onScreen(x, y), point);
    return colourAt(ada.page, left, top);
  }
  const ground = await shownAt(-20, 20);
  assert.deepEqual(await shownAt(-60, -60), [0, 0, 0], 'a picture from another host');
  assert.deepEqual(await shownAt(-60, 0), [0, 0, 204], 'an embedded picture');
  assert.deepEqual(await shownAt(60, 25), [204, 0, 0], 'a turned shape');
  assert.deepEqual(await shownAt(60, -60), ground, 'a missing picture');
  assert.deepEqual(await shownAt(0, -60), ground, 'the focal point');
  assert.deepEqual(asked.sort(), ['/black.svg', '/gone.svg']);
  await ada.page.mouse.move(...(await ada.map.show('T-2')));
  await ada.reads('.tip strong', 'Table T1 · Seat 2');
});

test('tiles follow the density when the window moves to another monitor', async (t) => {
  const ada = await visit(t, await venue.night(THEATRE), { viewport: null }); // or else Playwright sets the density
  for (const deviceScaleFactor of [1, 2]) {
    await ada.devtools.send('Emulation.setDeviceMetricsOverride', { ...DESKTOP.viewport, deviceScaleFactor, mobile: false });
    await ada.page.emulateMedia({ media: 'print' }); // the emulation alone does not make Chromium evaluate media queries again
    await ada.page.emulateMedia({ media: null });
    await ada.gets(({ $$ }) => [...new Set($$('.sheet canvas').map((tile) => Math.round(tile.width / tile.offsetWidth)))], [deviceScaleFactor]);
    await ada.map.isStill();
  }
});

test('with forced colours, states and categories still differ', async (t) => {
  const ada = await visit(t, await venue.night(THEATRE), { ...DESKTOP, forcedColors: 'active' });
  await ada.gets(({ map }) => new Set(['ground', 'ink', 'held', 'booked', 'blocked', 'mine'].map((part) => map.look.theme[part])).size, 6);
  await ada.gets(({ $$ }) => new Set($$('.legend .mark').slice(0, 6).map((mark) => getComputedStyle(mark).backgroundColor)).size, 6);
});

test('the buyer’s mark leaves no trace, and a ring shows where another takes a seat', async (t) => {
  const night = await venue.night(THEATRE);
  const ada = await visit(t, night, ANIMATED);
  await ada.map.choose('Stalls-3-6');
  await ada.map.draws('Stalls-3-6', 'selected');
  await ada.page.mouse.click(...(await ada.map.show('Stalls-3-6')));
  await ada.map.draws('Stalls-3-6', 'category');
  await ada.map.hasFreshTiles();

  await ada.run(({ $, kept }) => $('.flashes').addEventListener('animationstart', ({ target }) => (kept.ring = target.getBoundingClientRect().toJSON())));
  const [x, y] = await ada.map.show('Stalls-4-6');
  await night.hold(['Stalls-4-6']);
  const ring = await ada.until(({ kept }) => kept.ring);
  assert.ok(Math.hypot(ring.x + ring.width / 2 - x, ring.y + ring.height / 2 - y) < 2, 'the ring is beside the seat');
  await ada.counts('.flashes i', 0);
});

test('a seat that is taken while the map flies is counted', async (t) => {
  const night = await venue.night(STADIUM);
  const ada = await visit(t, night, ANIMATED);
  await ada.map.isStill();
  const farFromItsCount = await ada.run(({ $, map: { chart, view } }) => {
    const side = parseFloat($('.sheet canvas').style.width) - 2;
    const tile = (x, off) => Math.floor((x * view.scale + off) / side);
    return chart.ids.find((_, i) => [-25, 25].every((off) => tile(chart.x[i], off) !== tile(chart.sections[chart.section[i]].x, 0)));
  });
  await ada.map.zoomTo('west-3-4-5', 30);
  await ada.run(({ map }) => {
    map.showAll();
    map.move.start = Infinity; // the flight stands at its beginning, and its end is painted
  });
  await ada.until(({ map }) => !map.dirty.view);
  await ada.gets(({ map }) => map.seats.version, (await night.hold([farFromItsCount])).version);
  await ada.run(({ map }) => (map.move.start = 0));
  await ada.map.hasFreshTiles();
});

for (const [name, house] of Object.entries({ stadium: STADIUM, theatre: THEATRE })) {
  test(`no button covers the ${name} on a small screen`, async (t) => {
    const ada = await visit(t, await venue.night(house), phone(360, 640));
    for (const [width, height] of [[360, 640], [320, 568], [800, 600]]) {
      await ada.page.setViewportSize({ width, height });
      await ada.gets(({ map }) => !map.frame && map.view.width, width);
      await ada.gets(({ $$, onScreen, map: { view: { box } } }) => {
        // The box has the middles of the seats, which have a radius of 4.
        const [[left, top], [right, bottom]] = [onScreen(box.left - 4, box.top - 4), onScreen(box.right + 4, box.bottom + 4)];
        const covers = (r) => r.left < right && r.right > left && r.top < bottom && r.bottom > top;
        return $$('.zoom, .heat-box, .floors').filter((part) => covers(part.getBoundingClientRect())).map((part) => part.className);
      }, []);
    }
  });
}

test('long names neither widen the panel nor cover seats', async (t) => {
  const long = 'Premiumlogenplatz'.repeat(5);
  const rows = upTo(8).map((n) => `${long},Box of the patrons' own family,${n},${long}\n${long},Box 2,${n},b\n`);
  const ada = await visit(t, await venue.night({ chart: `section,row,number,category\n${rows.join('')}` }));
  await ada.finds('#best-category');
  await ada.press('list');
  await ada.finds('.section');
  await ada.map.isStill();
  await ada.gets(({ $$ }) => $$('.hall, .legend, .side, .basket, .list').filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.className), []);
  const covering = await ada.run(({ map: { floor, view, chart, look } }) => {
    const ends = chart.rows.flatMap((row) => [row.first, row.first + row.count - 1]).map((i) => view.toScreen(chart.x[i], chart.y[i]));
    const [canvas, labels] = [new OffscreenCanvas(1, 1).getContext('2d'), []];
    canvas.fillText = (text, x, y) => {
      const covered = (seat) => Math.abs(seat.y - y) < 2 && Math.abs(seat.x - x) < canvas.measureText(text).width / 2;
      if (/^Box/.test(text) && ends.some(covered)) labels.push(text);
    };
    floor.labels.draw(canvas, view, 1, look);
    return labels;
  });
  assert.deepEqual(covering, []);
});

test('a map that began hidden is whole when it is shown', async (t) => {
  const ada = await visit(t, await venue.night());
  await ada.run(({ map, kept }) => void (kept.map = map));
  await ada.set('usher-seat-map', { hidden: true, lang: 'de' }); // another language makes a new map
  await ada.until(({ map, kept }) => map !== kept.map && map?.seats.known && !map.frame);
  await ada.set('usher-seat-map', { hidden: false });
  await ada.until(({ $, map: { view } }) => $('#legend').checkVisibility() && view.whole && view.width > 600);
  await ada.map.draws('A-1', 'category');
});
