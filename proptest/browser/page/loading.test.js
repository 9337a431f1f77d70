// What Usher's own page loads, and from where.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { freePort, startSite, Visitor } from '../harness/index.js';
import { phone, ProbingBuyer } from './support/buyer.js';
import { loadSlowly } from './support/network.js';
import { STADIUM, Venue } from './support/venue.js';

test('a phone needs at most nine files and 214.5 KB until a seat of a stadium can be chosen', async (t) => {
  const ada = await ProbingBuyer.start(t, phone(390, 844));
  const venue = await Venue.start(t);
  await venue.night(STADIUM);
  const { files, bytes } = await loadSlowly(ada, venue.server.base);
  assert.deepEqual(files, [...new Set(files)], `a file is loaded twice; compare it with First in transport/web: ${files}`);
  assert.ok(files.length <= 9 && bytes > 50_000 && bytes <= 214_500, `${bytes} bytes in ${files}`);
});

test('the event, its chart and its seats come from the API-only listener, if there is one', async (t) => {
  const ada = await ProbingBuyer.start(t);
  const listener = `127.0.0.1:${await freePort()}`;
  const venue = await Venue.start(t, { flags: ['--api-listen', listener] });
  const night = await venue.night();
  await ada.page.goto(venue.server.base);
  await ada.mapIsReady();
  await ada.map.matches(night);
  const urls = await ada.run(() => performance.getEntriesByType('resource').map(({ name }) => name));
  const from = (origin) => urls.filter((url) => url.startsWith(`${origin}/v1/`));
  assert.ok(from(`http://${listener}`).length >= 3, `${urls}`);
  assert.ok(from(venue.server.base).length <= 2, `${urls}`); // the list of events, for the preload and for the script
});

// https://developers.cloudflare.com/cache/how-to/edge-browser-cache-ttl/
test('a CDN that raises max-age to four hours freezes neither the queue’s progress nor the event', async (t) => {
  let version = 0;
  const cdn = await startSite(t, (_, response) => {
    response.writeHead(200, { 'Cache-Control': 'public, max-age=14400', 'Access-Control-Allow-Origin': '*' });
    response.end(JSON.stringify({ version: ++version, lanes: [], nights: [], pace: {} })); // a preflight would count too
  });
  const shop = await startSite(t, ({ url }, response) => {
    const script = url.endsWith('.js') && readFileSync(new URL(`../../../transport/web/static${url}`, import.meta.url));
    response.writeHead(200, { 'Content-Type': script ? 'text/javascript' : 'text/html' }).end(script || '');
  });
  const { page } = await Visitor.start(t);
  await page.goto(shop);
  const versions = await page.evaluate(async (base) => {
    const [{ Http }, { Polls }] = await Promise.all(['http', 'polls'].map((name) => import(`/client/${name}.js`)));
    const http = new Http({ base, fetch: fetch.bind(window), attempts: 1, timeout: 20_000, headers: () => ({}) });
    const progress = async () => (await new Polls(http).progress({ event_id: 'e' })).doc;
    const event = () => http.json('GET', '/v1/events/e');
    const chart = () => http.json('GET', '/v1/charts/c', { immutable: true });
    const read = [];
    for (const next of [progress, progress, event, event, chart, chart]) read.push((await next()).version);
    return read;
  }, cdn);
  assert.deepEqual(versions, [1, 2, 3, 4, 5, 5]);
});
