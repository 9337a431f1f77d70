// Drags and zooms the stadium's map with real input while others buy, and prints how much work Chromium's main thread has in each
// frame, until the map is sharp again. USHER_FRAMES_CLAIMS is the number of the others' claims in a second.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { startChromium } from '../harness/index.js';
import { phone, ProbingBuyer } from './support/buyer.js';
import { STADIUM, upTo, Venue } from './support/venue.js';

const CLAIMS = Number(process.env.USHER_FRAMES_CLAIMS ?? 50);
const SCREENS = {
  desktop: { viewport: { width: 1920, height: 1080 } },
  laptop: { viewport: { width: 1440, height: 900 }, deviceScaleFactor: 2 },
  phone: phone(390, 844, 3),
};
/** Distances of seats in CSS pixels: sections from afar, the closest sections, small seats, names of rows, the most numbers, the closest zoom. */
const PITCHES = [0.1, 3.4, 6, 15, 22, 46];
/** The number of frames in a gesture. */
const MOVES = 16;
/** The main thread's time for a frame at 60 frames a second, milliseconds. */
const BUDGET = 16;

const venue = await Venue.start({ after });

/** Holds pairs of seats all over the stadium, each pair once. @param {import('./support/venue.js').Night} night @param {string[]} seats @param {AbortSignal} signal */
async function othersBuy(night, seats, signal) {
  const [pairs, stride] = [seats.length / 2, 7919]; // a prime, so that it comes to every pair
  for (let claim = 0; CLAIMS > 0 && claim < pairs && !signal.aborted; claim++) {
    const i = 2 * ((claim * stride) % pairs);
    await Promise.all([night.hold(seats.slice(i, i + 2), `rival-${i}`), sleep(1000 / CLAIMS)]);
  }
}

/** Drags the map in a circle. Chromium responds to each event when a frame has handled it. @param {ProbingBuyer} buyer */
async function drag(buyer) {
  const { x, y, reach } = await buyer.map.middle();
  const angles = [0, ...upTo(MOVES)].map((k) => (2 * Math.PI * k) / (MOVES + 2));
  const path = angles.map((angle) => [x + (reach / 2) * Math.cos(angle), y + (reach / 2) * Math.sin(angle)]);
  const before = await buyer.run(({ map }) => map.view.ty);
  if (buyer.touches) {
    await buyer.map.touch(...path.map((finger) => [finger]));
  } else {
    for (const [k, [left, top]] of path.entries()) {
      await buyer.page.mouse.move(left, top);
      if (k === 0) await buyer.page.mouse.down();
    }
    await buyer.page.mouse.up();
  }
  await buyer.until(({ map }, ty) => map.view.ty !== ty, before);
}

/** Turns the wheel, or pinches, as far as it goes. @param {ProbingBuyer} buyer @param {1|-1} direction  1 zooms in */
async function zoom(buyer, direction) {
  const { x, y, reach } = await buyer.map.middle();
  const spreads = upTo(MOVES).map((k) => reach * (0.35 + 0.25 * direction * ((2 * k) / MOVES - 1)));
  const done = () => buyer.run(({ map: { view } }, way) => (way > 0 ? view.scale >= view.maxScale : view.scale <= view.minScale), direction);
  for (let round = 0; !(await done()); round++) {
    assert.ok(round < 10, 'the map does not zoom');
    if (buyer.touches) await buyer.map.touch(...spreads.map((apart) => [[x - apart, y], [x + apart, y]]));
    else for (let k = 0; k < MOVES; k++) await buyer.devtools.send('Input.dispatchMouseEvent', { type: 'mouseWheel', x, y, deltaX: 0, deltaY: -70 * direction });
  }
}

/**
 * For each name that the page gave to console.timeStamp, returns the milliseconds of each frame until the next stamp. A frame has all
 * tasks of the page's main thread since the frame before it: input, scripts, style, layout, painting and garbage collection.
 *
 * @param {Buffer} trace
 */
function framesOf(trace) {
  const events = JSON.parse(trace.toString()).traceEvents.sort((a, b) => a.ts - b.ts || (b.dur ?? 0) - (a.dur ?? 0));
  const main = events.find(({ name }) => name === 'TimeStamp');
  /** @type {Record<string, number[]>} */
  const frames = {};
  let [gesture, work, taskEnd] = ['', 0, 0];
  for (const { name, ts, dur = 0, tdur = 0, args } of events.filter(({ pid, tid }) => pid === main.pid && tid === main.tid)) {
    if (name === 'TimeStamp') {
      [gesture, work] = [args.data.message, 0];
    } else if (name === 'RunTask' && ts >= taskEnd) {
      [work, taskEnd] = [work + tdur / 1000, ts + dur]; // tdur is the time in which the thread ran: other programs do not count
    } else if (name === 'Commit' && work > 0) { // it is within a task, which is counted by now
      (frames[gesture] ??= []).push(work);
      work = 0;
    }
  }
  return frames;
}

/** @param {string} name @param {number[]} frames */
function summary(name, frames = []) {
  assert.ok(frames.length > 1, `${name}: the trace has only ${frames.length} frames`);
  const at = (share) => frames.toSorted((a, b) => a - b)[Math.ceil(share * frames.length) - 1].toFixed(1);
  const slow = frames.filter((ms) => ms > BUDGET).length;
  return `${name}: ${frames.length} frames, median ${at(0.5)} ms, p95 ${at(0.95)} ms, max ${at(1)} ms, ${slow} over ${BUDGET} ms`;
}

for (const [screen, device] of Object.entries(SCREENS)) {
  test(screen, async (t) => {
    const night = await venue.night(STADIUM);
    const seats = (await night.call('GET', '/seats')).seats.map((seat) => seat.seat_id);
    const [own] = seats.splice(20_000, 2); // in the stands
    const browser = await startChromium(); // a browser records one trace at a time
    t.after(() => browser.close());
    const buyer = await ProbingBuyer.start(t, { ...device, reducedMotion: 'no-preference' }, browser);
    const { page, map } = buyer;
    const gestures = [];
    async function measure(name, gesture) {
      gestures.push(name);
      await page.evaluate((stamp) => console.timeStamp(stamp), name);
      await gesture();
      await map.isStill();
      await page.evaluate(() => console.timeStamp(''));
    }

    await buyer.open(night);
    await map.isPainted();
    await browser.startTracing(page, { categories: ['-*', 'devtools.timeline', 'disabled-by-default-devtools.timeline'] });
    const end = new AbortController();
    const buying = othersBuy(night, seats, AbortSignal.any([end.signal, t.signal]));
    await measure('first flight to a seat', () => map.show(own));
    await map.choose(own); // its mark is drawn in every frame
    for (const pitch of PITCHES) {
      await map.zoomTo(own, pitch);
      await measure(`drag, seats ${await buyer.run(({ map: { view } }) => view.pitch.toFixed(1))} px apart`, () => drag(buyer));
    }
    await measure('zoom out, all the way', () => zoom(buyer, -1));
    await map.zoomTo(own, 2);
    await measure('zoom in, all the way', () => zoom(buyer, 1));
    end.abort();
    await buying;

    const frames = framesOf(await browser.stopTracing());
    await map.matches(night);
    t.diagnostic(`others hold ${(await night.call('GET', '')).seats.held} seats`);
    for (const name of gestures) t.diagnostic(summary(name, frames[name]));
    t.diagnostic(summary('all', gestures.flatMap((name) => frames[name])));
  });
}
