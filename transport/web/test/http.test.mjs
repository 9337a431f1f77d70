import assert from 'node:assert/strict';
import test from 'node:test';
import { Usher, UsherError } from '../static/usher.js';
import { jitter, newKey } from '../static/client/backoff.js';
import { retryAfter } from '../static/client/errors.js';

/** Returns a client whose server gives these answers in turn: responses, functions that make one, or errors to throw. */
function scripted(...answers) {
  const calls = [];
  const fetch = async (url, init) => {
    calls.push({ url, ...init });
    const answer = answers.shift() ?? problem(500, { code: 'script_over' });
    if (answer instanceof Error) throw answer;
    return typeof answer === 'function' ? answer(init) : answer;
  };
  return { calls, usher: new Usher({ base: 'http://x/', fetch, backoff: { base: 1, cap: 2 }, timeout: 50 }) };
}
const json = (status, body, headers = {}) => new Response(body === null ? null : JSON.stringify(body), { status, headers: { 'Usher-Cluster': 'unnamed', ...headers } });
const problem = (status, body, headers) => json(status, { retryable: false, ...body }, headers);

const ORDER = { event_id: 'v:2030-01-01', seat_ids: ['a'], holder_id: 'h' };

test('a write carries one key through all its repetitions', async () => {
  const { calls, usher } = scripted(problem(503, { code: 'no_quorum', retryable: true, outcome: 'unknown' }), new TypeError('reset'), json(201, { hold_id: 'hold_1' }));
  assert.equal((await usher.reserve(ORDER)).hold_id, 'hold_1');
  assert.equal(calls.length, 3);
  const keys = new Set(calls.map((c) => c.headers['Idempotency-Key']));
  assert.equal(keys.size, 1);
  assert.match([...keys][0], /^[0-9a-f-]{36}$/);
  assert.deepEqual(JSON.parse(calls[2].body), ORDER);
  assert.equal(calls[0].url, 'http://x/v1/reservations');
});

test('a write whose answer was lost stays unknown when later tries are turned away', async () => {
  const busy = () => problem(429, { code: 'rate_limited', retryable: true, outcome: 'not_applied' });
  const outcome = (...answers) => scripted(...answers).usher.reserve(ORDER, { attempts: 2 }).catch((error) => error.outcome);
  assert.equal(await outcome(new TypeError('reset'), busy), 'unknown');
  assert.equal(await outcome(new TypeError('reset'), problem(401, { code: 'unauthenticated', outcome: 'not_applied' })), 'unknown');
  assert.equal(await outcome(new TypeError('reset'), problem(403, { code: 'check_required', outcome: 'not_applied' })), 'unknown');
  assert.equal(await outcome(new TypeError('reset'), problem(409, { code: 'seats_unavailable', outcome: 'not_applied' })), 'unknown');
  assert.equal(await outcome(new TypeError('reset'), problem(409, { code: 'seats_unavailable', outcome: 'not_applied', remembered: true })), 'not_applied');
  assert.equal(await outcome(busy, busy), 'not_applied');
});

test('a write stays unknown when the user tries again, and is turned away', async () => {
  const busy = () => problem(429, { code: 'rate_limited', retryable: true, outcome: 'not_applied' });
  const { usher } = scripted(new TypeError('reset'), busy, json(201, {}), busy);
  const press = () => usher.reserve(ORDER, { attempts: 1, idempotencyKey: 'press' }).then(() => 'applied', (error) => error.outcome);
  assert.deepEqual([await press(), await press(), await press(), await press()], ['unknown', 'unknown', 'applied', 'not_applied']);
});

test('the option reads names where shared answers are read', async () => {
  const urls = [];
  const usher = new Usher({ base: 'http://x', reads: 'http://reads/', fetch: async (url) => (urls.push(url), json(200, {})) });
  await usher.event('v:2030-01-01');
  await usher.reserve(ORDER);
  assert.deepEqual([usher.reads, ...urls], ['http://reads', 'http://reads/v1/events/v:2030-01-01', 'http://x/v1/reservations']);
});

