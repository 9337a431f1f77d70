import assert from 'node:assert/strict';
import { setGlobalProxyFromEnv } from 'node:http';
import { describe, test } from 'node:test';
import { Backend } from '../backend/index.js';
import { burst, clock, down, granted, mock, never, problem, slowLookups, wish } from './backend.mjs';

const three = (t, ...behaviors) => Promise.all([0, 1, 2].map((i) => mock(t, behaviors[i])));
const clientOf = (servers, options = {}) => new Backend({ base: servers.map((server) => server.base ?? server), ...options });
const counts = (servers) => servers.map((server) => server.calls.length);
const always = (answer) => ({ answer: () => answer });

/** Closes the connection after the call has arrived. */
function lost(_, { response }) {
  response.destroy();
  return never();
}

test('base is a URL, a list with commas, or an array', async (t) => {
  const [dead, server] = [await down(t), await mock(t)];
  for (const base of [` ${dead}/ , ${server.base}/`, [dead, server.base]]) assert.equal((await new Backend({ base }).reserve(wish('ada'))).holder_id, 'ada');
  for (const base of [undefined, '', [], `${dead},`, [dead, 'b:8080'], [undefined]]) assert.throws(() => new Backend({ base }), /base must be/);
  assert.throws(() => new Backend({ base: dead, combine: 'never' }), /combine must be/);
});

test('after a fault of a server, a call goes to the next at once with its key, and the client stays there', async (t) => {
  const waitLong = { 'Retry-After': '600' };
  const faults = [502, 503, 504].map((status) => always({ status, body: '<html>', headers: waitLong }));
  for (const code of ['no_quorum', 'starting', 'closing', 'halted']) faults.push(always({ ...problem(503, code), headers: waitLong }));
  for (const fault of [...faults, { answer: lost }]) {
    const servers = await three(t, fault, fault);
    const usher = clientOf(servers);
    await usher.reserve(wish('ada'));
    assert.equal(new Set(servers.map((server) => server.calls[0].key)).size, 1);
    await usher.reserve(wish('bob'));
    assert.deepEqual(counts(servers), [1, 1, 2]);
  }
});

test('the client comes back to the server that failed longest ago', async (t) => {
  const servers = await three(t);
  const usher = clientOf(servers);
  for (const [failing, next] of [[0, 1], [1, 2], [2, 0], [0, 1]]) {
    servers.forEach((server, i) => Object.assign(server, { answer: i === failing ? lost : granted, calls: [] }));
    await usher.reserve(wish('ada'));
    assert.deepEqual(counts(servers), [0, 0, 0].with(failing, 1).with(next, 1));
  }
});

test('many calls that fail together move the client once', async (t) => {
  const servers = await three(t, { answer: lost });
  await Promise.all(burst(clientOf(servers), 100));
  assert.deepEqual(counts(servers), [100, 100, 0]);
});

test('an overloaded server loses only the call, and a rate limit or a rejection not even that', async (t) => {
  const overloaded = always(problem(503, 'overloaded'));
  const servers = await three(t, overloaded, overloaded);
  const usher = clientOf(servers, { attempts: 3 });
  await usher.reserve(wish('ada'));
  for (const refusal of [problem(429, 'rate_limited'), problem(409, 'seats_unavailable')]) {
    servers[0].answer = () => refusal;
    await assert.rejects(usher.reserve(wish('bob'), { attempts: 2 }), { code: refusal.body.code, outcome: 'not_applied' });
  }
  assert.deepEqual(counts(servers), [4, 1, 1]);
});

test('a call that a server is too busy for avoids one that has failed lately', async (t) => {
  const advance = clock(t);
  const servers = [await mock(t, { answer: lost }), await mock(t, always(problem(503, 'overloaded')))];
  const usher = clientOf(servers, { attempts: 3 });
  await assert.rejects(usher.reserve(wish('ada')), { code: 'overloaded' });
  assert.deepEqual(counts(servers), [1, 2]);
  servers[0].answer = granted;
  advance(10_001);
  await usher.reserve(wish('ada'));
  assert.deepEqual(counts(servers), [2, 3]);
});

