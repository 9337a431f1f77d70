import assert from 'node:assert/strict';
import test from 'node:test';
import { memoryStorage } from '../static/client/kept.js';
import { Queue } from '../static/usher.js';
import { Socket } from './encode.mjs';
import { OnSale, json } from './onsale.mjs';

const stocked = (left) => ({ nights: [{ event_id: 'e', stock: { left, categories: [] } }], requested: [100_000, 200_000] });

/** Opens the websocket, if the client wants one, and responds to its subscription. */
async function connect(sale) {
  await sale.pass(0);
  Socket.all[0]?.open();
  Socket.all[0]?.say({ id: 1, queue: sale.place() });
  return Socket.all[0];
}

for (const [name, setup, seconds, ahead] of [
  ['far back', {}, 30, 99_998],
  ['on a websocket', { drawn: 500 }, 11, 998],
  ['in a small lobby', { opensAt: 2e12, own: { in_lobby: 5 } }, 11, 0],
  ['in a large lobby that lasts for years', { opensAt: 2e12, fields: { first_use_seconds: 604_800 } }, 30, 0],
]) {
  test(`the stock stays current ${name}, and is dropped when it is old`, async (t) => {
    const sale = Object.assign(new OnSale(t), setup);
    Object.assign(sale.fields, stocked(7));
    const queue = await sale.join();
    await connect(sale);
    assert.deepEqual(queue.stock, { left: 7, requestedAhead: ahead, nights: [{ event_id: 'e', left: 7, categories: [] }] });
    Object.assign(sale.fields, stocked(0));
    await sale.pass(seconds);
    assert.deepEqual([queue.stock.left, sale.sent('progress').length, sale.sent('place').length], [0, 2, 0]);
    delete sale.fields.nights;
    await sale.pass(30);
    assert.equal(queue.stock.left, 0);
    await sale.pass(95);
    assert.equal(queue.stock, null);
  });
}

for (const [own, served] of [['fans', 'fans'], ['fans', undefined], [undefined, 'fans']]) {
  test(`a place of line ${own} with the document of line ${served}`, async (t) => {
    const sale = Object.assign(new OnSale(t), { own: { line_id: own }, fields: { ...stocked(7), line_id: served } });
    const queue = await sale.join();
    await sale.pass(1);
    assert.equal(new URL(sale.sent('progress')[0].url).searchParams.get('line'), own ?? null);
    assert.deepEqual([queue.stock?.left, Socket.all.length], own === served ? [7, 0] : [undefined, 1]);
  });
}

test('a request outlasts messages to the lobby, until a message about the ticket lacks it', async (t) => {
  const sale = Object.assign(new OnSale(t), { opensAt: 2e12, own: { in_lobby: 5, request: { quantity: 2 } } });
  const queue = await sale.join();
  const socket = await connect(sale);
  const { ticket, request, ...lobby } = sale.place();
  socket.say({ queue: lobby });
  assert.deepEqual(queue.place.request, request);
  socket.say({ queue: { ...lobby, ticket } });
  assert.equal(queue.place.request, undefined);
});

test('far back, a changed request reaches other tabs, and neither estimates nor joining again revert it', async (t) => {
  const sale = new OnSale(t);
  const store = memoryStorage();
  const [queue, other] = [1, 2].map(() => new Queue({ usher: sale.client(), store, eventId: 'e', holderId: 'me', onChange: () => {} }));
  await queue.join({ request: { quantity: 2 }, channel: '', email: 'a@example.com', language: 'de' });
  await other.restore();
  sale.routes.request = sale.routes.place;
  for (const request of [{ quantity: 3 }, undefined]) {
    await sale.pass(1);
    sale.own = { request };
    await queue.setRequest(request ?? null);
    other.onStorage({ key: other.key });
    await sale.pass(40);
    assert.deepEqual([queue.place.request, other.place.request], [request, request]);
  }
  await queue.join({ channelKey: 'secret' });
  assert.deepEqual(sale.requests.filter((r) => r.method !== 'GET').map((r) => [r.method, r.body && JSON.parse(r.body)]), [
    ['POST', { holder_id: 'me', request: { quantity: 2 }, channel: '', email: 'a@example.com', language: 'de' }],
    ['PUT', { quantity: 3 }], ['DELETE', undefined], ['POST', { holder_id: 'me', channel_key: 'secret' }],
  ]);
});

test('a change that comes too late shows the turn, and its hold is accepted only on demand', async (t) => {
  const sale = new OnSale(t);
  const queue = await sale.join();
  Object.assign(sale, { front: 60_000, own: { hold_id: 'hold_1' } });
  Object.assign(sale.routes, { request: () => json({ code: 'not_waiting', outcome: 'not_applied' }, 409), accept: () => json({ hold_id: 'hold_1' }) });
  await queue.setRequest({ quantity: 1 });
  assert.deepEqual([queue.error.code, queue.place.hold_id], ['not_waiting', 'hold_1']);
  await sale.pass(60);
  assert.ok(!sale.requests.some((r) => r.url.includes('hold_1')));
  sale.own.session_started = true;
  assert.deepEqual([await queue.accept(), queue.place.session_started, sale.sent('accept')[0].body], [{ hold_id: 'hold_1' }, true, '{"holder_id":"me"}']);
});

test('changing a request and looking up a channel pass the bot protection', async (t) => {
  const sale = new OnSale(t);
  sale.routes.request = sale.routes.channel = () => (sale.requests.at(-1).headers['Usher-Check'] ? json(sale.place()) : json({ code: 'check_required', check: { kind: 'verifier' } }, 403));
  const usher = sale.client({ check: async () => 'proof' });
  await usher.setRequest(sale.ticket, { quantity: 1 });
  await usher.channel('e');
  assert.equal(sale.requests.length, 3);
});
