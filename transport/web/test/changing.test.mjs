import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { HELD } from '../static/client/packed.js';
import { until } from './encode.mjs';
import { EVENT, hold, newBuyer } from './purchase.mjs';

const eur = (amount) => ({ amount, currency: 'EUR' });
const PIT = [{ area_id: 'pit', capacity: 2, category: 'Gold' }];
const rejection = (code, more) => new UsherError({ code, status: 409, outcome: 'not_applied', ...more });

/** Returns a buyer who holds s0 and s1. The server accepts each change, unless `server.rejects` has an error. */
async function holding(event = { ...EVENT, has_vouchers: true, ticket_types: { child: { Gold: eur(40) } } }) {
  const server = { rejects: null, holds: [], gate: Promise.resolve() };
  const grant = ({ seats, areas = [], voucher }) => {
    const places = [...seats, ...areas.flatMap(({ area_id, quantity }) => Array(quantity).fill({ area_id }))].map((p) => ({ ...p, price: eur(p.ticket_type ? 40 : 100) }));
    const discounts = voucher ? [{ voucher, amount: eur(10) }] : [];
    const amount = eur(places.reduce((n, p) => n + p.price.amount, voucher ? -10 : 0));
    if (voucher) places[0].subtotal = eur(places[0].price.amount - 10);
    server.holds.push(hold({ seat_ids: seats.map((s) => s.seat_id) }, { hold_id: `hold_${server.holds.length + 1}`, areas, amount, price: { places, discounts } }));
    return server.holds.at(-1);
  };
  server.change = (change) => {
    const old = server.holds.at(-1);
    const next = grant({ voucher: old.price.discounts[0]?.voucher, ...change });
    server.holds[server.holds.length - 2] = { ...old, status: 'released', replaced_by: next.hold_id };
    return next;
  };
  const buyer = newBuyer({
    reserve: ({ seat_ids }) => grant({ seats: seat_ids.map((seat_id) => ({ seat_id })) }),
    reservation: (id) => server.holds.find((h) => h.hold_id === id),
    changeHold: async (_, change) => {
      await server.gate;
      if (server.rejects) throw server.rejects;
      return server.change(change);
    },
    book: ({ hold_id }) => ({ booking_id: `of_${hold_id}`, seat_ids: ['s1'], status: 'booked' }),
  }, { event, areas: PIT });
  for (const i of [0, 1]) buyer.c.choosing.toggle(i);
  await buyer.c.holdSeats();
  buyer.seats.apply([[0, HELD], [1, HELD]], 2);
  return { ...buyer, server };
}

test('taps and types while seats are held become one change, and the new hold is the one that is stored and paid', async () => {
  const { c, server } = await holding();
  c.choosing.toggle(0);
  c.choosing.toggle(2);
  c.choosing.setType(1, 'child');
  c.choosing.addPlaces(0, 1);
  assert.deepEqual([c.changing.pending, c.bill.amount, c.bill.settled, [...c.marks()]], [true, undefined, false, [[0, 'dropped'], [1, 'mine'], [2, 'selected']]]);
  await c.changing.settle();
  assert.deepEqual([server.holds.length, c.changing.pending, c.held.seats, c.contents.typeOf(1), c.bill.settled], [2, false, [1, 2], 'child', true]);
  assert.deepEqual(c.memory.holds.list().map((h) => h.hold_id), ['hold_2']);
  c.choosing.toggle(3);
  await c.book({ method: 'sandbox' });
  assert.equal(c.booking.booking_id, 'of_hold_3');
});

test('a seat that is tapped twice changes nothing', async () => {
  const { c } = await holding();
  c.choosing.toggle(0);
  assert.equal(c.choosing.toggle(0), true);
  assert.equal(c.changing.pending, false);
});

test('a tap during a request follows it', async () => {
  const { c, server } = await holding();
  const { promise, resolve: open } = Promise.withResolvers();
  server.gate = promise;
  c.choosing.toggle(2);
  const done = c.changing.settle();
  await until(() => c.busy);
  c.choosing.toggle(2);
  open();
  await done;
  assert.deepEqual([server.holds.length, c.held.seats, c.changing.pending], [3, [0, 1], false]);
});

test('who swaps a seat for a taken one keeps the old one', async () => {
  const { c, server } = await holding();
  server.rejects = rejection('seats_unavailable', { conflicts: [{ seat_id: 's5', status: 'held' }] });
  c.choosing.toggle(0);
  c.choosing.toggle(5);
  await c.changing.settle();
  assert.deepEqual([c.phase, c.contents.seats, c.changing.pending], ['held', [0, 1], false]);
  assert.match(c.notice.text, /Your hold has not changed/);
});

