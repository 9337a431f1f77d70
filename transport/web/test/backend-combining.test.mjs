import assert from 'node:assert/strict';
import { getEventListeners, once } from 'node:events';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { Backend, UsherError } from '../backend/index.js';
import { burst, clock, granted, mock, never, problem, respond, slowLookups, wish } from './backend.mjs';

const holders = (results) => results.map((result) => result.holder_id ?? result.code ?? result.name);
const everybody = (n) => Array.from({ length: n }, (_, i) => `h${i}`);
const sizes = (server) => server.batches().map((batch) => batch.body.calls.length);

/** Makes a server answer each call of a batch on a line of its own, as it ends. */
function streaming(server) {
  server.batch = async (request) => {
    request.response.writeHead(200, { 'Content-Type': 'application/x-ndjson' });
    await Promise.all(server.answers(request).map(async (answer) => request.response.write(`${JSON.stringify(await answer)}\n`)));
    request.response.end();
  };
}

test('lone calls are plain requests on one connection, also of several clients', async (t) => {
  const server = await mock(t);
  for (const holder of everybody(20)) assert.equal((await new Backend({ base: server.base }).reserve(wish(holder))).holder_id, holder);
  assert.deepEqual([server.requests.length, sizes(server), server.connections], [20, [], 1]);
});

test('no call waits for a timer', async (t) => {
  const server = await mock(t);
  const usher = new Backend({ base: server.base });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  assert.deepEqual(holders(await Promise.all(burst(usher, 1))), everybody(1));
  assert.deepEqual(holders(await Promise.all(burst(usher, 50))), everybody(50));
});

test('bursts that are not combined keep their connections', async (t) => {
  const server = await mock(t);
  const usher = new Backend({ base: server.base, combine: false });
  for (let i = 0; i < 5; i++) await Promise.all(burst(usher, 32));
  assert.deepEqual([server.requests.length, server.connections], [160, 32]);
});

test('concurrent calls share a batch, and each keeps its key, headers, answer and error', async (t) => {
  const refused = { ...problem(409, 'seats_unavailable', { help: '/docs/api/errors#seats_unavailable' }), headers: { 'X-Request-Id': 'B.3' } };
  const server = await mock(t, { answer: (call) => (call.body.holder_id === 'h5' ? refused : granted(call)) });
  const usher = new Backend({ base: `${server.base}/usher/`, key: 'usk_1' });
  const results = await Promise.all(burst(usher, 8, (i) => ({ idempotencyKey: `"${i}`, headers: { 'Usher-Holder': `Å${i}`, 'Admission-Token': `t${i}` } })));

  assert.deepEqual(holders(results), everybody(8).with(5, 'seats_unavailable'));
  const error = results[5];
  assert(error instanceof UsherError);
  assert.deepEqual([error.status, error.outcome, error.idempotencyKey, error.requestId, error.help], [409, 'not_applied', '"5', 'B.3', `${server.base}/usher/docs/api/errors#seats_unavailable`]);
  const [batch] = server.batches();
  assert.deepEqual([server.requests.length, batch.url, batch.headers.authorization, batch.headers['usher-holder']], [3, '/usher/v1/batch', 'Bearer usk_1', undefined]);
  assert.deepEqual(batch.body.calls[0], {
    id: 0, call: 'POST /v1/reservations', idempotency_key: '"2', headers: { 'usher-holder': "UTF-8''%c3%85%32", 'admission-token': 't2' }, body: wish('h2'),
  });
});

test('a full batch leaves at once', async (t) => {
  const server = await mock(t);
  const usher = new Backend({ base: server.base });
  assert.deepEqual(holders(await Promise.all(burst(usher, 2102))), everybody(2102));
  assert.deepEqual(sizes(server).sort(), [100, 1000, 1000]);
  server.requests = [];
  await Promise.all(everybody(100).map((holder) => usher.reserve(wish(holder.padEnd(10_000)))));
  assert(sizes(server).length >= 4 && server.batches().every((batch) => batch.headers['content-length'] < 280_000));
});

test('calls never share authority', async (t) => {
  const server = await mock(t);
  const own = [{ Authorization: 'Bearer buyer' }, { Cookie: 'session=1' }, { 'X-Tenant': 'a' }];
  const shop = new Backend({ base: server.base, key: 'shop' });
  const other = new Backend({ base: server.base, key: 'other' });
  await Promise.all([...burst(shop, 8, (i) => ({ idempotencyKey: `shop${i}`, headers: own[i - 5] })), ...burst(other, 5, (i) => ({ idempotencyKey: `other${i}` }))]);
  const batches = server.batches().map((batch) => `${batch.headers.authorization}: ${batch.body.calls.map((call) => call.idempotency_key)}`);
  assert.deepEqual(batches.sort(), ['Bearer other: other2,other3,other4', 'Bearer shop: shop2,shop3,shop4']);
  assert.equal(server.calls.find((call) => call.key === 'shop5').headers.authorization, 'Bearer buyer');
});

