import assert from 'node:assert/strict';
import test from 'node:test';
import { Socket } from './encode.mjs';
import { OnSale, json, overloaded } from './onsale.mjs';

test('far back, the place comes from anonymous polls alone', async (t) => {
  const sale = new OnSale(t);
  const queue = await sale.join({ token: 'secret', holderId: 'me', headers: () => ({ 'X-Shop': '1' }) });
  sale.front = 10_001;
  await sale.pass(600);
  const { eta_seconds, server_time, ...shown } = queue.place;
  assert.deepEqual({ ...shown, server_time }, { ...sale.place(), server_time });
  assert.deepEqual(eta_seconds, { low: 3000, high: 6015 });
  assert.deepEqual([Socket.all.length, sale.sent('place').length], [0, 0]);
  const polls = sale.sent('progress');
  for (const { url, headers, credentials, cache } of polls) {
    assert.deepEqual([url, headers, credentials, cache], ['http://127.0.0.1/v1/events/e/room/progress', { Accept: 'application/json' }, 'omit', undefined]);
  }
  const gaps = polls.slice(1).map((p, i) => p.at - polls[i].at);
  assert.ok(gaps.every((ms) => ms >= 20_000 && ms <= 30_000) && new Set(gaps).size > 10, String(gaps));
  queue.close();
  await sale.pass(60);
  assert.equal(sale.sent('progress').length, polls.length);
});

test('far back, a wait is shown soon after it has been measured, and polls back off until then', async (t) => {
  const sale = new OnSale(t);
  const unknown = { pace: { per_second: 0, free: 0, free_per_second: 100, share: 1, give_up: 0 } };
  sale.fields = unknown;
  const queue = await sale.join();
  await sale.pass(6);
  assert.equal(queue.place.eta_seconds, undefined);
  sale.fields = {};
  await sale.pass(6);
  assert.ok(queue.place.eta_seconds, 'the page has kept its first outlook');

  sale.fields = unknown;
  await sale.pass(90);
  sale.requests = [];
  await sale.pass(120);
  assert.ok(sale.sent('progress').length <= 6);
  queue.close();
});

test('near the front it connects with its ticket, reports the milestone and polls only for the stock', async (t) => {
  const sale = new OnSale(t);
  sale.drawn = 1500;
  const queue = await sale.join();
  await sale.pass(1);
  sale.front = 601;
  await sale.pass(6);
  assert.deepEqual([queue.place.position, queue.milestone], [900, 'next_1000']);
  const [socket] = Socket.all;
  assert.deepEqual(socket.protocols, ['usher.v1.bin', 'usher.v1.json', 'usher.ticket.tick_1']);
  socket.open();
  sale.requests = [];
  const server_time = new Date(Date.parse(queue.place.server_time) - 500).toISOString(); // this server's clock is behind
  await sale.pass(40);
  sale.front = 1501;
  socket.say({ id: 1, queue: { ...sale.place(), server_time } });
  assert.deepEqual([queue.token, sale.requests.map((r) => r.route)], ['ua1', ['progress']]);
});

test('the message to those who wait comes from the document, and near the front from a frame that keeps the place', async (t) => {
  const sale = new OnSale(t);
  const queue = await sale.join();
  for (const message of ['Stalls sold out', undefined]) {
    sale.routes.progress = () => json({ ...sale.document(), message });
    await sale.pass(31);
    assert.deepEqual([queue.message, Socket.all.length], [message ?? '', 0]);
  }
  sale.front = sale.drawn - 499;
  for (let i = 0; i < 31 && Socket.all.length === 0; i++) await sale.pass(1);
  const [socket] = Socket.all;
  socket.open();
  socket.say({ id: 1, queue: sale.place() });
  const announce = (event_id, message) => socket.say({ announcement: { event_id, message, server_time: sale.place().server_time } });
  announce('e', 'Balcony too');
  announce('another', 'Not for this line');
  assert.deepEqual([queue.message, queue.place.position], ['Balcony too', 500]);
  announce('e', '');
  assert.deepEqual(queue.place, sale.place());
  sale.front = sale.drawn + 1;
  socket.say({ queue: sale.place() });
  announce('e', 'Too late');
  assert.deepEqual([queue.state, queue.message], ['admitted', '']);
});

test('a large lobby reads each drawn place once, spread over the window', async (t) => {
  const sale = new OnSale(t);
  sale.opensAt = sale.now + 100_000;
  const queues = await Promise.all(Array.from({ length: 60 }, () => sale.join()));
  await sale.pass(100.5);
  assert.ok(queues.every((q) => q.place.phase !== 'before'));
  await sale.pass(120);
  const after = sale.sent('place').map((r) => r.at - sale.opensAt);
  assert.equal(after.length, 60);
  for (const third of [0, 1, 2]) assert.ok(after.filter((ms) => Math.floor(ms / 20_000) === third).length >= 10, String(after));
  assert.ok(Math.max(...after) <= 61_000 && queues.every((q) => q.place.position === 50_000));
  assert.equal(Socket.all.length, 0);
});

const caches = {
  'works': (sale) => json(sale.document()),
  'is stuck': (_, old) => json(old),
  'reports a great age': (sale, old) => json({ ...old, server_time: sale.document().server_time }, 200, { Age: '300' }),
  'has a node without a leader behind it': (sale, old) => json({ ...old, server_time: sale.document().server_time }, 200, { 'Usher-Stale': '300' }),
  'is overloaded': () => overloaded(600),
  'is unreachable': () => Promise.reject(new TypeError('fetch failed')),
  'never finishes its response': () => new Response(new ReadableStream()),
  'sends something else': () => json({}),
};
for (const [name, respond] of Object.entries(caches)) {
  test(`a sudden turn is noticed in time, without a websocket, if the cache ${name}`, async (t) => {
    const sale = new OnSale(t);
    const queue = await sale.join();
    await sale.pass(100);
    const old = sale.document();
    sale.routes.progress = () => respond(sale, old);
    sale.front = 60_000;
    await sale.pass(name === 'works' ? 30 : 75);
    assert.equal(queue.token, 'ua1');
  });
}