test('two writes have two keys, and a given key is kept', async () => {
  const { calls, usher } = scripted(json(201, {}), json(201, {}), json(201, {}));
  await usher.reserve(ORDER);
  await usher.reserve(ORDER);
  await usher.reserve(ORDER, { idempotencyKey: 'mine', admissionToken: 'adm' });
  assert.notEqual(calls[0].headers['Idempotency-Key'], calls[1].headers['Idempotency-Key']);
  assert.equal(calls[2].headers['Idempotency-Key'], 'mine');
  assert.equal(calls[2].headers['Admission-Token'], 'adm');
});

test('a refusal is final and says everything', async () => {
  const refusal = { code: 'seats_unavailable', outcome: 'not_applied', detail: 'taken', conflicts: [{ seat_id: 'a', status: 'held' }], alternatives: [['b']] };
  const { calls, usher } = scripted(problem(409, refusal));
  const error = await usher.reserve(ORDER).catch((e) => e);
  assert.ok(error instanceof UsherError);
  assert.deepEqual([error.code, error.status, error.retryable, error.outcome, error.detail], ['seats_unavailable', 409, false, 'not_applied', 'taken']);
  assert.deepEqual([error.conflicts, error.alternatives], [refusal.conflicts, refusal.alternatives]);
  assert.equal(calls.length, 1);
});

test('an error has all fields of the answer, and an absolute address for help', async () => {
  const over = { code: 'not_on_sale', outcome: 'not_applied', sale_over: true, offsale_at: '2030-05-01T21:59:59Z', help: '/docs/api/errors#not_on_sale' };
  const error = await scripted(problem(409, over)).usher.reserve(ORDER).catch((e) => e);
  assert.deepEqual([error.sale_over, error.offsale_at, error.help], [true, over.offsale_at, 'http://x/docs/api/errors#not_on_sale']);
});

test('an outage ends with the truth: unknown for a write, null for a read', async () => {
  const down = Array.from({ length: 10 }, () => new TypeError('down'));
  const { calls, usher } = scripted(...down);
  const write = await usher.reserve(ORDER).catch((e) => e);
  assert.deepEqual([write.code, write.outcome, write.retryable, calls.length], ['network', 'unknown', true, 5]);
  assert.equal(write.idempotencyKey, calls[0].headers['Idempotency-Key']);
  const read = await usher.event('e').catch((e) => e);
  assert.deepEqual([read.outcome, read.retryable], [null, true]);
});

test('an HTML error page from a proxy is read cautiously', async () => {
  const html = () => new Response('<html>bad gateway</html>', { status: 502 });
  const { usher } = scripted(html, html);
  const error = await usher.book({ hold_id: 'h', payment: { method: 'sandbox' } }, { attempts: 2 }).catch((e) => e);
  assert.deepEqual([error.code, error.outcome, error.retryable], ['http_502', 'unknown', true]);
});

test('a server that does not answer is given up on, and asked again', async () => {
  const hang = ({ signal }) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  const { usher } = scripted(hang, json(200, { event_id: 'e' }));
  assert.equal((await usher.event('e')).event_id, 'e');
});

test('aborting ends at once, also between attempts', async () => {
  const stop = new AbortController();
  const { calls, usher } = scripted(problem(503, { code: 'no_quorum', retryable: true }, { 'Retry-After': '60' }));
  const waiting = usher.event('e', { signal: stop.signal });
  setTimeout(() => stop.abort(), 10);
  await assert.rejects(waiting, { name: 'AbortError' });
  assert.equal(calls.length, 1);
});

test('paths keep ids whole', async () => {
  const { calls, usher } = scripted(json(200, {}), json(200, {}), json(204, null));
  await usher.event('wembley:2024-08-16:19:30');
  await usher.seatList('a:b', { section: 'A & B', minVersion: 7 });
  assert.equal(await usher.release({ hold_id: 'hold/1', fencing_token: 9 }), null);
  assert.deepEqual(calls.map((c) => c.url), ['http://x/v1/events/wembley:2024-08-16:19:30', 'http://x/v1/events/a:b/seats?section=A+%26+B&min_version=7', 'http://x/v1/reservations/hold%2F1?fencing_token=9']);
});

