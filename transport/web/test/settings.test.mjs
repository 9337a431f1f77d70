import assert from 'node:assert/strict';
import test from 'node:test';
import { expandChart } from '../static/client/chart.js';
import { stageOf } from '../static/client/stage.js';
import { Settings, fateWords, plannedAs } from '../static/event/settings.js';
import { Live } from '../static/usher.js';
import { Socket } from './encode.mjs';
import { EVENT, fails, hold, newBuyer } from './purchase.mjs';

const EUR = (amount) => ({ amount, currency: 'EUR' });
const [EPOCH, CANCELLED_EPOCH, OTHER_EPOCH] = ['00aa', 'ffaa', '00bb'];
const FIRST = { ...EVENT, epoch: EPOCH, settings_version: 1, status: 'open', event_date: '2030-01-01', starts_at: '2030-01-01T00:00:00Z' };

/** Returns a buyer, and a function that changes the event at the server and lets the page ask for it. */
function visit(answers = {}, first = FIRST, row = {}) {
  const event = { ...first };
  const s = newBuyer(answers, { event, row });
  const change = (to) => new Settings({ usher: { event: async () => ({ ...first, settings_version: 2, ...to }) }, event, onChange: (before) => s.c.eventChanged(before) }).ask();
  return { ...s, event, change };
}

test('new prices count for the choice, and not for the hold', async () => {
  const { c, change } = visit({ reserve: (body) => hold(body, { amount: EUR(130), price: { places: [{ seat_id: 's0', price: EUR(100) }], fees: [{ name: 'service', amount: EUR(30) }] } }) });
  c.choosing.toggle(0);
  await c.holdSeats();
  c.rise.accept(); // the fee
  await change({ prices: { Gold: EUR(900) }, seat_prices: { s2: EUR(50) } });
  assert.deepEqual([0, 1, 2].map((i) => c.contents.priceOf(i).amount), [100, 900, 50]);
  assert.match(c.notice.text, /Prices have changed.*has not changed/);
});

/** Returns a page that follows the event over a websocket, in simulated time. `server.event` is what a read returns. */
function following(t, first = FIRST) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [event, server, changes] = [{ ...first }, { event: first, reads: 0, epochs: 0 }, []];
  const live = new Live({ url: 'ws://x', WebSocket: Socket, idleMs: 1e9 });
  new Settings({ usher: { event: async () => (server.reads++, server.event) }, event, onChange: (before) => changes.push(before), onEpoch: () => server.epochs++ }).follow(live, () => true);
  const socket = Socket.all.at(-1);
  socket.open();
  const say = (settings) => socket.say({ settings: { event_id: event.event_id, epoch: EPOCH, settings_version: 1, ...settings } });
  const pass = async (seconds) => {
    for (let i = 0; i < seconds; i++) await new Promise(setImmediate).then(() => t.mock.timers.tick(1000));
    await new Promise(setImmediate);
  };
  return { event, server, socket, say, pass, changes };
}

test('changes that the websocket brings need no request', async (t) => {
  const { event, server, socket, say, pass } = following(t);
  assert.deepEqual(socket.sent[0].subscribe, { event_id: event.event_id, topic: 'settings' });
  say({});
  say({ settings_version: 3, event: { ...FIRST, settings_version: 3, prices: { Gold: EUR(900) } } });
  say({ settings_version: 2, event: { ...FIRST, settings_version: 2 } }); // from a node that is behind
  assert.equal(event.prices.Gold.amount, 900);
  say({ epoch: CANCELLED_EPOCH, settings_version: 3, cancelled: true, event: { ...FIRST, epoch: CANCELLED_EPOCH, settings_version: 3, status: 'cancelled' } });
  await pass(120);
  assert.deepEqual([event.status, server.reads, server.epochs], ['cancelled', 0, 0]);
  say({ epoch: OTHER_EPOCH });
  assert.equal(server.epochs, 1);
});

test('a version without its event is read at a random time, and again if a cache had an older one', async (t) => {
  t.mock.method(Math, 'random', () => 0.5);
  const { event, server, say, pass } = following(t);
  say({ settings_version: 2, spread_seconds: 20 });
  await pass(9);
  assert.equal(server.reads, 0);
  await pass(1);
  server.event = { ...FIRST, settings_version: 2 };
  await pass(60);
  assert.deepEqual([event.settings_version, server.reads], [2, 2]);
});

test('a server that rejects the topic is polled, and not asked for the topic again', async (t) => {
  const { event, server, socket, say, pass } = following(t);
  say({});
  socket.say({ id: socket.sent[0].id, error: { code: 'bad_request', message: 'topic: unknown field' } });
  server.event = { ...FIRST, settings_version: 2 };
  await pass(61);
  assert.deepEqual([event.settings_version, socket.sent.length], [2, 1]);
});

