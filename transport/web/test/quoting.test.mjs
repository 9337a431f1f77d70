import assert from 'node:assert/strict';
import test from 'node:test';
import { HELD } from '../static/client/packed.js';
import { EVENT, fails, hold, newBuyer } from './purchase.mjs';

const eur = (amount) => ({ amount, currency: 'EUR' });
const event = () => ({
  ...EVENT, has_vouchers: true, prices: { Gold: eur(2500) }, ticket_types: { child: { Gold: eur(1005) } },
  fees: { order: { per: 'booking', amount: eur(200) }, service: { per: 'ticket', percent: 10 } },
});
const places = (first, second) => [{ seat_id: 's0', price: eur(2500), subtotal: eur(first) }, { seat_id: 's1', ticket_type: 'child', price: eur(1005), subtotal: eur(second) }];
const fees = (service) => [{ name: 'order', amount: eur(200) }, { name: 'service', amount: eur(service), per_ticket: true }];
const FULL = { amount: eur(4056), price: { places: places(2750, 1106), fees: fees(351) } };
const REDUCED = { amount: eur(2956), price: { places: places(1966, 790), fees: fees(251), discounts: [{ voucher: 'TEN', amount: eur(1000) }] } };
const amounts = (c) => [c.contents.priceOf(0).amount, c.contents.priceOf(1).amount, c.bill?.amount?.amount];

function chooser(answers, o) {
  const buyer = newBuyer(answers, { event: event(), ...o });
  for (const i of [0, 1]) buyer.c.choosing.toggle(i);
  buyer.c.choosing.setType(1, 'child');
  return buyer;
}

test('a seat costs the same on the map, chosen, quoted, held and booked', async () => {
  const tickets = [{ seat_id: 's0', price: eur(2750) }, { seat_id: 's1', price: eur(1106) }].map((ticket) => ({ ...ticket, event_id: EVENT.event_id }));
  const { c } = chooser({ quote: () => FULL, reserve: () => hold({ seat_ids: ['s0', 's1'] }, FULL), book: () => ({ booking_id: 'b', status: 'booked', seat_ids: ['s0', 's1'], amount: FULL.amount, tickets }) });
  assert.deepEqual([c.prices.category('Gold').amount, c.prices.ticket({ seat: 5 }, 'child').amount], [2750, 1106]);
  assert.deepEqual(amounts(c), [2750, 1106, undefined]);
  for (const step of [() => c.quoting.ask(), () => c.holdSeats()]) {
    await step();
    assert.deepEqual([...amounts(c), c.bill.fees.map((fee) => fee.name), c.bill.included[0].amount.amount], [2750, 1106, 4056, ['order'], 351], c.phase);
  }
  await c.book({ method: 'sandbox' });
  assert.deepEqual(amounts(c), [2750, 1106, undefined]);
});

test('the total is the quote, even if the page has older prices', async () => {
  const { c } = chooser({ quote: () => FULL });
  c.event.prices.Gold = eur(1);
  assert.equal(c.bill.settled, false);
  await c.quoting.ask();
  assert.deepEqual([c.bill.settled, c.bill.amount.amount], [true, 4056]);
});

test('a selection has no total if its quote fails, and is quoted again if a claim has overtaken the quote', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { c, calls } = chooser({ quote: fails({ code: 'overloaded', status: 503 }), reserve: fails({ code: 'limit_exceeded', status: 409, outcome: 'not_applied' }) });
  const claim = c.holdSeats();
  await c.quoting.ask();
  await claim;
  assert.deepEqual([c.phase, c.quoting.expectsPrice], ['choosing', true]);
  t.mock.timers.runAll();
  assert.deepEqual(calls.map(([method]) => method), ['reserve', 'quote']);
  await c.quoting.ask();
  assert.deepEqual([c.bill.amount, c.quoting.expectsPrice], [undefined, false]);
});

test('a voucher is checked before anything is held, and the prices react', async () => {
  const unknown = fails({ code: 'unknown_voucher', status: 404 });
  const { c } = chooser({ quote: ({ voucher }) => (!voucher ? FULL : voucher === 'TEN' ? REDUCED : unknown()) });
  c.voucher.type('TNE');
  await c.voucher.apply();
  assert.deepEqual([c.voucher.code, c.voucher.text, c.notice], ['', 'TNE', null]);
  assert.match(c.voucher.error, /not valid/);
  c.voucher.type(' TEN ');
  await c.voucher.apply();
  assert.deepEqual([c.voucher.code, c.voucher.error, ...amounts(c)], ['TEN', '', 1966, 790, 2956]);
});

test('a code that was typed but not applied goes with the hold, and its error to the field', async () => {
  const { c, calls } = chooser({ reserve: fails({ code: 'voucher_used_up', status: 409, outcome: 'not_applied' }) });
  c.voucher.type('TEN');
  await c.holdSeats();
  assert.deepEqual([calls[0][1].voucher, c.voucher.text, c.voucher.code, c.choice.total], ['TEN', 'TEN', '', 2]);
  assert.match(c.voucher.error, /used up/);
});

test('only an event with vouchers has the field', () => {
  assert.deepEqual([chooser({}).c.voucher.offered, chooser({}, { event: EVENT }).c.voucher.offered], [true, false]);
});

test('a broken ticket rule is named until the selection changes', async () => {
  const { c } = chooser({ quote: fails({ code: 'tickets_missing', status: 409, ticket_type: 'child', per_needed: 2 }) });
  await c.quoting.ask();
  assert.match(c.problem, /child.*needs.*Standard.*up to \W?2/);
  c.choosing.toggle(2);
  assert.equal(c.problem, '');
});

test('a type is offered where it has a price, or a meaning without one', () => {
  const ticket_types = { child: { Gold: eur(40) }, senior: { Silver: eur(60) }, adult: { Silver: eur(90) }, member: {}, box: {} };
  const seat_prices = { s11: { ...eur(500), ticket_types: { box: eur(250) } } };
  const { prices } = newBuyer({}, { event: { ...EVENT, ticket_types, seat_prices, ticket_rules: { child: { needs: ['adult'] } } } }).c;
  assert.deepEqual([prices.typesOfSeat(0), prices.typesOfSeat(11), prices.typesOfSeat(0, 'senior').length], [['child', 'adult', 'member'], ['adult', 'member', 'box'], 4]);
});

test('a selection survives a reload, without the seats that others have taken, and not its hold', async () => {
  const { c: first, session } = chooser({});
  first.voucher.use('TEN');
  const { c, seats } = newBuyer({ reserve: () => hold({ seat_ids: ['s1'] }) }, { event: event(), session });
  assert.deepEqual([c.contents.seats, c.contents.typeOf(1), c.voucher.code], [[0, 1], 'child', 'TEN']);
  seats.apply([[0, HELD]], 2);
  c.choosing.seatsChanged();
  assert.deepEqual([c.contents.seats, [...c.choice.lost.keys()]], [[1], [0]]);
  await c.holdSeats();
  assert.equal(session.size, 0);
});

test('until the next quote, a changed selection has neither a discount nor a total', async () => {
  const { c } = chooser({ quote: () => REDUCED });
  c.voucher.use('TEN');
  await c.quoting.ask();
  c.choosing.toggle(2);
  assert.deepEqual([c.bill.discounts, c.bill.amount, c.quoting.expectsPrice], [[{ voucher: 'TEN' }], undefined, true]);
});
