import assert from 'node:assert/strict';
import test from 'node:test';
import { Usher } from '../static/usher.js';
import { Socket, later, until } from './encode.mjs';

const ORDER = { event_id: 'v:2030-01-01', seat_ids: ['a'], holder_id: 'h' };
const HELD = { hold_id: 'hold_1', status: 'held' };

const opened = [];
test.afterEach(() => opened.splice(0).forEach((usher) => usher.live().close()));

/** Returns a client with an open websocket. `fetched` has its calls over HTTP, which all succeed. */
function connected(options = {}) {
  Socket.all = [];
  const fetched = [];
  const fetch = async (url, init) => {
    fetched.push({ url, ...init });
    return new Response(JSON.stringify({ ...HELD, over: 'http' }), { status: 201 });
  };
  const usher = new Usher({ base: 'http://x', fetch, WebSocket: Socket, backoff: { base: 1, cap: 2 }, timeout: 50, ...options });
  opened.push(usher);
  usher.live().watchHold('hold_0', () => {});
  const socket = Socket.all[0];
  socket.open();
  socket.sent.length = 0; // without the subscription
  return { usher, socket, fetched };
}
const sent = (socket, n = 1) => until(() => socket.sent.length === n);

/** Makes one call, after which the client knows that the server takes them. */
async function known({ usher, socket }) {
  const call = usher.reserve(ORDER);
  await sent(socket);
  socket.say({ id: socket.sent[0].id, status: 201, body: HELD });
  await call;
  socket.sent.length = 0;
}

test('a call goes over the websocket when it is open', async () => {
  const { usher, socket, fetched } = connected({ holderId: 'ann' });
  const call = usher.reserve(ORDER, { idempotencyKey: 'order-1', admissionToken: 'adm' });
  await sent(socket);
  const [frame] = socket.sent;
  assert.deepEqual(frame, { id: frame.id, call: 'POST /v1/reservations', body: ORDER, idempotency_key: 'order-1', headers: { 'Admission-Token': 'adm', 'Usher-Holder': 'ann' } });
  socket.say({ id: frame.id, status: 201, headers: { Location: '/v1/reservations/hold_1' }, body: HELD });
  assert.deepEqual(await call, HELD);
  assert.equal(fetched.length, 0);
});

test('many calls are in flight at once, and responses come in any order', async () => {
  const all = connected();
  await known(all);
  const { usher, socket } = all;
  const calls = ['a', 'b', 'c'].map((id) => usher.event(id));
  await sent(socket, 3);
  for (const { id, call } of [...socket.sent].reverse()) socket.say({ id, status: 200, body: { event_id: call.slice(-1) } });
  assert.deepEqual((await Promise.all(calls)).map((e) => e.event_id), ['a', 'b', 'c']);
});

test('answers without a body, and refusals, are those of HTTP', async () => {
  const all = connected();
  await known(all);
  const { usher, socket, fetched } = all;
  const released = usher.release({ hold_id: 'hold_1', fencing_token: 9 });
  const refused = usher.reserve(ORDER, { attempts: 1 }).catch((e) => e);
  await sent(socket, 2);
  assert.equal(socket.sent[0].call, 'DELETE /v1/reservations/hold_1?fencing_token=9');
  socket.say({ id: socket.sent[0].id, status: 204 });
  socket.say({ id: socket.sent[1].id, status: 503, headers: { 'Retry-After': '2', 'X-Request-Id': 'R1' }, body: { code: 'no_quorum', outcome: 'unknown', retryable: true } });
  assert.equal(await released, null);
  const error = await refused;
  assert.deepEqual([error.code, error.status, error.outcome, error.retryAfter, error.requestId], ['no_quorum', 503, 'unknown', 2000, 'R1']);
  assert.equal(error.idempotencyKey, socket.sent[1].idempotency_key);
  assert.equal(fetched.length, 0);
});

test('a call that was cut off is repeated over HTTP with its key', async () => {
  const { usher, socket, fetched } = connected();
  const call = usher.reserve(ORDER);
  await sent(socket);
  socket.fail();
  assert.equal((await call).over, 'http');
  assert.equal(fetched.length, 1);
  assert.equal(fetched[0].headers['Idempotency-Key'], socket.sent[0].idempotency_key);
  assert.deepEqual(JSON.parse(fetched[0].body), ORDER);
});

test('a call that was cut off stays unknown if HTTP turns it away', async () => {
  const { usher, socket } = connected({ attempts: 1, fetch: async () => Response.json({ code: 'rate_limited', retryable: true, outcome: 'not_applied' }, { status: 429 }) });
  const call = usher.reserve(ORDER);
  await sent(socket);
  socket.fail();
  await assert.rejects(call, { code: 'rate_limited', outcome: 'unknown' });
});

test('a call that is not answered in time is repeated over HTTP with its key', async () => {
  const { usher, socket, fetched } = connected();
  assert.equal((await usher.reserve(ORDER)).over, 'http');
  assert.equal(fetched[0].headers['Idempotency-Key'], socket.sent[0].idempotency_key);
});

test('a server with --no-calls gets one call, and then HTTP', async () => {
  const { usher, socket, fetched } = connected();
  const calls = [usher.reserve(ORDER), usher.reserve(ORDER)];
  await sent(socket);
  socket.say({ id: socket.sent[0].id, error: { code: 'bad_request', message: 'subscribe: a frame must have exactly one of subscribe, unsubscribe and focus' } });
  await Promise.all(calls);
  await usher.reserve(ORDER);
  assert.deepEqual([socket.sent.length, fetched.length], [1, 3]);
});

test('after a new connection, which may lead to another server, the websocket is tried again', async () => {
  const { usher, socket } = connected();
  const call = usher.reserve(ORDER);
  await sent(socket);
  socket.say({ id: socket.sent[0].id, error: { code: 'bad_request', message: 'subscribe: …' } });
  await call;
  socket.fail();
  await until(() => Socket.all.length === 2);
  const next = Socket.all[1];
  next.open();
  next.sent.length = 0;
  const again = usher.reserve(ORDER);
  await sent(next);
  next.say({ id: next.sent[0].id, status: 201, body: HELD });
  assert.deepEqual(await again, HELD);
});

test('what caches may have, and calls with headers for a proxy, go over HTTP', async () => {
  const plain = connected();
  await plain.usher.seatList('e');
  assert.deepEqual([plain.socket.sent.length, plain.fetched.length], [0, 1]);
  const withHeaders = connected({ headers: () => ({ Authorization: 'Bearer x' }) });
  await withHeaders.usher.reserve(ORDER);
  assert.deepEqual([withHeaders.socket.sent.length, withHeaders.fetched.length], [0, 1]);
});

test('aborting a call ends it at once, and its late answer is ignored', async () => {
  const { usher, socket, fetched } = connected();
  const stop = new AbortController();
  const call = usher.reserve(ORDER, { signal: stop.signal });
  await sent(socket);
  stop.abort();
  await assert.rejects(call, { name: 'AbortError' });
  socket.say({ id: socket.sent[0].id, status: 201, body: HELD });
  await later();
  assert.equal(fetched.length, 0);
});

test('what the server takes over HTTP only is repeated there', async () => {
  const { usher, socket, fetched } = connected();
  const call = usher.reserve(ORDER);
  await sent(socket);
  socket.say({ id: socket.sent[0].id, status: 400, body: { code: 'http_only', outcome: 'not_applied' } });
  assert.equal((await call).over, 'http');
  assert.equal(fetched.length, 1);
});
