import assert from 'node:assert/strict';
import test from 'node:test';
import { PackedMap } from '../static/client/packed.js';
import { ACCESSIBLE, readChart } from '../static/event/chart.js';
import { ServerClock } from '../static/event/clock.js';
import { contrast, inkOn, mix, parse } from '../static/map/colour.js';
import { Grid } from '../static/map/layout/grid.js';
import { trace } from '../static/map/layout/outlines.js';
import { hull } from '../static/map/layout/polygon.js';
import { Seats } from '../static/event/seats.js';
import { Viewport } from '../static/map/viewport.js';
import { Words } from '../static/texts/words.js';
import { random } from './encode.mjs';

const words = new Words();

/** Returns a chart with two sections side by side, each with rows × seats. Seats are 10 apart. */
function house(rows = 3, seats = 4, placed = true) {
  const section = (name, left) => ({
    name,
    rows: Array.from({ length: rows }, (_, r) => ({
      name: String(r + 1),
      seats: Array.from({ length: seats }, (_, k) => ({ seat_id: `${name}-${r + 1}-${k + 1}`, number: String(k + 1), category: name === 'A' ? 'Gold' : 'Late', ...(placed ? { x: left + k * 10, y: r * 12 } : {}) })),
    })),
  });
  return { name: 'House', categories: [{ name: 'Gold', color: '#ffcc00' }], sections: [section('A', 0), section('B', seats * 10 + 30)], focal_points: [{ x: 0, y: -80 }] };
}

test('a chart as arrays in chart order', () => {
  const json = house();
  json.sections[0].rows[0].seats[1].accessible = true;
  const c = readChart(json);
  assert.deepEqual([c.n, c.sections.length, c.rows.length], [24, 2, 6]);
  assert.deepEqual([c.ids[0], c.ids[23], c.indexOf('B-1-1'), c.indexOf('no')], ['A-1-1', 'B-3-4', 12, -1]);
  assert.equal(c.flags[1], ACCESSIBLE);
  assert.equal(c.categories[1].name, 'Late'); // a category that is missing in the chart's list
  assert.equal(c.floors[0].box.top, c.y[0]); // a focal point is not drawn, and takes no room
});

test('a chart without places gets some, no two the same', () => {
  const c = readChart(house(5, 7, false));
  const places = new Set(Array.from(c.x, (x, i) => `${x},${c.y[i]}`));
  assert.equal(places.size, c.n);
});

test('areas are placed and kept apart', () => {
  const areas = [{ area_id: 'p', name: 'Pit', capacity: 90_000, category: 'Gold', x: 0, y: 0 }, { area_id: 'q', capacity: 90_000, category: 'Gold', x: 100, y: 0 }, { area_id: 'r', capacity: 10, category: 'Gold' }];
  const c = readChart({ ...house(), areas });
  assert.ok(c.areas[0].box.right <= c.areas[1].box.left);
  assert.equal(c.areas[1].name, 'q');
  assert.ok(c.areas[2].box.top > 24);
});

test('an empty chart is a chart', () => {
  const c = readChart({ sections: [] });
  assert.equal(c.n, 0);
  assert.ok(c.floors[0].box.right > c.floors[0].box.left);
});

test('section counts follow every change', () => {
  const c = readChart(house());
  const seats = new Seats(c);
  const next = random(3);
  assert.deepEqual(seats.replace(new PackedMap(c.n), 1), []);
  for (let v = 2; v < 300; v++) {
    const i = Math.floor(next() * c.n);
    const to = Math.floor(next() * 4);
    const was = seats.state[i];
    assert.deepEqual(seats.apply([[i, to]], v), was === to ? [] : [i]);
    for (const s of [0, 1]) {
      const own = [...seats.state].filter((_, k) => c.section[k] === s);
      for (const state of [0, 1, 2, 3]) assert.equal(seats.bySection[s * 4 + state], own.filter((x) => x === state).length);
    }
  }
  assert.equal(seats.total.reduce((a, b) => a + b), c.n);
  assert.deepEqual(seats.apply([[c.n + 5, 1]], 999), []); // the map has more seats than the chart
});

test('a new map says which seats differ', () => {
  const c = readChart(house());
  const seats = new Seats(c);
  const map = new PackedMap(c.n);
  seats.replace(map, 1);
  map.set(3, 2);
  assert.deepEqual(seats.replace(map, 9), [3]);
});

