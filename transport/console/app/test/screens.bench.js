// Measures how long each screen takes to become usable on a large server. It fails only if a screen never does.
//
//   USHER_PROGRAM=/path/to/usher node --test test/screens.bench.js
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { euros, Person, PHONE, PLAYHOUSE, Server } from './support/index.js';

const EVENTS = 3000;
const CHARTS = 300;
const BOOKINGS = 50_000;
const RUNS = Number(process.env.CONSOLE_RUNS ?? 5);
const BATCH = 500;

const range = (length) => Array.from({ length }, (_, i) => i);
const FIRST_NAMES = ['Ada', 'Björn', 'Chloé', 'Dmytro', 'Elif', 'Farid', 'Grace'];
const nameOf = (i) => `${FIRST_NAMES[i % FIRST_NAMES.length]} Guest${i}`;

/** 60 sections of 25 rows of 40 seats. */
function arena() {
  const seat = (s, r, n) => ({ seat_id: `${s}-${r}-${n}`, number: `${n + 1}`, category: ['Stalls', 'Balcony'][s % 2], x: (s % 10) * 44 + n, y: Math.floor(s / 10) * 36 + r * 1.3 });
  const sections = range(60).map((s) => ({ name: `Block ${s + 1}`, rows: range(25).map((r) => ({ name: `${r + 1}`, seats: range(40).map((n) => seat(s, r, n)) })) }));
  return { ...PLAYHOUSE, name: 'Arena', sections };
}

/** Makes a call for each body, and returns the responses' bodies. @param {Server} server @param {string} call @param {object[]} bodies */
async function callEach(server, call, bodies) {
  const results = [];
  for (let first = 0; first < bodies.length; first += BATCH) {
    const { answers } = await server.call('POST', '/v1/batch', { calls: bodies.slice(first, first + BATCH).map((body, i) => ({ id: i + 1, call, body })) });
    for (const { status, body } of answers) results.push(status < 300 ? body : assert.fail(`${call}: ${JSON.stringify(body)}`));
  }
  return results;
}

/** Creates the events of one venue, and sells the first. @param {Server} server */
async function fill(server) {
  await server.call('PUT', '/v1/charts/playhouse', PLAYHOUSE);
  await server.call('PUT', '/v1/charts/arena', arena());
  for (const i of range(CHARTS)) await server.call('PUT', `/v1/charts/studio-${i}`, { ...PLAYHOUSE, name: `Studio ${i}` });
  const prices = { Stalls: euros(40), Balcony: euros(25), Standing: euros(15) };
  const day = (i) => new Date(Date.now() + (i + 1) * 86_400_000).toISOString().slice(0, 10);
  const events = range(EVENTS).map((i) => ({ venue_id: 'arena', chart_id: i === 0 ? 'arena' : 'playhouse', event_date: day(Math.floor(i / 3)), show_time: `${17 + (i % 3)}:00`, name: `Night ${i}`, prices }));
  const [{ event_id }] = await callEach(server, 'POST /v1/events', events);
  const seatOf = (i) => `${Math.floor(i / 1000)}-${Math.floor(i / 40) % 25}-${i % 40}`;
  let booking;
  for (let first = 0; first < BOOKINGS; first += 10 * BATCH) {
    const buyers = range(10 * BATCH).map((i) => first + i);
    const holds = await callEach(server, 'POST /v1/reservations', buyers.map((i) => ({ event_id, seat_ids: [seatOf(i)], holder_id: `buyer-${i}` })));
    const orders = buyers.map((i, j) => ({ hold_id: holds[j].hold_id, payment: { method: 'sandbox' }, buyer_name: nameOf(i), email: `guest${i}@example.org`, names: { [seatOf(i)]: nameOf(i) } }));
    [booking] = await callEach(server, 'POST /v1/bookings', orders);
  }
  return { eventId: event_id, bookingId: booking.booking_id };
}

