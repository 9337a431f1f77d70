// Tests @usherhq/usher/backend, as it is packed, against a real server. tsc checks the package's types with this file.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import type { ClientRequest } from 'node:http';
import { createInterface } from 'node:readline';
import { test, type TestContext } from 'node:test';
import { UsherError as PageError } from '@usherhq/usher';
import { Backend, UsherError, buyerToken, verifyWebhook, type Booking, type Buyer } from '@usherhq/usher/backend';

const { USHER_SERVER: base = '', ADMIN_KEY: key, USHER = '' } = process.env;
const event_id = 'metalist:2030-05-01:19:30';
const usher = new Backend({ base, key });

let seats = 0;
const wish = () => ({ event_id, seat_ids: [`west-1-5-${++seats}`], holder_id: `Åsa ${seats}` });

/** Returns a client whose first responses are replaced after the server has given them, and the idempotency keys that it sends. */
function unlucky(...instead: (() => Response)[]) {
  const keys: (string | null)[] = [];
  const client = new Backend({
    base, key, attempts: 3,
    async fetch(url, request) {
      keys.push(new Headers(request?.headers).get('Idempotency-Key'));
      const answer = await fetch(url, request);
      return instead.shift()?.() ?? answer;
    },
  });
  return { client, keys };
}
const lost = () => { throw new TypeError('fetch failed'); };
const brokenOff = () => new Response(new ReadableStream({ start: (body) => body.error(new TypeError('terminated')) }), { status: 201 });
const proxy = (status: number, headers = {}) => () => new Response('<html>', { status, headers });

async function sold(): Promise<Booking> {
  const { hold_id } = await usher.reserve(wish());
  const paid = await usher.book({ hold_id, payment: { method: 'sandbox' } });
  assert('booked_at' in paid);
  return paid;
}

/** The paths of all requests over node:http. */
const paths: string[] = [];
subscribe('http.client.request.start', (message) => paths.push((message as { request: ClientRequest }).request.path));
const batches = () => paths.splice(0).filter((path) => path === '/v1/batch').length;

