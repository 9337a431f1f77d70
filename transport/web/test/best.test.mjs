import assert from 'node:assert/strict';
import test from 'node:test';
import { Best } from '../static/checkout/best.js';
import { HELD } from '../static/client/packed.js';
import { ACCESSIBLE, COMPANION } from '../static/event/chart.js';
import { EVENT, fails, hold, newBuyer } from './purchase.mjs';

const EUR = (amount) => ({ amount, currency: 'EUR' });
const WITH_TYPES = { ...EVENT, prices: { Gold: EUR(100), Pit: EUR(40) }, ticket_types: { child: { Gold: EUR(50) }, senior: { Gold: EUR(70) } } };
const AREAS = [{ area_id: 'pit', name: 'Pit', category: 'Pit', capacity: 5 }, { area_id: 'bar', name: 'Bar', category: 'Gold', capacity: 1 }];
const quote = (...seat_ids) => () => ({ seat_ids });
const sent = (calls, method) => calls.filter(([name]) => name === method).map(([, body]) => body.best).filter(Boolean);

/** Returns a buyer with a search. No quote for the selection is requested, because that waits for a timer. */
function searcher(t, answers, o) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const buyer = newBuyer(answers, { event: WITH_TYPES, ...o });
  return { ...buyer, best: new Best(buyer.c) };
}

test('the best seats are selected with their types, and not held', async (t) => {
  const { c, best, calls, said } = searcher(t, { quote: quote('s4', 's5', 's6') });
  best.set({ quantity: 3, types: new Map([['child', 1]]) });
  assert.deepEqual(await best.find(), [4, 5, 6]);
  assert.deepEqual(c.choice.request().seats, [{ seat_id: 's4' }, { seat_id: 's5' }, { seat_id: 's6', ticket_type: 'child' }]);
  assert.deepEqual([c.phase, calls.map(([name]) => name)], ['choosing', ['quote']]);
  assert.match(said.at(-1), /4, 5, 6.*not held yet/);
});

test('wheelchair places and companion seats never exceed the party', async (t) => {
  const { c, calls } = searcher(t, { quote: quote('s0', 's1') });
  assert.equal(new Best(c).hasAccessible, false);
  c.chart.flags.set([ACCESSIBLE, COMPANION]);
  const best = new Best(c);
  best.set({ quantity: 4, accessible: 2, companion: 3, types: new Map([['child', 3], ['senior', 3]]) });
  assert.deepEqual([best.hasAccessible, best.companion, [...best.types.values()]], [true, 2, [3, 1]]);
  best.set({ quantity: 2, accessible: 1, together: false });
  await best.find();
  assert.deepEqual(sent(calls, 'quote'), [{ quantity: 2, adjacent: false, accessible: 1, companion: 1 }]);
  best.set({ accessible: 0 });
  assert.equal(best.companion, 0);
});

test('a buyer whose seats others get first holds the next best, with the same types', async (t) => {
  const { c, best, seats, calls } = searcher(t, { quote: quote('s4', 's5'), reserve: () => hold({ seat_ids: ['s6', 's7'] }) });
  await best.find();
  c.choosing.setType(5, 'senior');
  assert.equal(best.overtaken, false);
  c.choosing.seatsChanged(seats.apply([[4, HELD]], 2));
  assert.equal(best.overtaken, true);
  assert.deepEqual(await best.hold(), [6, 7]);
  assert.deepEqual([c.phase, sent(calls, 'reserve')], ['held', [{ quantity: 2, ticket_types: { senior: 1 } }]]);
});

test('seats that are gone when the response arrives count as overtaken, until the buyer picks another', async (t) => {
  const { c, best, seats } = searcher(t, { quote: quote('s4', 's5') });
  seats.apply([[5, HELD]], 2);
  await best.find();
  assert.equal(best.overtaken, true);
  c.choosing.toggle(3);
  assert.equal(best.overtaken, false);
});

test('a server without quotes holds the seats at once', async (t) => {
  const { c, best } = searcher(t, { quote: fails({ code: 'not_found', status: 404 }), reserve: () => hold({ seat_ids: ['s0', 's1'] }) });
  assert.deepEqual([await best.find(), c.phase, c.notice], [[0, 1], 'held', null]);
});

test('standing areas with room for the party are offered when a search fails', async (t) => {
  const { c, best } = searcher(t, { quote: fails({ code: 'seats_unavailable', status: 409 }) }, { areas: AREAS });
  assert.deepEqual(best.areas(), []);
  assert.deepEqual([await best.find(), best.areas(), c.notice.kind], [[], [0], 'warn']);
  best.set({ quantity: 1 });
  assert.deepEqual(best.areas(), []);
});

test('they are offered at once when no seat is left, and count for the lowest price', (t) => {
  const { c, best, seats } = searcher(t, {}, { areas: AREAS });
  seats.apply(Array.from(seats.state, (_, i) => [i, HELD]), 2);
  assert.deepEqual([best.seatsLeft, best.areas(), best.cheapest().amount], [false, [0], 40]);
  best.set({ types: new Map([['child', 1]]) });
  best.stand(0);
  assert.deepEqual(c.choice.request().areas, [{ area_id: 'pit', quantity: 2 }]);
  seats.setFree([0, 1]);
  assert.equal(best.cheapest().amount, 100);
});

test('the lowest price is that of a free seat, which may have its own', (t) => {
  const { best, seats } = searcher(t, {}, { event: { ...EVENT, seat_prices: { s3: EUR(10) } } });
  assert.equal(best.cheapest().amount, 10);
  seats.apply([[3, HELD]], 2);
  assert.equal(best.cheapest().amount, 100);
});

test('a party that has to stand is offered only the ticket types of the areas with room', (t) => {
  const event = { ...WITH_TYPES, ticket_types: { child: { Gold: EUR(50) }, senior: { Pit: EUR(30) } } };
  const { c, best, seats } = searcher(t, {}, { event, areas: AREAS });
  seats.apply(Array.from(seats.state, (_, i) => [i, HELD]), 2);
  best.set({ seated: false, types: new Map([['child', 1], ['senior', 1]]) });
  assert.deepEqual([...best.types], [['senior', 1]]);
  best.stand(0);
  assert.deepEqual(c.choice.request().areas, [{ area_id: 'pit', quantity: 2, ticket_types: { senior: 1 } }]);
});
