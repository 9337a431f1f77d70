import assert from 'node:assert/strict';
import test from 'node:test';
import { HELD } from '../static/client/packed.js';
import { EVENT, fails, hold, newBuyer } from './purchase.mjs';

const eur = (amount) => ({ amount, currency: 'EUR' });
const typed = () => ({
  ...EVENT,
  ticket_types: { child: { Gold: eur(40) }, member: {} },
  seat_prices: { s10: eur(500), s11: { ...eur(500), ticket_types: { child: eur(250) } } },
});
const PIT = [{ area_id: 'pit', capacity: 9, category: 'Gold' }];

test('a ticket costs the most exact price that fits, as in the engine', () => {
  const { prices } = newBuyer({}, { event: typed() }).c;
  const amounts = [[0], [0, 'child'], [0, 'member'], [0, 'constructor'], [10, 'child'], [11], [11, 'child']].map(([i, type]) => prices.first({ seat: i }, type).amount);
  assert.deepEqual(amounts, [100, 40, 100, 100, 500, 500, 250]);
});

test('types and the voucher are sent again after a reload', async () => {
  const first = newBuyer({ reserve: fails({ code: 'network', outcome: 'unknown' }) }, { event: typed(), areas: PIT });
  for (const i of [0, 1]) first.c.choosing.toggle(i);
  for (let n = 0; n < 3; n++) first.c.choosing.addPlaces(0, 1);
  first.c.choosing.setType(1, 'child');
  first.c.choosing.setPlaceType(0, 2, 'member');
  first.c.choice.voucher = ' TEN ';
  await first.c.holdSeats();
  const wanted = { seats: [{ seat_id: 's0' }, { seat_id: 's1', ticket_type: 'child' }], areas: [{ area_id: 'pit', quantity: 3, ticket_types: { member: 1 } }] };
  assert.deepEqual(first.calls[0][1], { event_id: EVENT.event_id, holder_id: 'me', ...wanted, voucher: 'TEN' });

  const second = newBuyer({ reserve: fails({ code: 'voucher_used_up', status: 409, outcome: 'not_applied' }) }, { event: typed(), areas: PIT, store: first.store, session: first.session });
  await second.c.restore();
  assert.deepEqual(second.calls, first.calls);
  assert.deepEqual(second.c.choice.request(), wanted);
});

test('a seat that replaces a lost one has its type', () => {
  const { c, seats } = newBuyer({}, { event: typed() });
  for (const i of [0, 1]) c.choosing.toggle(i);
  c.choosing.setType(1, 'child');
  c.choosing.seatsChanged(seats.apply([[1, HELD]], 2));
  c.choosing.takeAlternative(['s5']);
  assert.deepEqual(c.choice.request().seats, [{ seat_id: 's0' }, { seat_id: 's5', ticket_type: 'child' }]);
});

test('a type goes with its place, its seat, or its removal from the event', () => {
  const { c } = newBuyer({}, { event: typed(), areas: PIT });
  c.choosing.addPlaces(0, 1);
  c.choosing.setPlaceType(0, 0, 'child');
  c.choosing.addPlaces(0, -1);
  c.choosing.addPlaces(0, 1);
  c.choosing.toggle(0);
  c.choosing.setType(0, 'child');
  c.choosing.toggle(0);
  c.choosing.toggle(0);
  c.choosing.toggle(1);
  c.choosing.setType(1, 'member');
  delete c.event.ticket_types.member;
  c.eventChanged(typed());
  assert.deepEqual(c.choice.request(), { seat_ids: ['s0', 's1'], areas: [{ area_id: 'pit', quantity: 1 }] });
});

test('released seats can be chosen again with their types', async () => {
  const { c } = newBuyer({ reserve: () => hold({ seat_ids: ['s0'] }), release: () => null }, { event: typed() });
  c.choosing.toggle(0);
  c.choosing.setType(0, 'child');
  await c.holdSeats();
  await c.release();
  c.choosing.chooseAgain();
  assert.deepEqual(c.choice.request().seats, [{ seat_id: 's0', ticket_type: 'child' }]);
});

test('a voucher outlasts a change of language', () => {
  const [before, after] = [newBuyer().c, newBuyer().c];
  before.choosing.toggle(0);
  before.choice.voucher = 'summer';
  after.resume(before.choice.withVoucher(before.choice.request()), null);
  assert.deepEqual([[...after.choice.selection], after.choice.voucher], [[0], 'summer']);
});

for (const seat_ids of [['s0'], []]) {
  test(`released standing places can be chosen again with their types, ${seat_ids.length ? 'with' : 'without'} a seat`, async () => {
    const price = { amount: 100, currency: 'EUR' };
    const places = [{ area_id: 'pit', price }, { area_id: 'pit', ticket_type: 'child', price }];
    const reserve = () => hold({ seat_ids }, { areas: [{ area_id: 'pit', quantity: 2 }], price: { places } });
    const { c, seats } = newBuyer({ reserve, release: () => null }, { event: typed(), areas: [{ area_id: 'pit', capacity: 5, category: 'Gold' }] });
    const again = async (left) => {
      await c.holdBest({ quantity: 1 });
      await c.release();
      seats.setFree([left]);
      c.choosing.chooseAgain();
    };
    await again(5);
    assert.deepEqual([c.choice.request().areas, c.choice.selection.size, c.choice.again, c.notice], [[{ area_id: 'pit', quantity: 2, ticket_types: { child: 1 } }], seat_ids.length, null, null]);
    await again(1);
    assert.deepEqual([c.choice.standing.total, c.notice.kind], [1, 'warn']);
  });
}