test('with its own fetch, which may add credentials, a client combines only if told to', async (t) => {
  for (const [combine, want] of [[undefined, []], [true, [4]]]) {
    const server = await mock(t);
    streaming(server);
    assert.deepEqual(holders(await Promise.all(burst(new Backend({ base: server.base, fetch, combine }), 6))), everybody(6));
    assert.deepEqual(sizes(server), want);
  }
});

test('payments, long polls, exports, large calls and writes without a key go alone, and delay no other', async (t) => {
  const server = await mock(t, { answer: (call) => (call.call === 'POST /v1/reservations' || call.body?.payment?.method === 'external' ? granted(call) : never()) });
  const usher = new Backend({ base: server.base });
  const stop = new AbortController();
  const { signal } = stop;
  const first = burst(usher, 3);
  const slow = [
    usher.book({ hold_id: 'a', payment: { method: 'stripe' } }, { signal }),
    usher.book({ hold_id: 'a' }, { signal }),
    usher.queue('ticket', { wait_seconds: 30, signal }),
    usher.feed({ signal }),
    usher.download('/v1/bookings', { format: 'csv', signal }),
    usher.cancel('b', { reason: 'x'.repeat(17_000) }, { signal }),
    usher.createKey({ name: 'gate' }, { signal }),
  ];
  await Promise.all([...first, usher.book({ hold_id: 'a', payment: { method: 'external' } })]);
  assert.deepEqual(server.batches().map((batch) => batch.body.calls.map((call) => call.call)), [['POST /v1/reservations', 'POST /v1/bookings']]);
  stop.abort();
  await Promise.all(slow.map((call) => assert.rejects(call, { name: 'AbortError' })));
});

test('slow calls in both slots and in a batch delay no other', async (t) => {
  const slow = ['h0', 'h1', 'h2'];
  const server = await mock(t, { answer: (call) => (slow.includes(call.body.holder_id) ? never() : granted(call)) });
  streaming(server);
  const stop = new AbortController();
  const calls = burst(new Backend({ base: server.base }), 6, () => ({ signal: stop.signal }));
  assert.deepEqual(holders(await Promise.all(calls.slice(3))), ['h3', 'h4', 'h5']);
  assert.match(server.batches()[0].headers.accept, /x-ndjson/);
  stop.abort();
});

test('answers may be split anywhere, and only the calls that a broken stream has not answered are sent again', async (t) => {
  const server = await mock(t, {
    async batch({ response }) {
      response.writeHead(200, { 'Content-Type': 'application/x-ndjson' });
      const lines = '{"id":2,"status":201,"body":{"holder_id":"Åsa"}}\n{"id":"length"}\n{"id":0,"status":201,"bo';
      for (const byte of Buffer.from(lines)) await new Promise((written) => response.write(Buffer.of(byte), written));
      response.socket.end();
    },
  });
  const results = await Promise.all(burst(new Backend({ base: server.base }), 5, (i) => ({ idempotencyKey: `k${i}`, attempts: i === 3 ? 1 : 2 })));
  assert.deepEqual(holders(results), ['h0', 'h1', 'h2', 'network', 'Åsa']);
  assert.equal(results[3].outcome, 'unknown');
  assert.deepEqual(server.calls.map((call) => call.key).sort(), ['k0', 'k1', 'k2']);
});

test('a call that is aborted in the queue is never sent', async (t) => {
  const server = await mock(t);
  const stop = new AbortController();
  const calls = burst(new Backend({ base: server.base }), 5, (i) => (i === 3 ? { signal: stop.signal } : {}));
  stop.abort({ code: 'gone' });
  assert.deepEqual(holders(await Promise.all(calls)), everybody(5).with(3, 'gone'));
  assert.deepEqual(sizes(server), [2]);
});

test("a call's signal or timeout ends only that call of a batch", async (t) => {
  const { promise: answered, resolve: answer } = Promise.withResolvers();
  const server = await mock(t, { answer: (call, request) => (request.url === '/v1/batch' ? answered.then(() => granted(call)) : granted(call)) });
  const stop = new AbortController();
  const calls = burst(new Backend({ base: server.base }), 5, (i) => ({ 2: { signal: stop.signal }, 3: { timeout: 1000, attempts: 1 } })[i]);
  await server.until(() => sizes(server).length > 0);
  stop.abort();
  assert.equal((await calls[2]).name, 'AbortError');
  const late = await calls[3];
  assert.deepEqual([late.code, late.outcome], ['timeout', 'unknown']);
  answer();
  assert.equal((await calls[4]).holder_id, 'h4');
  assert.equal(server.requests.length, 3);
});

test('a call that times out while its batch is connecting may still be applied', async (t) => {
  const server = await mock(t);
  const connect = slowLookups(t);
  const usher = new Backend({ base: server.base.replace('127.0.0.1', 'localhost') });
  const calls = burst(usher, 5, (i) => (i === 3 ? { timeout: 200, attempts: 1 } : {}));
  const error = await calls[3];
  connect();
  await Promise.all(calls);
  assert(server.calls.some((call) => call.body.holder_id === 'h3'));
  assert.deepEqual([error.code, error.outcome], ['timeout', 'unknown']);
});