test('a change that breaks a rule names it, blocks the booking, and waits for the next tap', async () => {
  const { c, server, calls } = await holding();
  server.rejects = rejection('tickets_missing', { ticket_type: 'child', needs: ['adult'] });
  c.choosing.setType(0, 'child');
  await c.book({ method: 'sandbox' });
  assert.match(c.problem, /child.*needs.*adult/);
  assert.deepEqual(calls.map(([method]) => method), ['reserve', 'changeHold']);
  server.rejects = null;
  c.choosing.toggle(2);
  assert.equal(c.problem, '');
  await c.changing.settle();
  assert.deepEqual([c.held.seats, c.held.typeOf(0)], [[0, 1, 2], 'child']);
});

test('removing the last seat keeps the hold', async () => {
  const { c, server } = await holding();
  for (const i of [0, 1]) c.choosing.toggle(i);
  await c.changing.settle();
  assert.deepEqual([server.holds.length, c.changing.stuck], [1, true]);
  c.changing.undo();
  assert.deepEqual([c.contents.seats, c.problem], [[0, 1], '']);
});

test('higher prices apply only once the buyer has accepted them', async (t) => {
  const { c, server } = await holding();
  const change = t.mock.method(server, 'change');
  server.rejects = rejection('prices_changed', { amount: eur(450) });
  c.choosing.toggle(2);
  await c.changing.settle();
  assert.match(c.problem, /4\.50/);
  server.rejects = null;
  await c.changing.accept();
  assert.equal(change.mock.calls[0].arguments[0].reprice, true);
});

test('a voucher is applied to the hold, and a wrong one stays in the field', async () => {
  const { c, server } = await holding();
  server.rejects = rejection('unknown_voucher');
  c.voucher.type('TNE');
  await c.voucher.apply();
  assert.deepEqual([c.voucher.text, c.voucher.code, c.changing.pending, c.notice], ['TNE', '', false, null]);
  assert.match(c.voucher.error, /not valid/);
  server.rejects = null;
  c.voucher.type('TEN');
  assert.equal(c.voucher.error, '');
  await c.voucher.apply();
  assert.deepEqual([c.voucher.code, c.bill.amount.amount, c.contents.priceOf(0).amount], ['TEN', 190, 90]);
  c.voucher.use('');
  await c.changing.settle();
  assert.equal(c.bill.amount.amount, 200);
});

test('the places of the hold count as free for its change', async () => {
  const { c } = await holding();
  for (let n = 0; n < 2; n++) c.choosing.addPlaces(0, 1);
  await c.changing.settle();
  c.choosing.areasChanged([0]);
  c.choosing.addPlaces(0, -1);
  assert.deepEqual([...c.contents.places], [[0, 1]]);
});

test('a hold that was changed elsewhere is followed, not reported as released', async () => {
  const { c, server, watches } = await holding();
  for (const seat_id of ['s3', 's4']) server.change({ seats: [{ seat_id }] });
  watches[0]({ hold_id: 'hold_1', status: 'released', replaced_by: 'hold_2' });
  await until(() => c.held.hold?.hold_id === 'hold_3');
  assert.deepEqual([c.phase, c.held.seats, c.notice], ['held', [4], null]);
});

test('a change whose response is lost is found', async () => {
  const { c, server } = await holding();
  server.rejects = new UsherError({ code: 'network', outcome: 'unknown' });
  c.choosing.toggle(2);
  server.change({ seats: ['s0', 's1', 's2'].map((seat_id) => ({ seat_id })) });
  await c.changing.settle();
  await until(() => c.held.seats.length === 3);
  assert.equal(c.held.hold.hold_id, 'hold_2');
});

test('after a reload, the hold that has replaced the stored one is shown', async () => {
  const { server, store } = await holding();
  server.change({ seats: [{ seat_id: 's3' }] });
  const { c } = newBuyer({ reservation: (id) => server.holds.find((h) => h.hold_id === id) }, { store });
  await c.restore();
  assert.deepEqual([c.phase, c.held.seats, c.memory.holds.list().map((h) => h.hold_id)], ['held', [3], ['hold_2']]);
});

test('a page with a basket of its own keeps the hold that it was given', async () => {
  const { c } = await holding();
  c.asks = () => false;
  assert.deepEqual([c.choosing.toggle(2), c.changing.pending, c.notice.text], [false, false, 'Book or release the seats you hold first.']);
});

test('a seat that a rejected change was to remove is marked as still the buyer’s', async () => {
  const { c, server } = await holding();
  server.rejects = rejection('orphan_seats');
  c.choosing.toggle(0);
  await c.changing.settle();
  assert.deepEqual([c.changing.stuck, c.marks().get(0)], [true, 'dropped']);
  for (const key of ['tooltip.dropped', 'seat.mark.dropped']) assert.match(c.words.text(key), /held for you/);
  c.changing.undo();
  assert.equal(c.marks().get(0), 'mine');
});