test('the nearest seat, against looking at all', () => {
  const next = random(5);
  const n = 2000;
  const x = Float32Array.from({ length: n }, () => next() * 900);
  const y = Float32Array.from({ length: n }, () => next() * 500);
  const grid = new Grid(x, y, { left: 0, top: 0, right: 900, bottom: 500 }, [...x.keys()]);
  for (let k = 0; k < 500; k++) {
    const [px, py, reach] = [next() * 1000 - 50, next() * 600 - 50, next() * 60];
    let best = -1;
    let bestD = reach * reach;
    for (let i = 0; i < n; i++) {
      const d = (x[i] - px) ** 2 + (y[i] - py) ** 2;
      if (d <= bestD) [best, bestD] = [i, d];
    }
    const got = grid.nearest(px, py, reach);
    if (best < 0) assert.equal(got, -1);
    else assert.equal((x[got] - px) ** 2 + (y[got] - py) ** 2, bestD);
  }
});

test('runs cover every seat of a box', () => {
  const c = readChart(house(20, 30));
  const grid = new Grid(c.x, c.y, c.floors[0].box, [...c.x.keys()]);
  const seen = new Set();
  grid.runs({ left: -1e6, top: -1e6, right: 1e6, bottom: 1e6 }, (items, from, to) => { for (let k = from; k < to; k++) seen.add(items[k]); });
  assert.equal(seen.size, c.n);
});

test('one far-off seat does not make a million cells', () => {
  const grid = new Grid(Float32Array.of(0, 5e6), Float32Array.of(0, 5e6), { left: 0, top: 0, right: 5e6, bottom: 5e6 }, [0, 1]);
  assert.ok(grid.start.length < 1.1e6);
  assert.equal(grid.nearest(5e6, 5e6, 5), 1);
});

test('zooming keeps what is under the pointer', () => {
  const v = new Viewport({ left: 0, top: 0, right: 2000, bottom: 1000 });
  v.resize(1000, 600);
  const before = v.toWorld(300, 200);
  v.set(v.zoomed(300, 200, 3));
  const after = v.toWorld(300, 200);
  assert.ok(Math.hypot(after.x - before.x, after.y - before.y) < 1e-6);
});

test('the view never loses the house, nor its limits', () => {
  const next = random(11);
  const v = new Viewport({ left: -100, top: -100, right: 900, bottom: 400 });
  v.resize(800, 500);
  for (let k = 0; k < 2000; k++) {
    if (next() < 0.5) v.set({ scale: v.scale, tx: v.tx + (next() - 0.5) * 2000, ty: v.ty + (next() - 0.5) * 2000 });
    else v.set(v.zoomed(next() * 800, next() * 500, next() * 4));
    const m = v.toWorld(400, 250);
    assert.ok(m.x > -101 && m.x < 901 && m.y > -101 && m.y < 401);
    assert.ok(v.scale >= v.minScale - 1e-9 && v.scale <= v.maxScale + 1e-9);
  }
});

test('a resize keeps the fit, or else the middle', () => {
  const v = new Viewport({ left: 0, top: 0, right: 2000, bottom: 1000 });
  v.resize(1000, 600);
  v.resize(500, 300);
  assert.ok(Math.abs(v.scale - v.fitScale()) < 1e-9);
  v.set(v.around(700, 400, 2));
  v.resize(800, 800);
  const m = v.toWorld(400, 400);
  assert.ok(Math.hypot(m.x - 700, m.y - 400) < 1e-6);
});

test('a move starts and ends where it should', () => {
  const v = new Viewport({ left: 0, top: 0, right: 2000, bottom: 1000 });
  v.resize(1000, 600);
  const from = { scale: v.scale, tx: v.tx, ty: v.ty };
  for (const to of [v.around(300, 300, 3), v.around(400, 500, v.scale)]) {
    for (const [t, want] of [[0, from], [1, to]]) {
      const got = v.between(from, to, t);
      for (const k of ['scale', 'tx', 'ty']) assert.ok(Math.abs(got[k] - want[k]) < 1e-6, `${k} at ${t}`);
    }
  }
});