test('the 503s of an election do not send a call back to the server that has died', async (t) => {
  t.mock.method(Math, 'random', () => 0);
  t.mock.method(performance, 'now', () => 0);
  const electing = always(problem(503, 'no_quorum'));
  const servers = await three(t, { answer: lost }, electing, electing);
  await assert.rejects(clientOf(servers).reserve(wish('ada')), { code: 'no_quorum', outcome: 'unknown' });
  assert.deepEqual([servers[0].calls.length, servers[1].calls.length + servers[2].calls.length], [1, 6]);
});

test('each further server adds an attempt', async (t) => {
  t.mock.method(Math, 'random', () => 0);
  const servers = await three(t, ...Array(3).fill(always(problem(503, 'no_quorum', { help: '/docs/api/errors' }))));
  await assert.rejects(clientOf(servers).reserve(wish('ada')), { code: 'no_quorum', outcome: 'not_applied', help: `${servers[0].base}/docs/api/errors` });
  assert.deepEqual(counts(servers), [3, 2, 2]);
});

test('a write without a key goes to the next server only if the first cannot have received it', async (t) => {
  for (const options of [{}, { fetch }]) {
    const [dead, losing, good] = [await down(t), await mock(t, { answer: lost }), await mock(t)];
    await assert.rejects(clientOf([dead], { ...options, attempts: 1 }).createKey({ name: 'gate' }), { code: 'network', outcome: 'not_applied' });
    await clientOf([dead, good], options).createKey({ name: 'gate' });
    await assert.rejects(clientOf([losing, good], options).createKey({ name: 'gate' }), { code: 'network', outcome: 'unknown' });
    assert.deepEqual(counts([losing, good]), [1, 1]);
  }
});

test('a download fails over too', async (t) => {
  const usher = clientOf([await down(t), await mock(t, always({ status: 200, body: 'a,b\n' }))]);
  assert.equal(await (await usher.download('/v1/bookings', { format: 'csv' })).text(), 'a,b\n');
});

test('an unknown outcome stays unknown, unless the server remembers the later rejection', async (t) => {
  const claim = (usher) => usher.reserve(wish('ada'));
  const book = (method) => (usher) => usher.book({ hold_id: 'a', payment: { method } });
  const cases = [
    [claim, problem(409, 'seats_unavailable'), 'unknown'],
    [claim, problem(401, 'unauthorized'), 'unknown'],
    [claim, problem(503, 'starting'), 'unknown'],
    [book('stripe'), problem(410, 'hold_expired'), 'unknown'],
    [book('stripe'), problem(410, 'hold_expired', { remembered: true }), 'not_applied'],
    [book('stripe'), problem(402, 'payment_failed'), 'not_applied'],
    [book('external'), problem(410, 'hold_expired'), 'not_applied'],
    [book('external'), problem(403, 'forbidden'), 'unknown'],
    [book('external'), problem(429, 'rate_limited'), 'unknown'],
    [book('external'), { status: 400, body: '<html>' }, 'unknown'],
    [claim, problem(409, 'hold_released', { outcome: 'applied' }), 'applied'],
    [(usher) => usher.events(), problem(403, 'forbidden'), null],
  ];
  for (const [call, refusal, outcome] of cases) {
    const servers = [await mock(t, { answer: lost }), await mock(t, always(refusal))];
    await assert.rejects(call(clientOf(servers, { attempts: 2 })), { status: refusal.status, outcome });
  }

  const [losing, refusing] = [await mock(t, { answer: lost }), await mock(t, always(problem(409, 'seats_unavailable')))];
  await assert.rejects(claim(clientOf([losing, await down(t)], { attempts: 2 })), { code: 'network', outcome: 'unknown' });
  await assert.rejects(claim(clientOf([losing, await down(t), refusing])), { code: 'seats_unavailable', outcome: 'unknown' });
  assert.equal(refusing.calls.length, 1);
  const applying = await mock(t, always(problem(503, 'no_quorum', { outcome: 'applied' })));
  await assert.rejects(claim(clientOf([applying, refusing])), { outcome: 'unknown' });
});

test('a call that may be a retry is not settled by a busy server', async (t) => {
  const usher = clientOf([await mock(t, always(problem(503, 'overloaded')))], { attempts: 1 });
  await assert.rejects(usher.reserve(wish('ada')), { outcome: 'not_applied' });
  await assert.rejects(usher.reserve(wish('ada'), { idempotencyKey: 'basket-1' }), { outcome: 'unknown' });
  await assert.rejects(usher.confirm('hold_1', { reference: 'order-1' }), { outcome: 'unknown' });
});

