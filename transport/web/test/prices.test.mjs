// First prices, tax, and ticket types with dates and caps. proptest/browser/page/prices.test.js compares the arithmetic with the server's.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Best } from '../static/checkout/best.js';
import { Prices } from '../static/event/prices.js';
import { refundedTaxes } from '../static/tickets/refund.js';
import { EVENT, fails, hold, newBuyer } from './purchase.mjs';

const eur = (amount) => ({ amount, currency: 'EUR' });
const PIT = [{ area_id: 'pit', capacity: 9, category: 'Gold' }];
const ADDED = { tax: { percent: 10, included: false } };
const COSTS = { early: 1500, second: 2000, '': 2500 };
const typesOf = (c) => c.bill.places.map((p) => p.ticket_type ?? '');

/** Returns a buyer whose server has `left` tickets of each early-bird type. */
function buyer(left, o) {
  const event = {
    ...EVENT, prices: { Gold: eur(2500) }, ticket_types: { second: { Gold: eur(2000) }, early: { Gold: eur(1500) }, elsewhere: { Silver: eur(1) } },
    ticket_type_info: { early: { preselect: true }, second: { preselect: true }, elsewhere: { preselect: true } }, ...o?.settings,
  };
  const quote = ({ seats = [], areas = [], best }) => {
    const counted = (best ? [best] : areas).flatMap(({ quantity, ticket_types = {} }) => {
      const named = Object.entries(ticket_types).flatMap(([type, n]) => Array(n).fill(type));
      return Array.from({ length: quantity }, (_, k) => ({ ...(best ? { seat_id: `s${k}` } : { area_id: 'pit' }), ticket_type: named[k] }));
    });
    const places = [...seats, ...counted].map((p) => ({ ...p, price: eur(COSTS[p.ticket_type ?? '']) }));
    for (const [ticket_type, n] of Object.entries(left)) {
      const count = (some = []) => some.filter((p) => p.ticket_type === ticket_type).length;
      if (count(places) > n) fails({ code: 'ticket_type_sold_out', status: 409, outcome: 'not_applied', ticket_type, left: n - count(s.c.held.hold?.price.places) })();
    }
    return hold({ seat_ids: places.flatMap((p) => p.seat_id ?? []) }, { areas, amount: eur(places.reduce((n, p) => n + p.price.amount, 0)), price: { places } });
  };
  const s = newBuyer({ quote, reserve: quote, changeHold: (_, change) => quote(change) }, { event, areas: PIT, ...o });
  const learn = (settings) => {
    const before = { ...event };
    Object.assign(event, settings);
    s.c.eventChanged(before);
  };
  return { ...s, learn };
}
const early = (status) => ({ ticket_type_states: { early: { status } } });

test('the first price has every fee of an online order, and says what is still to come', () => {
  const fees = { service: { per: 'ticket', amount: eur(150), skip_free: true }, order: { per: 'booking', amount: eur(200), skip_free: true }, desk: { per: 'ticket', amount: eur(900), only: 'counter' } };
  const event = { ...EVENT, prices: { Gold: eur(2500) }, fees };
  for (const [settings, text] of [
    [{}, '€28.50, including €2.00 per order'],
    [{ taxes: ADDED }, '€28.50, including €2.00 per order, plus tax'],
    [{ taxes: ADDED, prices: { Gold: eur(0) } }, '€0.00'],
    [{ taxes: ADDED, fees: {}, ticket_type_info: { '': { taxes: {} } } }, '€25.00'],
    [{ fees: { order: { per: 'booking', percent: 10, taxes: ADDED } } }, '€27.50, plus tax'],
  ]) {
    const { c } = newBuyer({}, { event: { ...event, ...settings } });
    assert.equal(c.words.price(c.prices.first({ seat: 0 })), text);
  }
  assert.deepEqual(new Prices(event, newBuyer().c.chart, 'counter').category('Gold'), eur(3550));
});

for (const [what, choose] of Object.entries({ seats: (c, k) => c.choosing.toggle(k), places: (c) => c.choosing.addPlaces(0, 1) })) {
  test(`a party gets the ${what} that are left of each tier, and confirms the total`, async () => {
    const { c } = buyer({ early: 2, second: 1 });
    for (const k of [0, 1, 2, 3]) choose(c, k);
    await c.quoting.ask();
    assert.match(c.rise.text, /^Only 2 “early” tickets were left.*€70.00 in total, not €60.00/);
    await c.holdSeats();
    assert.equal(c.phase, 'choosing');
    await c.holdSeats();
    assert.deepEqual([c.phase, typesOf(c).sort(), c.rise.blocks()], ['held', ['', 'early', 'early', 'second'], true]);
    assert.match(c.rise.text, /€75.00 in total, not €60.00/);
  });

  test(`held ${what} keep their type when one more is too many`, async () => {
    const { c } = buyer({ early: 1 });
    choose(c, 5);
    await c.holdSeats();
    choose(c, 0);
    await c.changing.settle();
    assert.equal(c.held.typeOf(5) || c.held.typesIn(0)[0], 'early');
    assert.match(c.rise.text, /sold out.*€35.00 in total, not €30.00/);
  });
}

test('a selection whose type ends or is removed costs more only with a warning, also after a reload', () => {
  for (const settings of [early('ended'), early('sold_out'), { ticket_types: { second: { Gold: eur(2000) } } }]) {
    const { c, learn, session } = buyer({});
    c.choosing.toggle(0);
    const reloaded = buyer({}, { session, settings }).c;
    reloaded.onChange();
    learn(settings);
    for (const each of [c, reloaded]) assert.match(each.rise.text, /“early” tickets are .* now costs €20.00, not €15.00/);
    assert.deepEqual(c.prices.typesOfSeat(1), ['second']);
  }
});

test('the buyer of the last early bird keeps it, also when they swap the seat', async () => {
  const { c, learn } = buyer({ early: 1 });
  c.choosing.toggle(0);
  const claim = c.holdSeats();
  learn(early('sold_out'));
  assert.deepEqual([c.rise.text, c.notice], ['', null]);
  await claim;
  for (const i of [0, 1, 2]) c.choosing.toggle(i);
  await c.changing.settle();
  assert.deepEqual([typesOf(c), c.rise.text], [['early', 'second'], '']);
});

test('a claim for the best seats asks for early birds, and then for those that are left', async () => {
  const { c } = buyer({ early: 2 });
  const best = new Best(c);
  best.set({ quantity: 4 });
  assert.deepEqual([best.types.size, best.party().ticket_types], [0, { early: 4 }]);
  await best.hold();
  assert.match(c.notice.text, /Only 2 .* may cost more/);
  await best.hold();
  assert.deepEqual(typesOf(c), ['early', 'early', '', '']);
});

test('a new tax is a rise, which one more seat does not accept', () => {
  const { c, learn } = buyer({});
  c.choosing.toggle(0);
  learn({ taxes: ADDED });
  assert.match(c.rise.text, /€16.50 in total, not €15.00/);
  c.choosing.toggle(1);
  assert.match(c.rise.text, /€33.00 in total, not €31.50/);
});

test('a refund names no tax if kept money has a part of it', () => {
  const rates = [{ name: 'VAT', amount: 7 }];
  const taxes = (kept) => refundedTaxes('cancel', { amount: eur(107), tickets: [{}], ledger: { net: 107, kept, tax: { gross: 107, rates } } }, [{}]);
  assert.deepEqual([taxes(0), taxes(50)], [rates, undefined]);
});