test('outlines follow steps, turn rows the same way, and survive odd rows', () => {
  const c = readChart(house());
  const points = trace(c, c.sections[0]);
  assert.equal(points.length, 4 + 1 + 4 + 1);
  const zigzag = readChart({ sections: [{ name: 'S', rows: [{ name: '1', seats: [0, 10, 20].map((x) => ({ seat_id: `a${x}`, x, y: 0 })) }, { name: '2', seats: [20, 10, 0].map((x) => ({ seat_id: `b${x}`, x, y: 12 })) }] }] });
  const [first, ...rest] = trace(zigzag, zigzag.sections[0]);
  assert.deepEqual(first, [0, 0]);
  assert.deepEqual(rest.at(-1), [0, 12]);
  const apart = readChart({ sections: [{ name: 'S', rows: [0, 500, 20, 700].map((x, r) => ({ name: String(r), seats: [{ seat_id: `s${r}`, x, y: r * 90 }] })) }] });
  assert.ok(trace(apart, apart.sections[0]).length >= 3);
  const box = readChart({ sections: [{ name: 'S', rows: [{ name: '', seats: [0, 1, 2, 3, 4, 5].map((i) => ({ seat_id: `b${i}`, x: (i % 2) * 10, y: (i >> 1) * 12 })) }] }] });
  assert.deepEqual(trace(box, box.sections[0]), [[0, 0], [10, 0], [10, 24], [0, 24]], 'a box of pairs');
  assert.deepEqual(hull([[0, 0], [4, 0], [4, 4], [0, 4], [2, 2]]).length, 4);
});

test('an event without a time has none', () => {
  const night = { event_id: 'h:2030-04-01', starts_at: '2030-03-31T22:00:00Z', timezone: 'Europe/Berlin' };
  assert.match(words.when(night), /1/);
  assert.doesNotMatch(words.when(night), /:|31/);
  assert.match(words.when({ ...night, starts_at: '2030-04-01T17:30:00Z', show_time: '19:30' }), /7:30|19:30/);
  assert.equal(words.when({ event_id: 'x' }), 'x');
});

test('events in a list have their names and times', () => {
  const event = { event_id: 'hall:2026-12-30:19:30', name: 'Final', starts_at: '2026-12-30T19:30:00Z', show_time: '19:30' };
  assert.match(words.event(event), /^Final · .*\b(7|19):30/);
  assert.doesNotMatch(words.event({ ...event, name: '' }), / · /);
});

test('money in minor units, as the currency has them', () => {
  assert.match(words.money({ amount: 12_345, currency: 'EUR' }), /123[.,]45/);
  assert.match(words.money({ amount: 12_345, currency: 'JPY' }), /12.?345/);
  assert.match(words.money({ amount: 12_345, currency: 'KWD' }), /12[.,]345/);
  assert.match(words.money({ amount: 900_000, currency: 'HUF' }), /9.?000[.,]00/); // Intl would write no decimals
  assert.equal(words.money(undefined), '');
  assert.equal(words.money({ amount: 5, currency: 'credits' }), '5 credits');
});

test('the countdown goes by the server’s clock, not the device’s', () => {
  let t = 1000;
  const clock = new ServerClock(() => t);
  clock.sync('2030-01-01T00:00:00Z');
  assert.equal(clock.left('2030-01-01T00:08:00Z'), 480_000);
  t += 479_500;
  assert.equal(words.minutes(clock.left('2030-01-01T00:08:00Z')), '0:01');
  t += 10_000;
  assert.equal(words.minutes(clock.left('2030-01-01T00:08:00Z')), '0:00');
  clock.sync(undefined);
  clock.sync('nonsense');
  assert.equal(words.minutes(480_000), '8:00');
});

test('colours', () => {
  assert.equal(parse('#fff'), 0xffffff);
  assert.equal(parse(' #1b4fc4 '), 0x1b4fc4);
  assert.equal(parse('rgb(1, 2, 3)'), 0x010203);
  assert.equal(mix(0x000000, 0xffffff, 0.5), 0x808080);
  for (const c of [0x0072b2, 0xe69f00, 0x009e73, 0xcc79a7, 0xffffff, 0x000000]) assert.ok(contrast(c, inkOn(c)) >= 4.5, c.toString(16));
});

test('seats are named together', () => {
  assert.equal(words.together(readChart(house()), [0, 1, 5]), 'A, row 1: 1, 2; A, row 2: 2');
});

test('the last minute is told in seconds', () => {
  for (const [ms, time] of [[479_800, '8 minutes'], [24_300, '24 seconds'], [1500, 'one second'], [89_000, '89 seconds'], [100_000, 'one minute'], [0, '0 seconds'], [3_600_000, '60 minutes']]) {
    assert.equal(words.timeToBook(ms), `You have ${time} to book.`);
  }
});