test('the first write already names the cluster, and a later name replaces it', async (t) => {
  const named = (name, answer) => ({ ...answer, headers: { 'Usher-Cluster': name } });
  const server = await mock(t, { greeting: () => named('0.a', { status: 200, body: {} }), answer: (call) => named('1.b.a', granted(call)) });
  const usher = clientOf([await down(t), server]);
  await usher.reserve(wish('ada'));
  await usher.reserve(wish('bob'));
  assert.deepEqual(server.requests.map((request) => request.headers['usher-cluster']), ['0.a', '1.b.a']);
});

test('calls go through the proxy that the environment names', async (t) => {
  const [server, proxy] = [await mock(t), await mock(t)];
  t.after(setGlobalProxyFromEnv({ HTTP_PROXY: proxy.base }));
  await clientOf([server]).reserve(wish('ada'));
  assert.deepEqual([proxy.requests.map((request) => request.url), server.requests.length], [[`${server.base}/v1/reservations`], 0]);
});

test('a server that is cut off, and still answers reads, is left', async (t) => {
  const advance = clock(t);
  const servers = await three(t, { probe: () => problem(503, 'no_quorum') }, { probe: never });
  const usher = clientOf(servers);
  await usher.events();
  assert.equal(servers[0].probes, 0);
  advance(5000);
  while (servers[2].calls.length === 0) await usher.events();
  assert.equal(servers[1].calls.length, 0);
});

test('calls that have not reached a server when it is left have had no effect', async (t) => {
  const [silent, refusing] = [await mock(t), await mock(t, always(problem(409, 'seats_unavailable')))];
  slowLookups(t);
  const errors = await Promise.all(burst(clientOf([silent.base.replace('127.0.0.1', 'localhost'), refusing]), 5));
  assert.deepEqual(errors.map((error) => `${error.code} ${error.outcome}`), Array(5).fill('seats_unavailable not_applied'));
});

describe('while a request has no response', { concurrency: true }, () => {
  const patient = { timeout: 86_400_000 };

  /** Returns an answer that waits, and the function that lets it go. */
  function held() {
    const { promise: released, resolve: release } = Promise.withResolvers();
    return { answer: (call) => released.then(() => granted(call)), release };
  }

  test('a paused server is left, but a write without a key waits for it', async (t) => {
    const { answer, release } = held();
    const servers = await three(t, { answer, probe: never }, { probe: never });
    const usher = clientOf(servers, patient);
    const unkeyed = usher.createKey({ name: 'gate', holder_id: 'late' });
    const results = await Promise.all(burst(usher, 20, (i) => ({ idempotencyKey: `k${i}` })));
    assert(results.every((hold, i) => hold.holder_id === `h${i}`));
    assert.deepEqual(counts(servers), [21, 0, 20]);
    assert(servers[2].calls.every((call) => call.key.slice(1) === call.body.holder_id.slice(1)));
    release();
    assert.equal((await unkeyed).holder_id, 'late');
  });

  test('a healthy server is kept', async (t) => {
    const { answer, release } = held();
    const servers = await three(t, { answer });
    const call = clientOf(servers, patient).book({ hold_id: 'a', payment: { method: 'stripe' } });
    await servers[0].until(() => servers[0].probes >= 3);
    release();
    await call;
    assert.deepEqual(counts(servers), [1, 0, 0]);
  });

  test('a server is kept while no other is healthy', async (t) => {
    const { answer, release } = held();
    const electing = { answer, probe: () => problem(503, 'no_quorum') };
    const servers = await three(t, electing, electing, electing);
    const call = clientOf(servers, patient).reserve(wish('ada'));
    await servers[2].until(() => servers[2].probes >= 7);
    for (const server of servers) server.probe = () => ({ status: 200, body: {} });
    release();
    await call;
    assert.deepEqual(counts(servers), [1, 0, 0]);
  });

  test('a single server is not probed', async (t) => {
    const server = await mock(t, { answer: never });
    await assert.rejects(clientOf([server], { timeout: 1500, attempts: 1 }).reserve(wish('ada')), { code: 'timeout', outcome: 'unknown' });
    assert.equal(server.probes, 0);
  });
});