test('the packed map, and nothing when nothing has changed', async () => {
  const bytes = new Response(Uint8Array.from([1, 2]), { headers: { 'Content-Type': 'application/vnd.usher.seats', 'Usher-Version': '12', 'Usher-Epoch': 'ab', ETag: '"x"' } });
  const { calls, usher } = scripted(bytes, new Response(null, { status: 304 }));
  assert.deepEqual(await usher.seats('e'), { version: 12, epoch: 'ab', etag: '"x"', stale: 0, packed: Uint8Array.from([1, 2]) });
  assert.equal(await usher.seats('e', { etag: '"x"' }), null);
  assert.deepEqual([calls[0].headers.Accept, calls[1].headers['If-None-Match']], ['application/vnd.usher.seats', '"x"']);
});

test('JSON from a cache is never taken for a packed map', async () => {
  const { calls, usher } = scripted(json(200, { seats: [] }, { 'Content-Type': 'application/json' }));
  await assert.rejects(usher.seats('e'), { code: 'bad_answer' });
  assert.equal(calls[0].url, 'http://x/v1/events/e/seats?format=packed');
});

test('a payment that takes long is not an error', async () => {
  const { usher } = scripted(new Response(null, { status: 202, headers: { 'Usher-Cluster': 'unnamed', Location: '/v1/reservations/h' } }));
  assert.deepEqual(await usher.book({ hold_id: 'h', payment: { method: 'sandbox' } }), { status: 'paying', hold_id: 'h' });
});

test('a hold over several events, the fence, and the rest by their paths', async () => {
  const { calls, usher } = scripted(json(204, null), json(200, { valid: true }), json(200, {}), json(200, { items: [] }), json(200, {}));
  await usher.release({ hold_id: 'h', fencing_token: 1, fencing_tokens: { 'v:2030-01-01': 4, 'v:2030-01-02': 5 } });
  assert.equal((await usher.fence('h', 7)).valid, true);
  await usher.seatList('e', { versions: true });
  await usher.blocks('e');
  await usher.allot('e', ['a'], { channel: 'club', channel_key: '12345678' });
  const search = new URL(calls[0].url).searchParams;
  assert.deepEqual([...search], [['fencing_tokens[v:2030-01-01]', '4'], ['fencing_tokens[v:2030-01-02]', '5']]);
  assert.deepEqual(calls.slice(1).map((c) => c.url), ['http://x/v1/reservations/h/fence?token=7', 'http://x/v1/events/e/seats?versions=1', 'http://x/v1/events/e/blocks', 'http://x/v1/events/e/seats']);
  assert.deepEqual(JSON.parse(calls[4].body), { action: 'allot', seat_ids: ['a'], channel: 'club', channel_key: '12345678' });
});

test('errors carry what they know', async () => {
  const refusals = [
    { code: 'seats_unavailable', outcome: 'not_applied', version: 9, event_id: 'e', areas: [{ area_id: 'pit', left: 1 }], suggested: [{ wanted: 'a', got: 'b' }] },
    { code: 'limit_exceeded', outcome: 'not_applied', limit: 4, has: 3 },
    { code: 'orphan_seats', outcome: 'not_applied', seat_ids: ['a'] },
  ];
  const { usher } = scripted(...refusals.map((r) => problem(409, r)));
  const taken = await usher.reserve(ORDER).catch((e) => e);
  assert.deepEqual([taken.version, taken.event_id, taken.areas, taken.suggested, taken.conflicts], [9, 'e', refusals[0].areas, refusals[0].suggested, []]);
  const limit = await usher.reserve(ORDER).catch((e) => e);
  assert.deepEqual([limit.limit, limit.has, limit.areas], [4, 3, []]);
  assert.deepEqual((await usher.reserve(ORDER).catch((e) => e)).seat_ids, ['a']);
});