const early = (status, left) => ({ ...FIRST, ticket_type_info: { early: { tickets: 5 } }, ticket_type_states: { early: { status, left } } });

test('a ticket type sells out and returns without a request', async (t) => {
  const { event, server, say, pass, changes } = following(t, early('on_sale', 5));
  for (const status of ['on_sale', 'sold_out', 'sold_out', 'on_sale']) say({ limited_types: { early: status } });
  say({ settings_version: 0, limited_types: { early: 'sold_out' } }); // from a node that is behind
  await pass(120);
  assert.deepEqual(changes.map((before) => before.ticket_type_states.early.status), ['on_sale', 'sold_out']);
  assert.deepEqual([event.ticket_type_states, server.reads], [{ early: { status: 'on_sale' } }, 0]);
});

test('a cached event does not bring back a type that has sold out', async (t) => {
  const { event, server, say, pass } = following(t);
  server.event = { ...early('on_sale', 1), settings_version: 2 };
  say({ settings_version: 2, limited_types: { early: 'sold_out' } });
  await pass(2);
  assert.deepEqual(event.ticket_type_states, { early: { status: 'sold_out' } });
});

test('a limited type that the messages leave out is polled', async (t) => {
  const { event, server, say, pass, changes } = following(t, early('on_sale', 5));
  say({});
  server.event = early('sold_out', 0);
  await pass(130);
  assert.deepEqual([event.ticket_type_states.early.status, changes.length], ['sold_out', 1]);
});

test('an id tells the date, the time and the space that an event was created with', () => {
  const parts = (id) => Object.values(plannedAs(id)).slice(1);
  assert.deepEqual(parts('a_2:2030-05-01'), ['a_2', '2030-05-01', '', undefined]);
  assert.deepEqual(parts('inn:2030-05-01~20'), ['inn', '2030-05-01', '', '20']);
  assert.deepEqual(parts('rex:2030-05-01:20:00_2~screen_3'), ['rex', '2030-05-01', '20:00', 'screen_3']);
});

test('a postponed event says from when, and an old answer changes nothing', async () => {
  const { c, event, change } = visit();
  assert.equal(fateWords(c.words, event), '');
  await change({ event_date: '2030-02-02', starts_at: '2030-02-02T00:00:00Z' });
  assert.match(c.notice.text, /moved to .*2030.*stay valid/);
  assert.match(fateWords(c.words, event), /^moved from .*Jan/);
  await change({ settings_version: 1 });
  assert.equal(event.event_date, '2030-02-02');
});

test('a cancelled event sells nothing, and says why', async () => {
  const { c, event, change } = visit();
  c.choosing.toggle(0);
  await change({ settings_version: 1, status: 'cancelled', cancel_reason: 'The singer is ill', refunds: { total: 0, done: 0, failed: 0 } });
  assert.deepEqual([c.sale.state, c.choice.total, fateWords(c.words, event), c.choosing.toggle(1)], ['cancelled', 0, 'cancelled', false]);
  assert.match(c.sale.hint(), /The singer is ill\. .*refunded/);
});

test('a table that is sold whole is chosen whole, also a large one', () => {
  const { c } = visit({}, FIRST, { whole: true });
  assert.equal(c.choosing.toggle(3), true);
  assert.equal(c.choice.request().seat_ids.length, 12);
  assert.equal(c.choosing.toggle(7), false);
  assert.equal(c.choice.total, 0);
  const small = visit({}, { ...FIRST, limits: { max_per_claim: 4 } }, { whole: true });
  assert.equal(small.c.choosing.toggle(3), false);
  assert.match(small.c.notice.text, /4 seats at most/);
  const compact = { categories: [{ name: 'Gold' }], sections: [{ rows: [{ name: 'T', whole: true, n: 2, numbers: 1, ids: 't', category: 0 }] }] };
  assert.equal(expandChart(compact).sections[0].rows[0].whole, true);
});

test('after a decline that keeps the hold, the buyer pays again', async () => {
  const answers = { reserve: hold, book: fails({ code: 'payment_declined', status: 402, outcome: 'not_applied', still_held: true }) };
  const { c, calls } = visit(answers);
  c.choosing.toggle(0);
  await c.holdSeats();
  await c.book({ method: 'sandbox' });
  assert.equal(c.phase, 'held');
  assert.match(c.notice.text, /declined.*still held/);
  assert.equal(stageOf({ status: 'held', payment: { status: 'declined' } }), 'refused');
  answers.book = () => ({ booking_id: 'book_1', seat_ids: ['s0'] });
  await c.book({ method: 'sandbox' });
  assert.equal(c.phase, 'booked');
  assert.notEqual(calls.at(-1)[2], calls.at(-2)[2]);
});
