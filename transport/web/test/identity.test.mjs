import assert from 'node:assert/strict';
import test from 'node:test';
import { Identity, Pace } from '../static/elements/identity.js';
import { Visitor } from '../static/event/visitor.js';
import { Usher } from '../static/usher.js';

const token = (sub) => `head.${Buffer.from(JSON.stringify({ sub })).toString('base64url')}.signature`;
const ORDER = { hold_id: 'hold_1', payment: { method: 'sandbox' } };

/** Returns a visit's client, which has had its first token. `page.token` is the page's setting. */
async function visit(first, respond = () => Response.json({ event_id: 'e' })) {
  const page = { token: first, others: 0, sent: [] };
  const identity = new Identity({ source: () => page.token, onOther: () => page.others++ });
  const visitor = new Visitor();
  const usher = new Usher({
    base: 'http://127.0.0.1:1', token: () => identity.token(), beforeWrite: (method, path) => identity.beforeWrite(method, path), onTokenEnd: () => visitor.end(),
    fetch: async (url, { method }) => (method !== 'GET' && page.sent.push(new URL(url).pathname), respond()),
  });
  await visitor.learn(usher, 'e', () => Boolean(identity.holder));
  return { page, identity, usher, visitor };
}

test('nothing is held or booked once the same function returns another buyer', async () => {
  let user = 'rita';
  const { page, usher } = await visit(() => token(user));
  await usher.book(ORDER);
  user = 'sam';
  for (const write of [() => usher.book(ORDER), () => usher.reserve({}), () => usher.giveBack('book_1'), () => usher.joinWaitlist('e', { quantity: 1 })]) {
    await assert.rejects(write, { code: 'unauthenticated', outcome: 'not_applied' });
  }
  assert.deepEqual([page.sent, page.others], [['/v1/bookings'], 4]);
});

for (const [what, next] of [['function', () => token('sam')], ['token', token('sam')], ['logout', undefined]]) {
  test(`nor after another ${what}`, async () => {
    const { page, usher } = await visit(() => token('rita'));
    page.token = next;
    await assert.rejects(usher.book(ORDER), { code: 'unauthenticated' });
    assert.deepEqual([page.sent, page.others], [[], 1]);
  });
}

for (const [what, failing, code] of [
  ['throws', () => Promise.reject(new Error('Not signed in')), 'unauthenticated'],
  ['returns an error page', () => 'Unauthorized', 'unauthenticated'],
  ['cannot reach the shop', () => Promise.reject(new TypeError('Failed to fetch')), 'network'],
]) {
  test(`a function that ${what} stops a payment, and a claim only if it is new`, async () => {
    const { page, identity, usher } = await visit(() => token('rita'));
    page.token = failing;
    await usher.reserve({});
    for (const write of [() => usher.book(ORDER), () => usher.giveBack('book_1')]) await assert.rejects(write, { code, outcome: 'not_applied' });
    identity.replaced();
    await assert.rejects(usher.reserve({}), { code, outcome: 'not_applied' });
    page.token = () => token('rita');
    await usher.book(ORDER);
    assert.deepEqual([page.sent, page.others, identity.inDoubt], [['/v1/reservations', '/v1/bookings'], 0, false]);
  });
}

test('a payment waits for a slow shop, which may name another buyer', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { page, usher } = await visit(() => token('rita'));
  const sam = new Promise((resolve) => setTimeout(resolve, 9000, token('sam')));
  page.token = () => sam;
  const rejected = assert.rejects(usher.book(ORDER), { code: 'unauthenticated' });
  t.mock.timers.tick(8999);
  await new Promise(setImmediate);
  t.mock.timers.tick(1);
  await rejected;
  assert.deepEqual([page.sent, page.others], [[], 1]);
});

test('a function that never returns fails one payment, and is called again for the next', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { page, usher } = await visit(() => token('rita'));
  page.token = () => new Promise(() => {});
  const rejected = assert.rejects(usher.book(ORDER), { code: 'network', outcome: 'not_applied' });
  t.mock.timers.tick(10_000);
  await rejected;
  page.token = () => token('rita');
  await usher.book(ORDER);
  assert.deepEqual(page.sent, ['/v1/bookings']);
});

test('a claim does not wait long for a slow shop, and a queue not at all', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { page, usher } = await visit(() => token('rita'));
  let asked = 0;
  page.token = () => new Promise(() => asked++);
  await usher.joinQueue('e', {});
  assert.equal(asked, 0);
  const held = usher.reserve({});
  t.mock.timers.tick(1000);
  await held;
  assert.equal(asked, 1);
});

test('the result of an earlier function says nothing about a later one', async () => {
  const { page, identity } = await visit(() => token('rita'));
  const earlier = identity.check();
  page.token = () => token('sam');
  identity.replaced();
  assert.deepEqual(await Promise.all([earlier, identity.check()]), ['same', 'other']);
});

test('a function that invents a holder at each call can still buy', async (t) => {
  t.mock.method(console, 'warn', () => {});
  let n = 0;
  const { page, usher } = await visit(() => token(`guest-${n++}`));
  await usher.reserve({});
  await usher.book(ORDER);
  assert.deepEqual([page.sent.length, page.others, n], [2, 0, 3]);
});

test('the text of a 401 makes a guest, and only a real token times out', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const rejected = () => Response.json({ code: 'unauthenticated' }, { status: 401 });
  for (const [given, state] of [['Unauthorized', 'guest'], ['<html>\n<h1>401</h1>', 'guest'], [token('rita'), 'ended']]) {
    assert.equal((await visit(() => given, rejected)).visitor.state, state, given);
  }
});

test('a function that could not reach the shop is asked again', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { page } = await visit(() => Promise.reject(new TypeError('Failed to fetch')));
  page.token = () => token('ada');
  t.mock.timers.tick(3000);
  await new Promise(setImmediate);
  assert.equal(page.others, 1);
});

test('a function that is replaced at every frame is checked rarely, and at once after a pause', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const pace = new Pace();
  let checks = 0;
  for (let ms = 0; ms < 120_000; ms += 16, t.mock.timers.tick(16)) pace.run(() => checks++, false);
  assert.equal(checks, 8); // after 0, 1, 3, 7, 15, 31, 61 and 91 s
  pace.run(() => checks++, true);
  assert.equal(checks, 9);
  t.mock.timers.tick(5000);
  pace.run(() => checks++, false);
  assert.equal(checks, 10);
});