test('a batch is aborted with its last call, and a shared signal has one listener meanwhile', async (t) => {
  const server = await mock(t, { answer: never });
  const stop = new AbortController();
  const calls = burst(new Backend({ base: server.base }), 50, () => ({ signal: stop.signal }));
  await server.until(() => server.requests.length === 3);
  assert.equal(getEventListeners(stop.signal, 'abort').length, 1);
  stop.abort();
  await Promise.all([...calls, ...server.requests.map(({ response }) => once(response, 'close'))]);
  assert.equal(getEventListeners(stop.signal, 'abort').length, 0);
});

test('if a batch is refused, its calls go alone in the same attempt, and batches are tried again later', async (t) => {
  const advance = clock(t);
  for (const refusal of [problem(404, 'not_found'), { status: 403, body: '<html>' }, { status: 302 }, { status: 501 }, problem(503, 'overloaded')]) {
    const server = await mock(t, { batch: ({ response }) => respond(response, refusal) });
    const usher = new Backend({ base: server.base, attempts: 1 });
    assert.deepEqual(holders(await Promise.all(burst(usher, 6))), everybody(6));
    advance(30_000);
    await Promise.all(burst(usher, 6));
    assert.equal(sizes(server).length, refusal.status === 503 ? 2 : 1);
    server.requests = [];
    advance(30_000);
    await Promise.all(burst(usher, 6));
    assert.equal(sizes(server).length, 1);
  }
});

test('any other failure of a batch is a failed attempt of each call', async (t) => {
  const cases = [
    [{ status: 502, body: '<html>' }, 'http_502', 'unknown'],
    [{ status: 200, body: '<html>' }, 'bad_answer', 'unknown'],
    [{ status: 200, body: { answers: [] } }, 'bad_answer', 'unknown'],
    [problem(503, 'overloaded', { outcome: 'unknown' }), 'overloaded', 'unknown'],
    [problem(429, 'rate_limited'), 'rate_limited', 'unknown'], // since the keys are the caller's
  ];
  for (const [failure, code, outcome] of cases) {
    const server = await mock(t, { batch: ({ response }) => respond(response, failure) });
    const results = await Promise.all(burst(new Backend({ base: server.base }), 5, (i) => ({ idempotencyKey: `k${i}`, attempts: i === 4 ? 2 : 1 })));
    assert.deepEqual(holders(results), ['h0', 'h1', code, code, 'h4']);
    assert.deepEqual(results.slice(2, 4).map((error) => [error.outcome, error.idempotencyKey]), [[outcome, 'k2'], [outcome, 'k3']]);
  }
});

test('an operation that is http_only goes alone, while others are still combined', async (t) => {
  const server = await mock(t, { answer: (call, request) => (request.url === '/v1/batch' && call.body ? problem(400, 'http_only') : granted(call)) });
  const usher = new Backend({ base: server.base, attempts: 1 });
  assert.deepEqual(holders(await Promise.all(burst(usher, 5))), everybody(5));
  server.requests = [];
  await Promise.all([...burst(usher, 5), ...everybody(6).map((id) => usher.reservation(id))]);
  assert.deepEqual([...new Set(server.batches().flatMap((batch) => batch.body.calls.map((call) => call.call.split(' ')[0])))], ['GET']);
});

test('a call that overloads a batch is retried alone', async (t) => {
  const server = await mock(t, { answer: (call, request) => (request.url === '/v1/batch' ? problem(503, 'overloaded') : granted(call)) });
  t.mock.method(Math, 'random', () => 0); // all retries are due together
  assert.deepEqual(holders(await Promise.all(burst(new Backend({ base: server.base, attempts: 2 }), 10))), everybody(10));
});

test('a compressed response is read, and a truncated one is lost', async (t) => {
  const packed = gzipSync('{"items":["Åsa"]}');
  const bodies = [[packed, 'gzip'], [packed.subarray(0, -9), 'gzip'], ['{"items":[]}', 'identity']];
  const server = await mock(t, {
    answer(_, { response }) {
      const [body, encoding] = bodies.shift();
      response.writeHead(200, { 'Content-Encoding': encoding, 'Content-Length': packed.length }).write(body, () => body === packed || response.socket.end());
      if (body === packed) response.end();
      return never();
    },
  });
  const usher = new Backend({ base: server.base, attempts: 1 });
  assert.deepEqual(await usher.events(), { items: ['Åsa'] });
  while (bodies.length > 0) await assert.rejects(usher.events(), { code: 'network' });
});

test('a header that HTTP cannot carry is a mistake of the caller, also among other calls', async (t) => {
  const server = await mock(t);
  const wrong = { 3: { headers: { 'Admission-Token': 'a\r\nb: c' } }, 4: { idempotencyKey: '票' }, 5: { headers: { 'a b': 'c' } } };
  const results = await Promise.all(burst(new Backend({ base: server.base }), 7, (i) => wrong[i]));
  assert.deepEqual(results.map((result) => result instanceof TypeError), [false, false, false, true, true, true, false]);
  assert.equal(server.calls.length, 4);
});
