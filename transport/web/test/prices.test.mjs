// First prices, tax, and ticket types with dates and caps. proptest/browser/page/prices.test.js compares first prices with the server's.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Best } from '../static/checkout/best.js';
import { HELD } from '../static/client/packed.js';
import { Prices } from '../static/event/prices.js';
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
    const net = places.reduce((n, p) => n + p.price.amount, 0);
    const fees = Object.entries(event.fees ?? {}).map(([name, { amount }]) => ({ name, amount }));
    const rates = Object.entries(event.taxes ?? {}).map(([name, tax]) => ({ name, ...tax, amount: (net * tax.percent) / 100 }));
    const amount = eur(net + (fees[0]?.amount.amount ?? 0) + (rates[0]?.amount ?? 0));
    return hold({ seat_ids: places.flatMap((p) => p.seat_id ?? []) }, { areas, amount, price: { places, fees, tax: { rates } } });
  };
  const s = newBuyer({ quote, reserve: quote, release: () => null, changeHold: (_, change) => quote(change) }, { event, areas: PIT, ...o });
  const learn = (settings) => {
    const before = { ...event };
    Object.assign(event, { settings_version: (event.settings_version ?? 0) + 1 }, settings);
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
    assert.match(c.rise.text, /^Only 2 “early” tickets were left.*Prices have risen/);
    await c.holdSeats();
    assert.equal(c.phase, 'choosing');
    await c.holdSeats();
    assert.deepEqual([c.phase, typesOf(c).sort(), c.rise.blocks()], ['held', ['', 'early', 'early', 'second'], true]);
    assert.match(c.rise.text, /risen.*€75.00 in total/);
  });

  test(`held ${what} keep their type when one more is too many`, async () => {
    const { c } = buyer({ early: 1 });
    choose(c, 5);
    await c.holdSeats();
    choose(c, 0);
    await c.changing.settle();
    assert.equal(c.held.typeOf(5) || c.held.typesIn(0)[0], 'early');
    assert.match(c.rise.text, /sold out.*€35.00 in total/);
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
  assert.deepEqual(typesOf(c), ['early', 'early', 'second', 'second']);
  assert.match(c.rise.text, /risen.*€70.00 in total/);
});

test('a new tax is a rise, which one more seat does not accept', async () => {
  const { c, learn } = buyer({});
  c.choosing.toggle(0);
  await c.quoting.ask();
  learn({ taxes: ADDED });
  await c.quoting.ask();
  assert.match(c.rise.text, /€16.50 in total, not €15.00/);
  c.choosing.toggle(1);
  assert.match(c.rise.text, /risen/);
  await c.quoting.ask();
  assert.match(c.rise.text, /risen.*€33.00 in total/);
});

test('a selection gains the early birds that are left when their sale starts, also after a reload', async () => {
  const { c, learn, session } = buyer({ early: 1 }, { settings: early('upcoming') });
  c.choosing.toggle(0);
  c.choosing.toggle(1);
  c.choosing.setType(1, '');
  c.choosing.addPlaces(0, 1);
  const reloaded = buyer({}, { session }).c;
  learn(early('on_sale'));
  for (const each of [c, reloaded]) assert.deepEqual(typesOf(each), ['early', '', 'early']);
  await c.quoting.ask();
  learn({ settings_version: 2 });
  assert.deepEqual([typesOf(c), c.rise.text], [['early', '', 'second'], '']);
});

test('a hold gains an early bird only when its seats are chosen again', async () => {
  const { c, learn } = buyer({}, { settings: early('sold_out') });
  c.choosing.toggle(0);
  await c.holdSeats();
  learn(early('on_sale'));
  assert.deepEqual(typesOf(c), ['second']);
  await c.release();
  c.choosing.chooseAgain();
  assert.deepEqual(typesOf(c), ['early']);
});

for (const told of [true, false]) {
  test(`the next best seats have the next tier, which the buyer confirms, after ${told ? 'a live update' : 'a rejection'}`, async () => {
    for (const taken of [[0], [0, 1]]) {
      const { c, learn, seats } = buyer({ early: 0 });
      const best = new Best(c);
      await best.find();
      c.choosing.seatsChanged(seats.apply(taken.map((i) => [i, HELD]), 2));
      if (told) learn(early('sold_out'));
      else await best.hold();
      assert.equal(best.overtaken, true);
      await best.hold();
      assert.deepEqual([c.phase, typesOf(c)], ['held', ['second', 'second']]);
      assert.match(c.rise.text, /€20.00 each, not €15.00/);
    }
  });
}

test('a party asks for an early bird of the standing areas, or for one that all categories have', () => {
  const { c } = buyer({});
  const best = new Best(c);
  best.categories = [];
  best.set({ seated: false });
  assert.deepEqual(best.party().ticket_types, { early: 2 });
  best.categories = [{ name: 'Gold' }, { name: 'Silver' }];
  best.set({ seated: true });
  c.event.ticket_types.second.Silver = eur(900);
  assert.deepEqual(best.party().ticket_types, { second: 2 });
});

const ORDER_FEE = { fees: { order: { per: 'booking', amount: eur(200) } } };

test('removing or swapping a seat does not accept a new fee or tax', async () => {
  for (const [settings, one, two] of [[ORDER_FEE, /risen.*€17.00 in total/, /risen.*€32.00 in total/], [{ taxes: ADDED }, /risen.*€16.50 in total/, /risen.*€33.00 in total/]]) {
    const { c, learn } = buyer({});
    c.choosing.choose([0, 1]);
    learn(settings);
    await c.quoting.ask();
    c.choosing.choose([0, 2]);
    await c.quoting.ask();
    assert.match(c.rise.text, two);
    c.choosing.toggle(2);
    await c.quoting.ask();
    assert.match(c.rise.text, one);
  }
});

test('the tax on a higher price goes with its seat', () => {
  const { c, learn } = buyer({}, { settings: { taxes: ADDED } });
  c.choosing.toggle(0);
  learn(early('ended'));
  for (const i of [1, 0]) c.choosing.toggle(i);
  assert.equal(c.rise.text, '');
});

test('an offer of standing places has no price “each” if a fee is per order', () => {
  const offer = (settings) => new Best(buyer({}, { settings }).c).priceIn(0);
  assert.deepEqual([offer(), offer(ORDER_FEE)], [['€15.00 each', 'early'], ['€17.00 for the first', 'including €2.00 per order', 'early']]);
});