/** Runs in the page. It resolves to the time since the navigation began, once a frame shows the selector's match and nothing is loading. */
async function timeOfUsable(selector) {
  while (!document.querySelector(selector) || document.querySelector('main .loading')) await new Promise(requestAnimationFrame);
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  if (document.querySelector('main .notice[role=alert]')) throw new Error(document.querySelector('main .notice[role=alert]').textContent);
  return performance.now();
}

/** Measures RUNS times, and prints the first time, at which the server has cached nothing, and the median. @param {string} name @param {(run: number) => Promise<number>} once */
async function measure(name, once) {
  const times = [];
  for (const run of range(RUNS)) times.push(await once(run));
  const [first, median] = [times[0], times.toSorted((a, b) => a - b)[Math.floor(RUNS / 2)]].map((ms) => `${Math.round(ms)} ms`.padStart(9));
  console.log(`${name.padEnd(34)} first ${first}   median ${median}`);
}

test(`every screen with ${CHARTS} charts, ${EVENTS} events, and ${BOOKINGS} bookings in one`, async (t) => {
  const server = await Server.start(t);
  const { eventId, bookingId } = await fill(server);
  const desk = await Person.arrive(t, server);
  const phone = await Person.arrive(t, server, { role: 'door', device: PHONE });

  /** Loads the whole page, as a bookmark does. A click inside the console is faster. */
  const opens = (person, path, selector) => measure(path.replace(eventId, 'EVENT').replace(bookingId, 'BOOKING'), async () => {
    await person.page.goto(`${server.base}/console${path}`, { waitUntil: 'commit' });
    return person.page.evaluate(timeOfUsable, selector);
  });
  /** From the last key to the result, including the pause for further keys. */
  const finds = (person, name, path, query) => measure(name, async (run) => {
    await person.open(path);
    await person.page.evaluate(timeOfUsable, 'main [type=search]');
    const [typed, shown] = query(run);
    const begun = performance.now();
    await person.page.locator('main [type=search]').first().fill(typed);
    await person.page.waitForFunction((text) => document.querySelector('main').innerText.includes(text), shown);
    return performance.now() - begun;
  });

  const ROWS = 'main tbody tr';
  const event = `/events/${eventId}`;
  await opens(desk, '/events', ROWS);
  await finds(desk, 'search events', '/events', (run) => [`night ${2900 + run}`, `Night ${2900 + run}`]);
  await opens(desk, '/events/new', 'main form');
  await opens(desk, event, 'main .stat');
  await opens(desk, `${event}/map`, 'main [data-state=ready]');
  await opens(desk, `${event}/onsale`, 'main .stat');
  await opens(desk, `${event}/counter`, 'main input');
  await opens(desk, `${event}/orders`, ROWS);
  await opens(desk, `${event}/report`, ROWS);
  await opens(desk, `${event}/prices`, 'main form');
  await opens(desk, `${event}/settings`, 'main form');
  await opens(desk, '/orders', 'main [type=search]');
  await finds(desk, 'search all orders by name', '/orders', (run) => [`guest${25_000 + run}`, nameOf(25_000 + run)]);
  await opens(desk, `/orders/${bookingId}`, ROWS);
  await opens(desk, '/till', 'main .card');
  await opens(desk, '/reports', ROWS);
  await opens(desk, '/charts', 'main .chart-tile');
  await opens(desk, '/charts?thumbnails', 'main .chart-tile:first-child img'); // that of the arena
  await finds(desk, 'search charts', '/charts', (run) => [`studio ${250 + run}`, `Studio ${250 + run}`]);
  await opens(desk, '/charts/new/draw', 'main .templates:not(:has(.chart-tile ~ .chart-tile svg))');
  await opens(desk, '/charts/arena', ROWS);
  await opens(desk, '/charts/arena/design', 'main .designer-canvas canvas');
  for (const tab of ['', '/cluster', '/backups', '/payments', '/webhooks']) await opens(desk, `/operations${tab}`, 'main .card');
  for (const tab of ['/keys', '/sessions', '/audit']) await opens(desk, `/operations${tab}`, ROWS);
  await opens(phone, '/door', 'main a');
  await opens(phone, `/door/${eventId}`, 'main button');
});