test('seats that are undecided are asked for again, with the same key', async () => {
  const { calls, usher } = scripted(problem(409, { code: 'seats_unavailable', retryable: true, outcome: 'not_applied' }), json(201, { hold_id: 'hold_1' }));
  assert.equal((await usher.reserve(ORDER)).hold_id, 'hold_1');
  assert.equal(calls[0].headers['Idempotency-Key'], calls[1].headers['Idempotency-Key']);
});

test('small things', () => {
  assert.equal(retryAfter('3'), 3000);
  assert.equal(retryAfter('nonsense'), 0);
  assert.equal(retryAfter(new Date(5000).toUTCString(), 2000), 3000);
  assert.notEqual(newKey(), newKey());
  for (let n = 0; n < 100; n++) assert.ok(jitter(n, { base: 10, cap: 100 }) <= 100);
});

test('a failed payment is not repeated by itself, a lost answer is', async () => {
  const { calls, usher } = scripted(problem(502, { code: 'payment_failed', retryable: true, outcome: 'not_applied' }));
  await assert.rejects(usher.book({ hold_id: 'h', payment: { method: 'sandbox' } }), { code: 'payment_failed', retryable: true });
  assert.equal(calls.length, 1);
  const again = scripted(problem(503, { code: 'no_quorum', retryable: true, outcome: 'unknown' }), json(201, { booking_id: 'b' }));
  assert.equal((await again.usher.book({ hold_id: 'h', payment: { method: 'sandbox' } })).booking_id, 'b');
  assert.equal(again.calls[0].headers['Idempotency-Key'], again.calls[1].headers['Idempotency-Key']);
});

test('what a payment that takes long wants done', async () => {
  const { usher } = scripted(json(202, { hold_id: 'h', status: 'paying', payment: { status: 'pending', next: { client_secret: 'x' } } }));
  assert.deepEqual((await usher.book({ hold_id: 'h', payment: { method: 'stripe' } })).payment.next, { client_secret: 'x' });
});

test('bookings: one holder’s, cancelled in part or whole, listed, followed', async () => {
  const { calls, usher } = scripted(...Array.from({ length: 6 }, () => json(200, {})));
  await usher.booking('book/1', { holderId: 'ann' });
  await usher.cancel('b');
  await usher.cancel('b', { holderId: 'ann', seatIds: [], areas: [] });
  await usher.cancel('b', { holderId: 'ann', seatIds: ['s1'] });
  await usher.bookings({ event_id: 'e', status: 'booked' });
  await usher.feed({ after: 'p', wait_seconds: 10 });
  assert.deepEqual(calls.map((c) => `${c.method} ${c.url.replace('http://x/v1', '')} ${c.body ?? ''}`.trim()), [
    'GET /bookings/book%2F1?holder_id=ann',
    'DELETE /bookings/b',
    'DELETE /bookings/b?holder_id=ann',
    'POST /bookings/b/cancel?holder_id=ann {"seat_ids":["s1"]}',
    'GET /bookings?event_id=e&status=booked',
    'GET /feed?after=p&wait_seconds=10',
  ]);
});

test('reads go to the listener that the server names, and back if it cannot be reached', async () => {
  const events = () => json(200, { items: [] }, { 'Usher-Reads': 'http://x:81' });
  const { calls, usher } = scripted(events(), json(200, {}), json(201, {}), new TypeError('refused'), json(200, {}), events(), json(200, {}));
  await usher.events();
  await usher.event('v:2030-01-01');
  await usher.reserve(ORDER);
  await usher.event('v:2030-01-01');
  await usher.events();
  await usher.event('v:2030-01-01');
  assert.deepEqual(calls.map((c) => new URL(c.url).host), ['x', 'x:81', 'x', 'x:81', 'x', 'x', 'x']);
});