test('it connects without its ticket when admission skips the people ahead and comes near', async (t) => {
  const sale = new OnSale(t);
  const queue = await sale.join();
  sale.fields.lanes = [{ ...sale.document().lanes[0], fronts: [49_900] }];
  await sale.pass(30);
  assert.deepEqual([queue.place.position, Socket.all[0].protocols.at(-1)], [50_000, 'usher.v1.json']);
});

test('it offers its ticket once admission has passed it, even if its place cannot be read', async (t) => {
  const sale = new OnSale(t);
  await sale.join();
  sale.routes.place = () => overloaded(600);
  sale.fields.lanes = [{ ...sale.document().lanes[0], fronts: [50_001] }];
  await sale.pass(30);
  assert.equal(Socket.all[0].protocols.at(-1), 'usher.ticket.tick_1');
});

test('it offers its ticket only while its position is 1,000 or less', async (t) => {
  const sale = new OnSale(t);
  sale.drawn = 1000;
  await sale.join();
  await sale.pass(1);
  Socket.all[0].open();
  Socket.all[0].say({ id: 1, queue: sale.place() });
  sale.drawn = 1001; // somebody has joined a faster tier
  Socket.all[0].say({ queue: sale.place() });
  await sale.pass(120); // the silent websocket is replaced
  assert.deepEqual(Socket.all.slice(0, 2).map((s) => s.protocols.at(-1)), ['usher.ticket.tick_1', 'usher.v1.json']);
});

test('a hidden tab whose timers run once a minute notices its turn', async (t) => {
  const sale = new OnSale(t);
  sale.tab()('hidden');
  const queue = await sale.join();
  await sale.pass(600, 60);
  assert.deepEqual([Socket.all.length, sale.sent('place').length], [0, 0]);
  sale.front = 60_000;
  await sale.pass(60, 60);
  assert.equal(queue.token, 'ua1');
});

test('a tab that comes back polls at once', async (t) => {
  const sale = new OnSale(t);
  const show = sale.tab();
  const queue = await sale.join();
  await sale.pass(1);
  sale.front = 60_000;
  show('visible');
  await sale.pass(1);
  assert.equal(queue.token, 'ua1');
});

for (const [visibility, first_use_seconds, sockets] of [['visible', 10, 1], ['visible', 60, 0], ['hidden', 60, 1]]) {
  test(`with ${first_use_seconds} s to start, a ${visibility} tab has ${sockets} websockets`, async (t) => {
    const sale = new OnSale(t);
    const show = sale.tab();
    sale.fields = { first_use_seconds };
    await sale.join();
    await sale.pass(1);
    show(visibility);
    await sale.pass(1);
    assert.equal(Socket.all.length, sockets);
  });
}

test('an older version is ignored, except after a restore, which has the place read again', async (t) => {
  const sale = new OnSale(t);
  sale.front = 10_001;
  const queue = await sale.join();
  await sale.pass(1);
  sale.front = 1;
  await sale.pass(29);
  assert.equal(queue.place.position, 40_000);
  Object.assign(sale, { drawn: 70_000, fields: { epoch: 'b' } });
  await sale.pass(200);
  assert.deepEqual([queue.place.position, sale.sent('place').length], [70_000, 1]);
  sale.fields.epoch = 'c';
  sale.routes.place = () => json({ code: 'unknown_ticket' }, 404);
  await sale.pass(90);
  assert.deepEqual([queue.state, Socket.all.length], ['none', 0]);
});

test('a server without the route is asked once, and the websocket is used', async (t) => {
  const sale = new OnSale(t);
  sale.routes.progress = () => json({ code: 'not_found' }, 404);
  await sale.join();
  await sale.pass(1);
  const [socket] = Socket.all;
  socket.open();
  await sale.pass(40);
  assert.deepEqual([socket.sent, socket.readyState], [[{ id: 1, subscribe: { ticket: 'tick_1' } }], 1]);
  assert.deepEqual(sale.requests.map((r) => r.route), ['join', 'progress']);
});

test('watchTicket gives up the websocket once nothing else needs it, and reports leaving', async (t) => {
  const sale = new OnSale(t);
  const usher = sale.client();
  const heard = [];
  const map = usher.live().watchEvent('e', {});
  usher.live().watchTicket('tick_1', (p) => heard.push(p.position ?? p.state));
  const [socket] = Socket.all;
  socket.open();
  socket.say({ id: 2, queue: sale.place() });
  await sale.pass(20);
  assert.deepEqual([socket.readyState, sale.requests], [1, []]);
  map.close();
  sale.front = 2;
  await sale.pass(35);
  assert.deepEqual([socket.readyState, usher.live().state], [3, 'idle']);
  sale.routes.place = () => json({ ...sale.place(), state: 'left', position: undefined });
  await usher.leaveQueue('tick_1');
  await sale.pass(1);
  assert.deepEqual([...new Set(heard)], [50_000, 49_999, 'left']);
});

test('both kinds of polls honour Retry-After', async (t) => {
  const sale = new OnSale(t);
  await sale.join();
  await sale.pass(1);
  sale.requests = [];
  sale.routes.progress = sale.routes.place = () => overloaded(200);
  await sale.pass(200);
  assert.deepEqual([sale.requests.map((r) => r.route), Socket.all.length], [['progress', 'place'], 0]);
});
