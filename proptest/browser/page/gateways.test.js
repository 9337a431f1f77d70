// A buyer on a phone in a crowded sale, through nginx and two gateways, at a node that has keys.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buyerToken } from '../../../transport/web/backend/token.js';
import { until } from '../harness/index.js';
import { phone, ProbingBuyer } from './support/buyer.js';
import { startGateway } from './support/gateway.js';
import { startNginx } from './support/nginx.js';
import { HALL, upTo, Venue } from './support/venue.js';

/** The page connects when 1,000 people are ahead. */
const CROWD = 1500;

/** Makes calls in batches, and returns their responses. @param {Venue} venue @param {{call: string, body?: object}[]} calls */
async function callAll(venue, calls) {
  const answers = [];
  for (let i = 0; i < calls.length; i += 500) answers.push(...(await venue.call('POST', '/v1/batch', { calls: calls.slice(i, i + 500) })).answers);
  assert.deepEqual(answers.filter(({ status }) => status >= 300), []);
  return answers.map(({ body }) => body);
}

test('a buyer has no websocket until the turn is near, then loses its gateway, and buys', async (t) => {
  const ada = await ProbingBuyer.start(t, { ...phone(390, 844), ignoreHTTPSErrors: true });
  const { page } = ada;
  const venue = await Venue.start(t, { keys: true, flags: ['--payments', 'sandbox'] });
  const waiting_room = { max_active: 1, new_per_minute: 600, first_use_seconds: 40 }; // the page polls four times in this time
  const night = await venue.night(HALL, { waiting_room, onsale_at: new Date(Date.now() + 9 * 60_000) });
  const rivals = await callAll(venue, upTo(CROWD).map((n) => ({ call: `POST ${night.path}/queue`, body: { holder_id: `rival-${n}` } })));
  const token = buyerToken(await venue.server.createKey('shop', { venues: ['venue'] }), { holder_id: 'ada', venues: ['venue'] });
  const gateways = await Promise.all(['one', 'two'].map((name) => startGateway(t, venue.server, name, ['--https-by-proxy', '--trusted-proxy', '127.0.0.1'])));
  const nginx = await startNginx(t, gateways.map(({ address }) => address));

  const leaveUntil = (left) => callAll(venue, rivals.splice(left).map(({ ticket }) => ({ call: `DELETE /v1/queue/${ticket}` })));
  const showsItsPosition = () => until('a position within 1 % of the node’s', async () => {
    const shown = Number((await page.textContent('.position strong')).replace(',', ''));
    const { position } = await ada.place(night);
    return Math.abs(shown - position) <= position / 100;
  });

  // The lobby and the end of the line need no websocket.
  await page.goto(`${nginx.origin}/?event=${night.id}#token=${token}`);
  await ada.press('join');
  await ada.queueIs('lobby');
  await ada.reads('.queue-facts strong', '1,501');
  // The draw could put the buyer near the front, so they leave before it, and join again after it.
  await ada.reveal('leave');
  for (const key of ['leave', 'leave-now']) await ada.press(key);
  await ada.queueIs('none');
  await night.change({ onsale_at: new Date() });
  await until('the draw', async () => (await night.call('GET', '/room')).phase === 'line');
  await ada.press('join');
  await showsItsPosition();
  await page.reload();
  await showsItsPosition();
  await ada.finds('usher-seat-map[data-state=ready][data-live=polling]');
  await ada.finds('.proof a'); // from one of the last two requests of the reload
  await ada.until(() => performance.getEntriesByType('resource').some(({ name }) => name.includes('/v1/venues/')));

  // Far back, the page reads only public data, from the cache.
  const progress = `${night.path}/room/progress`;
  const before = nginx.requests().length;
  await leaveUntil(CROWD - 300);
  await until('a poll that nginx serves from its cache', async () => {
    // The rest of the crowd keeps the cache warm, with the headers that make up the page's cache key.
    const headers = { 'User-Agent': 'crowd', Accept: 'application/json', 'Accept-Encoding': 'gzip, deflate, br, zstd' };
    await page.request.head(nginx.origin + progress, { headers });
    return nginx.requests().slice(before).some(({ path, cache }) => path === progress && cache === 'HIT');
  });
  await showsItsPosition();
  const personal = ({ method, path, credentials }) => method !== 'GET' || credentials || !path.startsWith('/v1/events/');
  assert.deepEqual(nginx.requests().slice(before).filter(personal), []);
  assert.equal(ada.sockets.length, 0);

  // Near the front, it connects with its ticket.
  await leaveUntil(20);
  await ada.mapIsReady();
  await ada.finds('.milestone');
  await showsItsPosition();
  assert.equal(await ada.run(({ sockets }) => sockets[0].offered.at(-1)), `usher.ticket.${(await ada.place(night)).ticket}`);

  // It outlives its gateway.
  ada.expected.push(/status of 502/); // a request that is in flight
  const used = await Promise.all(gateways.map((gateway) => gateway.hasWebsocket()));
  await gateways[used.indexOf(true)].kill();
  await leaveUntil(10);
  await ada.until(({ sockets }) => sockets.length > 1);
  await ada.mapIsReady();
  await showsItsPosition();

  // It buys a seat, and nothing personal has gone through the cache.
  await night.call('PATCH', '/room', { max_active: 20 });
  await ada.queueIs('admitted');
  await ada.hold('A-1');
  await ada.reads('#queue .countdown', /left to shop/);
  await ada.book();
  await ada.queueIs('left');
  await ada.finds('svg.qr');
  const { items } = await venue.call('GET', '/v1/bookings?holder_id=ada');
  await ada.reads('.ticket small', items.flatMap(({ tickets }) => tickets.map((ticket) => ticket.ticket_id)).join());
  await night.has('booked', 'A-1');
  await ada.map.matches(night);
  assert.deepEqual(nginx.requests().filter(({ path, cache }) => cache && !/^\/v1\/(events|charts)\//.test(path) && path !== '/v1/venues/venue'), []);
});

test('a buyer finds the drawn place in a chunk, which nginx keeps, as it keeps the event for visitors', async (t) => {
  const ada = await ProbingBuyer.start(t, { ignoreHTTPSErrors: true });
  const { page } = ada;
  const venue = await Venue.start(t, { keys: true });
  const night = await venue.night(HALL, { waiting_room: { max_active: 1, new_per_minute: 600, first_use_seconds: 20 }, onsale_at: new Date(Date.now() + 9 * 60_000) });
  await night.call('PATCH', '/room', { state: 'paused' });
  await callAll(venue, upTo(CROWD).map((n) => ({ call: `POST ${night.path}/queue`, body: { holder_id: `rival-${n}` } })));
  const shop = await venue.server.createKey('shop', { venues: ['venue'] });
  const { address } = await startGateway(t, venue.server, 'one');
  const nginx = await startNginx(t, [address, address]);

  await page.goto(`${nginx.origin}/?event=${night.id}#token=${buyerToken(shop, { holder_id: 'ada', venues: ['venue'] })}`);
  await ada.press('join');
  await ada.queueIs('lobby');
  await night.change({ onsale_at: new Date() });
  await ada.queueIs('waiting');
  const { position } = await ada.place(night);
  if (position > 1) await ada.reads('.position strong', position.toLocaleString('en'));
  const chunk = nginx.requests().find(({ path }) => /\/room\/draw\/|^\/v1\/queue\//.test(path))?.path ?? '';
  assert.match(chunk, /\/draw\/\w+\/1$/);
  assert.deepEqual(nginx.requests().filter(({ path, credentials }) => credentials && [chunk, night.path].includes(path)), []);

  const cacheOf = async (path, headers = {}) => (await page.request.get(nginx.origin + path, { headers })).headers()['usher-cache'];
  for (const path of [chunk, night.path]) await until(`${path} from the cache`, async () => (await cacheOf(path)) === 'HIT');
  const staff = { Authorization: `Bearer ${shop.secret}` };
  assert.deepEqual([await cacheOf(night.path, staff), await cacheOf(night.path, staff)], ['MISS', 'MISS']);
});