test('headers for the server go to no other listener', async () => {
  const calls = [];
  const fetch = async (url) => (calls.push(url), json(200, {}, { 'Usher-Reads': 'http://x:81' }));
  const usher = new Usher({ base: 'http://x', fetch, headers: () => ({ Authorization: 'secret' }) });
  await usher.events();
  await usher.event('v:2030-01-01');
  assert.equal(new URL(calls[1]).host, 'x');
});

test('the calls of the box office', async () => {
  const holderId = 'ann';
  for (const [call, want, body] of [
    [(u) => u.changeEvent('v:1', { name: null }), 'PATCH /v1/events/v:1', { name: null }],
    [(u) => u.cancelEvent('v:1', { reason: 'ill' }), 'POST /v1/events/v:1/cancel', { reason: 'ill' }],
    [(u) => u.holds({ holder_id: holderId }), 'GET /v1/reservations?holder_id=ann'],
    [(u) => u.changeOrder('b', { email: null }), 'PATCH /v1/bookings/b', { email: null }],
    [(u) => u.move('b', { seats: { a: 'c' } }), 'POST /v1/bookings/b/move', { seats: { a: 'c' } }],
    [(u) => u.joinWaitlist('v:1', { quantity: 2 }), 'POST /v1/events/v:1/waitlist', { quantity: 2 }],
    [(u) => u.waitlistEntry('w', { holderId }), 'GET /v1/waitlist/w?holder_id=ann'],
    [(u) => u.changeWaitlistEntry('w', { voucher: 'V' }), 'PUT /v1/waitlist/w/tickets', { voucher: 'V' }],
    [(u) => u.leaveWaitlist('w'), 'DELETE /v1/waitlist/w'],
    [(u) => u.giveBack('b', { seatIds: ['a'], holderId }), 'POST /v1/bookings/b/resale?holder_id=ann', { seat_ids: ['a'] }],
    [(u) => u.giveBack('b'), 'POST /v1/bookings/b/resale', {}],
    [(u) => u.resale('b'), 'GET /v1/bookings/b/resale'],
    [(u) => u.previewCancel('b', { ticketIds: ['t'] }), 'POST /v1/bookings/b/cancel/preview', { ticket_ids: ['t'] }],
    [(u) => u.takeBack('b', { seatId: 'a' }), 'DELETE /v1/bookings/b/resale?seat_id=a'],
    [(u) => u.giveBack('b', { ticketIds: ['t'] }), 'POST /v1/bookings/b/resale', { ticket_ids: ['t'] }],
    [(u) => u.cancel('b', { ticketIds: ['t'] }), 'POST /v1/bookings/b/cancel', { ticket_ids: ['t'] }],
    [(u) => u.takeBack('b', { ticketId: 't' }), 'DELETE /v1/bookings/b/resale?ticket_id=t'],
    [(u) => u.ticketCode('t'), 'GET /v1/tickets/t/code'],
    [(u) => u.tickets('b'), 'GET /v1/bookings/b/tickets'],
    [(u) => u.ticketKeys('v:1'), 'GET /v1/events/v:1/ticket-keys'],
    [(u) => u.checkIn({ ticket: 't', door: 'north' }), 'POST /v1/checkins', { ticket: 't', door: 'north' }],
    [(u) => u.undoCheckIn('c'), 'DELETE /v1/checkins/c'],
  ]) {
    const { calls, usher } = scripted(json(200, {}));
    await call(usher);
    assert.deepEqual([`${calls[0].method} ${calls[0].url.replace('http://x', '')}`, calls[0].body && JSON.parse(calls[0].body)], [want, body]);
  }
});

test('a move says when its payment goes on, and never pays again by itself', async () => {
  const { calls, usher } = scripted(json(202, { booking_id: 'b' }), problem(409, { code: 'payment_in_progress', retryable: true }));
  assert.deepEqual(await usher.move('b', {}), { booking_id: 'b', pending: true });
  await assert.rejects(usher.move('b', {}), { code: 'payment_in_progress' });
  assert.equal(calls.length, 2);
});