/** Starts another server, which has the event hall:2030-05-01 with the seats S0 to S299, and takes external payments. */
async function serve(t: TestContext, ...flags: string[]) {
  const args = ['serve', '--data', mkdtempSync('data-'), '--listen', '127.0.0.1:0', '--admin-listen', '127.0.0.1:0', '--payments', 'external', ...flags];
  const server = spawn(USHER, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  t.after(() => server.kill('SIGKILL'));
  const [said] = await once(createInterface(server.stdout), 'line');
  const client = new Backend({ base: said.match(/serving (http:\S*)/)[1] });
  await client.putChart('hall', `seat_id,section,row,number\n${upTo(300).map((i) => `S${i},stalls,A,${i + 1}\n`).join('')}`);
  await client.createEvent({ chart_id: 'hall', venue_id: 'hall', event_date: '2030-05-01' });
  return client;
}
const upTo = (n: number) => [...Array(n).keys()];
const claim = (seat: number, holder_id: string) => ({ event_id: 'hall:2030-05-01', seat_ids: [`S${seat}`], holder_id });

for (const flags of [[], ['--no-calls']]) {
  test(`concurrent calls get their own results from usher serve ${flags}`, async (t) => {
    const client = await serve(t, ...flags);
    batches();
    const results = await Promise.all(upTo(300).map(async (i) => {
      const holder_id = `Åsa ${i}`;
      const options = { idempotencyKey: `order-${i}`, headers: { 'Usher-Holder': holder_id, 'X-Request-Id': `request-${i}` } };
      const hold = await client.reserve(claim(i % 200, holder_id), options).catch((error: UsherError) => error);
      if (hold instanceof UsherError) {
        assert.deepEqual([hold.code, hold.outcome, hold.conflicts[0].seat_id, hold.requestId], ['seats_unavailable', 'not_applied', `S${i % 200}`, `request-${i}`]);
        return [];
      }
      assert.equal((await client.reserve(claim(i % 200, holder_id), options)).hold_id, hold.hold_id);
      const paid = await client.book({ hold_id: hold.hold_id, payment: { method: 'external', reference: `paid-${i}` } }, { idempotencyKey: options.idempotencyKey }); // no buyer may report a payment
      assert('booked_at' in paid);
      assert.equal((await client.booking(paid.booking_id, { headers: options.headers })).holder_id, holder_id);
      await assert.rejects(client.booking(paid.booking_id, { headers: { 'Usher-Holder': `bob ${i}` } }), { code: 'unknown_booking' });
      return paid.seat_ids;
    }));
    assert.deepEqual(results.flat().sort(), upTo(200).map((i) => `S${i}`).sort());
    const sent = batches();
    assert(flags.length > 0 ? sent <= 2 : sent >= 5, `${sent} batches`); // each slot may try one
  });
}

test('a call without a body or an answer has the same result in a batch', async (t) => {
  const client = await serve(t);
  const holds = await Promise.all(upTo(10).map((i) => client.reserve(claim(i, 'ada'))));
  batches();
  assert.deepEqual(await Promise.all(holds.map(({ hold_id, fencing_token }) => client.release(hold_id, { fencing_token }))), Array(10).fill(undefined));
  assert(batches() > 0);
  assert.deepEqual((await client.holds({ holder_id: 'ada' })).items, []);
});

test("a call with a buyer's token does not get the rights of the key beside it", async () => {
  const shop = await usher.createKey({ name: 'node-tokens', role: 'shop' });
  const headers = { Authorization: `Bearer ${buyerToken(shop, { holder_id: 'mallory', events: [event_id] })}` };
  const { booking_id } = await sold();
  const results = await Promise.allSettled(upTo(10).map((i) => usher.booking(booking_id, i % 2 ? { headers } : {})));
  assert.deepEqual(results.map((result) => result.status), upTo(10).map((i) => (i % 2 ? 'rejected' : 'fulfilled')));
});

test('a refusal has its code and its fields, and is not tried again', async () => {
  const wanted = wish();
  await usher.reserve(wanted);
  const { client, keys } = unlucky();
  const error = await client.reserve({ ...wanted, holder_id: 'bob' }).catch((e) => e);
  assert(error instanceof UsherError && error instanceof PageError);
  assert.deepEqual([error.code, error.status, error.outcome, error.conflicts[0].seat_id, keys.length], ['seats_unavailable', 409, 'not_applied', wanted.seat_ids[0], 1]);
  assert(error.help.startsWith(base));
});

test('a write whose answers are lost takes effect once', async () => {
  for (const bad of [lost, brokenOff, proxy(502)]) {
    const { client, keys } = unlucky(bad, bad);
    const wanted = wish();
    const hold = await client.reserve(wanted);
    assert.deepEqual(keys, Array(3).fill(keys[0]));
    assert.deepEqual((await usher.holds({ holder_id: wanted.holder_id })).items.map((h) => h.hold_id), [hold.hold_id]);
  }
});

test('a write stays in doubt when later tries are turned away, and its key gets the answer', async () => {
  for (const status of [429, 404]) { // a proxy says 404 while it knows no server
    const wanted = wish();
    const error = await unlucky(lost, proxy(status), proxy(status)).client.reserve(wanted).catch((e) => e);
    assert.deepEqual([error.code, error.outcome], [`http_${status}`, 'unknown']);
    assert.equal((await usher.reserve(wanted, { idempotencyKey: error.idempotencyKey })).status, 'held');
  }
});

test('a write without an idempotency key is not repeated in doubt', async () => {
  const { client, keys } = unlucky(lost);
  await assert.rejects(client.createKey({ name: 'gate', role: 'door' }), { code: 'network', outcome: 'unknown' });
  assert.deepEqual(keys, [null]);
  assert.equal((await usher.batch({ calls: [{ call: 'GET /v1/caller' }] })).answers[0].status, 200);
});

test('waits end: by a long Retry-After, a signal, and the timeout', async () => {
  await assert.rejects(unlucky(proxy(429, { 'Retry-After': '600' })).client.events(), { retryAfter: 600_000, outcome: null });
  await assert.rejects(unlucky(proxy(429, { 'Retry-After': '20' })).client.events({ signal: AbortSignal.timeout(100) }), { name: 'TimeoutError' });
  const silent: typeof fetch = (_, request) => new Promise((_, fail) => request?.signal?.addEventListener('abort', fail));
  await assert.rejects(new Backend({ base, fetch: silent, timeout: 10, attempts: 1 }).events(), { code: 'timeout' });
  for (const timeout of [0, Infinity]) await assert.rejects(usher.events({ timeout }), /timeout must be/);
});

test('a signal also ends a download that has begun', async () => {
  const stop = new AbortController();
  const endless = () => new Response(new ReadableStream());
  const text = (await unlucky(endless).client.download('/v1/events', { signal: stop.signal })).text();
  stop.abort();
  await assert.rejects(text, { name: 'AbortError' });
});

test('ids, queries and headers arrive as they were given', async () => {
  const { booking_id, holder_id } = await sold();
  assert.equal((await usher.booking(booking_id, { headers: { 'Usher-Holder': holder_id } })).booking_id, booking_id);
  await assert.rejects(usher.booking(booking_id, { holder_id: 'bob' }), { code: 'unknown_booking' });
  await assert.rejects(usher.booking(booking_id, { holder_id: '' }), { code: 'bad_request', field: 'holder_id' });
  await assert.rejects(usher.booking(`${booking_id}?`), { code: 'unknown_booking' });
  await assert.rejects(usher.booking('..'), TypeError);
  // @ts-expect-error the types know the parameters
  await assert.rejects(usher.events({ event: event_id }), { code: 'bad_request', field: 'event' });
  // @ts-expect-error and the fields
  await assert.rejects(usher.reserve({ event_id, seat_ids: 'west-1-1-1' }), { code: 'bad_request' });

  const nights = ['2030-06-01', '2030-06-02'];
  for (const event_date of nights) await usher.createEvent({ chart_id: 'metalist', venue_id: 'node', event_date });
  const stay = await usher.reserve({ holder_id: 'ada', items: nights.map((night) => ({ event_id: `node:${night}`, seat_ids: ['west-1-1-1'] })) });
  const fencing_tokens = Object.fromEntries((stay.items ?? []).map((item) => [item.event_id, item.fencing_token]));
  assert.equal(await usher.release(stay.hold_id, { fencing_tokens }), undefined);
  const changed = await usher.changeEvent('node:2030-06-01', { fees: { service: { per: 'ticket', amount: { amount: 100, currency: 'EUR' } } } });
  assert.equal(changed.fees?.service.amount?.amount, 100);
});

test('files go in and out', async () => {
  const csv = 'section,row,number\nStühle,A,1\n';
  for (const file of [csv, Buffer.from(csv)]) assert.equal((await usher.putChart('small', file, { dry_run: true })).seats, 1);
  const { booking_id } = await sold();
  assert.match(await (await usher.download('/v1/bookings', { event_id, format: 'csv' })).text(), new RegExp(`\n${booking_id},`));
  assert.match(await (await usher.download('/v1/bookings?format=csv', { event_id })).text(), /^.?booking_id,/);
  const { items: [{ ticket }] } = await usher.tickets(booking_id);
  assert.equal((await usher.ticketCode(ticket, { format: 'png' })).headers.get('Content-Type'), 'image/png');
});

test('the server reads all that a token says', async () => {
  const shop = await usher.createKey({ name: 'node-shop', role: 'shop' });
  const buyer = { holder_id: 'Åsa', events: [event_id], venues: ['metalist'], tier: 'fans' };
  const asBuyer = (more: Partial<Buyer>) => new Backend({ base, key: buyerToken({ ...shop, signing_key: `${shop.signing_key}\r\n` }, { ...buyer, ...more }) });
  const { holder_id, events, venues, tier, expires_at = '' } = await asBuyer({ seconds: 86_400 }).caller();
  assert.deepEqual({ holder_id, events, venues, tier }, buyer);
  assert(Math.abs(Date.parse(expires_at) - Date.now() - 86_400_000) < 60_000);
  await assert.rejects(asBuyer({ origin: 'https://shop.example' }).caller({ headers: { Origin: base } }), /is for pages of https:..shop.example/);
  assert.throws(() => asBuyer({ events: [], venues: undefined }), /events or venues/);
  assert.throws(() => asBuyer({ seconds: 86_401 }), /seconds/);
  assert.throws(() => buyerToken({ ...shop, signing_key: shop.secret }, buyer), /signing_key/);
});

test('a webhook is taken only with a fresh signature of the secret', () => {
  const secret = (fill: string) => `whsec_${Buffer.alloc(32, fill).toString('base64')}`;
  const body = '{"type":"booking.created","data":{"holder_id":"Åsa"}}';
  const signed = (fills: string, age = 0) => {
    const at = String(Math.floor(Date.now() / 1000) - age);
    const signatures = [...fills].map((fill) => `v1,${createHmac('sha256', Buffer.alloc(32, fill)).update(`msg_1.${at}.${body}`).digest('base64')}`);
    return { 'Webhook-Id': 'msg_1', 'Webhook-Timestamp': at, 'Webhook-Signature': signatures.join(' ') };
  };
  assert.equal(verifyWebhook(secret('a'), signed('ba'), body).id, 'msg_1');
  assert.equal(verifyWebhook(`\uFEFF${secret('b')}\r\n${secret('a')}\r\n`, new Headers(signed('a')), new TextEncoder().encode(body)).type, 'booking.created');
  for (const headers of [signed('b'), signed('a', 310), signed('a', -310), signed(''), { ...signed('a'), 'Webhook-Id': 'msg_2' }, {}]) {
    assert.throws(() => verifyWebhook(secret('a'), headers, body), { code: 'bad_webhook' });
  }
  assert.throws(() => verifyWebhook(secret('a'), signed('a'), `${body} `), { code: 'bad_webhook' });
  assert.throws(() => verifyWebhook(secret('a'), signed('a'), JSON.parse(body)), /Parsed JSON/);
  assert.throws(() => verifyWebhook('', signed('a'), body), /secret must be/);
});

test('a stock is delivered once, sold once, and refuses what is short', async () => {
  const { items } = await unlucky(lost).client.adjustStock('shop', { counts: { 'air.42': 1, socks: 50 } });
  assert.equal(items.socks.on_hand, 50);
  batches();
  await Promise.all(upTo(50).map(() => usher.adjustStock('shop', { counts: { socks: 1 } })));
  assert(batches() > 0);

  const basket = { stock_id: 'shop', counts: { 'air.42': 1, socks: 2 }, holder_id: 'ada' };
  const { hold_id } = await usher.reserve(basket);
  const sale = await unlucky(lost, brokenOff).client.confirm(hold_id, { reference: 'order-7' });
  assert.deepEqual(sale.counts, basket.counts);
  const refusal = await usher.reserve(basket).catch((error) => error);
  assert(refusal instanceof UsherError);
  assert.equal(refusal.code, 'out_of_stock');
  assert.deepEqual(refusal.counts_left, { 'air.42': 0 });
  assert.equal((await usher.stock('shop')).items.socks.free, 98);
});

test('a confirmation is retried without a key, and its rejection is final', async () => {
  await usher.adjustStock('kiosk', { counts: { socks: 1 } });
  const { hold_id } = await usher.reserve({ stock_id: 'kiosk', counts: { socks: 1 }, holder_id: 'ada' });
  assert.equal((await unlucky(lost).client.confirm(hold_id, { reference: 'order-1' })).payment_id, 'order-1');
  await assert.rejects(unlucky(lost).client.confirm(hold_id, { reference: 'order-2' }), { code: 'already_booked', outcome: 'not_applied' });
});
